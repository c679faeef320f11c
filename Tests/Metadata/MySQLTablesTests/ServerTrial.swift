import Metadata
import MySQLClient
import MySQLTables
import SQLTypes
import SQLite
import TabletSQL
import TestChance

/// Gives the same tables, values and conditions to MySQL and to a tablet's SQLite, and lists the differences.
final class ServerTrial {
  private(set) var failures: [String] = []
  let connection: MySQLConnection
  var chance = Chance(seed: 1)

  init(_ connection: MySQLConnection) { self.connection = connection }

  func expect(_ condition: Bool, _ text: @autoclosure () -> String) {
    if !condition { failures.append(String(text().prefix(900))) }
  }

  func create(_ table: MySQLTable) throws {
    try connection.run("DROP TABLE IF EXISTS t; " + table.createStatement(name: "t", comment: "it's \\ 😀"))
  }

  func insert(_ rows: [[StoredValue]], into table: MySQLTable) throws {
    let columns = table.columns.compactMap(\.self)
    let tuples = try rows.map { "(" + (try zip(columns, $0).map { try $0.literal($1) }).joined(separator: ",") + ")" }
    try connection.run(
      "INSERT INTO t (\(columns.map(\.name).joined(separator: ","))) VALUES \(tuples.joined(separator: ","))")
  }

  func select(_ columns: [MySQLColumn], _ clauses: String = "") throws -> [[StoredValue]] {
    var rows: [Result<[StoredValue], any Error>] = []
    try connection.run(Array("SELECT \(columns.map(\.selection).joined(separator: ",")) FROM t \(clauses)".utf8)) {
      row in
      rows.append(Result { try columns.indices.map { try columns[$0].value(from: row[$0]) } })
    }
    return try rows.map { try $0.get() }
  }

  func checkTypes() throws {
    for type in Share.cases(of: SQLType.samples) {
      let values = (0..<120 * Chance.factor).map { _ in chance.value(like: type) }
      let others = SQLType.samples.map { chance.value(like: $0) }
      try check(
        type, storing: values, searching: values.suffix(40) + (0..<40).map { _ in chance.value(like: type) } + others)
    }
  }

  /// Tries the type without an index, with one, and in the primary key.
  func check(_ type: SQLType, storing values: [StoredValue], searching wanted: [StoredValue]) throws {
    let plain = Sample([("id", .int4), ("v", type)], key: [1])
    for var sample in [plain, plain.indexed("i", [2]), Sample([("id", .int4), ("v", type)], key: [2, 1])] {
      sample.table.columns[1].keepsNegativeZero = type.sqliteColumnType == "REAL"
      guard let table = try? sample.mapped(), let column = table.columns[1] else { continue }
      let label = table.createStatement(name: "t", comment: "").split(separator: " ENGINE")[0]
      let rows = (values + [.null]).filter(column.accepts).enumerated().map { [.integer(Int64($0)), $1] }
      try create(table)
      try insert(rows, into: table)
      for (row, found) in zip(rows, try select([column], "ORDER BY id")) {
        expect(found[0].bits == row[1].bits, "\(label): \(row[1]) comes back as \(found[0])")
      }
      guard column.isSearchable else { continue }
      let tablet = try tablet(sample, rows)
      let hint = sample.indexes.count > 1 ? "FORCE INDEX (i)" : ""
      func compare(_ clauses: String, _ own: String, _ parameters: [StoredValue] = []) throws {
        let order = own.hasPrefix("ORDER") ? "" : "ORDER BY id + 0"
        let found = try connection.rows(
          "SELECT GROUP_CONCAT(id \(order)) FROM (SELECT id FROM t \(hint) \(clauses) LIMIT 99999) s")[0][0]
        let expected = try tablet.query("SELECT group_concat(id) FROM (SELECT id FROM t1 \(own) \(order))", parameters)[
          0][0].textValue
        guard found != expected else { return }
        let ids = [found, expected].map { ($0 ?? "").split(separator: ",").compactMap { Int($0) } + [rows.count] }
        let first = zip(ids[0], ids[1]).first { $0 != $1 }.map { rows[min($0, $1)][1] }
        expect(false, "\(label): rows differ at \(first ?? .null) in \(clauses.debugDescription)")
      }
      for value in wanted + [.null] {
        guard let literal = column.searchLiteral(value) else { continue }
        for sign in column.isComparable ? ["=", chance.pick(["<", ">="]), chance.pick(["<=", ">"])] : ["="] {
          try compare("WHERE v \(sign) \(literal)", "WHERE v \(sign) ?", [value])
        }
        try compare("WHERE v <=> \(literal)", "WHERE v IS ?", [value])
      }
      let listed = wanted.filter { column.searchLiteral($0) != nil }
      try compare(
        "WHERE v IN (\(listed.compactMap(column.searchLiteral).joined(separator: ",")))",
        "WHERE v IN (\(listed.map { _ in "?" }.joined(separator: ",")))", listed)
      let tuples = (rows.suffix(30) + listed.map { [.integer(0), $0] }).map { ($0[0].integerValue ?? 0, $0[1]) }
      try compare(
        "WHERE (id, v) IN (\(tuples.map { "(\($0), \(column.searchLiteral($1) ?? ""))" }.joined(separator: ",")))",
        "WHERE (id, v) IN (VALUES \(tuples.map { "(\($0.0), ?)" }.joined(separator: ",")))", tuples.map(\.1))
      if column.isOrdered { try compare("ORDER BY v, id", "ORDER BY v, id") }
      let sorted = rows.sorted { column.compare($0[1], $1[1]) < 0 }.map { [$0[0]] }
      expect(try sorted == tablet.query("SELECT id FROM t1 ORDER BY v, id"), "\(label): compare is not SQLite's order")
    }
  }

  private func tablet(_ sample: Sample, _ rows: [[StoredValue]]) throws -> SQLiteDatabase {
    let database = try SQLiteDatabase(.memory)
    try PostgresFunctions.registerAsNeeded(on: database, context: SessionContext())
    for statement in TabletSchema.createStatements(TabletID(rawValue: 1), sample.table, indexes: sample.indexes) {
      try database.execute(statement)
    }
    for row in rows { _ = try database.run("INSERT INTO t1 VALUES (?, ?)", row) }
    return database
  }
}
