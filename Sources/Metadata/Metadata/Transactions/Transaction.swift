/// The id of a transaction that writes to several shards (gtid). A coordinator gets a new incarnation at each start,
/// and counts its transactions from 1 in each.
package struct GlobalTransactionID: Sendable, Hashable, Comparable, CustomStringConvertible {
  package var coordinator: NodeID
  package var incarnation: UInt64
  package var sequence: UInt64
  package init(coordinator: NodeID, incarnation: UInt64, sequence: UInt64) {
    self.coordinator = coordinator
    self.incarnation = incarnation
    self.sequence = sequence
  }

  package static func < (left: Self, right: Self) -> Bool {
    (left.coordinator, left.incarnation, left.sequence) < (right.coordinator, right.incarnation, right.sequence)
  }

  /// `coordinator-incarnation-sequence`.
  package var description: String { "\(coordinator)-\(incarnation)-\(sequence)" }
}

package enum TransactionOutcome: String, Sendable, Hashable { case commit, abort }

/// Events about transactions (transaction.proto). Since feature level 3.
package enum TransactionEvent: Sendable, Hashable {
  /// The first decision in the log is final. Participants are ascending.
  case decided(GlobalTransactionID, TransactionOutcome, participants: [ShardID])
  /// Every participant has finished: the image forgets the decision.
  case resolved(GlobalTransactionID)
  /// No transaction of that coordinator before this one will be looked up any more.
  case settled(before: GlobalTransactionID)
  /// Definitions that take effect with the transaction's commit (`TransactionDefinitions`). Since feature level 4.
  case definitionsAdded(GlobalTransactionID, [Event])
  /// ROLLBACK TO SAVEPOINT: definitions in records after this one are void. Since feature level 4.
  case definitionsUndone(GlobalTransactionID, after: UInt64)

  /// See `Event.kind`.
  package var kind: String {
    switch self {
    case .decided: "TransactionDecided"
    case .resolved: "TransactionResolved"
    case .settled: "TransactionsSettled"
    case .definitionsAdded: "DefinitionsAdded"
    case .definitionsUndone: "DefinitionsUndone"
    }
  }

  /// All kinds.
  package static let kinds = [
    "TransactionDecided", "TransactionResolved", "TransactionsSettled", "DefinitionsAdded", "DefinitionsUndone",
  ]
}

/// Commands about transactions (transaction.proto).
package enum TransactionCommand: Sendable, Hashable {
  /// The answer is the final decision.
  case decide(GlobalTransactionID, TransactionOutcome, participants: [ShardID])
  case resolve(GlobalTransactionID)
  case settle(before: GlobalTransactionID)
  /// Definitions that take effect with the transaction's commit.
  case addDefinitions(GlobalTransactionID, [Command])
  /// Voids the definitions in records after this one.
  case undoDefinitions(GlobalTransactionID, after: UInt64)
}

/// A decision that some participants may not have applied yet.
package struct OpenTransaction: Sendable, Hashable {
  package var outcome: TransactionOutcome
  package var participants: [ShardID]
  /// The record with the decision.
  package var index: UInt64
  package init(outcome: TransactionOutcome, participants: [ShardID], index: UInt64) {
    self.outcome = outcome
    self.participants = participants
    self.index = index
  }
}

extension AppendRequest {
  /// The transactions to decide, in the request's order.
  package var decidedTransactions: [GlobalTransactionID] {
    commands.compactMap { command in
      if case .transaction(.decide(let id, _, _)) = command { id } else { nil }
    }
  }

  /// Whether the answer must include earlier decisions.
  package var decidesTransactions: Bool {
    if case .transaction(.decide) = commands.first { true } else { false }
  }

  /// The final decision for each transaction in the request, after the request was decided: from its events, else from
  /// the image; and the latest record of the latter. nil if one is no longer known, because it has been resolved.
  package func standingDecisions(_ events: [Event], _ image: Image) -> (events: [Event], index: UInt64)? {
    var made: [GlobalTransactionID: Event] = [:]
    for case .transaction(.decided(let id, let outcome, let participants)) in events {
      made[id] = .transaction(.decided(id, outcome, participants: participants))
    }
    var result: [Event] = []
    var latest: UInt64 = 0
    for id in decidedTransactions {
      if let event = made[id] {
        result.append(event)
      } else if let known = image.transactions.open[id] {
        result.append(.transaction(.decided(id, known.outcome, participants: known.participants)))
        latest = max(latest, known.index)
      } else {
        return nil
      }
    }
    return (result, latest)
  }

  /// Whether each of its transactions got the requested outcome.
  package func agrees(with decisions: [Event]) -> Bool {
    zip(commands, decisions).allSatisfy { command, event in
      guard case .transaction(.decide(_, let wanted, _)) = command,
        case .transaction(.decided(_, let outcome, _)) = event
      else { return true }
      return wanted == outcome
    }
  }
}
