import SQLTypes

/// A client's text encoding. Kunlog uses UTF-8. Single-byte encodings are converted as PostgreSQL does (PostgreSQL 15
/// manual, 24.3).
package struct ClientEncoding: Sendable, Equatable {
  /// The name that PostgreSQL uses.
  package let name: String
  /// nil if text needs no conversion.
  private let table: Table?

  /// UTF-8.
  package static let utf8 = ClientEncoding(name: "UTF8", table: nil)

  private init(name: String, table: Table?) {
    self.name = name
    self.table = table
  }

  /// Finds an encoding by any of its names. Only letters and digits count, and case is ignored.
  ///
  /// - Throws: 22023 for an unknown encoding, 0A000 for one that cannot be converted.
  package init(named text: String) throws(SQLError) {
    guard let name = Encodings.name(text) else {
      throw SQLError(.invalidParameterValue, "invalid value for parameter \"client_encoding\": \"\(text)\"")
    }
    if name == "UTF8" || name == "SQL_ASCII" {
      self.init(name: name, table: nil)
    } else if let table = Table.all[name] {
      self.init(name: name, table: table)
    } else {
      throw SQLError(
        .featureNotSupported, "invalid value for parameter \"client_encoding\": \"\(text)\"",
        detail: "Conversion between \(name) and UTF8 is not supported.", hint: "Use UTF8.")
    }
  }

  package static func == (left: ClientEncoding, right: ClientEncoding) -> Bool { left.name == right.name }

  /// Whether text needs conversion.
  package var isConverted: Bool { table != nil }

  // MARK: Conversion

  /// Converts a client's text to UTF-8.
  ///
  /// - Throws: 22P05 for a byte without a meaning in this encoding.
  package func decode(_ bytes: some Collection<UInt8>) throws(SQLError) -> [UInt8] {
    guard let table else { return Array(bytes) }
    var decoded: [UInt8] = []
    decoded.reserveCapacity(bytes.count + 8)
    for byte in bytes {
      if byte < 0x80 {
        decoded.append(byte)
        continue
      }
      let character = table.decoded[Int(byte) - 0x80]
      guard !character.isEmpty else { throw noEquivalent([byte], in: name, to: "UTF8") }
      decoded.append(contentsOf: character)
    }
    return decoded
  }

  /// Converts the UTF-8 text from `start` to the end into this encoding.
  ///
  /// - Throws: 22P05 for a character that the encoding does not have.
  package func encode(_ bytes: inout [UInt8], from start: Int) throws(SQLError) {
    try convert(&bytes, from: start, replacement: nil)
  }

  /// The same for messages, which must always be delivered: missing characters become question marks.
  package func encodeMessage(_ bytes: inout [UInt8], from start: Int) {
    try? convert(&bytes, from: start, replacement: UInt8(ascii: "?"))
  }

  private func convert(_ bytes: inout [UInt8], from start: Int, replacement: UInt8?) throws(SQLError) {
    guard let table, let first = bytes[start...].firstIndex(where: { $0 >= 0x80 }) else { return }
    var source = first
    var target = first
    while source < bytes.count {
      let byte = bytes[source]
      if byte < 0x80 {
        bytes[target] = byte
        source += 1
      } else {
        let end = min(bytes.count, source + UTF8Text.sequenceLength(byte))
        let character = bytes[source..<end]
        guard let encoded = table.encoded[Self.scalar(character)] ?? replacement else {
          throw noEquivalent(Array(character), in: "UTF8", to: name)
        }
        bytes[target] = encoded
        source = end
      }
      target += 1
    }
    bytes.removeSubrange(target...)
  }

  /// The code point of a well-formed UTF-8 sequence.
  private static func scalar(_ character: ArraySlice<UInt8>) -> UInt32 {
    guard let lead = character.first else { return 0 }
    let bits: UInt8 = character.count == 2 ? 0x1f : character.count == 3 ? 0x0f : 0x07
    return character.dropFirst().reduce(UInt32(lead & bits)) { $0 << 6 | UInt32($1 & 0x3f) }
  }

  private func noEquivalent(_ bytes: [UInt8], in source: String, to target: String) -> SQLError {
    SQLError(
      .untranslatableCharacter,
      "character with byte sequence \(UTF8Text.shown(bytes)) in encoding \"\(source)\" has no equivalent in encoding "
        + "\"\(target)\"")
  }

  /// The characters of a single-byte encoding.
  private final class Table: Sendable {
    /// Characters from 0x80 on, in UTF-8; empty for unassigned bytes.
    let decoded: [[UInt8]]
    let encoded: [UInt32: UInt8]

    init(_ upper: [Unicode.Scalar]) {
      let controls = (0x80..<0x80 + 128 - upper.count).compactMap { Unicode.Scalar($0) }
      let characters = controls + upper
      decoded = characters.map { $0 == "\0" ? [] : Array(String(Character($0)).utf8) }
      var encoded: [UInt32: UInt8] = [:]
      for (place, character) in characters.enumerated() where character != "\0" {
        encoded[character.value] = UInt8(0x80 + place)
      }
      self.encoded = encoded
    }

    static let all: [String: Table] = {
      var all = ClientEncodingTables.upper.mapValues { Table(Array($0.unicodeScalars)) }
      all["LATIN1"] = Table((0x80...0xff).compactMap { Unicode.Scalar($0) })
      return all
    }()
  }
}
