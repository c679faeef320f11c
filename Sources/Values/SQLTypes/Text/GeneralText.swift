/// MySQL's `utf8mb4_general_ci`: the letters of `FoldedText` in the order of `PaddedText`. All characters above U+FFFF are equal.
///
/// Indexes and hash partitions depend on it, so it must never change.
enum GeneralText {
  /// Each character replaced by the one that it is compared as.
  static func letters(_ text: String) -> String {
    let folded = FoldedText.letters(text)
    guard folded.utf8.contains(where: { $0 >= 0xF0 }) else { return folded }
    return String(String.UnicodeScalarView(folded.unicodeScalars.map { $0.value > 0xFFFF ? "\u{FFFD}" : $0 }))
  }

  static func compare(_ left: UnsafeRawBufferPointer, _ right: UnsafeRawBufferPointer) -> Int {
    PaddedText.compare(left, right, ascii: FoldedText.upper, others: letters)
  }

  static func range(beginningWith prefix: String) -> (from: String, to: String)? {
    var start = letters(prefix).unicodeScalars
    while let range = PaddedText.range(beginningWith: String(start)) {
      // The last character's neighbours may be compared as other letters.
      if [range.from, range.to].allSatisfy({ letters($0).utf8.elementsEqual($0.utf8) }) { return range }
      start.removeLast()
    }
    return nil
  }
}
