/// A built-in text search configuration, and the dictionary of its language. Tablets store the oids, so they never change.
package struct SearchLanguage: Sendable, Equatable {
  package let name: String
  package let oid: UInt32

  package static let simple = SearchLanguage(name: "simple", oid: 3748)
  package static let all =
    [simple]
      + """
      arabic armenian basque catalan danish dutch english finnish french german greek hindi hungarian indonesian irish \
      italian lithuanian nepali norwegian portuguese romanian russian serbian spanish swedish tamil turkish yiddish
      """.split(separator: " ").enumerated().map { SearchLanguage(name: String($1), oid: 13_152 + 2 * UInt32($0)) }

  /// The dictionary of the extension `unaccent`.
  package static let unaccentOID: UInt32 = 14_100

  package static let configurations = all.map { (name: $0.name, oid: $0.oid) }
  package static let dictionaries = all.map(\.dictionary) + [(name: "unaccent", oid: unaccentOID)]

  package var dictionary: (name: String, oid: UInt32) { self == .simple ? (name, 3765) : (name + "_stem", oid - 1) }

  /// The language of words in ASCII letters.
  package var forASCII: SearchLanguage {
    name == "russian" || name == "hindi" ? Self.all.first { $0.name == "english" }! : self
  }

  /// - Throws: 42704.
  package static func of(oid: Int64) throws(SQLError) -> SearchLanguage {
    guard let found = all.first(where: { $0.oid == oid }) else {
      throw SQLError(
        .undefinedObject, "text search configuration with OID \(oid) does not exist",
        hint: oid < SQLType.firstUserOID ? nil : "An index or a check knows only older configurations. Create it again."
      )
    }
    return found
  }

  /// With or without its schema.
  ///
  /// - Throws: 42704.
  package static func named(_ name: String) throws(SQLError) -> SearchLanguage {
    try of(oid: SearchObjectForm(isDictionary: false).parse(name, .standard).integerValue ?? 0)
  }
}

/// The settings that text search and `pg_trgm` depend on.
package struct SearchSettings: Sendable {
  /// Their names and defaults, in the order of `ValueFormats.search`.
  package static let defaults: [(name: String, value: String)] = [
    ("default_text_search_config", "pg_catalog.english"), ("pg_trgm.similarity_threshold", "0.3"),
    ("pg_trgm.word_similarity_threshold", "0.6"), ("pg_trgm.strict_word_similarity_threshold", "0.5"),
  ]

  private let values: [Substring]

  /// - Parameter text: the values with blanks between them; empty: the defaults.
  init(_ text: String) {
    // The name of a configuration may have blanks itself.
    let (words, numbers) = (
      text.split(separator: " " as Character, omittingEmptySubsequences: false), Self.defaults.count - 1
    )
    values = text.isEmpty ? [] : [words.dropLast(numbers).joined(separator: " ")[...]] + words.suffix(numbers)
  }

  private func value(_ place: Int) -> String {
    place < values.count ? String(values[place]) : Self.defaults[place].value
  }

  /// The name of the default configuration, with its schema.
  package var configuration: String { value(0) }

  /// - Parameter measure: 0 for `similarity`, 1 for `word_similarity`, 2 for `strict_word_similarity`.
  package func threshold(_ measure: Int) -> Double { Double(value(1 + min(max(measure, 0), 2))) ?? 1 }
}
