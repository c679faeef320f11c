import EventLoop
import OperationsWire
import ProtocolOperations

/// The last slow statements, at most five from each second. Only consoles from before feature level 29 show them.
@LoopActor
package final class OlderConsoleStatements {
  package static let slowMilliseconds = 100.0
  package private(set) var slow: [NodeActivity.SlowStatement] = []
  private var addedAt: UInt64 = 0

  package func add(_ statement: () -> NodeActivity.SlowStatement) {
    guard Loop.now - addedAt > 200_000_000 else { return }
    (slow, addedAt) = (slow.suffix(19) + [statement()], Loop.now)
  }
}
