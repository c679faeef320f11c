import CatalogWrites
import EventLoop
import Execution
import Metadata
import Planning
import SQLPlanner
import SQLRoutines
import SQLTypes
import SessionCore
import TabletSQL

/// Tablets keep the bodies of inlined functions in their checks and indexes. As in PostgreSQL, checks follow a new body at once,
/// and indexes at REINDEX. Compute nodes check exclusion constraints with the new body at once. Partition keys cannot change.
@LoopActor
struct InlinedFunctions {
  let session: ComputeSession

  /// Records the command that changes a function, together with the new translations of checks. Existing rows are not checked.
  func append(_ command: Command, changesBody: Bool) async throws(SQLError) {
    try refuseChangedKeys(by: command, changesBody: changesBody)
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

  /// Refuses a change after which rows would be in the wrong partition, or an exclusion constraint could not be created again.
  private func refuseChangedKeys(by command: Command, changesBody: Bool) throws(SQLError) {
    let image = session.image
    let tables = image.tables.values.filter { image.schemas[$0.schemaID] != nil }.sorted { $0.id < $1.id }
    let keys = tables.flatMap { InlinedKey.all(of: $0, in: image) }.filter { mayCall($0.value.expression) }
    guard !keys.isEmpty else { return }
    let after = try image.foreseeing([command], by: session.user)
    for key in keys {
      let (old, new) = (translation(of: key, in: image), translation(of: key, in: after))
      if let new {
        guard key.constraint == nil, new != old, new != key.value.storageExpression else { continue }
      } else {
        // Settings, privileges or the search path may have prevented inlining already.
        guard changesBody, old != nil || callsFunction(key.value.expression, changedIn: after) else { continue }
      }
      guard let constraint = key.constraint else {
        throw SQLError(
          .featureNotSupported, "changing a function that a partition key calls is not supported",
          detail: "Table \(key.table.name) is partitioned by \(key.value.shown).",
          hint: "Create a new function and a table that is partitioned by it, and copy the rows.")
      }
      throw SQLError(
        .featureNotSupported, "a function that cannot be inlined is not supported in an exclusion constraint",
        detail: "Constraint \(constraint) on table \(key.table.name) calls the function.",
        hint: "Drop the constraint first.")
    }
  }

  /// nil if one of the key's functions cannot be inlined.
  private func translation(of key: InlinedKey, in image: Image) -> String? {
    try? session.state.alterationPlanner(image).forStoredText.indexExpression(
      StoredExpression(key.value.expression).tree(), key.place, of: key.table, replacing: key.value
    ).storageExpression
  }

  private func callsFunction(_ text: String, changedIn after: Image) -> Bool {
    session.state.callGraph.functions(reachedFromExpression: text)
      .contains { after.functions[$0.id]?.body != $0.body }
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
        try? $0.check(tree, on: table, text: "").storageExpression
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

  /// REINDEX: computes stored values again, and builds the indexes again that lack a part, or whose functions have changed.
  func reindex(_ indexes: [IndexDefinition]) async throws(SQLError) {
    for id in Set(indexes.map(\.tableID)).sorted() { try await renewGeneratedColumns(of: id) }
    try await session.definitions.computedValues.refill(indexes)
    for id in indexes.filter({ $0.parentID == nil && $0.constraint == nil }).map(\.id).sorted() {
      guard let index = session.image.indexes[id], try renewed(id) != nil else { continue }
      try session.catalog.checkOwner(of: .index(index))
      try await session.atomically { () throws(SQLError) in
        try await session.catalogWriter.lockForDefinition([index.tableID])
        guard let draft = try renewed(id), let table = session.image.tables[index.tableID] else { return }
        try await session.state.inScope { (scope) throws(SQLError) in
          try await session.definitions.checkRows(for: draft, in: table, scope)
        }
        let before = session.image
        let drop: Command =
          index.isConstraint
          ? .alterTable(table.id, [.dropConstraint(index.name)]) : .dropIndexes([id], isCascade: false)
        let commands = [drop, .createIndex(draft)]
        try await session.definitions.tryOut(commands, relation: table.name)
        try await session.append(commands)
        guard case .index(let new)? = session.image.relation(named: index.name, in: index.schemaID) else { return }
        let facts = IndexReplacement(before: before, after: session.image).commands(from: index, to: new)
        if !facts.isEmpty { try await session.append(facts) }
      }
    }
  }

  /// Corrects the generated values that built-in functions from before feature level 29 have left, and so finds their duplicates.
  private func renewGeneratedColumns(of id: ObjectID) async throws(SQLError) {
    guard let table = session.image.tables[id], (try? session.catalog.checkOwner(of: .table(table))) != nil else {
      return
    }
    let rows = (table.partitioning == nil ? "ONLY " : "") + session.image.sqlName(of: table)
    let planner = session.state.alterationPlanner(session.image)
    for column in table.columns where column.isGenerated {
      // As in PostgreSQL, the values do not follow a user's replaced function.
      guard let text = column.defaultExpression, !mayCall(text), planner.hasRevisedFunctions(text, on: table) else {
        continue
      }
      let name = TabletSchema.quoted(column.name)
      let isOutdated = "\(name)::text COLLATE \"C\" IS DISTINCT FROM (\(text))::text COLLATE \"C\""
      let search = InternalStatement("SELECT 1 FROM \(rows) WHERE \(isOutdated) LIMIT 1")
      let found = try await session.state.inScope { (scope) throws(SQLError) in
        try await session.internalStatements.rows(of: search, scope).rows
      }
      guard !found.isEmpty else { continue }
      try await session.atomically { () throws(SQLError) in
        try await session.catalogWriter.lockForDefinition([id])
        try await session.definitions.computedValues.update(table, set: ["\(name) = DEFAULT WHERE \(isOutdated)"])
      }
    }
  }

  /// The index with the present bodies of its functions, its key tables and its languages' order; nil if it has them already.
  private func renewed(_ id: ObjectID) throws(SQLError) -> IndexDraft? {
    guard let index = session.image.indexes[id], let table = session.image.tables[index.tableID] else { return nil }
    let planner = session.state.alterationPlanner(session.image).forStoredText
    let isOlder = planner.keepingFunctions(of: index, on: table).formerGeneration != nil
    func translated(_ old: IndexExpression?, _ place: Planner.IndexPlace) throws(SQLError) -> IndexExpression? {
      // A call of text search with a column as its configuration has the mappings that existed then.
      guard var value = old, !value.isComputed, isOlder || mayCall(value.expression) || value.type == .tsvector else {
        return old
      }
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
    // A new index would lack the stored values.
    if index.computedValues.isEmpty {
      options.extendKeys(of: parts, table, session.image)
      // A foreign key may depend on a unique index, which then cannot be dropped.
      if !index.isUnique { options.defaultCollation = session.image.defaultCollation(for: index, on: table) }
    }
    guard parts != index.parts || options != index.options else { return nil }
    return IndexDraft(name: index.name, tableID: table.id, parts: parts, isUnique: index.isUnique, options: options)
  }

  private func mayCall(_ text: String) -> Bool {
    text.contains("OPERATOR(") || !session.state.callGraph.functions(reachedFromExpression: text).isEmpty
  }
}

/// An expression of a partition key or of an exclusion constraint.
private struct InlinedKey {
  var table: TableDefinition
  var value: IndexExpression
  var place = Planner.IndexPlace.key
  /// nil for a partition key.
  var constraint: String?

  static func all(of table: TableDefinition, in image: Image) -> [InlinedKey] {
    var keys = (table.partitioning?.expressions ?? []).map { InlinedKey(table: table, value: $0) }
    for index in image.indexes(of: table.id) where index.options.isExclusion {
      keys += index.parts.compactMap(\.expression).map { InlinedKey(table: table, value: $0, constraint: index.name) }
      if let condition = index.options.condition {
        keys.append(InlinedKey(table: table, value: condition, place: .condition, constraint: index.name))
      }
    }
    return keys
  }
}
