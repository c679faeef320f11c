/// The outcomes that a shard keeps for compute nodes, until these acknowledge them or are fenced. Part of its replicated state.
package struct CommitOutcomes: Sendable, Equatable {
  package struct Outcome: Sendable, Equatable {
    package var ticket: CommitTicket
    /// The entry of the commit; 0: it was cancelled.
    package var index: UInt64
    /// The rows that each fragment has changed, if the fragments and the commit were one request.
    package var affected: [UInt64]

    package init(_ ticket: CommitTicket, index: UInt64, affected: [UInt64] = []) {
      (self.ticket, self.index, self.affected) = (ticket, index, affected)
    }
  }

  package enum Answer: Sendable, Equatable {
    /// The log has nothing of the ticket yet.
    case open
    case committed(index: UInt64, affected: [UInt64])
    case cancelled
    /// The outcome was acknowledged, or its epoch has ended.
    case forgotten
  }

  /// The last roster in the shard's log.
  package private(set) var roster = EpochRoster()
  /// By `CommitTicket.slotKey`.
  private var outcomes: [UInt64: Outcome] = [:]
  private var mutants: FencingMutants

  package init(mutants: FencingMutants = []) { self.mutants = mutants }

  package var all: [Outcome] { outcomes.keys.sorted().compactMap { outcomes[$0] } }

  package subscript(ticket: CommitTicket) -> Answer {
    let forgotten: Answer = mutants.contains(.takesForgottenForAborted) ? .cancelled : .forgotten
    guard let last = outcomes[ticket.slotKey] else { return roster.hasEnded(ticket.epoch) ? forgotten : .open }
    guard last.ticket.sequence == ticket.sequence else {
      return last.ticket.sequence < ticket.sequence ? .open : forgotten
    }
    return last.index == 0 ? .cancelled : .committed(index: last.index, affected: last.affected)
  }

  /// Applies a commit or a cancellation. The first outcome of a ticket stands.
  package mutating func apply(_ outcome: Outcome) {
    if case .open = self[outcome.ticket] { outcomes[outcome.ticket.slotKey] = outcome }
  }

  package mutating func apply(_ newer: EpochRoster) {
    roster.merge(newer)
    outcomes = outcomes.filter { [roster] in !roster.hasEnded($0.value.ticket.epoch) }
  }
}

/// Decides which commits a leader may propose. It refuses them from the moment that it proposes a roster or a cancellation, so no
/// refused commit follows such an entry in the log. Later leaders find these entries applied.
package struct CommitGate: Sendable {
  /// The newest roster that this replica knows, logged or not.
  package private(set) var roster = EpochRoster()
  /// Cancellations that may not be applied yet, by `CommitTicket.slotKey`.
  private var cancelled: [UInt64: CommitTicket] = [:]
  private let mutants: FencingMutants

  package init(mutants: FencingMutants = []) { self.mutants = mutants }

  /// Call it before a roster is proposed, and with the logged one when a leadership begins.
  package mutating func learn(_ newer: EpochRoster) {
    roster.merge(newer)
    cancelled = cancelled.filter { [roster] in !roster.hasEnded($0.value.epoch) }
  }

  /// Call it before the cancellation is proposed.
  package mutating func cancel(_ ticket: CommitTicket) {
    if cancelled[ticket.slotKey]?.sequence ?? 0 < ticket.sequence { cancelled[ticket.slotKey] = ticket }
  }

  /// Ask it in the same step that proposes the commit.
  ///
  /// - Parameter ticket: nil for the first phase of a commit over several shards.
  package func admits(epoch: UInt64, _ ticket: CommitTicket?, _ outcomes: CommitOutcomes) -> Bool {
    guard !roster.hasEnded(epoch) else { return mutants.contains(.commitsWhenFenced) }
    guard let ticket, !mutants.contains(.commitsAfterCancellation) else { return true }
    guard case .open = outcomes[ticket] else { return false }
    return cancelled[ticket.slotKey]?.sequence ?? 0 < ticket.sequence
  }
}

extension CommitTicket {
  /// Epoch and slot in one number, which is quicker to look up.
  fileprivate var slotKey: UInt64 { epoch &* UInt64(CommitSlots.maximum) &+ UInt64(slot) }
}
