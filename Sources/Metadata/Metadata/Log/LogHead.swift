/// Identifies the whole log up to a record. With a saved head, one can check later that a record belongs to the log,
/// and that the current log continues it (`TreeProof`).
package struct LogHead: Sendable, Hashable {
  package var clusterID: ClusterID
  /// The number of records in the tree.
  package var count: UInt64
  /// The last of them.
  package var recordIndex: UInt64
  /// The hash of that record, which the next one continues.
  package var chainHash: RecordHash
  /// The tree's root.
  package var root: RecordHash
  /// The first record of the tree. Earlier ones are covered by the chain.
  package var firstIndex: UInt64
  /// The leaves and the root of the `PermanentTree`; 0 if the head has none.
  package var permanentCount: UInt64 = 0
  package var permanentRoot = RecordHash.zero
  package init(
    clusterID: ClusterID, count: UInt64, recordIndex: UInt64, chainHash: RecordHash, root: RecordHash,
    firstIndex: UInt64
  ) {
    self.clusterID = clusterID
    self.count = count
    self.recordIndex = recordIndex
    self.chainHash = chainHash
    self.root = root
    self.firstIndex = firstIndex
  }
}

extension Image {
  /// The head of the log that led to this image; nil below `FeatureLevel.recordTree`.
  package var head: LogHead? {
    guard let clusterID, tree.count > 0 else { return nil }
    var head = LogHead(
      clusterID: clusterID, count: tree.count, recordIndex: index, chainHash: hash, root: tree.root,
      firstIndex: tree.firstIndex)
    if permanent.firstIndex > 0 {
      (head.permanentCount, head.permanentRoot) = (permanent.tree.count, permanent.tree.root)
    }
    return head
  }
}
