import SQLTypes

/// `column LIKE 'x%'` also as a range, which an index on the column can serve: tablets order text by its code points.
extension SQLWriter {
  /// The call with the range before it; nil if it is another call, or if its pattern begins with a wildcard.
  mutating func likeWithRange(_ call: TypedExpression.Call) throws(SQLError) -> SQLText? {
    guard place == .storage, !inlinesConstants, call.signature.implementation == .sqlite("pg_like"),
      call.arguments.count == 2, case .column(_, _, let type) = call.arguments[0].unwrapped,
      [SQLType.text.oid, SQLType.varchar.oid].contains(type.oid), !type.isFolded
    else { return nil }
    let column = try expression(call.arguments[0])
    switch call.arguments[1].unwrapped {
    case .constant(.text(let pattern), _):
      let prefix = LikePattern.literalPrefix(of: pattern)
      guard !prefix.isEmpty, let end = LikePattern.successor(of: prefix) else { return nil }
      let bounds = (constant(.text(prefix), .text), constant(.text(end), .text))
      return "(\(column) >= \(bounds.0) AND \(column) < \(bounds.1) AND \(try self.call(call)))"
    case .parameter(let number, _):
      let start = parameter(.patternBound(number, isEnd: false))
      let range: SQLText = "\(column) >= \(start) AND \(column) < \(parameter(.patternBound(number, isEnd: true))) AND "
      return "(\(slot: .begin(.prefix(number)))\(range)\(slot: .end)\(try self.call(call)))"
    default: return nil
    }
  }
}

/// Ranges of text, for indexes.
extension LikePattern {
  /// The text with which every match begins.
  package static func literalPrefix(of pattern: String) -> String {
    var prefix = String.UnicodeScalarView()
    var isEscaped = false
    for scalar in pattern.unicodeScalars {
      if !isEscaped {
        if scalar == "%" || scalar == "_" { break }
        if scalar == "\\" {
          isEscaped = true
          continue
        }
      }
      isEscaped = false
      prefix.append(scalar)
    }
    return String(prefix)
  }
}
