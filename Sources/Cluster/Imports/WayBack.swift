import Metadata

/// With `--keep-source`: applies the cluster's change stream to the source, and hands the writes back.
struct WayBack {
  private let run: ImportRun
  private var plan: ImportPlan { run.plan }

  init(_ run: ImportRun) { self.run = run }

  private func cluster() throws -> PostgresDatabase { try PostgresDatabase(run.streamAddress, run.sockets) }

  /// Ends the sessions that earlier runs have left in the cluster, so that a paused manager cannot drop the new slot or
  /// publication. It cannot connect again, because each run gets a new password. Call it before this run opens sessions there.
  func endEarlierSessions() throws {
    let (cluster, began) = (try cluster(), nowMilliseconds)
    let others = "SELECT pid FROM pg_stat_activity WHERE usename = current_user AND pid <> pg_backend_pid()"
    while let pid = try Int(cluster.text(others)) {
      guard nowMilliseconds - began < 10_000 else {
        throw ImportFailure("a session of an earlier manager does not end", .retry)
      }
      try cluster.run("SELECT pg_terminate_backend(\(pid))")
      try run.sockets.sleep(milliseconds: 20)
    }
  }

  /// Creates the slot, which may have to wait for transactions.
  func prepare(_ tables: [ImportedTable]) throws {
    _ = try cluster().snapshot(plan, run.streamed(tables), readers: 0, isFirst: true)
  }

  /// Both sides have the same rows now.
  func begin(at source: any Database, _ tables: [ImportedTable]) throws {
    try Bookmark(plan, in: source).start(at: LogPosition(cluster().endOfLog()), tables)
  }

  func follower(from cluster: PostgresDatabase, to source: any Database, _ tables: [ImportedTable]) throws -> Follower {
    try Follower(Bookmark(plan, in: source), tables, endOfLog: cluster.endOfLog) {
      try PostgresFeed(
        cluster, plan, tables, from: $0, returned: ReturnedTables(run, tables, from: cluster, to: source))
    }
  }

  /// Applies changes until an operator asks for the way back, a resync or the end.
  func follow() throws {
    // An earlier manager must not apply changes from behind the snapshot of a resync.
    try endEarlierSessions()
    let replication = try OutboundReplication(run)
    // The source would keep its log for the slot.
    try replication.receiver.unpublish(plan)
    try run.handOver()
    try publishNewTables(replication)
    if try Resync.isDue(run, receiver: replication.receiver) { return try Resync(replication: replication).run() }
    try run.follow(replication.follower(), in: .cut) {
      run.control.state.request != nil || !run.control.state.tablesToResync.isEmpty
    }
    // The tables may have other columns by now.
    if run.control.state.request == .reverse, run.control.state.tablesToResync.isEmpty {
      try reverse(OutboundReplication(run))
    }
  }

  /// Publishes the tables and partitions that both sides have got since the cutover. Their earlier rows need a resync, for
  /// which the proof asks.
  private func publishNewTables(_ replication: OutboundReplication) throws {
    var (cluster, tables) = (replication.cluster, run.streamed(replication.tables).flatMap(\.leaves))
    while let table = try cluster.unpublished(plan, among: tables) {
      tables.removeAll { $0 == table }
      guard try !cluster.text("SELECT to_regclass(\(cluster.literal(cluster.name(of: table))))").isEmpty else {
        continue
      }
      try cluster.identifyRows(of: [table])
      try cluster.run("ALTER PUBLICATION \(plan.ownName) ADD TABLE \(cluster.ownRows(of: table))")
    }
  }

  private func reverse(_ replication: OutboundReplication) throws {
    let (source, target, cluster, tables) = (
      replication.receiver, replication.sender, replication.cluster, replication.tables
    )
    try publishNewTables(replication)
    var details = try DetailComparison(run, source.definitions(plan, tables))
    let proof = try Proof.beginCutover(replication) {
      try PrivilegeComparison(run, source: source, target: target).check(since: .cutover)
      try details.check()
    }
    let (spare, streamed) = (try run.streamAddress.connect(Sockets()), run.streamed(tables))
    try run.takeOver(source, in: .reversing)
    try takeOver(cluster, spare: spare)
    try cluster.prepareStop(plan, streamed)
    let version = try run.control.definitionsVersion()
    // Its DDL and its lock bring the catalogs of all sessions up to that version.
    try cluster.prepareStop(plan, Array(streamed.prefix(1)))
    var privileges = try PrivilegeComparison(run, source: source, target: target)
    func checkDefinitions() throws {
      try proof.checkSchemaAgain()
      try privileges.checkAgain(since: .cutover)
      try details.checkAgain()
    }
    try checkDefinitions()
    let counters = try ClusterCounters(run, target)
    // Then only the counters that are in use are left for the time in which writes are stopped.
    try counters.copy(to: source, tables)
    let follower = try replication.follower()
    try run.follow(follower, in: .reversing) { true }
    try Cut.limited(run, spare: spare, streamed) {
      try cluster.stopWrites(plan, streamed)
      try follower.finish(at: cluster.endOfLog())
      if try version == nil || run.control.definitionsVersion() != version { try checkDefinitions() }
      try counters.copy(to: source, tables)
    }
    let decidedAt = nowMilliseconds
    // This decides it: see `settle`.
    try Bookmark(plan, in: source).drop()
    try source.resumeWrites(plan, tables)
    run.control.change { $0.stopMilliseconds += nowMilliseconds - decidedAt }
  }

  /// Managers before feature level 29 stop the cluster's writes in the source's dialect, and hold their locks there.
  private func takeOver(_ cluster: PostgresDatabase, spare: (any Database)? = nil, problem: String = "") throws {
    try run.takeOver(run.targetAddress.connect(run.sockets), in: .reversing, problem: problem)
    try run.takeOver(cluster, spare: spare, in: .reversing, problem: problem)
  }

  /// Goes on after `follow` has ended or failed in the phase `reversing`. The source's bookmark says on which side the
  /// writes belong.
  func settle(problem: String) throws {
    let source = try Sources(plan, run.sockets).primary
    let (tables, target) = (try source.tables(plan), try run.targetAddress.connect(run.sockets))
    let cluster = try cluster()
    try run.takeOver(source, in: .reversing, problem: problem)
    guard try !Bookmark(plan, in: source).exists() else {
      try takeOver(cluster, problem: problem)
      try cluster.resumeWrites(plan, tables)
      // An older manager may have renamed the tables.
      try target.resumeWrites(plan, tables)
      try cluster.undoPrepareStop(plan)
      return try run.control.report(.cut, problem: Cut.givenUp(problem))
    }
    try source.resumeWrites(plan, tables)
    try source.undoPrepareStop(plan)
    try run.end(.reversed, problem: target.replaceStop(of: cluster, plan, tables) ?? "")
  }
}
