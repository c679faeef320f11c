import EventLoop

/// Ports that no other test uses, in this process or in another.
///
/// They come from a block below the ports of outgoing connections, which could take one before a node listens on it. A
/// listener on the first port is the block's lock until this process ends. ClusterTests claims its blocks in the same way.
@LoopActor
enum Ports {
  private static let blockSize = 200
  private static let lock: TCPListener? = {
    for first in stride(from: 10_000, to: 32_000, by: blockSize).shuffled() {
      if let listener = listen(on: first) { return listener }
    }
    return nil
  }()
  private static var offset = 0

  /// The block's next free port. The tests run one after another, so a port is unused when its turn comes again.
  static func next() throws -> Int {
    for _ in 1..<blockSize {
      offset = offset % (blockSize - 1) + 1
      guard let lock, let probe = listen(on: lock.port + offset) else { continue }
      probe.close()
      return lock.port + offset
    }
    throw MetaProcesses.Failure(description: "no port between 10000 and 32000 is free")
  }

  private static func listen(on port: Int) -> TCPListener? {
    try? TCPListener(host: "127.0.0.1", port: port) { $0.close() }
  }
}
