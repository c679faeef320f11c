import EventLoop
import Metadata
import SQLPlan
import SQLTypes
import ShardClient
import TabletSQL

/// Enforces what a tablet cannot: deferrable keys, those that span the pieces of a table, NULLS NOT DISTINCT, and exclusion
/// constraints.
///
/// Written values are locked: by the tablet that has the row, and for the last three also at the tablet that is the value's home.
/// So no other transaction can commit a row with one of them, and it is enough to count the newest rows.
@LoopActor
struct UniqueKeyChecks {
  typealias Value = [StoredValue]

  let session: ComputeSession

  /// Checks what a statement has written, or notes it for the end of the transaction.
  func check(_ keys: CheckedKeys, _ scope: StatementScope) async throws(SQLError) {
    guard let transaction = session.transaction else { return }
    for (check, written) in zip(keys.checks.distinct, keys.distinct) where !written.keys.isEmpty {
      guard let index = session.image.indexes[check.key.indexID] else { continue }
      let values = try await values(of: check.key, index, written.keys)
      try await lock(values, index, scope)
      guard check.isCounted else { continue }
      if let deferral = index.options.deferral,
        transaction.references.defers(index.id, initially: deferral == .initiallyDeferred)
      {
        transaction.references.addNeeded(values, by: index.id)
      } else {
        try await self.check(values, index, scope)
      }
    }
  }

  /// Throws 23505 or 23P01 if a row with one of the values conflicts with another.
  func check(_ values: [Value], _ index: IndexDefinition, _ scope: StatementScope) async throws(SQLError) {
    guard let table = session.image.tables[index.tableID] else { return }
    let list = operands(index, table).joined(separator: ", ")
    for part in KeyCondition.parts(values, of: session.services.batches.keys) {
      let (rows, parameters) = rows(with: part, index, table)
      var sql = "SELECT \(list) FROM \(rows) GROUP BY \(list) HAVING pg_catalog.count(*) > 1 LIMIT 1"
      if index.options.isExclusion {
        let own = self.rows(with: part, index, table, areEqual: true).0
        sql = ExclusionQuery(parts: operands(index, table), operators: index.options.exclusion).sql(
          own, rows, place: "ctid")
      }
      var found = try await newest(sql, parameters, scope)
      if found != nil, session.image.isGuarded(index), session.transaction?.isRepeatableRead == false {
        _ = try await lockRows(rows, parameters, index, scope)
        found = try await newest(sql, parameters, scope)
      }
      guard let found else { continue }
      let (detail, isExclusion) = (
        ViolationDetail(table: table, image: session.image, context: session.conversionContext),
        index.options.isExclusion
      )
      let key =
        isExclusion
        ? detail.conflict(index.parts, found, with: "existing key")
        : "\(detail.key(index.parts, found)) already exists."
      throw SQLError(
        isExclusion ? .exclusionViolation : .uniqueViolation,
        "\(isExclusion ? "conflicting key value violates exclusion" : "duplicate key value violates unique") constraint \"\(index.name)\"",
        detail: session.catalog.mayShowRows(of: table) ? key : nil, schema: session.image.schemas[table.schemaID]?.name,
        table: table.name, constraint: index.name)
    }
  }

  // MARK: Rows that are about to be inserted

  /// Whether ON CONFLICT applies to one of the rows because of another piece's row, or could because of each other. Nobody else
  /// can give a row their values afterwards.
  func mayConflict(_ rows: [[StoredValue]], _ plan: InsertPlan, _ scope: StatementScope) async throws(SQLError) -> Bool
  {
    for (index, table, values) in try await claim(rows, plan, scope) {
      guard Set(values.map { name(of: $0, index, table) }).count == values.count else { return true }
      for part in KeyCondition.parts(values, of: session.services.batches.keys) {
        let (found, parameters) = self.rows(with: part, index, table)
        guard try await newest("SELECT 1 FROM \(found) LIMIT 1", parameters, scope) != nil else { continue }
        guard rows.count == 1 else { return true }
        // The row may be about to go, or be younger than the snapshot.
        if try await lockRows(found, parameters, index, scope) { return true }
        guard session.transaction?.isRepeatableRead != true else {
          throw SQLError(.serializationFailure, "could not serialize access due to concurrent update")
        }
      }
    }
    return false
  }

  /// REPLACE: deletes the rows of all pieces that have a value of one of these rows. Returns their number.
  func removeRows(inTheWayOf rows: [[StoredValue]], _ plan: InsertPlan, _ scope: StatementScope) async throws(SQLError)
    -> Int
  {
    var count = 0
    for (index, table, values) in try await claim(rows, plan, scope) {
      for part in KeyCondition.parts(values, of: session.services.batches.keys) {
        let (found, parameters) = self.rows(with: part, index, table)
        count += try await session.runner.write(.keys("DELETE FROM \(found)", parameters), scope)
      }
    }
    return count
  }

