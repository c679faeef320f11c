import Coordination
import EventLoop
import Execution
import Metadata
import ProtocolOperations
import Plans
import SQLRoutines
import SQLTypes

/// Tables of the catalog that show what runs: those of the schema `kunlog`, and those of sessions.
@LoopActor
struct ClusterTables {
  let session: ComputeSession

  /// The rows of a table; nil if it is another.
  func rows(of relation: VirtualRelation) async -> [[StoredValue]]? {
    if relation.content == .mysqlCatalog { return await MySQLTables(session).rows(of: relation) }
    if relation.schema == "pg_catalog", let rows = SessionTables(session: session).rows(of: relation.name) {
      return rows
    }
    if relation.schema == "pg_catalog", relation.name == "pg_locks" { return await LockRows(session: session).all() }
    if relation.schema == "pg_catalog" { return await ActivityTables(session: session).rows(of: relation) }
    guard relation.schema == "kunlog" else { return nil }
    switch relation.name {
    case "transactions": return await transactionRows()
    case "continuous_views": return await viewRows()
    case "migrations": return migrationRows() + buildRows()
    default: return nil
    }
  }

  private func viewRows() async -> [[StoredValue]] {
    let image = session.image
    let nodes = await session.host.activity.all(for: nil, viewsAt: image.index)
    let shown = image.continuousViews.filter {
      image.containers(of: $0).contains(session.databaseID) && image.showsActivity(of: $0, to: session.roleID)
    }
    return shown.map { id in
      let keepers = nodes.compactMap { node, activity in
        activity.views[id.rawValue].map { (ComputeLoops(image).owner(of: node?.id ?? session.services.nodeID), $0) }
      }
      guard let (node, view) = keepers.first(where: \.1.failure.isEmpty) ?? keepers.first else {
        return [.integer(Int64(id.rawValue)), .null, .null, .null, .null]
      }
      let failure = image.remark(view.failure, about: id, for: session.roleID)
      return [
        .integer(Int64(id.rawValue)), view.hasLagMilliseconds ? .integer(view.lagMilliseconds) : .null,
        .integer(view.fullRefreshes), .integer(Int64(clamping: node.rawValue)),
        view.failure.isEmpty ? .null : .text(failure),
      ]
    }
  }

  /// Rows of `kunlog.transactions`, values in the order of its columns.
  private func transactionRows() async -> [[StoredValue]] {
    var shards = await session.services.shards.transactions(onlyBlocking: false)
    let logged = await session.services.metadata.allTransactions()
    if logged == nil { session.report(.warning(.warning, "no meta node answers, so decisions are not shown")) }
    var decided = logged?.open ?? [:]
    if !session.image.showsActivity(of: nil, to: session.roleID) {
      let seen = await session.host.activity.allSessions(for: session).filter { session.sees($0.user) }
      for id in shards.keys { shards[id]?.transactions.removeAll { seen.session(of: $0.name) == nil } }
      decided = .init()
    }
    return TransactionReport.all(shards, decided).map { transaction in
      [
        transaction.name.isEmpty ? .null : .text(transaction.name), transaction.id.map { .text("\($0)") } ?? .null,
        .text(transaction.state.rawValue), .integer(Int64(clamping: transaction.ageMilliseconds)),
        .text(transaction.shards.map { "\($0)" }.joined(separator: ", ")),
        transaction.waitsFor.isEmpty ? .null : .text(transaction.waitsFor.joined(separator: ", ")),
        transaction.decisionIndex.map { .integer(Int64(clamping: $0)) } ?? .null,
      ]
    }
  }

  /// The builds of global indexes in `kunlog.migrations`. They have no number, tablet or shards.
  private func buildRows() -> [[StoredValue]] {
    func nulls(_ count: Int) -> [StoredValue] { Array(repeating: .null, count: count) }
    let (image, role) = (session.image, session.roleID)
    let shown = GlobalIndexBuild.unfinished(in: image).filter { image.showsActivity(of: $0.index.tableID, to: role) }
    return shown.map { build in
      let failure = build.state.failure.map { ": " + image.remark($0, about: build.index.tableID, for: role) } ?? ""
      var row: [StoredValue] = [.null, .text(build.tableName)] + nulls(3)
      row += [.text(build.state.status), .integer(Int64(build.percent)), .null, .integer(0)]
      row += [.text("global index \(build.index.name)\(failure)")] + nulls(5)
      row += [.integer(Int64(clamping: build.state.progress.rowCount))] + nulls(5)
      return row
    }
  }

  /// Rows of `kunlog.migrations`: open ones and the last that ended, values in the order of its columns.
  private func migrationRows() -> [[StoredValue]] {
    func number(_ value: UInt64?) -> StoredValue { value.map { .integer(Int64(clamping: $0)) } ?? .null }
    let image = session.image
    let all = Array(image.migrations.open.values) + Array(image.migrations.ended.values)
    let shown = all.filter { image.showsActivity(of: image.table(of: $0.plan)?.id, to: session.roleID) }
    return shown.sorted { $0.plan.id < $1.plan.id }.map { migration in
      let plan = migration.plan
      // The session's image lacks the schemas of other databases.
      let name = session.services.metadata.image.tableName(of: plan)
      return [
        .integer(Int64(clamping: plan.id.rawValue)), name.map { .text($0) } ?? .null,
        .integer(Int64(clamping: plan.tabletID.rawValue)), .integer(Int64(plan.source.rawValue)),
        .integer(Int64(plan.target.rawValue)), .text(migration.outcome?.text ?? migration.phase.text),
        .integer(Int64(migration.percent)), .integer(Int64(migration.attempt) + 1),
        .integer(migration.isPaused ? 1 : 0), migration.remark.isEmpty ? .null : .text(migration.remark),
        migration.snapshot.map { .integer(Int64(clamping: $0.lengthBytes)) } ?? .null,
        .integer(Int64(clamping: migration.startedIndex)), .integer(Int64(clamping: migration.changedIndex)),
        number(migration.progress?.bytes), number(migration.progress?.totalBytes), number(migration.progress?.rows),
        number(migration.progress?.bytesPerSecond), number(migration.progress?.lagMilliseconds),
        number(migration.progress?.secondsLeft), .integer(plan.options.keepsSource ? 1 : 0),
        migration.wayBack.map { .text($0.text) } ?? .null,
      ]
    }
  }
}
