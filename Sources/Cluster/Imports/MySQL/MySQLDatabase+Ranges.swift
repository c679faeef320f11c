extension MySQLDatabase {
  func division(of table: ImportedTable, byKey: Bool) throws -> TableRanges.Division {
    guard dump == nil, !table.key.isEmpty else { return .conditions([""]) }
    // The server lists the clustered index first. The columns are Key_name (2), Column_name (4), Collation (5), Sub_part (7).
    let parts = try texts("SHOW INDEX FROM \(name(of: table))")
    var columns: [ImportedTable.Column] = []
    for part in parts {
      guard part[2] == parts[0][2], part[5] == parts[0][5], part[7].isEmpty,
        let column = table.stored.first(where: { $0.name == part[4] }), column.isInKey, column.sortsLikeItsLiterals
      else { break }
      columns.append(column)
    }
    let rowBytes = try text(
      "SELECT avg_row_length FROM information_schema.tables WHERE table_schema = database() AND table_name = \(literal(table.name))"
    )
    return .key(columns, rows: min(TableRanges.rangeRows, TableRanges.rangeBytes / max(1, Int(rowBytes) ?? 1)))
  }

  /// Neither server uses an index for `(a, b) > (1, 2)`.
  func condition(_ columns: [String], isAfter: Bool, _ literals: [String]) -> String {
    let sign = isAfter ? ">" : "<"
    return zip(columns, literals).reversed().reduce("") { rest, part in
      rest.isEmpty
        ? "\(part.0) \(isAfter ? ">" : "<=") \(part.1)"
        : "\(part.0) \(sign)= \(part.1) AND (\(part.0) \(sign) \(part.1) OR \(part.0) = \(part.1) AND \(rest))"
    }
  }
}

extension ImportedTable.Column {
  /// An ENUM sorts by number but compares as text, and some character sets have two codes for one character.
  fileprivate var sortsLikeItsLiterals: Bool {
    [.integer, .binary, .time].contains(kind)
      || kind == .text && ["utf8", "ascii", "latin1"].contains(where: characterSet.hasPrefix)
  }
}
