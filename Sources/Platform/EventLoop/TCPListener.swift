import CLibUV
import Glibc

/// Listens at one address and hands out connections.
@LoopActor
package final class TCPListener {
  private let handle: UnsafeMutablePointer<uv_tcp_t>
  /// nil once it is closed.
  private var handshakes: ServerHandshakes?

  /// The port; if 0 was requested, the one chosen by the system.
  package private(set) var port = 0

  /// Starts to listen at once.
  ///
  /// - Parameters:
  ///   - host: an address, or a name that resolves to one (synchronously, so use names only at start-up).
  ///   - tls, maximumHandshakes: see `ServerHandshakes`.
  ///   - onConnection: receives the connection, which reads nothing until `onBytes` is set.
  package init(
    host: String, port: Int, backlog: Int = 512, tls: TLSConfiguration? = nil,
    maximumHandshakes: Int = ServerHandshakes.standardMaximum,
    onConnection: @escaping @LoopActor (Connection) -> Void
  ) throws(NetworkError) {
    weak var listener: TCPListener?
    handshakes = try ServerHandshakes(tls: tls, maximum: maximumHandshakes) { connection in
      if listener?.handshakes == nil { connection.abort(.closed) } else { onConnection(connection) }
    }
    handle = .allocate(capacity: 1)
    let address = "\(host):\(port)"
    guard (0...65535).contains(port), var storage = socketAddress(host, port) ?? Self.lookUp(host, port) else {
      handle.deallocate()
      throw .listen(address: address, reason: "not an address")
    }
    listener = self
    uv_tcp_init(LoopExecutor.shared.loop, handle)
    // Released when libuv has closed the handle.
    handle.pointee.data = Unmanaged.passRetained(self).toOpaque()
    var status = withUnsafePointer(to: &storage) { storage in
      storage.withMemoryRebound(to: sockaddr.self, capacity: 1) { uv_tcp_bind(handle, $0, 0) }
    }
    if status == 0 {
      let stream = UnsafeMutableRawPointer(handle).assumingMemoryBound(to: uv_stream_t.self)
      status = uv_listen(stream, Int32(backlog)) { stream, status in
        onLoop(stream?.pointee.data, TCPListener.self) { $0.accept(status) }
      }
    }
    guard status == 0 else {
      close()
      throw .listen(address: address, reason: uvMessage(status))
    }
    self.port = boundPort()
  }

  /// Stops listening; accepted connections stay open.
  package func close() {
    guard handshakes.take() != nil else { return }
    closeAndRelease(handle)
  }

  private func accept(_ status: Int32) {
    let stream = UnsafeMutableRawPointer(handle).assumingMemoryBound(to: uv_stream_t.self)
    guard status == 0, let handshakes, let connection = Connection(acceptedAt: stream) else { return }
    NetworkCounts.current.accepted &+= 1
    handshakes.admit(connection)
  }

  private static func lookUp(_ host: String, _ port: Int) -> sockaddr_storage? {
    var hints = addrinfo()
    hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
    hints.ai_flags = AI_PASSIVE
    var list: UnsafeMutablePointer<addrinfo>?
    guard getaddrinfo(host, "\(port)", &hints, &list) == 0, let first = list, let address = first.pointee.ai_addr else {
      return nil
    }
    defer { freeaddrinfo(list) }
    var storage = sockaddr_storage()
    memcpy(&storage, address, min(Int(first.pointee.ai_addrlen), MemoryLayout<sockaddr_storage>.size))
    return storage
  }

  private func boundPort() -> Int {
    var storage = sockaddr_storage()
    var length = Int32(MemoryLayout<sockaddr_storage>.size)
    return withUnsafeMutablePointer(to: &storage) { storage in
      _ = storage.withMemoryRebound(to: sockaddr.self, capacity: 1) { uv_tcp_getsockname(handle, $0, &length) }
      // The port is at the same offset for both address families.
      return storage.withMemoryRebound(to: sockaddr_in.self, capacity: 1) {
        Int(UInt16(bigEndian: $0.pointee.sin_port))
      }
    }
  }
}
