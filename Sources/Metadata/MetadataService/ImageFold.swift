import Metadata
import MetadataLog
import Replica

/// Applies committed entries to an image up to an index.
///
/// Unchecked: used by one worker thread at a time, for which its owner waits.
final class ImageFold: @unchecked Sendable {
  private(set) var image: Image
  private let lastIndex: UInt64

  init(_ image: Image, through lastIndex: UInt64) { (self.image, self.lastIndex) = (image, lastIndex) }

  /// Applies the next entries, up to the last index. Entries already in the image are skipped.
  func add(_ entries: [CommittedEntry]) throws(ApplyError) {
    for entry in entries where entry.index > image.index && entry.index <= lastIndex {
      let record = try MetadataState.decode(index: entry.index, term: entry.term, body: entry.payload)
      guard record.continues(image) else {
        throw .brokenChain(index: record.index, previous: record.previousIndex, known: image.index)
      }
      image.apply(record)
    }
  }
}
