import MySQLValues
import SQLTree
import SQLTypes

struct Token {
  enum Kind { case word, quotedName, string, number, hexadecimal, symbol, variable, end }

  var kind: Kind
  var start: Int
  var end: Int
  /// A word in lower case, or a symbol.
  var key = ""
  /// What stands between quotes, the bytes of a hexadecimal literal, or a variable's name with its `@`.
  var content: [UInt8] = []

  var text: String { String(decoding: content, as: UTF8.self) }
}

/// Splits MySQL's SQL into tokens. It reads bytes, because strings may hold any.
struct MySQLLexer {
  /// Comments such as `/*!40101 … */` are SQL up to this version, MariaDB's 10.11.
  private static let version = 101_100
  /// Comments with this version are SQL only for Kunlog.
  static let ownVersion = 999_023

  let bytes: [UInt8]
  var mode: MySQLMode
  /// For a binlog, in which the server has removed the `!` of the comments that it has skipped.
  var readsAllVersions = false
  private(set) var place = 0
  private var isInVersionComment = false
  /// The text of the version comments that were skipped.
  private(set) var skippedClauses: [String] = []
  /// What is SQL in a comment for any version of MySQL, because a table would be another one without it.
  private static let honouredClauses: Set<String> = ["invisible", "not enforced"]

  init(_ bytes: [UInt8], mode: MySQLMode) {
    self.bytes = bytes
    self.mode = mode
  }

  func text(_ range: Range<Int>) -> String { String(decoding: bytes[range], as: UTF8.self) }

  func syntaxError(at start: Int, _ reason: String? = nil) -> SQLError {
    let line = bytes[..<start].count { $0 == 0x0a } + 1
    return SQLError(
      mysql: 1064,
      "You have an error in your SQL syntax\(reason.map { " (\($0))" } ?? "") near '\(text(start..<min(bytes.count, start + 80)))' at line \(line)"
    )
  }

  private func peek(_ distance: Int = 0) -> Unicode.Scalar {
    Unicode.Scalar(place + distance < bytes.count ? bytes[place + distance] : 0)
  }
  private static func isDigit(_ scalar: Unicode.Scalar) -> Bool { scalar.value &- 0x30 < 10 }
  private static func isInName(_ scalar: Unicode.Scalar) -> Bool {
    (scalar.value | 0x20) &- 0x61 < 26 || isDigit(scalar) || scalar == "_" || scalar == "$" || scalar.value >= 0x80
  }

  private mutating func skip(while condition: (Unicode.Scalar) -> Bool) {
    while place < bytes.count, condition(peek()) { place += 1 }
  }

  mutating func all() throws(SQLError) -> [Token] {
    var tokens: [Token] = []
    while tokens.last?.kind != .end { tokens.append(try next()) }
    return tokens
  }

  mutating func next() throws(SQLError) -> Token {
    try skipBlanksAndComments()
    var token = Token(kind: .end, start: place, end: place)
    guard place < bytes.count else { return token }
    let followsName = place > 0 && (Self.isInName(peek(-1)) || peek(-1) == "`")
    switch peek() {
    case "'", "\"", "`":
      let isName = peek() == "`" || peek() == "\"" && mode.contains(.ansiQuotes)
      token.kind = isName ? .quotedName : .string
      token.content = try quoted(hasEscapes: !isName && !mode.contains(.noBackslashEscapes))
    case "@":
      token.kind = .variable
      place += peek(1) == "@" ? 2 : 1
      skip { Self.isInName($0) || $0 == "." }
      token.content = Array(bytes[token.start..<place])
      if token.content.count == 1, ["'", "\"", "`"].contains(peek()) { token.content += try quoted(hasEscapes: false) }
    case "." where Self.isDigit(peek(1)) && !followsName, "0"..."9": try number(&token)
    case "\\" where peek(1) == "N":
      (token.kind, token.key) = (.word, "null")
      place += 2
    case let first where Self.isInName(first): try word(&token)
    default:
      token.kind = .symbol
      switch (peek(), peek(1)) {
      case ("<", "="), ("-", ">"): place += peek(2) == ">" ? 3 : 2
      case (">", "="), ("!", "="), (":", "="), ("<", ">"), ("<", "<"), (">", ">"), ("|", "|"), ("&", "&"), (".", "."):
        place += 2
      default: place += 1
      }
      token.key = text(token.start..<place)
    }
    token.end = place
    return token
  }

