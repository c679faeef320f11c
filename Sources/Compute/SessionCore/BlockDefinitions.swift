import EventLoop
import Metadata

/// What a transaction block has defined. The log keeps it (`TransactionDefinitions`), and only the block's own session
/// sees it until the commit.
@LoopActor
package final class BlockDefinitions {
  /// The transaction's name in the log.
  package let id: GlobalTransactionID
  /// Whether the log has recorded any.
  package var isRecorded = false
  private var cached: Image?

  package init(id: GlobalTransactionID) { self.id = id }

  /// The catalog as the block sees it.
  package func image(_ log: Image) -> Image {
    if let cached, cached.index == log.index { return cached }
    let image = log.including(id)
    cached = image
    return image
  }
}
