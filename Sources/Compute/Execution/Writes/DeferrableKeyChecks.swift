import EventLoop
import Metadata
import SQLPlan
import SQLTypes
import TabletSQL

/// Enforces DEFERRABLE keys, after a statement or at the end of its transaction.
///
/// A shard locks the values that a statement writes, as for any unique index. So no other open transaction has a row with
/// one of them, and it is enough to count the newest rows.
@LoopActor
struct DeferrableKeyChecks {
  let session: ComputeSession

  /// Checks what a statement has written, or notes it for the end of the transaction.
  func check(_ keys: CheckedKeys, _ scope: StatementScope) async throws(SQLError) {
    guard let transaction = session.transaction else { return }
    for (check, written) in zip(keys.checks.distinct, keys.distinct) where !written.keys.isEmpty {
      guard let index = session.image.indexes[check.indexID] else { continue }
      transaction.canRestart = false
      if transaction.references.defers(index.id, initially: index.options.deferral == .initiallyDeferred) {
        transaction.references.addNeeded(written.keys, by: index.id)
      } else {
        try await self.check(written.keys, index, scope)
      }
    }
  }

  /// Throws 23505 if two rows have one of the keys.
  func check(_ keys: [[StoredValue]], _ index: IndexDefinition, _ scope: StatementScope) async throws(SQLError) {
    guard let table = session.image.tables[index.tableID], let schema = session.image.schemas[table.schemaID]?.name
    else { return }
    let names = index.parts.map { TabletSchema.quoted(table.name(of: $0)) }
    let (list, source) = (
      names.joined(separator: ", "), [schema, table.name].map(TabletSchema.quoted).joined(separator: ".")
    )
    for part in KeyCondition.parts(keys) {
      let condition = KeyCondition(names, keys: part)
      let sql =
        "SELECT \(list) FROM \(source) WHERE \(condition.sql) GROUP BY \(list) HAVING pg_catalog.count(*) > 1 LIMIT 1"
      let found = try await session.transactions.onNewestRows { () throws(SQLError) in
        try await session.queries.rows(ofOwn: sql, condition.values, scope)
      }
      guard found.rowCount > 0 else { continue }
      let key = ViolationDetail(table: table, image: session.image, context: session.conversionContext)
        .key(index.parts, Array(found[0]))
      let mayRead = session.image.privileges(of: session.roleID, on: table.id).contains(.select)
      throw SQLError(
        .uniqueViolation, "duplicate key value violates unique constraint \"\(index.name)\"",
        detail: mayRead ? "\(key) already exists." : nil, schema: schema, table: table.name, constraint: index.name)
    }
  }
}
