import Metadata
import SQLTypes

/// Decisions on transactions over several shards.
struct TransactionDecider {
  let decision: Decision

  init(_ decision: Decision) { self.decision = decision }

  func decide(_ command: TransactionCommand) throws(Rejection) {
    switch command {
    case .decide(let id, let outcome, let participants): try decideTransaction(id, outcome, participants)
    case .resolve(let id): try resolveTransaction(id)
    case .settle(let before): try settleTransactions(before)
    case .addDefinitions(let id, let commands): try addDefinitions(id, commands)
    case .undoDefinitions(let id, let index): try undoDefinitions(id, after: index)
    }
  }

  /// The answer is the valid decision, so the request may contain nothing else.
  func checkTransactions(_ request: AppendRequest) throws(Rejection) {
    let count = request.decidedTransactions.count
    guard count == 0 || count == request.commands.count else {
      throw Rejection(
        .invalidParameterValue, "a request that decides transactions may hold no other commands",
        hint: "Append the other commands in a separate request.")
    }
  }

  private func decideTransaction(
    _ id: GlobalTransactionID, _ outcome: TransactionOutcome, _ shards: [ShardID]
  ) throws(Rejection) {
    try checkTransactionID(id)
    let participants = Set(shards).sorted()
    if let known = decision.image.transactions.open[id] {
      // Whoever aborts definitions left over does not know which shards were written.
      let isGeneral =
        known.outcome == .abort && known.participants.isEmpty || outcome == .abort && participants.isEmpty
      // A participant that has stopped waiting names all shards. The coordinator leaves out those that have not prepared.
      let isAmongAborted = known.outcome == .abort && Set(participants).isSubset(of: known.participants)
      guard known.participants == participants || isGeneral || isAmongAborted else {
        throw Rejection(
          .duplicateObject,
          "transaction \(id) was decided for shards \(decision.list(known.participants, \.description)), not for "
            + "\(decision.list(participants, \.description))",
          detail: "Record \(known.index) decided it: \(known.outcome).",
          hint: "Its coordinator has used an id twice: start it anew, so that it takes a new incarnation.")
      }
      // The first decision is final, and is the answer.
      return
    }
    guard !decision.image.transactions.isPast(id) else {
      throw Rejection(
        SQLState(rawValue: "08007"), "transaction \(id) is past: it was resolved, and cannot be decided any more",
        hint: "All of its participants had finished. A coordinator that gets this for a new transaction has used an id "
          + "twice: start it anew, so that it takes a new incarnation.")
    }
    let hasDefinitions = decision.image.transactions.definitions[id] != nil
    // An abort without participants is for definitions, and those that may still be on their way.
    guard !participants.isEmpty || hasDefinitions || outcome == .abort else {
      throw Rejection(.invalidParameterValue, "transaction \(id) has no participants")
    }
    for participant in participants { _ = try decision.shard(participant) }
    if outcome == .commit { try checkCoordinator(id) }
    guard decision.image.transactions.open.count < TransactionTable.maximumOpen else {
      throw Rejection(
        .insufficientResources, "there are \(TransactionTable.maximumOpen) transactions that are not resolved",
        hint: "Try again once their participants have finished; see which they wait for with: kunlog meta image "
          + "/transactions/open.")
    }
    let definitions = outcome == .commit && hasDefinitions ? try lastingEvents(of: id) : []
    decision.emit(.transaction(.decided(id, outcome, participants: participants)))
    for event in definitions { decision.emit(event) }
  }

  func checkTransactionID(_ id: GlobalTransactionID) throws(Rejection) {
    guard id.incarnation > 0, id.sequence > 0, id.sequence < .max else {
      throw Rejection(.invalidParameterValue, "transaction \(id): incarnations and sequences count from 1")
    }
    let node = ComputeLoops(decision.image).owner(of: id.coordinator)
    guard decision.image.nodes[node] != nil || decision.image.removedNodes.contains(node) else {
      throw Rejection(
        .undefinedObject, "transaction \(id): its coordinator, node \(id.coordinator), does not exist",
        hint: "Register the node first.")
    }
  }

  /// Checks a commit: anyone may request an abort, but only the live coordinator knows that all have prepared.
  func checkCoordinator(_ id: GlobalTransactionID) throws(Rejection) {
    guard ComputeLoops(decision.image)[id.coordinator] != nil else {
      throw Rejection(
        .objectNotInPrerequisiteState,
        "transaction \(id) cannot commit: its coordinator, node \(id.coordinator), was removed")
    }
    let known = decision.image.transactions.coordinators[id.coordinator]?.incarnation ?? 0
    guard id.incarnation >= known else {
      throw Rejection(
        .objectNotInPrerequisiteState,
        "transaction \(id) cannot commit: node \(id.coordinator) has started anew since, as incarnation \(known)",
        hint: "What an earlier incarnation left undecided can only be aborted.")
    }
  }

  private func resolveTransaction(_ id: GlobalTransactionID) throws(Rejection) {
    try checkTransactionID(id)
    guard decision.image.transactions.open[id] != nil else {
      if decision.image.transactions.isPast(id) { return }
      throw Rejection(
        .undefinedObject, "transaction \(id) has not been decided", hint: "Decide it first: commit or abort.")
    }
    if let coordinator = decision.image.transactions.coordinators[id.coordinator],
      coordinator.ranges.count >= TransactionTable.maximumRanges, coordinator.beginsRange(id)
    {
      throw Rejection(
        .programLimitExceeded,
        "node \(id.coordinator) has left too many gaps among its resolved transactions",
        hint: "Settle its transactions up to the oldest one that a participant may still ask for.")
    }
    decision.emit(.transaction(.resolved(id)))
  }

  private func settleTransactions(_ before: GlobalTransactionID) throws(Rejection) {
    try checkTransactionID(before)
    let known = decision.image.transactions.coordinators[before.coordinator] ?? CoordinatorHistory()
    guard (before.incarnation, before.sequence) > (known.settledIncarnation, known.settledSequence) else { return }
    decision.emit(.transaction(.settled(before: before)))
  }
}
