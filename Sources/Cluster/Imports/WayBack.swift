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

  /// Applies changes until an operator asks for the way back, or for the end.
  func follow() throws {
    let (source, cluster, target) = (
      try Sources(plan, run.sockets).primary, try cluster(), try run.targetAddress.connect(run.sockets)
    )
    let tables = try source.tables(plan)
    // The source would keep its log for the slot.
    try source.unpublish(plan)
    try run.handOver()
    try source.becomeWriter()
    try source.findTables(tables)
    let follower = try Follower(Bookmark(plan, in: source), tables, endOfLog: cluster.endOfLog) {
      try PostgresFeed(cluster, plan, run.streamed(tables), from: $0, convert: run.adapter.value)
    }
    try run.follow(follower, in: .cut) { run.control.state.request != nil }
    guard run.control.state.request == .reverse else { return }
    try run.control.report(.reversing)
    let spare = try run.targetAddress.connect(Sockets())
    try run.takeOver(source, in: .reversing)
    try run.takeOver(target, spare: spare, in: .reversing)
    try target.prepareStop(plan, tables)
    try run.follow(follower, in: .reversing) { true }
    try Cut.limited(run, spare: spare, tables) {
      try target.stopWrites(plan, tables)
      try follower.finish(at: cluster.endOfLog())
      try target.copyCounters(plan, tables, to: source)
    }
    // This decides it: see `settle`.
    try Bookmark(plan, in: source).drop()
    try source.resumeWrites(plan, tables)
  }

  /// Goes on after `follow` has ended or failed in the phase `reversing`. The source's bookmark says on which side the
  /// writes belong.
  func settle(problem: String) throws {
    let source = try Sources(plan, run.sockets).primary
    let (tables, target) = (try source.tables(plan), try run.targetAddress.connect(run.sockets))
    try run.takeOver(source, in: .reversing, problem: problem)
    guard try !Bookmark(plan, in: source).exists() else {
      try run.takeOver(target, in: .reversing, problem: problem)
      try target.resumeWrites(plan, tables)
      return try run.control.report(.cut, problem: Cut.failureText + problem)
    }
    try source.resumeWrites(plan, tables)
    try run.end(.reversed)
  }
}
