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
