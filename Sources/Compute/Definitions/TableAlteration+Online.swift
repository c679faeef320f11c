import CatalogWrites
import EventLoop
import Execution
import Metadata
import Planning
import SQLParser
import SQLPlanner
import SQLTree
import SQLTypes
import SessionCore
import TabletSQL

// Changes that touch every row of a large table, while others write it.
extension TableAlteration {
  /// A column is filled in pieces of this many rows.
  private static let pieceRows = 2000

  /// The large tables whose rows shards must write anew, or index.
  func copies() async throws(SQLError) -> [TableCopy] {
    try await LargeTables.copies(of: id, from: before, to: after) { (sql) throws(SQLError) in
      try await self.firstRow(sql)?.first?.integerValue
    }
  }

  /// Gives a new column its default in each row that has none yet.
  func fill(_ column: String) async throws(SQLError) {
    let (name, image) = (TabletSchema.quoted(column), session.image)
    let rows = tableText(image)
    // An UPDATE with FROM takes its rows in the order of their keys, so serial values do not follow the pieces.
    let filling = "UPDATE \(rows) SET \(name) = DEFAULT" + (image.isSplit(id) ? " FROM (SELECT) AS pg_one" : "")
    let parts = image.rowKey(of: id)?.parts ?? []
    guard parts.count == 1, let part = parts.first else {
      return try await update(filling, [])
    }
    // In the order of the index.
    let type = table.columns[part.column - 1].type
    let isText = type.category == .string && !type.isFolded
    let key = TabletSchema.quoted(table.columns[part.column - 1].name) + (isText ? " COLLATE \"C\"" : "")
    var last: StoredValue?
    repeat {
      let after = last.map { _ in " WHERE \(key) > $1" } ?? ""
      let next = try await firstRow(
        "SELECT \(key) FROM \(rows)\(after) ORDER BY \(key) LIMIT 1 OFFSET \(Self.pieceRows - 1)",
        last.map { [$0] } ?? [])?.first
      let bounds = [last, next].compactMap(\.self)
      var conditions = [NullTest.isNull(name)]
      if last != nil { conditions.append("\(key) > $1") }
      if next != nil { conditions.append("\(key) <= $\(bounds.count)") }
      try await update("\(filling) WHERE \(conditions.joined(separator: " AND "))", bounds)
      last = next
    } while last != nil
  }

  private func update(_ sql: String, _ parameters: [StoredValue]) async throws(SQLError) {
    guard let tree = try SQLParser.parse(sql).first?.statement else { return }
    let command = try await session.plans.command(tree, text: sql, declaredTypes: [])
    let (session, scope) = (session, scope)
    try await apart { () throws(SQLError) in
      try await session.runner.run(command, parameters, scope)
      try await session.commitImplicitTransaction()
    }
  }
}

/// Tables that are too large to be changed while others wait.
@LoopActor
enum LargeTables {
  private static let minimumRows: Int64 = 10_000

  /// The tables whose tablets would write all rows anew, or index them, with the definitions that they are to get.
  ///
  /// - Parameter count: runs a query for one number.
  static func copies(
    of id: ObjectID, from before: Image, to after: Image, count: (String) async throws(SQLError) -> Int64?
  ) async throws(SQLError) -> [TableCopy] {
    var copies: [TableCopy] = []
    for old in before.leaves(of: id) {
      guard var new = after.tables[old.id], !new.isMirror, touchesRows(old, new, before, after),
        before.tablets(of: old.id).allSatisfy({ before.capabilities(of: $0.shardID).altersOnline })
      else { continue }
      let schema = TabletSchema.quoted(before.schemas[old.schemaID]?.name ?? "public")
      let rows = try await count("SELECT count(*) FROM \(schema).\(TabletSchema.quoted(old.name))") ?? 0
      guard rows >= minimumRows else { continue }
      // The record that changes the types comes after all that the tablet gets until then.
      for place in new.conversions.indices where new.conversions[place].recordIndex > before.index {
        new.conversions[place].recordIndex |= TableDefinition.provisionalBit
        new.definitionIndex |= TableDefinition.provisionalBit
      }
      let indexes = after.indexes(of: old.id).sorted { $0.id < $1.id }
      copies.append(TableCopy(table: new, indexes: indexes, rows: UInt64(rows)))
    }
    return copies.count <= SchemaChangeWork.maximumCopies ? copies : []
  }

