import SQLTypes
import CSQLite
import SQLite
import StorageEngine

/// Records the row changes of a connection through SQLite's preupdate hook.
///
/// Confined like its connection: one worker's job at a time.
final class ChangeRecorder {
  private var columnCount: Int
  private var isKey: [Bool]
  /// If one column of a group changes, the old values of all are recorded.
  private var columnGroups: [[Int]]
  /// The changes so far, in `ChangeFormat`.
  private(set) var bytes: [UInt8]
  /// Rows that updates left unchanged, in `ChangeFormat`. They are locked like changed rows but not logged.
  private var unchangedRows: [UInt8]
  private var header: [UInt8]
  /// Where the changes give the table another definition, and that definition's place.
  private var definitions: [(mark: Int, place: Int)] = []
  /// Most bytes of changes. A statement that exceeds it is interrupted.
  let maximumBytes: Int
  /// Whether a statement was interrupted because of `maximumBytes`.
  private(set) var isFull = false
  /// Only changes of this table are recorded, not those of `_kunlog_tablet`.
  private let tableName: [CChar]
  var isEnabled = true
  /// Set while a statement runs that locks rows.
  var notesUnchangedRows = false

  /// Rows since `startCounting`.
  private var counts: (all: UInt64, changed: UInt64, unchanged: UInt64) = (0, 0, 0)
  // Scratch for updates.
  private var oldRow: [UInt8] = []
  private var newRow: [UInt8] = []
  private var oldPlaces: [Range<Int>] = []
  private var newPlaces: [Range<Int>] = []

  init(tableName: String, columnCount: Int, keyColumns: [Int], columnGroups: [[Int]], maximumBytes: Int) {
    header = ChangeFormat.header(columnCount: columnCount)
    bytes = header
    unchangedRows = header
    self.maximumBytes = maximumBytes
    self.tableName = Array(tableName.utf8CString)
    self.columnCount = columnCount
    self.columnGroups = columnGroups
    isKey = (0..<columnCount).map { keyColumns.contains($0) }
  }

  /// The present length of the changes, for `truncate` when a statement is undone.
  var mark: Int { bytes.count }

  /// Whether something was changed.
  var hasChanges: Bool { bytes.count > header.count }

  /// The place of the table's definition; nil: the transaction has not changed it.
  var definition: Int? { definitions.last?.place }

  func truncate(to mark: Int) {
    bytes.removeLast(bytes.count - mark)
    while let last = definitions.last, last.mark >= mark { definitions.removeLast() }
  }

  func startCounting() { counts = (0, 0, 0) }

  func affectedRows(_ counting: RowCounting) -> UInt64 {
    let others = counts.all - counts.changed - counts.unchanged
    return others + counts.changed * UInt64(counting.changed) + counts.unchanged * UInt64(counting.unchanged)
  }

  func reset() {
    isFull = false
    unchangedRows = header
    definitions = []
    bytes.removeAll(keepingCapacity: bytes.capacity <= 1 << 16)
    bytes += header
  }

  /// The table has other columns from now on.
  func setColumns(count: Int, key: [Int]) {
    columnCount = count
    isKey = (0..<count).map { key.contains($0) }
    // The transaction has locked the whole tablet.
    columnGroups = []
    header = ChangeFormat.header(columnCount: count)
    if unchangedRows.count <= header.count { unchangedRows = header }
  }

  /// Notes that the table has the definition at this place from now on.
  func addDefinition(_ place: Int) {
    definitions.append((bytes.count, place))
    bytes += ChangeFormat.definition(at: place, columnCount: columnCount)
  }

  /// Adds changes that were recorded before, without their header.
  func add(_ changes: ArraySlice<UInt8>) { bytes += changes }

  /// Adds all that a transaction has changed before.
  func restore(_ overlay: TabletOverlay) {
    bytes = overlay.changes
    definitions = overlay.definitions
  }

  /// Takes the changes; empty if there are none.
  func takeChangeset() -> [UInt8] {
    guard hasChanges else { return [] }
    defer {
      bytes = header
      definitions = []
    }
    return bytes
  }

  /// Takes the changes as an overlay.
  func takeOverlay(_ savepoints: [(number: UInt32, mark: Int)]) -> TabletOverlay {
    let given = definitions
    return TabletOverlay(changes: takeChangeset(), savepoints: savepoints, definitions: given)
  }

