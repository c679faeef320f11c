import Plans
import SQLTypes
import SessionCore
import ShardClient

// While a locking query watches a tablet, writes return their rows' keys for its `WatchedWrites`.
extension ShardWriter {
  /// Whether the fragment must report its rows, which only `ShardWrites.send` does.
  package func isWatched(_ write: WriteFragment) -> Bool {
    guard let transaction = session.transaction, !transaction.watches.isEmpty, !write.isLookup, !write.kind.locksTablet,
      !write.fragment.isCopy, let tablet = write.fragment.tablets.first
    else { return false }
    return !transaction.watches.of(tablet.tabletID).isEmpty
  }
}

extension ShardWrites {
  func returningWatchedKeys(_ given: WriteFragment) -> WriteFragment {
    var write = given
    if writer.isWatched(write) { write.watchedKeyColumns = write.fragment.returnKeys(in: session.image) }
    return write
  }

  /// Records those keys, and returns the answer without them; nil if nothing is left.
  func takingWatchedKeys(from answer: ShardAnswer, to chunk: WriteChunk) throws(SQLError) -> ShardAnswer? {
    guard case .rows(let place, let rowCount, let values) = answer, chunk.sources[place].fragment.watchedKeyColumns > 0
    else { return answer }
    let write = chunk.sources[place].fragment
    let tablet = write.fragment.tablets[0].tabletID
    let watches = session.transaction?.watches.of(tablet) ?? []
    let batch = try ShardReader.Rows(fragment: place, rowCount: rowCount, values: values)
      .batch(columnCount: write.fragment.columnCount)
    var rest: [StoredValue] = []
    for index in 0..<rowCount {
      let key = Array(batch[index].suffix(write.watchedKeyColumns))
      for rows in watches { rows.insert(key, of: tablet, savepoint: session.savepointNumber) }
      rest += batch[index].dropLast(key.count)
    }
    return rest.isEmpty ? nil : .rows(fragment: place, rowCount: rowCount, values: RowCodec.encode(rest))
  }
}
