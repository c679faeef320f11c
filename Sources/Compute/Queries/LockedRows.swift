import Cursors
import EventLoop
import Metadata
import RowStreams
import SQLPlanner
import SQLTree
import SQLTypes
import SessionCore
import SessionModel

/// The rows of a cursor with a locking clause. As in PostgreSQL, FETCH skips those that the transaction has updated or deleted since
/// DECLARE.
@LoopActor
package final class LockedRows: WatchedRows {
  private let engine: QueryEngine
  private let store: RowStore
  private let source: any BatchSource
  private let versions: RowVersions
  private var buffer: ArraySlice<ArraySlice<StoredValue>> = []
  /// The number of rows returned or skipped.
  private var place = 0
  /// The versions at DECLARE, from row `firstWatched` on.
  private var declared: [Int] = []
  private var firstWatched = Int.max
  private var written: WatchedWrites?
  private var mayHaveChanged = false
  /// Whether LIMIT may have cut off rows, which PostgreSQL would return in place of skipped ones.
  private var isCutOff = false
  private var hasSkipped = false

  init(_ store: RowStore, _ versions: RowVersions, _ engine: QueryEngine) {
    self.engine = engine
    (self.store, source, self.versions) = (store, store.source(), versions)
  }

  package var isAtEnd: Bool { place == store.rowCount }

  /// Notes the present versions.
  ///
  /// - Parameter first: the rows before this one are fetched before anything else runs.
  package func watch(from first: Int, limit: Expression?, _ scope: StatementScope)
    async throws(SQLError)
  {
    guard first < store.rowCount else { return }
    isCutOff = if case .constant(.integer(let count), _)? = limit { store.rowCount >= count } else { limit != nil }
    (firstWatched, written) = (first, versions.watch(in: engine.session.transaction))
    var unwatched = first
    let slices = store.slices(scope.cancellation)
    while let slice = try await slices.next() {
      declared += try await versions.read(Array(slice.dropFirst(unwatched)), by: engine.queries, scope)
      unwatched = max(0, unwatched - slice.count)
    }
  }

  package func note(_ writes: [PlannedWrite], in image: Image) {
    mayHaveChanged = mayHaveChanged || versions.mayChange(by: writes, in: image)
  }

  /// The next rows that are unchanged.
  package func next(atMost count: Int, _ scope: StatementScope) async throws(SQLError) -> RowBatch? {
    defer { if isAtEnd { written = nil } }
    while let rows = try await take(count) {
      let first = place - rows.count
      guard mayHaveChanged, first >= firstWatched else { return visible(rows) }
      let present = try await versions.read(rows, by: engine.queries, written: written, scope)
      let unchanged = rows.indices.filter { present[$0] == declared[first - firstWatched + $0] }
      // This lock admits the updates of other transactions, which must not hide a row.
      if versions.locks.targets.contains(where: { $0.strength == .keyShare }),
        engine.session.transaction?.isRepeatableRead != true,
        unchanged.count + present.count(where: { $0 == 0 }) < rows.count
      {
        throw Self.unsupported("FOR KEY SHARE")
      }
      if unchanged.count < rows.count { hasSkipped = true }
      if !unchanged.isEmpty { return visible(unchanged.map { rows[$0] }) }
    }
    if hasSkipped, isCutOff { throw Self.unsupported("a locking clause and LIMIT") }
    return nil
  }

  package func next() async throws(SQLError) -> RowBatch? { try await take(.max).map(visible) }

  package func close() {
    source.close()
    written = nil
  }

  private func take(_ count: Int) async throws(SQLError) -> [ArraySlice<StoredValue>]? {
    if buffer.isEmpty {
      guard let batch = try await source.next() else { return nil }
      buffer = (0..<batch.rowCount).map { batch[$0] }[...]
    }
    let rows = Array(buffer.prefix(min(count, store.sliceRows)))
    buffer.removeFirst(rows.count)
    place += rows.count
    return rows
  }

  private func visible(_ rows: [ArraySlice<StoredValue>]) -> RowBatch {
    let width = versions.locks.visibleColumns
    return RowBatch(columnCount: width, rowCount: rows.count, values: rows.flatMap { $0.prefix(width) })
  }

  private static func unsupported(_ clause: String) -> SQLError {
    SQLError(
      .featureNotSupported, "changing rows ahead of a cursor or FOR loop with \(clause) is not supported",
      hint: "Change each row after it has been fetched.")
  }
}
