import CStemmer

/// Turns documents and queries into lexemes, by one configuration (manual, 12.3). For one thread.
package final class TextAnalyzer {
  /// Longer words are not stemmed.
  private static let stemmedBytes = 1000

  package let configuration: SearchConfiguration
  /// Whether only ASCII letters have a case.
  package let isInCLocale: Bool
  /// By kind of token. The dictionary of a language knows every word, so no later one is asked.
  private let steps: [(unaccents: Bool, language: SearchLanguage)?]
  private var stemmers: [UInt32: OpaquePointer] = [:]

  package init(_ configuration: SearchConfiguration, isInCLocale: Bool = false) {
    (self.configuration, self.isInCLocale) = (configuration, isInCLocale)
    steps = TokenKind.allCases.map { kind in
      let dictionaries = configuration.dictionaries[kind] ?? []
      let last = dictionaries.first { $0 != SearchLanguage.unaccentOID }
      return SearchLanguage.all.first { $0.dictionary.oid == last }.map { (dictionaries.first != last, $0) }
    }
  }

  deinit { for stemmer in stemmers.values { sb_stemmer_delete(stemmer) } }

  /// What a language's dictionary makes of a word; nil for a stop word.
  package func lexeme(_ word: ArraySlice<UInt8>, in language: SearchLanguage) throws(SQLError) -> [UInt8]? {
    let lower =
      isInCLocale || word.allSatisfy { $0 < 0x80 }
      ? word.map { $0 &- 0x41 < 26 ? $0 | 0x20 : $0 }
      : Array(TextFunctions.lower(String(decoding: word, as: UTF8.self)).utf8)
    guard !lower.isEmpty, StopWords.byLanguage[language.oid]?.contains(lower) != true else { return nil }
    guard language.oid != SearchLanguage.simple.oid, lower.count <= Self.stemmedBytes else { return lower }
    guard let stemmer = stemmers[language.oid] ?? sb_stemmer_new(language.name, "UTF_8") else {
      throw SQLError(
        .featureNotSupported, "this machine's libstemmer lacks the language \(language.name)",
        hint: "Install version 2.2.")
    }
    stemmers[language.oid] = stemmer
    guard let stem = sb_stemmer_stem(stemmer, lower, Int32(lower.count)) else {
      throw SQLError(.outOfMemory, "out of memory")
    }
    let count = Int(sb_stemmer_length(stemmer))
    return count == 0 ? lower : Array(UnsafeBufferPointer(start: stem, count: count))
  }

  /// Calls the body for each token, with its lexeme and its position. Stop words have a position too; blanks have none.
  @discardableResult
  func forEachToken(_ text: String, _ body: (TokenKind, ArraySlice<UInt8>, _ lexeme: [UInt8]?, _ place: Int) -> Void)
    throws(SQLError) -> Int
  {
    let tokenizer = Tokenizer(text, isInCLocale: isInCLocale)
    var place = 0
    for token in tokenizer.tokens where token.range.count <= TextVector.maximumWordBytes {
      let word = tokenizer.bytes[token.range]
      guard let (unaccents, language) = steps[token.kind.rawValue - 1] else {
        body(token.kind, word, nil, place)
        continue
      }
      place += 1
      let plain =
        unaccents && word.contains { $0 >= 0x80 }
        ? try Array(Transliteration.unaccented(String(decoding: word, as: UTF8.self), isExact: true).utf8)[...] : word
      body(token.kind, word, try lexeme(plain, in: language), place)
    }
    return place
  }

  // MARK: Documents

  /// `to_tsvector`. No phrase leads from one text to the next.
  package func vector(_ texts: [String]) throws(SQLError) -> TextVector {
    var (entries, start) = ([TextVector.Entry](), 0)
    for text in texts {
      let count = entries.count
      start += try forEachToken(text) { _, _, lexeme, place in
        if let lexeme { entries.append(.init(lexeme, [.init(start + place)])) }
      }
      if entries.count > count { start += 1 }
    }
    return TextVector(entries, maximumPositions: 255)
  }

  // MARK: Queries

  /// The lexemes of a text, joined by `&` or `<->`. Each has the weights and the prefix mark of the term.
  package func query(_ text: String, joinedBy operation: TextQuery.Operator, like term: TextQuery.Term = .init([]))
    throws(SQLError) -> PartialQuery
  {
    var words: [(lexeme: [UInt8], place: Int)] = []
    try forEachToken(text) { _, _, lexeme, place in if let lexeme { words.append((lexeme, place)) } }
    var (result, term) = (PartialQuery(nil), term)
    for (index, word) in words.enumerated() {
      term.word = word.lexeme
      if index == 0 {
        result = PartialQuery(.term(term))
      } else {
        try result.append(
          operation == .and ? .and : .phrase(word.place - words[index - 1].place), PartialQuery(.term(term)))
      }
    }
    return result
  }

  /// `to_tsquery`.
  package func query(_ text: String) throws(SQLError) -> TextQuery? {
    try TextQueryParser.parse(text) { term throws(SQLError) in
      try self.query(String(decoding: term.word, as: UTF8.self), joinedBy: .phrase(1), like: term)
    }
  }

  /// `websearch_to_tsquery`: words, phrases in double quotes, `or` and `-`. It has no syntax errors.
  ///
  /// - Parameter digitEndsOr: reads `or77` as `or 77`, as indexes and checks from before feature level 29 do.
  package func webQuery(_ text: String, digitEndsOr: Bool = false) throws(SQLError) -> TextQuery? {
    func isSeparator(_ scalar: Unicode.Scalar) -> Bool {
      scalar.properties.isWhitespace || "!&|()<".unicodeScalars.contains(scalar)
    }
    var rest = text.unicodeScalars[...]
    var (alternatives, all, negations, followsOperand) = (PartialQuery(nil), PartialQuery(nil), 0, false)
    while case let start = rest.drop(while: isSeparator), let first = start.first {
      rest = start.dropFirst()
      if followsOperand, String(start.prefix(2)).lowercased() == "or", let next = start.dropFirst(2).first,
        next != "-", next != "_",
        Tokenizer.classify(next) == .other || digitEndsOr && Tokenizer.classify(next) == .digit,
        start.dropFirst(3).contains(where: { !$0.properties.isWhitespace })
      {
        try alternatives.append(.or, exchange(&all, with: PartialQuery(nil)))
        (rest, followsOperand) = (start.dropFirst(2), false)
        continue
      }
      followsOperand = first != "-"
      guard followsOperand else {
        negations += 1
        continue
      }
      let tail = rest.prefix { $0 != "\"" && (first == "\"" || !isSeparator($0) && $0 != ":") }
      rest = rest[tail.endIndex...].dropFirst(first == "\"" ? 1 : 0)
      var operand = try query(String(first == "\"" ? tail : start[..<tail.endIndex]), joinedBy: .phrase(1))
      for _ in 0..<exchange(&negations, with: 0) { try operand.negate() }
      try all.append(.and, operand)
    }
    try alternatives.append(.or, all)
    return alternatives.query
  }
}
