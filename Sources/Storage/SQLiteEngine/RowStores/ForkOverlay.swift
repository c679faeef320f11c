import CSQLite
import Metadata
import SQLTypes
import SQLite
import StorageEngine
import TabletSQL

/// A fork of a tablet whose committed rows are in a `RowStore`, as one connection sees it.
///
/// The fork's table has only the rows that were changed or loaded. A second table lists the key of each row that has ever been
/// in the first. These keys hide the rows of the fork's `TableVersion`.
///
/// Confined like its connection.
final class ForkOverlay {
  /// Creates the list of keys. An empty key says that the fork has all rows, and hides the whole version.
  static let creation = "CREATE TABLE _kunlog_touched (key BLOB PRIMARY KEY) WITHOUT ROWID"

  unowned let database: SQLiteDatabase
  let tablet: TabletID
  let columns: [OverlayColumn]
  let access: TableAccess
  /// The fork's own table, with its schema.
  let table: String
  /// Whether the version no longer counts.
  private(set) var isComplete = false
  /// Set while a query runs on the loop.
  var briefRows: BriefRows?
  private let handle: ForkHandle
  private let texts: (isTouched: String, touch: String, insert: String)
  private let hasChecks: Bool
  /// The table's definition, while the connection has one without NOT NULL.
  private var strictDefinition: String?

  /// - Parameter schema: the name under which the connection has the fork.
  init(
    _ handle: ForkHandle, _ version: any TableVersion, of tablet: TabletID, in schema: String,
    _ database: SQLiteDatabase
  )
    throws(SQLiteError)
  {
    (self.handle, self.tablet, self.database, access) = (handle, tablet, database, version.access)
    let name = TabletSchema.tableName(tablet)
    table = "\(schema).\(name)"
    columns = try OverlayColumn.all(of: name, in: schema, database)
    texts = (
      "SELECT 1 FROM \(schema)._kunlog_touched WHERE key = ?1",
      "INSERT OR IGNORE INTO \(schema)._kunlog_touched VALUES (?1)",
      "INSERT INTO \(table) VALUES (\(columns.map { _ in "?" }.joined(separator: ", ")))"
    )
    hasChecks = try !database.prepare(
      "SELECT 1 FROM \(schema).sqlite_schema WHERE name = '\(name)' AND instr(sql, ' CHECK (')"
    ).all().isEmpty
    isComplete = try !database.query(texts.isTouched, [.blob([])]).isEmpty
  }

  private var name: String { TabletSchema.tableName(tablet) }

  /// Of the fork that the connection has now.
  var version: any TableVersion { handle.version! }

  /// Whether nothing has been written to the fork. Only a connection that does not write can tell.
  var isEmpty: Bool { handle.file?.changedPageCount == 0 }

  /// Whether the fork hides this row of the version.
  func hides(_ row: TabletRow) throws(SQLError) -> Bool {
    try checked { () throws(SQLiteError) in try !database.query(texts.isTouched, [.blob(access.key(of: row))]).isEmpty }
  }

  /// Returns whether the key is new in the list.
  @discardableResult
  func touch(_ row: TabletRow) throws(SQLError) -> Bool {
    try checked { () throws(SQLiteError) in try database.run(texts.touch, [.blob(access.key(of: row))]) > 0 }
  }

  /// Copies a row of the version into the fork, unless the fork hides it. Returns whether it has. Call it within `loading`.
  @discardableResult
  func load(_ row: TabletRow) throws(SQLError) -> Bool {
    guard try touch(row) else { return false }
    try checked { () throws(SQLiteError) in
      if strictDefinition == nil, zip(columns, row).contains(where: { $0.isNotNull && $1.isNull }) {
        strictDefinition = try database.query("SELECT sql FROM sqlite_schema WHERE name = '\(name)'")[0][0].textValue
        try define(as: TabletSchema.withoutNotNull(strictDefinition ?? ""))
      }
      try database.run(texts.insert, row)
    }
    return true
  }

  func load(_ search: RowSearch) throws(SQLError) {
    let cursor = version.rows(search)
    while let row = try cursor.next() { try load(row) }
  }

