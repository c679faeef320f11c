/// The trigrams of a text's words (manual, F.35), each word with two blanks before it and one behind.
///
/// Indexes store them, so they never change.
package struct Trigrams {
  /// Three characters of 21 bits each, in the order of the text.
  private var all: [UInt64] = []
  /// The places in `all` of each word's trigrams.
  private var words: [Range<Int>] = []

  package init(_ text: String) {
    for word in text.unicodeScalars.split(whereSeparator: { !Self.isInWord($0) }) { add(word, isWhole: (true, true)) }
  }

  /// Those that every text has which matches a pattern of LIKE or ILIKE.
  package init(pattern: String) {
    var (word, isClosed, isEscaped) = ([Unicode.Scalar](), true, false)
    for scalar in (pattern + " ").unicodeScalars {
      if scalar == "\\", !isEscaped {
        isEscaped = true
        continue
      }
      let isWildcard = !exchange(&isEscaped, with: false) && (scalar == "%" || scalar == "_")
      if Self.isInWord(scalar) {
        word.append(scalar)
        continue
      }
      if !word.isEmpty { add(exchange(&word, with: []), isWhole: (isClosed, !isWildcard)) }
      isClosed = !isWildcard
    }
  }

  private static func isInWord(_ scalar: Unicode.Scalar) -> Bool {
    [.ascii, .digit, .letter].contains(Tokenizer.classify(scalar))
  }

  private mutating func add(_ word: some Collection<Unicode.Scalar>, isWhole: (atStart: Bool, atEnd: Bool)) {
    var (window, count): (UInt64, Int) = (0x20 << 21 | 0x20, isWhole.atStart ? 2 : 0)
    let start = all.count
    func push(_ value: UInt32) {
      (window, count) = ((window << 21 | UInt64(value)) & (1 << 63 - 1), count + 1)
      if count >= 3 { all.append(window) }
    }
    for scalar in word { push(LetterCase.lower(scalar).value) }
    if isWhole.atEnd { push(0x20) }
    words.append(start..<all.count)
  }

  /// Sorted, without repetitions.
  package var texts: [String] {
    Set(all).sorted().map { trigram in
      String(String.UnicodeScalarView([42, 21, 0].compactMap { Unicode.Scalar(UInt32(trigram >> $0 & 0x1f_ffff)) }))
    }
  }

  private static func share(_ common: Int, _ one: Int, _ other: Int) -> Float {
    common == 0 ? 0 : Float(common) / Float(one + other - common)
  }

  /// `similarity`: the share of trigrams that both have.
  package func similarity(_ other: Trigrams) -> Float {
    let (own, others) = (Set(all), Set(other.all))
    return Self.share(own.count(where: others.contains), own.count, others.count)
  }

  /// `word_similarity`: the greatest similarity to a run of the other's trigrams.
  ///
  /// As in PostgreSQL, a run never begins before the best run that ends earlier.
  ///
  /// - Parameter isStrict: only runs of whole words count.
  package func wordSimilarity(_ other: Trigrams, isStrict: Bool) -> Float {
    let own = Set(all)
    let ends =
      isStrict ? other.words.map { $0.upperBound - 1 } : other.all.indices.filter { own.contains(other.all[$0]) }
    let starts = Set(other.words.map(\.lowerBound))
    var (best, first) = (Float(0), isStrict ? 0 : ends.first ?? 0)
    for end in ends where !Interruption.isRequested {
      var (seen, common, highest) = (Set<UInt64>(), 0, Float(0))
      for start in (first...end).reversed() {
        if seen.insert(other.all[start]).inserted, own.contains(other.all[start]) { common += 1 }
        let share = Self.share(common, own.count, seen.count)
        if !isStrict || starts.contains(start), share >= highest { (highest, first) = (share, start) }
      }
      best = max(best, highest)
    }
    return best
  }
}
