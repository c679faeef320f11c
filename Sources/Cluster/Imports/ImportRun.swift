import Glibc
import Metadata
import SQLTypes

/// Takes an import from its recorded phase to its end, on a thread of its own. After a failure a new run goes on.
final class ImportRun {
  /// Ends a run that has recorded its pause itself.
  struct Paused: Error {}

  let control: ImportControl
  let plan: ImportPlan
  /// The cluster's first database, in PostgreSQL's dialect.
  private let admin: ServerAddress
  let adapter: any Adapter
  let home: ImportHome
  let destination: Destination

  var sockets: Sockets { control.sockets }
  var targetAddress: ServerAddress { home.target }
  var streamAddress: ServerAddress { home.stream }

  /// Records the failure too. Returns whether the import may go on at once.
  static func run(_ control: ImportControl) -> Bool {
    do {
      try ImportRun(control).run()
      return true
    } catch is Paused {
      return false
    } catch {
      let (state, failure) = (control.state, error as? ImportFailure ?? ImportFailure("\(error)"))
      guard !state.isPaused || !state.phase.isBeforeCut, !control.isCalledOff else { return true }
      try? report(failure, state, control)
      return false
    }
  }

  private static func report(_ failure: ImportFailure, _ state: Import, _ control: ImportControl) throws {
    let (name, isStopping) = (state.plan.name, state.phase == .cutting || state.phase == .reversing)
    switch failure.remedy {
    case _ where isStopping, .retry: try control.report(state.phase, problem: "\(failure)")
    case .askAgain: try control.report(state.phase == .cut ? .reversing : .cutting, problem: Cut.givenUp("\(failure)"))
    // The next run begins with that resync, and pauses if the failure remains.
    case .resync where control.hasNewResync: break
    case .resync(let tables) where control.recordsProofs:
      let advice = "To copy the rows again: kunlog import resync \(name) \(tables.joined(separator: " "))"
      try control.report(state.phase, problem: "\(failure). \(advice)", pauses: true)
    case .copyAgain where state.phase.isBeforeCut, .resync where state.phase.isBeforeCut:
      let dump = state.plan.dumpFolder.isEmpty ? "" : ", replace the dump with a new one, then"
      try control.report(
        .copying, problem: "\(failure). To copy everything again\(dump): kunlog import resume \(name)", pauses: true)
    case .resume, .copyAgain, .resync:
      try control.report(
        state.phase, problem: "\(failure). Once that is mended: kunlog import resume \(name)", pauses: true)
    }
  }

  private init(_ control: ImportControl) throws {
    let plan = control.plan
    guard let login = try control.admit() else { throw ImportFailure("no compute node answers", .retry) }
    (self.control, self.plan, admin) = (control, plan, login.postgres)
    adapter = try ServerAddress(url: plan.source).adapter
    home = try adapter.home(of: plan, login)
    destination = Destination(plan, home, login, control.sockets)
  }

  private func run() throws {
    while case let state = control.state, !state.phase.hasEnded {
      switch state.phase {
      case .cutting: try Cut(self).undo(problem: state.problem.isEmpty ? "the manager was interrupted" : state.problem)
      case .reversing:
        try WayBack(self).settle(problem: state.problem.isEmpty ? "the manager was interrupted" : state.problem)
      case _ where state.isPaused: return
      case .cut:
        // `finish` must also work if the source is gone.
        do { try Cut(self).completeStagedStop() } catch let failure as ImportFailure where state.request == .finish {
          try sockets.check()
          return try end(.completed, problem: "\(failure)")
        }
        try state.request == .finish || !plan.keepsSource ? end(.completed) : WayBack(self).follow()
      case _ where state.request == .abort: try end(.aborted)
      case .planned: try check()
      case .copying: try FirstCopy(run: self).copy()
      case _ where try Resync.isDue(self, receiver: writer()):
        // A paused manager must not write rows of its older snapshot.
        try WayBack(self).endEarlierSessions()
        try SourceChanges(run: self).explaining { try Resync(replication: InboundReplication(self)).run() }
      case .catchingUp, .comparing: try SourceChanges(run: self).explaining(compare)
      default: try SourceChanges(run: self).explaining(Cut(self).follow)
      }
    }
  }

  /// A connection for the imported rows.
  func writer() throws -> any Database { try writer(to: targetAddress) }

  func workers(_ snapshot: Snapshot) -> Workers { Workers(snapshot: snapshot, sockets: sockets, connect: writer) }

  func writer(to address: ServerAddress) throws -> any Database {
    let database = try address.connect(sockets)
    try database.becomeWriter()
    return database
  }

