import Cancellation
import EventLoop
import Metadata
import MetadataClient
import SQLTypes

/// The scope of the running statement, through which everything that it waits for can be stopped.
extension SessionState {
  /// A scope for a new statement.
  func newScope() -> StatementScope {
    renewEpoch()
    return StatementScope(timeoutMilliseconds: statementSettings.timeoutMilliseconds, counter: services.counter)
  }

  /// Starts or stops the timer of `transaction_timeout`. A statement outside of a transaction counts as one.
  func watchTransaction(isNew: Bool = false) {
    let limit = statementSettings.transactionMilliseconds
    guard limit > 0 || transactionTimer != nil else { return }
    let runs = limit > 0 && (transaction != nil || scope != nil)
    if isNew || !runs { transactionTimer.take()?.cancel() }
    guard runs, transactionTimer == nil else { return }
    transactionTimer = LoopTimer(afterMilliseconds: limit) { [client] in
      client?.terminate(
        SQLError(SQLState(rawValue: "25P04"), "terminating connection due to transaction timeout"))
    }
  }

  /// Runs the body in the scope of the running statement. Between statements (such as for a commit at the end of a
  /// query) the body gets a scope of its own.
  package func inScope<Result>(
    _ body: (StatementScope) async throws(SQLError) -> Result
  ) async throws(SQLError) -> Result {
    if let scope { return try await body(scope) }
    let scope = newScope()
    self.scope = scope
    defer {
      (activity.parts ?? activity.command?.tally)?.addCost(of: scope.cancellation)
      leave(scope)
    }
    do {
      return try await body(scope)
    } catch {
      throw scope.reason(for: error)
    }
  }

  /// Runs the body in a scope that neither a timeout nor a cancel request stops. Both still reach the running statement.
  package func uninterrupted<Failure>(_ body: () async throws(Failure) -> Void) async throws(Failure) {
    let outer = scope
    let inner = outer.map { StatementScope(within: $0, sees: .own) } ?? StatementScope(counter: services.counter)
    inner.cancellation.settle()
    scope = inner
    defer {
      leave(inner)
      if isClosed { outer?.cancellation.cancel() } else if outer?.cancellation.isOver == false { scope = outer }
    }
    try await body()
  }

  /// Notes that the statement's implicit transaction is committed.
  package func settle(_ scope: StatementScope) {
    commitProgress = .confirmed
    scope.cancellation.settle()
  }

  package func leave(_ scope: StatementScope) {
    scope.finish()
    if self.scope === scope { self.scope = nil }
  }

  /// The client will fetch the other rows later.
  package func pause(_ scope: StatementScope) {
    scope.cancellation.pause()
    if self.scope === scope { self.scope = nil }
  }

  /// The client continues to fetch rows.
  package func resume(_ scope: StatementScope) {
    self.scope = scope
    scope.cancellation.resume()
  }

  /// Waits for an answer, at most until the statement is stopped. The question itself is not cancelled then.
  package func waiting<Answer: Sendable>(
    _ question: @escaping @LoopActor @Sendable () async throws(SQLError) -> Answer
  ) async throws(SQLError) -> Answer {
    try await inScope { (scope) throws(SQLError) in
      try scope.check()
      let answer = await scope.cancellation.answer { () async -> Result<Answer, SQLError> in
        do throws(SQLError) { return .success(try await question()) } catch { return .failure(error) }
      }
      guard let answer else { throw scope.reason(for: SQLError(.queryCanceled, "canceling statement")) }
      return try answer.get()
    }
  }

  /// The same for a question to a shard that does not go through `StorageClient`. Throws 08006 once no shard is within reach.
  package func waitingForShard<Answer: Sendable>(
    _ question: @escaping @LoopActor @Sendable () async throws(SQLError) -> Answer
  ) async throws(SQLError) -> Answer {
    try await inScope { (scope) throws(SQLError) in
      let (reach, start) = (services.loop.membership.links?.shards.reach, Loop.now)
      let timer = LoopTimer(everyMilliseconds: 250) {
        reach?.check()
        if reach?.givesUp(since: start) == true {
          scope.cancellation.stop(SQLError(.connectionFailure, "no shard can be reached"))
        }
      }
      defer { timer.cancel() }
      return try await waiting(question)
    }
  }

