import Cancellation
import EventLoop
import SQLTypes
import SessionModel

/// Reads a source in slices of one size. It asks for no batch before it needs a row of it.
@LoopActor
package final class RowSlices {
  private let source: any BatchSource
  private let scope: CancellationScope
  private let size: Int
  /// The last batch and the place of its next row; nil after the end.
  private var rest: (batch: RowBatch, place: Int)? = (RowBatch(columnCount: 0), 0)

  package init(_ source: any BatchSource, _ scope: CancellationScope, size: Int) {
    (self.source, self.scope, self.size) = (source, scope, size)
  }

  /// nil after the last.
  package func next() async throws(SQLError) -> [ArraySlice<StoredValue>]? {
    var rows: [ArraySlice<StoredValue>] = []
    while rows.count < size, let (batch, place) = rest {
      let end = min(batch.rowCount, place + size - rows.count)
      for row in place..<end { rows.append(batch[row]) }
      rest = (batch, end)
      guard rows.count < size else { break }
      rest = try await source.next().map { ($0, 0) }
      try scope.check()
    }
    return rows.isEmpty ? nil : rows
  }
}
