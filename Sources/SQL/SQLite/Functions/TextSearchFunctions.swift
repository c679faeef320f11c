import SQLTypes
import TextSearch

/// Text search, `pg_trgm`, `fuzzystrmatch` and `unaccent`.
enum TextSearchFunctions {
  static let all: [ScalarFunction] = documents + vectors + queries + matches + trigrams + fuzzy + rows

  private static let documents: [ScalarFunction] = [
    ScalarFunction("pg_ts_configuration", -1) { a, context throws(SQLError) in
      let name = context.conversion.search.configuration
      if a.count > 0, let own = SearchConfigurationList(text: a.text(0)).oid(named: name) { return .int(Int(own)) }
      return .int(Int(try SearchLanguage.named(name).oid))
    },
    // A configuration together with users' definitions: see `SearchConfigurations`.
    ScalarFunction("pg_ts_defined", 2) { a, _ in .text("\(a.integer(0))\(a.text(1))") },
    ScalarFunction("pg_to_tsvector", 2) { a, context throws(SQLError) in
      .text(try context.analyzer(a).vector([a.text(1)]).text)
    },
    ScalarFunction("pg_json_to_tsvector", -1) { a, context throws(SQLError) in
      .text(try context.analyzer(a).vector(a.json(1).searchedTexts(a.count > 2 ? a.json(2) : .string("string"))).text)
    },
    ScalarFunction("pg_to_tsquery", 2) { a, context throws(SQLError) in .query(try context.analyzer(a).query(a.text(1)))
    },
    ScalarFunction("pg_plainto_tsquery", 2) { a, context throws(SQLError) in
      .query(try context.analyzer(a).query(a.text(1), joinedBy: .and).query)
    },
    ScalarFunction("pg_phraseto_tsquery", 2) { a, context throws(SQLError) in
      .query(try context.analyzer(a).query(a.text(1), joinedBy: .phrase(1)).query)
    },
    ScalarFunction("pg_websearch_to_tsquery", 2) { a, context throws(SQLError) in
      .query(try context.analyzer(a).webQuery(a.text(1), digitEndsOr: true))
    },
    ScalarFunction("pg_websearch_query", 2) { a, context throws(SQLError) in
      .query(try context.analyzer(a).webQuery(a.text(1)))
    },
    ScalarFunction("pg_ts_headline", -1) { a, context throws(SQLError) in .text(try headline(a.text(1), a, context)) },
    ScalarFunction("pg_json_headline", -1, jsonHeadline), ScalarFunction("pg_jsonb_headline", -1, jsonHeadline),
    ScalarFunction("pg_json_headline_24", -1) { a, context throws(SQLError) in
      if a.count > 3 { _ = try HeadlineOptions(a.text(3)) }
      return .text(
        try JSONParser.compacted(a.text(1), stripsNulls: false) { text throws(SQLError) in
          try headline(text, a, context)
        })
    },
    ScalarFunction("pg_jsonb_headline_24", -1) { a, context throws(SQLError) in
      if a.count > 3 { _ = try HeadlineOptions(a.text(3)) }
      return try jsonHeadline(a, context)
    },
    ScalarFunction("pg_ts_lexize", 2) { a, _ throws(SQLError) in
      guard let language = SearchLanguage.all.first(where: { $0.dictionary.oid == a.integer(0) }) else {
        let plain = try unaccented(a)
        return plain == a.text(1) ? .null : .text(ArrayText.text([plain]))
      }
      return .text(try lexemes(Array(a.utf8(1))[...], TextAnalyzer(SearchConfiguration(language)), in: language))
    },
    ScalarFunction("pg_unaccent", 2) { a, _ throws(SQLError) in .text(try unaccented(a)) },
    ScalarFunction("pg_unaccent_exactly", 2) { a, _ throws(SQLError) in .text(try unaccented(a, isExact: true)) },
    ScalarFunction("pg_normalize", 2) { a, _ throws(SQLError) in
      .text(try Transliteration.normalized(a.text(0), form: a.text(1)))
    },
  ]

  private static func headline(_ text: String, _ a: SQLiteArguments, _ context: SessionContext) throws(SQLError)
    -> String
  {
    try Headline(text, context.textQuery(a.text(2)), HeadlineOptions(a.count > 3 ? a.text(3) : ""), context.analyzer(a))
      .text
  }

  private static func jsonHeadline(_ a: SQLiteArguments, _ context: SessionContext) throws(SQLError) -> StoredValue {
    .text(try a.json(1).mapStrings { text throws(SQLError) in try headline(text, a, context) }.text)
  }

