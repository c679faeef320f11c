/// PostgreSQL's string functions (manual, 9.4). A character is a Unicode code point.
package enum TextFunctions {
  /// The maximum size of a function's result in bytes: below the limit of a value, since several copies exist on the
  /// way to the client.
  static let maximumBytes = 268_435_455

  static let tooLarge = SQLError(.programLimitExceeded, "requested length too large")

  /// The number of characters.
  package static func length(_ text: String) -> Int {
    var text = text
    return text.withUTF8 { UnsafeRawBufferPointer($0).characterCount }
  }

  /// Converts to lower case, character by character.
  package static func lower(_ text: String) -> String { map(text, LetterCase.lower) }

  /// Converts to upper case, character by character.
  package static func upper(_ text: String) -> String { map(text, LetterCase.upper) }

  /// Capitalizes the first letter of each word, and converts the others to lower case.
  package static func initcap(_ text: String) -> String {
    var inWord = false
    return map(text) { scalar in
      defer { inWord = scalar.properties.isAlphabetic || scalar.properties.numericType != nil }
      return inWord ? LetterCase.lower(scalar) : LetterCase.upper(scalar)
    }
  }

  @inline(__always)
  private static func map(_ text: String, _ mapping: (Unicode.Scalar) -> Unicode.Scalar) -> String {
    // No character's UTF-8 grows by more than half.
    String(unsafeUninitializedCapacity: text.utf8.count * 3 / 2) { bytes in
      var count = 0
      for scalar in text.unicodeScalars {
        UTF8.encode(mapping(scalar)) { byte in
          bytes[count] = byte
          count += 1
        }
      }
      return count
    }
  }

  /// `substring(text from start for count)`; without a count up to the end.
  /// - Throws: 22011 for a negative count.
  package static func substring(_ text: String, start: Int64, count: Int64?) throws(SQLError) -> String {
    let range = try slice(start: start, count: count)
    return String(String.UnicodeScalarView(text.unicodeScalars.dropFirst(range.skip).prefix(range.take)))
  }

  /// `substring` for bytes.
  package static func substring(_ bytes: [UInt8], start: Int64, count: Int64?) throws(SQLError) -> [UInt8] {
    let range = try slice(start: start, count: count)
    return Array(bytes.dropFirst(range.skip).prefix(range.take))
  }

  private static func slice(start: Int64, count: Int64?) throws(SQLError) -> (skip: Int, take: Int) {
    guard let count else { return (Int(max(1, start) - 1), Int.max) }
    if count < 0 { throw SQLError(.substringError, "negative substring length not allowed") }
    let end = start.addingReportingOverflow(count)
    let last = end.overflow ? Int64.max : end.partialValue
    let first = max(1, start)
    return (Int(first - 1), Int(max(0, last - first)))
  }

  /// The position (from 1) of a part, 0 if it does not occur.
  package static func position(of part: String, in text: String) -> Int {
    let needle = Array(part.utf8)
    let bytes = Array(text.utf8)
    guard let offset = find(needle, in: bytes, from: 0) else { return 0 }
    return bytes[..<offset].lazy.filter { $0 & 0xc0 != 0x80 }.count + 1
  }

  /// The offset of a byte sequence in another one, nil if it does not occur.
  package static func find(_ needle: [UInt8], in bytes: [UInt8], from start: Int) -> Int? {
    if needle.isEmpty { return start }
    guard bytes.count >= needle.count else { return nil }
    var offset = start
    while offset <= bytes.count - needle.count {
      if bytes[offset] == needle[0] {
        var index = 1
        while index < needle.count, bytes[offset + index] == needle[index] { index += 1 }
        if index == needle.count { return offset }
        // Only long partial matches make the search slow.
        if index >= 16, Interruption.isRequested { return nil }
      }
      offset += 1
    }
    return nil
  }

  /// The first characters; for a negative count all except the last ones.
  package static func left(_ text: String, _ count: Int64) -> String {
    let scalars = text.unicodeScalars
    let wanted = count >= 0 ? Int(clamping: count) : max(0, scalars.count + Int(clamping: count))
    return String(String.UnicodeScalarView(scalars.prefix(wanted)))
  }

  /// The last characters; for a negative count all except the first ones.
  package static func right(_ text: String, _ count: Int64) -> String {
    let scalars = text.unicodeScalars
    let skipped = count >= 0 ? max(0, scalars.count - Int(clamping: count)) : Int(clamping: count.magnitude)
    return String(String.UnicodeScalarView(scalars.dropFirst(skipped)))
  }

  /// Pads (or truncates) to a length, on the left or on the right.
  package static func pad(_ text: String, _ length: Int64, with fill: String, onLeft: Bool) throws(SQLError) -> String {
    let wanted = Int(clamping: max(0, length))
    let count = text.unicodeScalars.count
    if count >= wanted { return String(String.UnicodeScalarView(text.unicodeScalars.prefix(wanted))) }
    if fill.isEmpty { return text }
    if wanted > maximumBytes { throw tooLarge }
    let (whole, rest) = (wanted - count).quotientAndRemainder(dividingBy: fill.unicodeScalars.count)
    let padding =
      String(repeating: fill, count: whole) + String(String.UnicodeScalarView(fill.unicodeScalars.prefix(rest)))
    return onLeft ? padding + text : text + padding
  }

  /// Removes the characters of a set from the ends.
  package static func trim(_ text: String, _ set: String, left: Bool, right: Bool) -> String {
    let characters = Set(set.unicodeScalars)
    var scalars = text.unicodeScalars[...]
    if left { scalars = scalars.drop { characters.contains($0) } }
    if right { while let last = scalars.last, characters.contains(last) { scalars = scalars.dropLast() } }
    return String(String.UnicodeScalarView(scalars))
  }

  /// Replaces every occurrence of a part.
  package static func replace(_ text: String, _ part: String, with replacement: String) -> String {
    let needle = Array(part.utf8)
    guard !needle.isEmpty else { return text }
    let bytes = Array(text.utf8)
    var result: [UInt8] = []
    var start = 0
    while let offset = find(needle, in: bytes, from: start) {
      result.append(contentsOf: bytes[start..<offset])
      result.append(contentsOf: replacement.utf8)
      start = offset + needle.count
    }
    result.append(contentsOf: bytes[start...])
    return String(decoding: result, as: UTF8.self)
  }

  /// Replaces each character of the first set with its counterpart, or removes it if there is none.
  package static func translate(_ text: String, _ from: String, _ to: String) -> String {
    let targets = Array(to.unicodeScalars)
    var mapping: [Unicode.Scalar: Unicode.Scalar?] = [:]
    for (index, scalar) in from.unicodeScalars.enumerated() where mapping[scalar] == nil {
      mapping[scalar] = .some(index < targets.count ? targets[index] : nil)
    }
    var result = String.UnicodeScalarView()
    for scalar in text.unicodeScalars {
      if let mapped = mapping[scalar] {
        if let mapped { result.append(mapped) }
      } else {
        result.append(scalar)
      }
    }
    return String(result)
  }

  /// Repeats the text.
  package static func `repeat`(_ text: String, _ count: Int64) throws(SQLError) -> String {
    guard count > 0, !text.isEmpty else { return "" }
    let (bytes, overflow) = Int64(text.utf8.count).multipliedReportingOverflow(by: count)
    if overflow || bytes > 256 << 20 { throw tooLarge }
    return String(repeating: text, count: Int(count))
  }

  /// The characters in reverse order.
  package static func reverse(_ text: String) -> String {
    String(String.UnicodeScalarView(text.unicodeScalars.reversed()))
  }

  /// The field between separators, from 1, or from the end for a negative number.
  /// - Throws: 22023 for field 0.
  package static func splitPart(_ text: String, _ separator: String, _ field: Int64) throws(SQLError) -> String {
    if field == 0 { throw SQLError(.invalidParameterValue, "field position must not be zero") }
    let parts = split(text, separator)
    let index = field > 0 ? Int(clamping: field) - 1 : parts.count + Int(clamping: field)
    return parts.indices.contains(index) ? parts[index] : ""
  }

  /// The parts between separators; the whole text if the separator is empty.
  package static func split(_ text: String, _ separator: String) -> [String] {
    let needle = Array(separator.utf8)
    if needle.isEmpty || text.isEmpty { return [text] }
    let bytes = Array(text.utf8)
    var parts: [String] = []
    var start = 0
    while let offset = find(needle, in: bytes, from: start) {
      parts.append(String(decoding: bytes[start..<offset], as: UTF8.self))
      start = offset + needle.count
    }
    parts.append(String(decoding: bytes[start...], as: UTF8.self))
    return parts
  }

  /// Replaces a part by position; the default count is the number of characters of the new part.
  package static func overlay(
    _ text: String, _ new: String, from start: Int64, count: Int64?
  ) throws(SQLError) -> String {
    if start <= 0 { throw SQLError(.substringError, "negative substring length not allowed") }
    let next = try IntegerWidth.int4.add(start, count ?? Int64(new.unicodeScalars.count))
    return try substring(text, start: 1, count: start - 1) + new + substring(text, start: next, count: nil)
  }

  /// The code point of the first character, 0 for an empty text.
  package static func ascii(_ text: String) -> Int64 { Int64(text.unicodeScalars.first?.value ?? 0) }

  /// The character with a code point.
  /// - Throws: 54000 if there is none.
  package static func character(_ code: Int64) throws(SQLError) -> String {
    if code == 0 { throw SQLError(.programLimitExceeded, "null character not permitted") }
    if code < 0 { throw SQLError(.invalidParameterValue, "character number must be positive") }
    if code > 0x10ffff {
      throw SQLError(.programLimitExceeded, "requested character too large for encoding: \(code)")
    }
    guard let scalar = UInt32(exactly: code).flatMap(Unicode.Scalar.init) else {
      throw SQLError(.programLimitExceeded, "requested character not valid for encoding: \(code)")
    }
    return String(scalar)
  }

  /// A number's bits in hexadecimal.
  package static func hexadecimal(_ value: Int64, width: IntegerWidth) -> String {
    width == .int8
      ? String(UInt64(bitPattern: value), radix: 16) : String(UInt32(truncatingIfNeeded: value), radix: 16)
  }

  /// A name, in double quotes if necessary.
  package static func quoteIdentifier(_ name: String) -> String {
    let bytes = name.utf8
    let isPlain =
      bytes.first.map { ($0 >= 0x61 && $0 <= 0x7a) || $0 == 0x5f } == true
      && bytes.allSatisfy { ($0 >= 0x61 && $0 <= 0x7a) || isDigit($0) || $0 == 0x5f }
      && !SQLKeywords.reserved.contains(name)
    return isPlain ? name : name.quoted(with: "\"")
  }

  /// A text as an SQL literal.
  package static func quoteLiteral(_ text: String) -> String {
    text.contains("\\") ? "E" + text.replacing("\\", with: "\\\\").quoted(with: "'") : text.quoted(with: "'")
  }

  /// Is told the bytes of a result as it grows, and may refuse them.
  package typealias SizeCheck = (Int) throws(SQLError) -> Void

  /// `format(pattern, arguments…)`: `%s`, `%I`, `%L`, `%%`, positions `n$`, width and `-`.
  package static func format(
    _ pattern: String, _ arguments: [String?], quotesAll: Bool = false, admit: @escaping SizeCheck = { _ in }
  ) throws(SQLError) -> String {
    var formatter = TextFormatter(pattern: pattern, arguments: arguments, admit: admit)
    formatter.quotesAll = quotesAll
    return try formatter.run()
  }
}

