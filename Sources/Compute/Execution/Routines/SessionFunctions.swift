import EventLoop
import Glibc
import LocalSQL
import Metadata
import MySQLValues
import Queries
import SQLPlanner
import SQLRoutines
import SQLTypes
import SessionCore
import Synchronization

/// Lets SQL functions on a worker thread call the session on the loop and wait for its answer. The loop never waits for
/// a worker, so this cannot deadlock.
final class SessionFunctions: LocalSessionFunctions {
  /// Other threads only pass it on to the loop, which alone uses the session.
  /// The session clears it when it goes; a weak reference would slow down every retain of the session.
  nonisolated(unsafe) unowned var session: ComputeSession?
  private let firstReadings = Mutex(FirstReadings())
  private let randomState = Mutex<UInt64?>(nil)
  private let shownTransaction = Atomic<Int64>(0)

  func withFirstReadings(_ body: (inout FirstReadings) -> Void) { firstReadings.withLock { body(&$0) } }

  func withRandomState(_ body: (inout UInt64?) -> Void) { randomState.withLock { body(&$0) } }

  func noteShown(transactionNumber: Int64) { shownTransaction.store(transactionNumber, ordering: .relaxed) }

  func nextValue(_ sequence: UInt32) throws(SQLError) -> Int64 {
    try ask { (session) throws(SQLError) in
      try await session.expressions.nextValue(session.lockCommands.take(session.expressions.sequence(sequence)).id)
    }
  }

  func currentValue(_ sequence: UInt32) throws(SQLError) -> Int64 {
    try ask { (session) throws(SQLError) in
      let sequence = try session.expressions.sequence(sequence)
      guard let value = session.state.sequences.values[sequence.id] else {
        throw SQLError(
          .objectNotInPrerequisiteState, "currval of sequence \"\(sequence.name)\" is not yet defined in this session")
      }
      session.state.sequenceReads[sequence.id, default: 0] += 1
      return value
    }
  }

  func lastValue() throws(SQLError) -> Int64 {
    try ask { (session) throws(SQLError) in
      guard let id = session.state.sequences.last, let value = session.state.sequences.values[id],
        session.image.sequences[id] != nil
      else {
        throw SQLError(.objectNotInPrerequisiteState, "lastval is not yet defined in this session")
      }
      session.state.sequenceReads[id, default: 0] += 1
      return value
    }
  }

  func setValue(_ sequence: UInt32, to value: Int64, isCalled: Bool) throws(SQLError) -> Int64 {
    try ask { (session) throws(SQLError) in
      try await session.setSequence(session.settableSequence(sequence), to: value, isCalled: isCalled)
      if isCalled { session.state.sequences.set(value, ObjectID(rawValue: sequence)) }
      return value
    }
  }

  func advisoryLock(_ function: String, _ key: [StoredValue]) throws(SQLError) -> Bool {
    try ask { (session) throws(SQLError) in
      try await session.state.advisoryLocks.run(function, key.compactMap(\.integerValue))
    }
  }

  func setSetting(_ name: String, to value: String?, isLocal: Bool) throws(SQLError) -> String {
    try ask { (session) throws(SQLError) in
      try session.settingCommands.change(name, to: value, isLocal: isLocal)
      return session.settingCommands.shownValue(name) ?? ""
    }
  }

  /// Runs one of `SessionFunctionNames.general`.
  func call(_ name: String, _ arguments: [StoredValue]) throws(SQLError) -> StoredValue {
    try ask { (session) throws(SQLError) in
      let (activity, pid) = (session.host.activity, arguments.first?.integerValue ?? 0)
      switch name {
      case "pg_trigger_depth": return .integer(Int64(session.state.routines.triggerDepth))
      case "pg_client_address", "pg_client_port", "pg_server_address", "pg_server_port":
        let client = session.state.client
        guard let address = name.hasPrefix("pg_client") ? client?.peerAddress : client?.localAddress else {
          return .null
        }
        if name.hasSuffix("port") { return address.portOfAddress.map { .integer($0) } ?? .null }
        return NetworkAddress(address.hostOfAddress, isNetwork: false)?.stored ?? .null
      case "pg_assigned_txid":
        guard let transaction = session.transaction,
          !transaction.shards.written.isEmpty || transaction.definitions != nil
            || transaction.number == self.shownTransaction.load(ordering: .relaxed)
        else { return .null }
        return .integer(transaction.number)
      case "pg_stat_reset":
        session.report(
          .warning(.warning, "the statistics are not reset", detail: "They count from the start of each compute node."))
        return .text("")
      case "pg_export_snapshot": return .text(try await session.transactions.exportSnapshot())
      case "pg_drop_replication_slot", "pg_current_wal_lsn",
        _ where RecordFunction.ofSlots.contains(name):
        guard let slots = session.host.slots else {
          throw SQLError(.featureNotSupported, "\(name) is not supported here")
        }
        return try await slots.call(name, arguments, in: session)
      case "pg_notify":
        try session.notifications.notify(arguments[0].textValue ?? "", arguments[1].textValue ?? "")
        return .text("")
      case "pg_blocking_pids":
        let blockers = await activity.blockers(activity.all(for: session).map(\.activity))[Int32(clamping: pid)] ?? []
        return .text("{" + blockers.map(String.init).joined(separator: ",") + "}")
      case "pg_stat_statements_reset":
        guard session.isSuperuser else {
          throw SQLError(.insufficientPrivilege, "permission denied for function \(name)").caused(by: .routinePrivilege)
        }
        _ = await activity.all(for: session, resets: true)
        return .text("")
      default:
        let isFound = try await activity.stop(pid, ends: name == "pg_terminate_backend", by: session)
        if !isFound { session.report(.warning(.warning, "PID \(pid) is not a PostgreSQL server process")) }
        return .boolean(isFound)
      }
    }
  }