  private static func unaccented(_ a: SQLiteArguments, isExact: Bool = false) throws(SQLError) -> String {
    guard a.integer(0) == SearchLanguage.unaccentOID else {
      throw SQLError(.invalidParameterValue, "the dictionary must be \"unaccent\"")
    }
    return try Transliteration.unaccented(a.text(1), isExact: isExact)
  }

  /// As an array.
  private static func lexemes(_ word: ArraySlice<UInt8>, _ analyzer: TextAnalyzer, in language: SearchLanguage)
    throws(SQLError) -> String
  {
    ArrayText.text(try analyzer.lexeme(word, in: language).map { [String(decoding: $0, as: UTF8.self)] } ?? [])
  }

  // MARK: tsvector

  /// A function that changes or drops each entry of a vector. `prepare` reads the other arguments.
  private static func editing(
    _ name: String, _ count: Int,
    _ prepare: @escaping @Sendable (SQLiteArguments) throws(SQLError) -> (TextVector.Entry) -> TextVector.Entry?
  ) -> ScalarFunction {
    ScalarFunction(name, count) { a, _ throws(SQLError) in
      var vector = try TextVector(parsing: a.text(0))
      vector.entries = vector.entries.compactMap(try prepare(a))
      return .text(vector.text)
    }
  }

  private static func weight(_ letter: String?) throws(SQLError) -> UInt8 {
    guard let weight = letter?.utf8.first.flatMap(TextVector.Position.weight) else {
      throw SQLError(.invalidParameterValue, "unrecognized weight: \"\(letter ?? "NULL")\"")
    }
    return weight
  }

  private static func words(_ a: SQLiteArguments, _ place: Int) throws(SQLError) -> Set<[UInt8]> {
    Set(try a.array(place).texts.compactMap { $0.map { Array($0.utf8) } })
  }

  private static let vectors: [ScalarFunction] = [
    editing("pg_ts_setweight", -1) { a throws(SQLError) in
      let (weight, chosen) = (try weight(a.text(1)), a.count > 2 ? try words(a, 2) : nil)
      return {
        chosen?.contains($0.word) == false ? $0 : .init($0.word, $0.positions.map { .init($0.place, weight: weight) })
      }
    },
    editing("pg_ts_strip", 1) { _ in { .init($0.word) } },
    editing("pg_ts_delete", 2) { a throws(SQLError) in
      let dropped = try words(a, 1)
      return { dropped.contains($0.word) ? nil : $0 }
    },
    editing("pg_ts_delete_word", 2) { a in
      let dropped = Array(a.utf8(1))
      return { $0.word == dropped ? nil : $0 }
    },
    editing("pg_ts_filter", 2) { a throws(SQLError) in
      let weights = try a.array(1).texts.map(weight)
      return { entry in
        let kept = entry.positions.filter { weights.contains($0.weight) }
        return kept.isEmpty ? nil : .init(entry.word, kept)
      }
    },
    ScalarFunction("pg_ts_length", 1) { a, _ in .int(StoredVector(a.utf8(0)).counts.words) },
    ScalarFunction("pg_ts_concat", 2) { a, _ in .text(StoredVector(a.utf8(0)).appending(StoredVector(a.utf8(1)))) },
    ScalarFunction("pg_ts_to_array", 1) { a, _ throws(SQLError) in
      .text(ArrayText.text(try TextVector(parsing: a.text(0)).entries.map(\.text)))
    },
    ScalarFunction("pg_ts_from_array", 1) { a, _ throws(SQLError) in
      let words = try a.array(0).texts
      guard !words.contains(nil) else { throw SQLError(.nullValueNotAllowed, "lexeme array may not contain nulls") }
      guard !words.contains("") else {
        throw SQLError(SQLState(rawValue: "2200F"), "lexeme array may not contain empty strings")
      }
      guard words.allSatisfy({ $0?.utf8.count ?? 0 <= TextVector.maximumWordBytes }) else {
        throw SQLError(.programLimitExceeded, "a lexeme has at most \(TextVector.maximumWordBytes) bytes")
      }
      return .text(TextVector(words.map { .init(Array(($0 ?? "").utf8)) }).text)
    },
  ]

  // MARK: tsquery

  private static func joined(_ a: SQLiteArguments, _ operation: TextQuery.Operator) throws(SQLError) -> StoredValue {
    guard let left = try TextQueryParser.parse(a.text(0)) else { return a[1] }
    return try checked(TextQueryParser.parse(a.text(1)).map { TextQuery(left, operation, $0) } ?? left)
  }

  /// Refuses a query that is too deep to be read again.
  private static func checked(_ query: TextQuery?) throws(SQLError) -> StoredValue {
    .query(try TextQueryParser.parse(query?.text ?? ""))
  }

