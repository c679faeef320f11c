import ClientConnections
import Coordination
import EventLoop
import Execution
import Logging
import Metadata
import MySQLParser
import MySQLValues
import SQLRoutines
import SQLTree
import SessionCore
import SessionModel
import Settings

/// Runs MySQL's events when they are due. Each compute node with that protocol has one; an advisory lock says which acts.
///
/// A time that passes while no scheduler acts is left out, unless it is the event's only one.
@LoopActor
final class EventScheduler: SessionClient {
  private struct Event {
    var function: FunctionDefinition
    var definition: MySQLProgram
    /// Microseconds since 2000; nil if its schedule has ended.
    var due: Int64?
  }

  private static let pollMilliseconds = 200
  /// No function of SQL has a key of three numbers.
  private static let lockKey: [Int64] = [0, 0, 1]
  /// Repetitions at shorter intervals would fill the log. They keep their rate by the clock of the scheduler that acts.
  private static let claimedIntervalMicroseconds: Int64 = 60_000_000

  private let logins: MySQLLogins
  private weak var listener: ClientListener?
  private let log = Logger(label: "events")
  private var events: [ObjectID: Event] = [:]
  private var readIndex: UInt64?
  private var lastStep = Int64.min
  private var clock = SteadyClock()
  private var running: [ObjectID: MySQLBackend] = [:]
  /// The session that has the lock.
  private var holder: ComputeSession?

  @discardableResult
  init(_ logins: MySQLLogins, _ listener: ClientListener) {
    (self.logins, self.listener) = (logins, listener)
    LoopActor.start { [self] in
      while self.listener?.isAccepting == true {
        do { try await step() } catch { holder.take()?.close() }
        try? await loopSleep(milliseconds: holder == nil ? 5 * Self.pollMilliseconds : Self.pollMilliseconds)
      }
      holder.take()?.close()
      for backend in running.values { backend.close() }
    }
  }

  private func step() async throws {
    let steady = clock.read(wall: logins.factory.now, monotonic: Int64(Loop.now / 1000))
    read()
    guard let first = events.values.first else { return holder.take()?.close() ?? () }
    if holder == nil {
      holder = try logins.factory.backgroundSession(of: first.function.ownerID, client: self)
      guard try await holder?.state.advisoryLocks.run("pg_try_advisory_lock", Self.lockKey) == true else {
        return holder.take()?.close() ?? ()
      }
      // Another node may have run them until now.
      (events, readIndex) = ([:], nil)
      read()
    }
    try holder?.state.advisoryLocks.check()
    let now = logins.factory.now
    if exchange(&lastStep, with: now) > now + SteadyClock.toleratedMicroseconds {
      // The clock has gone back. That undoes a jump ahead, but repeats no time that has really passed.
      let passed = max(now, steady)
      for (id, event) in events where event.due ?? passed > passed { events[id]?.due = next(of: event, after: passed) }
    }
    let due = events.filter { $0.value.due ?? now <= now && running[$0.key] == nil }
    // A node that takes the lock after this check leaves out the repetitions up to `now`.
    if !due.isEmpty, try await !confirmLock() { return holder.take()?.close() ?? () }
    for (id, event) in due {
      events[id]?.due = next(of: event, after: now)
      start(event, isLast: events[id]?.due == nil)
    }
  }

  /// Asks the shard, because the lock may have expired while this process was paused. Taking it again does that.
  private func confirmLock() async throws -> Bool {
    guard let holder, try await holder.state.advisoryLocks.run("pg_try_advisory_lock", Self.lockKey) else {
      return false
    }
    try holder.state.advisoryLocks.check()
    return try await holder.state.advisoryLocks.run("pg_advisory_unlock", Self.lockKey)
  }

  /// Whether this node may run the event. The log decides, because a new scheduler catches up on a first run, and its clock
  /// may be behind that of the last one.
  private func claim(_ event: Event, in session: ComputeSession) async throws(SQLError) -> Bool {
    guard let due = event.due else { return false }
    let isFrequent = next(of: event, after: due).map { $0 - due < Self.claimedIntervalMicroseconds } == true
    guard !isFrequent || due == next(of: event, after: .min / 2) else { return true }
    let properties = logins.factory.image.properties(of: event.function.id)
    var claimed = ClaimedRuns(properties.claimedRuns)
    guard claimed.claim(due, next: { next(of: event, after: $0) }) else { return false }
    let claim = properties.setting(.claimedRuns(claimed.ranges))
    do { return try await !session.state.appendAtOnce(claim).isEmpty } catch {
      if events[event.function.id]?.function == event.function { events[event.function.id] = event }
      throw error
    }
  }

  private func next(of event: Event, after moment: Int64) -> Int64? {
    var context = ConversionContext.standard
    context.findTimeZone = { TimeZones.found($0) }
    return event.definition.schedule?.next(
      after: moment, in: context.zone(mysqlName: event.function.mysqlTimeZone) ?? .utc)
  }

  /// Follows the catalog.
  private func read() {
    guard exchange(&readIndex, with: logins.factory.catalogIndex) != readIndex else { return }
    let known = exchange(&events, with: [:])
    guard !BackgroundWork.isPaused(in: logins.factory.image) else { return }
    for function in logins.factory.image.functions.values where function.isMySQL && function.name.hasPrefix("event ") {
      if known[function.id]?.function == function {
        events[function.id] = known[function.id]
      } else if let definition = try? MySQLParser.parse(stored: function.body).definition, definition.isEnabled != false
      {
        var event = Event(function: function, definition: definition)
        // A new event may start before the scheduler has noticed it.
        let (now, first) = (logins.factory.now, next(of: event, after: .min / 2))
        let isNew = first ?? now > now - 3_000_000 && known[function.id] == nil
        event.due = definition.schedule?.every == nil || isNew ? first : next(of: event, after: now)
        events[function.id] = event
      }
    }
  }

  private func start(_ event: Event, isLast: Bool) {
    let (id, image) = (event.function.id, logins.factory.image)
    let name = [image.schemas[event.function.schemaID]?.name ?? "", event.definition.name.name].map {
      MySQLQuoting.name($0)
    }.joined(separator: ".")
    guard let listener,
      let backend = try? MySQLBackend(
        logins, listener, user: image.roles[event.function.ownerID]?.name ?? "", host: "%", collation: .standard,
        open: { factory, _ throws(SQLError) in try factory.backgroundSession(of: event.function.ownerID, client: self) }
      )
    else { return }
    running[id] = backend
    backend.session.state.task = .scheduler
    LoopActor.start { [self] in
      do throws(SQLError) {
        let runsBody = try await claim(event, in: backend.session)
        // If this fails, the next step tries again.
        if isLast {
          try? await backend.run(
            MySQLText(event.definition.isPreserved == true ? "ALTER EVENT \(name) DISABLE" : "DROP EVENT \(name)"), nil)
        }
        try await backend.set([.init(name: "@@time_zone", value: .string(event.function.mysqlTimeZone))])
        backend.session.state.task = .event
        if runsBody { try await backend.interpret { try $0.run(event: event.function) } }
      } catch {
        log.warning("event \(name) has failed: \(MySQLError(error).message)")
      }
      running.removeValue(forKey: id)?.close()
    }
  }

  // MARK: SessionClient

  var processID: Int32 { 0 }
  var peerAddress: String { "" }
  func report(_ notice: SQLNotice) {}
  func reportSetting(name: String, value: String) {}
  func deallocatePreparedStatement(named name: String?) -> Bool { false }
}
