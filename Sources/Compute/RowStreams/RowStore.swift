import Cancellation
import EventLoop
import SQLTypes
import SessionModel
import ShardClient

/// Rows that a statement must have complete before it goes on. The first stay in memory, the others wait in a temporary file.
/// They can be read more than once.
@LoopActor
package final class RowStore {
  fileprivate enum Piece {
    case memory(RowBatch)
    case file(rowCount: Int, Range<Int>)
  }

  package let columnCount: Int
  /// How many rows its users append or read at a time.
  package let sliceRows: Int
  package private(set) var rowCount = 0
  /// About what all rows would take in memory.
  package var sizeBytes: Int { limitBytes - max(0, roomBytes) + spilledBytes }
  private var spilledBytes = 0
  private let thread: WorkerThread
  private var pieces: [Piece] = []
  /// The number of each piece's first row.
  private var starts: [Int] = []
  /// The piece that `rows` has read last.
  private var recent: (place: Int, batch: RowBatch)?
  private var file: SpillFile?
  private let limitBytes: Int
  private var roomBytes: Int

  package init(columnCount: Int, _ thread: WorkerThread, limitBytes: Int, sliceRows: Int) {
    self.sliceRows = sliceRows
    (self.columnCount, self.thread, self.limitBytes, roomBytes) = (columnCount, thread, limitBytes, limitBytes)
  }

  /// Another store for such rows.
  package func emptyCopy() -> RowStore {
    RowStore(columnCount: columnCount, thread, limitBytes: limitBytes, sliceRows: sliceRows)
  }

  package var isInMemory: Bool { file == nil }

  /// The place of the next rows, for `source`.
  package var end: Int { pieces.count }

  // MARK: Writing

  package func append(_ batch: RowBatch) async throws(SQLError) {
    guard batch.rowCount > 0 else { return }
    if roomBytes >= 0 { roomBytes -= batch.values.reduce(0) { $0 + $1.memoryBytes } }
    guard roomBytes >= 0 else { return try await write(RowCodec.encode(batch.values), rowCount: batch.rowCount) }
    pieces.append(.memory(batch))
    starts.append(rowCount)
    rowCount += batch.rowCount
  }

  package func append(_ rows: ShardReader.Rows) async throws(SQLError) {
    guard roomBytes < 0, rows.rowCount > 0 else { return try await append(rows.batch(columnCount: columnCount)) }
    try await write(rows.values, rowCount: rows.rowCount)
  }

  /// Reads a source to its end, and closes it.
  package func append(all source: any BatchSource, _ scope: CancellationScope) async throws(SQLError) {
    defer { source.close() }
    while let batch = try await source.next() {
      try scope.check()
      try await append(batch)
    }
  }

  private func write(_ bytes: [UInt8], rowCount count: Int) async throws(SQLError) {
    let file = file ?? SpillFile(thread, contents: "the rows of a large query")
    self.file = file
    let range = try await file.append(bytes)
    spilledBytes += bytes.count + count * columnCount * MemoryLayout<StoredValue>.stride
    pieces.append(.file(rowCount: count, range))
    starts.append(rowCount)
    rowCount += count
  }

  // MARK: Reading

  /// - Parameters:
  ///   - range: between two values of `end`; nil: all rows.
  ///   - firstColumns: how many columns to return; nil: all.
  package func source(_ range: Range<Int>? = nil, firstColumns: Int? = nil) -> any BatchSource {
    StoredSource(store: self, pieces: pieces[range ?? pieces.indices], columnCount: firstColumns ?? columnCount)
  }

  package func slices(_ scope: CancellationScope) -> RowSlices { RowSlices(source(), scope, size: sliceRows) }

  /// Rows by their numbers, from 0.
  package func rows(_ range: Range<Int>) async throws(SQLError) -> RowBatch {
    var (place, above) = (0, starts.count)
    while above - place > 1 {
      let middle = (place + above) / 2
      if starts[middle] <= range.lowerBound { place = middle } else { above = middle }
    }
    var (values, next) = ([StoredValue](), range.lowerBound)
    while next < range.upperBound {
      let batch = if let recent, recent.place == place { recent.batch } else { try await read(pieces[place]) }
      recent = (place, batch)
      let count = min(range.upperBound, starts[place] + batch.rowCount) - next
      values += batch.slice(next - starts[place], count).values
      (next, place) = (next + count, place + 1)
    }
    return RowBatch(columnCount: columnCount, rowCount: range.count, values: values)
  }

  fileprivate func read(_ piece: Piece) async throws(SQLError) -> RowBatch {
    switch piece {
    case .memory(let batch): return batch
    case .file(let count, let place):
      let values = try await file?.read(place) ?? []
      return try ShardReader.Rows(fragment: 0, rowCount: count, values: values).batch(columnCount: columnCount)
    }
  }
}

@LoopActor
private final class StoredSource: BatchSource {
  private var store: RowStore?
  private var pieces: ArraySlice<RowStore.Piece>
  private let columnCount: Int
  let isInMemory: Bool

  init(store: RowStore, pieces: ArraySlice<RowStore.Piece>, columnCount: Int) {
    (self.store, self.pieces, self.columnCount, isInMemory) = (store, pieces, columnCount, store.isInMemory)
  }

  func next() async throws(SQLError) -> RowBatch? {
    guard let store, let piece = pieces.popFirst() else { return nil }
    let batch = try await store.read(piece)
    guard columnCount < batch.columnCount else { return batch }
    var visible = RowBatch(columnCount: columnCount)
    for row in 0..<batch.rowCount { visible.append(batch[row].prefix(columnCount)) }
    return visible
  }

  func close() { (store, pieces) = (nil, []) }
}
