/// Removes the differences in how MariaDB, MySQL and the cluster write one definition, as far as that is certainly safe.
struct MySQLWording {
  let database: String
  let tables: [String]
  let isOracles: Bool

  /// - Parameter row: of one of the schema's queries.
  func normalized(_ row: [String]) -> String {
    switch row[0] {
    case "column":
      let extra = row[9].replacing("DEFAULT_GENERATED", with: "")
      let value = row[12] == "1" ? "" : defaultValue(row[11], isExpression: extra != row[9])
      return [type(row[7], collation: row[8]), expression(extra), expression(row[10]), value].joined(separator: "\n")
    case "checks of", "partition": return expression(row[4])
    // A routine's parameter or result.
    case _ where row.count == 8: return row[3] + type(row[7], collation: "utf8mb4_bin")
    default: return statement(row[4])
    }
  }

  func body(ofEvent creation: String) -> String {
    statement(creation).split(separator: "\0" as Character).drop { $0.uppercased() != "DO" }.dropFirst().joined(
      separator: "\0")
  }

  /// The names of tables are case-sensitive.
  private func statement(_ text: String) -> String {
    SQLTokens(text, mode: "").removing(database: database) { tables }.normalized(ignoresCase: false)
  }

  private func type(_ text: String, collation: String) -> String {
    let base = ImportedTable.Column(name: "", type: text).baseType
    // MySQL omits display widths. The portable text has the sign.
    if base.hasSuffix("int") || base == "year", !text.contains("zerofill") { return base }
    return base == "json" ? "longtext utf8mb4_bin" : text + " " + collation
  }

  private func expression(_ text: String) -> String {
    SQLTokens("(\(isOracles ? text.replacing("\\'", with: "'") : text))", mode: "").normalized(ignoresCase: true)
      .replacing("current_timestamp\0(\0)", with: "current_timestamp")
  }

  /// MySQL shows a constant as its value, and the others show it as a literal.
  private func defaultValue(_ text: String, isExpression: Bool) -> String {
    if isOracles { return isExpression ? expression(text) : "=" + text }
    if SQLTokens(text, mode: "").isOneString {
      return "=" + ImportedTable.Column(name: "", type: text).labels[0]
    }
    return text == "NULL" ? "" : Double(text) != nil || text.hasPrefix("b'") ? "=" + text : expression(text)
  }
}
