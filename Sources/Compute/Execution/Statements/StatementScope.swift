import Metadata
import EventLoop
import SQLRoutines
import SQLPlan
import SQLTypes

/// Something that a statement holds and must release, such as a request to a shard or a connection.
@LoopActor
package protocol StatementResource: AnyObject {
  /// Makes waits for the resource fail soon, because the statement is being stopped.
  func interrupt()
  /// Releases the resource; called if the statement has ended without doing so.
  func release()
}

/// The scope of one running statement. Cancel requests, timeouts and the client's end stop the statement here, whatever
/// it waits for. At its end, the scope releases everything that the statement still holds.
@LoopActor
package final class StatementScope {
  /// Why the statement was stopped; nil if it was not.
  package private(set) var failure: SQLError?
  private var handlers: [Int: @LoopActor () -> Void] = [:]
  private var nextHandler = 0
  private var held: [(kind: Holdings.Kind?, resource: any StatementResource)] = []
  private var timer: LoopTimer?
  private let timeoutMilliseconds: Int
  private let counter: HoldingCounter
  private(set) var isOver = false
  /// The statement whose routine has asked for this one, and the handler that it has there.
  private var parent: (scope: StatementScope, handler: Int)?
  /// Whether its effect is committed.
  private var isSettled = false
  /// Set for a client's statement.
  var run: StatementRun?
  /// Set if the statement has begun without a task: its first attempt goes on with this.
  var rest: (@LoopActor () async throws(AttemptFailure) -> StatementResult)?
  /// Whether the statement writes rows that its role may not read, so that errors must not show them.
  var hidesRows = false
  /// The savepoint at its start, if its queries must not see its own writes. Its STABLE functions share it.
  var startSavepoint: UInt32?
  /// The rows of its parts that have run, by their names.
  var parts: [String: RowStore] = [:]
  var hasParts = false
  /// What its triggers and functions have written.
  var changedByRoutines: Set<PlannedWrite> = []
  /// What each shard has done, if EXPLAIN ANALYZE asks.
  var shardWork: [ShardID: (requests: Int, rows: Int, nanoseconds: UInt64)]?
  /// Then also what each fragment of an input has done, by `Fragment.name`.
  var fragmentWork: [String: Explanation.Work] = [:]
  /// State of the local engine for this statement; only the engine uses it.
  var localShare: LocalShare {
    get { parent?.scope.localShare ?? ownShare }
    set { if let parent { parent.scope.localShare = newValue } else { ownShare = newValue } }
  }
  private var ownShare = LocalShare()
  private var snapshot: SharedSnapshot?
  /// That of the last STABLE function which a VOLATILE one has called by itself.
  private var snapshotOfCall: (number: Int, snapshot: SharedSnapshot)?

  /// What a statement holds of the local engine.
  struct LocalShare {
    var connections = 0
    /// Whether the client will fetch the other rows later, so that the statement uses no slot.
    var isPaused = false
  }

  /// - Parameter timeoutMilliseconds: 0 for no limit.
  init(timeoutMilliseconds: Int = 0, counter: HoldingCounter) {
    self.timeoutMilliseconds = timeoutMilliseconds
    self.counter = counter
    counter.took(.statement)
    startTimer()
  }

  convenience init(within scope: StatementScope, sees sight: NestedStatement.Sight) {
    self.init(counter: scope.counter)
    switch sight {
    case .own: break
    case .statement: (snapshot, startSavepoint) = (scope.sharedSnapshot(isNeeded: true), scope.startSavepoint)
    case .call(let number):
      if scope.snapshotOfCall?.number != number { scope.snapshotOfCall = (number, SharedSnapshot()) }
      snapshot = scope.snapshotOfCall?.snapshot
    }
    parent = (scope, scope.onStop { [weak self] in if let reason = scope.failure { self?.stop(reason) } })
  }

  /// Whether a routine runs the statement.
  var isNested: Bool { parent != nil }

  /// Tells the statements that run this one what it writes.
  func noteRoutineWrites(_ writes: [PlannedWrite]) {
    guard let caller = parent?.scope else { return }
    caller.changedByRoutines.formUnion(writes)
    caller.noteRoutineWrites(writes)
  }

  /// What its queries see; nil: each takes what it needs.
  func sharedSnapshot(isNeeded: Bool) -> SharedSnapshot? {
    if isNeeded, snapshot == nil { snapshot = SharedSnapshot() }
    return snapshot
  }

  /// Before its query runs again. The parts of a statement keep theirs.
  func forgetSnapshot() { if parent == nil, !hasParts { snapshot = nil } }

  private func startTimer() {
    guard timeoutMilliseconds > 0 else { return }
    counter.took(.timeout)
    timer = LoopTimer(afterMilliseconds: timeoutMilliseconds) { [weak self] in
      self?.stop(SQLError(.queryCanceled, "canceling statement due to statement timeout"))
    }
  }

  private func stopTimer() {
    guard let timer else { return }
    timer.cancel()
    self.timer = nil
    counter.gaveBack(.timeout)
  }

  // MARK: Stopping

  /// Throws if the statement was stopped.
  package func check() throws(SQLError) {
    if let failure { throw failure }
  }

  /// The error to report to the client. After a stop, other errors are only its consequences, except those that
  /// say that it is, or may be, committed.
  func reason(for error: SQLError) -> SQLError {
    if [.transactionResolutionUnknown, .statementCompletionUnknown].contains(error.sqlState) { return error }
    var reason = failure ?? error
    if hidesRows, reason.sqlState.rawValue.hasPrefix("23") {
      reason = reason.about(nil)
      reason.detail = nil
    }
    return reason
  }

  /// Stops the statement with an error and interrupts what it waits for. Only the first call counts.
  func stop(_ reason: SQLError) {
    guard failure == nil, !isOver, !isSettled else { return }
    failure = reason
    for (_, resource) in held { resource.interrupt() }
    let stopped = handlers.sorted { $0.key < $1.key }.map(\.value)
    handlers = [:]
    for handler in stopped { handler() }
  }

  /// Called when the statement's effect is committed. Nothing stops it any more, and a stop that came too late is forgotten:
  /// the client must not be told that nothing happened.
  func settle() {
    isSettled = true
    failure = nil
    stopTimer()
  }

  /// Handles a cancel request.
  func cancel() { stopWithCallers(SQLError(.queryCanceled, "canceling statement due to user request")) }

  /// Also stops the statements that run this one, so that no routine's handler can go on.
  func stopWithCallers(_ reason: SQLError) {
    parent?.scope.stopWithCallers(reason)
    stop(reason)
  }

  /// Calls the handler when the statement is stopped, or at once if it already was. Returns a number for `forget`.
  package func onStop(_ handler: @escaping @LoopActor () -> Void) -> Int {
    nextHandler += 1
    if failure != nil { handler() } else { handlers[nextHandler] = handler }
    return nextHandler
  }

  package func forget(_ handler: Int) { handlers[handler] = nil }

  // MARK: What it holds

  /// Registers a resource, which the statement's end releases unless `giveBack` is called before.
  ///
  /// - Parameter kind: nil if the resource is counted elsewhere.
  package func take(_ resource: any StatementResource, _ kind: Holdings.Kind?) {
    guard !isOver else { return resource.release() }
    if let kind { counter.took(kind) }
    held.append((kind, resource))
    if failure != nil { resource.interrupt() }
  }

  /// Removes a resource. Does nothing if the statement no longer holds it.
  package func giveBack(_ resource: any StatementResource) {
    guard let place = held.lastIndex(where: { $0.resource === resource }) else { return }
    if let kind = held.remove(at: place).kind { counter.gaveBack(kind) }
  }

  /// Counts something that may be held longer than the statement runs.
  func took(_ kind: Holdings.Kind) { counter.took(kind) }

  func gaveBack(_ kind: Holdings.Kind) { counter.gaveBack(kind) }

  // MARK: Time

  /// Stops the timeout while the client leaves rows unfetched.
  func pause() { stopTimer() }

  /// Starts the timeout again: the client may wait for further rows as long as for the first.
  func resume() { if timer == nil, failure == nil, !isSettled { startTimer() } }

  /// Waits for an answer that may take longer than the statement may run. Returns nil if the statement is stopped and
  /// there is no answer within `graceMilliseconds` after that. The question is not cancelled.
  func answer<Answer: Sendable>(
    graceMilliseconds: Int = 0, _ question: @escaping @LoopActor @Sendable () async -> Answer
  ) async -> Answer? {
    var handler = 0
    let answer = await withUnsafeContinuation { (continuation: UnsafeContinuation<Answer?, Never>) in
      let first = FirstAnswer(continuation)
      LoopActor.start { first.give(await question()) }
      handler = onStop { LoopTimer(afterMilliseconds: graceMilliseconds) { first.give(nil) } }
    }
    forget(handler)
    return answer
  }

  /// After a stop, how long to wait for the outcome of something that cannot be undone.
  static let graceMilliseconds = 250

  /// The error 08007 for a statement that was stopped before its outcome was known.
  func unknownOutcome(_ what: String, of who: String) -> SQLError {
    SQLError(
      .transactionResolutionUnknown, "it is unknown \(what)",
      detail: "The statement ended (\(failure?.message ?? "canceled")) before \(who) had confirmed it.",
      hint: "Look whether it is there before you repeat it.")
  }

  /// Ends the statement and releases everything that it holds.
  func finish() {
    guard !isOver else { return }
    isOver = true
    if let parent { parent.scope.forget(parent.handler) }
    stopTimer()
    (handlers, snapshot, snapshotOfCall) = ([:], nil, nil)
    if !parts.isEmpty { parts = [:] }
    while let (kind, resource) = held.popLast() {
      if let kind { counter.gaveBack(kind) }
      resource.release()
    }
    counter.gaveBack(.statement)
  }
}

/// Resumes a continuation with the first of several answers and ignores the others.
@LoopActor
final class FirstAnswer<Answer: Sendable> {
  private var continuation: UnsafeContinuation<Answer, Never>?

  init(_ continuation: UnsafeContinuation<Answer, Never>) { self.continuation = continuation }

  func give(_ answer: Answer) {
    continuation?.resume(returning: answer)
    continuation = nil
  }
}
