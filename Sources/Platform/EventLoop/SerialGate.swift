/// Admits one async operation at a time, in order of arrival.
@LoopActor
package final class SerialGate {
  private var isTaken = false
  private var waiters: [UnsafeContinuation<Void, Never>] = []

  package init() {}

  /// Enters only if that takes no wait.
  package func tryEnter() -> Bool { !exchange(&isTaken, with: true) }

  package func enter() async { if !tryEnter() { await withUnsafeContinuation { waiters.append($0) } } }

  package func leave() {
    guard !waiters.isEmpty else {
      isTaken = false
      return
    }
    waiters.removeFirst().resume()
  }
}
