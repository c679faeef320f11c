import Foundation

/// A block of ports that no other test uses, in this process or in another.
///
/// Blocks lie below the ports of outgoing connections, which could take one before a node listens on it. A socket on the
/// first port is the block's lock, so the lock ends with its process. MetaFaultTests claims its blocks in the same way.
final class Ports {
  private static let blockSize = 200

  /// The first port of the nodes. Their metrics are 100 above, and added nodes take the next free ports.
  let node: Int
  /// The first port for clients. A script may start a second cluster: for clients 20 above, for nodes 30 above.
  let postgres: Int
  /// The first of ten ports for nodes that a test starts itself.
  var spare: Int { node + 89 }
  private let lock: Int32

  /// Claims any free block.
  static func free() throws -> Ports {
    for first in stride(from: 10_000, to: 32_000, by: blockSize).shuffled() {
      if let ports = Ports(first: first, postgres: first + 40) { return ports }
    }
    throw Failure(description: "no block of \(blockSize) ports between 10000 and 32000 is free")
  }

  /// Waits for the ports that all stored clusters were made with.
  static func stored() throws -> Ports {
    try eventually(within: 600, "the ports from 5801 and 9100 on are free") { Ports(first: 9100, postgres: 5801) }
  }

  private init?(first: Int, postgres: Int) {
    guard let lock = Self.bind(first, reusesAddress: false) else { return nil }
    (self.lock, node, self.postgres) = (lock, first + 1, postgres)
    for port in [node..<first + Self.blockSize, postgres..<postgres + 20].joined() {
      guard let probe = Self.bind(port, reusesAddress: true) else { return nil }
      close(probe)
    }
  }

  deinit { close(lock) }

  /// A socket on the port; nil if the port is taken.
  private static func bind(_ port: Int, reusesAddress: Bool) -> Int32? {
    let descriptor = tcpSocket()
    var option: Int32 = reusesAddress ? 1 : 0
    setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &option, socklen_t(MemoryLayout<Int32>.size))
    if withLoopbackAddress(port: port, { Glibc.bind(descriptor, $0, $1) }) == 0 { return descriptor }
    close(descriptor)
    return nil
  }
}

/// A socket that programs do not inherit.
func tcpSocket() -> Int32 { socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0) }

/// Calls `bind` or `connect` with a port of 127.0.0.1.
func withLoopbackAddress(port: Int, _ call: (UnsafePointer<sockaddr>, socklen_t) -> Int32) -> Int32 {
  var address = sockaddr_in()
  address.sin_family = sa_family_t(AF_INET)
  address.sin_port = UInt16(port).bigEndian
  address.sin_addr.s_addr = UInt32(0x7f00_0001).bigEndian
  return withUnsafePointer(to: &address) {
    $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { call($0, socklen_t(MemoryLayout<sockaddr_in>.size)) }
  }
}
