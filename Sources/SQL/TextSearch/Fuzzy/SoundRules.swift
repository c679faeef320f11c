/// Rewrites a word from left to right into a phonetic code. At each place the first matching rule applies; without one, the
/// letter is silent. A rule is a line:
///
///     letters condition… > code [alternate code]
///
/// The rule consumes its letters, and `-` is the empty code. Commas separate alternatives. A condition `-1:AB,C` asks for AB or
/// C one place before the first letter, `start:AB` for AB at the start of the word, and `any:AB`
/// for AB anywhere. `!` negates a condition. `^` is the place before the word, `$` any place after it, `_` a blank or `$`,
/// `.` anything, and `@` a vowel.
struct SoundRules {
  private struct Condition {
    enum Place { case offset(Int), start, anywhere }

    var place: Place
    var patterns: [[UInt8]]
    var isNegated: Bool

    init(_ text: Substring) {
      isNegated = text.hasPrefix("!")
      let parts = text.dropFirst(isNegated ? 1 : 0).split(separator: ":")
      place = Int(parts[0]).map(Place.offset) ?? (parts[0] == "start" ? .start : .anywhere)
      patterns = parts[1].split(separator: ",").map { Array($0.utf8) }
    }
  }

  private struct Rule {
    var letters: [UInt8]
    var conditions: [Condition]
    var codes: [String]
  }

  /// By their first letter.
  private var rules = [[Rule]](repeating: [], count: 256)
  private let vowels: [UInt8]

  init(vowels: String, _ table: String) {
    self.vowels = Array(vowels.utf8)
    for line in table.split(separator: "\n") {
      let sides = line.split(separator: ">").map { $0.split(separator: " ") }
      let (conditions, codes) = (sides[0].dropFirst().map(Condition.init), sides[1].map { $0 == "-" ? "" : String($0) })
      for letters in sides[0][0].split(separator: ",").map({ $0.unicodeScalars.map { UInt8($0.value) } }) {
        rules[Int(letters[0])].append(Rule(letters: letters, conditions: conditions, codes: codes))
      }
    }
  }

  /// - Parameter word: in capitals.
  func code(_ word: [UInt8], length: Int, isAlternate: Bool = false) -> String {
    var (code, place) = ("", 0)
    // Each search of the whole word runs only once.
    var searched: [[[UInt8]]: Bool] = [:]
    func holds(_ condition: Condition) -> Bool {
      func isFound(at start: Int) -> Bool { condition.patterns.contains { matches($0, word, at: start) } }
      switch condition.place {
      case .offset(let offset): return isFound(at: place + offset)
      case .start: return isFound(at: 0)
      case .anywhere:
        let found = searched[condition.patterns] ?? word.indices.contains(where: isFound)
        searched[condition.patterns] = found
        return found
      }
    }
    while place < word.count, code.utf8.count < length {
      let rule = rules[Int(word[place])].first {
        matches($0.letters, word, at: place) && $0.conditions.allSatisfy { holds($0) != $0.isNegated }
      }
      code += (isAlternate ? rule?.codes.last : rule?.codes.first) ?? ""
      place += rule?.letters.count ?? 1
    }
    return String(code.prefix(length))
  }

  private func matches(_ pattern: [UInt8], _ word: [UInt8], at start: Int) -> Bool {
    zip(start..., pattern).allSatisfy { place, wanted in
      let letter = word.indices.contains(place) ? word[place] : 0
      return switch Unicode.Scalar(wanted) {
      case "^": place == -1
      case "$": place >= word.count
      case "_": place >= word.count || letter == UInt8(ascii: " ")
      case ".": true
      case "@": vowels.contains(letter)
      default: letter == wanted
      }
    }
  }
}

extension UInt8 {
  var isCapital: Bool { (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(self) }
  var capital: UInt8 { (self &- 32).isCapital ? self - 32 : self }
}
