import Cancellation
import EventLoop
import SQLPlanner
import SQLRoutines
import SQLTypes
import SQLite

/// Runs each statement on a connection and thread of its own, so that a slow one blocks no other. Keeps a few idle
/// connections for reuse.
///
/// Bounds: at most `maximumStatements` run; others wait, and a timeout or cancel ends the wait. A statement that
/// already has a connection gets more at once, because waiting for them could deadlock.
@LoopActor
package final class SQLiteLocalEngine: LocalEngine {
  /// Maximum number of idle connections.
  private static let maximumIdle = 32
  /// Maximum number of statements whose clients will fetch rows later.
  private static let maximumPaused = 256

  package let maximumStatements: Int
  private var idle: [LocalSlot] = []
  private var slotCount = 0
  /// Statements that hold a connection and are not paused.
  package private(set) var running = 0
  private var paused = 0
  private var waiting: [LocalTurn] = []
  private var isShutDown = false
  /// When a statement last started or ended, by `Loop.now`.
  private var changedAt = Loop.now

  /// - Parameter threads: maximum number of running statements; others wait.
  package init(threads: Int = 64) { maximumStatements = max(1, threads) }

  package func shutdown() {
    isShutDown = true
    for slot in idle { slot.worker.shutdown() }
    idle = []
    let turns = waiting
    waiting = []
    for turn in turns { turn.end(isGranted: false) }
  }

  /// For how many milliseconds all slots have been taken without a change; 0 if one is free.
  package var silenceMilliseconds: Int {
    guard running >= maximumStatements else { return 0 }
    return Int((Loop.now - min(changedAt, Loop.now)) / 1_000_000)
  }

  // MARK: Turns and connections

  /// Waits for a slot, then returns a connection.
  fileprivate func take(for scope: CancellationScope) async throws(SQLError) -> LocalSlot {
    try scope.check()
    if scope.localShare.connections == 0 { try await turn(for: scope) }
    guard !isShutDown else {
      if scope.localShare.connections == 0 { endTurn() }
      throw Self.stopped
    }
    scope.localShare.connections += 1
    scope.took(.localConnection)
    if let slot = idle.popLast() {
      slot.begin()
      return slot
    }
    slotCount += 1
    return LocalSlot(number: slotCount)
  }

  private func turn(for scope: CancellationScope) async throws(SQLError) {
    guard !isShutDown else { throw Self.stopped }
    guard running >= maximumStatements else {
      running += 1
      changedAt = Loop.now
      return
    }
    let turn = LocalTurn()
    let handler = scope.onStop { [weak self] in
      self?.waiting.removeAll { $0 === turn }
      turn.end(isGranted: false)
    }
    scope.took(.localWait)
    let isGranted = await withUnsafeContinuation { (continuation: UnsafeContinuation<Bool, Never>) in
      turn.continuation = continuation
      waiting.append(turn)
    }
    scope.gaveBack(.localWait)
    scope.forget(handler)
    guard isGranted else { throw scope.failure ?? Self.stopped }
    // The statement may have been stopped in the meantime.
    guard let failure = scope.failure else { return }
    endTurn()
    throw failure
  }

  /// Gives the slot to the next waiting statement.
  private func endTurn() {
    changedAt = Loop.now
    if waiting.isEmpty { running -= 1 } else { waiting.removeFirst().end(isGranted: true) }
  }

  package func pause(_ scope: CancellationScope) throws(SQLError) {
    guard scope.localShare.connections > 0, !scope.localShare.isPaused else { return }
    guard paused < Self.maximumPaused else {
      throw SQLError(
        .configurationLimitExceeded, "too many portals of this compute node have rows that were not fetched",
        hint: "Fetch them to their end, or close them.")
    }
    paused += 1
    scope.localShare.isPaused = true
    endTurn()
  }

  package func resume(_ scope: CancellationScope) async throws(SQLError) {
    guard scope.localShare.isPaused else { return }
    try await turn(for: scope)
    paused -= 1
    scope.localShare.isPaused = false
  }

  /// Takes a connection back once its thread has finished the statement's work.
  fileprivate func giveBack(_ slot: LocalSlot, of scope: CancellationScope) {
    LoopActor.start {
      let isClean = await slot.leave()
      self.returned(slot, of: scope, isClean: isClean)
    }
  }

  fileprivate func returned(_ slot: LocalSlot, of scope: CancellationScope, isClean: Bool) {
    if isClean, idle.count < Self.maximumIdle, !isShutDown { idle.append(slot) } else { slot.worker.shutdown() }
    scope.gaveBack(.localConnection)
    scope.localShare.connections -= 1
    guard scope.localShare.connections == 0 else { return }
    if scope.localShare.isPaused {
      paused -= 1
      scope.localShare.isPaused = false
    } else {
      endTurn()
    }
  }

  fileprivate static let stopped = SQLError(.adminShutdown, "the compute node is shutting down")

  // MARK: LocalEngine

  package func evaluate(
    _ scalars: [LocalScalar], context: LocalContext, scope: CancellationScope
  ) async throws(SQLError) -> [StoredValue] {
    try await once(scope) { connection in
      connection.enter(context)
      defer { connection.leave() }
      return try scalars.map { try connection.evaluate($0) }
    }
  }

  package func attempt(
    _ statements: [String], context: LocalContext, scope: CancellationScope
  ) async throws(SQLError) {
    try await once(scope) { connection in
      connection.enter(context)
      defer { connection.leave() }
      try connection.attempt(statements)
    }
  }

  package func interpret<Result: Sendable>(
    _ body: @escaping @Sendable (Interpreter) throws -> Result, context: LocalContext, scope: CancellationScope
  ) async throws(SQLError) -> Result {
    try await once(scope) { connection in
      connection.enter(context)
      defer { connection.leave() }
      return try body(connection.interpreter())
    }
  }

  /// Runs work on a connection and gives the connection back.
  private func once<Result: Sendable>(
    _ scope: CancellationScope, _ body: @escaping @Sendable (LocalConnection) throws -> Result
  ) async throws(SQLError) -> Result {
    let slot = try await take(for: scope)
    let handler = scope.onStop { slot.interrupt() }
    defer {
      scope.forget(handler)
      // The work has cleaned up after itself, unless it was stopped and still runs.
      if slot.isInterrupted { giveBack(slot, of: scope) } else { returned(slot, of: scope, isClean: true) }
    }
    return try await slot.run(body)
  }

  package func open(context: LocalContext, scope: CancellationScope) -> any LocalRun {
    let run = SQLiteLocalRun(engine: self, context: context, scope: scope)
    scope.take(run, nil)
    return run
  }
}

