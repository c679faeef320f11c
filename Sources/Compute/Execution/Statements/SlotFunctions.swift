import EventLoop
import Metadata
import SQLTypes
import SessionCore

/// The part of change streams that sessions need.
@LoopActor
package protocol SlotFunctions: AnyObject {
  /// Runs a SQL function about replication slots.
  func call(_ name: String, _ arguments: [StoredValue], in session: ComputeSession) async throws(SQLError)
    -> StoredValue
  /// Frees the slots of a session that has ended.
  func sessionEnded(_ session: SessionReference)
}

extension SessionTransaction {
  package var hasWritten: Bool { !shards.written.isEmpty }
}