  /// Lets the deadlock detector watch a request, until `DeadlockDetector.end`.
  ///
  /// - Parameter givesWay: its client will see no error, so it should not wait for `deadlock_timeout` either.
  package func watchForDeadlocks(_ transaction: [UInt8], _ scope: StatementScope, givesWay: Bool = false) -> Int {
    let delay = min(statementSettings.deadlockNanoseconds, givesWay ? 50_000_000 : .max)
    return services.deadlocks.begin(transaction, scope.cancellation, afterNanoseconds: delay)
  }

  package func waitForMetadata(_ index: UInt64) async throws(SQLError) {
    guard image.index < index else { return }
    let metadata = services.metadata
    try await waiting { () throws(SQLError) in try await metadata.wait(for: index) }
  }

  /// Who the metadata log names for the session: the login, and the role if it acts as another one.
  package var principal: String {
    let author = task?.principal ?? login.name.inPrincipal
    return user == login.name && task != .event ? author : "\(author) as \(user.inPrincipal)"
  }

  /// Records the body's definitions with this text. The commit of a transaction names a login only through its statements.
  package func stating(_ text: String, _ body: () async throws(SQLError) -> Void) async throws(SQLError) {
    let statement = SchemaStatement(text: text, principal: principal, startedMicroseconds: services.clock())
    let outer = exchange(&definitionStatement, with: statement)
    defer { definitionStatement = outer }
    try await body()
  }

  /// Records commands as one record of the metadata log, in the session's name. If the statement is stopped before the
  /// answer, the outcome is unknown.
  @discardableResult
  package func appendAtOnce(_ commands: [Command], preconditions: [Precondition] = [], basis: PlanBasis? = nil)
    async throws(SQLError) -> [Event]
  {
    var request = AppendRequest(
      principal: principal, preconditions: preconditions, loopEpoch: epoch.number, commands: stated(commands))
    request.basis = basis
    let metadata = services.metadata
    // The definitions of a block take effect only with its commit.
    let waitsForCommit = commands.allSatisfy { if case .transaction = $0 { true } else { false } }
    let reliesOnLocks = !waitsForCommit && (tableLocks.concernsOthers || usedAdvisoryLocks?.holds.isEmpty == false)
    // An unknown outcome would keep the locks for as long as the log is down.
    if reliesOnLocks, let log = services.loop.membership.links?.log {
      try await waiting { () throws(SQLError) in
        do throws(MetadataError) { _ = try await log.catchUp() } catch { throw error.sqlError }
      }
    }
    return try await inScope { (scope) throws(SQLError) in
      try scope.check()
      if commitProgress == .notSent, !hasOwnCatalog { commitProgress = .sent }
      epoch.commitSent()
      let answer = await scope.cancellation.answer(graceMilliseconds: CancellationScope.graceMilliseconds) {
        [services, epoch, request] () async -> Result<[Event], SQLError> in
        defer { epoch.commitEnded() }
        do throws(SQLError) { return .success(try await metadata.append(request).events) } catch {
          if reliesOnLocks, error.sqlState == .transactionResolutionUnknown { services.loop.membership.renounce(epoch) }
          return .failure(error)
        }
      }
      guard let answer else {
        throw scope.cancellation.unknownOutcome("whether the change was recorded", of: "the metadata log")
      }
      return try answer.get()
    }
  }

  /// The commands with the statement that has led to them, if they define objects.
  private func stated(_ commands: [Command]) -> [Command] {
    guard let definitionStatement, services.metadata.featureLevel >= FeatureLevel.definitions else {
      return commands
    }
    let statement = Command.schemaChange(
      .state(
        SchemaStatement(
          text: PasswordMask.recorded(definitionStatement.text), principal: principal,
          startedMicroseconds: definitionStatement.startedMicroseconds)))
    if commands.count == 1, case .transaction(.addDefinitions(let id, let inner)) = commands[0] {
      return inner.contains { $0.definesObject || $0.kind == .createDatabase }
        ? [.transaction(.addDefinitions(id, inner + [statement]))] : commands
    }
    return commands.contains(where: \.definesObject) ? commands + [statement] : commands
  }
}

extension Command {
  /// Whether its statement belongs to the history.
  fileprivate var definesObject: Bool {
    switch self {
    case .reserveSequence, .setSequenceValue, .schemaChange: false
    default: isDefinition
    }
  }
}
