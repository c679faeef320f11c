import EventLoop

extension StorageService {
  /// Which new requests wait, at a leader that is about to hand over.
  enum Holding { case nothing, transactions, everything }

  /// Bounds on how long one attempt holds new transactions back.
  private static let holdNanoseconds: (least: UInt64, most: UInt64) = (500_000_000, 5_000_000_000)

  /// Returns true when nothing runs that a change of leader would roll back, or false soon after the time is over.
  ///
  /// The transactions that are open now get their time while others go on. Only then new ones are held back, so that one
  /// long transaction does not stop the shard.
  func drain(seconds: Int) async -> Bool {
    let deadline = Loop.now + UInt64(seconds) * 1_000_000_000
    repeat {
      holds = .nothing
      let (start, first) = (Loop.now, endangered)
      let haveEnded = await wait(until: deadline) { !first.contains { transactions[$0.id] === $0 } }
      let longest = haveEnded ? Loop.now - (first.map(\.openedAt).min() ?? start) : 0
      let end = Loop.now + min(max(2 * longest, Self.holdNanoseconds.least), Self.holdNanoseconds.most)
      holds = .transactions
      guard await wait(until: end, for: { endangered.isEmpty }) else { continue }
      holds = .everything
      await wait(until: Loop.now + Self.holdNanoseconds.least) { requestsAtWork == heldRequests }
      if endangered.isEmpty { return true }
    } while Loop.now < deadline
    return false
  }

  /// Returns when a request that continues no transaction may begin, or belongs to the next leader.
  func admit(opensTransaction: Bool) async {
    heldRequests += 1
    defer { heldRequests -= 1 }
    await wait(until: .max) { Task.isCancelled || holds == .nothing || holds == .transactions && !opensTransaction }
  }

  /// The transactions that a change of leader would lose.
  private var endangered: [OpenTransactions.Entry] { transactions.all.filter { !$0.outlivesLeader } }

  @discardableResult
  private func wait(until end: UInt64, for condition: () -> Bool) async -> Bool {
    while machine.isLeader, !condition() {
      guard Loop.now < end else { return false }
      try? await loopSleep(milliseconds: 2)
    }
    return true
  }
}
