import Metadata
import MySQLClient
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
      PRIMARY KEY (tablet, is_next)) ENGINE = InnoDB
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

  func drop(_ present: StoredTable.Description) throws(MySQLFailure) {
    let id = present.tablet.id
    try connection.run("UPDATE _kunlog.tablets SET is_next = TRUE WHERE tablet = \(id)")
    if let place = present.place { try connection.run("DROP TABLE IF EXISTS \(place.sql)") }
    try forgetNext(of: id)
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
