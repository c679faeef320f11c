/// Texts in the order of their code points, as if endless blanks followed each: SQL's PAD SPACE, and MySQL's `_bin` collations.
///
/// Indexes and hash partitions depend on it, so it must never change.
enum PaddedText {
  private static let blank = UInt8(ascii: " ")

  static func compare(_ left: UnsafeRawBufferPointer, _ right: UnsafeRawBufferPointer) -> Int {
    for place in 0..<max(left.count, right.count) {
      let (one, other) = (place < left.count ? left[place] : blank, place < right.count ? right[place] : blank)
      if one != other { return one < other ? -1 : 1 }
    }
    return 0
  }

  /// The same order after each character is replaced. `others` gets the rest of a text from its first character outside of ASCII.
  @inline(__always)
  static func compare(
    _ left: UnsafeRawBufferPointer, _ right: UnsafeRawBufferPointer, ascii: (UInt8) -> UInt8, others: (String) -> String
  ) -> Int {
    for place in 0..<max(left.count, right.count) {
      let (one, other) = (
        place < left.count ? ascii(left[place]) : blank, place < right.count ? ascii(right[place]) : blank
      )
      if one | other >= 0x80 {
        var first = others(String(decoding: left.dropFirst(place), as: UTF8.self))
        var second = others(String(decoding: right.dropFirst(place), as: UTF8.self))
        return first.withUTF8 { bytes in second.withUTF8 { compare(.init(bytes), .init($0)) } }
      }
      if one != other { return one < other ? -1 : 1 }
    }
    return 0
  }

  /// A text whose bytes have that order. Each blank gets a sign that compares the rest of the text with endless blanks.
  static func key(_ text: String) -> String {
    var (bytes, blanks) = ([UInt8](), 0)
    bytes.reserveCapacity(text.utf8.count + 2)
    for byte in text.utf8 {
      if byte == blank {
        blanks += 1
        continue
      }
      for _ in 0..<blanks { bytes += (byte < blank ? " <" : " >").utf8 }
      bytes.append(byte)
      blanks = 0
    }
    bytes += " =".utf8
    return String(decoding: bytes, as: UTF8.self)
  }

  /// A range with all texts that have this prefix. It starts below the prefix, because `a\t` sorts before `a`.
  static func range(beginningWith prefix: String) -> (from: String, to: String)? {
    var start = prefix.unicodeScalars
    guard let last = start.popLast(), let previous = Unicode.Scalar(last.value &- 1),
      let end = LikePattern.successor(of: prefix)
    else { return nil }
    start.append(contentsOf: [previous, "\u{FFFD}"])
    return (String(start), end)
  }
}
