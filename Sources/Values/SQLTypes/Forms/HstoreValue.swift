/// The pairs of an `hstore` (manual, F.18), in PostgreSQL's order: short keys first.
package struct HstoreValue: Sendable, Hashable {
  package struct Pair: Sendable, Hashable {
    package var key: String
    /// nil: NULL.
    package var value: String?
    package init(key: String, value: String?) {
      self.key = key
      self.value = value
    }
  }

  package private(set) var pairs: [Pair]

  /// Of pairs with the same key, the first one stays.
  package init(_ pairs: [Pair]) {
    var seen: Set<ExactText> = []
    self.pairs = pairs.filter { seen.insert($0.key).inserted }.sorted {
      let (one, other) = ($0.key.utf8.count, $1.key.utf8.count)
      return one != other ? one < other : JSONValue.compareBytes($0.key, $1.key) < 0
    }
  }

  package subscript(key: String) -> Pair? { pairs.first { $0.key == key } }

  /// An object of strings.
  package var json: JSONValue {
    .object(normalizing: pairs.map { JSONValue.Member(key: $0.key, value: $0.value.map { .string($0) } ?? .null) })
  }

  package var text: String {
    pairs.map { "\(Self.quoted($0.key))=>\($0.value.map(Self.quoted) ?? "NULL")" }.joined(separator: ", ")
  }

  private static func quoted(_ text: String) -> String {
    var result = "\""
    for character in text.unicodeScalars {
      if character == "\"" || character == "\\" { result += "\\" }
      result.unicodeScalars.append(character)
    }
    return result + "\""
  }

  /// - Throws: 42601 for anything but `key => value, …`.
  package init(parsing text: String) throws(SQLError) {
    var scanner = ByteScanner(text)
    var pairs: [Pair] = []
    scanner.skipWhitespace()
    while !scanner.isAtEnd {
      let key = try Self.word(&scanner).text
      scanner.skipWhitespace()
      guard scanner.accept(0x3d), scanner.accept(0x3e) else { throw Self.failure(scanner) }
      scanner.skipWhitespace()
      let value = try Self.word(&scanner)
      let isNull = !value.isQuoted && lowercaseASCII(value.text) == "null"
      pairs.append(Pair(key: key, value: isNull ? nil : value.text))
      scanner.skipWhitespace()
      if scanner.isAtEnd { break }
      guard scanner.accept(0x2c) else { throw Self.failure(scanner) }
      scanner.skipWhitespace()
    }
    self.init(pairs)
  }

  private static func word(_ scanner: inout ByteScanner) throws(SQLError) -> (text: String, isQuoted: Bool) {
    let isQuoted = scanner.accept(0x22)
    var bytes: [UInt8] = []
    while let byte = scanner.peek {
      if isQuoted ? byte == 0x22 : isSpace(byte) || byte == 0x2c || byte == 0x3d && scanner.peek(1) == 0x3e { break }
      scanner.advance()
      guard byte == 0x5c else {
        bytes.append(byte)
        continue
      }
      guard let escaped = scanner.peek else { throw failure(scanner) }
      bytes.append(escaped)
      scanner.advance()
    }
    guard isQuoted ? scanner.accept(0x22) : !bytes.isEmpty else { throw failure(scanner) }
    return (String(decoding: bytes, as: UTF8.self), isQuoted)
  }

  private static func failure(_ scanner: ByteScanner) -> SQLError {
    guard let byte = scanner.peek else {
      return SQLError(.syntaxError, "syntax error in hstore: unexpected end of string")
    }
    return SQLError(
      .syntaxError,
      "syntax error in hstore, near \"\(String(decoding: [byte], as: UTF8.self))\" at position \(scanner.index)")
  }
}

/// `hstore`, stored as its text.
struct HstoreForm: TypeForm {
  var storedType: SQLType { .text }

  func parse(_ text: String, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    .text(try HstoreValue(parsing: text).text)
  }

  func text(_ value: StoredValue, _ context: ConversionContext) -> String { value.textValue ?? "" }

  /// The number of pairs, then keys and values with their lengths.
  func encode(_ value: StoredValue, _ context: ConversionContext) throws(SQLError) -> [UInt8] {
    let pairs = try HstoreValue(parsing: value.textValue ?? "").pairs
    var bytes = BinaryFormat.bigEndian(Int32(pairs.count))
    for text in pairs.flatMap({ [$0.key, $0.value] }) { bytes += BinaryFields.counted(text.map { Array($0.utf8) }) }
    return bytes
  }

  func decode(_ bytes: [UInt8], _ context: ConversionContext) throws(SQLError) -> StoredValue {
    var reader = BinaryFields(rest: bytes[...])
    var pairs: [HstoreValue.Pair] = []
    for _ in 0..<max(0, try reader.word()) {
      guard let key = try reader.counted() else {
        throw SQLError(.nullValueNotAllowed, "null value not allowed for hstore key")
      }
      pairs.append(try HstoreValue.Pair(key: BinaryFormat.text(key), value: reader.counted().map(BinaryFormat.text)))
    }
    guard reader.rest.isEmpty else { throw BinaryFormat.invalid }
    return .text(HstoreValue(pairs).text)
  }
}