  /// Loads the row with the highest key, so that SQLite numbers new rows as it would in the whole table.
  func loadLastRow() throws(SQLError) {
    var search = RowSearch()
    search.isDescending = true
    let cursor = version.rows(search)
    while let row = try cursor.next(), try !load(row) {}
  }

  /// Runs a body that loads rows into the main fork. Old rows need not satisfy a NOT NULL that is just being added.
  private func loading(_ body: () throws(SQLError) -> Void) throws(SQLError) {
    let result = Result(catching: body)
    if let strict = strictDefinition.take() { try checked { () throws(SQLiteError) in try define(as: strict) } }
    try result.get()
  }

  /// Replaces the text of the table's definition (sqlite.org/lang_altertable.html, section 7).
  private func define(as text: String) throws(SQLiteError) {
    try database.execute(
      """
      PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql = \(TabletSchema.literal(.text(text))) WHERE name = '\(name)';
      PRAGMA writable_schema = RESET
      """)
  }

  /// The same as `loading` on a connection which checks constraints. Old rows need not satisfy a new CHECK either.
  func withoutChecks(_ body: () throws(SQLError) -> Void) throws(SQLError) {
    guard hasChecks else { return try loading(body) }
    try checked { () throws(SQLiteError) in try database.execute("PRAGMA ignore_check_constraints=ON") }
    defer { try? database.execute("PRAGMA ignore_check_constraints=OFF") }
    try loading(body)
  }

  /// Call it before a logged change is applied to the fork, which then has the change's old row.
  func prepare(for change: RowChange) throws(SQLError) {
    guard !isComplete else { return }
    let (old, new) = try change.wholeRows()
    if let old { try loading { () throws(SQLError) in try load(old) } }
    if let new { try touch(new) }
  }

  /// Call it before the fork's table is altered. SQLite must see all rows in order to convert them or to test a unique index.
  func prepare(for definition: TabletRedefinition) throws(SQLError) {
    guard !isComplete, !version.keepsRows(under: definition) else { return }
    try loading { () throws(SQLError) in try load(RowSearch()) }
    try checked { () throws(SQLiteError) in _ = try database.run(texts.touch, [.blob([])]) }
    isComplete = true
  }

  func checked<Value>(_ body: () throws(SQLiteError) -> Value) throws(SQLError) -> Value {
    do throws(SQLiteError) { return try body() } catch { throw error.sqlError(in: "the tablet") }
  }
}

/// A column of a fork's table.
struct OverlayColumn {
  /// Quoted.
  let name: String
  let type: String
  let collation: String
  let isNotNull: Bool

  /// Whether the value has the storage class of the column's own values.
  func isOfOwnClass(_ value: StoredValue) -> Bool {
    switch value {
    case .integer, .real: type != "TEXT" && type != "BLOB"
    case .text: type == "TEXT"
    case .blob: type == "BLOB"
    case .null: false
    }
  }

  fileprivate static func all(of table: String, in schema: String, _ database: SQLiteDatabase) throws(SQLiteError)
    -> [OverlayColumn]
  {
    try database.prepare("SELECT name, type, \"notnull\" FROM pragma_table_info('\(table)', '\(schema)') ORDER BY cid")
      .all().map {
        let name = $0[0].textValue ?? ""
        var collation: UnsafePointer<CChar>?
        sqlite3_table_column_metadata(database.pointer, schema, table, name, nil, &collation, nil, nil, nil)
        return OverlayColumn(
          name: TabletSchema.quoted(name), type: $0[1].textValue ?? "",
          collation: collation.map { String(cString: $0) } ?? "BINARY", isNotNull: $0[2] != .integer(0))
      }
  }
}

extension TabletConnection {
  /// Converts the errors of a body that uses overlays.
  func overlaying<Value>(_ body: () throws(SQLError) -> Value) throws(EngineFailure) -> Value {
    do throws(SQLError) { return try body() } catch { throw EngineFailure(error: error, tabletID: tablet) }
  }
}
