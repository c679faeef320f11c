import Coordination
import Metadata
import Testing

extension EpochTable {
  /// Epochs 1 to `count`, each of a loop of its own.
  init(count: UInt64, fenced: [UInt64] = [], retired: [UInt64] = []) {
    self.init()
    let epoch = { (number: UInt64) in LoopEpoch(loop: NodeID(rawValue: 100 + number), number: number) }
    for number in 1...count { apply(.epochBegun(epoch(number))) }
    for number in fenced { apply(.epochFenced(epoch(number), reason: "silent")) }
    for number in retired { apply(.epochRetired(epoch(number))) }
  }
}

@Suite struct CommitOutcomeTests {
  private func ticket(_ sequence: UInt64, slot: UInt32 = 0, epoch: UInt64 = 1) -> CommitTicket {
    CommitTicket(epoch: epoch, slot: slot, sequence: sequence)
  }

  @Test(arguments: [true, false, nil])
  func `A commit is sent again only after the shard has said that it is not committed`(isCommitted: Bool?) {
    var (attempt, slots) = (CommitAttempt(), CommitSlots())
    #expect(attempt.send(epoch: 1, &slots) == ticket(1))
    #expect(attempt.send(epoch: 1, &slots) == nil)
    #expect(attempt.answerLost() == ticket(1))
    #expect(attempt.answerLost() == nil)
    #expect(attempt.send(epoch: 1, &slots) == nil)
    #expect(!slots.isIdle)
    attempt.ended(isCommitted: isCommitted, &slots)
    // A late answer changes nothing.
    attempt.ended(isCommitted: false, &slots)
    #expect(slots.isIdle)
    #expect(attempt.send(epoch: 1, &slots) == (isCommitted == false ? ticket(2) : nil))
  }

  @Test func `An outcome in doubt outlasts any number of other commits, which share one slot`() {
    var (doubtful, slots, outcomes) = (CommitAttempt(), CommitSlots(), CommitOutcomes())
    #expect(doubtful.send(epoch: 1, &slots) == ticket(1))
    outcomes.apply(.init(ticket(1), index: 1, affected: [3]))
    _ = doubtful.answerLost()
    for index: UInt64 in 2...20_000 {
      var other = CommitAttempt()
      if let sent = other.send(epoch: 1, &slots) { outcomes.apply(.init(sent, index: index)) }
      other.ended(isCommitted: true, &slots)
    }
    #expect(outcomes.all.map(\.ticket) == [ticket(1), ticket(20_000, slot: 1)])
    #expect(outcomes[ticket(1)] == .committed(index: 1, affected: [3]))
  }

  @Test func `The first outcome of a ticket stands, and an acknowledged ticket never counts as new`() {
    var outcomes = CommitOutcomes()
    outcomes.apply(.init(ticket(1), index: 7))
    outcomes.apply(.init(ticket(1), index: 0))
    #expect([1, 2].map { outcomes[ticket($0)] } == [.committed(index: 7, affected: []), .open])
    outcomes.apply(.init(ticket(2), index: 0))
    outcomes.apply(.init(ticket(1), index: 0))
    #expect([1, 2, 3].map { outcomes[ticket($0)] } == [.forgotten, .cancelled, .open])
    #expect([1, 2, 3].map { CommitGate().admits(epoch: 1, ticket($0), outcomes) } == [false, false, true])
  }

  @Test func `The end of an epoch drops its outcomes, and only these`() {
    var outcomes = CommitOutcomes()
    for epoch: UInt64 in 1...3 { outcomes.apply(.init(ticket(1, epoch: epoch), index: epoch)) }
    outcomes.apply(EpochRoster(EpochTable(count: 2, fenced: [1]), at: 9))
    outcomes.apply(.init(ticket(2), index: 0))
    #expect(outcomes.all.map(\.ticket.epoch) == [2, 3])
    #expect(outcomes[ticket(1)] == .forgotten)
  }

  @Test func `A leader refuses a commit before its cancellation or its fence is applied`() {
    var gate = CommitGate()
    gate.cancel(ticket(2))
    gate.cancel(ticket(1))
    let tickets = [ticket(2), ticket(3), ticket(1, slot: 1), nil]
    #expect(tickets.map { gate.admits(epoch: 1, $0, CommitOutcomes()) } == [false, true, true, true])
    gate.learn(EpochRoster(EpochTable(count: 2, fenced: [1]), at: 9))
    #expect(tickets.map { gate.admits(epoch: 1, $0, CommitOutcomes()) } == [false, false, false, false])
    #expect(gate.admits(epoch: 2, ticket(2, epoch: 2), CommitOutcomes()))
  }
}
