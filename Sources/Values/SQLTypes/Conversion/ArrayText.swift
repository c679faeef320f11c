/// PostgreSQL's array literals (manual, 8.15): the elements' text forms in braces, preceded by the bounds if these do
/// not start at 1.
package enum ArrayText {
  /// An array: its dimensions (none for an empty one) and the elements in row-major order, nil for NULL.
  package struct Elements: Sendable, Hashable {
    /// The length of each dimension.
    package let dimensions: [Int]
    /// The first subscript of each dimension.
    package let lowerBounds: [Int]
    /// The elements' text forms.
    package let texts: [String?]

    /// An array of one dimension.
    package init(_ texts: [String?], lowerBound: Int = 1) {
      self.init(dimensions: [texts.count], lowerBounds: [lowerBound], texts: texts)
    }

    /// An array with several dimensions, whose product is the number of elements.
    package init(dimensions: [Int], lowerBounds: [Int]? = nil, texts: [String?]) {
      self.dimensions = texts.isEmpty ? [] : dimensions
      self.lowerBounds = texts.isEmpty ? [] : lowerBounds ?? dimensions.map { _ in 1 }
      self.texts = texts
    }

    /// The same array with other elements.
    package func mapped(_ body: (String) throws(SQLError) -> String?) throws(SQLError) -> Elements {
      var mapped: [String?] = []
      mapped.reserveCapacity(texts.count)
      for text in texts {
        if let text { mapped.append(try body(text)) } else { mapped.append(nil) }
      }
      return Elements(dimensions: dimensions, lowerBounds: lowerBounds, texts: mapped)
    }

    /// An array of arrays, from their text forms: adds one dimension.
    /// - Throws: 2202E if their dimensions differ, 54000 for too many dimensions.
    package init(joining arrays: [String]) throws(SQLError) {
      var texts: [String?] = []
      var inner: [Int]?
      for array in arrays {
        let part = try ArrayText.parse(array)
        guard (inner ?? part.dimensions) == part.dimensions else {
          throw SQLError(
            .arraySubscriptError, "multidimensional arrays must have array expressions with matching dimensions")
        }
        inner = part.dimensions
        texts += part.texts
      }
      let dimensions = [arrays.count] + (inner ?? [])
      if dimensions.count > ArrayText.maximumDimensions { throw ArrayText.tooManyDimensions(dimensions.count) }
      self.init(dimensions: dimensions, texts: texts)
    }

    /// The last subscript of a dimension.
    package func upperBound(_ dimension: Int) -> Int { lowerBounds[dimension] + dimensions[dimension] - 1 }

    /// The bounds as returned by `array_dims`: `[1:2][0:1]`.
    package var boundsText: String {
      dimensions.indices.map { "[\(lowerBounds[$0]):\(upperBound($0))]" }.joined()
    }
  }

  /// The maximum number of dimensions.
  static let maximumDimensions = 6
  /// The maximum number of elements: PostgreSQL's limit for pointers in one value.
  static let maximumElements = 134_217_727

  /// Formats an array literal.
  package static func text(_ elements: Elements) -> String {
    if elements.texts.isEmpty { return "{}" }
    var bytes: [UInt8] = []
    if elements.lowerBounds.contains(where: { $0 != 1 }) { bytes.append(contentsOf: "\(elements.boundsText)=".utf8) }
    var rest = elements.texts[...]
    append(elements.dimensions[...], &rest, to: &bytes)
    return String(decoding: bytes, as: UTF8.self)
  }

  /// Formats the literal of a one-dimensional array.
  package static func text(_ elements: [String?]) -> String { text(Elements(elements)) }

  private static func append(
    _ dimensions: ArraySlice<Int>, _ rest: inout ArraySlice<String?>, to bytes: inout [UInt8]
  ) {
    bytes.append(0x7b)
    for index in 0..<(dimensions.first ?? 0) {
      if index > 0 { bytes.append(0x2c) }
      if dimensions.count > 1 {
        append(dimensions.dropFirst(), &rest, to: &bytes)
      } else {
        append(rest.popFirst() ?? nil, to: &bytes)
      }
    }
    bytes.append(0x7d)
  }

  private static func append(_ element: String?, to bytes: inout [UInt8]) {
    guard let element else {
      bytes.append(contentsOf: "NULL".utf8)
      return
    }
    let needsQuotes =
      element.isEmpty || (element.utf8.count == 4 && lowercaseASCII(element) == "null")
      || element.utf8.contains { isSpace($0) || [0x7b, 0x7d, 0x2c, 0x22, 0x5c].contains($0) }
    guard needsQuotes else {
      bytes.append(contentsOf: element.utf8)
      return
    }
    bytes.append(0x22)
    for byte in element.utf8 {
      if byte == 0x22 || byte == 0x5c { bytes.append(0x5c) }
      bytes.append(byte)
    }
    bytes.append(0x22)
  }

  /// Parses a literal.
  /// - Throws: 22P02 for a malformed one, 2202E for bounds that do not match, 54000 for too many dimensions.
  package static func parse(_ text: String) throws(SQLError) -> Elements {
    var parser = ArrayParser(text)
    return try parser.parse()
  }

  /// Parses `int2vector` and `oidvector`: numbers separated by blanks, with subscripts from 0.
  package static func parseVector(_ text: String) -> Elements {
    Elements(text.split(separator: " ").map(String.init), lowerBound: 0)
  }

  static func tooManyDimensions(_ count: Int) -> SQLError {
    SQLError(
      .programLimitExceeded,
      "number of array dimensions (\(count)) exceeds the maximum allowed (\(maximumDimensions))")
  }
}

private struct ArrayParser {
  private let text: String
  private var scanner: ByteScanner
  private var texts: [String?] = []
  private var dimensions: [Int] = []

