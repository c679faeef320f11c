import EventLoop
import Metadata
import RowStreams
import Plans
import SQLTypes
import SessionCore
import SessionModel

/// The rows of a cursor that must hear of its transaction's later writes.
@LoopActor
package protocol WatchedRows: BatchSource {
  var isAtEnd: Bool { get }

  func note(_ writes: [PlannedWrite], in image: Image)
  func next(atMost count: Int, _ scope: StatementScope) async throws(SQLError) -> RowBatch?
}
