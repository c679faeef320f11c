import SQLTypes

/// MATCH … AGAINST: a text's score is how often it has the query's words.
struct WordSearch {
  private struct Term {
    /// `+`: required; `-`: excluded.
    var sign: Unicode.Scalar?
    /// Sequences of words, of which one must be there. Each word has a blank before it, and behind it unless it is a prefix.
    var phrases: [String]
  }

  private var terms: [Term] = []

  init(_ query: String, isBoolean: Bool) {
    guard isBoolean else {
      terms = [Term(phrases: Self.words(query).map { " \($0) " })]
      return
    }
    var rest = query.unicodeScalars[...]
    var sign: Unicode.Scalar?
    var depth = 0
    while let first = rest.first {
      guard first == "\"" || Self.isInWord(first) else {
        rest.removeFirst()
        if first == "(", depth == 0 { terms.append(Term(sign: sign, phrases: [])) }
        depth = max(0, depth + (first == "(" ? 1 : first == ")" ? -1 : 0))
        sign = first == "+" || first == "-" ? first : nil
        continue
      }
      let part = first == "\"" ? rest.dropFirst().prefix { $0 != "\"" } : rest.prefix(while: Self.isInWord)
      rest = rest[part.endIndex...].dropFirst(first == "\"" ? 1 : 0)
      if depth == 0 { terms.append(Term(sign: sign, phrases: [])) }
      terms[terms.count - 1].phrases.append(
        " " + Self.words(String(part)).joined(separator: " ") + (rest.first == "*" ? "" : " "))
      sign = nil
    }
  }

  func score(_ text: String) -> Double {
    let words = " " + Self.words(text).joined(separator: " ") + " "
    var total = 0
    for term in terms {
      let count = term.phrases.reduce(0) { $0 + TextFunctions.split(words, $1).count - 1 }
      if term.sign == (count == 0 ? "+" : "-") { return 0 }
      total += count
    }
    return Double(total)
  }

  /// A combining mark belongs to the word that it stands in.
  private static func isInWord(_ scalar: Unicode.Scalar) -> Bool {
    let properties = scalar.properties
    return properties.isAlphabetic || properties.numericType != nil || properties.isGraphemeExtend || scalar == "_"
  }
  private static func words(_ text: String) -> [String] {
    FoldedText.letters(text).unicodeScalars.split { !isInWord($0) }.map { String($0) }
  }
}
