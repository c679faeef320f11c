import Metadata

/// The LSNs from one record of the metadata log to the next. They depend on the logs alone, so all slots agree on them, and they rise
/// whatever clocks do.
///
/// What the record decides has the first LSN. The commits on single shards follow, each after room for the LSNs of its changes.
package struct LSNRange: Sendable {
  /// A range has at least this size, and grows with the time until the next record.
  private static let size: UInt64 = 1 << 24
  /// Above all LSNs of older feature levels.
  private static let origin: UInt64 = 1 << 56
  private static let maximumStep: UInt64 = 1 << 16

  package let first: UInt64

  /// - Parameter latestMicroseconds: the latest time of all records up to this one.
  package init(metadataIndex: UInt64, latestMicroseconds: Int64) {
    first = Self.origin &+ metadataIndex &* Self.size &+ UInt64(clamping: latestMicroseconds)
  }

  /// The range of the image's last record; nil at an older feature level.
  package init?(_ image: Image) {
    guard image.featureLevel >= FeatureLevel.epochs else { return nil }
    self.init(metadataIndex: image.index, latestMicroseconds: image.tree.latestTimeMicroseconds)
  }

  /// The LSN of the next commit on a single shard, and the one below which its changes lie.
  ///
  /// - Parameter next: the LSN after the commit before.
  package func commit(lengthBytes: UInt64, from next: UInt64) -> (lsn: UInt64, changesEnd: UInt64) {
    let next = max(next, first + 1)
    guard next - first >= Self.size / 2 else {
      let lsn = next + min(lengthBytes + 3, Self.maximumStep)
      return (lsn, lsn)
    }
    // In the second half, commits are packed. Clients tell changes apart by their LSNs, so those are spread below the range.
    return (next, next - (Self.size - min(Self.size, next - first)) * 1024)
  }
}
