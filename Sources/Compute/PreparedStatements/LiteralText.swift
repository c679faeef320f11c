import SQLTypes

/// A statement with its literals replaced by parameters. Statements that differ only in literals can then share a plan.
///
/// Only literals that mean the same as a parameter are replaced: whole values in the rows of INSERT … VALUES, the right
/// side of a comparison, and a number that an assignment of UPDATE adds or subtracts last.
/// Other statements than SELECT, INSERT, UPDATE and DELETE are left alone, and so are texts
/// with comments, escapes, dollar quotes or parameters, which this scanner does not read.
package struct LiteralText: Equatable {
  /// A replaced literal.
  package struct Literal: Equatable {
    /// The content of a string, or a number with its sign.
    package var text: String
    package var isNumber: Bool
    /// Whether it is a value in a row of VALUES rather than in a comparison.
    package var isRowValue: Bool
    /// Of an operand, whose type decides that of the result. Others take the type that their place asks for.
    package var type = SQLType.unknown
  }

  /// The text with `$1`, `$2` … in place of the literals.
  package let text: String
  package let literals: [Literal]

  /// The key of the shared plan. It includes which literals are numbers, because a number and a string can mean
  /// different things in the same place.
  package let key: String

  /// Texts with more literals rarely share a plan.
  private static let maximumLiterals = 64
  /// The plan cache does not keep longer texts.
  private static let maximumBytes = 16 << 10

  /// nil if the text cannot be read or has no replaceable literal.
  package init?(_ sql: String) {
    let scanned = sql.utf8.withContiguousStorageIfAvailable { bytes -> (String, [Literal])? in
      guard bytes.count <= Self.maximumBytes else { return nil }
      var scanner = LiteralScanner(UnsafeRawBufferPointer(bytes))
      guard scanner.run(), !scanner.literals.isEmpty, scanner.literals.count <= Self.maximumLiterals else { return nil }
      return (String(decoding: scanner.output, as: UTF8.self), scanner.literals)
    }
    guard let (text, literals) = scanned ?? nil else { return nil }
    self.text = text
    self.literals = literals
    let kinds: [UInt8] = literals.map { $0.type.oid == SQLType.int4.oid ? 0x69 : $0.isNumber ? 0x6e : 0x73 }
    key = text + "\0" + String(decoding: kinds, as: UTF8.self)
  }
}

/// Scans a statement token by token (PostgreSQL 15 manual, 4.1) and copies it with its literals replaced.
private struct LiteralScanner {
  /// The kind of the previous token.
  private enum Before: Equatable {
    case comparison
    /// An opening parenthesis or a comma.
    case opening
    /// A minus sign after an opening parenthesis or comma, not copied yet.
    case sign
    /// The same after a comparison.
    case comparedSign
    /// Plus or minus after a name, in an assignment of UPDATE.
    case addition
    case name
    case other
  }

  private static let clausesOfUpdate: [StaticString] = ["set", "from", "where", "returning"]
  private static let wordsAfterComparison: [StaticString] = [
    "and", "or", "where", "order", "group", "limit", "offset", "returning", "for", "from",
  ]

  private let bytes: UnsafeRawBufferPointer
  private var place = 0
  private var depth = 0
  private var isInsert = false
  private var isUpdate = false
  private var isInValues = false
  private var isInAssignments = false
  private var before = Before.other
  private(set) var output: [UInt8] = []
  private(set) var literals: [LiteralText.Literal] = []

  init(_ bytes: UnsafeRawBufferPointer) {
    self.bytes = bytes
    output.reserveCapacity(bytes.count + 16)
    literals.reserveCapacity(8)
  }

  /// Returns false if the text cannot be read reliably.
  mutating func run() -> Bool {
    skipBlanks()
    guard let command = takeWord() else { return false }
    (isInsert, isUpdate) = (matches(command, "insert"), matches(command, "update"))
    guard isInsert || isUpdate || matches(command, "select") || matches(command, "delete") else { return false }
    while true {
      skipBlanks()
      guard place < bytes.count else { return depth == 0 && before != .sign }
      guard token() else { return false }
    }
  }

