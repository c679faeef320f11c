import CLibUV
import Glibc

/// One end of a pipe through which a process hands accepted connections to its child. Each comes with a byte that says what it is for.
@LoopActor
package final class HandoverPipe {
  /// A connection on its way.
  @LoopActor
  private final class Sending {
    let request = UnsafeMutablePointer<uv_write_t>.allocate(capacity: 1)
    let purpose = UnsafeMutablePointer<CChar>.allocate(capacity: 1)
    private let connection: Connection

    init(_ connection: Connection, _ purpose: UInt8) {
      self.connection = connection
      self.purpose.pointee = CChar(bitPattern: purpose)
      request.pointee.data = Unmanaged.passRetained(self).toOpaque()
    }

    /// The child has its own descriptor now, or never gets one.
    func end() {
      connection.abort()
      request.deallocate()
      purpose.deallocate()
      Unmanaged.passUnretained(self).release()
    }
  }

  private let handle = UnsafeMutablePointer<uv_pipe_t>.allocate(capacity: 1)
  private nonisolated(unsafe) let purpose = UnsafeMutablePointer<CChar>.allocate(capacity: 1)
  private var onConnection: (@LoopActor (Connection?, UInt8) -> Void)?
  private var onEnd: (@LoopActor () -> Void)?
  private var isOpen = true

  /// The parent's end, and a descriptor of the other one, which the caller closes when the child has it.
  package static func open() -> (pipe: HandoverPipe, childEnd: Int32)? {
    var ends: [Int32] = [0, 0]
    guard uv_socketpair(Int32(SOCK_STREAM.rawValue), 0, &ends, 0, 0) == 0 else { return nil }
    return (HandoverPipe(descriptor: ends[0]), ends[1])
  }

  package init(descriptor: Int32) {
    uv_pipe_init(LoopExecutor.shared.loop, handle, 1)
    uv_pipe_open(handle, descriptor)
    // Released when libuv has closed the handle.
    handle.pointee.data = Unmanaged.passRetained(self).toOpaque()
  }

  deinit { purpose.deallocate() }

  private var stream: UnsafeMutablePointer<uv_stream_t> {
    UnsafeMutableRawPointer(handle).assumingMemoryBound(to: uv_stream_t.self)
  }

  /// Gives away a connection from which nothing was read. If the child has ended, the connection ends too.
  package func send(_ connection: Connection, purpose: UInt8) {
    guard isOpen else { return connection.abort() }
    let sending = Sending(connection, purpose)
    var buffer = uv_buf_init(sending.purpose, 1)
    let status = uv_write2(sending.request, stream, &buffer, 1, connection.stream) { request, _ in
      onLoop(request?.pointee.data, Sending.self) { $0.end() }
    }
    if status != 0 { sending.end() }
  }

  /// - Parameters:
  ///   - onConnection: gets nil for a connection that was lost, because this process has too many open files.
  ///   - onEnd: called when the parent has ended.
  package func receive(
    _ onConnection: @escaping @LoopActor (Connection?, _ purpose: UInt8) -> Void, onEnd: @escaping @LoopActor () -> Void
  ) {
    (self.onConnection, self.onEnd) = (onConnection, onEnd)
    let status = uv_read_start(
      stream,
      { handle, _, buffer in
        nonisolated(unsafe) let buffer = buffer
        onLoop(handle?.pointee.data, HandoverPipe.self) { buffer?.pointee = uv_buf_init($0.purpose, 1) }
      },
      { stream, count, _ in onLoop(stream?.pointee.data, HandoverPipe.self) { $0.received(count) } })
    if status != 0 { received(-1) }
  }

  private func received(_ count: Int) {
    if count > 0 { onConnection?(Connection(acceptedAt: stream), UInt8(bitPattern: purpose.pointee)) }
    guard count < 0 else { return }
    let ended = onEnd
    close()
    ended?()
  }

  package func close() {
    guard isOpen else { return }
    (isOpen, onConnection, onEnd) = (false, nil, nil)
    closeAndRelease(handle)
  }
}
