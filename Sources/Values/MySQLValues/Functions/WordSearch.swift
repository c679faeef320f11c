/// MATCH … AGAINST, with InnoDB's words and operators. A text's score is how often it has the query's words, and tells whether
/// it matches. Clients see its rank instead.
package struct WordSearch {
  private indirect enum Term {
    /// Words that follow each other; usually one.
    case phrase([String])
    case prefix(String)
    case group([Item])
  }

  private struct Item {
    /// `+`: required; `-`: excluded; `~`: it only lowers the rank; `>` and `<`: it raises or lowers the rank.
    var sign: Unicode.Scalar?
    var term: Term
  }

  /// Indexes depend on these two, so they never change.
  private static let lengths = 3...84
  private static let stopWords = Set(
    texts: words("about are com for from how that the this was what when where who will with und www"))

  private let items: [Item]

  package init(_ query: String, isBoolean: Bool) {
    var rest = query.unicodeScalars[...]
    items = Self.items(&rest, isBoolean: isBoolean, depth: 0)
  }

  private static func items(_ rest: inout Substring.UnicodeScalarView, isBoolean: Bool, depth: Int) -> [Item] {
    var (items, sign) = ([Item](), Unicode.Scalar?.none)
    while let first = rest.first {
      let part = rest.prefix(while: isInWord)
      rest = part.isEmpty ? rest.dropFirst() : rest[part.endIndex...]
      var term: Term?
      if !part.isEmpty {
        let word = words(String(part)).joined()
        term = isBoolean && rest.first == "*" ? .prefix(word) : isIndexed(word) ? .phrase([word]) : nil
      } else if first == "\"", let end = rest.firstIndex(of: "\"") {
        let phrase = words(String(rest[..<end])).drop { !isIndexed($0) }
        (term, rest) = (phrase.isEmpty ? nil : .phrase(Array(phrase)), rest[end...].dropFirst())
      } else if isBoolean, first == "(", depth < 32 {
        term = .group(Self.items(&rest, isBoolean: true, depth: depth + 1))
      } else if isBoolean, first == ")", depth > 0 {
        break
      }
      if let term { items.append(Item(sign: sign, term: term)) }
      sign = isBoolean && "+-~<>".unicodeScalars.contains(first) ? first : nil
    }
    return items
  }

  func score(_ columns: [String]) -> Double {
    Double(Self.score(.group(items), Self.words(in: columns)))
  }

  /// No phrase leads from one column to the next.
  private static func words(in columns: [String]) -> [String] { columns.flatMap { words($0) + [""] } }

  private static func score(_ term: Term, _ words: [String]) -> Int {
    switch term {
    case .prefix(let start): return words.count { $0.hasPrefix(start) && isIndexed($0) }
    case .phrase(let phrase): return words.indices.count { words[$0...].starts(with: phrase) { $0 == $1 } }
    case .group(let items):
      var (total, lowered) = (0, 0)
      for item in items {
        let count = score(item.term, words)
        if item.sign == (count == 0 ? "+" : "-") { return 0 }
        if item.sign == "~" { lowered += count } else { total += count }
      }
      return max(min(total, 1), total - lowered)
    }
  }

  // MARK: Ranks

  /// The words that add to a rank, as often as the query has them. A prefix ends with `*`.
  var rankedWords: [String] { Self.rankedWords(.group(items)) }

  private static func rankedWords(_ term: Term) -> [String] {
    switch term {
    case .prefix(let start): [start + "*"]
    case .phrase(let words): words.filter(isIndexed)
    case .group(let items): items.filter { $0.sign != "-" }.flatMap { rankedWords($0.term) }
    }
  }

  private static func occurrences(of ranked: String, in words: [String]) -> [String] {
    guard ranked.utf8.last == UInt8(ascii: "*") else { return words.filter { $0 == ranked } }
    return words.filter { $0.utf8.starts(with: ranked.utf8.dropLast()) && isIndexed($0) }
  }

  /// For each of the row's distinct words that the query asks for, the first place in `rankedWords`.
  func hits(_ columns: [String]) -> [Int] {
    let (ranked, words) = (rankedWords, Self.words(in: columns))
    return ranked.flatMap {
      repeatElement(ranked.firstIndex(of: $0) ?? 0, count: Set(texts: Self.occurrences(of: $0, in: words)).count)
    }
  }

  /// InnoDB's relevance: the sum of TF × IDF × IDF over the query's words, in single precision.
  ///
  /// - Parameter weights: the IDF for each place in `rankedWords`.
  func rank(_ columns: [String], weights: [Double]) -> Double {
    let (ranked, words) = (rankedWords, Self.words(in: columns))
    var (rank, found) = (Float(0), Set<ExactText>())
    func visit(_ item: Item) {
      guard Self.score(item.term, words) > 0 else { return }
      if item.sign == ">" { rank = min(1, rank + 1) }
      if item.sign == "<" || item.sign == "~" { rank = max(-1, rank - 1) }
      if case .group(let items) = item.term { return items.forEach(visit) }
      found.formUnion(Set(texts: Self.rankedWords(item.term)))
    }
    visit(Item(sign: nil, term: .group(items)))
    for (place, word) in ranked.enumerated() where found.contains(word) && ranked.firstIndex(of: word) == place {
      // Of the words with a prefix, InnoDB counts only the first in alphabetical order.
      let all = Self.occurrences(of: word, in: words)
      let (first, weight) = (all.min(), place < weights.count ? weights[place] : 1)
      rank += Float(Double(all.count { $0 == first }) * weight * weight)
    }
    return Double(rank)
  }

  // MARK: The index

  /// The words that an index keeps of a text.
  package static func keys(_ text: String) -> [String] {
    Set(texts: words(text).filter(isIndexed)).map(\.text).sorted()
  }

  /// - Parameter isSpread: each column has an index of its own, so none needs to have two of the words.
  package func search(isSpread: Bool) -> KeySearch {
    let all = Self.search(.group(items)).alternatives
    return KeySearch(
      isSpread ? all.map { $0.max { $0.utf8.count < $1.utf8.count }.map { [$0] } ?? [] } : all, isExact: false)
  }

  private static func search(_ term: Term) -> KeySearch {
    switch term {
    case .prefix(let start): return KeySearch([[start + KeySearch.prefixMark]], isExact: false)
    case .phrase(let words): return KeySearch([words.filter(isIndexed)], isExact: false)
    case .group(let items):
      let required = items.filter { $0.sign == "+" }.map { search($0.term) }
      return required.isEmpty
        ? .any(items.filter { $0.sign != "-" && $0.sign != "~" }.map { search($0.term) }) : .all(required)
    }
  }

  private static func isIndexed(_ word: String) -> Bool {
    lengths.contains(word.unicodeScalars.count) && !stopWords.contains(word)
  }

  /// A combining mark belongs to the word that it stands in.
  private static func isInWord(_ scalar: Unicode.Scalar) -> Bool {
    if scalar.isASCII { return (scalar.value | 0x20) &- 0x61 < 26 || scalar.value &- 0x30 < 10 || scalar == "_" }
    let properties = scalar.properties
    return properties.isAlphabetic || properties.numericType != nil || properties.isGraphemeExtend
  }

  private static func words(_ text: String) -> [String] {
    FoldedText.letters(text).unicodeScalars.split { !isInWord($0) }.map { String($0) }
  }
}