  private mutating func token() -> Bool {
    let byte = bytes[place]
    switch byte {
    case UInt8(ascii: "'"): return string()
    case UInt8(ascii: "0")...UInt8(ascii: "9"): return number()
    case UInt8(ascii: "."):
      if let next = peek(1), Self.isDigit(next) { return false }
      return single(.other)
    case UInt8(ascii: "("):
      depth += 1
      return single(.opening)
    case UInt8(ascii: ","): return single(.opening)
    case UInt8(ascii: ")"):
      depth -= 1
      return depth >= 0 && single(.other)
    case UInt8(ascii: "\""): return quotedName()
    case UInt8(ascii: ";"):
      // A semicolon is accepted only at the end.
      place += 1
      skipBlanks()
      return place == bytes.count
    case UInt8(ascii: "["), UInt8(ascii: "]"), UInt8(ascii: ":"): return single(.other)
    default:
      if Self.isOperator(byte) { return operatorToken() }
      guard let word = takeWord() else { return false }
      // Queries of the system catalog are numerous and rarely repeated, so they are not cached.
      if matches(word.prefix(3), "pg_") || matches(word, "information_schema") { return false }
      // E'…', B'…', date'…' and U&'…' are not plain strings.
      if let next = peek(0), next == UInt8(ascii: "'") || next == UInt8(ascii: "&") { return false }
      if depth == 0 { isInValues = isInsert && matches(word, "values") }
      if depth == 0, isUpdate, Self.clausesOfUpdate.contains(where: { matches(word, $0) }) {
        isInAssignments = matches(word, "set")
      }
      before = .name
      return true
    }
  }

  private mutating func single(_ kind: Before) -> Bool {
    guard before != .sign else { return false }
    output.append(bytes[place])
    place += 1
    before = kind
    return true
  }

  private mutating func operatorToken() -> Bool {
    guard before != .sign else { return false }
    let start = place
    while place < bytes.count, Self.isOperator(bytes[place]) { place += 1 }
    let text = bytes[start..<place]
    if text.elementsEqual("-".utf8), before == .opening, isInValues, depth == 1 {
      before = .sign
      return true
    }
    // A comment.
    for pair in zip(text, text.dropFirst()) where pair == (0x2d, 0x2d) || pair == (0x2f, 0x2a) { return false }
    let symbol = String(decoding: text, as: UTF8.self)
    if peek(0).map(Self.isDigit) == true, symbol == "=-" || symbol == "-" && before == .comparison {
      output.append(contentsOf: text.dropLast())
      before = .comparedSign
      return true
    }
    output.append(contentsOf: text)
    switch symbol {
    case "=", "<", ">", "<=", ">=", "<>", "!=": before = .comparison
    case "+", "-": before = before == .name && isInAssignments && depth == 0 ? .addition : .other
    default: before = .other
    }
    return true
  }

  private mutating func quotedName() -> Bool {
    guard before != .sign else { return false }
    let start = place
    place += 1
    while place < bytes.count, bytes[place] != UInt8(ascii: "\"") { place += 1 }
    guard place < bytes.count else { return false }
    place += 1
    output.append(contentsOf: bytes[start..<place])
    before = .other
    // A name after the rows of VALUES ends them.
    if depth == 0 { isInValues = false }
    return true
  }

  private mutating func string() -> Bool {
    guard before != .sign else { return false }
    let start = place
    var content: [UInt8] = []
    place += 1
    while true {
      guard place < bytes.count else { return false }
      let byte = bytes[place]
      // Only the parser handles backslashes, whose meaning depends on standard_conforming_strings.
      if byte == UInt8(ascii: "\\") || byte == 0 { return false }
      place += 1
      if byte == UInt8(ascii: "'") {
        guard let next = peek(0), next == UInt8(ascii: "'") else { break }
        place += 1
      }
      content.append(byte)
    }
    take(start, String(decoding: content, as: UTF8.self), isNumber: false)
    return true
  }

  private mutating func number() -> Bool {
    let start = place
    while let byte = peek(0), Self.isDigit(byte) { place += 1 }
    if let byte = peek(0), byte == UInt8(ascii: ".") {
      place += 1
      while let byte = peek(0), Self.isDigit(byte) { place += 1 }
    }
    // Only the parser handles exponents and trailing junk.
    if let byte = peek(0), Self.isName(byte) || byte == UInt8(ascii: ".") || byte == UInt8(ascii: "'") { return false }
    let digits = String(decoding: bytes[start..<place], as: UTF8.self)
    take(start, before == .sign || before == .comparedSign ? "-" + digits : digits, isNumber: true)
    return true
  }