  func answer(_ request: RoutineRequest, stamp: UInt64) throws(SQLError) -> (RoutineAnswer, LocalContext?) {
    try ask { (session) throws(SQLError) in
      (
        try await RoutineRequests(session: session).answer(request),
        session.state.stamp == stamp ? nil : session.state.localContext
      )
    }
  }

  func mysqlCall(_ arguments: [StoredValue]) throws(SQLError) -> StoredValue {
    let numbers = arguments.dropFirst().compactMap(\.integerValue)
    switch arguments.first?.textValue {
    case "rand":
      return try ask { (session) throws(SQLError) in
        var series = session.state.scope?.randomSeries[arguments[1]] ?? RandomSeries(seed: numbers.first ?? 0)
        defer { session.state.scope?.randomSeries[arguments[1]] = series }
        return .real(series.next())
      }
    case "currval":
      do { return .integer(try currentValue(UInt32(clamping: numbers.first ?? 0))) } catch {
        guard error.sqlState == .objectNotInPrerequisiteState else { throw error }
        return .null
      }
    case "setval":
      guard !arguments.contains(.null) else { return .null }
      return try advance(UInt32(clamping: numbers[0]), to: numbers[1], isCalled: numbers.dropFirst(2).first != 0)
    default: return try dialectCall(arguments)
    }
  }

  /// MariaDB's SETVAL, which leaves LASTVAL unchanged. It returns NULL if the sequence is already further on.
  private func advance(_ id: UInt32, to value: Int64, isCalled: Bool) throws(SQLError) -> StoredValue {
    try ask { (session) throws(SQLError) in
      let sequence = try await session.settableSequence(id)
      return try await session.advanceSequence(sequence, to: value, isCalled: isCalled) ? .integer(value) : .null
    }
  }

  private func dialectCall(_ arguments: [StoredValue]) throws(SQLError) -> StoredValue {
    try ask { (session) throws(SQLError) in
      // A trigger of MySQL's dialect may run in a session of PostgreSQL's.
      guard session.state.dialect.programHost == nil, arguments.count > 2, arguments[0] == .text("_variable") else {
        return try await session.state.dialect.callSessionFunction(arguments)
      }
      let type = SQLType(oid: UInt32(clamping: arguments[2].integerValue ?? 0))
      let value = session.state.routines.variables[arguments[1].textValue ?? ""] ?? .null
      return try value.converted(to: type, session.conversionContext)
    }
  }

  func tables(in database: ObjectID) throws(SQLError) -> [ObjectID] {
    try ask { (session) throws(SQLError) in
      let monitors = session.image.acts(session.state.roleID, as: PredefinedRole.readAllStatistics.id)
      if database != session.state.databaseID, !monitors { try session.catalog.check(.connect, on: database) }
      let image = session.services.metadata.image.seen(from: database, temporarySchema: nil)
      return image.tables.values.filter { image.schemas[$0.schemaID] != nil }.map(\.id)
    }
  }

  func tabletSizes() throws(SQLError) -> [ShardID: [TabletID: UInt64]] {
    try ask { (session) throws(SQLError) in await session.services.shards.tabletSizes() }
  }

  /// Runs the question on the loop and blocks this thread until the answer is there.
  private func ask<Answer: Sendable>(
    _ question: @escaping @LoopActor @Sendable (ComputeSession) async throws(SQLError) -> Answer
  ) throws(SQLError) -> Answer {
    let answer = BlockingAnswer<Answer>()
    LoopActor.start { [self] in
      guard let session, !session.state.isClosed else {
        answer.give(.failure(SQLError(.adminShutdown, "the session is closed")))
        return
      }
      do throws(SQLError) {
        answer.give(.success(try await question(session)))
      } catch {
        answer.give(.failure(error))
      }
    }
    return try answer.wait().get()
  }
}

extension SessionFunctions: SessionViews {
  func rows(of relation: VirtualRelation) async -> [[StoredValue]]? {
    guard let session else { return nil }
    return await session.host.systemViews.rows(of: relation, for: session)
  }

  func readHistory(
    _ key: VirtualKey?, columns: [String], _ scope: StatementScope,
    into take: @LoopActor ([[StoredValue]]) async throws(SQLError) -> Void
  ) async throws(SQLError) {
    guard let session else { throw SQLError(.adminShutdown, "the session is closed") }
    try await session.host.systemViews.readHistory(key, columns: columns, for: session, scope, into: take)
  }
}

/// Passes one answer to a waiting thread.
///
/// Unchecked because the semaphore orders the only write of `result` before its only read.
private final class BlockingAnswer<Answer: Sendable>: @unchecked Sendable {
  private let isGiven: UnsafeMutablePointer<sem_t> = .allocate(capacity: 1)
  private var result: Result<Answer, SQLError>?

  init() { sem_init(isGiven, 0, 0) }

  deinit {
    sem_destroy(isGiven)
    isGiven.deallocate()
  }

  func give(_ result: Result<Answer, SQLError>) {
    self.result = result
    sem_post(isGiven)
  }

  func wait() -> Result<Answer, SQLError> {
    while sem_wait(isGiven) != 0 {}
    return result!
  }
}
