extension JSONPath {
  package init(_ text: String) throws(SQLError) {
    var parser = JSONPathParser(rest: Array(text.utf8)[...])
    isStrict = !parser.accept("lax") && parser.accept("strict")
    root = try parser.expression()
    guard parser.rest.allSatisfy(isSpace) else { throw parser.unexpected }
  }
}

private struct JSONPathParser {
  typealias Node = JSONPath.Node
  /// It bounds the depth of recursion, here and in the evaluation.
  private static let maximumParts = 250

  var rest: ArraySlice<UInt8>
  var parts = 0
  /// Those that have a meaning here.
  var symbols = ["$"]

  var unexpected: SQLError {
    SQLError(
      .syntaxError,
      "syntax error at \(rest.isEmpty ? "end" : "or near \"\(String(decoding: rest.prefix(10), as: UTF8.self))\"") of jsonpath input"
    )
  }

  private static func isWord(_ byte: UInt8) -> Bool { isLetter(byte) || isDigit(byte) || byte == 0x5f || byte >= 0x80 }

  mutating func accept(_ token: String) -> Bool {
    rest = rest.drop(while: isSpace)
    let after = rest.dropFirst(token.utf8.count)
    guard rest.lazy.map(lowercase).starts(with: token.utf8),
      !isLetter(rest.first ?? 0) || !Self.isWord(after.first ?? 0)
    else { return false }
    rest = after
    return true
  }

  private mutating func accept(oneOf tokens: [String]) -> String? { tokens.first { accept($0) } }
  private mutating func expect(_ token: String) throws(SQLError) { if !accept(token) { throw unexpected } }

  private mutating func take(while test: (UInt8) -> Bool) -> String {
    let taken = rest.prefix(while: test)
    rest = rest.dropFirst(taken.count)
    return String(decoding: taken, as: UTF8.self)
  }

  private mutating func string() throws(SQLError) -> String? {
    guard accept("\"") else { return nil }
    var isEscaped = false
    let inner = take { byte in
      defer { isEscaped = !isEscaped && byte == 0x5c }
      return isEscaped || byte != 0x22
    }
    guard accept("\""), let value = try? JSONParser.parse("\"\(inner)\"") else { throw unexpected }
    return value.unquotedText
  }

  private mutating func count() throws(SQLError) {
    parts += 1
    guard parts <= Self.maximumParts else {
      throw SQLError(.statementTooComplex, "a jsonpath can have at most \(Self.maximumParts) parts")
    }
  }

  mutating func expression(_ level: Int = 0) throws(SQLError) -> Node {
    guard level < JSONPath.levels.count else { return try operand() }
    var left = try expression(level + 1)
    if level == 2, accept("like_regex") { return try like(left) }
    while let name = level == 2 && accept("<>") ? "!=" : accept(oneOf: JSONPath.levels[level]) {
      let right = try expression(level + 1)
      guard left.isPredicate == (level < 2), right.isPredicate == (level < 2) else { throw unexpected }
      left = .binary(name, left, right)
    }
    return left
  }

  private mutating func like(_ value: Node) throws(SQLError) -> Node {
    guard let pattern = try string(), let flags = accept("flag") ? try string() : "",
      flags.allSatisfy({ "ismq".contains($0) })
    else { throw unexpected }
    let lines = flags.contains("m") ? flags.contains("s") ? "w" : "n" : flags.contains("s") ? "s" : "p"
    return .like(
      value, try RegularExpression(pattern, flags: lines + flags.filter { "iq".contains($0) }), pattern: pattern,
      flags: "ismq".filter { flags.contains($0) })
  }

  private mutating func operand() throws(SQLError) -> Node {
    try count()
    if let name = accept(oneOf: ["+", "-", "!", "exists"]) {
      let value = try operand()
      guard value.isPredicate == (name == "!") else { throw unexpected }
      if case .literal(.number(let number)) = value, name != "exists" {
        return .literal(.number(name == "-" ? number.negated() : number))
      }
      return .unary(name, value)
    }
    var node = try primary()
    while let step = try step() {
      try count()
      node = .step(node, step)
    }
    return node
  }

  private mutating func primary() throws(SQLError) -> Node {
    if accept("(") {
      let inner = try expression()
      try expect(")")
      return inner.isPredicate && accept("is unknown") ? .unary("is unknown", inner) : inner
    }
    if let word = accept(oneOf: ["true", "false", "null"]) { return .literal(try JSONParser.parse(word)) }
    if let text = try string() { return .literal(.string(text)) }
    if let symbol = accept(oneOf: symbols) {
      if symbol == "$", rest.first == 0x22, let name = try string() { return .variable(name) }
      return symbol == "$" && Self.isWord(rest.first ?? 0) ? .variable(take(while: Self.isWord)) : .symbol(symbol)
    }
    var previous: UInt8 = 0
    var hasPoint = false
    let text = take { byte in
      defer { (previous, hasPoint) = (byte, hasPoint || !isDigit(byte)) }
      return isDigit(byte) || byte == 0x2e && !hasPoint || lowercase(byte) == 0x65 || lowercase(previous) == 0x65
    }
    guard let number = try? NumericValue(parsing: text) else { throw unexpected }
    return .literal(.number(number))
  }

  private mutating func expression(knowing symbol: String) throws(SQLError) -> Node {
    symbols.append(symbol)
    defer { symbols.removeLast() }
    return try expression()
  }

  private mutating func step() throws(SQLError) -> JSONPath.Step? {
    if accept("?") {
      guard accept("("), case let test = try expression(knowing: "@"), test.isPredicate, accept(")") else {
        throw unexpected
      }
      return .filter(test)
    }
    if accept("[") {
      var parts: [(from: Node, to: Node?)] = []
      if !accept("*") {
        repeat {
          parts.append((try expression(knowing: "last"), accept("to") ? try expression(knowing: "last") : nil))
        } while accept(",")
      }
      try expect("]")
      return .elements(parts.isEmpty ? nil : parts)
    }
    guard accept(".") else { return nil }
    if accept("**") {
      guard accept("{") else { return .descendants(from: 0, to: .max) }
      guard let from = depth(), let to = accept("to") ? depth() : from, accept("}") else { throw unexpected }
      return .descendants(from: from, to: to)
    }
    if accept("*") { return .member(nil) }
    if let name = try string() { return .member(name) }
    let name = take(while: Self.isWord)
    guard !name.isEmpty else { throw unexpected }
    guard ["type", "size", "double", "ceiling", "floor", "abs", "datetime", "keyvalue"].contains(name), accept("(")
    else { return .member(name) }
    let template = name == "datetime" ? try string() : nil
    try expect(")")
    return .method(name, template: template)
  }

  private mutating func depth() -> Int? { accept("last") ? .max : Int(take(while: isDigit)) }
}
