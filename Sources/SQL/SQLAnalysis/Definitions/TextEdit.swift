import SQLTree
import SQLTypes

/// Replaces names in SQL at the locations that the parser has given them. All ranges refer to the original text.
package struct TextEdit {
  package let bytes: [UInt8]
  private var replacements: [Range<Int>: String] = [:]

  package init(_ text: String) { bytes = Array(text.utf8) }

  package mutating func replace(_ range: Range<Int>, with text: String) { replacements[range] = text }

  package func result(from start: Int = 0) -> String {
    var result = bytes
    for (range, text) in replacements.sorted(by: { $0.key.lowerBound > $1.key.lowerBound }) {
      // A name in quotes may touch a keyword.
      let before = isInWord(range.lowerBound - 1) && !text.hasPrefix(" ") ? " " : ""
      let after = isInWord(range.upperBound) && !text.hasSuffix(" ") ? " " : ""
      result.replaceSubrange(range, with: (before + text + after).utf8)
    }
    return String(decoding: result[start...], as: UTF8.self)
  }

  /// The whole of a name, which may be qualified.
  package func name(at location: SourceLocation) -> Range<Int> {
    location..<(words(at: location).last?.upperBound ?? location)
  }

  /// The identifiers of a name; at least one. The last one of `t.*` is empty.
  func words(at location: SourceLocation) -> [Range<Int>] {
    var words = [word(at: location)]
    while case let dot = skippingBlanks(from: words[words.count - 1].upperBound), has(".", at: dot) {
      words.append(word(at: skippingBlanks(from: dot + 1)))
    }
    return words
  }

  /// Whether the last identifier of the name at a location is a spelling of this one.
  func spells(_ name: String, at location: SourceLocation) -> Bool {
    guard bytes.indices.contains(location), let range = words(at: location).last else { return false }
    let written = String(decoding: bytes[range], as: UTF8.self)
    return written == name.quoted(with: "\"") || written.lowercased() == name.lowercased()
  }

  package struct Token {
    package var text: String
    package var range: Range<Int>
    /// The number of parentheses and brackets around it, counted from the first token.
    package var depth: Int
  }

  package func tokens(from start: Int) -> [Token] {
    bytes.withUnsafeBufferPointer { buffer in
      var (scanner, depth, tokens) = (SQLScanner(buffer, from: start), 0, [Token]())
      while let token = scanner.next() {
        let text = String(decoding: buffer[token.start..<token.end], as: UTF8.self)
        if text == ")" || text == "]" { depth -= 1 }
        tokens.append(Token(text: text, range: token.start..<token.end, depth: depth))
        if text == "(" || text == "[" { depth += 1 }
      }
      return tokens
    }
  }

  func skippingBlanks(from start: Int) -> Int { bytes.dropFirst(start).firstIndex { $0 > 0x20 } ?? bytes.count }

  private func word(at start: Int) -> Range<Int> {
    var end = start
    // Two quotes in a row end the identifier and open it again.
    while has("\"", at: end) { end = bytes[(end + 1)...].firstIndex(of: bytes[end]).map { $0 + 1 } ?? bytes.count }
    guard end == start else { return start..<end }
    while isInWord(end) { end += 1 }
    return start..<end
  }

  private func has(_ sign: Unicode.Scalar, at place: Int) -> Bool {
    place < bytes.count && bytes[place] == UInt8(ascii: sign)
  }

  private func isInWord(_ place: Int) -> Bool {
    guard bytes.indices.contains(place) else { return false }
    return bytes[place] >= 0x80 || has("$", at: place) || Unicode.Scalar(bytes[place]).properties.isIDContinue
  }
}
