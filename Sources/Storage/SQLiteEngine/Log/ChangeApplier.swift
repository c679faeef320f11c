import Metadata
import SQLTypes
import SQLite
import StorageEngine
import TabletSQL

/// Applies recorded changes to a tablet, which must contain what it contained where they were recorded.
struct ChangeApplier {
  private let connection: TabletConnection
  private let tablet: TabletID
  private let present: Table
  private let allowsAddedColumns: Bool
  private var columns: TabletColumns { present.columns }
  private var table: String { TabletSchema.quoted(TabletSchema.tableName(tablet)) }
  /// Of the definitions among the changes so far.
  var effect: SchemaEffect { present.effect }

  /// What a definition among the changes replaces.
  private final class Table {
    var columns: TabletColumns
    var effect = SchemaEffect.keepsRows
    /// Memory for the places of a change's values.
    var rows: (old: [Range<Int>], new: [Range<Int>]) = ([], [])
    /// Most updates change the same columns as the one before.
    var lastUpdate: (columns: [Int], text: String) = ([], "")
    init(_ columns: TabletColumns) { self.columns = columns }
  }

  /// Call it within a transaction of the connection.
  ///
  /// - Parameter allowsAddedColumns: the changes may be older than the table's last columns.
  init(_ connection: TabletConnection, allowsAddedColumns: Bool = false) throws(EngineFailure) {
    (self.connection, self.allowsAddedColumns) = (connection, allowsAddedColumns)
    tablet = connection.tablet
    present = Table(try connection.tableColumns())
  }

  /// The transaction has altered the table here.
  private func redefine(_ place: Int) throws(EngineFailure) {
    guard connection.definitions.indices.contains(place) else { throw mismatch("a definition is missing") }
    present.effect = max(present.effect, try connection.redefine(as: connection.definitions[place]))
    (present.columns, present.lastUpdate) = (try connection.tableColumns(), ([], ""))
  }

  /// Applies a changeset. Throws at the first change that the tablet cannot take.
  func apply(_ changeset: LargeBytes) throws(EngineFailure) {
    try apply(changeset) { (failure, _) throws(EngineFailure) in throw failure }
  }

  /// Applies the changeset of a log entry, and stores the changes that the tablet cannot take. Throws only if the
  /// machine or the file fails.
  ///
  /// - Returns: how many it has stored.
  func apply(_ changeset: LargeBytes, at index: UInt64) throws(EngineFailure) -> Int {
    var count = 0
    try apply(changeset) { (failure, change) throws(EngineFailure) in
      guard failure.isRefusal, connection.isInTransaction else { throw failure }
      try ConflictTable(connection).add(change, failure, at: index)
      count += 1
    }
    return count
  }

  /// Is told why a change has failed. The change is nil if the rest of the changeset cannot be read.
  private typealias FailureHandler = (EngineFailure, ConflictTable.Change?) throws(EngineFailure) -> Void

  private func apply(_ changeset: LargeBytes, onFailure: FailureHandler) throws(EngineFailure) {
    for piece in try changeset.pieces() {
      let unread = try piece.loaded().withUnsafeBytes { bytes in
        Result { () throws(EngineFailure) in try apply(bytes, onFailure) }
      }.get()
      if let unread { return try onFailure(unread, nil) }
    }
  }

  /// - Returns: why it has ended early.
  private func apply(
    _ bytes: UnsafeRawBufferPointer, _ onFailure: FailureHandler
  ) throws(EngineFailure) -> EngineFailure? {
    do {
      var reader = try ChangeReader(bytes)
      var (old, new) = exchange(&present.rows, with: ([], []))
      defer { present.rows = (old, new) }
      var inserts = 0
      while let kind = try reader.nextKind() {
        inserts = kind == .insert ? inserts + 1 : 0
        guard kind != .definition else {
          let place = try reader.nextDefinition()
          do throws(EngineFailure) { try redefine(place) } catch { return error }
          continue
        }
        if kind != .insert { try reader.nextRow(into: &old) }
        if kind != .delete { try reader.nextRow(into: &new) }
        do throws(EngineFailure) {
          guard reader.columnCount == columns.names.count || isOlder(reader.columnCount) else {
            throw mismatch("the table has other columns")
          }
          if let overlay = connection.overlays?.main {
            try connection.overlaying { () throws(SQLError) in
              try overlay.prepare(for: RowChange(kind, old: old, new: new, in: bytes))
            }
          }
          switch kind {
          case .insert: try insert(new, bytes)
          case .delete: try delete(old, bytes)
          default: try update(old, new, bytes)
          }
        } catch {
          try onFailure(error, ConflictTable.Change(kind, old: old, new: new, in: bytes))
        }
        // After so many inserts in a row, more are likely.
        guard inserts == BulkInsert.rowCount, reader.columnCount == columns.names.count, connection.overlays == nil
        else { continue }
        let bulk = columns.texts.bulk ?? BulkInsert(columns)
        (columns.texts.bulk, inserts) = (bulk, 0)
        while let end = try bulk?.run(bytes, at: reader.offset, on: connection) {
          reader.skip(to: end)
        }
      }
      return nil
    } catch let failure as EngineFailure {
      throw failure
    } catch {
      return mismatch("the changes are damaged: \(error)")
    }
  }

