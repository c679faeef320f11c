import CLibUV

/// Calls the closure on the loop whenever the process receives the signal, in place of the default action.
@LoopActor
package final class SignalHandler {
  private let handle: UnsafeMutablePointer<uv_signal_t> = .allocate(capacity: 1)
  private var body: (@LoopActor () -> Void)?

  /// Handles the signal from now on, even if nothing refers to the handler.
  package init(_ signal: Int32, _ body: @escaping @LoopActor () -> Void) {
    self.body = body
    uv_signal_init(LoopExecutor.shared.loop, handle)
    // Released when libuv has closed the handle.
    handle.pointee.data = Unmanaged.passRetained(self).toOpaque()
    let status = uv_signal_start(
      handle, { handle, _ in onLoop(handle?.pointee.data, SignalHandler.self) { $0.body?() } }, signal)
    precondition(status == 0, "cannot handle signal \(signal): \(uvMessage(status))")
  }

  /// Restores the signal's default action.
  package func cancel() {
    guard body != nil else { return }
    body = nil
    closeAndRelease(handle)
  }
}
