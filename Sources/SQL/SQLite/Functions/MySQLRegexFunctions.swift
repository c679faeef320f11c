import MySQLValues
import SQLTypes

/// MySQL's functions of regular expressions.
///
/// The arguments are the operation, whether letter case is ignored, the text, the pattern, a replacement, and `RegexFlags`.
enum MySQLRegexFunctions {
  static let all = [
    // Stored expressions of generation 24 call this one: see `StoredGeneration`.
    ScalarFunction("mysql_regexp", -1, byAutomaton),
    ScalarFunction("mysql_pcre", 6) { a, context throws(SQLError) in
      do throws(SQLError) { return try byPCRE(a, context) } catch {
        // The automaton knows less syntax and no flags, but does not backtrack.
        guard error.sqlState == .statementTooComplex, a.integer(5) == 0, let result = try? byAutomaton(a, context)
        else {
          throw error
        }
        return result
      }
    },
  ]

  private static func byPCRE(_ a: SQLiteArguments, _ context: SessionContext) throws(SQLError) -> StoredValue {
    let flags = RegexFlags(rawValue: Int(a.integer(5))).union(a.integer(1) == 0 ? [] : .caseless)
    let (operation, text) = (a.text(0), Array(a.text(2).utf8))
    func string(_ range: Range<Int>) -> String { String(decoding: text[range], as: UTF8.self) }
    var (result, position) = ("", 0)
    var found: Range<Int>?
    try context.perlExpression(a.text(3), flags).search(text) { match throws(SQLError) in
      found = match[0]
      guard operation == "replace", !match[0].isEmpty, match[0].lowerBound >= position else { return false }
      result += string(position..<match[0].lowerBound)
      try append(a.text(4), to: &result) { $0 < match.count ? string(match[$0]) : nil }
      position = match[0].upperBound
      return true
    }
    switch operation {
    case "like": return .boolean(found != nil)
    case "replace": return .text(result + string(position..<text.count))
    case "instr": return .int(found.map { string(0..<$0.lowerBound).unicodeScalars.count + 1 } ?? 0)
    default: return .text(found.map(string) ?? "")
    }
  }

  private static func byAutomaton(_ a: SQLiteArguments, _ context: SessionContext) throws(SQLError) -> StoredValue {
    let expression = try context.regularExpression(a.text(3), flags: a.integer(1) == 0 ? "" : "i", isPerl: true)
    if a.text(0) == "like" { return .boolean(try expression.matches(a.text(2))) }
    let text = RegexText(a.text(2))
    guard a.text(0) == "replace" else {
      let range = try expression.find(in: text, from: 0)?[0]
      return a.text(0) == "instr" ? .int(range.map { $0.lowerBound + 1 } ?? 0) : .text(range.map(text.string) ?? "")
    }
    // As in MariaDB, the first empty match ends the search.
    var (result, position) = ("", 0)
    while let match = try expression.find(in: text, from: position), let whole = match[0], !whole.isEmpty {
      result += text.string(position..<whole.lowerBound)
      try append(a.text(4), to: &result) { $0 < match.count ? match[$0].map(text.string) : nil }
      position = whole.upperBound
    }
    return .text(result + text.string(position..<text.count))
  }

  /// In a replacement, `\0` to `\9` stand for the match and its groups.
  private static func append(_ replacement: String, to result: inout String, group: (Int) -> String?) throws(SQLError) {
    var rest = replacement.unicodeScalars[...]
    while let first = rest.popFirst(), let scalar = first == "\\" ? rest.popFirst() : first {
      if first == "\\", let number = Int(String(scalar)) {
        result += group(number) ?? ""
      } else {
        result.unicodeScalars.append(scalar)
      }
      try MemoryBudget.admit(result.utf8.count)
    }
  }
}
