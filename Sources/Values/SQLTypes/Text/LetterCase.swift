/// Unicode's mappings between upper and lower case in which one character gives one.
package enum LetterCase {
  /// The standard library needs about 100 ns for a character, so Latin, Greek and Cyrillic have tables.
  private static let tabled = (0..<0x530 as Range<UInt32>).compactMap(Unicode.Scalar.init)
  private static let lowerTable = tabled.map { single($0.properties.lowercaseMapping, for: $0) }
  private static let upperTable = tabled.map { single($0.properties.uppercaseMapping, for: $0) }

  package static func lower(_ scalar: Unicode.Scalar) -> Unicode.Scalar {
    if scalar.isASCII { return Unicode.Scalar(lowercase(UInt8(scalar.value))) }
    return scalar.value < lowerTable.count
      ? lowerTable[Int(scalar.value)] : single(scalar.properties.lowercaseMapping, for: scalar)
  }

  package static func upper(_ scalar: Unicode.Scalar) -> Unicode.Scalar {
    if scalar.isASCII { return Unicode.Scalar(FoldedText.upper(UInt8(scalar.value))) }
    return scalar.value < upperTable.count
      ? upperTable[Int(scalar.value)] : single(scalar.properties.uppercaseMapping, for: scalar)
  }

  /// The order of two texts in UTF-8 by the bytes of their lower case. Indexes of citext depend on it.
  package static func compareLowered(_ left: UnsafeRawBufferPointer, _ right: UnsafeRawBufferPointer) -> Int {
    for place in 0..<min(left.count, right.count) {
      let (one, other) = (lowercase(left[place]), lowercase(right[place]))
      if one | other >= 0x80 {
        return JSONValue.compareBytes(
          TextFunctions.lower(String(decoding: left[place...], as: UTF8.self)),
          TextFunctions.lower(String(decoding: right[place...], as: UTF8.self)))
      }
      if one != other { return one < other ? -1 : 1 }
    }
    return (left.count - right.count).signum()
  }

  private static func single(_ mapping: String, for scalar: Unicode.Scalar) -> Unicode.Scalar {
    let mapped = Array(mapping.unicodeScalars)
    // For a letter with a dot above, use the plain letter.
    return mapped.count == 1 || mapped.count == 2 && mapped[1].value == 0x307 ? mapped[0] : scalar
  }
}
