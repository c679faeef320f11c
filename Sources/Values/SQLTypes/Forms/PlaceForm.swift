/// `tid`, stored as one integer: the lowest 16 bits are the offset, the others the block.
struct PlaceForm: TypeForm {
  var storedType: SQLType { .int8 }

  func parse(_ text: String, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    let trimmed = trimSpaces(text)
    let numbers = trimmed.dropFirst().dropLast().split(separator: ",").map { UInt64(trimSpaces(String($0))) }
    guard trimmed.hasPrefix("("), trimmed.hasSuffix(")"), numbers.count == 2, let block = numbers[0],
      let offset = numbers[1], block >> 48 == 0, offset >> 16 == 0
    else { throw SQLError(.invalidTextRepresentation, "invalid input syntax for type tid: \"\(text)\"") }
    return .integer(Int64(bitPattern: block << 16 | offset))
  }

  func text(_ value: StoredValue, _ context: ConversionContext) -> String {
    let bits = UInt64(bitPattern: value.integerValue ?? 0)
    return "(\(bits >> 16),\(bits & 0xffff))"
  }

  func decode(_ bytes: [UInt8], _ context: ConversionContext) throws(SQLError) -> StoredValue {
    guard bytes.count == 6 else { throw BinaryFormat.invalid }
    return .integer(bytes.reduce(0) { $0 << 8 | Int64($1) })
  }

  func encode(_ value: StoredValue, _ context: ConversionContext) throws(SQLError) -> [UInt8] {
    guard let bits = value.integerValue, bits >> 48 == 0 else {
      throw SQLError(
        .numericValueOutOfRange, "this ctid does not fit the binary form of type tid", hint: "Select ctid::text.")
    }
    return Array(BinaryFormat.bigEndian(bits).suffix(6))
  }
}
