import MySQLValues
import SQLTypes

/// Reads an `XPath`.
struct XPathParser {
  /// From the weakest to the strongest.
  private static let operators = [
    ["or"], ["and"], ["=", "!="], ["<=", "<", ">=", ">"], ["+", "-"], ["*", "div", "mod"],
  ]
  private static let argumentCounts: [String: ClosedRange<Int>] = [
    "true": 0...0, "false": 0...0, "last": 0...0, "position": 0...0, "string-length": 0...1, "not": 1...1,
    "boolean": 1...1, "number": 1...1, "count": 1...1, "sum": 1...1, "ceiling": 1...1, "floor": 1...1, "round": 1...1,
    "contains": 2...2, "concat": 2...2, "substring": 2...3,
  ]
  private static let nodeTypes = ["text", "node", "comment", "processing-instruction"]
  /// These bound the recursion of the parser and of the search.
  private static let maximumDepth = 32, maximumParts = 1000

  private var rest: ArraySlice<UInt8>
  /// By their names in lower case. Those of user variables begin with `@`.
  private let variables: [ExactText: XPathValue]
  private var depth = 0, parts = 0
  private var isInPredicate = false

  static func parse(_ text: String, variables: [ExactText: XPathValue]) throws(SQLError) -> XPath {
    var parser = XPathParser(rest: ArraySlice(text.utf8), variables: variables)
    let path = try parser.expression()
    guard parser.rest.allSatisfy(isBlank) else { throw parser.failure() }
    return path
  }

  private func failure(_ problem: String = "XPATH syntax error") -> SQLError {
    SQLError(mysql: 1105, "\(problem): '\(String(decoding: rest.drop(while: isBlank).prefix(32), as: UTF8.self))'")
  }

  private mutating func expect(_ token: String) throws(SQLError) {
    guard rest.skip(token: token) else { throw failure() }
  }

  private mutating func countPart() throws(SQLError) {
    parts += 1
    guard depth <= Self.maximumDepth, parts <= Self.maximumParts else {
      throw SQLError(
        .statementTooComplex,
        "An XPath expression can have at most \(Self.maximumParts) parts and \(Self.maximumDepth) levels of nesting")
    }
  }

  /// Reads a word in any letter case, if it passes the test and the token follows it.
  private mutating func word(before token: String = "", where test: (String) -> Bool = { _ in true }) -> String? {
    var ahead = rest
    guard let word = ahead.takeName(withColons: false).map({ String(decoding: $0, as: UTF8.self).lowercased() }),
      test(word), ahead.skip(token: token)
    else { return nil }
    rest = ahead
    return word
  }

  private mutating func expression(strength: Int = 0) throws(SQLError) -> XPath {
    guard strength < Self.operators.count else { return try unary() }
    let symbols = Self.operators[strength]
    var left = try expression(strength: strength + 1)
    while let symbol = word(where: symbols.contains)
      ?? symbols.first(where: { $0.first?.isLetter == false && rest.skip(token: $0) })
    {
      let right = try expression(strength: strength + 1)
      if XPath.comparisons.contains(symbol), left.isNodeSet, right.isNodeSet {
        throw failure("XPATH error: comparison of two nodesets is not supported")
      }
      left = .operation(symbol, left, right)
    }
    return left
  }

  private mutating func unary() throws(SQLError) -> XPath {
    depth += 1
    defer { depth -= 1 }
    try countPart()
    if rest.skip(token: "-") { return .operation("-", .constant(.integer(0)), try unary()) }
    var left = try path()
    while left.isNodeSet, rest.skip(token: "|") {
      try countPart()
      let right = try path()
      guard right.isNodeSet else { throw failure() }
      left = .union(left, right)
    }
    return left
  }

  private mutating func path() throws(SQLError) -> XPath {
    rest = rest.drop(while: isBlank)
    var isAtRoot = rest.first == UInt8(ascii: "/")
    var first = isAtRoot ? .root : try primary()
    if first == nil { first = try step(from: .context) }
    guard var path = first else { throw failure() }
    while path.isNodeSet, rest.skip(token: "/") {
      if rest.skip(token: "/") { (path, isAtRoot) = (.step(path, .descendantOrSelf, name: nil), false) }
      guard let next = try step(from: path) ?? (isAtRoot ? path : nil) else { throw failure() }
      (path, isAtRoot) = (next, false)
    }
    return path
  }

  /// nil if none follows.
  private mutating func step(from start: XPath) throws(SQLError) -> XPath? {
    try countPart()
    if rest.skip(token: "..") { return .step(start, .parent, name: nil) }
    if rest.skip(".") { return start }
    let written = rest.skip("@") ? "attribute" : word(before: "::")
    guard let axis = XPath.Axis(rawValue: written ?? "child") else {
      throw SQLError(.featureNotSupported, "The XPath axis '\(written ?? "")' is not supported")
    }
    var path = start
    if word(before: "(", where: Self.nodeTypes.contains) != nil {
      // MariaDB ignores a test of the node's type.
      try expect(")")
    } else if rest.skip(token: "*") {
      path = .step(start, axis, name: nil)
    } else if let name = rest.takeName() {
      guard name.last != UInt8(ascii: ":") else { throw failure() }
      path = .step(start, axis, name: name)
    } else {
      guard written == nil else { throw failure() }
      return nil
    }
    let outer = exchange(&isInPredicate, with: true)
    defer { isInPredicate = outer }
    while rest.skip(token: "[") {
      path = .filter(path, predicate: try expression())
      try expect("]")
    }
    return path
  }

  /// A literal, a variable, a call, or an expression in parentheses; nil if none follows.
  private mutating func primary() throws(SQLError) -> XPath? {
    if let text = rest.takeLiteral() { return .constant(.text(String(decoding: text, as: UTF8.self))) }
    if let name = word(before: "(", where: { Self.argumentCounts[$0] != nil }) { return try call(name) }
    if rest.skip("$") {
      let name = (rest.skip("@") ? "@" : "") + (word() ?? "")
      guard let value = variables[name] else {
        throw SQLError(.featureNotSupported, "The XPath variable $\(name) is supported only if the path is a literal")
      }
      return .constant(value)
    }
    if rest.skip("(") {
      let inner = try expression()
      try expect(")")
      return inner
    }
    let start = rest
    guard !rest.take(while: isDigit).isEmpty else { return nil }
    if rest.skip(".") { rest = rest.drop(while: isDigit) }
    let digits = String(decoding: start[..<rest.startIndex], as: UTF8.self)
    guard Double(digits)?.isFinite == true else {
      throw SQLError(mysql: 1367, "Illegal double '\(digits.prefix(32))' value found during parsing")
    }
    guard !digits.utf8.contains(UInt8(ascii: ".")) else { return .constant(XPathValue(number: digits)) }
    // As in MariaDB, an integer is read without a sign, and then used with one.
    return .constant(.integer(Int64(truncatingIfNeeded: UInt64(digits) ?? .max)))
  }

  private mutating func call(_ name: String) throws(SQLError) -> XPath {
    var arguments: [XPath] = []
    while !rest.skip(token: ")") {
      if !arguments.isEmpty { try expect(",") }
      arguments.append(try expression())
    }
    guard Self.argumentCounts[name]?.contains(arguments.count) == true,
      !["count", "sum"].contains(name) || arguments[0].isNodeSet,
      isInPredicate || !arguments.isEmpty || name == "true" || name == "false"
    else { throw failure("XPATH syntax error in the arguments of \(name)() before") }
    return .call(name, name == "string-length" && arguments.isEmpty ? [.context] : arguments)
  }
}
