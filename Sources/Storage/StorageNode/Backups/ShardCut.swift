import Metadata
import Replica

/// Decides where a shard's log ends in a restore, so that all shards and the metadata show one moment.
///
/// The time alone would do if clocks agreed. Two rules make transactions and moves whole if they do not: the log ends
/// before the first entry whose leader knew later metadata, and after the last one that the metadata rely on.
package struct ShardCut {
  private let image: Image
  private let lastInTime: UInt64
  /// Entries after the time, which a later one may still bring in.
  private var late: [CommittedEntry] = []
  package private(set) var isReached = false

  /// - Parameters:
  ///   - image: the metadata at the time of the restore.
  ///   - lastInTime: the index of that time in the shard's log; `.max` if the metadata alone end it.
  package init(_ image: Image, lastInTime: UInt64) { (self.image, self.lastInTime) = (image, lastInTime) }

  /// Takes the next entry, and returns those that are now known to come before the cut.
  package mutating func admit(_ entry: CommittedEntry) throws -> [CommittedEntry] {
    guard !isReached else { return [] }
    let decoded = try ShardEntry(encoded: entry.payload)
    let isInTime = entry.index <= lastInTime
    // What the last record relies on was logged before any leader knew that record.
    isReached = isInTime ? decoded.metadataIndex > image.index : decoded.metadataIndex >= image.index
    // Without a time, this keeps out a commit that depends on one which another shard's cut leaves out.
    if lastInTime == .max, decoded.timestamp?.metadataIndex ?? 0 > image.index { isReached = true }
    guard !isReached else { return [] }
    late.append(entry)
    guard isInTime || isReliedOn(decoded.kind) else { return [] }
    defer { late = [] }
    return late
  }

  private func isReliedOn(_ kind: ShardEntry.Kind) -> Bool {
    let transactions = image.transactions
    return switch kind {
    case .transactions(_, _, let preparation?):
      transactions.open[preparation.id] != nil || transactions.isPast(preparation.id)
    case .finish(let id, _, _): transactions.isPast(id)
    case .part(_, _, _, let isLast): isLast
    case .arrival, .fence: true
    case .transactions, .schema, .abandoned, .mark, .roster, .cancellation: false
    }
  }
}