  private func isOlder(_ columnCount: Int) -> Bool {
    allowsAddedColumns && columnCount < columns.names.count && columns.key.allSatisfy { $0 < columnCount }
  }

  private func insert(_ row: [Range<Int>], _ bytes: UnsafeRawBufferPointer) throws(EngineFailure) {
    let statement = try connection.prepare(
      isOlder(row.count) ? TabletColumns.insertText(tablet, columns.names[..<row.count]) : columns.insertText)
    defer { statement.release() }
    for (place, range) in row.enumerated() { try bind(statement, place + 1, range, bytes) }
    try finish(statement)
  }

  private func delete(_ row: [Range<Int>], _ bytes: UnsafeRawBufferPointer) throws(EngineFailure) {
    let text = columns.texts.delete ?? "DELETE FROM \(table) WHERE \(keyCondition(from: 1))"
    columns.texts.delete = text
    let statement = try connection.prepare(text)
    defer { statement.release() }
    for (place, column) in columns.key.enumerated() { try bind(statement, place + 1, row[column], bytes) }
    try finish(statement)
  }

  private func update(
    _ old: [Range<Int>], _ new: [Range<Int>], _ bytes: UnsafeRawBufferPointer
  ) throws(EngineFailure) {
    func isChanged(_ column: Int) -> Bool { bytes[new[column].lowerBound] != ChangeFormat.unchangedTag }
    var changed = present.lastUpdate.columns
    if changed.isEmpty || changed.count != new.indices.count(where: isChanged)
      || !changed.allSatisfy({ $0 < new.count && isChanged($0) })
    {
      changed = new.indices.filter(isChanged)
      present.lastUpdate = (changed, updateText(changed))
    }
    let statement = try connection.prepare(present.lastUpdate.text)
    defer { statement.release() }
    for (place, column) in changed.enumerated() { try bind(statement, place + 1, new[column], bytes) }
    for (place, column) in columns.key.enumerated() {
      try bind(statement, changed.count + place + 1, old[column], bytes)
    }
    try finish(statement)
  }

  private func updateText(_ changed: [Int]) -> String {
    if let text = columns.texts.updates[changed] { return text }
    let assignments = changed.enumerated().map { "\(TabletSchema.quoted(columns.names[$1])) = ?\($0 + 1)" }
    let text =
      "UPDATE \(table) SET \(assignments.joined(separator: ", ")) WHERE \(keyCondition(from: changed.count + 1))"
    if columns.texts.updates.count >= 256 { columns.texts.updates = [:] }
    columns.texts.updates[changed] = text
    return text
  }

  private func keyCondition(from first: Int) -> String {
    columns.key.enumerated().map { "\(TabletSchema.quoted(columns.names[$1])) = ?\(first + $0)" }
      .joined(separator: " AND ")
  }

  private func bind(
    _ statement: SQLiteStatement, _ parameter: Int, _ range: Range<Int>, _ bytes: UnsafeRawBufferPointer
  ) throws(EngineFailure) {
    guard statement.bind(bytes, at: range.lowerBound, to: parameter) != nil else {
      throw mismatch("a value is damaged")
    }
  }

  private func finish(_ statement: SQLiteStatement) throws(EngineFailure) {
    _ = try connection.checked { () throws(SQLiteError) in try statement.step() }
    guard connection.changes == 1 else { throw mismatch("the row does not exist") }
  }

  private func mismatch(_ problem: String) -> EngineFailure {
    EngineFailure(
      error: SQLError(.internalError, "recorded changes do not fit tablet \(tablet)", detail: problem), tabletID: tablet
    )
  }
}
