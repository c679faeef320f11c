import EventLoop
import SQLTypes

/// Reads a source in slices of the size that one turn of the loop handles.
@LoopActor
final class RowSlices {
  private let source: any BatchSource
  private let scope: StatementScope
  private var hasEnded = false

  init(_ source: any BatchSource, _ scope: StatementScope) {
    self.source = source
    self.scope = scope
  }

  /// nil after the last.
  func next() async throws(SQLError) -> [ArraySlice<StoredValue>]? {
    var rows: [ArraySlice<StoredValue>] = []
    while !hasEnded, rows.count < WriteExecution.sliceRows {
      guard let batch = try await source.next() else {
        hasEnded = true
        break
      }
      try scope.check()
      for row in 0..<batch.rowCount { rows.append(batch[row]) }
    }
    return rows.isEmpty ? nil : rows
  }
}