  /// Takes the rows that updates left unchanged; empty if there are none.
  func takeUnchangedRows() -> [UInt8] {
    guard unchangedRows.count > header.count else { return [] }
    defer { unchangedRows = header }
    return unchangedRows
  }

  /// Installs the hook. The recorder must outlive the connection.
  func attach(to handle: OpaquePointer) {
    sqlite3_preupdate_hook(
      handle,
      { context, handle, operation, database, table, _, _ in
        Unmanaged<ChangeRecorder>.fromOpaque(context!).takeUnretainedValue()
          .record(handle!, operation, database!, table!)
      }, Unmanaged.passUnretained(self).toOpaque())
  }

  private func record(
    _ handle: OpaquePointer, _ operation: Int32, _ database: UnsafePointer<CChar>, _ table: UnsafePointer<CChar>
  ) {
    guard isEnabled, isTabletTable(table) else { return }
    guard bytes.count <= maximumBytes else {
      isFull = true
      sqlite3_interrupt(handle)
      return
    }
    counts.all += 1
    switch operation {
    case SQLITE_INSERT:
      bytes.append(ChangeFormat.Kind.insert.rawValue)
      for column in 0..<columnCount { append(handle, Int32(column), isNew: true, to: &bytes) }
    case SQLITE_DELETE:
      bytes.append(ChangeFormat.Kind.delete.rawValue)
      for column in 0..<columnCount { append(handle, Int32(column), isNew: false, to: &bytes) }
    default:
      recordUpdate(handle)
    }
  }

  private func isTabletTable(_ table: UnsafePointer<CChar>) -> Bool {
    for (place, character) in tableName.enumerated() where table[place] != character { return false }
    return true
  }

  private func recordUpdate(_ handle: OpaquePointer) {
    gather(handle, isNew: false, into: &oldRow, &oldPlaces)
    gather(handle, isNew: true, into: &newRow, &newPlaces)
    let isChanged = (0..<columnCount).map { column in
      !oldRow[oldPlaces[column]].elementsEqual(newRow[newPlaces[column]])
    }
    guard isChanged.contains(true) else {
      counts.unchanged += 1
      if notesUnchangedRows { noteUnchangedRow() }
      return
    }
    counts.changed += 1
    var isNeeded = isKey
    for group in columnGroups where group.contains(where: { isChanged[$0] }) {
      for column in group { isNeeded[column] = true }
    }
    bytes.append(ChangeFormat.Kind.update.rawValue)
    for column in 0..<columnCount {
      if isChanged[column] || isNeeded[column] {
        bytes.append(contentsOf: oldRow[oldPlaces[column]])
      } else {
        bytes.append(ChangeFormat.unchangedTag)
      }
    }
    for column in 0..<columnCount {
      if isChanged[column] {
        bytes.append(contentsOf: newRow[newPlaces[column]])
      } else {
        bytes.append(ChangeFormat.unchangedTag)
      }
    }
  }

  /// Records the row in `oldRow`.
  private func noteUnchangedRow() {
    unchangedRows.append(ChangeFormat.Kind.update.rawValue)
    for column in 0..<columnCount {
      if isKey[column] {
        unchangedRows.append(contentsOf: oldRow[oldPlaces[column]])
      } else {
        unchangedRows.append(ChangeFormat.unchangedTag)
      }
    }
    unchangedRows.append(contentsOf: repeatElement(ChangeFormat.unchangedTag, count: columnCount))
  }

  private func gather(
    _ handle: OpaquePointer, isNew: Bool, into row: inout [UInt8], _ places: inout [Range<Int>]
  ) {
    row.removeAll(keepingCapacity: true)
    places.removeAll(keepingCapacity: true)
    for column in 0..<columnCount {
      let start = row.count
      append(handle, Int32(column), isNew: isNew, to: &row)
      places.append(start..<row.count)
    }
  }

  private func append(_ handle: OpaquePointer, _ column: Int32, isNew: Bool, to row: inout [UInt8]) {
    var value: OpaquePointer?
    let result =
      isNew ? sqlite3_preupdate_new(handle, column, &value) : sqlite3_preupdate_old(handle, column, &value)
    guard result == SQLITE_OK, let value else {
      // Out of memory. The statement itself fails for the same reason.
      row.append(0)
      return
    }
    EncodedValue.append(value, to: &row)
  }
}
