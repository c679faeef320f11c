import EventLoop

/// Like `SerialGate`, but code that cannot suspend may take it while it is free.
@LoopActor
final class ApplyGate {
  private var isTaken = false
  private var waiters: [UnsafeContinuation<Void, Never>] = []

  func tryEnter() -> Bool { !exchange(&isTaken, with: true) }

  func enter() async { if !tryEnter() { await withUnsafeContinuation { waiters.append($0) } } }

  func leave() { if waiters.isEmpty { isTaken = false } else { waiters.removeFirst().resume() } }
}
