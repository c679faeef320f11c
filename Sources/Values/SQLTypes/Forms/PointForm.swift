/// `point`, stored in its binary form: two doubles.
package struct PointForm: TypeForm {
  package var storedType: SQLType { .bytea }

  package static func stored(_ x: Double, _ y: Double) -> StoredValue {
    .blob([x, y].flatMap { BinaryFormat.bigEndian($0.bitPattern) })
  }

  package static func point(_ bytes: [UInt8]) -> (x: Double, y: Double) {
    func double(_ part: ArraySlice<UInt8>) -> Double { Double(bitPattern: part.reduce(0) { $0 << 8 | UInt64($1) }) }
    return (double(bytes.prefix(8)), double(bytes.suffix(8)))
  }

  package func parse(_ text: String, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    let trimmed = trimSpaces(text)
    let inner = trimmed.hasPrefix("(") && trimmed.hasSuffix(")") ? trimmed.dropFirst().dropLast() : trimmed[...]
    let numbers = inner.split(separator: ",", omittingEmptySubsequences: false).map {
      try? FloatText.parseDouble(String($0))
    }
    guard numbers.count == 2, let x = numbers[0], let y = numbers[1] else {
      throw SQLError(.invalidTextRepresentation, "invalid input syntax for type point: \"\(text)\"")
    }
    return Self.stored(x, y)
  }

  package func text(_ value: StoredValue, _ context: ConversionContext) -> String {
    let (x, y) = Self.point(value.blobValue ?? [])
    return "(\(FloatText.text(x)),\(FloatText.text(y)))"
  }

  package func encode(_ value: StoredValue, _ context: ConversionContext) -> [UInt8] { value.blobValue ?? [] }

  package func decode(_ bytes: [UInt8], _ context: ConversionContext) throws(SQLError) -> StoredValue {
    guard bytes.count == 16 else { throw BinaryFormat.invalid }
    return .blob(bytes)
  }
}
