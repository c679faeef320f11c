import SQLTypes

/// Divides join keys that are too many for one request. The compute node's SQLite reads them from the rows that it has, so their
/// number has no limit. It returns equal keys such as 1.0 and 1.00 once, so no row matches two batches.
package struct KeyBatches {
  /// For all copies of a batch. The keys of other links get the other half.
  static let maximumBytes = KeySet.maximumBytes / 2
  /// For the JSON of a longer key, which goes alone: what a request of 16 MiB has left beside the statement.
  static let maximumKeyBytes = 12 << 20

  /// The input that is fetched by them.
  package let input: Int
  /// The query for the keys, in ascending order.
  package let sql: String
  /// The most keys in a batch.
  package let count: Int
  private let copies: Int

  /// - Parameter copies: how many fragments get each key.
  init(for input: Int, _ link: Narrowing.Link, source: BoundInput, count: Int, copies: Int) {
    (self.input, self.count, self.copies) = (input, count, copies)
    let columns = (0..<source.columnCount).map { "c\($0)" }
    let key = "\(columns[link.sourceColumn]) COLLATE \(link.type.sqliteCollation ?? "BINARY")"
    sql =
      "WITH k(\(columns.joined(separator: ", "))) AS (SELECT * FROM \(source.table)) "
      + "SELECT \(key) FROM k GROUP BY 1 ORDER BY 1"
  }

  /// A single long key goes to a few fragments at a time.
  func fragmentsAtOnce(for batch: KeySet) -> Int {
    batch.count == 1 ? max(1, Self.maximumBytes / batch.sizeBytes) : .max
  }

  /// Takes the next batch off some rows of `sql`.
  func take(from keys: inout ArraySlice<StoredValue>) -> KeySet {
    var (batch, encoded) = (KeySet(), [UInt8]())
    while let key = keys.first {
      encoded.removeAll(keepingCapacity: true)
      RowCodec.append(key, to: &encoded)
      if batch.count > 0, (batch.sizeBytes + encoded.count) * copies > Self.maximumBytes { break }
      encoded.withUnsafeBytes { batch.insert($0) }
      keys.removeFirst()
    }
    return batch
  }
}
