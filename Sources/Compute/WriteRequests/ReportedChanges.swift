import EventLoop
import Metadata
import RowStreams
import Plans
import SQLTypes
import SessionCore
import SessionModel
import ShardClient

/// What shards report about a write to a table with global indexes.
@LoopActor
final class ReportedChanges {
  let layout: EntryLayout
  /// As `EntryLayout.difference` takes them.
  let rows: RowStore
  /// The row of a plain INSERT that its piece has refused as a duplicate.
  var refusedRow: [StoredValue]?

  init(_ layout: EntryLayout, _ session: SessionState) {
    self.layout = layout
    rows = RowStore(columnCount: 2 * layout.columns.count + (layout.needsTablet ? 1 : 0), session)
  }

  func append(_ report: ShardReader.Rows, of tablet: TabletID) async throws(SQLError) {
    guard layout.needsTablet else { return try await rows.append(report) }
    let (changes, id) = (
      try report.batch(columnCount: rows.columnCount - 1), StoredValue.integer(Int64(tablet.rawValue))
    )
    try await rows.append(RowBatch(columnCount: rows.columnCount, rows: changes.rows.map { $0 + [id] }))
  }
}
