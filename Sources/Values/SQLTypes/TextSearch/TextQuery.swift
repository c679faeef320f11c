/// A `tsquery` (manual, 8.11.2). Optional where it may be empty.
package indirect enum TextQuery: Sendable, Hashable {
  package struct Term: Sendable, Hashable {
    package var word: [UInt8]
    /// One bit for each `TextVector.Position.weight`; 0: any.
    package var weights: UInt8 = 0
    package var isPrefix = false

    package init(_ word: [UInt8]) { self.word = word }
    package func accepts(weight: UInt8) -> Bool { weights == 0 || weights >> weight & 1 == 1 }
  }

  package enum Operator: Sendable, Hashable {
    case or, and
    /// The right side is this many words behind the left one.
    case phrase(Int)
  }

  /// Of operators within each other. A chain of `&` or `|` counts once.
  package static let maximumDepth = 500
  package static let maximumDistance = 16_384

  case term(Term)
  case not(TextQuery)
  case and([TextQuery])
  case or([TextQuery])
  case phrase(TextQuery, distance: Int, TextQuery)

  package init(_ left: TextQuery, _ operation: Operator, _ right: TextQuery) {
    switch operation {
    case .phrase(let distance): self = .phrase(left, distance: distance, right)
    case .and: self = .and([left, right].flatMap { if case .and(let items) = $0 { items } else { [$0] } })
    case .or: self = .or([left, right].flatMap { if case .or(let items) = $0 { items } else { [$0] } })
    }
  }

  package var children: [TextQuery] {
    switch self {
    case .term: []
    case .not(let inner): [inner]
    case .and(let items), .or(let items): items
    case .phrase(let left, _, let right): [left, right]
    }
  }

  /// From left to right, with repetitions.
  package var terms: [Term] { if case .term(let term) = self { [term] } else { children.flatMap(\.terms) } }

  /// `numnode`.
  package var nodeCount: Int { children.reduce(max(1, children.count - 1)) { $0 + $1.nodeCount } }

  /// What users see and tablets store.
  package var text: String {
    var bytes: [UInt8] = []
    append(to: &bytes, within: 0)
    return String(decoding: bytes, as: UTF8.self)
  }

  private var strength: Int {
    switch self {
    case .or: 1
    case .and: 2
    case .phrase: 3
    case .not, .term: 4
    }
  }

  private func append(to bytes: inout [UInt8], within outer: Int) {
    if strength < outer { bytes += "( ".utf8 }
    switch self {
    case .term(let term):
      TextVector.appendQuoted(term.word, to: &bytes)
      if term.isPrefix || term.weights != 0 { bytes += term.isPrefix ? ":*".utf8 : ":".utf8 }
      for weight in (0...UInt8(3)).reversed() where term.weights >> weight & 1 == 1 { bytes.append(0x44 - weight) }
    case .not(let inner):
      bytes += "!".utf8
      inner.append(to: &bytes, within: 4)
    case .and(let items), .or(let items):
      for (index, item) in items.enumerated() {
        if index > 0 { bytes += strength == 1 ? " | ".utf8 : " & ".utf8 }
        item.append(to: &bytes, within: strength)
      }
    case .phrase(let left, let distance, let right):
      left.append(to: &bytes, within: 3)
      bytes += (distance == 1 ? " <-> " : " <\(distance)> ").utf8
      right.append(to: &bytes, within: 4)
    }
    if strength < outer { bytes += " )".utf8 }
  }
}

