import Metadata
import MySQLClient
import MySQLTables
import SQLTypes
import StorageEngine
import StorageNode

/// `_kunlog.tablets`, which says which InnoDB table holds each tablet.
///
/// MySQL commits DDL by itself. So the coming state of a tablet is written first, as its next row. The DDL puts the same entry
/// into the table's comment. After a failure, the comment shows which of the two rows is true.
struct TableCatalog {
  static let creation = """
    CREATE TABLE IF NOT EXISTS _kunlog.tablets (
      tablet BIGINT UNSIGNED, is_next BOOLEAN, database_name VARBINARY(256) NOT NULL, table_name VARBINARY(256) NOT NULL,
      defined_at BIGINT UNSIGNED NOT NULL, applied_at BIGINT UNSIGNED NOT NULL, definition LONGBLOB NOT NULL, refusal BLOB,
      PRIMARY KEY (tablet, is_next)) ENGINE = InnoDB;
    CREATE TABLE IF NOT EXISTS _kunlog.abandoned (
      tablet BIGINT UNSIGNED, defined_at BIGINT UNSIGNED, database_name VARBINARY(256), table_name VARBINARY(256),
      PRIMARY KEY (tablet, defined_at, table_name, database_name)) ENGINE = InnoDB
    """

  let connection: MySQLConnection

  static func comment(of tablet: TabletID, definedAt index: UInt64) -> String {
    "Kunlog tablet \(tablet), entry \(index)"
  }

  /// Runs DDL that gives the table this description.
  func change(to next: StoredTable.Description, by statements: String) throws(MySQLFailure) {
    try write(next, isNext: true)
    do throws(MySQLFailure) { try connection.run(statements) } catch {
      try forgetNext(of: next.tablet.id)
      throw error
    }
    try confirmNext(of: next.tablet.id)
  }

  /// Records a change that needs no DDL.
  func write(_ description: StoredTable.Description, isNext: Bool = false) throws(MySQLFailure) {
    let tablet = description.tablet
    let creation = TabletChange.create(
      tablet.id, tablet.definition.table, indexes: tablet.definition.indexes, generation: tablet.generation)
    guard let definition = try? creation.encoded() else {
      throw MySQLFailure(number: 0, sqlState: "HY000", message: "the definition is too large", isConnectionLost: false)
    }
    var sql = Array("REPLACE INTO _kunlog.tablets VALUES (\(tablet.id), \(isNext), ".utf8)
    for name in [description.place?.database, description.place?.name] {
      sql.append(hexadecimal: (name ?? "").utf8)
      sql.append(sql: ", ")
    }
    sql.append(sql: "\(description.definedAt), \(tablet.appliedIndex), ")
    sql.append(hexadecimal: definition)
    sql.append(sql: ", ")
    if let refusal = tablet.refusal {
      sql.append(hexadecimal: refusal.utf8.prefix(4096))
    } else {
      sql.append(sql: "NULL")
    }
    sql.append(sql: ")")
    try connection.run(sql)
  }

  /// A statement that changes one row.
  static func noting(applied index: UInt64, of tablet: TabletID) -> String {
    "UPDATE _kunlog.tablets SET applied_at = \(index) WHERE tablet = \(tablet) AND is_next = FALSE"
  }

  private func confirmNext(of tablet: TabletID) throws(MySQLFailure) {
    try connection.run(
      """
      BEGIN; DELETE FROM _kunlog.tablets WHERE tablet = \(tablet) AND is_next = FALSE;
      UPDATE _kunlog.tablets SET is_next = FALSE WHERE tablet = \(tablet); COMMIT
      """)
  }

  private func forgetNext(of tablet: TabletID) throws(MySQLFailure) {
    try connection.run("DELETE FROM _kunlog.tablets WHERE tablet = \(tablet) AND is_next = TRUE")
  }

  // MARK: Dropping

  /// The table of a tablet that is gone. DROP TABLE waits for all transactions that have read it, so the log must not run that.
  struct Abandoned {
    let tablet: TabletID
    let definedAt: UInt64
    let place: TablePlace
  }

