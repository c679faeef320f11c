/// Log sequence numbers as PostgreSQL writes them: `16/B374D848`.
package enum LSNText {
  package static func text(_ lsn: UInt64) -> String {
    String(lsn >> 32, radix: 16, uppercase: true) + "/" + String(lsn & 0xFFFF_FFFF, radix: 16, uppercase: true)
  }

  package static func value(_ text: some StringProtocol) -> UInt64? {
    let parts = text.split(separator: "/", omittingEmptySubsequences: false)
    guard parts.count == 2, parts.allSatisfy({ $0.count <= 8 && $0.allSatisfy(\.isHexDigit) }),
      let high = UInt64(parts[0], radix: 16), let low = UInt64(parts[1], radix: 16)
    else { return nil }
    return high << 32 | low
  }
}

/// `pg_lsn`. It is stored less 2^63, so that signed comparisons order it.
struct LSNForm: TypeForm {
  var storedType: SQLType { .int8 }

  func parse(_ text: String, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    guard let lsn = LSNText.value(text) else {
      throw SQLError(.invalidTextRepresentation, "invalid input syntax for type pg_lsn: \"\(text)\"")
    }
    return .lsn(lsn)
  }

  func text(_ value: StoredValue, _ context: ConversionContext) -> String {
    LSNText.text(UInt64(bitPattern: (value.integerValue ?? 0) ^ .min))
  }

  func encode(_ value: StoredValue, _ context: ConversionContext) -> [UInt8] {
    BinaryFormat.bigEndian((value.integerValue ?? 0) ^ .min)
  }

  func decode(_ bytes: [UInt8], _ context: ConversionContext) throws(SQLError) -> StoredValue {
    .integer((try BinaryFormat.decode(bytes, as: .int8, context: context).integerValue ?? 0) ^ .min)
  }
}

extension StoredValue {
  /// A value of `pg_lsn`.
  package static func lsn(_ lsn: UInt64) -> StoredValue { .integer(Int64(bitPattern: lsn) ^ .min) }
}
