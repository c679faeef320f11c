import SQLTypes
import SQLite
import StorageEngine
import TabletSQL

/// `_kunlog_conflict`, the table in a tablet's file with the logged changes that it could not take. It exists only while
/// there are some. Use it within a transaction.
struct ConflictTable {
  /// A change of a row. A value is nil if the log does not have it.
  struct Change {
    let kind: ChangeFormat.Kind
    let old: [StoredValue?]
    let new: [StoredValue?]

    init(_ kind: ChangeFormat.Kind, old: [Range<Int>], new: [Range<Int>], in bytes: UnsafeRawBufferPointer) {
      func values(_ row: [Range<Int>]) -> [StoredValue?] { row.map { try? RowCodec.decode(Array(bytes[$0])).first } }
      self.kind = kind
      self.old = kind == .insert ? [] : values(old)
      self.new = kind == .delete ? [] : values(new)
    }
  }

  static let name = "_kunlog_conflict"
  private let connection: TabletConnection
  private var table: String { TabletSchema.quoted(TabletSchema.tableName(connection.tablet)) }

  init(_ connection: TabletConnection) { self.connection = connection }

  func count() throws(EngineFailure) -> Int {
    guard try connection.objects()[Self.name] != nil else { return 0 }
    return Int(try connection.integer("SELECT count(*) FROM \(Self.name)") ?? 0)
  }

  /// Oldest first.
  func list(skipped: Int, limit: Int) throws(EngineFailure) -> [TabletConflict] {
    guard try count() > 0 else { return [] }
    func bytes(_ value: StoredValue) -> [UInt8] { if case .blob(let bytes) = value { bytes } else { [] } }
    return try rows(
      "SELECT entry, kind, problem, own_row, other_row FROM \(Self.name) ORDER BY number LIMIT ?1 OFFSET ?2",
      [.integer(Int64(limit)), .integer(Int64(skipped))]
    ).map { row in
      TabletConflict(
        index: UInt64(clamping: row[0].integerValue ?? 0),
        kind: ChangeFormat.Kind(rawValue: UInt8(clamping: row[1].integerValue ?? 0)), problem: row[2].textValue ?? "",
        row: bytes(row[3]), otherRow: bytes(row[4]))
    }
  }

  /// Drops the oldest conflicts and returns how many are left.
  @discardableResult
  func drop(_ dropped: Int) throws(EngineFailure) -> Int {
    let present = try count()
    guard dropped < present else {
      try connection.run("DROP TABLE IF EXISTS \(Self.name)")
      return 0
    }
    try connection.integer(
      "DELETE FROM \(Self.name) WHERE number IN (SELECT number FROM \(Self.name) ORDER BY number LIMIT ?1)",
      Int64(dropped))
    return present - dropped
  }

  /// Stores a change that has failed; nil: one that cannot be read.
  func add(_ change: Change?, _ failure: EngineFailure, at index: UInt64) throws(EngineFailure) {
    var (row, otherRow): ([UInt8], [UInt8]) = ([], [])
    if let change { (row, otherRow) = try describe(change, isDuplicate: failure.error.sqlState == .uniqueViolation) }
    try connection.run(
      "CREATE TABLE IF NOT EXISTS \(Self.name) (number INTEGER PRIMARY KEY, entry, kind, problem, own_row, other_row)")
    _ = try rows(
      "INSERT INTO \(Self.name) VALUES (NULL, ?1, ?2, ?3, ?4, ?5)",
      [
        .integer(Int64(index)), .integer(Int64(change?.kind.rawValue ?? 0)), .text(Self.problem(failure)), .blob(row),
        .blob(otherRow),
      ])
  }

  private static func problem(_ failure: EngineFailure) -> String {
    switch failure.constraint {
    case .primaryKey(let columns), .unique(let columns): "another row has the same \(columns.joined(separator: ", "))"
    case .index: "another row has the same value in a unique index over expressions"
    default: failure.error.detail ?? failure.error.message
    }
  }

  /// The change's row, completed from the tablet, and the row that has its unique values.
  private func describe(_ change: Change, isDuplicate: Bool) throws(EngineFailure) -> ([UInt8], [UInt8]) {
    let columns = try connection.tableColumns()
    var row = change.kind == .insert ? change.new : change.old
    let fits = row.count == columns.names.count
    var (condition, key): (String, [StoredValue]) = ("0", [])
    if change.kind == .update {
      if fits {
        condition = columns.key.map { "\(TabletSchema.quoted(columns.names[$0])) = ?" }.joined(separator: " AND ")
        key = columns.key.map { row[$0] ?? .null }
        if let present = try rows("SELECT * FROM \(table) WHERE \(condition)", key).first { row = present }
      }
      row = zip(change.new, row).map { $0 ?? $1 }
    }
    guard fits else { return (Self.encoded(row, names: row.indices.map { "column \($0 + 1)" }), []) }
    guard isDuplicate else { return (Self.encoded(row, names: columns.names), []) }
    // SQLite does not say which row is in the way, but an upsert returns it.
    try connection.run("SAVEPOINT conflict")
    _ = try rows("DELETE FROM \(table) WHERE \(condition)", key)
    let first = TabletSchema.quoted(columns.names[0])
    // A bare column in RETURNING would get the affinity of the table's first column.
    let all = columns.names.map { "ifnull(\(TabletSchema.quoted($0)), NULL)" }.joined(separator: ", ")
    let other = try rows(
      "\(columns.insertText) ON CONFLICT DO UPDATE SET \(first) = \(first) RETURNING \(all)", row.map { $0 ?? .null })
    try connection.run("ROLLBACK TO conflict")
    try connection.run("RELEASE conflict")
    return (Self.encoded(row, names: columns.names), Self.encoded(other.first ?? [], names: columns.names))
  }

  private static func encoded(_ row: [StoredValue?], names: [String]) -> [UInt8] {
    RowCodec.encode(
      zip(names, row).flatMap { name, value -> [StoredValue] in
        guard let value, !TabletSchema.isHidden(name) else { return [] }
        return [.text(name), value]
      })
  }

  private func rows(_ sql: String, _ parameters: [StoredValue]) throws(EngineFailure) -> [[StoredValue]] {
    let database = try connection.database()
    return try connection.checked { () throws(SQLiteError) in try database.prepare(sql).all(parameters) }
  }
}
