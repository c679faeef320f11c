import Metadata
import SQLTree
import SQLTypes

// A collation that users define is another name for a `TextCollation`. The catalog keeps it like a function.
extension Planner {
  /// Languages that order their letters as Unicode does without a language.
  private static let plainLanguages: Set<String> = [
    "", "und", "root", "en", "de", "fr", "it", "nl", "pt", "id", "ms", "ga",
  ]

  package func define(collation: inout FunctionDefinition, _ options: [DefinitionOption]) throws(SQLError) {
    var given = Dictionary(options.map { ($0.name, $0.value) }) { $1 }
    (given["if not exists"], given["version"]) = (nil, nil)
    if let from = given["from"] {
      let words: QualifiedName =
        if case .names(let words) = from { words } else if case .name(let words) = from { words } else { [from.text] }
      let known = try self.collation(words)
      given = [
        "locale": .string(known.locale ?? known.name), "provider": .string(known.locale == nil ? "libc" : "icu"),
      ]
      if known.isFolded {
        given = ["locale": .string(known.name), "deterministic": .string("false"), "provider": .string("icu")]
      }
    }
    if let name = given.keys.filter({ !["locale", "lc_collate", "lc_ctype", "provider", "deterministic"].contains($0) })
      .min()
    {
      throw SQLError(.syntaxError, "collation attribute \"\(name)\" not recognized")
    }
    guard let locale = (given["locale"] ?? given["lc_collate"])?.text else {
      throw SQLError(.invalidObjectDefinition, "parameter \"locale\" must be specified")
    }
    let isDeterministic = !["false", "off", "0"].contains(given["deterministic"]?.text.lowercased() ?? "")
    let provider = given["provider"]?.text.lowercased() ?? "libc"
    guard provider == "icu" || provider == "libc" && isDeterministic,
      let found = Self.collation(locale, isDeterministic)
    else {
      throw SQLError(
        .featureNotSupported,
        "a \(isDeterministic ? "" : "nondeterministic ")collation for locale \"\(locale)\" is not supported",
        hint:
          "Name a language of pg_collation. To ignore letter case: provider = icu, locale = 'und-u-ks-level2', deterministic = false."
      )
    }
    try checkLevel(of: found)
    collation.traits["collation"] = "\(found.oid)"
    (collation.traits["locale"], collation.traits["provider"]) = (locale, provider)
  }

  /// Throws 0A000 if some nodes may not know the collation.
  package func checkLevel(of collation: TextCollation) throws(SQLError) {
    guard collation.hasOptions else { return }
    try Analyzer(planner: self, text: nil).expressions.requireLevel(
      FeatureLevel.postgreSQL18, for: "collation \"\(collation.name)\"", at: -1)
  }

  /// The built-in collation for a locale of libc or ICU.
  package static func collation(_ locale: String, _ isDeterministic: Bool) -> TextCollation? {
    if let known = try? TextCollation(named: locale), known.isFolded != isDeterministic { return known }
    let written = languageTag(locale.lowercased())
    let parts = written.prefix { $0 != "." }.replacing("_", with: "-").split(
      separator: "-u-", omittingEmptySubsequences: false)
    let words = parts[0].split(separator: "-").map(String.init)
    guard isDeterministic else {
      guard plainLanguages.contains(words.first ?? ""), parts.count == 2 else { return nil }
      return ["ks-level1": "utf8mb4_0900_ai_ci", "ks-level2": "utf8mb4_0900_as_ci"][String(parts[1])].flatMap {
        try? TextCollation(named: $0)
      }
    }
    guard parts.count <= 2 else { return nil }
    let options = parts.dropFirst().map { "-u-" + $0 }.joined()
    if words == ["c"], options.isEmpty { return written.contains(".") ? try? TextCollation(named: "C.utf8") : .binary }
    let names =
      words.isEmpty || words == ["root"]
      ? ["und"] : words.indices.reversed().map { words[...$0].joined(separator: "-") }
    return names.lazy.compactMap { name in TextCollation.all.first { $0.locale?.lowercased() == name + options } }.first
  }

  /// A locale with its keywords as in a language tag, and in one order: `de@colnumeric=yes` is `de-u-kn`.
  private static func languageTag(_ locale: String) -> String {
    let short = [
      "colstrength=primary": "ks-level1", "colstrength=secondary": "ks-level2", "colnumeric=yes": "kn",
      "colcasefirst=upper": "kf-upper", "colcasefirst=lower": "kf-lower",
    ]
    let parts = locale.split(separator: "@", maxSplits: 1, omittingEmptySubsequences: false)
    let keywords = parts.dropFirst().flatMap { $0.split(separator: ";") }.map { short[String($0)] ?? String($0) }
    guard keywords.isEmpty else { return parts[0] + "-u-" + keywords.sorted().joined(separator: "-") }
    return locale.replacing("-kn-true", with: "-kn").replacing("-kn-kf-upper", with: "-kf-upper-kn")
      .replacing("-kn-kf-lower", with: "-kf-lower-kn")
  }

  /// The collation that a stored text means by a name without a schema.
  func oldestCollation(named stored: String) -> FunctionDefinition? {
    image.functions(named: stored).filter { $0.collation != nil && image.schemas[$0.schemaID] != nil }.min {
      $0.id < $1.id
    }
  }

  /// The collation that COLLATE names.
  package func collation(_ name: QualifiedName) throws(SQLError) -> TextCollation {
    try Analyzer(planner: self, text: nil).expressions.collation(name)
  }
}

extension FunctionDefinition {
  /// What a collation of users stands for.
  package var collation: TextCollation? { traits["collation"].flatMap { UInt16($0) }.map(TextCollation.init(oid:)) }
}

extension ExpressionAnalyzer {
  func collation(_ name: QualifiedName, at location: SourceLocation = -1) throws(SQLError) -> TextCollation {
    let last = name.last ?? ""
    if isBuiltIn(name), let known = try? TextCollation(named: last) {
      try planner.checkLevel(of: known)
      return planner.image.available(known)
    }
    try analyzer.lookUp(schema: name.dropLast().last, at: location)
    let stored = FunctionDefinition.prefix(of: "collation") + last
    var known = routines(named: name.dropLast() + [stored])
    if name.count == 1, analyzer.readsStoredText || known.isEmpty && analyzer.mayReadStoredText {
      known = planner.oldestCollation(named: stored).map { [$0] } ?? []
    }
    guard let own = known.first(where: { $0.collation != nil }), let collation = own.collation else {
      return try TextCollation(named: last)
    }
    noteCall(of: own, at: -1)
    analyzer.noteName { $0.collations[location] = own }
    return collation
  }
}
