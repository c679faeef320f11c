import CatalogAccess
import Coordination
import EventLoop
import Logging
import Metadata
import MetadataClient
import Metrics
import RPC
import SQLTypes
import SessionModel
import ShardClient

/// Commits transactions that wrote on several shards. It carries out the effects of one `CommitCoordinator` per
/// transaction.
///
/// The client is answered as soon as the log has decided. The shards are told afterwards; readers of the affected rows
/// wait there until the decision is applied.
@LoopActor
package final class TransactionCoordinator {
  /// How long to ask the log for a decision whose answer was lost.
  private static let decisionPatienceMilliseconds = 60_000
  /// How often shards that have prepared hear that others are at work. They lose patience after several times this long.
  private static let preparingMilliseconds = 150
  /// For so long they are told to wait in any case: a new leader of the log or of a shard, or a busy machine, takes that long.
  private static var graceNanoseconds: UInt64 { UInt64(RoundTrip.extend(1500, trips: 10)) * 1_000_000 }
  /// Applied decisions are removed from the log in batches of this size, or after `resolveMilliseconds`.
  private static let resolveBatch = 256
  private static let resolveMilliseconds = 100

  private let shards: any ShardAccess
  private let metadata: any MetadataAccess
  private let logger = Logger(label: "compute")
  private var ledger: CommitLedger
  private var isResolving = false
  /// Commits whose first phase has begun.
  private var preparing: [GlobalTransactionID: CommitRun] = [:]
  private var preparingTimer: LoopTimer?
  package let statistics = CoordinatorStatistics()

  package init(nodeID: NodeID, startMicroseconds: Int64, shards: any ShardAccess, metadata: any MetadataAccess) {
    ledger = CommitLedger(node: nodeID, startMicroseconds: UInt64(max(1, startMicroseconds)))
    self.shards = shards
    self.metadata = metadata
  }

  package typealias FirstPhase = @LoopActor (ShardID, ShardRequest.Preparation) async -> Result<Bool, ShardFailure>

  /// Commits a transaction on all written shards. Returns once the log has recorded the decision.
  ///
  /// - Parameters:
  ///   - locked, onlyLocked: see `CommitCoordinator.begin`. Shards that have reported `UnloggedLocks` are added.
  ///   - definitions: the id under which the log holds its definitions; they take effect with the decision.
  ///   - firstPhase: writes a shard and has it prepare. False: the shard has written, and is still to be asked.
  ///   - failure: makes the client's error for a shard that cannot commit.
  package func commit(
    _ transactionID: [UInt8], on written: Set<ShardID>, epoch: UInt64, locked: Set<ShardID> = [],
    onlyLocked: Set<ShardID> = [],
    definitions: GlobalTransactionID? = nil, firstPhase: FirstPhase? = nil,
    failure: (ShardFailure, ShardID) -> SQLError
  ) async throws(SQLError) {
    guard metadata.featureLevel >= FeatureLevel.coordination else {
      for shard in written { shards.rollback(transactionID, on: shard) }
      throw SQLError(
        .featureNotSupported,
        "a transaction may write one shard only, as the cluster is at feature level "
          + "\(metadata.featureLevel)",
        hint: "Once all nodes run this version: kunlog cluster upgrade")
    }
    do { try await metadata.checkReachable() } catch {
      for shard in written { shards.rollback(transactionID, on: shard) }
      if let definitions { abandon(definitions) }
      throw error
    }
    var (locked, onlyLocked) = (locked, onlyLocked)
    for shard in written {
      guard let locks = shards.unloggedLocks(of: transactionID, on: shard) else { continue }
      locked.insert(shard)
      // The locks of a definition must last until the decision.
      if locks == .withoutChanges, definitions == nil { onlyLocked.insert(shard) }
    }
    let run = CommitRun(
      definitions ?? ledger.next(metadata.image.transactions), transactionID, written, locked, onlyLocked,
      hasDefinitions: definitions != nil, self)
    (run.firstPhase, run.epoch) = (firstPhase, epoch)
    watch(run)
    switch await run.outcome() {
    case .committed:
      // The session's next statement uses what it has defined.
      guard definitions != nil else { return }
      do { try await metadata.wait(for: run.decisionIndex) } catch { throw error.asUnknownCommit }
    case .refused(let shard):
      throw failure(run.reasons[shard] ?? .transactionLost, shard)
    case .aborted where run.rejection != nil:
      throw run.rejection?.sqlError ?? SQLError(.serializationFailure, "the transaction was rolled back")
    case .aborted:
      throw SQLError(
        .serializationFailure, "the transaction was rolled back because its commit took too long",
        detail: "A shard had waited for the decision, and the metadata log has decided to abort.",
        hint: "Repeat the transaction."
      ).caused(by: .slowCommit)
    case nil:
      throw .unknownCommit("The metadata log could not be reached while it decided transaction \(run.id).")
    }
  }

  // MARK: Large transactions

  /// Until the run has left its first phase, its shards are kept from giving it up.
  private func watch(_ run: CommitRun) {
    preparing[run.id] = run
    guard preparingTimer == nil else { return }
    preparingTimer = LoopTimer(
      afterMilliseconds: Self.preparingMilliseconds, repeatMilliseconds: Self.preparingMilliseconds
    ) { [weak self] in self?.keepPreparing() }
  }

  private func keepPreparing() {
    preparing = preparing.filter { $0.value.isPreparing }
    for run in preparing.values { run.keepPreparing() }
    guard preparing.isEmpty else { return }
    preparingTimer?.cancel()
    preparingTimer = nil
  }

  /// Appends a routine record, the abort of an empty transaction. The returned image is later than all timestamps given out before.
  package func appendRecord() async throws(SQLError) -> Image {
    try await metadata.checkReachable()
    let id = beginDefinitions()
    guard let decision = try? await metadata.decide(id, .abort, participants: [], epoch: 0) else {
      abandon(id)
      throw SQLError(.connectionFailure, "the metadata log cannot be reached", hint: "Retry later.")
    }
    resolve(id)
    try await metadata.wait(for: decision.index)
    return metadata.image
  }

  // MARK: Definitions

  /// An id for a transaction that begins to define objects. It ends with `commit` or `abandon`.
  package func beginDefinitions() -> GlobalTransactionID { ledger.next(metadata.image.transactions) }

  /// Has the log drop a transaction's definitions. The task ends once this node knows that, or after a first failure;
  /// then the attempts continue.
  @discardableResult
  package func abandon(_ id: GlobalTransactionID) -> Task<Void, Never> {
    LoopActor.start {
      if await self.abort(id) { return }
      LoopActor.start {
        repeat {
          do { try await loopSleep(milliseconds: 500) } catch { return }
        } while await !self.abort(id)
      }
    }
  }

  /// Whether nothing more is to do.
  private func abort(_ id: GlobalTransactionID) async -> Bool {
    do throws(MetadataError) {
      guard let decision = try await metadata.decide(id, .abort, participants: [], epoch: 0) else {
        unused(id)
        return true
      }
      try? await metadata.wait(for: decision.index)
      // Shards take a forgotten transaction for an aborted one, so only an abort may be forgotten without asking them.
      if decision.outcome == .abort { resolve(id) }
      return true
    } catch {
      switch error {
      case .stopped, .outdated: return true
      case .rejected, .refused:
        logger.error("the definitions of transaction \(id) cannot be dropped: \(error)")
        return true
      default: return false
      }
    }
  }

  /// Drops what transactions of this node's earlier life have left over.
  package func abandonLeftovers(of node: NodeID) {
    for id in metadata.image.transactions.definitions.keys.sorted() where id.coordinator == node { abandon(id) }
  }

  // MARK: The end of decisions

  /// All participants have applied the decision, so the log can forget it.
  fileprivate func resolve(_ id: GlobalTransactionID) {
    ledger.finish(id)
    guard !isResolving else { return }
    isResolving = true
    LoopActor.start { await self.resolveAll() }
  }

  fileprivate func unused(_ id: GlobalTransactionID) { ledger.giveUp(id) }

  private func resolveAll() async {
    defer { isResolving = false }
    while ledger.finishedCount > 0 {
      if ledger.finishedCount < Self.resolveBatch { try? await loopSleep(milliseconds: Self.resolveMilliseconds) }
      let (ids, commands) = ledger.takeResolutions(Self.resolveBatch, metadata.image.transactions)
      do {
        try await metadata.appendTransactions(commands.map { .transaction($0) })
      } catch {
        ledger.failed(ids)
        logger.warning("\(ids.count) transactions are not resolved yet: \(error)")
      }
    }
  }

  // MARK: One transaction

  /// One commit in progress.
  @LoopActor
  private final class CommitRun {
    let id: GlobalTransactionID
    private let transactionID: [UInt8]
    private let participants: [ShardID]
    private let owner: TransactionCoordinator
    private var machine: CommitCoordinator
    private var pending: [CommitCoordinator.Effect]
    private var answer: CommitCoordinator.Answer?
    private var hasAnswer = false
    private var waiter: UnsafeContinuation<CommitCoordinator.Answer?, Never>?
    private let startedAt = Loop.now
    private let timeMicroseconds: Int64
    var firstPhase: FirstPhase?
    /// The log refuses the commit if this epoch is fenced.
    var epoch: UInt64 = 0
    /// Whether shards are being asked if they are still at work.
    private var isAsking = false
    /// The record with the decision.
    private(set) var decisionIndex: UInt64 = 0
    /// Why the log refused to commit.
    private(set) var rejection: Rejection?
    /// Why shards could not prepare.
    private(set) var reasons: [ShardID: ShardFailure] = [:]

    init(
      _ id: GlobalTransactionID, _ transactionID: [UInt8], _ shards: Set<ShardID>, _ locked: Set<ShardID>,
      _ onlyLocked: Set<ShardID>,
      hasDefinitions: Bool,
      _ owner: TransactionCoordinator
    ) {
      self.id = id
      self.transactionID = transactionID
      self.owner = owner
      participants = shards.sorted()
      timeMicroseconds = owner.shards.nextCommitMicroseconds()
      (machine, pending) = CommitCoordinator.begin(
        id, shards: shards, locked: locked, onlyLocked: onlyLocked, hasDefinitions: hasDefinitions)
    }

    /// Starts the commit and waits for the client's answer; nil if the outcome is unknown.
    func outcome() async -> CommitCoordinator.Answer? {
      for effect in pending { run(effect) }
      if hasAnswer { return answer }
      return await withUnsafeContinuation { waiter = $0 }
    }

    private func step(_ input: CommitCoordinator.Input) {
      for effect in machine.step(input) { run(effect) }
    }

    private func tell(_ answer: CommitCoordinator.Answer?) {
      guard !hasAnswer else { return }
      hasAnswer = true
      self.answer = answer
      owner.statistics.ended(answer, startedAt: startedAt)
      waiter?.resume(returning: answer)
      waiter = nil
    }

    private func run(_ effect: CommitCoordinator.Effect) {
      switch effect {
      case .prepare(let shard): LoopActor.start { await self.prepare(shard) }
      case .decide(let outcome, let participants): LoopActor.start { await self.decide(outcome, participants) }
      case .answer(let answer): tell(answer)
      case .finish(let shard, let outcome, let index):
        LoopActor.start { await self.finish(shard, outcome, index) }
      case .resolve: owner.resolve(id)
      case .unused: owner.unused(id)
      }
    }

    var isPreparing: Bool { machine.phase == .preparing || machine.phase == .deciding && isYoung }

    private var isYoung: Bool { Loop.now - startedAt < TransactionCoordinator.graceNanoseconds }

    private func askForPatience(_ shards: [ShardID]) {
      for shard in shards {
        LoopActor.start { _ = await self.owner.shards.keepPreparing(self.transactionID, as: self.id, on: shard) }
      }
    }

    /// A shard that logs a large part may take minutes. If every shard that has not answered says that it is at work,
    /// those that have prepared are told to wait.
    func keepPreparing() {
      guard Loop.now - startedAt >= UInt64(TransactionCoordinator.preparingMilliseconds) * 1_000_000 else { return }
      if isYoung { return askForPatience(machine.undecided) }
      guard !isAsking, let shards = machine.preparing else { return }
      isAsking = true
      LoopActor.start {
        let answers = shards.atWork.map { shard in
          Task { @LoopActor in
            await self.owner.shards.keepPreparing(self.transactionID, as: self.id, on: shard)
          }
        }
        var areAtWork = true
        for answer in answers where await !answer.value { areAtWork = false }
        self.isAsking = false
        guard areAtWork, self.isPreparing else { return }
        self.askForPatience(shards.prepared)
      }
    }

    private func prepare(_ shard: ShardID) async {
      let preparation = ShardRequest.Preparation(id, participants: participants, atMicroseconds: timeMicroseconds)
      switch await firstPhase?(shard, preparation) {
      case .success(true)?: return step(.prepared(shard))
      case .failure(let failure)?:
        reasons[shard] = failure
        // The transaction may be open there, which the second phase ends.
        return step(.refused(shard, certainly: false))
      case .success(false)?, nil: break
      }
      do throws(ShardFailure) {
        let hasWritten = try await owner.shards.prepare(
          transactionID, as: preparation, keepsLocks: machine.keepingLocks.contains(shard), on: shard)
        step(hasWritten ? .prepared(shard) : .wroteNothing(shard))
      } catch {
        reasons[shard] = error
        switch error {
        case .statement, .transactionLost, .unavailable, .staleRoute: step(.refused(shard, certainly: true))
        case .interrupted, .cancelled: step(.refused(shard, certainly: false))
        }
      }
    }

    /// Asks until the log answers. A decision may have been recorded although its answer was lost, and only the log
    /// knows which one came first.
    private func decide(_ outcome: TransactionOutcome, _ participants: [ShardID]) async {
      let deadline = Loop.now + UInt64(TransactionCoordinator.decisionPatienceMilliseconds) * 1_000_000
      var wanted = outcome
      while true {
        do throws(MetadataError) {
          guard
            let decision = try await owner.metadata.decide(
              id, wanted, participants: participants, epoch: wanted == .commit ? epoch : 0)
          else {
            return tell(nil)
          }
          decisionIndex = decision.index
          owner.shards.observe(Timestamp(metadataIndex: decision.index))
          return step(.decided(decision.outcome, index: decision.index))
        } catch {
          switch error {
          case .outcomeUnknown, .timedOut, .malformed, .overloaded, .unavailable: break
          case .rejected, .refused, .compacted, .inFuture, .outdated, .stopped:
            owner.logger.error("transaction \(id) was not decided: \(error)")
            if case .rejected(let reason) = error, wanted == .commit {
              rejection = reason
              wanted = .abort
              continue
            }
            return tell(nil)
          }
          guard Loop.now < deadline else { return tell(nil) }
          try? await loopSleep(milliseconds: 50)
        }
      }
    }

    private func finish(_ shard: ShardID, _ outcome: TransactionOutcome, _ index: UInt64) async {
      do throws(ShardFailure) {
        try await owner.shards.finish(transactionID, as: id, outcome, decisionIndex: index, on: shard)
        step(.finished(shard))
      } catch {
        owner.logger.warning("shard \(shard) was not told that transaction \(id) ended (\(outcome)): \(error)")
      }
    }
  }
}

/// Results and duration of distributed commits.
@LoopActor
package final class CoordinatorStatistics {
  private(set) var committed: UInt64 = 0
  private(set) var aborted: UInt64 = 0
  private(set) var unknown: UInt64 = 0
  private(set) var latency = Histogram()

  nonisolated init() {}

  func ended(_ answer: CommitCoordinator.Answer?, startedAt: UInt64) {
    switch answer {
    case .committed:
      committed &+= 1
      latency.record(Loop.now - min(Loop.now, startedAt))
    case .refused, .aborted: aborted &+= 1
    case nil: unknown &+= 1
    }
  }

  package func add(to set: inout MetricSet) {
    let text = "Commits of transactions that wrote several shards, by result."
    set.counter("kunlog_compute_distributed_commits_total", text, committed, ("result", "committed"))
    set.counter("kunlog_compute_distributed_commits_total", text, aborted, ("result", "aborted"))
    set.counter("kunlog_compute_distributed_commits_total", text, unknown, ("result", "unknown"))
    set.histogram(
      "kunlog_compute_distributed_commit_seconds",
      "Time from COMMIT to the metadata log's decision, for transactions that wrote several shards.", latency)
  }
}
