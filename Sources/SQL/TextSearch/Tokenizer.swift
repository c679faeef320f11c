/// Splits a document into tokens, as PostgreSQL's default parser does (manual, 12.5).
///
/// A URL and a hyphenated word are followed by their parts. All other tokens together are the whole document.
package struct Tokenizer {
  package struct Token {
    package var kind: TokenKind
    package var range: Range<Int>
  }

  enum Class { case other, digit, ascii, letter, mark }

  package let bytes: [UInt8]
  /// Of the character that each byte belongs to.
  private let classes: [Class]
  package private(set) var tokens: [Token] = []
  /// No host name and no markup begins before these places. They keep the time linear.
  var (noHostBefore, noCommentBefore) = (0, 0)
  /// Within `<script>` or `<style>`.
  private var isInCode = false

  /// - Parameter isInCLocale: there, all characters outside of ASCII are letters.
  package init(_ text: String, isInCLocale: Bool = false) {
    bytes = Array(text.utf8)
    var classes: [Class] = []
    classes.reserveCapacity(bytes.count)
    for scalar in text.unicodeScalars {
      let found = isInCLocale && !scalar.isASCII ? .letter : Self.classify(scalar)
      for _ in 0..<UTF8.width(scalar) { classes.append(found) }
    }
    self.classes = classes
    var place = 0
    while place < bytes.count, !Interruption.isRequested { place = token(at: place) }
  }

  static func classify(_ scalar: Unicode.Scalar) -> Class {
    if scalar.isASCII {
      return scalar.value &- 0x30 < 10 ? .digit : (scalar.value | 0x20) &- 0x61 < 26 ? .ascii : .other
    }
    let properties = scalar.properties
    if properties.isAlphabetic || properties.generalCategory == .decimalNumber { return .letter }
    return [.nonspacingMark, .enclosingMark, .spacingMark, .format].contains(properties.generalCategory)
      ? .mark : .other
  }

  // MARK: Characters

  func kind(_ place: Int) -> Class { place < bytes.count ? classes[place] : .other }
  /// Only ASCII characters are themselves.
  subscript(place: Int) -> Unicode.Scalar { Unicode.Scalar(place < bytes.count ? bytes[place] : 0) }
  func isDigit(_ place: Int) -> Bool { kind(place) == .digit }
  func isPlain(_ place: Int) -> Bool { kind(place) == .digit || kind(place) == .ascii }
  func isAlphanumeric(_ place: Int) -> Bool { isPlain(place) || kind(place) == .letter }
  func isSpace(_ place: Int) -> Bool { self[place] == " " || self[place].value &- 9 < 5 }
  func has(_ text: String, at place: Int) -> Bool { place <= bytes.count && bytes[place...].starts(with: text.utf8) }

  func skip(from start: Int, while test: (Int) -> Bool) -> Int {
    var place = start
    while place < bytes.count, test(place) { place += 1 }
    return place
  }

  // MARK: Tokens

  /// Adds a token, and returns its end.
  @discardableResult
  mutating func add(_ kind: TokenKind, _ start: Int, _ end: Int) -> Int {
    tokens.append(Token(kind: kind, range: start..<end))
    return end
  }

  /// Adds the tokens that begin here, and returns their end.
  private mutating func token(at start: Int) -> Int {
    if self[start] == "<", let end = tagEnd(start) {
      let name = String(decoding: bytes[start..<skip(from: start + 2, while: isPlain)], as: UTF8.self).lowercased()
      if ["<script", "<style", "</script", "</style"].contains(name) { isInCode = !name.hasPrefix("</") }
      return add(.tag, start, end)
    }
    if isInCode { return add(.blank, start, skip(from: start + 1) { self[$0] != "<" }) }
    if isDigit(start) { return number(at: start) }
    if isAlphanumeric(start) { return word(at: start) }
    switch self[start] {
    case "-", "+":
      guard isDigit(start + 1) else { break }
      let (kind, end) = numberEnd(start + 1)
      return kind == .version ? add(.blank, start, start + 1) : add(kind == .uint ? .int : kind, start, end)
    case "&": if let end = entityEnd(start) { return add(.entity, start, end) }
    case "/", "~", ".": if let end = pathEnd(start, isFirst: true) { return add(.file, start, end) }
    default: break
    }
    return add(
      .blank, start, skip(from: start + 1) { !isAlphanumeric($0) && !"<-+&/".unicodeScalars.contains(self[$0]) })
  }

  private mutating func number(at start: Int) -> Int {
    let digits = skip(from: start, while: isDigit)
    let (found, end) = numberEnd(start)
    if self[digits] == "." || found == .uint, let end = address(at: start) { return end }
    if found != .uint { return add(found, start, end) }
    if kind(digits) != .other { return word(at: start) }
    return (self[digits] == "/" ? pathEnd(digits) : nil).map { add(.file, start, $0) } ?? add(.uint, start, digits)
  }

  private func numberEnd(_ start: Int) -> (kind: TokenKind, end: Int) {
    var (end, points) = (skip(from: start, while: isDigit), 0)
    while self[end] == ".", isDigit(end + 1) { (end, points) = (skip(from: end + 1, while: isDigit), points + 1) }
    if points > 1 { return (.version, end) }
    let exponent = self[end + 1] == "+" || self[end + 1] == "-" ? end + 2 : end + 1
    if self[end] == "e" || self[end] == "E", isDigit(exponent) {
      return (.sfloat, skip(from: exponent, while: isDigit))
    }
    return (points == 0 ? .uint : .float, end)
  }

  /// The end of letters, digits and marks, and the worst of them: 0 for ASCII letters, 1 for others, 2 for digits.
  private func run(from start: Int) -> (end: Int, level: Int) {
    var level = 0
    let end = skip(from: start) { place in
      let found = kind(place)
      if found == .digit { level = 2 } else if found == .letter || found == .mark { level = max(level, 1) }
      return found != .other
    }
    return (end, level)
  }

  private mutating func word(at start: Int) -> Int {
    let (end, level) = run(from: start)
    if kind(start) == .ascii, let end = address(at: start) { return end }
    if level != 1 {
      if self[end] == "@", let host = host(at: end + 1, endsAtSlash: true), host.kind == .host {
        return add(.email, start, host.end)
      }
      if level == 0, has("://", at: end) { return add(.scheme, start, end + 3) }
      if self[end] == "/" || self[end] == ".", let path = pathEnd(end) { return add(.file, start, path) }
    }
    var (parts, worst) = ([(start: start, end: end, level: level)], level)
    while let last = parts.last?.end, self[last] == "-", isAlphanumeric(last + 1), case let part = run(from: last + 1),
      skip(from: last + 1, while: isDigit) < part.end
    {
      parts.append((last + 1, part.end, part.level))
      worst = max(worst, part.level)
    }
    guard parts.count > 1 else { return add([.asciiword, .word, .numword][level], start, end) }
    let whole = add([.asciihword, .hword, .numhword][worst], start, parts[parts.count - 1].end)
    for part in parts {
      add([.asciiPart, .wordPart, .numberPart][part.level], part.start, part.end)
      if part.end < whole { add(.blank, part.end, part.end + 1) }
    }
    // In `foo-bar-1`, the number has no sign.
    return self[whole] == "-" && kind(whole + 1) != .other ? add(.blank, whole, whole + 1) : whole
  }
}
