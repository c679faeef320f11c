/// pgvector's `vector` and `halfvec`, stored as floats of four bytes in little-endian order.
package struct VectorForm: TypeForm {
  /// Whether the floats are rounded to half precision.
  let isHalf: Bool

  package var storedType: SQLType { .bytea }
  package var maximumModifier: Int? { Self.maximumCount }
  private static let maximumCount = 16_000

  package static func floats(_ bytes: [UInt8]) -> [Float] {
    bytes.withUnsafeBytes { Array($0.bindMemory(to: Float.self)) }
  }

  package static func stored(_ floats: [Float]) throws(SQLError) -> StoredValue {
    guard !floats.isEmpty else { throw SQLError(.dataException, "vector must have at least 1 dimension") }
    guard floats.count <= maximumCount else {
      throw SQLError(.programLimitExceeded, "vector cannot have more than \(maximumCount) dimensions")
    }
    if let bad = floats.first(where: { !$0.isFinite }) {
      throw SQLError(.dataException, "\(bad.isNaN ? "NaN" : "infinite value") not allowed in vector")
    }
    // Adding zero turns -0 into 0, so that equal vectors have equal bytes.
    return .blob(floats.map { $0 + 0 }.withUnsafeBytes { Array($0) })
  }

  /// The floats as a `halfvec`.
  package static func halved(_ floats: [Float]) throws(SQLError) -> StoredValue {
    if let large = floats.first(where: { $0.isFinite && Float16($0).isInfinite }) {
      throw SQLError(.numericValueOutOfRange, "\"\(FloatText.text(large))\" is out of range for type halfvec")
    }
    return try stored(floats.map { Float(Float16($0)) })
  }

  package func parse(_ text: String, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    let invalid = SQLError(
      .invalidTextRepresentation, "invalid input syntax for type \(isHalf ? "halfvec" : "vector"): \"\(text)\"",
      hint: "Write [1,2,3].")
    let trimmed = trimSpaces(text).utf8
    guard trimmed.first == UInt8(ascii: "["), trimmed.last == UInt8(ascii: "]") else { throw invalid }
    let inner = trimmed.dropFirst().dropLast()
    let parts =
      inner.allSatisfy(isSpace) ? [] : inner.split(separator: UInt8(ascii: ","), omittingEmptySubsequences: false)
    let floats = try parts.map { (part) throws(SQLError) -> Float in
      guard let number = Float(Substring(part)) ?? Float(trimSpaces(String(Substring(part)))) else { throw invalid }
      return number
    }
    return try isHalf ? Self.halved(floats) : Self.stored(floats)
  }

  package func text(_ value: StoredValue, _ context: ConversionContext) -> String {
    "[" + Self.floats(value.blobValue ?? []).map { FloatText.text($0) }.joined(separator: ",") + "]"
  }

  /// The number of dimensions and a zero, in two bytes each; then the floats.
  package func encode(_ value: StoredValue, _ context: ConversionContext) -> [UInt8] {
    let floats = Self.floats(value.blobValue ?? [])
    return BinaryFormat.bigEndian(UInt32(floats.count) << 16)
      + floats.flatMap {
        isHalf ? BinaryFormat.bigEndian(Float16($0).bitPattern) : BinaryFormat.bigEndian($0.bitPattern)
      }
  }

  package func decode(_ bytes: [UInt8], _ context: ConversionContext) throws(SQLError) -> StoredValue {
    var fields = BinaryFields(rest: bytes[...])
    let width = isHalf ? 2 : 4
    guard try fields.word() == ((bytes.count - 4) / width) << 16, bytes.count % width == 0 else {
      throw BinaryFormat.invalid
    }
    return try Self.stored(
      stride(from: 4, to: bytes.count, by: width).map { start in
        let bits = bytes[start..<start + width].reduce(UInt32(0)) { $0 << 8 | UInt32($1) }
        return isHalf ? Float(Float16(bitPattern: UInt16(bits))) : Float(bitPattern: bits)
      })
  }

  package func fitted(_ value: StoredValue, to modifier: Int, isExplicit: Bool) throws(SQLError) -> StoredValue {
    let count = (value.blobValue?.count ?? 0) / 4
    guard count == modifier else { throw SQLError(.dataException, "expected \(modifier) dimensions, not \(count)") }
    return value
  }
}
