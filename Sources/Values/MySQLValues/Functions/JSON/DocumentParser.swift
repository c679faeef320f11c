import SQLTypes

/// Reads a `Document`. Some of MariaDB's functions stop reading early, and so accept texts that are not valid.
struct DocumentParser {
  enum Extent {
    case whole
    /// Anything may follow the value.
    case firstValue
    /// Arrays and objects end at the first error.
    case untilError
  }

  /// That of a `json` column.
  private static let maximumDepth = 1000

  private var rest: ArraySlice<UInt8>
  private var hasFailed = false

  static func parse(_ text: String, _ extent: Extent = .whole) -> Document? {
    var parser = DocumentParser(rest: ArraySlice(text.utf8))
    let document = parser.value(depth: 0)
    return extent == .untilError || !parser.hasFailed && (extent == .firstValue || parser.rest.allSatisfy(isBlank))
      ? document : nil
  }

  private mutating func take(_ mark: String) -> Bool {
    rest = rest.drop(while: isBlank)
    return rest.skip(mark)
  }

  private mutating func value(depth: Int) -> Document? {
    rest = rest.drop(while: isBlank)
    let start = rest
    guard depth <= Self.maximumDepth, let kind = token() else { return nil }
    var document = Document(kind: kind)
    if !document.isScalar, !readChildren(of: &document, depth: depth + 1) { hasFailed = true }
    document.source = start.dropLast(rest.count)
    return document
  }

  private mutating func readChildren(of document: inout Document, depth: Int) -> Bool {
    let end = document.kind == .object ? "}" : "]"
    if take(end) { return true }
    repeat {
      guard let first = value(depth: depth) else { return false }
      if document.kind == .array {
        document.children.append(first)
      } else {
        guard first.kind == .string, take(":"), let member = value(depth: depth) else { return false }
        document.append(member, key: first.source)
      }
    } while !hasFailed && take(",")
    return take(end)
  }

  /// Reads a scalar or an opening bracket.
  private mutating func token() -> Document.Kind? {
    if rest.first == 0x22 { return rest.takeQuoted().map { _ in .string } }
    if rest.skip("{") { return .object }
    if rest.skip("[") { return .array }
    if rest.skip("true") || rest.skip("false") { return .boolean }
    if rest.skip("null") { return .null }
    rest.skip("-")
    let digits = rest.takeDigits()
    guard digits.count == 1 || digits.count > 1 && digits.first != 0x30 else { return nil }
    if rest.skip(".") { _ = rest.takeDigits() }
    guard rest.skip("e") || rest.skip("E") else { return .number }
    if !rest.skip("-") { rest.skip("+") }
    return rest.takeDigits().isEmpty ? nil : .number
  }
}

extension ArraySlice<UInt8> {
  /// Removes the text from the start, if it is there.
  @discardableResult
  package mutating func skip(_ text: String) -> Bool {
    guard starts(with: text.utf8) else { return false }
    removeFirst(text.utf8.count)
    return true
  }

  /// Removes a JSON string from the start and returns it with its quotes; nil if it is not valid.
  mutating func takeQuoted() -> ArraySlice<UInt8>? {
    let start = self
    guard skip("\"") else { return nil }
    while true {
      self = drop { $0 >= 0x20 && $0 != 0x22 && $0 != 0x5c }
      if skip("\"") { return start.dropLast(count) }
      if takeEscapedCharacter() != nil { continue }
      guard skip("\\"), let letter = popFirst(), letter != UInt8(ascii: "u") else { return nil }
    }
  }

  /// Removes `\u00e4`, or a pair of surrogates, from the start.
  mutating func takeEscapedCharacter() -> String? {
    var (rest, units) = (self, [UInt16]())
    while units.count < 2, rest.skip("\\u"),
      let unit = UInt16(String(decoding: rest.prefix(4), as: UTF8.self), radix: 16)
    {
      rest = rest.dropFirst(4)
      units.append(unit)
      guard let character = String(validating: units, as: UTF16.self) else { continue }
      self = rest
      return character
    }
    return nil
  }
}
