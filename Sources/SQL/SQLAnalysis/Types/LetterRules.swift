import Metadata
import SQLTypes

/// Chooses the implementations of functions on letters: their case, accents, regular expressions and text search. Most depend
/// on the collation. The catalog's tables name those from before feature level 29, which ignore it.
struct LetterRules: AnalyzerPart {
  private enum Alphabet: Equatable {
    /// The C locale: only ASCII characters are letters.
    case ascii
    /// The C library's other locales, which convert letter by letter.
    case unicode
    /// The same, with a dotted and a dotless i.
    case turkish
    case icu(locale: String)
  }

  private enum Operation { case conversion, likeness, matching, capturing, parsing, unaccenting, trigrams }

  private static let operations: [String: Operation] = [
    Operation.conversion: "upper lower initcap", .likeness: "~~* !~~* ~~ !~~", .unaccenting: "unaccent",
    .trigrams: "show_trgm similarity word_similarity strict_word_similarity % <% %> <<% %>> <-> <<-> <->> <<<-> <->>>",
    .matching: "~ !~ ~* !~* regexp_like regexp_count regexp_split_to_array pg_regexp_split_to_array",
    .capturing: "substring regexp_match pg_regexp_matches regexp_replace regexp_substr regexp_instr",
    .parsing: """
    to_tsvector json_to_tsvector jsonb_to_tsvector to_tsquery plainto_tsquery phraseto_tsquery websearch_to_tsquery \
    ts_headline pg_ts_debug @@
    """,
  ].reduce(into: [:]) { all, entry in
    for name in entry.value.split(whereSeparator: \.isWhitespace) { all[String(name)] = entry.key }
  }

  let analyzer: Analyzer

  /// - Parameter written: the arguments before their conversion, which have their own collations.
  func applied(to call: TypedExpression.Call, from written: [TypedExpression]) throws(SQLError) -> TypedExpression.Call
  {
    guard Self.operations[call.signature.name] != nil else { return call }
    var call = call
    if let signature = try revised(call.signature, for: written) {
      call.signature = signature
    } else if !isAvailable, ["upper", "lower"].contains(call.signature.name), call.type == .text,
      properties.characterClasses != nil
    {
      // Before feature level 29, only these two followed the database's locale, whatever the operand's collation.
      call.signature = call.signature.with(.sqlite(call.signature.name))
    }
    return call
  }

  /// nil if the signature's own implementation is right.
  func revised(_ signature: FunctionSignature, for operands: [TypedExpression]) throws(SQLError) -> FunctionSignature? {
    guard isAvailable, let operation = Self.operations[signature.name], !operands.isEmpty else { return nil }
    let general = signature.implementation.sql(arguments: operands.indices.map { "$\($0 + 1)" }, types: [])
    var sql: String?
    switch operation {
    case .parsing: sql = parsing(general, signature)
    case .unaccenting:
      if !hasFormerUnaccent { sql = general.replacing("pg_unaccent(", with: "pg_unaccent_exactly(") }
    case _ where signature.argumentTypes.prefix(2).contains { $0.category != .string }: break
    case .conversion: sql = conversion(signature.name, try alphabet(of: operands))
    case .trigrams:
      guard ExtensionLetters(analyzer: analyzer).areASCII else { break }
      sql = signature.implementation.sql(arguments: operands.indices.map { "pg_ascii_only($\($0 + 1))" }, types: [])
    case .likeness:
      let isCitext = signature.argumentTypes[0].isCitext && ExtensionLetters(analyzer: analyzer).areRevised
      guard isCitext || signature.name.hasSuffix("*") else { break }
      guard let text = conversion("lower", try alphabet(of: operands)) else { break }
      sql = general.replacing("pg_ilike($1, $2)", with: "pg_like(\(text), \(text.replacing("$1", with: "$2")))")
    case .matching, .capturing:
      guard let prefix = prefix(signature, operands, isCapturing: operation == .capturing, try alphabet(of: operands))
      else { break }
      let isSimilar = signature.name == "substring" && operands.count == 3
      sql =
        isSimilar
        ? "pg_substring_regex($1, '\(prefix)' || pg_similar_regex($2, $3))"
        : general.replacing("$2", with: "'\(prefix)' || $2")
    }
    return sql.map { signature.with(.inline($0)) }
  }

