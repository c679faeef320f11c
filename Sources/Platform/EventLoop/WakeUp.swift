/// Wakes tasks that wait for an event.
@LoopActor
package final class WakeUp {
  private var waiters: [Int: UnsafeContinuation<Void, Never>] = [:]
  private var counter = 0
  /// Changes with each `wake`.
  package private(set) var generation: UInt64 = 0

  package nonisolated init() {}

  package func wake() {
    generation &+= 1
    guard !waiters.isEmpty else { return }
    let waiting = waiters
    waiters = [:]
    for waiter in waiting.sorted(by: { $0.key < $1.key }) { waiter.value.resume() }
  }

  /// Returns at the next `wake`, or after the given time.
  package func wait(milliseconds: Int) async {
    counter += 1
    let number = counter
    let timer = LoopTimer(afterMilliseconds: milliseconds) { [weak self] in
      self?.waiters.removeValue(forKey: number)?.resume()
    }
    await withUnsafeContinuation { waiters[number] = $0 }
    timer.cancel()
  }
}