/// A query that is being built. Stop words are left out, but keep their places in phrases.
package struct PartialQuery {
  package private(set) var query: TextQuery?
  /// The places that stop words take at its left and right ends.
  private var gaps = (left: 0, right: 0)
  private var depth = 0

  /// nil is a stop word.
  package init(_ query: TextQuery?) { self.query = query }

  package mutating func negate() throws(SQLError) {
    query = query.map(TextQuery.not)
    try deepen(to: depth + 1)
  }

  package mutating func append(_ operation: TextQuery.Operator, _ other: PartialQuery) throws(SQLError) {
    let distance: Int? = if case .phrase(let distance) = operation { distance } else { nil }
    switch (query, other.query) {
    case (nil, nil):
      let width = distance.map { gaps.left + $0 + other.gaps.left } ?? max(gaps.left, other.gaps.left)
      gaps = (width, width)
    case (nil, _):
      (query, depth) = (other.query, other.depth)
      gaps = (distance.map { gaps.left + $0 + other.gaps.left } ?? other.gaps.left, other.gaps.right)
    case (_, nil): gaps.right += distance.map { $0 + other.gaps.right } ?? 0
    case (let left?, let right?):
      let stretched = distance.map { min($0 + gaps.right + other.gaps.left, TextQuery.maximumDistance) }
      let joined = TextQuery(left, stretched.map(TextQuery.Operator.phrase) ?? operation, right)
      (query, gaps) = (joined, distance == nil ? (0, 0) : (gaps.left, other.gaps.right))
      try deepen(to: joined.children.count > 2 ? max(depth, other.depth + 1) : max(depth, other.depth) + 1)
    }
  }

  private mutating func deepen(to new: Int) throws(SQLError) {
    depth = new
    guard depth <= TextQuery.maximumDepth else { throw TextQueryParser.tooDeep }
  }
}

/// Reads the syntax of `tsquery`.
package struct TextQueryParser {
  /// What a written term stands for.
  package typealias Operand = (TextQuery.Term) throws(SQLError) -> PartialQuery

  static let tooDeep = SQLError(
    .statementTooComplex, "a tsquery has at most \(TextQuery.maximumDepth) operators within each other")

  private var scanner: ByteScanner
  private let operand: Operand
  private var depth = 0

  /// - Returns: nil for an empty query.
  /// - Throws: 42601 for a malformed text.
  package static func parse(_ text: String, operand: @escaping Operand = { PartialQuery(.term($0)) }) throws(SQLError)
    -> TextQuery?
  {
    var parser = TextQueryParser(scanner: ByteScanner(text), operand: operand)
    parser.scanner.skipWhitespace()
    guard !parser.scanner.isAtEnd else { return nil }
    let result = try parser.chain(strength: 1)
    guard parser.scanner.isAtEnd else { throw parser.failure() }
    return result.query
  }

  private func failure(_ what: String = "syntax error") -> SQLError {
    SQLError(.syntaxError, "\(what) in tsquery: \"\(String(decoding: scanner.bytes, as: UTF8.self))\"")
  }

  private mutating func chain(strength: Int) throws(SQLError) -> PartialQuery {
    guard strength <= 3 else { return try single() }
    var result = try chain(strength: strength + 1)
    while let operation = try operation(strength: strength) {
      try result.append(operation, chain(strength: strength + 1))
    }
    return result
  }

  private mutating func operation(strength: Int) throws(SQLError) -> TextQuery.Operator? {
    scanner.skipWhitespace()
    if strength < 3 { return scanner.accept(strength == 1 ? "|" : "&") ? (strength == 1 ? .or : .and) : nil }
    if scanner.accept("<->") { return .phrase(1) }
    guard scanner.accept("<") else { return nil }
    let digits = scanner.digits()
    let distance = digits.reduce(0) { min($0 * 10 + Int($1 - 0x30), 1 << 20) }
    guard distance <= TextQuery.maximumDistance else {
      throw SQLError(
        .invalidParameterValue,
        "distance in phrase operator must be an integer value between zero and \(TextQuery.maximumDistance) inclusive")
    }
    guard !digits.isEmpty, scanner.accept(">") else { throw failure() }
    return .phrase(distance)
  }

  private mutating func single() throws(SQLError) -> PartialQuery {
    depth += 1
    defer { depth -= 1 }
    guard depth <= TextQuery.maximumDepth else { throw Self.tooDeep }
    scanner.skipWhitespace()
    guard !scanner.isAtEnd else { throw failure("no operand") }
    if scanner.accept("!") {
      var inner = try single()
      try inner.negate()
      return inner
    }
    if scanner.accept("(") {
      let inner = try chain(strength: 1)
      guard scanner.accept(")") else { throw failure() }
      return inner
    }
    guard scanner.peek != 0x3a, var term = try scanner.lexeme(until: "!&|()<:".utf8.contains).map(TextQuery.Term.init)
    else { throw failure() }
    if scanner.accept(":") {
      while let byte = scanner.peek, byte == 0x2a || TextVector.Position.weight(byte) != nil {
        if let weight = TextVector.Position.weight(byte) { term.weights |= 1 << weight } else { term.isPrefix = true }
        scanner.advance()
      }
    }
    return try operand(term)
  }
}
