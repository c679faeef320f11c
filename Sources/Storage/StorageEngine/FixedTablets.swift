import Coordination
import EventLoop
import Metadata
import SQLTypes

/// Tablets as of one entry of the shard's log, while later entries are applied.
@LoopActor
package protocol FixedTablets: AnyObject {
  /// Reads a whole tablet, at a low priority. Can be called once for each. Throws if the task is cancelled, or if the
  /// machine fails to read it.
  func checksum(of tablet: TabletID) async throws(SQLError) -> TabletChecksum
  /// Whether a rewrite would give its pages checksums. Known after `checksum`.
  func lacksPageChecksums(_ tablet: TabletID) -> Bool
  /// Must be called at the end.
  func close() async
}
