import EventLoop
import Metadata

/// Which transaction blocks wait for the definitions of others. What concerns tables with rows waits for their locks
/// instead.
@LoopActor
package final class DefinitionWaits {
  /// Without another sign of a deadlock, a block that holds something itself does not wait longer.
  package static let patienceMilliseconds: UInt64 = 10_000
  package static let intervalMilliseconds = 10

  private var waits: [GlobalTransactionID: GlobalTransactionID] = [:]

  nonisolated init() {}

  /// Notes a wait. False if it would close a circle.
  package func begin(_ waiter: GlobalTransactionID, for other: GlobalTransactionID) -> Bool {
    var next: GlobalTransactionID? = other
    while let present = next {
      if present == waiter { return false }
      next = waits[present]
    }
    waits[waiter] = other
    return true
  }

  package func end(_ waiter: GlobalTransactionID) { waits[waiter] = nil }
}
