/// Names one try of a commit on one shard. The shard keeps the last outcome of each slot, and a slot's next ticket acknowledges
/// that outcome. So its memory is bounded by the number of concurrent commits, however long one of them takes.
package struct CommitTicket: Sendable, Hashable {
  package var epoch: UInt64
  package var slot: UInt32
  package var sequence: UInt64

  package init(epoch: UInt64, slot: UInt32, sequence: UInt64) {
    (self.epoch, self.slot, self.sequence) = (epoch, slot, sequence)
  }
}

/// The slots of a compute node's loop.
package struct CommitSlots: Sendable {
  /// More would mean that the sender is faulty.
  package static let maximum: UInt32 = 1 << 20

  private var free: [UInt32] = []
  private var count: UInt32 = 0
  private var sequence: UInt64 = 0

  package init() {}

  /// Whether the outcomes of all commits are known.
  package var isIdle: Bool { free.count == count }

  fileprivate mutating func take(epoch: UInt64) -> CommitTicket {
    sequence += 1
    if let slot = free.popLast() { return CommitTicket(epoch: epoch, slot: slot, sequence: sequence) }
    count += 1
    return CommitTicket(epoch: epoch, slot: count - 1, sequence: sequence)
  }

  fileprivate mutating func release(_ ticket: CommitTicket) { free.append(ticket.slot) }
}

/// What a compute node knows of a commit on one shard. A ticket is sent once, and another one only when the first certainly has
/// no effect.
package struct CommitAttempt: Sendable {
  package enum State: Sendable, Equatable {
    /// No try has taken effect, and none will.
    case notCommitted
    case sent(CommitTicket)
    /// The try has ended without an answer, so the shard has to resolve the ticket.
    case inDoubt(CommitTicket)
    case committed
    /// The shard has forgotten the outcome, because the epoch has ended.
    case unknown
  }

  package private(set) var state = State.notCommitted
  private let mutants: FencingMutants

  package init(mutants: FencingMutants = []) { self.mutants = mutants }

  /// The ticket for the next try; nil if an earlier one may have taken effect.
  package mutating func send(epoch: UInt64, _ slots: inout CommitSlots) -> CommitTicket? {
    guard case .notCommitted = state else { return nil }
    let ticket = slots.take(epoch: epoch)
    state = .sent(ticket)
    return ticket
  }

  /// The try has ended without an answer. Returns the ticket to resolve, unless that is already being done.
  package mutating func answerLost() -> CommitTicket? {
    guard case .sent(let ticket) = state else { return nil }
    state = mutants.contains(.resendsBlindly) ? .notCommitted : .inDoubt(ticket)
    return state == .notCommitted ? nil : ticket
  }

  /// The shard has answered the try or resolved its ticket, or the try was never sent.
  ///
  /// - Parameter isCommitted: nil if the shard has forgotten it.
  package mutating func ended(isCommitted: Bool?, _ slots: inout CommitSlots) {
    switch state {
    case .sent(let ticket), .inDoubt(let ticket):
      slots.release(ticket)
      state = isCommitted.map { $0 ? .committed : .notCommitted } ?? .unknown
    case .notCommitted, .committed, .unknown: break
    }
  }
}
