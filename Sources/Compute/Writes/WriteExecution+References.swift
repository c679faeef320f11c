import KeyConstraints
import PreparedStatements
import SQLAnalysis
import SQLTypes
import SessionCore
import ShardClient
import TableLocking
import WriteRequests

/// INSERT of a few rows that refer to rows on their own shard: one request inserts them and locks what they refer to.
extension WriteExecution {
  private static let maximumRows = 100
  /// So that there is one request (`WriteChunks`).
  private static let maximumBytes = 256 << 10

  /// Inserts the rows as a transaction of its own. false: that is not possible, or a referenced row seems to be missing.
  /// Then nothing was done.
  func insertWithReferences(
    _ fragments: [WriteFragment], _ rows: [[StoredValue]], _ plan: InsertPlan, _ outcome: inout WriteOutcome,
    _ scope: StatementScope
  ) async throws(AttemptFailure) -> Bool {
    guard plan.checks != nil, checksForeignKeys, session.transaction?.shards.joinedCount == 0,
      fragments.allSatisfy({ $0.affectedEntries == nil }),
      let lookups = lookups(fragments, rows, plan, for: [.lock, .require])
    else { return false }
    var tried = outcome
    do throws(AttemptFailure) {
      try await writer.shards(scope).send(fragments + lookups, &tried, mayCommit: true)
    } catch {
      // The steps find out which key is missing, or find it with a transaction that has just committed.
      guard case .failed(let failure) = error, failure.sqlState == .foreignKeyViolation else { throw error }
      return false
    }
    outcome = tried
    outcome.keys = nil
    return true
  }

  /// The fragments that lock the referenced rows within a transaction; nil if `ForeignKeyChecks` must decide when and whether to.
  func referenceLocks(_ fragments: [WriteFragment], _ rows: [[StoredValue]], _ plan: InsertPlan) -> [WriteFragment]? {
    guard let checks = plan.checks, areImmediate(checks), let lookups = lookups(fragments, rows, plan, for: [.lock]),
      locksReferencedTables(checks)
    else { return nil }
    return lookups
  }

  /// The route of an INSERT of one row, with its `referenceLocks`. nil if other rows may need other lookups.
  func route(of insertion: Fragment, _ lookups: [WriteFragment], _ checks: ReferenceChecks?) -> PreparedRoutes.Route? {
    let keys = checks?.referencing.map(\.reference.key) ?? []
    guard keys.count == lookups.count, keys.allSatisfy({ keyLookup($0, .lock)?.hasOneFragment == true }) else {
      return nil
    }
    let route = PreparedRoutes.Route(insertion, lookups: zip(lookups, keys).map { ($0.fragment, $1.columns) })
    route.catalogIndex = session.sharedCatalogIndex
    return route
  }

  /// Whether `referenceLocks` would return the route's lookups for this row. It takes the same table locks.
  func admitsLookups(of route: PreparedRoutes.Route, for row: [StoredValue], _ checks: ReferenceChecks) -> Bool {
    route.catalogIndex == session.sharedCatalogIndex && !checks.written.contains { row[$0].isNull }
      && areImmediate(checks) && locksReferencedTables(checks)
  }

  private func areImmediate(_ checks: ReferenceChecks) -> Bool {
    guard let transaction = session.transaction, checksReferences(of: checks.tableID) else { return false }
    return !checks.referencing.contains { transaction.references.defers($0.reference.key) }
  }

  private func locksReferencedTables(_ checks: ReferenceChecks) -> Bool {
    checks.referencing.allSatisfy { lockCommands.takesAtOnce(TableLock($0.reference.key.referencedTableID, .rowShare)) }
  }

  /// The fragments that lock the referenced rows; nil if more must be done.
  private func lookups(
    _ fragments: [WriteFragment], _ rows: [[StoredValue]], _ plan: InsertPlan, for purposes: [KeyLookup.Purpose]
  ) -> [WriteFragment]? {
    guard let checks = plan.checks, checks.distinct.isEmpty, checks.postponed.isEmpty, plan.givesReferences,
      rows.count <= Self.maximumRows,
      rows.joined().reduce(0, { $0 + $1.memoryBytes }) <= Self.maximumBytes,
      let shard = fragments.first?.fragment.shardID, fragments.allSatisfy({ $0.fragment.shardID == shard })
    else { return nil }
    var lookups: [WriteFragment] = []
    for check in checks.referencing {
      let key = check.reference.key
      // The tablet may change values to fit `char(3)` and the like.
      guard key.columns.allSatisfy({ plan.columnTypes[$0 - 1].modifier == -1 }), !check.convertsUUIDs else {
        return nil
      }
      var needed = KeySet()
      for row in rows {
        let values = key.columns.map { row[$0 - 1] }
        if !values.contains(.null) {
          needed.insert(values)
        } else if key.options.isMatchFull, values.contains(where: { !$0.isNull }) {
          return nil
        }
      }
      guard !needed.keys.isEmpty else { continue }
      for purpose in purposes {
        guard let lookup = keyLookup(key, purpose) else { return nil }
        if let query = queryAtCopy(lookup, for: needed.keys, by: key, among: [shard]) {
          if purpose == purposes.last {
            lookups.append(WriteFragment(fragment: query, rows: needed.keys, kind: .query))
          }
          continue
        }
        let parts = lookup.fragments(needed.keys, near: [shard])
        // Entries go to other shards anyway, and the locks can go with them.
        guard fragments[0].affectedEntries != nil || parts.allSatisfy({ $0.fragment.shardID == shard }),
          parts.reduce(0, { $0 + $1.rows.count }) == needed.keys.count
        else { return nil }
        lookups += parts.map { part in
          WriteFragment(fragment: part.fragment, rows: part.rows.map { needed.keys[$0] }, kind: .rowLocks)
        }
      }
    }
    return lookups
  }
}
