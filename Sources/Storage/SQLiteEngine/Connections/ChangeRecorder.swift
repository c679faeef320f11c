import CSQLite
import Glibc
import SQLTypes
import SQLite
import StorageEngine
import TabletSQL

/// Records the row changes of a connection. Temporary triggers on the tablet's table pass it each row's values.
///
/// SQLite's preupdate hook would be a little faster, but in version 3.40 its old values are wrong: NULL for a column
/// that was added with a default, and a double for an integer key behind a REAL column.
///
/// Confined like its connection: one worker's job at a time.
final class ChangeRecorder {
  /// Changes in `ChangeFormat`.
  private struct Buffer {
    var spilled = LargeBytes()
    var tail: [UInt8]

    var count: Int { spilled.count + tail.count }

    /// Then it keeps its memory for the next statement.
    private var isSmall: Bool { tail.capacity <= 4096 && spilled.isEmpty }

    mutating func reset(_ header: [UInt8]) {
      if isSmall { return tail.removeLast(tail.count - header.count) }
      spilled = LargeBytes()
      tail.removeAll(keepingCapacity: tail.capacity <= 1 << 16)
      tail += header
    }

    /// Empty if there are no changes.
    mutating func take(_ header: [UInt8]) -> LargeBytes {
      guard count > header.count else { return LargeBytes() }
      if isSmall {
        defer { tail.removeLast(tail.count - header.count) }
        return LargeBytes(tail.withUnsafeBufferPointer { Array($0) })
      }
      defer { self = Buffer(tail: header) }
      spilled.append(LargeBytes(tail))
      return spilled
    }

    mutating func truncate(to length: Int) {
      guard length < spilled.count else { return tail.removeLast(count - length) }
      spilled.truncate(to: length)
      tail = []
    }

    mutating func spillIfLarge(to store: SpillStore) throws(SQLError) {
      guard tail.count > store.thresholdBytes else { return }
      spilled.append(try LargeBytes(tail).spilled(to: store))
      tail.removeAll(keepingCapacity: true)
    }
  }

  let columnCount: Int
  private let isKey: [Bool]
  /// If one column of a group changes, the old values of all are recorded.
  private let columnGroups: [[Int]]
  /// The columns that belong to no key or unique index.
  private let plainColumns: [Int]
  private var changes: Buffer
  /// Rows that updates left unchanged. They are locked like changed rows but not logged.
  private var unchangedRows: Buffer
  private let header: [UInt8]
  private let spill: SpillStore?
  /// Why changes could not be kept. The statement is interrupted then.
  private(set) var failure: SQLError?
  /// Of the changes since `reset`.
  private(set) var footprint = WriteFootprint()
  var isEnabled = true
  /// Set while a statement runs that locks rows.
  var notesUnchangedRows = false
  /// Whether an update that leaves a row as it was is logged, as a change of one column to its own value. Snapshots
  /// then conflict with it.
  var logsUnchangedRows = false
  /// Whether updates are logged with all old values.
  var logsWholeRows = false
  /// See `ShardFragment`. If one of them changes, the old values of all are recorded, for `ChangeReport`.
  var indexedColumns: [Int] = []
  var reportsChanges = false
  /// The rows that an INSERT has been given, as inserts in `ChangeFormat`; nil: they are not noted.
  var proposedRows: [UInt8]?

  /// Rows since `startCounting`.
  private var counts: (all: UInt64, changed: UInt64, unchanged: UInt64) = (0, 0, 0)
  /// The values of the change that a trigger is passing: the old row, then the new one.
  private var values: [UInt8] = []
  private var places: [Range<Int>] = []
  /// For each of an update's `places`: whether the value is recorded.
  private var isRecorded: [Bool]

