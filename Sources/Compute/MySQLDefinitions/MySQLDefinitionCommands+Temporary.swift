import Execution
import Metadata
import MySQLParser
import MySQLSessions
import SQLTree
import SQLTypes

// In MySQL, a rollback undoes the rows of a temporary table, but not its CREATE or DROP. The catalog undoes those too, so the
// session repeats them.
extension MySQLDefinitionCommands {
  enum TemporaryChange {
    case created(ObjectID, MySQLDefinition.Table)
    case dropped(ObjectID)
  }

  /// Runs a definition, and notes the temporary tables that it creates and drops within a transaction.
  func defineNotingTemporaryTables(_ statement: MySQLDefinition) async throws(SQLError) {
    guard session.transaction?.isBlock == true else {
      runner.temporaryChanges = []
      return try await define(statement)
    }
    let before = Set(temporaryTables.map(\.id))
    try await define(statement)
    let after = temporaryTables
    let dropped = before.subtracting(after.map(\.id))
    runner.temporaryChanges.removeAll { if case .created(let id, _) = $0 { dropped.contains(id) } else { false } }
    runner.temporaryChanges += dropped.sorted().map { .dropped($0) }
    // MariaDB also keeps the rows of CREATE … SELECT. A missing table is an error, while an empty one would give wrong results.
    if case .createTable(let table) = statement, table.query != nil, backend.completion.affectedRows > 0 { return }
    for table in after where !before.contains(table.id) {
      var definition = try copy(of: RelationName(name: table.name))
      (definition.name, definition.isTemporary) = (RelationName(name: table.name), true)
      runner.temporaryChanges.append(.created(table.id, definition))
    }
  }

  /// Repeats the changes that a rollback has undone.
  func restoreTemporaryTables() async throws(SQLError) {
    // A definition that fails by a deadlock gets here, and has committed nothing of its own.
    let hasCommittedStep = runner.hasCommittedStep
    defer { runner.hasCommittedStep = hasCommittedStep }
    for change in exchange(&runner.temporaryChanges, with: []) {
      switch change {
      case .created(let id, let definition) where session.image.tables[id] == nil:
        try await run(.createTable(definition))
      case .dropped(let id):
        guard let table = session.image.tables[id] else { fallthrough }
        try await run(.dropTables([name(of: .table(table))], ifExists: true, isTemporary: true))
      default:
        // A later rollback may still undo it.
        if session.transaction != nil { runner.temporaryChanges.append(change) }
      }
    }
  }

  private var temporaryTables: [TableDefinition] {
    guard let schema = session.temporary.schemaID else { return [] }
    return session.image.tables.values.filter { $0.schemaID == schema && $0.partition == nil }
  }
}