  /// Replaces a literal if it is a whole value, else copies it.
  private mutating func take(_ start: Int, _ text: String, isNumber: Bool) {
    let wasSigned = before == .sign || before == .comparedSign
    let isRowValue = isInValues && depth == 1 && (before == .opening || before == .sign) && endsRowValue()
    let type: SQLType =
      before != .addition || !isNumber
      ? .unknown : Int32(text) != nil ? .int4 : text.utf8.contains(0x2e) ? .numeric : .unknown
    if isRowValue
      || (before == .comparison || before == .comparedSign || type.oid != SQLType.unknown.oid) && endsComparison()
    {
      literals.append(LiteralText.Literal(text: text, isNumber: isNumber, isRowValue: isRowValue, type: type))
      output.append(UInt8(ascii: "$"))
      output.append(contentsOf: String(literals.count).utf8)
    } else {
      if wasSigned { output.append(UInt8(ascii: "-")) }
      output.append(contentsOf: bytes[start..<place])
    }
    before = .other
  }

  // MARK: What follows

  private func next() -> Int {
    var place = place
    while place < bytes.count, Self.isBlank(bytes[place]) { place += 1 }
    return place
  }

  private func endsRowValue() -> Bool {
    let place = next()
    return place < bytes.count && (bytes[place] == UInt8(ascii: ",") || bytes[place] == UInt8(ascii: ")"))
  }

  private func endsComparison() -> Bool {
    let place = next()
    guard place < bytes.count else { return true }
    switch bytes[place] {
    case UInt8(ascii: ","), UInt8(ascii: ")"), UInt8(ascii: ";"): return true
    default:
      var end = place
      while end < bytes.count, Self.isName(bytes[end]) { end += 1 }
      return Self.wordsAfterComparison.contains { matches(place..<end, $0) }
    }
  }

  // MARK: Bytes

  private func peek(_ distance: Int) -> UInt8? {
    place + distance < bytes.count ? bytes[place + distance] : nil
  }

  /// Copies a word and returns its place; nil if there is none.
  private mutating func takeWord() -> Range<Int>? {
    guard before != .sign else { return nil }
    let start = place
    while place < bytes.count, Self.isName(bytes[place]) { place += 1 }
    guard place > start else { return nil }
    output.append(contentsOf: bytes[start..<place])
    return start..<place
  }

  /// Compares a token, in any letter case, with a word in lower case.
  private func matches(_ token: Range<Int>, _ word: StaticString) -> Bool {
    token.count == word.utf8CodeUnitCount
      && token.allSatisfy { place in
        let byte = bytes[place]
        return ((0x41...0x5a).contains(byte) ? byte | 0x20 : byte) == word.utf8Start[place - token.lowerBound]
      }
  }

  /// Copies a run of blanks as one.
  private mutating func skipBlanks() {
    let start = place
    while place < bytes.count, Self.isBlank(bytes[place]) { place += 1 }
    if place > start, place < bytes.count, !output.isEmpty { output.append(0x20) }
  }

  private static func isBlank(_ byte: UInt8) -> Bool { byte == 0x20 || (0x09...0x0d).contains(byte) }
  private static func isDigit(_ byte: UInt8) -> Bool { (0x30...0x39).contains(byte) }
  private static func isName(_ byte: UInt8) -> Bool {
    (0x61...0x7a).contains(byte) || (0x41...0x5a).contains(byte) || isDigit(byte) || byte == 0x5f || byte >= 0x80
  }
  private static func isOperator(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "+"), UInt8(ascii: "-"), UInt8(ascii: "*"), UInt8(ascii: "/"), UInt8(ascii: "<"),
      UInt8(ascii: ">"), UInt8(ascii: "="), UInt8(ascii: "~"), UInt8(ascii: "!"), UInt8(ascii: "@"),
      UInt8(ascii: "#"), UInt8(ascii: "%"), UInt8(ascii: "^"), UInt8(ascii: "&"), UInt8(ascii: "|"),
      UInt8(ascii: "`"), UInt8(ascii: "?"):
      true
    default: false
    }
  }
}
