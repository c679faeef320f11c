import ClusterTransactions
import EventLoop
import Metadata
import Planning
import RowStreams
import SQLPlanner
import SQLTypes
import SessionCore
import ShardClient

/// Checks that a query under `kunlog.as_of` can read no row that a policy denies now. The query itself applies its policies only to
/// past data. Intermediate rows are kept in `RowStore`s, which spill to disk.
@LoopActor
struct PastRowSecurity {
  /// The bootstrap superuser, to whom no policy can apply.
  private static let superuser = WellKnown.firstRole

  private let engine: QueryEngine
  private let scope: StatementScope
  private let table: TableDefinition
  private let past: ClusterSnapshot
  private let present: ClusterSnapshot
  private var session: SessionState { engine.session }

  /// Throws 42501.
  static func check(_ plan: PlanDependencies, _ engine: QueryEngine, _ scope: StatementScope)
    async throws(AttemptFailure)
  {
    let session = engine.session
    guard let past = session.transaction?.snapshot, past.pastMicroseconds != nil else { return }
    let image = session.image
    let shards = Set(plan.tables.keys.flatMap(image.leaves).flatMap { image.tablets(of: $0.id) }.map(\.shardID))
    let present = try await failingAsync { () throws(SQLError) in
      try await session.services.replicaSnapshots.snapshot(
        for: .staleness(milliseconds: 0), with: shards, reach: session.services.loop.membership.links?.shards.reach,
        scope.cancellation)
    }
    for id in plan.filteredByRows.sorted() {
      guard let table = image.tables[id] else { throw .replan(atLeast: image.index) }
      let roles = Set(plan.access.filter { $0.relation == id }.map { $0.viewOwner ?? session.roleID })
      for role in roles.sorted() where table.hasRowSecurity(for: role, in: image) {
        try await Self(engine: engine, scope: scope, table: table, past: past, present: present).check(for: role)
      }
    }
  }

  private func check(for role: ObjectID) async throws(AttemptFailure) {
    let name = quoted(session.image.schemas[table.schemaID]?.name ?? "") + "." + quoted(table.name)
    let columns = list(table.columns.map(\.name))
    let visible = try await rows("SELECT \(columns) FROM \(name)", as: role, at: past)
    guard visible.rowCount > 0 else { return }

    // The policy may read other tables, such as one of memberships.
    let allowed = try await rows("SELECT 1 FROM \(name)", as: role, at: present, [VirtualRelation.given: visible])
    guard allowed.rowCount == visible.rowCount else { throw denial("no longer allows") }

    // Rows are compared as text, because some types have no equality.
    let (row, key) = ("ROW(\(columns))::pg_catalog.text", keyColumns)
    let (identity, except) = key.isEmpty ? (row, "EXCEPT ALL") : (list(key), "EXCEPT")
    let missing = try await rows(
      "SELECT \(identity) FROM visible \(except) SELECT \(identity) FROM \(name) LIMIT 1",
      as: role, at: present, ["visible": visible])
    guard missing.rowCount > 0 else { return }

    // An update can change the key too, so any hidden row that is new or has changed may be the present version of a missing row.
    let earlier = try await rows("SELECT \(columns) FROM \(name)", as: Self.superuser, at: past)
    let later = try await rows("SELECT \(columns) FROM \(name)", as: Self.superuser, at: present)
    let hidden = try await rows(
      "SELECT \(row) FROM later EXCEPT ALL SELECT \(row) FROM earlier EXCEPT SELECT \(row) FROM \(name) LIMIT 1",
      as: role, at: present, ["earlier": earlier, "later": later])
    guard hidden.rowCount == 0 else { throw denial("hides what may be the present version of") }
  }

  /// Empty if no primary key covers all rows. It does not cover those of child tables.
  private var keyColumns: [String] {
    guard session.image.inheritance.descendants(of: table.id).isEmpty,
      let key = session.image.primaryKey(of: table.id), key.parts.allSatisfy({ $0.expression == nil })
    else { return [] }
    return key.parts.map { table.name(of: $0) }
  }

  /// Always in quotes, because a name may be a keyword.
  private func quoted(_ name: String) -> String { name.quoted(with: "\"") }

  private func list(_ columns: [String]) -> String { columns.map(quoted).joined(separator: ", ") }

  /// Runs a query under the role's policies. It needs no privileges.
  ///
  /// - Parameter given: relations with the table's columns. One named `VirtualRelation.given` replaces the table's own rows.
  private func rows(_ sql: String, as role: ObjectID, at snapshot: ClusterSnapshot, _ given: [String: RowStore] = [:])
    async throws(AttemptFailure) -> RowStore
  {
    guard let transaction = session.transaction, session.image.tables[table.id]?.version == table.version else {
      throw .replan(atLeast: session.image.index)
    }
    // The functions that a policy calls also read the transaction's snapshot.
    let outer = (transaction.snapshot, scope.parts)
    (transaction.snapshot, scope.parts) = (snapshot, given)
    defer { (transaction.snapshot, scope.parts) = outer }
    var variables = RoutineVariables([], [], tables: given.mapValues { _ in table.id })
    variables.ruleOwner = role
    let plan = try failing { () throws(SQLError) in try self.plan(sql, variables) }
    return try await engine.queries.store(engine.queries.open(plan, [], scope), plan.columnCount, scope)
  }

  private func plan(_ sql: String, _ variables: RoutineVariables) throws(SQLError) -> QueryPlan {
    var planner = session.planner()
    (planner.session.variables, planner.session.ignoresUserOperators) = (variables, true)
    let tree = try planner.parse(sql)[0].statement
    var analyzed = try planner.analyze(tree, text: sql)
    if let former = engine.transactions.formerImage(for: analyzed) {
      planner.image = former
      analyzed = try planner.analyze(tree, text: sql)
    }
    guard case .query(let plan) = analyzed.plan else { throw SQLError(.internalError, "the statement is no query") }
    return plan
  }

  private func denial(_ finding: String) -> AttemptFailure {
    .failed(
      SQLError(
        .insufficientPrivilege, "permission denied for table \(table.name)",
        detail: "Row-level security \(finding) a row that the role could read at the moment of kunlog.as_of.",
        hint: "Read a later moment."))
  }
}
