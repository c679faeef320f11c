import Metadata

/// Hands the writes over from the source to the cluster.
struct Cut {
  /// If writes stand for longer, the side that had them gets them back.
  static let limitMilliseconds: UInt64 = 3000
  static let failureText = "the cut was given up: "

  static func givenUp(_ problem: String) -> String { problem.hasPrefix(failureText) ? problem : failureText + problem }

  let run: ImportRun
  private var plan: ImportPlan { run.plan }

  init(_ run: ImportRun) { self.run = run }

  /// Applies changes until an operator asks for the cut.
  func follow() throws {
    let wayBack = plan.keepsSource ? WayBack(run) : nil
    try wayBack?.endEarlierSessions()
    let replication = try InboundReplication(run)
    let (sources, target, tables) = (replication.sources, replication.receiver, replication.tables)
    try run.follow(replication.follower(), in: .ready) {
      run.control.state.request == .cut || !run.control.state.tablesToResync.isEmpty
    }
    guard run.control.state.tablesToResync.isEmpty else { return }
    // PostgreSQL's log does not tell of definitions.
    _ = try Bookmark(plan, in: target).position(of: sources.reader.tables(plan))
    let definitions = sources.primary.definitions(plan, tables)
    let unlogged = try UnloggedWrites(replication)
    let proof = try Proof.beginCutover(replication) {
      guard !definitions.copiesGrantsAgain else { return }
      do { try PrivilegeComparison(run, source: sources.primary, target: target).check(since: .copy) } catch {
        // The operator's GRANT may need a role that is new at the source.
        try definitions.define(.beforeCut, snapshot: "", in: run.destination, writer: target)
        throw error
      }
    }
    try wayBack?.prepare(tables)
    let spare = try sources.primary.address.connect(Sockets())
    // An older manager would not complete it.
    let staged = run.control.recordsProofs ? try sources.primary.stagedStop(of: tables) : nil
    try run.takeOver(sources.primary, spare: spare, holder: staged?.holder, in: .cutting)
    try run.takeOver(target, in: .cutting)
    try Bookmark(plan, in: target).set(hasStagedStop: staged != nil)
    let accessVersion = try definitions.accessVersion()
    try definitions.define(.beforeCut, snapshot: "", in: run.destination, writer: target)
    var privileges = try PrivilegeComparison(run, source: sources.primary, target: target)
    if plan.keepsSource {
      try privileges.storeBaseline(at: .cutover)
      try DetailComparison(run, definitions).storeBaseline()
    }
    try sources.primary.prepareStop(plan, tables)
    let counters = try ClusterCounters(run, target)
    let follower = try replication.follower()
    try run.follow(follower, in: .cutting) { true }
    try Self.limited(run, spare: spare, tables) {
      try staged?.lock() ?? sources.primary.stopWrites(plan, tables)
      try sources.awaitStandby(plan)
      try follower.finish(at: sources.reader.endOfLog())
      try proof.checkSchemaAgain()
      try unlogged.check(staged?.holder ?? sources.primary, after: proof)
      try privileges.checkAgain(since: .copy)
      guard try definitions.accessVersion() == accessVersion else {
        throw ImportFailure("a role, grant or setting has just changed at the source; the next cut copies it", .retry)
      }
      try counters.copy(from: sources.primary, tables)
      try definitions.define(.atCut, snapshot: "", in: run.destination, writer: target)
      try wayBack?.begin(at: sources.primary, tables)
      try staged?.beginLasting()
    }
    try run.control.report(.cut)
    // After a failure, `completeStagedStop` goes on.
    if (try? staged?.awaitLasting()) != nil { try Bookmark(plan, in: target).set(hasStagedStop: false) }
  }

  /// Lets the source serve again.
  func undo(problem: String) throws {
    let source = try Sources(plan, run.sockets).primary
    // After this record the log refuses a report of the cut that is still on its way.
    try run.takeOver(source, in: .cutting, problem: problem)
    let tables = try source.tables(plan)
    try source.resumeWrites(plan, tables)
    try source.undoPrepareStop(plan)
    try source.definitions(plan, tables).undoCut(in: run.destination)
    try PostgresDatabase(run.streamAddress, run.sockets).unpublish(plan)
    try run.control.report(.ready, problem: Self.givenUp(problem))
  }

  /// Runs the steps during which nobody can write. If they fail or take too long, that side serves again at once, whether or
  /// not the cluster answers.
  ///
  /// - Parameter spare: a connection to that side which the limit does not interrupt.
  static func limited(
    _ run: ImportRun, spare: any Database, _ tables: [ImportedTable], _ steps: () throws -> Void
  ) throws {
    let began = nowMilliseconds
    do {
      // What remains of the limit is for the record of the cut.
      guard try run.sockets.limited(toMilliseconds: Int(limitMilliseconds) - 300, steps) != nil else {
        throw ImportFailure("writes would have stood for more than \(limitMilliseconds / 1000) s", .retry)
      }
    } catch {
      try spare.resumeWrites(run.plan, tables)
      throw error
    }
    run.control.change { $0.stopMilliseconds = nowMilliseconds - began }
  }
}