  private static let queries: [ScalarFunction] = [
    ScalarFunction("pg_ts_and", 2) { a, _ throws(SQLError) in try joined(a, .and) },
    ScalarFunction("pg_ts_or", 2) { a, _ throws(SQLError) in try joined(a, .or) },
    ScalarFunction("pg_ts_phrase", 3) { a, _ throws(SQLError) in
      guard (0...Int64(TextQuery.maximumDistance)).contains(a.integer(2)) else {
        throw SQLError(
          .invalidParameterValue, "distance in phrase operator must be between 0 and \(TextQuery.maximumDistance)")
      }
      return try joined(a, .phrase(Int(a.integer(2))))
    },
    ScalarFunction("pg_ts_not", 1) { a, _ throws(SQLError) in
      try checked(TextQueryParser.parse(a.text(0)).map(TextQuery.not))
    },
    ScalarFunction("pg_ts_numnode", 1) { a, _ throws(SQLError) in
      .int(try TextQueryParser.parse(a.text(0))?.nodeCount ?? 0)
    },
    ScalarFunction("pg_ts_querytree", 1) { a, _ throws(SQLError) in
      .text(try TextQueryParser.parse(a.text(0)).map { $0.indexable?.text ?? "T" } ?? "")
    },
    ScalarFunction("pg_ts_contains", 2) { a, _ throws(SQLError) in
      let own = Set(try TextQueryParser.parse(a.text(0))?.terms.map(\.word) ?? [])
      return .boolean(own.isSuperset(of: try TextQueryParser.parse(a.text(1))?.terms.map(\.word) ?? []))
    },
    ScalarFunction("pg_ts_rewrite", 3) { a, _ throws(SQLError) in
      guard let target = try TextQueryParser.parse(a.text(1)) else { return a[0] }
      return try checked(TextQueryParser.parse(a.text(0))?.replacing(target, with: TextQueryParser.parse(a.text(2))))
    },
  ]

  private static func ranking(_ a: SQLiteArguments, _ context: SessionContext) throws(SQLError) -> Ranking? {
    let weights = a.count > 3 ? try a.array(3).texts.map { $0.flatMap { Float($0) } } : nil
    guard weights?.contains(nil) != true else {
      throw SQLError(.nullValueNotAllowed, "array of weight must not contain nulls")
    }
    guard let query = try context.textQuery(a.text(1)) else { return nil }
    return try Ranking(StoredVector(a.utf8(0)), query, weights: weights?.compactMap { $0 })
  }

  private static let matches: [ScalarFunction] = [
    ScalarFunction("pg_ts_match", 2) { a, context throws(SQLError) in
      .boolean(try context.textQuery(a.text(1)).map(StoredVector(a.utf8(0)).matches) ?? false)
    },
    // (vector, query, normalization, weights)
    ScalarFunction("pg_ts_rank", -1) { a, context throws(SQLError) in
      .real(Double(try ranking(a, context)?.byFrequency(normalization: Int(a.integer(2))) ?? 0))
    },
    ScalarFunction("pg_ts_rank_cd", -1) { a, context throws(SQLError) in
      .real(Double(try ranking(a, context)?.byCoverDensity(normalization: Int(a.integer(2))) ?? 0))
    },
  ]

  // MARK: pg_trgm

  private static let trigrams: [ScalarFunction] = [
    ScalarFunction("pg_similarity", 2) { a, _ in .real(Double(Trigrams(a.text(0)).similarity(Trigrams(a.text(1))))) },
    ScalarFunction("pg_word_similarity", 2) { a, _ in
      .real(Double(Trigrams(a.text(0)).wordSimilarity(Trigrams(a.text(1)), isStrict: false)))
    },
    ScalarFunction("pg_strict_word_similarity", 2) { a, _ in
      .real(Double(Trigrams(a.text(0)).wordSimilarity(Trigrams(a.text(1)), isStrict: true)))
    },
    ScalarFunction("pg_similarity_threshold", 1) { a, context in
      .real(context.conversion.search.threshold(Int(a.integer(0))))
    },
    // Under LC_CTYPE `C`, other characters separate words.
    ScalarFunction("pg_ascii_only", 1) { a, _ in
      .text(String(decoding: a.text(0).utf8.map { $0 < 0x80 ? $0 : UInt8(ascii: " ") }, as: UTF8.self))
    },
    ScalarFunction("pg_trigrams", 1) { a, _ in .text(ArrayText.text(Trigrams(a.text(0)).texts)) },
  ]

  // MARK: fuzzystrmatch

