import BinaryCoding

/// The Merkle tree over the records (RFC 9162, section 2.1, with SHA-256; a leaf's data is the record's hash), reduced
/// to the roots of its complete subtrees: they are enough to add records and to compute the root. Each record costs two
/// digests.
///
/// Invariant: there is one peak for each bit of `count`, the largest subtree first.
package struct RecordTree: Sendable, Equatable {
  /// The first record of the tree; 0 if there is none.
  package private(set) var firstIndex: UInt64 = 0
  /// The number of records.
  package private(set) var count: UInt64 = 0
  /// Roots of complete subtrees, the largest first.
  package private(set) var peaks: [RecordHash] = []
  /// The latest time of any record, in microseconds since 1970-01-01 UTC: it never decreases.
  package private(set) var latestTimeMicroseconds: Int64 = 0
  /// The number of records before the `PermanentTree` began.
  package private(set) var olderCount: UInt64 = 0
  /// The right siblings on the path of the last of them, the lowest first. Their proofs need no other later node.
  package private(set) var bridge: [RecordHash] = []

  /// The tree without records.
  package init() {}

  /// A stored tree; nil if the number of peaks does not match the count.
  package init?(
    firstIndex: UInt64, count: UInt64, peaks: [RecordHash], latestTimeMicroseconds: Int64, olderCount: UInt64 = 0,
    bridge: [RecordHash] = []
  ) {
    guard count.nonzeroBitCount == peaks.count else { return nil }
    (self.olderCount, self.bridge) = (olderCount, bridge)
    self.firstIndex = firstIndex
    self.count = count
    self.peaks = peaks
    self.latestTimeMicroseconds = latestTimeMicroseconds
  }

  /// Adds the next record; `onNode` receives the inner nodes that it completes.
  package mutating func append(_ record: Record, onNode: (RecordHash) -> Void = { _ in }) {
    append(index: record.index, hash: record.hash, onNode: onNode)
    latestTimeMicroseconds = max(latestTimeMicroseconds, record.timeMicroseconds)
  }

  /// Adds the next record by its index and hash.
  package mutating func append(index: UInt64, hash: RecordHash) {
    append(index: index, hash: hash) { _ in }
  }

  /// The same; the body receives the inner nodes completed by it, the lowest first.
  package mutating func append(index: UInt64, hash: RecordHash, onNode: (RecordHash) -> Void) {
    if count == 0 { firstIndex = index }
    var node = RecordHash.leaf(hash)
    for level in 0..<(~count).trailingZeroBitCount {
      if isBridge(level: level, count >> UInt64(level)) { bridge.append(node) }
      node = RecordHash.node(peaks.removeLast(), node)
      onNode(node)
    }
    peaks.append(node)
    count += 1
  }

  /// Marks all present records as older than the `PermanentTree`.
  mutating func beginBridge() { (olderCount, bridge) = (count, []) }

  /// The node, if it belongs to the bridge.
  package func bridgeNode(level: Int, _ place: UInt64) -> RecordHash? {
    guard isBridge(level: level, place) else { return nil }
    // The path has a right sibling at each level at which its own place is even.
    let position = level - ((olderCount - 1) & (1 << UInt64(level) - 1)).nonzeroBitCount
    return position < bridge.count ? bridge[position] : nil
  }

  private func isBridge(level: Int, _ place: UInt64) -> Bool {
    olderCount > 0 && place & 1 == 1 && (olderCount - 1) >> UInt64(level) == place - 1
  }

  /// The root; for a tree without records, SHA-256 of empty input.
  package var root: RecordHash {
    guard var root = peaks.last else { return RecordTree.emptyRoot }
    for peak in peaks.dropLast().reversed() { root = RecordHash.node(peak, root) }
    return root
  }

  private static var emptyRoot: RecordHash {
    var hasher = SHA256()
    return RecordHash(hasher.finish()) ?? .zero
  }
}
