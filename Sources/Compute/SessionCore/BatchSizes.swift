/// How many rows or keys a statement handles at a time. No answer may depend on these, so tests also run with `smallest`.
package struct BatchSizes: Sendable {
  /// Rows for one turn of the loop.
  package var sliceRows = 2000
  /// Rows of COPY FROM for one request to each shard.
  package var copiedRows = 4000
  /// From so many rows on, an upsert that goes row by row first tries to insert them together.
  package var triedRows = 8
  /// Keys in one statement of a check or a cascade.
  package var keys = 100
  /// Keys that an INSERT collects before it checks them.
  package var uncheckedKeys = 10_000
  /// The least number of batches for the keys of a join.
  package var joinBatches = 1
  /// What a `RowStore` keeps in memory.
  var storedBytes = 16 << 20

  package static let standard = BatchSizes()
  package static let smallest = BatchSizes(
    sliceRows: 2, copiedRows: 2, triedRows: 2, keys: 2, uncheckedKeys: 2, joinBatches: 2, storedBytes: 64)
}
