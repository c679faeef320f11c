import EventLoop

/// Aligns the groups of `GroupCommit` over the tablets of a shard. While groups are being logged, others wait, and then start in the same turn
/// of the loop: their entries share one message to each follower and one fdatasync.
@LoopActor
final class CommitRounds {
  /// A slow entry does not hold up other tablets for longer.
  private static let patienceMilliseconds = 10

  private var round = 0
  /// Groups of this round that are being logged.
  private var members = 0
  private var waiters: [@LoopActor () -> Void] = []
  private var timer: LoopTimer?

  /// Calls back when the present round is over. If there is none, it does so once the requests of this turn have been read.
  func whenOver(_ then: @escaping @LoopActor () -> Void) {
    guard members > 0 else { return LoopActor.post(then) }
    if timer == nil { timer = LoopTimer(afterMilliseconds: Self.patienceMilliseconds) { [self] in endRound() } }
    waiters.append(then)
  }

  /// A group is being logged. Returns the round, for `leave`.
  func join() -> Int {
    members += 1
    return round
  }

  func leave(_ joined: Int) {
    guard joined == round else { return }
    members -= 1
    if members == 0 { endRound() }
  }

  private func endRound() {
    round += 1
    members = 0
    timer?.cancel()
    timer = nil
    for waiter in waiters { LoopActor.post(waiter) }
    waiters.removeAll(keepingCapacity: true)
  }
}
