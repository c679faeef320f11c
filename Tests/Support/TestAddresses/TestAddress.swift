import EventLoop
import Glibc

/// Addresses for a node that must know its port before it listens, or that listens at the same port again after a restart.
///
/// A port that the system has chosen will not do: once it is closed, any listener or outgoing connection can take it.
package enum TestAddress {
  /// A loopback address that only this process uses, so that test processes can run side by side.
  package static let host = "127.\(1 + getpid() >> 16).\(getpid() >> 8 & 255).\(getpid() & 255)"

  @LoopActor private static var lastPort = 20_000

  /// A port of `host` that no other test gets. It is below the ports that the system chooses.
  @LoopActor
  package static func newPort() -> Int {
    lastPort += 1
    return lastPort
  }
}