  /// Locks the values that the rows have in the plan's `guardedKeys`, and returns them.
  private func claim(_ rows: [[StoredValue]], _ plan: InsertPlan, _ scope: StatementScope) async throws(SQLError)
    -> [(IndexDefinition, TableDefinition, [Value])]
  {
    let tables = try rows.map { (row) throws(SQLError) in
      plan.router.tree.leaves[try plan.router.leaf(for: row)].tableID
    }
    var claimed: [(IndexDefinition, TableDefinition, [Value])] = []
    for key in plan.guardedKeys {
      guard let index = session.image.indexes[key.indexID], let table = session.image.tables[index.tableID] else {
        continue
      }
      let inputs = zip(rows, tables).filter { $1 == table.id }.map { row, _ in key.columns.map { row[$0] } }
      let values = try await values(of: key, index, inputs)
      try await lock(values, index, scope)
      claimed.append((index, table, values))
    }
    return claimed
  }

  // MARK: Values

  /// Those of the rows' values that can conflict without the tablet noticing it.
  private func values(of key: UniqueKey, _ index: IndexDefinition, _ inputs: [[StoredValue]]) async throws(SQLError)
    -> [Value]
  {
    var values = inputs
    if let parts = key.parts {
      values = try await session.writes.completed(inputs.map { row in parts.map { $0.bound(row) } })
    }
    guard key.nullsAreEqual else { return values.filter { !$0.contains(.null) } }
    if key.parts != nil { values = values.filter { $0.last != .null }.map { Array($0.dropLast()) } }
    return index.isAlwaysUnique && !session.image.spansPieces(index) ? values.filter { $0.contains(.null) } : values
  }

  /// The same number for values that can conflict. Others that share one only wait for each other.
  private func name(of value: Value, _ index: IndexDefinition, _ table: TableDefinition) -> UInt64 {
    let types = index.parts.map { ($0.expression?.type ?? table.columns[$0.column - 1].type).withoutDomain }
    let hashed = types.indices.filter { !index.options.isExclusion || index.options.exclusion[$0] == "=" }.map {
      (value[$0], types[$0])
    }
    .filter { PartitionHash.isReliable(for: $1) && $1.stored.oid != SQLType.timetz.oid }
    return PartitionHash.hash(
      hashed.map(\.0) + [.integer(Int64(index.id.rawValue))], types: hashed.map(\.1) + [.int8])
  }

  /// Locks values at their homes, if the index is guarded.
  private func lock(_ values: [Value], _ index: IndexDefinition, _ scope: StatementScope) async throws(SQLError) {
    guard let table = session.image.tables[index.tableID], session.image.isGuarded(index) else { return }
    let names = values.map { name(of: $0, index, table) }.sorted()
    try await session.transactions.onNewestRows { () throws(SQLError) in
      try await session.withReplanning(scope) { () throws(AttemptFailure) in
        var outcome = WriteOutcome(columnCount: 0)
        try await session.writes.shards(scope).send(homes(of: names, in: table), &outcome)
      }
    }
  }

  private func homes(of names: [UInt64], in table: TableDefinition) -> [WriteFragment] {
    let image = session.image
    return PartitionTree(table.id, image: image).leaves.map { leaf in
      let piece = image.tablets[leaf.tabletID]?.piece
      return WriteFragment(
        fragment: Fragment(
          shardID: leaf.shardID, tablets: [leaf], sql: "", parameters: [], columnCount: 0, isWrite: true),
        rows: names.filter { piece?.holds(hash: $0) ?? true }.map { [.integer(Int64(bitPattern: $0))] },
        kind: .valueLocks)
    }.filter { !$0.rows.isEmpty }
  }

  // MARK: Queries

  private func operands(_ index: IndexDefinition, _ table: TableDefinition) -> [String] {
    index.parts.map { $0.expression.map { "(\($0.expression))" } ?? TabletSchema.quoted(table.name(of: $0)) }
  }

  /// What follows FROM for the rows that conflict with one of the values, or that have one.
  private func rows(with values: [Value], _ index: IndexDefinition, _ table: TableDefinition, areEqual: Bool = false)
    -> (String, [StoredValue])
  {
    let name = [session.image.schemas[table.schemaID]?.name ?? "public", table.name].map(TabletSchema.quoted)
    let equal = KeyCondition(operands(index, table), keys: values, operators: areEqual ? [] : index.options.exclusion)
    let partial = index.options.condition.map { " AND (\($0.expression))" } ?? ""
    return ("\(name.joined(separator: ".")) WHERE (\(equal.sql))\(partial)", equal.values)
  }

  /// Waits for those who take these rows out of the index, as they lock no value at its home. Returns whether a row stays.
  private func lockRows(_ rows: String, _ parameters: [StoredValue], _ index: IndexDefinition, _ scope: StatementScope)
    async throws(SQLError) -> Bool
  {
    let isOfColumns = index.options.condition == nil && index.parts.allSatisfy { $0.expression == nil }
    let sql = "SELECT 1 FROM \(rows) FOR \(isOfColumns ? "KEY SHARE" : "SHARE")"
    return try await session.runner.rows(of: .keys(sql, parameters), scope).rowCount > 0
  }

  /// The first row of a query on the newest rows.
  private func newest(_ sql: String, _ parameters: [StoredValue], _ scope: StatementScope) async throws(SQLError)
    -> [StoredValue]?
  {
    let found = try await session.transactions.onNewestRows { () throws(SQLError) in
      try await session.runner.rows(of: .keys(sql, parameters), scope)
    }
    return found.rowCount > 0 ? Array(found[0]) : nil
  }
}
