/// pgvector's `vector`, stored as its floats in little-endian order.
package struct VectorForm: TypeForm {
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

  package func parse(_ text: String, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    let invalid = SQLError(
      .invalidTextRepresentation, "invalid input syntax for type vector: \"\(text)\"", hint: "Write [1,2,3].")
    let trimmed = trimSpaces(text).utf8
    guard trimmed.first == UInt8(ascii: "["), trimmed.last == UInt8(ascii: "]") else { throw invalid }
    let inner = trimmed.dropFirst().dropLast()
    let parts =
      inner.allSatisfy(isSpace) ? [] : inner.split(separator: UInt8(ascii: ","), omittingEmptySubsequences: false)
    return try Self.stored(
      parts.map { (part) throws(SQLError) in
        guard let number = Float(Substring(part)) ?? Float(trimSpaces(String(Substring(part)))) else { throw invalid }
        return number
      })
  }

  package func text(_ value: StoredValue, _ context: ConversionContext) -> String {
    "[" + Self.floats(value.blobValue ?? []).map { FloatText.text($0) }.joined(separator: ",") + "]"
  }

  /// The number of dimensions and a zero, in two bytes each; then the floats.
  package func encode(_ value: StoredValue, _ context: ConversionContext) -> [UInt8] {
    let floats = Self.floats(value.blobValue ?? [])
    return BinaryFormat.bigEndian(UInt32(floats.count) << 16) + floats.flatMap { BinaryFormat.bigEndian($0.bitPattern) }
  }

  package func decode(_ bytes: [UInt8], _ context: ConversionContext) throws(SQLError) -> StoredValue {
    var fields = BinaryFields(rest: bytes[...])
    guard try fields.word() == (bytes.count / 4 - 1) << 16, bytes.count % 4 == 0 else { throw BinaryFormat.invalid }
    return try Self.stored(
      (1..<bytes.count / 4).map { (_) throws(SQLError) in
        Float(bitPattern: UInt32(truncatingIfNeeded: try fields.word()))
      })
  }

  package func fitted(_ value: StoredValue, to modifier: Int, isExplicit: Bool) throws(SQLError) -> StoredValue {
    let count = (value.blobValue?.count ?? 0) / 4
    guard count == modifier else { throw SQLError(.dataException, "expected \(modifier) dimensions, not \(count)") }
    return value
  }
}
