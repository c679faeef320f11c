import EventLoop

/// Group commit over the tablets of a shard. While batches are being logged, others wait, and then start in the same turn
/// of the loop: their entries share one message to each follower and one fdatasync.
@LoopActor
final class CommitRounds {
  /// A slow entry does not hold up other tablets for longer.
  private static let patienceMilliseconds = 10

  private var round = 0
  /// Batches of this round that are being logged.
  private var members = 0
  private var waiters: [UnsafeContinuation<Void, Never>] = []
  private var timer: LoopTimer?

  /// Returns when the present round is over, or at once if there is none.
  func awaitNext() async {
    guard members > 0 else { return }
    if timer == nil { timer = LoopTimer(afterMilliseconds: Self.patienceMilliseconds) { [self] in endRound() } }
    await withUnsafeContinuation { waiters.append($0) }
  }

  /// A batch is being logged. Returns the round, for `leave`.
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
    for waiter in waiters { waiter.resume() }
    waiters.removeAll(keepingCapacity: true)
  }
}