  init(_ text: String) {
    self.text = text
    scanner = ByteScanner(text)
  }

  mutating func parse() throws(SQLError) -> ArrayText.Elements {
    let bounds = try bounds()
    guard scanner.peek == 0x7b else {
      throw malformed(
        bounds.isEmpty
          ? "Array value must start with \"{\" or dimension information." : "Array contents must start with \"{\".")
    }
    try level(0)
    scanner.skipWhitespace()
    if !scanner.isAtEnd { throw malformed("Junk after closing right brace.") }
    if texts.isEmpty { dimensions = [] }
    if !bounds.isEmpty, dimensions != bounds.map(\.count) {
      throw malformed("Specified array dimensions do not match array contents.")
    }
    return ArrayText.Elements(
      dimensions: dimensions, lowerBounds: bounds.isEmpty ? nil : bounds.map(\.lowerBound), texts: texts)
  }

  /// `[2:3][0:1]=`; `[3]` starts at 1.
  private mutating func bounds() throws(SQLError) -> [ClosedRange<Int>] {
    var bounds: [ClosedRange<Int>] = []
    scanner.skipWhitespace()
    while scanner.accept(0x5b) {
      if bounds.count == ArrayText.maximumDimensions { throw ArrayText.tooManyDimensions(bounds.count + 1) }
      guard var upper = try bound() else {
        throw malformed("\"[\" must introduce explicitly-specified array dimensions.")
      }
      var lower = 1
      if scanner.accept(0x3a) {
        lower = upper
        guard let written = try bound() else { throw malformed("Missing array dimension value.") }
        upper = written
      }
      guard scanner.accept(0x5d) else { throw malformed("Missing \"]\" after array dimensions.") }
      guard lower <= upper else {
        throw SQLError(.arraySubscriptError, "upper bound cannot be less than lower bound")
      }
      bounds.append(lower...upper)
      scanner.skipWhitespace()
    }
    if bounds.isEmpty { return [] }
    guard scanner.accept(0x3d) else { throw malformed("Missing \"=\" after array dimensions.") }
    scanner.skipWhitespace()
    return bounds
  }

  private mutating func bound() throws(SQLError) -> Int? {
    let start = scanner.index
    if scanner.peek == 0x2d || scanner.peek == 0x2b { scanner.advance() }
    if scanner.digits().isEmpty { return nil }
    let digits = String(decoding: scanner.bytes[start..<scanner.index], as: UTF8.self)
    guard let value = Int32(digits), value < Int32.max else {
      throw SQLError(.programLimitExceeded, "array lower bound is too large: \(digits)")
    }
    return Int(value)
  }

  private mutating func level(_ depth: Int) throws(SQLError) {
    if depth >= ArrayText.maximumDimensions { throw ArrayText.tooManyDimensions(depth + 1) }
    scanner.advance()
    scanner.skipWhitespace()
    var count = 0
    if scanner.accept(0x7d) {
      if depth > 0 { throw malformed("Unexpected \"}\" character.") }
      return
    }
    if dimensions.count == depth { dimensions.append(-1) }
    while true {
      scanner.skipWhitespace()
      if scanner.peek == 0x7b {
        if dimensions.count == depth + 1, count > 0 || !texts.isEmpty { throw ragged }
        try level(depth + 1)
      } else {
        if dimensions.count > depth + 1 { throw ragged }
        texts.append(try element())
      }
      count += 1
      scanner.skipWhitespace()
      if scanner.accept(0x7d) { break }
      guard scanner.accept(0x2c) else {
        throw malformed(scanner.isAtEnd ? "Unexpected end of input." : "Unexpected array element.")
      }
    }
    if dimensions[depth] >= 0, dimensions[depth] != count { throw ragged }
    dimensions[depth] = count
  }

  private mutating func element() throws(SQLError) -> String? {
    if scanner.accept(0x22) { return try quotedElement() }
    var bytes: [UInt8] = []
    // Trailing blanks are ignored unless escaped.
    var kept = 0
    var hasEscape = false
    while let byte = scanner.peek, byte != 0x2c, byte != 0x7d {
      if byte == 0x7b { throw malformed("Unexpected \"{\" character.") }
      if byte == 0x22 { throw malformed("Unexpected array element.") }
      scanner.advance()
      if byte == 0x5c {
        guard let escaped = scanner.peek else { break }
        hasEscape = true
        scanner.advance()
        bytes.append(escaped)
        kept = bytes.count
      } else {
        bytes.append(byte)
        if !isSpace(byte) { kept = bytes.count }
      }
    }
    guard let end = scanner.peek else { throw malformed("Unexpected end of input.") }
    if kept == 0 { throw malformed("Unexpected \"\(end == 0x2c ? "," : "}")\" character.") }
    let value = String(decoding: bytes[..<kept], as: UTF8.self)
    return !hasEscape && kept == 4 && lowercaseASCII(value) == "null" ? nil : value
  }

  private mutating func quotedElement() throws(SQLError) -> String {
    var bytes: [UInt8] = []
    while let byte = scanner.peek, byte != 0x22 {
      scanner.advance()
      if byte != 0x5c {
        bytes.append(byte)
      } else if let escaped = scanner.peek {
        bytes.append(escaped)
        scanner.advance()
      }
    }
    guard scanner.accept(0x22) else { throw malformed("Unexpected end of input.") }
    return String(decoding: bytes, as: UTF8.self)
  }

  private var ragged: SQLError {
    malformed("Multidimensional arrays must have sub-arrays with matching dimensions.")
  }

  private func malformed(_ detail: String) -> SQLError {
    SQLError(.invalidTextRepresentation, "malformed array literal: \"\(text)\"", detail: detail)
  }
}
