import SQLTypes
import SessionModel

/// Converts values between their stored and their transmitted form. The only part of this target that depends on types.
///
/// `TypeInput`, `TypeOutput` and `BinaryFormat` define the formats. The most frequent ones are written here directly,
/// without an intermediate String or array.
package enum WireValue {
  /// Appends a value's text form; nothing for NULL.
  package static func appendText(
    _ value: StoredValue, _ type: SQLType, _ context: ConversionContext, to bytes: inout [UInt8]
  ) throws(SQLError) {
    switch value {
    case .text(var text) where !type.hasContextualText: text.withUTF8 { bytes.append(contentsOf: $0) }
    case .text(var text) where type.oid == SQLType.bpchar.oid:
      text.withUTF8 { bytes.append(contentsOf: $0) }
      bytes.append(contentsOf: repeatElement(UInt8(ascii: " "), count: CharacterLength.padding(of: text, to: type)))
    case .integer(let integer) where isInteger(type): appendDigits(integer, to: &bytes)
    default:
      guard let text = TypeOutput.text(value, as: type, context: context) else { return }
      bytes.append(contentsOf: text.utf8)
    }
  }

  /// Appends a value's binary form; nothing for NULL.
  ///
  /// - Throws: 42883 for a type without a binary form.
  package static func appendBinary(
    _ value: StoredValue, _ type: SQLType, _ context: ConversionContext, to bytes: inout [UInt8]
  ) throws(SQLError) {
    switch (value, type.oid) {
    case (.integer(let integer), SQLType.int4.oid):
      withUnsafeBytes(of: Int32(truncatingIfNeeded: integer).bigEndian) { bytes.append(contentsOf: $0) }
    case (.integer(let integer), SQLType.int8.oid):
      withUnsafeBytes(of: integer.bigEndian) { bytes.append(contentsOf: $0) }
    case (.text, SQLType.text.oid), (.text, SQLType.varchar.oid), (.text, SQLType.bpchar.oid):
      try appendText(value, type, context, to: &bytes)
    default:
      guard let encoded = try BinaryFormat.encode(value, as: type, context: context) else { return }
      bytes.append(contentsOf: encoded)
    }
  }

  /// Appends a field of DataRow or binary COPY: its length (-1 for NULL) and its value.
  package static func appendField(
    _ value: StoredValue, _ type: SQLType, _ format: FormatCode, _ context: ConversionContext,
    to output: inout MessageWriter
  ) throws(SQLError) {
    if value.isNull {
      output.append(Int32(-1))
      return
    }
    let encoding = output.encoding
    try output.appendCounted { (bytes: inout [UInt8]) throws(SQLError) in
      let place = bytes.count
      switch format {
      case .text: try appendText(value, type, context, to: &bytes)
      case .binary: try appendBinary(value, type, context, to: &bytes)
      }
      if encoding.isConverted, format == .text || isText(type) { try encoding.encode(&bytes, from: place) }
    }
  }

  /// Whether the type's binary form is text in the client's encoding. (Arrays are not converted.)
  private static func isText(_ type: SQLType) -> Bool {
    [SQLType.text, .varchar, .bpchar, .name, .json, .jsonb, .unknown].contains { $0.oid == type.oid }
  }

  /// Decodes a value from a client and applies the type's modifier.
  ///
  /// - Throws: the type's error for invalid text (such as 22P02) or bytes (22P03); 22021 for invalid UTF-8; 22P05 for
  ///   characters that cannot be converted.
  package static func decode(
    _ bytes: ArraySlice<UInt8>, as type: SQLType, format: FormatCode, _ context: ConversionContext,
    encoding: ClientEncoding = .utf8
  ) throws(SQLError) -> StoredValue {
    try bytes.withUnsafeBytes { bytes in
      Result { () throws(SQLError) in try decode(bytes, as: type, format: format, context, encoding: encoding) }
    }.get()
  }

  static func decode(
    _ bytes: UnsafeRawBufferPointer, as type: SQLType, format: FormatCode, _ context: ConversionContext,
    encoding: ClientEncoding
  ) throws(SQLError) -> StoredValue {
    if encoding.isConverted, format == .text || isText(type) {
      return try decode(encoding.decode(ArraySlice(bytes))[...], as: type, format: format, context)
    }
    if format == .text, let integer = shortInteger(bytes, type) { return .integer(integer) }
    return switch format {
    case .text: try TypeInput.parse(UTF8Text.decode(bytes), as: type, context: context)
    case .binary: try BinaryFormat.decode(Array(bytes), as: type, context: context)
    }
  }

  /// The value of so few digits that they fit the type; nil for all other texts and types.
  private static func shortInteger(_ bytes: UnsafeRawBufferPointer, _ type: SQLType) -> Int64? {
    let most = type.oid == SQLType.int4.oid ? 9 : type.oid == SQLType.int8.oid ? 18 : 0
    guard !bytes.isEmpty, bytes.count <= most else { return nil }
    var value: Int64 = 0
    for byte in bytes {
      let digit = byte &- UInt8(ascii: "0")
      guard digit < 10 else { return nil }
      value = value &* 10 &+ Int64(digit)
    }
    return value
  }

  private static func isInteger(_ type: SQLType) -> Bool {
    type.oid == SQLType.int4.oid || type.oid == SQLType.int8.oid || type.oid == SQLType.int2.oid
      || type.oid == SQLType.oid.oid
  }

  /// Appends a decimal number. Writes its digits in place from last to first, then reverses them.
  private static func appendDigits(_ number: Int64, to bytes: inout [UInt8]) {
    if number < 0 { bytes.append(UInt8(ascii: "-")) }
    var rest = number.magnitude
    let start = bytes.count
    repeat {
      bytes.append(UInt8(ascii: "0") + UInt8(truncatingIfNeeded: rest % 10))
      rest /= 10
    } while rest > 0
    bytes[start...].reverse()
  }
}