  private mutating func word(_ token: inout Token) throws(SQLError) {
    skip(while: Self.isInName)
    token.kind = .word
    let letters = bytes[token.start..<place]
    token.key = String(unsafeUninitializedCapacity: letters.count) { buffer in
      for (place, byte) in letters.enumerated() { buffer[place] = byte &- 0x41 < 26 ? byte | 0x20 : byte }
      return letters.count
    }
    var digits = letters.dropFirst(2)
    let isQuoted = peek() == "'" && (token.key == "x" || token.key == "b")
    if isQuoted {
      digits = try quoted(hasEscapes: false)[...]
    } else if letters.first != 0x30 || digits.isEmpty {
      return
    }
    let letter = Unicode.Scalar(isQuoted ? letters[token.start] | 0x20 : letters[token.start + 1])
    if let content = letter == "x" ? Self.bytes(digits, bits: 4) : letter == "b" ? Self.bytes(digits, bits: 1) : nil {
      (token.kind, token.key, token.content) = (.hexadecimal, "", content)
    } else if isQuoted {
      throw syntaxError(at: token.start)
    }
  }

  private static func bytes(_ digits: ArraySlice<UInt8>, bits: Int) -> [UInt8]? {
    var bytes = [UInt8](repeating: 0, count: (digits.count * bits + 7) / 8)
    for (place, digit) in digits.reversed().enumerated() {
      let value = digit &- 0x30 < 10 ? digit - 0x30 : (digit | 0x20) &- 0x61 < 6 ? (digit | 0x20) - 0x57 : 16
      guard value >> bits == 0 else { return nil }
      bytes[bytes.count - 1 - place * bits / 8] |= value << (place * bits % 8)
    }
    return bytes
  }

  /// A name may begin with digits.
  private mutating func number(_ token: inout Token) throws(SQLError) {
    token.kind = .number
    skip(while: Self.isDigit)
    let whole = place
    if peek() == ".", peek(1) != "." { place += 1 }
    skip(while: Self.isDigit)
    if peek() == "e" || peek() == "E", Self.isDigit(peek(peek(1) == "-" || peek(1) == "+" ? 2 : 1)) {
      place += 2
      skip(while: Self.isDigit)
    }
    if place == whole, Self.isInName(peek()) { try word(&token) }
  }

  private mutating func quoted(hasEscapes: Bool) throws(SQLError) -> [UInt8] {
    let (start, quote) = (place, peek())
    var content: [UInt8] = []
    place += 1
    while true {
      let plain = place
      skip { $0 != quote && ($0 != "\\" || !hasEscapes) }
      content += bytes[plain..<place]
      if peek() == quote, peek(1) != quote { break }
      guard place + 1 < bytes.count else { throw syntaxError(at: start, "the quote is not closed") }
      switch peek(1) {
      case "0": content.append(0)
      case "b": content.append(8)
      case "t": content.append(9)
      case "n": content.append(10)
      case "r": content.append(13)
      case "Z": content.append(26)
      // For LIKE.
      case "%", "_": content += bytes[place...place + 1]
      default: content.append(bytes[place + 1])
      }
      place += 2
    }
    place += 1
    return content
  }

  private mutating func skipBlanksAndComments() throws(SQLError) {
    while true {
      skip { $0 == " " || $0.value &- 9 < 5 }
      switch (peek(), peek(1)) {
      case ("-", "-") where peek(2).value <= 0x20, ("#", _): skip { $0 != "\n" }
      case ("*", "/") where isInVersionComment:
        place += 2
        isInVersionComment = false
      case ("/", "*"): try comment()
      default: return
      }
    }
  }

  /// The rest of a comment, without blanks around it.
  private func clause(from start: Int) -> String {
    let end = (start..<bytes.count).first { bytes[$0...].starts(with: "*/".utf8) } ?? bytes.count
    return text(start..<end).split(whereSeparator: \.isWhitespace).joined(separator: " ")
  }

  private mutating func comment() throws(SQLError) {
    let start = place
    let isForMariaDB = peek(2) == "M"
    place += isForMariaDB ? 3 : 2
    if peek() == "!" {
      place += 1
      let digits = bytes[place...].prefix(6).prefix { Self.isDigit(Unicode.Scalar($0)) }
      let version = digits.count >= 5 ? Int(text(digits.indices)) ?? 0 : 0
      // MariaDB does not follow MySQL from 5.7 on.
      let isForLaterMySQL = !isForMariaDB && (50_700..<100_000).contains(version)
      let clause = isForLaterMySQL ? clause(from: place + digits.count) : ""
      if readsAllVersions || version == Self.ownVersion || version <= Self.version && !isForLaterMySQL
        || Self.honouredClauses.contains(clause.lowercased())
      {
        if digits.count >= 5 { place += digits.count }
        isInVersionComment = true
        return
      }
      // No server runs what has the highest version: it is meant for the client.
      if version != 999_999 { skippedClauses.append(self.clause(from: place + digits.count)) }
    }
    while peek() != "*" || peek(1) != "/" {
      guard place < bytes.count else { throw syntaxError(at: start, "the comment is not closed") }
      place += 1
    }
    place += 2
  }
}
