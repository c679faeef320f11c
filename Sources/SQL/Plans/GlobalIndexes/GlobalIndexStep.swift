import Metadata
import SQLTypes

/// What the builder of a table's global indexes does next. The simulator takes the same steps.
package enum GlobalIndexStep {
  case drop(GlobalIndex)
  case begin([ObjectID])
  case fill(GlobalIndex)

  /// nil if nothing can be done now.
  package static func next(for tableID: ObjectID, in image: Image) -> Self? {
    guard let table = image.tables[tableID], case let indexes = GlobalIndexes(image) else { return nil }
    let present = indexes.of(table: tableID)
    if let global = present.first(where: { $0.phase == .retiring }) { return .drop(global) }
    let missing = image.indexes(of: tableID).filter {
      indexes.wanted($0) != nil && indexes.state(of: $0)?.failure == nil && indexes.of(index: $0) == nil
    }
    if !missing.isEmpty, !indexes.mustWait(table) { return .begin(missing.map(\.id)) }
    return present.first { !$0.isReadable }.map(Self.fill)
  }
}

extension GlobalIndexProgress {
  /// Goes to the piece of the next batch; nil if all are filled. The new tablets of a split or merge have higher ids, so they are still to come.
  package mutating func enterPiece(among pieces: [TabletTarget]) -> TabletTarget? {
    let piece = pieces.filter { $0.tabletID >= tabletID }.min { $0.tabletID < $1.tabletID }
    if let piece, piece.tabletID != tabletID { (tabletID, lastKey) = (piece.tabletID, []) }
    return piece
  }

  /// Counts a batch. Without a row key, it has reached the end of its piece.
  package mutating func pass(_ rows: Int, upTo key: [StoredValue]?) {
    (rowCount, lastKey) = (rowCount + UInt64(rows), key ?? [])
    if key == nil { tabletID = TabletID(rawValue: tabletID.rawValue + 1) }
  }
}

extension GlobalIndex {
  package func command(_ step: GlobalIndexCommand) -> Command { .migration(.globalIndex(index.id, step)) }

  /// Whether a snapshot with this metadata index is from after the build.
  package func hasAllEntries(at metadataIndex: UInt64) -> Bool { readableSince > 0 && metadataIndex >= readableSince }
}