  init(columnCount: Int, keyColumns: [Int], columnGroups: [[Int]], plainColumns: [Int], spill: SpillStore?) {
    header = ChangeFormat.header(columnCount: columnCount)
    (changes, unchangedRows) = (Buffer(tail: header), Buffer(tail: header))
    self.spill = spill
    self.columnCount = columnCount
    (self.columnGroups, self.plainColumns) = (columnGroups, plainColumns)
    isKey = (0..<columnCount).map { keyColumns.contains($0) }
    isRecorded = Array(repeating: false, count: 2 * columnCount)
  }

  /// The present length of the changes, for `truncate` when a statement is undone.
  var mark: Int { changes.count }

  func truncate(to mark: Int) { changes.truncate(to: mark) }

  func noteProposedRows() { proposedRows = header }

  func startCounting() { counts = (0, 0, 0) }

  func affectedRows(_ counting: RowCounting) -> UInt64 {
    let others = counts.all - counts.changed - counts.unchanged
    return others + counts.changed * UInt64(counting.changed) + counts.unchanged * UInt64(counting.unchanged)
  }

  func reset() {
    (failure, footprint, proposedRows) = (nil, WriteFootprint(), nil)
    indexedColumns = []
    if values.capacity > 1 << 16 { values = [] }
    unchangedRows.reset(header)
    changes.reset(header)
  }

  /// Forgets what a statement has done that is about to run again.
  func restart() {
    let notesProposals = proposedRows != nil
    reset()
    if notesProposals { noteProposedRows() }
  }

  /// Takes the changes; empty if there are none.
  func takeChangeset() -> LargeBytes { changes.take(header) }

  /// Takes the rows that updates left unchanged; empty if there are none.
  func takeUnchangedRows() -> LargeBytes { unchangedRows.take(header) }

  // MARK: Triggers

  private static let function = "_kunlog_record"
  /// Values in one call. SQLite allows 127 arguments.
  private static let valuesPerCall = 120
  /// In place of a kind of change: a row that is about to be inserted. Without further arguments: whether those are noted.
  private static let proposal: UInt8 = 0

  /// The statements that create the triggers for a table with these columns.
  static func triggers(on table: String, columns: [String]) -> [String] {
    func trigger(_ event: String, _ kind: UInt8, _ rows: [String], when condition: String = "") -> String {
      let values = rows.flatMap { row in columns.map { "\(row).\(TabletSchema.quoted($0))" } }
      let calls = stride(from: 0, to: values.count, by: valuesPerCall).map { first in
        let list = values[first...].prefix(valuesPerCall).joined(separator: ", ")
        return "SELECT \(function)(\(kind), \(first), \(list));"
      }
      return "CREATE TEMP TRIGGER \(function)_\(kind) \(event) ON main.\(TabletSchema.quoted(table)) \(condition) "
        + "BEGIN \(calls.joined(separator: " ")) END"
    }
    return [
      trigger("AFTER INSERT", ChangeFormat.Kind.insert.rawValue, ["NEW"]),
      trigger("AFTER UPDATE", ChangeFormat.Kind.update.rawValue, ["OLD", "NEW"]),
      trigger("AFTER DELETE", ChangeFormat.Kind.delete.rawValue, ["OLD"]),
      trigger("BEFORE INSERT", proposal, ["NEW"], when: "WHEN \(function)(\(proposal))"),
    ]
  }

  /// Registers the function that the triggers call; false: out of memory. The recorder must outlive the connection.
  func attach(to handle: OpaquePointer) -> Bool {
    sqlite3_create_function_v2(
      handle, Self.function, -1, SQLITE_UTF8, Unmanaged.passUnretained(self).toOpaque(),
      { context, count, arguments in
        Unmanaged<ChangeRecorder>.fromOpaque(sqlite3_user_data(context)).takeUnretainedValue()
          .take(UnsafeBufferPointer(start: arguments, count: Int(count)), context)
      }, nil, nil, nil) == SQLITE_OK
  }

