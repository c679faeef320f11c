import EventLoop
import Execution
import Metadata
import Planning
import SQLPlan
import SQLRoutines
import SQLTypes
import SessionCore

/// Tablets keep the bodies of inlined functions in their checks and indexes. As in PostgreSQL, checks follow a new body at once,
/// and indexes at REINDEX.
@LoopActor
struct InlinedFunctions {
  let session: ComputeSession

  /// Records the command that changes a function, together with the new translations of checks. Existing rows are not checked.
  func append(_ command: Command, changesBody: Bool) async throws(SQLError) {
    let tables = try checks(after: command, changesBody: changesBody).map(\.table)
    guard let first = tables.first else {
      try await session.append([command])
      return
    }
    try await session.atomically { () throws(SQLError) in
      try await session.catalogWriter.lockForDefinition(Set(tables.map(\.id)).sorted())
      // The tables may have changed during the wait.
      let commands = try checks(after: command, changesBody: changesBody).map {
        Command.alterTable($0.id, [.replaceCheck($1)])
      }
      try await session.definitions.tryOut(commands, relation: first.name)
      for next in [command] + commands { try await session.append([next]) }
    }
  }

  private func checks(after command: Command, changesBody: Bool) throws(SQLError) -> [(
    table: TableDefinition, check: CheckDefinition
  )] {
    let image = session.image
    let tables = image.tables.values.filter { !$0.checks.isEmpty && image.schemas[$0.schemaID] != nil }
    let callers = tables.sorted { $0.id < $1.id }.flatMap { table in
      image.ownChecks(of: table, below: table.partition?.parentID ?? table.id).filter { mayCall($0.expression) }.map {
        (table, $0)
      }
    }
    guard !callers.isEmpty else { return [] }
    let planners = [image, try image.foreseeing([command], by: session.user)].map {
      session.state.alterationPlanner($0)
    }
    var changed: [(table: TableDefinition, check: CheckDefinition)] = []
    for (table, check) in callers {
      let tree = try StoredExpression(check.expression).enclosedTree()
      let texts = planners.map {
        try? $0.check(tree, table: table.name, columns: table.columns, text: "").storageExpression
      }
      guard texts[0] != texts[1] else { continue }
      if let text = texts[1] {
        changed.append(
          (table, CheckDefinition(name: check.name, expression: check.expression, storageExpression: text)))
      } else if changesBody {
        throw SQLError(
          .featureNotSupported, "a function that cannot be inlined is not supported in CHECK",
          detail: "Constraint \(check.name) on table \(table.name) calls the function.",
          hint: "Drop the constraint first.")
      }
    }
    return changed
  }

  /// REINDEX: computes stored values again, and builds the indexes again whose inlined functions have changed.
  func reindex(_ indexes: [IndexDefinition]) async throws(SQLError) {
    try await session.definitions.computedValues.refill(indexes)
    for id in indexes.filter({ $0.parentID == nil && !$0.isConstraint }).map(\.id).sorted() {
      guard let index = session.image.indexes[id], try renewed(id) != nil else { continue }
      try session.catalog.checkOwner(of: .index(index))
      try await session.atomically { () throws(SQLError) in
        try await session.catalogWriter.lockForDefinition([index.tableID])
        guard let draft = try renewed(id), let table = session.image.tables[index.tableID] else { return }
        try await session.state.inScope { (scope) throws(SQLError) in
          try await session.definitions.checkRows(for: draft, in: table, scope)
        }
        let comment = session.image.comment(on: id)
        let commands: [Command] = [.dropIndexes([id], isCascade: false), .createIndex(draft)]
        try await session.definitions.tryOut(commands, relation: table.name)
        try await session.append(commands)
        guard case .index(let new)? = session.image.relation(named: index.name, in: index.schemaID) else { return }
        guard let comment else { return }
        try await session.append([.setComment(Comment(objectID: new.id, subject: .object, text: comment))])
      }
    }
  }

  /// The index with the present bodies of its functions; nil if it has them already.
  private func renewed(_ id: ObjectID) throws(SQLError) -> IndexDraft? {
    guard let index = session.image.indexes[id], let table = session.image.tables[index.tableID] else { return nil }
    func translated(_ old: IndexExpression?, _ place: Planner.IndexPlace) throws(SQLError) -> IndexExpression? {
      guard var value = old, !value.isComputed, mayCall(value.expression) else { return old }
      let planner = session.state.alterationPlanner(session.image).forStoredText
      do {
        value.storageExpression = try planner.indexExpression(
          StoredExpression(value.expression).tree(), place, of: table, replacing: value
        ).storageExpression
      } catch {
        // No query uses an outdated index, so only a unique one can do harm.
        guard index.isUnique else { return old }
        throw SQLError(
          .featureNotSupported, "index \"\(index.name)\" cannot follow the change of its function",
          detail: error.message,
          hint: "Drop the index, and create it again.")
      }
      return value
    }
    var (parts, options) = (index.parts, index.options)
    for place in parts.indices { parts[place].expression = try translated(parts[place].expression, .key) }
    options.condition = try translated(options.condition, .condition)
    guard parts != index.parts || options != index.options else { return nil }
    return IndexDraft(name: index.name, tableID: table.id, parts: parts, isUnique: index.isUnique, options: options)
  }

  private func mayCall(_ text: String) -> Bool {
    text.contains("OPERATOR(") || !Mentions(text, in: session.image).functions.isEmpty
  }
}
