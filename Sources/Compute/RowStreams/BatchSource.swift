import EventLoop
import LocalSQL
import SQLTypes
import SessionModel
import ShardClient

/// Delivers rows in batches of any size.
@LoopActor
package protocol BatchSource: AnyObject {
  /// Whether it has all its rows, so that nothing can fail any more.
  var isInMemory: Bool { get }
  /// The next rows, at least one; nil after the last.
  func next() async throws(SQLError) -> RowBatch?
  /// The client will fetch the other rows later. Releases what other statements could use.
  func pause() throws(SQLError)
  /// Ends the source. The consumer always calls it: after the last row, after an error, or before the end.
  func close()
}

extension BatchSource {
  package var isInMemory: Bool { false }
  package func pause() throws(SQLError) {}
}

/// Rows that are already in memory.
@LoopActor
package final class StaticSource: BatchSource {
  private var batch: RowBatch?
  package let isInMemory = true

  package init(_ batch: RowBatch) { self.batch = batch.rowCount > 0 ? batch : nil }

  package func next() async throws(SQLError) -> RowBatch? {
    defer { batch = nil }
    return batch
  }

  package func close() { batch = nil }
}

/// Rows of fragments whose order does not matter. One request per shard is sent at once; the answers are read one after
/// another. Flow control limits what waiting shards send.
@LoopActor
package final class FragmentSource: BatchSource {
  private let readers: [ShardReader]
  private let columnCount: Int
  private var current = 0

  package init(_ readers: [ShardReader], columnCount: Int) {
    self.readers = readers
    self.columnCount = columnCount
  }

  package func next() async throws(SQLError) -> RowBatch? {
    while current < readers.count {
      if let rows = try await readers[current].next() {
        return try rows.batch(columnCount: columnCount)
      }
      current += 1
    }
    return nil
  }

  package func close() {
    for reader in readers { reader.close() }
  }
}

/// Merges fragments that are already sorted, and applies LIMIT and OFFSET.
@LoopActor
package final class MergeSource: BatchSource {
  private struct Input {
    let source: any BatchSource
    var batch: RowBatch
    var row = 0
    var current: [StoredValue]
  }

  private static let batchRows = 256

  private var inputs: [Input] = []
  private let sources: [any BatchSource]
  private let visibleColumns: Int
  private let isOrderedBefore: @Sendable ([StoredValue], [StoredValue]) -> Bool
  private var offset: Int64
  private var remaining: Int64
  private var isStarted = false

  /// - Parameters:
  ///   - remaining: maximum number of rows to return after `offset`.
  ///   - sources: one per fragment.
  package init(
    _ sources: [any BatchSource], visibleColumns: Int, offset: Int64, remaining: Int64,
    isOrderedBefore: @escaping @Sendable ([StoredValue], [StoredValue]) -> Bool
  ) {
    self.sources = sources
    self.visibleColumns = visibleColumns
    self.offset = offset
    self.remaining = remaining
    self.isOrderedBefore = isOrderedBefore
  }

  package func next() async throws(SQLError) -> RowBatch? {
    if !isStarted {
      isStarted = true
      for source in sources {
        if let batch = try await source.next() {
          inputs.append(Input(source: source, batch: batch, current: Array(batch[0])))
        }
      }
    }
    var output = RowBatch(columnCount: visibleColumns)
    while output.rowCount < Self.batchRows, remaining > 0, !inputs.isEmpty {
      let first = firstInput()
      if offset > 0 {
        offset -= 1
      } else {
        output.append(inputs[first].batch[inputs[first].row].prefix(visibleColumns))
        remaining -= 1
      }
      try await advance(first)
    }
    if output.rowCount == 0 {
      close()
      return nil
    }
    return output
  }

  /// The input with the next row; the first one among equals, so that the order is stable.
  private func firstInput() -> Int {
    var best = 0
    for index in inputs.indices.dropFirst() where isOrderedBefore(inputs[index].current, inputs[best].current) {
      best = index
    }
    return best
  }

  private func advance(_ index: Int) async throws(SQLError) {
    inputs[index].row += 1
    guard inputs[index].row == inputs[index].batch.rowCount else {
      return inputs[index].current = Array(inputs[index].batch[inputs[index].row])
    }
    if let batch = try await inputs[index].source.next() {
      inputs[index] = Input(source: inputs[index].source, batch: batch, current: Array(batch[0]))
    } else {
      inputs.remove(at: index)
    }
  }

  package func close() {
    inputs = []
    for source in sources { source.close() }
  }
}

/// Applies LIMIT and OFFSET to another source.
@LoopActor
package final class LimitSource: BatchSource {
  private let source: any BatchSource
  private var offset: Int64
  private var remaining: Int64

  package init(_ source: any BatchSource, offset: Int64, remaining: Int64) {
    self.source = source
    self.offset = offset
    self.remaining = remaining
  }

  package func next() async throws(SQLError) -> RowBatch? {
    while remaining > 0, let batch = try await source.next() {
      let skipped = Int(min(offset, Int64(batch.rowCount)))
      offset -= Int64(skipped)
      let taken = Int(min(remaining, Int64(batch.rowCount - skipped)))
      guard taken > 0 else { continue }
      remaining -= Int64(taken)
      return batch.slice(skipped, taken)
    }
    source.close()
    return nil
  }

  package func pause() throws(SQLError) { try source.pause() }

  package func close() { source.close() }
}

/// The rows of a query that runs in the compute node's SQLite.
@LoopActor
package final class LocalSource: BatchSource {
  private let run: any LocalRun
  private let batchRows: Int
  private let columnCount: Int
  private var isOver = false

  package init(_ run: any LocalRun, columnCount: Int, isStepwise: Bool = false) {
    batchRows = isStepwise ? 1 : 512
    self.run = run
    self.columnCount = columnCount
  }

  package func next() async throws(SQLError) -> RowBatch? { try await next(atMost: batchRows) }

  /// The next rows are computed with this state of the session.
  package func enter(_ context: LocalContext) { if !isOver { run.enter(context) } }

  /// Computes no more rows than a cursor needs, with the session's present state.
  package func next(atMost count: Int, in context: LocalContext) async throws(SQLError) -> RowBatch? {
    run.enter(context)
    return try await next(atMost: min(count, batchRows))
  }

  private func next(atMost count: Int) async throws(SQLError) -> RowBatch? {
    guard !isOver else { return nil }
    let rows = try await run.next(maximumRows: count, closesAtEnd: true)
    if rows.areLast { isOver = true }
    return rows.count > 0 ? RowBatch(columnCount: columnCount, rowCount: rows.count, values: rows.values) : nil
  }

  package func pause() throws(SQLError) { if !isOver { try run.pause() } }

  package func close() {
    isOver = true
    run.close()
  }
}

extension RowBatch {
  /// Some of the rows.
  package func slice(_ start: Int, _ count: Int) -> RowBatch {
    if start == 0, count == rowCount { return self }
    return RowBatch(
      columnCount: columnCount, rowCount: count,
      values: Array(values[(start * columnCount)..<((start + count) * columnCount)]))
  }
}
