import MySQLTables
import SQLTypes
import TestChance

extension ServerTrial {
  func checkCollations() throws {
    try connection.run(
      """
      SET cte_max_recursion_depth = 2000; CREATE TABLE points (p INT, q INT DEFAULT 48, PRIMARY KEY (p, q));
      INSERT INTO points (p) WITH RECURSIVE n AS (SELECT 0 AS i UNION ALL SELECT i + 1 FROM n WHERE i < 1087)
        SELECT a.i * 1024 + b.i AS p FROM n a, n b WHERE b.i < 1024
        HAVING p NOT BETWEEN 0xD800 + 0 AND 0xDFFF + 0 AND (\(Chance.factor > 1) OR p < 0x20000 + 0 OR p % 997 = 0) ORDER BY p;
      INSERT INTO points WITH letters AS (SELECT p FROM points WHERE p BETWEEN 65 AND 122 OR p IN (381, 382))
        SELECT a.p, b.p FROM letters a, letters b
      """)
    let keys = (TextCollation.all.filter(\.isFolded) + [.binary]).compactMap { collation in
      let table = try? Sample([("v", .varchar(9, collation))], key: [1]).mapped()
      return table.flatMap { table in table.columns[0].map { (collation, table, $0) } }
    }
    expect(keys.count == 35, "\(keys.count) collations can be in a key")
    for (collation, table, column) in Share.cases(of: keys) {
      try checkCharacters(column, of: table, in: collation)
      // Languages sort some pairs of letters as one.
      let alphabets = [
        "cChHsSlL", "aAeEdDzZžŽ", "lLnNjJrR·", "ssßäaeæöoüu ", "иИ\u{306}йเก ", Chance.characters,
        "a \t\0\u{A0}\u{3000}\u{301}",
      ]
      let values = alphabets.flatMap { letters in
        (0..<40 * Chance.factor).map { _ in StoredValue.text(chance.text(of: letters, upTo: 4)) }
      }
      try check(
        .varchar(4, collation), storing: values, searching: (0..<8 * Chance.factor).map { _ in chance.pick(values) })
    }
  }

  /// MySQL sorts all characters and pairs of letters, and each must be greater than or equal to the one before it for Kunlog too.
  private func checkCharacters(_ column: MySQLColumn, of table: MySQLTable, in collation: TextCollation) throws {
    let words = table.createStatement(name: "t", comment: "").split { " =,".contains($0) }
    let name = words.drop { $0 != "COLLATE" }.dropFirst().first ?? ""
    // A language differs from utf8mb4_unicode_ci only in its own letters.
    let isWhole = Chance.factor > 1 || ["bin", "general", "unicode", "0900"].contains(name.split(separator: "_")[1])
    let text =
      "CONVERT(CONCAT(CHAR(p USING utf32), CHAR(q USING utf32)) USING \(name.prefix { $0 != "_" })) COLLATE \(name)"
    let last = isWhole && name.hasPrefix("utf8") ? 0x10FFFF : 0x2200
    var previous: (value: StoredValue, weight: String?)?
    var wrong: [StoredValue] = []
    for row in try connection.rows(
      "SELECT p, HEX(WEIGHT_STRING(\(text))), q FROM points WHERE p <= \(last) ORDER BY \(text)")
    {
      let scalars = [row[0], row[2]].compactMap { UInt32($0 ?? "").flatMap(Unicode.Scalar.init) }
      let value = StoredValue.text(String(String.UnicodeScalarView(scalars)))
      guard column.accepts(value) else { continue }
      if let previous, column.compare(previous.value, value) != (previous.weight == row[1] ? 0 : -1) {
        wrong.append(value)
      }
      previous = (value, row[1])
    }
    expect(previous != nil && wrong.isEmpty, "\(collation.name) is not \(name) at \(wrong.prefix(20))")
  }
}
