import SQLPlan
import StorageModel

extension TabletTarget {
  /// The tablet as a request names it.
  package var reference: ShardFragment.Tablet {
    ShardFragment.Tablet(id: tabletID, epoch: epoch, definitionIndex: definitionIndex, isFormer: isFormer)
  }
}
