import EventLoop
import Metadata
import RowStreams
import SQLTypes
import SessionCore
import SessionModel

/// The written rows of a statement whose AFTER triggers have yet to run, in their order.
@LoopActor
final class AfterRows {
  struct Row {
    var event: Trigger.Kind
    var tableID: ObjectID
    var old: [StoredValue]?
    var new: [StoredValue]?
    /// See `Interpreter.skippedTriggers`.
    var skipped: [ObjectID] = []
  }

  /// The table's columns.
  private let width: Int
  private let store: RowStore
  /// Each row has its event, its table, its skipped triggers, and the old and the new values, which are NULL if the event has none.
  private var last: RowBatch
  /// The events of its rows.
  private(set) var events: Trigger.Kind = []
  var rowCount: Int { store.rowCount + last.rowCount }

  init(columnCount: Int, _ session: SessionState) {
    width = columnCount
    (store, last) = (RowStore(columnCount: 3 + 2 * width, session), RowBatch(columnCount: 3 + 2 * width))
  }

  func append(_ row: Row) {
    events.formUnion(row.event)
    let none = [StoredValue](repeating: .null, count: width)
    let skipped = row.skipped.map { String($0.rawValue) }.joined(separator: " ")
    let head: [StoredValue] = [
      .integer(Int64(row.event.rawValue)), .integer(Int64(row.tableID.rawValue)), .text(skipped),
    ]
    last.append(head + (row.old ?? none) + (row.new ?? none))
  }

  /// Moves the last rows to where they may spill, if they are many.
  func flush() async throws(SQLError) {
    guard last.rowCount >= store.sliceRows else { return }
    try await store.append(exchange(&last, with: RowBatch(columnCount: last.columnCount)))
  }

  /// Hands over all rows in batches.
  func forEachBatch(_ body: ([Row]) async throws(SQLError) -> Void) async throws(SQLError) {
    let source = store.source()
    while let batch = try await source.next() { try await body(rows(of: batch)) }
    try await body(rows(of: last))
  }

  private func rows(of batch: RowBatch) -> [Row] {
    batch.rows.map { values in
      let event = Trigger.Kind(rawValue: UInt32(values[0].integerValue ?? 0))
      return Row(
        event: event, tableID: ObjectID(rawValue: UInt32(values[1].integerValue ?? 0)),
        old: event == .insert ? nil : Array(values[3...].prefix(width)),
        new: event == .delete ? nil : Array(values.suffix(width)),
        skipped: (values[2].textValue ?? "").split(separator: " ").compactMap {
          UInt32($0).map(ObjectID.init(rawValue:))
        })
    }
  }
}
