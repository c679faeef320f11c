import Metadata
import SQLTypes

/// The import's own table in the database that it writes. It changes in one transaction with the rows, so each change is
/// applied once, also if an earlier manager still runs.
struct Bookmark {
  let database: any Database
  let name: String
  private let layout: BookmarkLayout

  init(_ plan: ImportPlan, in database: any Database) {
    self.database = database
    layout = database.address.adapter.bookmarkLayout(plan)
    name = layout.name
  }

  /// The definitions of the tables, as a number.
  static func digest(_ table: ImportedTable) -> UInt64 {
    let text =
      ([table.schema, table.name, "\(table.key)"] + table.columns.flatMap { [$0.name, $0.type, $0.characterSet] })
      .joined(separator: "\0")
    return text.utf8.fnvHash
  }

  func create() throws {
    if let schema = layout.schema { try database.run("CREATE SCHEMA IF NOT EXISTS \(schema)") }
    let text = layout.textType
    try database.run("CREATE TABLE IF NOT EXISTS \(name) (id int PRIMARY KEY, place \(text), digests \(text))")
  }

  func exists() throws -> Bool { try database.texts(layout.listing).contains { $0[0] == name } }

  func start(at position: LogPosition, _ tables: [ImportedTable]) throws {
    try create()
    try database.run("DELETE FROM \(name)")
    let digests = tables.flatMap(\.leaves).map { "\(Self.digest($0))" }.joined(separator: " ")
    try database.run("INSERT INTO \(name) VALUES (1, '\(position.text)', '\(digests)')")
  }

  /// Throws if the source's tables are others than at the start.
  func position(of tables: [ImportedTable]) throws -> LogPosition {
    guard let row = try database.texts("SELECT place, digests FROM \(name) WHERE id = 1").first,
      let position = LogPosition(text: row[0])
    else { throw ImportFailure("the table \(name) has lost the import's position", .copyAgain) }
    // On the way back, `ReturnedTables` follows DDL.
    if database.address.isSource { return position }
    let tables = tables.flatMap(\.leaves)
    let digests = Set(row[1].split(separator: " ").compactMap { UInt64($0) })
    if let changed = tables.first(where: { !digests.contains(Self.digest($0)) }) {
      throw ImportFailure(
        "\(changed.text) was created or altered at the source, which an import cannot follow", .copyAgain)
    }
    guard digests.count == tables.count else {
      throw ImportFailure("a table was dropped at the source", .copyAgain).caused(by: .missingObject)
    }
    return position
  }

  func move(from old: LogPosition, to new: LogPosition) throws {
    guard
      try database.run("UPDATE \(name) SET place = '\(new.text)' WHERE id = 1 AND place = '\(old.text)'")
        .count == 1
    else {
      throw ImportFailure("another manager has applied these changes", .retry)
    }
  }

  /// Records that the tables exist, with a digest of the source's definitions. `start` removes the record.
  func markCopy(_ mark: String) throws { try database.run("INSERT INTO \(name) VALUES (0, '', '\(mark)')") }

  func copyMark() throws -> String { try database.text("SELECT digests FROM \(name) WHERE id = 0") }

  /// Writes a row that the feed of this database's log passes on as `FeedItem.marker`.
  func write(marker: String) throws {
    if try !exists() { try create() }
    try database.run("DELETE FROM \(name) WHERE id = 2")
    try database.run("INSERT INTO \(name) VALUES (2, '\(marker)', '')")
  }

  /// nil for the table's other rows.
  static func marker(in row: [Field]) -> FeedItem? {
    row.count > 1 && row[0] == [UInt8(ascii: "2")] ? .marker(String(decoding: row[1] ?? [], as: UTF8.self)) : nil
  }

  func has(marker: String) throws -> Bool {
    try exists() && database.text("SELECT place FROM \(name) WHERE id = 2") == marker
  }

  /// Whether the source's `StagedStop` may be incomplete.
  func hasStagedStop() throws -> Bool { try exists() && !database.texts("SELECT 1 FROM \(name) WHERE id = 3").isEmpty }

  func set(hasStagedStop: Bool) throws {
    try database.run("DELETE FROM \(name) WHERE id = 3")
    if hasStagedStop { try database.run("INSERT INTO \(name) VALUES (3, '', '')") }
  }

  /// The digests of the tables that the import has to resync on its own.
  func staleTables() throws -> [UInt64] {
    try database.text("SELECT digests FROM \(name) WHERE id = 4").split(separator: " ").compactMap { UInt64($0) }
  }

  /// Ends the open transaction, and returns the failure after which the next run resyncs the tables.
  func markStale(_ tables: [ImportedTable], because reason: String) throws -> ImportFailure {
    try database.run("ROLLBACK")
    let digests = try (staleTables() + tables.map(Self.digest)).map { "\($0)" }.joined(separator: " ")
    if try database.run("UPDATE \(name) SET digests = '\(digests)' WHERE id = 4").count == 0 {
      try database.run("INSERT INTO \(name) VALUES (4, '', '\(digests)')")
    }
    return ImportFailure("copying \(Proof.list(tables.map(\.text))) again, because \(reason)", .retry)
  }

  func clearStaleTables() throws { try database.run("DELETE FROM \(name) WHERE id = 4") }

  func drop() throws { try database.run("DROP TABLE IF EXISTS \(name)") }
}