  /// - Parameter arguments: the kind of change, how many of its values have come before, and the next values.
  private func take(_ arguments: UnsafeBufferPointer<OpaquePointer?>, _ context: OpaquePointer?) {
    guard isEnabled else { return }
    guard arguments.count > 1 else { return sqlite3_result_int(context, proposedRows == nil ? 0 : 1) }
    let kind = ChangeFormat.Kind(rawValue: UInt8(sqlite3_value_int(arguments[0])))
    guard failure == nil else { return }
    if sqlite3_value_int(arguments[1]) == 0 {
      values.removeAll(keepingCapacity: true)
      places.removeAll(keepingCapacity: true)
    }
    for argument in arguments.dropFirst(2) {
      let start = values.count
      EncodedValue.append(argument!, to: &values)
      places.append(start..<values.count)
    }
    guard places.count == (kind == .update ? 2 : 1) * columnCount else { return }
    guard let kind else {
      proposedRows?.append(ChangeFormat.Kind.insert.rawValue)
      proposedRows?.append(contentsOf: values)
      return
    }
    guard indexedColumns.isEmpty || reportsChanges || kind == .update && keepsIndexedColumns else {
      return sqlite3_result_error(context, "the write does not maintain the table's global indexes", -1)
    }
    // Only what can be read and moved is stored.
    if kind != .delete, case let size = values.count - places[places.count - columnCount].lowerBound,
      size > MemoryBudget.maximumRowBytes
    {
      return fail(.rowTooLarge(bytes: size), context)
    }
    counts.all += 1
    if kind == .update {
      recordUpdate()
    } else {
      changes.tail.append(kind.rawValue)
      changes.tail += values
      if kind == .insert { footprint.inserts = true } else { footprint.deletes = true }
    }
    guard let spill else { return }
    do throws(SQLError) {
      try changes.spillIfLarge(to: spill)
      try unchangedRows.spillIfLarge(to: spill)
    } catch {
      fail(error, context)
    }
  }

  private func fail(_ error: SQLError, _ context: OpaquePointer?) {
    failure = error
    sqlite3_interrupt(sqlite3_context_db_handle(context))
  }

  private var keepsIndexedColumns: Bool {
    indexedColumns.allSatisfy { values[places[$0]] == values[places[columnCount + $0]] }
  }

  private func recordUpdate() {
    var (isChanged, changesKey) = (false, false)
    for column in 0..<columnCount {
      let (old, new) = (places[column], places[columnCount + column])
      let differs =
        old.count != new.count
        || values.withUnsafeBytes {
          memcmp($0.baseAddress! + old.lowerBound, $0.baseAddress! + new.lowerBound, old.count) != 0
        }
      isRecorded[column] = differs || isKey[column]
      isRecorded[columnCount + column] = differs
      guard differs else { continue }
      (isChanged, changesKey) = (true, changesKey || isKey[column])
      footprint.updatedColumns.insert(column)
    }
    if isChanged {
      counts.changed += 1
      for group in columnGroups where group.contains(where: { isRecorded[columnCount + $0] }) {
        for column in group { isRecorded[column] = true }
      }
      if !keepsIndexedColumns { for column in indexedColumns { isRecorded[column] = true } }
    } else {
      counts.unchanged += 1
      guard logsUnchangedRows, let column = plainColumns.min(by: { places[$0].count < places[$1].count }) else {
        if notesUnchangedRows { appendUpdate(withWholeRow: false, to: &unchangedRows.tail) }
        return
      }
      isRecorded[column] = true
      isRecorded[columnCount + column] = true
    }
    // With a new key, a split may have to put the whole row into another tablet.
    appendUpdate(withWholeRow: changesKey || logsWholeRows, to: &changes.tail)
  }

  /// Appends the update in `values`.
  ///
  /// - Parameter withWholeRow: with all old values.
  private func appendUpdate(withWholeRow: Bool, to changes: inout [UInt8]) {
    changes.append(ChangeFormat.Kind.update.rawValue)
    for place in places.indices {
      if isRecorded[place] || withWholeRow && place < columnCount {
        values.withUnsafeBufferPointer { changes += UnsafeBufferPointer(rebasing: $0[places[place]]) }
      } else {
        changes.append(ChangeFormat.unchangedTag)
      }
    }
  }
}
