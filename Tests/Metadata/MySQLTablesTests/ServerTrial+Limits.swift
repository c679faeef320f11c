import MySQLTables
import SQLTypes
import TestChance

extension ServerTrial {
  /// Grows random tables until they are refused. The last accepted one must hold and update its widest rows.
  func checkLimits() throws {
    let kinds: [SQLType] = [
      .int8, .bool, .numeric(65, 30), .uuid, .text, .bytea, .varchar(10), .varchar(63), .varchar(64), .varchar(255),
      .varchar(768),
      .varchar(5000), .varchar(255, .latin1),
    ]
    for _ in 0..<20 * Chance.factor {
      let types = [chance.pick(kinds)] + chance.some(kinds, upTo: 3)
      let all = (0..<1100).map { (name: "c\($0)", type: chance.pick(types)) }
      let key = Array((1...16).prefix(chance.pick([0, 1, 2, 16])))
      var (count, refused) = (16, chance.pick([17, 40, 1100]))
      while refused - count > 1 {
        let middle = (count + refused) / 2
        if (try? Sample(Array(all[..<middle]), key: key).mapped()) == nil { refused = middle } else { count = middle }
      }
      var sample = Sample(Array(all[..<count]), key: key)
      let bare = try sample.mapped()
      for number in 0..<chance.pick(count > 100 ? [0, 4] : [0, 2, 4, 70]) {
        let indexed = sample.indexed(
          "i\(number)", (0..<chance.pick([1, 1, 2, 17])).map { _ in chance.pick(1...count) })
        guard (try? indexed.mapped()) != nil else { break }
        sample = indexed
      }
      let table = try sample.mapped()
      do {
        try create(bare)
        if !table.indexes.isEmpty {
          try connection.run("ALTER TABLE t " + table.indexChanges(from: bare).joined(separator: ","))
        }
        try checkRows(of: table, types: (key.isEmpty ? [.int8] : []) + sample.table.columns.map(\.type))
      } catch {
        expect(
          false, "\(error): \(count) columns of \(types.map(\.displayName)), key \(key), \(table.indexes.count) indexes"
        )
      }
    }
  }

  private func checkRows(of table: MySQLTable, types: [SQLType]) throws {
    let columns = table.columns.compactMap(\.self)
    // InnoDB keeps 40 bytes in the page, and moves longer values out of it only as long as the row is too long.
    for longest in [10, 40, 2000 / columns.count, 192, 800, 1900, 5000] {
      let lengths = columns.map { _ in longest < 800 ? longest : chance.pick([longest, 10, 10, chance.pick(0...2100)]) }
      func row(_ variant: Int) -> [StoredValue] {
        columns.indices.map {
          widest(columns[$0], types[$0], length: lengths[$0], variant: table.key.contains($0) ? 0 : variant)
        }
      }
      let (former, later) = (row(0), row(1))
      guard (try? table.check(row: former)) != nil else {
        expect(!table.indexes.isEmpty, "a row of a table without indexes is refused")
        continue
      }
      try insert([former], into: table)
      let changes = try zip(columns, later).map { "\($0.name) = \(try $0.literal($1))" }
      try connection.run("UPDATE t SET \(changes.joined(separator: ","))")
      expect(try select(columns) == [later], "a wide row comes back changed")
      try connection.run("DELETE FROM t")
    }
  }

  private func widest(_ column: MySQLColumn, _ type: SQLType, length: Int, variant: Int) -> StoredValue {
    func value(_ count: Int) -> StoredValue {
      switch type.base {
      case .int8, .bool: .integer(Int64(variant))
      case .numeric: .text("\(variant)." + String(repeating: "1", count: 30))
      case .uuid, .bytea: .blob([UInt8](repeating: UInt8(variant), count: type == .uuid ? 16 : count))
      default: .text(String(repeating: (type.isFolded ? ["é", "ü"] : ["😀", "😁"])[variant], count: count))
      }
    }
    if column.accepts(value(length)) { return value(length) }
    var (count, refused) = (0, length)
    while refused - count > 1 {
      let middle = (count + refused) / 2
      if column.accepts(value(middle)) { count = middle } else { refused = middle }
    }
    return value(count)
  }

  func checkNames() throws {
    let odd =
      [
        "a", "A", "á", "a ", "a\t", "a\u{A0}", "ß", "s", "İ", "i", "ı", "K", "\u{212A}", "😀", "😁", "`", "1", "a.b/c",
        "#mysql50#a", "#sql",
      ]
      + [
        "PRIMARY", "DB_ROW_ID", "db_trx_id", "DB_ROLL_PTR", "FTS_DOC_ID", "FTS_DOC_ID_INDEX", "GEN_CLUST_INDEX",
        "_rowid", "!hidden!a",
      ]
      + ["x", "漢", "-"].flatMap { [String(repeating: $0, count: 64), String(repeating: $0, count: 65)] }
    var sample = Sample(odd.map { ($0, .int4) })
    for (place, name) in odd.enumerated() { sample = sample.indexed(name, [place + 1]) }
    let former = try sample.mapped()
    try create(former)
    for place in odd.indices { sample.indexes[place].name = odd[odd.count - 1 - place] }
    try connection.run("ALTER TABLE t " + sample.mapped().indexChanges(from: former).joined(separator: ","))
    for name in odd {
      let quoted = MySQLTable.quoted(MySQLTable.identifier(name, suffix: nil))
      let statement = try Sample([]).mapped().createStatement(name: "\(quoted).\(quoted)", comment: name)
      try connection.run("CREATE DATABASE \(quoted); \(statement)")
    }
    // MySQL must not take two letters for the same if Kunlog gives both as names.
    let letters = try connection.rows(
      """
      SELECT GROUP_CONCAT(p) FROM points WHERE p BETWEEN 33 AND 0xFFFF + 0 AND q = 48
      GROUP BY CONVERT(CHAR(p USING utf32) USING utf8mb3) COLLATE utf8mb3_tolower_ci HAVING COUNT(*) > 1
      """
    ).map {
      ($0[0] ?? "").split(separator: ",").compactMap { UInt32($0).flatMap(Unicode.Scalar.init).map { String($0) } }
    }
    for start in stride(from: 0, to: letters.count, by: 200) {
      try create(Sample(letters[start...].prefix(200).joined().map { ($0, .bool) }).mapped())
    }
  }
}
