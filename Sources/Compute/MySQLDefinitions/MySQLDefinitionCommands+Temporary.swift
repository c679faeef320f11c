import Execution
import Metadata
import MySQLParser
import MySQLSessions
import PreparedStatements
import RowStreams
import SQLPlanner
import SQLTree
import SQLTypes
import SessionCore

// In MySQL, a rollback undoes the rows of a temporary table, but not its CREATE or DROP. The catalog undoes those too, so the
// session repeats them. The rows of CREATE … SELECT are a part of the CREATE. The AUTO_INCREMENT counter keeps its value.
extension MySQLDefinitionCommands {
  enum TemporaryChange {
    case created(ObjectID, MySQLDefinition.Table, rows: RowStore?, counter: ObjectID?)
    case dropped(ObjectID)
  }

  /// Runs a definition, and notes the temporary tables that it creates and drops within a transaction.
  func defineNotingTemporaryTables(_ statement: MySQLDefinition) async throws(SQLError) {
    defer { runner.selectedRows = nil }
    guard session.transaction?.isBlock == true else {
      runner.temporaryChanges = []
      return try await define(statement)
    }
    let before = Set(temporaryTables.map(\.id))
    try await define(statement)
    let after = temporaryTables
    let dropped = before.subtracting(after.map(\.id))
    runner.temporaryChanges.removeAll { if case .created(let id, _, _, _) = $0 { dropped.contains(id) } else { false } }
    runner.temporaryChanges += dropped.sorted().map { .dropped($0) }
    for table in after where !before.contains(table.id) {
      var definition = try copy(of: name(of: .table(table)))
      (definition.name, definition.isTemporary) = (
        RelationName(schema: table.options[MySQLTable.databaseOption], name: table.name), true
      )
      let counter = counter(of: table)
      if let counter {
        let next = session.services.sequences.firstUnused(counter.id) ?? counter.nextUnreserved
        session.state.sequences.keptCounters[counter.id] = next &- 1
      }
      runner.temporaryChanges.append(.created(table.id, definition, rows: runner.selectedRows, counter: counter?.id))
    }
  }

  private func counter(of table: TableDefinition) -> SequenceDefinition? {
    MySQLTable(table, session.image).autoIncrement?.sequence
  }

  /// Fills a new temporary table, and keeps a copy of the rows in case of a rollback.
  func runKeepingRows(_ given: InsertStatement) async throws(SQLError) {
    var insert = given
    insert.returning = try session.catalog.table(insert.table).columns.filter { !$0.isGenerated }.map {
      SelectTarget(expression: .column([$0.name], isStar: false, location: -1))
    }
    let kept = RowStore(columnCount: insert.returning.count, session.state)
    try await backend.execute(backend.plan(.insert(insert))) { rows, _ throws(SQLError) in try await kept.append(rows) }
    runner.selectedRows = kept
  }

  /// Drops the table if that fails: a missing table is an error, while an empty one would give wrong results.
  private func refill(_ name: RelationName, with rows: RowStore) async throws(SQLError) {
    let copy = CopyStatement(source: .table(name, columns: []), isFrom: true, endpoint: .client, options: [])
    let command = PreparedCommand(text: text, tree: .copy(copy), isInner: true)
    do {
      try await backend.asStatement(usesTables: false) { () throws(SQLError) in
        guard case .copyIn(let sink) = try await session.execute(command, parameters: [], endsTransaction: false) else {
          throw SQLError(.internalError, "COPY FROM takes no rows")
        }
        do throws(SQLError) {
          let source = rows.source()
          while let batch = try await source.next() { try await sink.write(batch.rows) }
          _ = try await sink.finish()
        } catch {
          sink.fail()
          throw error
        }
      }
    } catch {
      try await run(.dropTables([name], ifExists: true, isTemporary: true))
      throw error
    }
  }

  /// Repeats the changes that a rollback has undone.
  func restoreTemporaryTables() async throws(SQLError) {
    // A definition that fails by a deadlock gets here, and has committed nothing of its own.
    let hasCommittedStep = runner.hasCommittedStep
    defer { runner.hasCommittedStep = hasCommittedStep }
    let counters = session.state.sequences.keptCounters
    if session.transaction == nil { session.state.sequences.keptCounters = [:] }
    for change in exchange(&runner.temporaryChanges, with: []) {
      switch change {
      case .created(let id, let definition, let rows, let oldCounter) where session.image.tables[id] == nil:
        runner.selectedRows = rows
        defer { runner.selectedRows = nil }
        try await run(.createTable(definition))
        let name = backend.catalogName(definition.name)
        if let rows { try await refill(name, with: rows) }
        if let highest = oldCounter.flatMap({ counters[$0] }),
          let new = counter(of: try session.catalog.table(name))
        {
          try await session.writes.advance(new.id, past: highest)
        }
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
    guard let schema = session.state.temporary.schemaID else { return [] }
    return session.image.tables.values.filter { $0.schemaID == schema && $0.partition == nil }
  }
}
