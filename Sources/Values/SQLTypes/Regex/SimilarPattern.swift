/// Converts SQL's `SIMILAR TO` patterns to advanced regular expressions (manual, 9.7.2).
package enum SimilarPattern {
  /// A regular expression that matches the same texts as a whole. It captures the part after an escaped double quote, up to a
  /// second one.
  /// - Throws: 22025 for an escape longer than one character, 2200C for a third such quote.
  package static func regularExpression(_ pattern: String, escape: String) throws(SQLError) -> String {
    let parts = convert(Array(pattern.unicodeScalars), try character(escape))
    switch parts.count {
    case 1: return "^(?:\(parts[0]))$"
    case 2: return "^(?:\(parts[0])){1,1}?(\(parts[1]))$"
    case 3: return "^(?:\(parts[0])){1,1}?(\(parts[1])){1,1}(?:\(parts[2]))$"
    default:
      throw SQLError(
        SQLState(rawValue: "2200C"),
        "SQL regular expression may not contain more than two escape-double-quote separators")
    }
  }

  /// The conversion before feature level 29, which stored indexes and checks keep. It ignores escaped double quotes.
  package static func formerExpression(_ pattern: String, escape: String) throws(SQLError) -> String {
    let escape = try character(escape)
    return "^(?:" + convert(Array(pattern.unicodeScalars), escape).joined() + ")$"
  }

  /// The same for `substring`, which ignored only a single one.
  package static func formerSubstringExpression(_ pattern: String, escape: String) throws(SQLError) -> String {
    try convert(Array(pattern.unicodeScalars), character(escape)).count == 2
      ? formerExpression(pattern, escape: escape) : regularExpression(pattern, escape: escape)
  }

  private static func character(_ escape: String) throws(SQLError) -> Unicode.Scalar? {
    let scalars = escape.unicodeScalars
    guard scalars.count <= 1 else {
      throw SQLError(
        .invalidEscapeSequence, "invalid escape string", hint: "Escape string must be empty or one character.")
    }
    return scalars.first
  }

  /// The converted parts between escaped double quotes.
  private static func convert(_ pattern: [Unicode.Scalar], _ escape: Unicode.Scalar?) -> [String] {
    var parts = [""]
    var isEscaped = false
    var inBracket = false
    func append(_ text: String) { parts[parts.count - 1] += text }
    for scalar in pattern {
      if isEscaped {
        if scalar == "\"", !inBracket {
          parts.append("")
        } else {
          append("\\" + String(scalar))
        }
        isEscaped = false
      } else if scalar == escape {
        isEscaped = true
      } else if inBracket {
        append(scalar == "\\" ? "\\\\" : String(scalar))
        if scalar == "]" { inBracket = false }
      } else {
        switch scalar {
        case "%": append(".*")
        case "_": append(".")
        case "(": append("(?:")
        case "\\", ".", "^", "$": append("\\" + String(scalar))
        case "[":
          append("[")
          inBracket = true
        default: append(String(scalar))
        }
      }
    }
    return parts
  }
}
