import SQLTypes

/// The index ranges and keys that conditions imply. The planner calls them; they have no names in SQL.
enum RangeBoundFunctions {
  static let all: [ScalarFunction] = [
    ScalarFunction("pg_bound_like", 1) { a, _ in .text(LikePattern.literalPrefix(of: a.text(0))) },
    ScalarFunction("pg_bound_regex", 1) { a, _ in .text(RegexLiterals(a.text(0)).prefix) },
    // The first value behind all texts with this prefix. Blobs sort behind texts.
    ScalarFunction("pg_bound_behind", 1) { a, _ in LikePattern.successor(of: a.text(0)).map { .text($0) } ?? .blob([])
    },
    // A stored address begins with its family and network, and its prefix length follows.
    ScalarFunction("pg_bound_network", 2) { a, _ in
      guard let address = NetworkAddress(stored: a.blob(0)) else { return .null }
      let isEnd = a.integer(1) != 0
      return .blob(a.blob(0).prefix(1) + (isEnd ? address.broadcast.bytes + [255] : address.network.bytes))
    },
    // (jsonpath, whether it must be true): a document whose keys in a GIN index every match has.
    ScalarFunction("pg_bound_document", 2) { a, _ throws(SQLError) in
      .text(JSONValue.array(try JSONPath(a.text(0)).requiredValues(isPredicate: a.integer(1) != 0)).text)
    },
    // A LIKE pattern that matches whatever a regular expression does.
    ScalarFunction("pg_bound_pattern", 1) { a, _ in .text(RegexLiterals(a.text(0)).likePattern) },
  ]
}

/// The literal texts that each match of a regular expression has, in this order. It reads up to the first group or class.
package struct RegexLiterals {
  private var runs: [[Unicode.Scalar]] = [[]]
  private let isAnchored: Bool

  package init(_ pattern: String) {
    var rest = Array(pattern.unicodeScalars)[...]
    isAnchored = rest.first == "^"
    guard !rest.contains("|") else { return }
    if isAnchored { rest.removeFirst() }
    while let scalar = rest.popFirst() {
      switch scalar {
      case "*", "?", "{":
        // The last character is optional. Stars at the start select another syntax.
        guard runs[runs.count - 1].popLast() != nil || runs.count > 1, scalar != "{" else { return }
        runs.append([])
      case "+":
        // In `a+?` and `a+*`, the second quantifier has no character of its own.
        runs.append([])
      case ".": runs.append([])
      case "(", ")", "[", "^", "$": return
      case "\\":
        guard let escaped = rest.popFirst(), escaped.isASCII, !escaped.properties.isAlphabetic,
          !("0"..."9").contains(escaped)
        else { return }
        runs[runs.count - 1].append(escaped)
      default: runs[runs.count - 1].append(scalar)
      }
    }
  }

  /// The text with which every match begins, if it must be at the start.
  package var prefix: String { isAnchored ? String(String.UnicodeScalarView(runs[0])) : "" }

  package var likePattern: String {
    let escaped = runs.map { run in run.map { "%_\\".unicodeScalars.contains($0) ? "\\\($0)" : "\($0)" }.joined() }
    return "%" + escaped.joined(separator: "%") + "%"
  }
}