  /// Ends the connections with which earlier runs could stop or resume a side's writes, however long they were paused. A later run
  /// ends these in turn. Then asks the log, which refuses a deposed manager.
  ///
  /// - Parameter spare: a second connection to that side.
  /// - Parameter holder: that of a `StagedStop`.
  func takeOver(
    _ side: any Database, spare: (any Database)? = nil, holder: (any Database)? = nil, in phase: Import.Phase,
    problem: String = ""
  ) throws {
    let began = nowMilliseconds
    for (number, connection) in [side, spare ?? side, holder ?? side].enumerated() {
      while try !connection.seizeLock("\(plan.ownName) \(number)") {
        guard nowMilliseconds - began < 10_000 else {
          throw ImportFailure("a session of an earlier manager does not end", .retry)
        }
        try sockets.sleep(milliseconds: 20)
      }
    }
    try control.report(phase, problem: problem)
  }

  func streamed(_ tables: [ImportedTable]) -> [ImportedTable] { home.streamed(tables) }

  /// Gives the owner what the import's role has created.
  func handOver() throws {
    let cluster = try (targetExists() ? streamAddress : admin).connect(sockets)
    try cluster.run("REASSIGN OWNED BY \(plan.ownName) TO \(cluster.quoted(plan.owner))")
  }

  func targetExists() throws -> Bool { try targetOwner() != nil }

  private func targetOwner() throws -> String? {
    let cluster = try admin.connect(sockets)
    let list =
      home.schema != nil ? "(nspowner) FROM pg_namespace WHERE nspname" : "(datdba) FROM pg_database WHERE datname"
    return try cluster.texts("SELECT pg_get_userbyid\(list) = \(cluster.literal(plan.database))").first?.first
  }

  // MARK: Phases

  private func check() throws {
    let obstacles = try ImportFinding.all(of: plan, Sources(plan, sockets)).findings.filter(\.isObstacle)
    guard obstacles.isEmpty else {
      throw ImportFailure(String(obstacles.map(\.text).joined(separator: " ").dropLast()))
    }
    try control.report(.copying)
  }

  /// Drops what an earlier attempt has copied. False: a database of that name is somebody else's.
  func dropTarget() throws -> Bool {
    guard let owner = try targetOwner() else { return true }
    // It belongs to the import's role before it has the bookmark.
    guard try owner == plan.ownName || Bookmark(plan, in: targetAddress.connect(sockets)).exists() else { return false }
    try home.server.connect(sockets).dropDatabase(plan.database)
    return true
  }

  private func compare() throws {
    let replication = try InboundReplication(self)
    try follow(replication.follower(), in: .catchingUp) { true }
    try control.report(.comparing)
    try Proof(replication).compareRows(in: replication.snapshot(at: replication.sources.reader))
    try control.report(.ready)
  }

  func follower(_ source: any Database, _ target: any Database, _ tables: [ImportedTable]) throws -> Follower {
    try Follower(Bookmark(plan, in: target), tables, endOfLog: source.endOfLog) {
      try source.feed(plan, tables, from: $0)
    }
  }

  /// Applies changes until the lag is small and the condition holds.
  func follow(_ follower: Follower, in phase: Import.Phase, until isDone: () -> Bool) throws {
    // A cut that has failed stays visible.
    if control.state.phase != phase || !control.state.problem.hasPrefix(Cut.failureText) { try control.report(phase) }
    while true {
      try follower.step()
      try control.advance { $0.lagMilliseconds = follower.lagMilliseconds ?? $0.lagMilliseconds }
      // The cut has to apply the rest within its limit.
      let limit =
        phase == .catchingUp
        ? UInt64(plan.maximumLagMilliseconds) : min(UInt64(plan.maximumLagMilliseconds), Cut.limitMilliseconds / 3)
      if follower.lagMilliseconds ?? .max <= limit, isDone() { return }
    }
  }

  /// Removes what the import has made for itself.
  func end(_ phase: Import.Phase, problem: String = "") throws {
    var problem = problem
    do { try cleanSource(phase) } catch {
      try sockets.check()
      problem = "\(error). Drop what is named \(plan.ownName) at the source by hand, above all a replication slot"
    }
    if phase == .aborted {
      _ = try dropTarget()
      try RoleCopies.drop(plan, in: admin.connect(sockets))
    } else if try targetExists() {
      let cluster = try PostgresDatabase(streamAddress, sockets)
      try cluster.unpublish(plan)
      try SchemaBaselines(plan, in: writer()).drop()
      try dropBookmark(in: writer())
      // The side that the application has left must stay closed to writes.
      if phase != .reversed { try cluster.dropStop(plan) }
    }
    try CopiedVersions.drop(plan, in: (targetExists() ? streamAddress : admin).connect(sockets))
    try handOver()
    _ = try control.admit(ends: true)
    try control.report(phase, problem: problem)
    if plan.passwordFile.hasSuffix("/" + plan.ownPasswordFile) { unlink(plan.passwordFile) }
  }

  private func cleanSource(_ phase: Import.Phase) throws {
    guard control.state.phase != .planned else { return }
    let source = try Sources(plan, sockets).primary
    try source.unpublish(plan)
    try dropBookmark(in: source)
    if phase != .completed { try source.dropStop(plan) }
  }

  private func dropBookmark(in database: any Database) throws {
    if try Bookmark(plan, in: database).exists() { try Bookmark(plan, in: database).drop() }
  }
}
