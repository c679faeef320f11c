import EventLoop
import Metadata
import SQLTypes

/// The state of an engine's directory or of a snapshot.
package struct EngineState: Sendable, Hashable {
  /// All entries up to this index are contained; 0: none.
  package var index: UInt64
  /// The node's own state at `index`, as passed to `checkpoint`.
  package var nodeState: [UInt8]
  package init(index: UInt64, nodeState: [UInt8]) {
    self.index = index
    self.nodeState = nodeState
  }
}

/// Encodes `EngineState.nodeState`, which takes some time.
package typealias NodeStateSource = @LoopActor () async throws(SQLError) -> [UInt8]

/// Takes the next bytes of a snapshot.
package typealias SnapshotSink = @LoopActor ([UInt8]) async throws(SQLError) -> Void

package typealias TabletCopySource = @LoopActor (TabletID, _ index: UInt64, SnapshotSink) async throws(SQLError) -> Void

/// A tablet whose bytes come next in a snapshot.
package struct SnapshotTablet: Sendable, Hashable {
  package var id: TabletID
  package var sizeBytes: Int
  /// Rises when the tablet's file is replaced, as by a repair.
  package var fileVersion: Int
  /// The last entry that has changed the tablet.
  package var appliedIndex: UInt64
  package init(id: TabletID, sizeBytes: Int, fileVersion: Int, appliedIndex: UInt64) {
    (self.id, self.sizeBytes, self.fileVersion, self.appliedIndex) = (id, sizeBytes, fileVersion, appliedIndex)
  }
}
