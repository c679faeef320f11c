/// MySQL's `latin1_bin`: the bytes of code page 1252 in the order of `PaddedText`.
///
/// Indexes depend on it, so it must never change.
package enum Latin1Text {
  /// The characters of 0x80 to 0x9F. All other bytes are their own code points.
  package static let upper = Array(
    "€\u{81}‚ƒ„…†‡ˆ‰Š‹Œ\u{8d}Ž\u{8f}\u{90}‘’“”•–—˜™š›œ\u{9d}žŸ".unicodeScalars)

  /// Exchanges each of these characters with the code point of its byte. A second call undoes the first.
  static func swapped(_ text: String) -> String {
    let scalars = text.unicodeScalars.map { scalar -> Unicode.Scalar in
      guard scalar.value > 0xFF else { return scalar.value &- 0x80 < 32 ? upper[Int(scalar.value) - 0x80] : scalar }
      return upper.firstIndex(of: scalar).map { Unicode.Scalar(0x80 + UInt8($0)) } ?? scalar
    }
    return String(String.UnicodeScalarView(scalars))
  }

  static func compare(_ left: UnsafeRawBufferPointer, _ right: UnsafeRawBufferPointer) -> Int {
    PaddedText.compare(left, right, ascii: { $0 }, others: swapped)
  }

  static func range(beginningWith prefix: String) -> (from: String, to: String)? {
    PaddedText.range(beginningWith: swapped(prefix)).map { (swapped($0.from), swapped($0.to)) }
  }
}