private struct TextFormatter {
  private var scanner: ByteScanner
  private let arguments: [String?]
  private let admit: TextFunctions.SizeCheck
  private var next = 0
  var quotesAll = false

  init(pattern: String, arguments: [String?], admit: @escaping TextFunctions.SizeCheck) {
    self.admit = admit
    scanner = ByteScanner(pattern)
    self.arguments = arguments
  }

  mutating func run() throws(SQLError) -> String {
    var result: [UInt8] = []
    while let byte = scanner.peek {
      scanner.advance()
      if byte != 0x25 {
        result.append(byte)
      } else if scanner.accept(0x25) {
        result.append(0x25)
      } else {
        result.append(contentsOf: try specifier().utf8)
        guard result.count <= TextFunctions.maximumBytes else { throw TextFunctions.tooLarge }
        try admit(result.count)
      }
    }
    return String(decoding: result, as: UTF8.self)
  }

  private mutating func specifier() throws(SQLError) -> String {
    var position: Int?
    let start = scanner.index
    if let number = try number(), scanner.accept(0x24) {
      if number == 0 {
        throw SQLError(.invalidParameterValue, "format specifies argument 0, but arguments are numbered from 1")
      }
      position = number - 1
    } else {
      scanner.index = start
    }
    var alignsLeft = false
    while scanner.accept(0x2d) { alignsLeft = true }
    var width = 0
    if scanner.accept(0x2a) {
      var place: Int?
      let start = scanner.index
      if let number = try number(), scanner.accept(0x24) { place = number - 1 } else { scanner.index = start }
      width = Int(try TypeInput.integer(argument(place) ?? "0", .int4))
      if width < 0 {
        alignsLeft = true
        width = -width
      }
    } else {
      width = try number() ?? 0
    }
    guard let kind = scanner.peek else {
      throw SQLError(
        .invalidParameterValue, "unterminated format() type specifier", hint: "For a single \"%\" use \"%%\".")
    }
    scanner.advance()
    let value = try argument(position)
    let text: String
    switch kind {
    case 0x73: text = value ?? ""
    case 0x49:
      guard let value else {
        throw SQLError(.nullValueNotAllowed, "null values cannot be formatted as an SQL identifier")
      }
      text = quotesAll ? value.quoted(with: "\"") : TextFunctions.quoteIdentifier(value)
    case 0x4c: text = value.map(TextFunctions.quoteLiteral) ?? "NULL"
    default:
      throw SQLError(
        .invalidParameterValue,
        "unrecognized format() type specifier \"\(String(decoding: [kind], as: UTF8.self))\"",
        hint: "For a single \"%\" use \"%%\".")
    }
    let missing = width - text.unicodeScalars.count
    guard missing > 0 else { return text }
    if missing > TextFunctions.maximumBytes { throw TextFunctions.tooLarge }
    try admit(missing)
    let padding = String(repeating: " ", count: missing)
    return alignsLeft ? text + padding : padding + text
  }

  private mutating func number() throws(SQLError) -> Int? {
    let digits = scanner.digits()
    if digits.isEmpty { return nil }
    guard let value = Int32(String(decoding: digits, as: UTF8.self)) else {
      throw SQLError(.numericValueOutOfRange, "number is out of range")
    }
    return Int(value)
  }

  private mutating func argument(_ position: Int?) throws(SQLError) -> String? {
    let index = position ?? next
    next = index + 1
    guard arguments.indices.contains(index) else {
      throw SQLError(.invalidParameterValue, "too few arguments for format()")
    }
    return arguments[index]
  }
}
