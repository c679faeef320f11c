import Metadata
import EventLoop
import SQLCatalog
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
package final class CancellationScope {
  /// Why the statement was stopped; nil if it was not.
  package private(set) var failure: SQLError?
  private var handlers: [Int: @LoopActor () -> Void] = [:]
  private var nextHandler = 0
  private typealias Held = (kind: Holdings.Kind?, resource: any StatementResource)
  /// Most statements hold one resource, which needs no array.
  private var newest: Held?
  private var older: [Held] = []
  private var timer: LoopTimer?
  private let timeoutMilliseconds: Int
  package let counter: HoldingCounter
  package private(set) var isOver = false
  /// The statement whose routine has asked for this one, and the handler that it has there.
  private var parent: (scope: CancellationScope, handler: Int)?
  /// Whether its effect is committed.
  private var isSettled = false

  package var resources: [any StatementResource] { older.map(\.resource) + (newest.map { [$0.resource] } ?? []) }

  /// Its requests to shards and its commits in two phases, with those of its routines.
  package private(set) var requestCount = 0
  package private(set) var twoPhaseCount = 0

  /// What each shard has done, if EXPLAIN ANALYZE asks.
  package var shardWork: [ShardID: (requests: Int, rows: Int, nanoseconds: UInt64)]?

  /// State of the local engine for this statement; only the engine uses it.
  package var localShare: LocalShare {
    get { parent?.scope.localShare ?? ownShare }
    set { if let parent { parent.scope.localShare = newValue } else { ownShare = newValue } }
  }
  private var ownShare = LocalShare()

  /// What a statement holds of the local engine.
  package struct LocalShare {
    package var connections = 0
    /// Whether the client will fetch the other rows later, so that the statement uses no slot.
    package var isPaused = false
  }

  /// - Parameter timeoutMilliseconds: 0 for no limit.
  package init(timeoutMilliseconds: Int = 0, counter: HoldingCounter, within outer: CancellationScope? = nil) {
    self.timeoutMilliseconds = timeoutMilliseconds
    self.counter = counter
    counter.took(.statement)
    startTimer()
    if let outer {
      parent = (outer, outer.onStop { [weak self] in if let reason = outer.failure { self?.stop(reason) } })
    }
  }

  private func startTimer() {
    guard timeoutMilliseconds > 0 else { return }
    counter.took(.timeout)
    timer = LoopTimer(afterMilliseconds: timeoutMilliseconds) { [weak self] in
      self?.stop(SQLError(.queryCanceled, "canceling statement due to statement timeout").caused(by: .statementTimeout))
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
  package func reason(for error: SQLError) -> SQLError {
    if [.transactionResolutionUnknown, .statementCompletionUnknown].contains(error.sqlState) { return error }
    return failure ?? error
  }

  /// Stops the statement with an error and interrupts what it waits for. Only the first call counts.
  package func stop(_ reason: SQLError) {
    guard failure == nil, !isOver, !isSettled else { return }
    failure = reason
    for resource in resources { resource.interrupt() }
    let stopped = handlers.sorted { $0.key < $1.key }.map(\.value)
    handlers = [:]
    for handler in stopped { handler() }
  }

  /// Called when the statement's effect is committed. Nothing stops it any more, and a stop that came too late is forgotten:
  /// the client must not be told that nothing happened.
  package func settle() {
    isSettled = true
    failure = nil
    stopTimer()
  }

  /// Handles a cancel request.
  package func cancel() { stopWithCallers(SQLError(.queryCanceled, "canceling statement due to user request")) }

  /// Also stops the statements that run this one, so that no routine's handler can go on.
  package func stopWithCallers(_ reason: SQLError) {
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
    if let newest { older.append(newest) }
    newest = (kind, resource)
    if failure != nil { resource.interrupt() }
  }

  package func count(requests: Int, twoPhaseCommits: Int = 0) {
    requestCount += requests
    twoPhaseCount += twoPhaseCommits
    parent?.scope.count(requests: requests, twoPhaseCommits: twoPhaseCommits)
  }

  /// Removes a resource. Does nothing if the statement no longer holds it.
  package func giveBack(_ resource: any StatementResource) {
    let held =
      newest?.resource === resource
      ? newest.take() : older.lastIndex { $0.resource === resource }.map { older.remove(at: $0) }
    if let kind = held?.kind { counter.gaveBack(kind) }
  }

  /// Counts something that may be held longer than the statement runs.
  package func took(_ kind: Holdings.Kind) { counter.took(kind) }

  package func gaveBack(_ kind: Holdings.Kind) { counter.gaveBack(kind) }

  // MARK: Time

  /// Stops the timeout while the client leaves rows unfetched.
  package func pause() { stopTimer() }

  /// Starts the timeout again: the client may wait for further rows as long as for the first.
  package func resume() { if timer == nil, failure == nil, !isSettled { startTimer() } }

  /// Waits for an answer that may take longer than the statement may run. Returns nil if the statement is stopped and
  /// there is no answer within `graceMilliseconds` after that. The question is not cancelled.
  package func answer<Answer: Sendable>(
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
  package static let graceMilliseconds = 250

  /// The error 08007 for a statement that was stopped before its outcome was known.
  package func unknownOutcome(_ what: String, of who: String) -> SQLError {
    SQLError(
      .transactionResolutionUnknown, "it is unknown \(what)",
      detail: "The statement ended (\(failure?.message ?? "canceled")) before \(who) had confirmed it.",
      hint: "Look whether it is there before you repeat it.")
  }

  /// Ends the statement and releases everything that it holds.
  package func finish() {
    guard !isOver else { return }
    isOver = true
    if let parent { parent.scope.forget(parent.handler) }
    stopTimer()
    if !handlers.isEmpty { handlers = [:] }
    while let (kind, resource) = newest.take() ?? older.popLast() {
      if let kind { counter.gaveBack(kind) }
      resource.release()
    }
    counter.gaveBack(.statement)
  }
}

/// Resumes a continuation with the first of several answers and ignores the others.
@LoopActor
package final class FirstAnswer<Answer: Sendable> {
  private var continuation: UnsafeContinuation<Answer, Never>?

  package init(_ continuation: UnsafeContinuation<Answer, Never>) { self.continuation = continuation }

  package func give(_ answer: Answer) {
    continuation?.resume(returning: answer)
    continuation = nil
  }
}
