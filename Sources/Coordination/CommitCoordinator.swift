import Metadata

/// Coordinates the commit of one transaction over several shards: two-phase commit, with the decision as an event of
/// the metadata log (docs/design/transactions.md). Values in, values out.
///
/// Once a shard may have prepared, the log decides: commit if all have prepared, otherwise abort. If the log already
/// holds a decision, that one is final. The client gets the decision as its answer; the shards are told afterwards, and
/// would also find it in the log.
package struct CommitCoordinator: Sendable, Equatable {
  package enum Input: Sendable, Equatable {
    /// The shard keeps the writes until the decision.
    case prepared(ShardID)
    /// The shard has no writes and takes no further part.
    case wroteNothing(ShardID)
    /// It has not prepared, or, unless `certainly`, may have.
    case refused(ShardID, certainly: Bool)
    /// The final decision, and the record that holds it.
    case decided(TransactionOutcome, index: UInt64)
    /// The shard has applied the decision.
    case finished(ShardID)
  }

  package enum Effect: Sendable, Equatable {
    case prepare(ShardID)
    /// Request a decision from the log, repeatedly until it is known.
    case decide(TransactionOutcome, participants: [ShardID])
    /// Answer the client. Once.
    case answer(Answer)
    case finish(ShardID, TransactionOutcome, index: UInt64)
    /// All have finished: the log may forget the decision.
    case resolve
    /// It ended without a decision, and nobody will ever ask the log for one.
    case unused
  }

  package enum Answer: Sendable, Equatable {
    case committed
    /// A shard could not prepare; its error goes to the client.
    case refused(ShardID)
    /// The log had decided to abort, because a shard waited too long for the decision.
    case aborted
  }

  package enum Phase: Sendable, Equatable { case preparing, deciding, finishing, ended }

  package let id: GlobalTransactionID
  package private(set) var phase = Phase.preparing
  /// Shards that have not answered (preparing) or not finished (finishing).
  private var waiting: Set<ShardID>
  /// Shards that may have prepared.
  private var participants: Set<ShardID>
  private var prepared: Set<ShardID> = []
  /// Shards that are asked last, or once more, because other shards' writes depend on their locks.
  private var last: Set<ShardID>
  /// Those of them that have writes: they must keep their locks although they have prepared.
  package let keepingLocks: Set<ShardID>
  private var hasAnswered = false
  /// Whether the decision is also one on definitions, so that the log is asked even if no shard has writes.
  private let hasDefinitions: Bool
  /// The decision requested from the log.
  private var wanted = TransactionOutcome.abort
  private let mutants: CoordinationMutants

  /// Starts the first phase. Mutants are for the simulator.
  ///
  /// A lock that no change stands for is not logged. It must last until all writes are prepared; readers wait from then on.
  ///
  /// - Parameters:
  ///   - locked: those of the shards where the transaction has such locks.
  ///   - onlyLocked: those where it has nothing else. They release the locks when they are asked.
  package static func begin(
    _ id: GlobalTransactionID, shards: some Sequence<ShardID>, locked: Set<ShardID> = [], onlyLocked: Set<ShardID> = [],
    hasDefinitions: Bool = false, mutants: CoordinationMutants = []
  ) -> (coordinator: CommitCoordinator, effects: [Effect]) {
    var coordinator = CommitCoordinator(id: id, shards: Set(shards), locked, onlyLocked, hasDefinitions, mutants)
    if coordinator.waiting.isEmpty, hasDefinitions {
      let effects = coordinator.allPrepared()
      return (coordinator, effects)
    }
    return (coordinator, coordinator.waiting.sorted().map { .prepare($0) })
  }

  private init(
    id: GlobalTransactionID, shards: Set<ShardID>, _ locked: Set<ShardID>, _ onlyLocked: Set<ShardID>,
    _ hasDefinitions: Bool,
    _ mutants: CoordinationMutants
  ) {
    self.id = id
    self.hasDefinitions = hasDefinitions
    self.mutants = mutants
    let writing = shards.subtracting(onlyLocked)
    waiting = writing.isEmpty ? shards : writing
    keepingLocks = writing.count > 1 ? writing.intersection(locked) : []
    last = writing.isEmpty ? [] : shards.intersection(onlyLocked).union(keepingLocks)
    participants = shards
  }

  /// While some shards still prepare: these, and those that have prepared and would give the transaction up if nobody
  /// told them. They may be told only if each of the others says that it is at work.
  package var preparing: (atWork: [ShardID], prepared: [ShardID])? {
    guard phase == .preparing, !prepared.isEmpty else { return nil }
    return (waiting.sorted(), prepared.sorted())
  }

  /// The shards that have prepared and wait for a decision.
  package var undecided: [ShardID] { phase == .deciding ? participants.sorted() : preparing?.prepared ?? [] }

  package mutating func step(_ input: Input) -> [Effect] {
    switch (phase, input) {
    case (.preparing, .prepared(let shard)):
      guard waiting.remove(shard) != nil else { return [] }
      prepared.insert(shard)
      return allPrepared()
    case (.preparing, .wroteNothing(let shard)):
      guard waiting.remove(shard) != nil else { return [] }
      participants.remove(shard)
      last.remove(shard)
      return allPrepared()
    case (.preparing, .refused(let shard, let certainly)):
      guard waiting.contains(shard) else { return [] }
      if certainly, !prepared.contains(shard) { participants.remove(shard) }
      hasAnswered = true
      return [.answer(.refused(shard))] + decide(.abort)
    case (.deciding, .decided(let standing, let index)):
      let outcome = mutants.contains(.believesItself) ? wanted : standing
      phase = .finishing
      waiting = participants
      var effects: [Effect] = []
      if !hasAnswered {
        hasAnswered = true
        effects.append(.answer(outcome == .commit ? .committed : .aborted))
      }
      guard !waiting.isEmpty else {
        phase = .ended
        return effects + [.resolve]
      }
      return effects + waiting.sorted().map { .finish($0, outcome, index: index) }
    case (.finishing, .finished(let shard)):
      guard waiting.remove(shard) != nil, waiting.isEmpty else { return [] }
      phase = .ended
      return [.resolve]
    default: return []
    }
  }

  private mutating func allPrepared() -> [Effect] {
    guard waiting.isEmpty else { return [] }
    guard last.isEmpty else {
      waiting = last
      last = []
      return waiting.sorted().map { .prepare($0) }
    }
    guard participants.isEmpty, !hasDefinitions else { return decide(.commit) }
    phase = .ended
    hasAnswered = true
    return [.answer(.committed), .unused]
  }

  private mutating func decide(_ outcome: TransactionOutcome) -> [Effect] {
    // If nobody can have prepared, there is nothing to decide.
    guard !participants.isEmpty || hasDefinitions else {
      phase = .ended
      return [.unused]
    }
    phase = .deciding
    wanted = outcome
    return [.decide(outcome, participants: participants.sorted())] + hasty(outcome)
  }

  /// What mutants do before the log has answered.
  private mutating func hasty(_ outcome: TransactionOutcome) -> [Effect] {
    guard outcome == .commit else { return [] }
    if mutants.contains(.answersBeforeDecision) {
      hasAnswered = true
      return [.answer(.committed)]
    }
    guard mutants.contains(.finishesBeforeDecision) else { return [] }
    return participants.sorted().map { .finish($0, .commit, index: .max) }
  }
}
