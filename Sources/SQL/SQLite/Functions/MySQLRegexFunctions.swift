import SQLTypes

/// MySQL's functions of regular expressions, from feature level 24 on.
enum MySQLRegexFunctions {
  static let all = [
    // The operation, whether letter case is ignored, the text, the pattern, and a replacement.
    ScalarFunction("mysql_regexp", -1) { a, context throws(SQLError) in
      let expression = try context.regularExpression(a.text(3), flags: a.integer(1) == 0 ? "" : "i", isPerl: true)
      if a.text(0) == "like" { return .boolean(try expression.matches(a.text(2))) }
      let text = RegexText(a.text(2))
      if a.text(0) == "replace" { return .text(try replacing(expression, in: text, with: a.text(4))) }
      let range = try expression.find(in: text, from: 0)?[0]
      return a.text(0) == "instr" ? .int(range.map { $0.lowerBound + 1 } ?? 0) : .text(range.map(text.string) ?? "")
    }
  ]

  /// As in MariaDB, the first empty match ends the search.
  private static func replacing(_ expression: RegularExpression, in text: RegexText, with replacement: String)
    throws(SQLError) -> String
  {
    var (result, position) = ("", 0)
    while let match = try expression.find(in: text, from: position), let whole = match[0], !whole.isEmpty {
      result += text.string(position..<whole.lowerBound)
      var rest = replacement.unicodeScalars[...]
      while let first = rest.popFirst(), let scalar = first == "\\" ? rest.popFirst() : first {
        if first == "\\", let group = Int(String(scalar)) {
          if group < match.count, let range = match[group] { result += text.string(range) }
        } else {
          result.unicodeScalars.append(scalar)
        }
      }
      try MemoryBudget.admit(result.utf8.count)
      position = whole.upperBound
    }
    return result + text.string(position..<text.count)
  }
}