  /// What must stand before the regular expressions in an array.
  func patternPrefix(for operands: [TypedExpression]) throws(SQLError) -> String {
    try alphabet(of: operands) == .ascii ? RegularExpression.asciiPrefix : RegularExpression.postgresPrefix
  }

  /// A database that stores former results keeps the former functions everywhere, so that both sides of a comparison agree.
  var isAvailable: Bool {
    mysql == nil && typing.hasFunctions(after: .formerRoutines)
      && databaseID.map { planner.image.isFormer($0, listedIn: "sql.former_text_functions") } != true
  }
  private var databaseID: ObjectID? { planner.image.database(named: planner.session.database)?.id }
  private var properties: ObjectProperties { planner.image.properties(of: databaseID) }

  private func conversion(_ name: String, _ alphabet: Alphabet) -> String? {
    switch alphabet {
    case .unicode: nil
    case .ascii: name == "initcap" ? "pg_initcap_ascii($1)" : "\(name)($1)"
    case .turkish: "pg_\(name)_turkish($1)"
    case .icu(let locale): "pg_\(name)_icu($1, '\(locale)')"
    }
  }

  /// nil for a constant pattern that means the same without a prefix.
  private func prefix(
    _ signature: FunctionSignature, _ operands: [TypedExpression], isCapturing: Bool, _ alphabet: Alphabet
  ) -> String? {
    guard alphabet != .ascii else { return RegularExpression.asciiPrefix }
    let texts = operands.map {
      if case .constant(.text(let text), _) = $0.unwrapped, !$0.type.isArray { text } else { String?.none }
    }
    let ignoresGroups = signature.name == "regexp_replace" && texts[2]?.contains("\\") == false
    guard let pattern = texts[1], signature.name != "substring" || operands.count == 2 else {
      return RegularExpression.postgresPrefix
    }
    return RegularExpression.needsPostgresPrefix(pattern, forGroups: isCapturing && !ignoresGroups)
      ? RegularExpression.postgresPrefix : nil
  }

  /// Text search follows the database's locale. A negated configuration stands for the C locale.
  private func parsing(_ sql: String, _ signature: FunctionSignature) -> String? {
    guard properties.characterClasses != nil, let databaseID,
      !planner.image.isFormer(databaseID, listedIn: "sql.former_searches")
    else { return nil }
    let configuration = signature.argumentTypes[0] == .regconfig ? "$1" : "pg_ts_configuration()"
    return sql.contains(configuration) ? sql.replacing(configuration, with: "(0 - \(configuration))") : nil
  }

  private func alphabet(of operands: [TypedExpression]) throws(SQLError) -> Alphabet {
    func hasName(_ value: TypedExpression) -> Bool {
      value.type == .name || value.type.category == .string && value.children.contains(where: hasName)
    }
    let collation =
      try typing.collations(of: operands).first ?? (operands.contains(where: hasName) ? .binary : .standard)
    if collation == .standard {
      let properties = properties
      guard let locale = properties.collate, let language = planner.session.language(in: planner.image)?.locale else {
        return properties.characterClasses == nil ? .unicode : .ascii
      }
      // The catalog does not record a database's provider. The C library's locales look like `de_DE.utf8`.
      guard locale.contains("_") || locale.contains(".") else { return .icu(locale: language) }
      return properties.characterClasses == nil ? ofCLibrary(language) : .ascii
    }
    if collation.isFolded || collation.name == "C.utf8" { return .unicode }
    // A value does not tell a collation from a user's alias for it.
    let standsForLibrary = planner.image.functions.values.contains {
      $0.collation == collation && $0.traits["provider"] == "libc" && planner.image.schemas[$0.schemaID] != nil
        && $0.traits["locale"] != collation.name
    }
    return standsForLibrary ? ofCLibrary(collation.locale ?? "") : collation.locale.map { .icu(locale: $0) } ?? .ascii
  }

  private func ofCLibrary(_ language: String) -> Alphabet {
    ["tr", "az"].contains(language.prefix(2)) ? .turkish : .unicode
  }

  /// Whether an older index's routine keeps the former `unaccent`. Both sides of a search must then agree with it.
  private var hasFormerUnaccent: Bool {
    let image = planner.image
    return image.settings["sql.former_routines"] != nil
      && image.functions.values.contains {
        image.formerGeneration(of: $0) != nil && $0.body.lowercased().contains("unaccent")
      }
  }
}
