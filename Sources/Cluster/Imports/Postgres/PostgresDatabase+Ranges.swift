extension PostgresDatabase {
  func division(of table: ImportedTable, byKey: Bool) throws -> TableRanges.Division {
    let relation = literal(name(of: table)) + "::regclass"
    guard byKey else {
      // Ranges of pages need no key, and are read in the order of the disk. The second size includes TOAST.
      let leaves = table.leaves.map { literal(name(of: $0)) }.joined(separator: ", ")
      let sizes = try texts(
        """
        SELECT max(pg_relation_size(leaf)) / current_setting('block_size')::int, sum(pg_table_size(leaf))
        FROM unnest(ARRAY[\(leaves)]::regclass[]) leaf
        """)[0]
      let pages = Int(sizes[0]) ?? 0
      let count = max(1, min(pages, (Int(sizes[1]) ?? 0) / TableRanges.rangeBytes + 1))
      let conditions = (0..<count).map {
        "ctid >= '(\(pages * $0 / count),0)' AND ctid < '(\(pages * ($0 + 1) / count),0)'"
      }
      return .conditions(count == 1 ? [""] : conditions[...])
    }
    // The operators of an extension's type are not in the search path.
    let parts = try texts(
      """
      SELECT attname, atttypid < 16384 FROM pg_index, unnest(indkey[0:indnkeyatts - 1]) WITH ORDINALITY k (number, place), pg_attribute
      WHERE indrelid = \(relation) AND indisprimary AND indimmediate AND attrelid = indrelid AND attnum = number ORDER BY place
      """)
    let columns = parts.prefix { $0[1] == "t" }.compactMap { part in table.columns.first { $0.name == part[0] } }
    return .key(columns, rows: TableRanges.rangeRows)
  }

  func condition(_ columns: [String], isAfter: Bool, _ literals: [String]) -> String {
    "(\(columns.joined(separator: ", "))) \(isAfter ? ">" : "<=") (\(literals.joined(separator: ", ")))"
  }

  func rows(of table: ImportedTable, exportedAs isWanted: ([UInt8]) -> Bool, each: ([Field]) throws -> Void) throws {
    try scan(table) { if isWanted($0) { try each(Self.fields(ofLine: $0)) } }
  }
}
