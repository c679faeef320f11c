/// `bit` and `bit varying`, stored as a text of zeros and ones.
struct BitsForm: TypeForm {
  let isVarying: Bool

  var storedType: SQLType { .text }
  var maximumModifier: Int? { 83_886_080 }

  func parse(_ text: String, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    let prefix = text.utf8.first.map(lowercase)
    let width = prefix == UInt8(ascii: "x") ? 4 : 1
    var bits: [UInt8] = []
    for character in text.unicodeScalars.dropFirst(width == 4 || prefix == UInt8(ascii: "b") ? 1 : 0) {
      guard let digit = UInt8(String(character), radix: 1 << width) else {
        throw SQLError(
          .invalidTextRepresentation, "\"\(character)\" is not a valid \(width == 4 ? "hexadecimal" : "binary") digit")
      }
      for place in (0..<width).reversed() { bits.append(0x30 + digit >> place & 1) }
    }
    return .text(String(decoding: bits, as: UTF8.self))
  }

  func text(_ value: StoredValue, _ context: ConversionContext) -> String { value.textValue ?? "" }

  /// The number of bits, then the bits from the highest one of each byte on.
  func encode(_ value: StoredValue, _ context: ConversionContext) -> [UInt8] {
    let bits = (value.textValue ?? "").utf8
    var bytes = [UInt8](repeating: 0, count: (bits.count + 7) / 8)
    for (place, bit) in bits.enumerated() { bytes[place / 8] |= (bit & 1) << (7 - place % 8) }
    return BinaryFormat.bigEndian(Int32(bits.count)) + bytes
  }

  func decode(_ bytes: [UInt8], _ context: ConversionContext) throws(SQLError) -> StoredValue {
    var fields = BinaryFields(rest: bytes[...])
    let count = try fields.word()
    guard count >= 0, (count + 7) / 8 == fields.rest.count else { throw BinaryFormat.invalid }
    let bits = (0..<count).map { (place: Int) -> UInt8 in
      let byte: UInt8 = bytes[4 + place / 8]
      return byte >> UInt8(7 - place % 8) & 1 == 1 ? 0x31 : 0x30
    }
    return .text(String(decoding: bits, as: UTF8.self))
  }

  func fitted(_ value: StoredValue, to modifier: Int, isExplicit: Bool) throws(SQLError) -> StoredValue {
    let bits = (value.textValue ?? "").utf8
    if bits.count == modifier || isVarying && bits.count < modifier { return value }
    guard isExplicit else {
      throw isVarying
        ? SQLError(.stringDataRightTruncation, "bit string too long for type bit varying(\(modifier))")
        : SQLError(SQLState(rawValue: "22026"), "bit string length \(bits.count) does not match type bit(\(modifier))")
    }
    return .text(
      String(Substring(bits.prefix(modifier))) + String(repeating: "0", count: max(0, modifier - bits.count)))
  }
}