/// A statement waiting for a slot.
@LoopActor
private final class LocalTurn {
  var continuation: UnsafeContinuation<Bool, Never>?

  func end(isGranted: Bool) {
    continuation?.resume(returning: isGranted)
    continuation = nil
  }
}

/// A connection with its thread, and the means to stop its work.
@LoopActor
private final class LocalSlot {
  /// How often to repeat an interrupt. SQLite ignores one that arrives before a statement begins.
  private static let interruptMilliseconds = 20
  /// After so many interrupts the caller stops waiting for the work: a function may run for any time.
  private static let patience = 25

  let worker: WorkerThread
  private let connection: ThreadConfined<LocalConnection>
  private let flag = InterruptFlag()
  /// Set by the first use of the connection.
  private var interruption: SQLiteInterrupt?
  private var timer: LoopTimer?
  private(set) var isInterrupted = false
  /// Resumes the caller that waits for the running work.
  private var abandon: (@LoopActor () -> Void)?

  init(number: Int) {
    worker = WorkerThread(name: "sqlite-\(number)")
    let flag = self.flag
    connection = ThreadConfined(on: worker) { try LocalConnection(interruptFlag: flag) }
  }

  /// Prepares the connection for another statement.
  func begin() {
    flag.lower()
    isInterrupted = false
  }

  /// Runs work on the connection's thread. Errors are as clients see them.
  func run<Result: Sendable>(
    _ body: @escaping @Sendable (LocalConnection) throws -> Result
  ) async throws(SQLError) -> Result {
    if interruption == nil { interruption = try await perform { $0.interrupt } }
    let flag = self.flag
    return try await perform { connection in
      if flag.isRaised { throw Self.canceled }
      return try body(connection)
    }
  }

  private func perform<Result: Sendable>(
    _ body: @escaping @Sendable (LocalConnection) throws -> Result
  ) async throws(SQLError) -> Result {
    let result = await withUnsafeContinuation {
      (continuation: UnsafeContinuation<Swift.Result<Result, any Error>, Never>) in
      let answer = FirstAnswer(continuation)
      abandon = { answer.give(.failure(Self.canceled)) }
      if !connection.run(body, then: { answer.give($0) }) { answer.give(.failure(SQLiteLocalEngine.stopped)) }
    }
    abandon = nil
    do {
      return try result.get()
    } catch let error as SQLError {
      throw error
    } catch {
      throw SQLiteLocalEngine.stopped
    }
  }

  private nonisolated static let canceled = SQLError(.queryCanceled, "canceling statement due to user request")