  private static let fuzzy: [ScalarFunction] = [
    ScalarFunction("pg_levenshtein", 6) { a, _ throws(SQLError) in
      let costs = Levenshtein(insertion: a.integer(2), deletion: a.integer(3), substitution: a.integer(4))
      return .integer(try costs.distance(from: a.text(0), to: a.text(1), limit: a.integer(5)))
    },
    ScalarFunction("pg_soundex", 1) { a, _ in .text(Soundex.code(a.text(0))) },
    ScalarFunction("pg_soundex_difference", 2) { a, _ in .int(Soundex.similarity(a.text(0), a.text(1))) },
    ScalarFunction("pg_metaphone", 2) { a, _ throws(SQLError) in
      .text(try Metaphone.code(a.text(0), length: Int(a.integer(1))))
    },
    ScalarFunction("pg_double_metaphone", 2) { a, _ in
      .text(DoubleMetaphone.code(a.text(0), isAlternate: a.integer(1) == 1))
    },
  ]

  // MARK: Functions that return rows, as arrays of records

  private static func records(_ rows: [[String?]]) -> StoredValue { .text(ArrayText.text(rows.map(RecordText.text))) }

  private static func checkParser(_ name: String) throws(SQLError) {
    guard ["default", "pg_catalog.default", "3722"].contains(name) else {
      throw SQLError(.undefinedObject, "text search parser \"\(name)\" does not exist")
    }
  }

  private static let rows: [ScalarFunction] = [
    ScalarFunction("pg_ts_unnest", 1) { a, _ throws(SQLError) in
      records(
        try TextVector(parsing: a.text(0)).entries.map { entry in
          let parts = [
            entry.positions.map { String($0.place) }, entry.positions.map { ["D", "C", "B", "A"][Int($0.weight)] },
          ]
          return [entry.text] + parts.map { $0.isEmpty ? nil : ArrayText.text($0) }
        })
    },
    ScalarFunction("pg_ts_token_type", 1) { a, _ throws(SQLError) in
      try checkParser(a.text(0))
      return records(TokenKind.allCases.map { [String($0.rawValue), $0.alias, $0.summary] })
    },
    ScalarFunction("pg_ts_parse", 2) { a, _ throws(SQLError) in
      try checkParser(a.text(0))
      let tokenizer = Tokenizer(a.text(1))
      return records(
        tokenizer.tokens.map { [String($0.kind.rawValue), String(decoding: tokenizer.bytes[$0.range], as: UTF8.self)] })
    },
    ScalarFunction("pg_ts_debug", 2) { a, context throws(SQLError) in
      let analyzer = try context.analyzer(a)
      let tokenizer = Tokenizer(a.text(1), isInCLocale: analyzer.isInCLocale)
      return records(
        try tokenizer.tokens.map { token throws(SQLError) -> [String?] in
          let (word, asked) = (tokenizer.bytes[token.range], analyzer.configuration.dictionaries[token.kind] ?? [])
          let text = String(decoding: word, as: UTF8.self)
          let head: [String?] = [token.kind.alias, token.kind.summary, text, ArrayText.text(asked.map { "\($0)" })]
          for oid in asked {
            if let language = SearchLanguage.all.first(where: { $0.dictionary.oid == oid }) {
              return head + ["\(oid)", try lexemes(word, analyzer, in: language)]
            }
            let plain = try Transliteration.unaccented(text, isExact: true)
            if plain != text { return head + ["\(oid)", ArrayText.text([plain])] }
          }
          return head + [nil, nil]
        })
    },
  ]
}

extension SessionContext {
  /// For the configuration that the first argument names.
  fileprivate func analyzer(_ a: SQLiteArguments) throws(SQLError) -> TextAnalyzer {
    if let lastAnalyzer, lastAnalyzer.argument == a[0] { return lastAnalyzer.analyzer }
    let list = a[0].textValue
    let number = list.map { Int64($0.prefix { $0 != ";" }) ?? 0 } ?? a.integer(0)
    // The planner negates the configuration in a database with the C locale.
    let oid = Int64(clamping: number.magnitude)
    let own = list.flatMap { SearchConfigurationList(text: $0).configuration(oid) }
    let configuration = if let own { own } else { try SearchConfiguration(.of(oid: oid)) }
    let analyzer = TextAnalyzer(configuration, isInCLocale: number < 0)
    lastAnalyzer = (a[0], analyzer)
    return analyzer
  }

  /// A stored `tsquery`, from a cache; nil if it is empty.
  func textQuery(_ text: String) throws(SQLError) -> TextQuery? {
    if let known = textQueries.first(where: { $0.text == text }) { return known.query }
    let query = try TextQueryParser.parse(text)
    textQueries = [(text, query)] + textQueries.prefix(3)
    return query
  }
}

extension StoredValue {
  fileprivate static func query(_ query: TextQuery?) -> StoredValue { .text(query?.text ?? "") }
}