  func abandon(_ tablet: TabletID) throws(MySQLFailure) {
    try connection.run(
      """
      BEGIN; REPLACE INTO _kunlog.abandoned
      SELECT tablet, defined_at, database_name, table_name FROM _kunlog.tablets WHERE tablet = \(tablet) AND is_next = FALSE;
      DELETE FROM _kunlog.tablets WHERE tablet = \(tablet); COMMIT
      """)
  }

  func abandoned() throws(MySQLFailure) -> [Abandoned] {
    var found: [Abandoned] = []
    try connection.run(Array("SELECT tablet, defined_at, database_name, table_name FROM _kunlog.abandoned".utf8)) {
      let place = TablePlace(database: $0.text(2) ?? "", name: $0.text(3) ?? "")
      found.append(Abandoned(tablet: TabletID(rawValue: $0.number(0)), definedAt: $0.number(1), place: place))
    }
    return found
  }

  /// - Parameter comment: of the table that has the name now. After a failure, that may be another one.
  func drop(_ table: Abandoned, comment: String?) throws(MySQLFailure) {
    if comment == Self.comment(of: table.tablet, definedAt: table.definedAt) {
      try connection.run("DROP TABLE \(table.place.sql)")
    }
    var sql = Array(
      "DELETE FROM _kunlog.abandoned WHERE tablet = \(table.tablet) AND defined_at = \(table.definedAt)".utf8)
    for (column, name) in [("table_name", table.place.name), ("database_name", table.place.database)] {
      sql.append(sql: " AND \(column) = ")
      sql.append(hexadecimal: name.utf8)
    }
    try connection.run(sql)
  }

  // MARK: Reading

  /// The comment and the size of each table that Kunlog has made.
  func tables(withSizes: Bool) throws(MySQLFailure) -> [TablePlace: (comment: String, sizeBytes: UInt64)] {
    let sql = """
      SELECT table_schema, table_name, table_comment, \(withSizes ? "data_length + index_length" : "0")
      FROM information_schema.tables WHERE table_comment LIKE 'Kunlog tablet %'
      """
    var tables: [TablePlace: (comment: String, sizeBytes: UInt64)] = [:]
    try connection.run(Array(sql.utf8)) {
      tables[TablePlace(database: $0.text(0) ?? "", name: $0.text(1) ?? "")] = ($0.text(2) ?? "", $0.number(3))
    }
    return tables
  }

  /// Reads all tablets, and completes or undoes what an earlier leader has left unfinished.
  func recover() throws -> [StoredTable.Description] {
    let tables = try tables(withSizes: false)
    var found: [TabletID: StoredTable.Description] = [:]
    for (isNext, row) in try rows() {
      var description = row
      let (id, place) = (description.tablet.id, description.place!)
      if tables[place]?.comment == Self.comment(of: id, definedAt: description.definedAt) {
        if isNext { try confirmNext(of: id) }
      } else if isNext {
        try forgetNext(of: id)
        continue
      } else {
        description.place = nil
        description.tablet.refusal = "MySQL lacks the table \(place.sql), or another program has changed it"
      }
      found[id] = description
    }
    for place in tables.keys where place.database == MySQLRowStore.ownDatabase {
      try connection.run("DROP TABLE \(place.sql)")
    }
    return Array(found.values)
  }

  /// A tablet's next row comes after its present one.
  private func rows() throws -> [(isNext: Bool, StoredTable.Description)] {
    var rows: [Result<(isNext: Bool, StoredTable.Description), any Error>] = []
    let sql =
      "SELECT is_next, database_name, table_name, defined_at, applied_at, definition, refusal FROM _kunlog.tablets ORDER BY tablet, is_next"
    try connection.run(Array(sql.utf8)) { row in
      rows.append(
        Result {
          guard case .create(let id, let table, let indexes, let generation) = try TabletChange(encoded: row.bytes(5))
          else {
            throw SQLError(.dataCorrupted, "_kunlog.tablets has a damaged definition")
          }
          let definition = TabletRedefinition(table: table, indexes: indexes)
          var tablet = StoredTablet(id: id, definition: definition, generation: generation, appliedIndex: row.number(4))
          tablet.refusal = row.text(6)
          let place = TablePlace(database: row.text(1) ?? "", name: row.text(2) ?? "")
          return (
            row.number(0) == 1,
            .init(tablet: tablet, shape: try TableShape(definition), place: place, definedAt: row.number(3))
          )
        })
    }
    return try rows.map { try $0.get() }
  }
}
