import SQLTypes
import Testing

@Suite struct LetterCaseTests {
  @Test func eachCharacterGivesTheOneThatUnicodeNames() {
    for scalar in (0..<0x20000 as Range<UInt32>).compactMap(Unicode.Scalar.init) where scalar.properties.isCased {
      for (found, mapping) in [
        (LetterCase.lower(scalar), scalar.properties.lowercaseMapping),
        (LetterCase.upper(scalar), scalar.properties.uppercaseMapping),
      ] {
        if mapping.unicodeScalars.count == 1 { #expect(found == mapping.unicodeScalars.first) }
        // `TextFunctions` reserves no more.
        #expect(UTF8.width(found) <= UTF8.width(scalar) * 3 / 2)
      }
    }
    #expect(TextFunctions.lower("İSTANBUL ȺȺȺȺȺȺȺȺ Ж") == "istanbul ⱥⱥⱥⱥⱥⱥⱥⱥ ж")
    #expect(TextFunctions.upper("straße ɐ") == "STRAßE Ɐ")
  }

  @Test func textsCompareLikeTheirLowerCase() {
    let letters = ["", "a", "A", "k", "\u{212a}", "Z", "[", "_", "é", "É", "İ", "i", "Ж"]
    let texts = letters.flatMap { first in letters.map { Array((first + $0).utf8) } }
    for left in texts {
      for right in texts {
        let (one, other) = (lowered(left), lowered(right))
        let found = left.withUnsafeBytes { left in right.withUnsafeBytes { LetterCase.compareLowered(left, $0) } }
        #expect(found == (one == other ? 0 : one.lexicographicallyPrecedes(other) ? -1 : 1))
      }
    }
  }

  private func lowered(_ bytes: [UInt8]) -> [UInt8] {
    Array(TextFunctions.lower(String(decoding: bytes, as: UTF8.self)).utf8)
  }
}