  private static func touchesRows(
    _ old: TableDefinition, _ new: TableDefinition, _ before: Image, _ after: Image
  ) -> Bool {
    func key(_ table: TableDefinition, _ image: Image) -> [Int] {
      (image.rowKey(of: table.id)?.parts ?? []).map { table.attributeNumber(ofColumn: $0.column) }
    }
    let (oldKey, newKey) = (key(old, before), key(new, after))
    // Without a key, rows could not be found again while they are copied.
    if newKey.isEmpty, !oldKey.isEmpty { return false }
    let known = Set(old.conversions.map(\.recordIndex))
    func isBuilt(_ index: IndexDefinition) -> Bool {
      guard let former = before.indexes[index.id] else {
        return index.options.isOrdered || before.featureLevel >= FeatureLevel.durableTablets
      }
      return ![[], former.languages(in: old)].contains(index.languages(in: new))
    }
    return oldKey != newKey || new.conversions.contains { !known.contains($0.recordIndex) }
      || after.indexes(of: new.id).contains(where: isBuilt)
  }
}

extension SchemaChangeUndo {
  /// What the log can take back by itself.
  init(_ actions: [TableAction]) {
    self.init()
    for action in actions {
      switch action {
      case .dropConstraint(let name): constraints.append(name)
      case .setNotNull(let name, false): notNullColumns.append(name)
      case .dropColumn(let name): columns.append(name)
      default: break
      }
    }
  }
}

extension DefinitionCommands {
  /// Records a new index. Shards first copy the rows of large tables with it, while others write.
  func build(
    _ draft: IndexDraft, on table: TableDefinition, text: String, _ scope: StatementScope
  ) async throws(SQLError) {
    let (command, relation) = (Command.createIndex(draft), draft.name ?? table.name)
    guard !session.state.isInBlock,
      case .success(let events) = session.image.decision(on: [command], by: session.user)
    else {
      try await appendTried([command], relation: relation)
      return
    }
    try await tryOut([command], relation: relation)
    let before = session.image
    var after = before
    for event in events { after.apply(event, at: before.index + 1) }
    // If the rows cannot be counted, the index is built as for a small table.
    let copies = try? await LargeTables.copies(of: table.id, from: before, to: after) { (sql) throws(SQLError) in
      let found = try await self.session.internalStatements.rows(of: InternalStatement(sql), scope)
      return found.rowCount > 0 ? Array(found[0]).first?.integerValue : nil
    }
    var undo = SchemaChangeUndo()
    for case .indexCreated(let index) in events where draft.mayFailOnRows && index.tableID == table.id {
      undo.indexes = [index.name]
    }
    let run = SchemaChangeRun(session, table.id, text: text, scope)
    defer { run.end() }
    do {
      try await run.prepare(copies ?? [], undo: undo)
    } catch  where error.sqlState == .uniqueViolation {
      // The duplicate has come since the first look, and a shard does not name it.
      try await checkRows(for: draft, in: table, scope)
      throw error
    }
    do {
      run.learn(try await session.append(run.recording([command])))
      // Rows may have come since the first look.
      try await checkRows(for: draft, in: table, scope)
      try await run.complete([])
    } catch {
      await run.fail(error)
      guard draft.isUnique, error.sqlState == .systemError else { throw error }
      throw SQLError(
        .uniqueViolation, "could not create unique index \"\(relation)\"", detail: error.detail, table: table.name)
    }
    // The index waits for the locks of earlier statements in a pipeline.
    guard session.transaction?.shards.written.isEmpty != false, after.featureLevel >= FeatureLevel.durableTablets else {
      return
    }
    // The index is recorded. A shard that cannot be reached builds it later, and reads its rows without it until then.
    try? await session.host.maintenance.maintain(after.leaves(of: table.id).map(\.id), .awaitIndexes, in: session)
  }
}
