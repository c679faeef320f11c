extension MySQLDatabase {
  func valueLimits(of table: ImportedTable) -> [ValueLimit] {
    table.stored.compactMap { column in
      limit(of: column, quoted(column.name)).map {
        ValueLimit(column: column.name, condition: $0, text: $1, effect: $2)
      }
    }
  }

  private func limit(of column: ImportedTable.Column, _ name: String) -> (String, String, ValueLimit.Effect)? {
    switch column.kind {
    case .time where column.baseType.hasPrefix("date"):
      let lastDay = "coalesce(day(last_day(concat(left(\(name), 8), '01'))), 0)"
      return ("\(name) + 0 <> 0 AND mid(\(name), 9, 2) + 0 NOT BETWEEN 1 AND \(lastDay)", "an invalid date", .refused)
    case .label where column.hasEmptyLabel: return ("\(name) + 0 = 0", column.invalidValueText, .disguised)
    case .text where column.type == "json": return nil
    case .text where column.characterSet.hasPrefix("utf8"):
      // The server accepts surrogates: ED, then A0 to BF.
      let bytes = "CAST(\(name) AS BINARY)"
      let test = "CONVERT(\(bytes) USING latin1) COLLATE latin1_bin REGEXP _latin1 x'ED5BA02DBF5D'"
      return ("instr(\(bytes), x'ED') > 0 AND \(test)", column.invalidValueText, .refused)
    case .text where column.characterSet != "latin1":
      // The server sends a question mark for such bytes.
      let lengths = [name, "CONVERT(\(name) USING utf8mb4)"].map { "char_length(replace(\($0), '?', ''))" }
      return (lengths.joined(separator: " <> "), column.invalidValueText, .disguised)
    default: return nil
    }
  }
}