  /// Stops the running work soon and refuses new work for the statement.
  func interrupt() {
    guard !isInterrupted else { return }
    isInterrupted = true
    flag.raise()
    interruption?.interrupt()
    var count = 0
    timer = LoopTimer(
      afterMilliseconds: Self.interruptMilliseconds, repeatMilliseconds: Self.interruptMilliseconds
    ) { [weak self] in
      guard let self else { return }
      interruption?.interrupt()
      count += 1
      if count == Self.patience { abandon?() }
    }
  }

  /// Waits until the thread has cleaned up after the statement. Returns false if the connection cannot be used again.
  func leave() async -> Bool {
    // Work on a connection runs in order, so the interrupted work has ended when this returns.
    let hasEnded = (try? await connection.run { _ in true }) ?? false
    timer?.cancel()
    timer = nil
    guard hasEnded else { return false }
    return (try? await connection.run { $0.leave() }) ?? false
  }
}

/// One query in the local SQLite.
@LoopActor
private final class SQLiteLocalRun: LocalRun, StatementResource {
  /// Rows wait for a visit to the connection's thread until they have this size.
  private static let waitingBytes = 1 << 20

  private let engine: SQLiteLocalEngine
  private let scope: CancellationScope
  private var slot: LocalSlot?
  /// What the connection must do before the next work.
  private var waiting: [@Sendable (LocalConnection) throws -> Void]
  private var waitingBytes = 0
  private var isClosed = false

  init(engine: SQLiteLocalEngine, context: LocalContext, scope: CancellationScope) {
    self.engine = engine
    self.scope = scope
    waiting = [{ $0.enter(context) }]
  }

  /// The connection; taken at first use.
  private func entered() async throws(SQLError) -> LocalSlot {
    try scope.check()
    guard !isClosed else { throw SQLError(.queryCanceled, "canceling statement due to user request") }
    if let slot {
      try await engine.resume(scope)
      return slot
    }
    let slot = try await engine.take(for: scope)
    guard !isClosed else {
      engine.giveBack(slot, of: scope)
      throw SQLError(.queryCanceled, "canceling statement due to user request")
    }
    self.slot = slot
    return slot
  }

  private func run<Result: Sendable>(
    _ body: @escaping @Sendable (LocalConnection) throws -> Result
  ) async throws(SQLError) -> Result {
    let steps = exchange(&waiting, with: [])
    waitingBytes = 0
    return try await entered().run { connection in
      for step in steps { try step(connection) }
      return try body(connection)
    }
  }

  func create(_ input: BoundInput) {
    waiting.append { try $0.create(input) }
  }

  func enter(_ context: LocalContext) { waiting.append { $0.enter(context) } }

  func attach(_ lookups: SharedLookups) { waiting.append { $0.attach(lookups) } }

  func clear(_ table: String) { waiting.append { $0.clear(table) } }

  func reorder(_ table: String, by sql: String) { waiting.append { try $0.reorder(table, by: sql) } }

  func load(_ table: String, rowCount: Int, values: [UInt8]) async throws(SQLError) {
    waiting.append { try $0.load(table, rowCount: rowCount, values: values) }
    waitingBytes += values.count
    if waitingBytes >= Self.waitingBytes { try await run { _ in } }
  }

  func compute<Result: Sendable>(_ body: @escaping @Sendable () -> Result) async throws(SQLError) -> Result {
    try await run { _ in body() }
  }

  func query(_ sql: String, values: [StoredValue], columnCount: Int) {
    waiting.append { try $0.query(sql, values, columnCount: columnCount) }
  }

  /// Most results are short. One visit to the thread then does all, from loading the inputs to dropping them.
  func next(maximumRows: Int, closesAtEnd: Bool) async throws(SQLError) -> LocalRows {
    let (rows, hasLeft) = try await run { connection in
      let rows = try connection.next(maximumRows: maximumRows)
      return (rows, closesAtEnd && rows.areLast && connection.leave())
    }
    if closesAtEnd, rows.areLast { close(hasLeft: hasLeft) }
    return rows
  }

  func pause() throws(SQLError) { if slot != nil { try engine.pause(scope) } }

  func interrupt() { slot?.interrupt() }

  func release() { close() }

  func close() { close(hasLeft: false) }

  private func close(hasLeft: Bool) {
    guard !isClosed else { return }
    isClosed = true
    scope.giveBack(self)
    guard let slot else { return }
    self.slot = nil
    if hasLeft, !slot.isInterrupted {
      engine.returned(slot, of: scope, isClean: true)
    } else {
      engine.giveBack(slot, of: scope)
    }
  }
}
