import Coordination
import Metadata

/// `SentCommit`, with the retries of `StorageCall`.
final class ModelCommit {
  private let transaction: ModelTransaction
  private let shard: ModelShard
  private let sender: ModelSessionEpoch
  private let loop: ModelLoop
  private let request: ModelReplica.Sender
  private let deadline: UInt64
  private var world: FencingWorld { loop.world }
  private var attempt: CommitAttempt
  private var isRefused = false

  init(_ transaction: ModelTransaction, on shard: ModelShard, by sender: ModelSessionEpoch, _ loop: ModelLoop) {
    (self.transaction, self.shard, self.sender, self.loop) = (transaction, shard, sender, loop)
    request = ModelReplica.Sender(epoch: sender.number, metadataIndex: transaction.block == nil ? loop.epochsIndex : 0)
    deadline = loop.world.time(inMilliseconds: ModelStorageClient.patienceMilliseconds)
    attempt = CommitAttempt(mutants: loop.world.mutants)
  }

  private var outcome: ModelTransaction.Outcome? {
    switch attempt.state {
    case .committed: .succeeded
    case .notCommitted: .failed
    case .unknown: .unknown
    case .sent, .inDoubt: nil
    }
  }

  func run(_ scope: ModelScope, then: @escaping (ModelTransaction.Outcome) -> Void) {
    guard !sender.hasEnded, !scope.isStopped, world.now < deadline,
      let ticket = attempt.send(epoch: request.epoch, &loop.storage.slots)
    else { return then(.failed) }
    send(ticket)
    loop.wait(until: deadline, for: { self.outcome != nil || scope.isStopped }) { [self] _ in
      answerLost()
      loop.wait(until: world.time(inMilliseconds: ModelScope.graceMilliseconds), for: { self.outcome != nil }) {
        [self] _ in
        guard outcome == .failed, !isRefused, transaction.block == nil else { return then(outcome ?? .unknown) }
        loop.after(milliseconds: 20) { self.run(scope, then: then) }
      }
    }
  }

  private func send(_ ticket: CommitTicket) {
    sender.openCommits += 1
    loop.storage.openCommits += 1
    world.checker.sent(ticket, openCommits: loop.storage.openCommits)
    world.faults.aimAtCommit(of: loop, on: shard)
    let block = transaction.block
    let replica = block?.replica ?? loop.storage.leader(of: shard)
    // The real call ends when its connection breaks or falls silent.
    loop.call(replica, timeoutMilliseconds: world.oneIn(3) ? 5000 : 500, isSentOnce: true) { [self] reply in
      replica.admit(request, reply) { replica.commit(self.transaction, ticket, openTerm: block?.term, reply: reply) }
    } then: { [self] (answer: ModelReplica.Answer?) in
      guard attempt.state == .sent(ticket) else { return }
      if answer == nil || answer == .unproposed { loop.storage.lost(replica, shard) } else { isRefused = true }
      if let answer { end(answer) } else { answerLost() }
    }
  }

  private func end(_ answer: ModelReplica.Answer) {
    attempt.ended(isCommitted: answer == .forgotten ? nil : answer == .done, &loop.storage.slots)
    sender.openCommits -= 1
    loop.storage.openCommits -= 1
    if answer == .fenced || answer == .forgotten { loop.fenced(request.epoch) }
  }

  private func answerLost() {
    guard let ticket = attempt.answerLost() else { return }
    world.result.fencing.lostAnswers += 1
    resolve(ticket)
  }

  private func resolve(_ ticket: CommitTicket) {
    guard loop.epochs.state(of: ticket.epoch) != .retired else { return end(.forgotten) }
    loop.storage.askLeader(of: shard, serve: { $0.resolve(ticket, reply: $1) }) { [self] answer in
      if let answer { end(answer) } else { resolve(ticket) }
    }
  }
}
