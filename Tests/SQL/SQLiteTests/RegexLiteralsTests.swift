import SQLTypes
import SQLite
import TestChance
import Testing

@Suite struct RegexLiteralsTests {
  @Test(arguments: [
    ("^abc", "abc", "%abc%"), ("abc", "", "%abc%"), ("^ab?c", "a", "%a%c%"), ("^a\\.b+c", "a.b", "%a.b%c%"),
    ("^ab|cd", "", "%%"), ("^a%(b)?c", "a%", "%a\\%%"), ("^ab{0}", "a", "%a%"), ("***=a.", "", "%%"),
    ("^a\\db", "a", "%a%"),
  ])
  func `A regular expression has a prefix and a pattern`(regex: String, prefix: String, pattern: String) {
    #expect(RegexLiterals(regex).prefix == prefix)
    #expect(RegexLiterals(regex).likePattern == pattern)
  }

  @Test func `Every match has the prefix and the pattern`() throws {
    var chance = Chance(seed: 1)
    let pieces = ["a", "a", "b", "b", ".", "?", "*", "+", "|", "(a)", "[ab]", "{0,1}", "\\.", "$", "^", "%"]
    var matches = 0
    for _ in 0..<600 * Chance.factor {
      let regex = (chance.flag() ? "^" : "") + chance.some(pieces, upTo: 5).joined()
      guard let compiled = try? RegularExpression(regex, flags: "", isPerl: false) else { continue }
      let literals = RegexLiterals(regex)
      for text in (0..<8).map({ _ in chance.some(["a", "b", ".", "%"], upTo: 5).joined() })
      where try compiled.matches(text) {
        matches += 1
        #expect(
          try text.hasPrefix(literals.prefix) && LikePattern(literals.likePattern).matches(text), "\(text) ~ \(regex)")
      }
    }
    #expect(matches > 300)
  }
}
