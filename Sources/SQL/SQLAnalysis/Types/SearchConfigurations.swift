import Metadata
import SQLTypes

/// Makes text search work with users' configurations. Shards do not read the catalog, so a call carries the mappings that it may need.
struct SearchConfigurations: AnalyzerPart {
  let analyzer: Analyzer

  private var all: [FunctionDefinition] {
    analyzer.dependencies.functions[FunctionDefinition.searchKind] = planner.image.functions(
      named: FunctionDefinition.searchKind)
    return planner.names.searchConfigurations
  }

  /// The oid that a literal of `regconfig` names; nil if it is no configuration of users.
  func oid(named literal: String) -> UInt32? {
    // A definition names users' configurations with their schemas, so the search path must not hide a built-in one there.
    guard !all.isEmpty,
      !analyzer.readsStoredText || literal.contains(".") || (try? SearchLanguage.named(literal)) == nil
    else { return nil }
    return planner.names.searchConfiguration(named: literal)?.id.rawValue
  }

  /// A literal of `regconfig[]` with oids for users' configurations.
  func numbered(_ literal: String) -> String {
    (try? ArrayText.text(ArrayText.parse(literal).mapped { oid(named: $0).map(String.init) ?? $0 })) ?? literal
  }

  /// The implementation of a cast from text to `regconfig`; nil if shards know all names.
  var input: FunctionImplementation? { all.isEmpty ? nil : .sqlite(PlannerFunctions.configurationInput) }

  func revised(_ signature: FunctionSignature, for arguments: [TypedExpression]) -> FunctionSignature {
    guard
      [.tsvector, .tsquery, .regconfig].contains(signature.resultType)
        || ["ts_headline", "pg_ts_debug", "@@"].contains(signature.name)
    else { return signature }
    let sql = signature.implementation.sql(arguments: arguments.indices.map { "$\($0 + 1)" }, types: [])
    let isGiven = signature.argumentTypes.first == .regconfig
    let written = isGiven ? "$1" : "pg_ts_configuration()"
    guard sql.contains(written) else { return signature }
    let constant = isGiven ? arguments[0].literal?.integerValue : nil
    // An index finds its calls by their SQL, so this must not change when another configuration is made.
    guard constant ?? .max >= SQLType.firstUserOID,
      case let known = all.filter({ constant ?? Int64($0.id.rawValue) == $0.id.rawValue }),
      !known.isEmpty
    else { return signature }
    let names = SearchConfigurationList(names: known.map { ($0.id.rawValue, planner.names.qualifiedName(of: $0)) })
    let oid = isGiven ? written : "pg_ts_configuration('\(names.text)')"
    guard signature.resultType != .regconfig else { return signature.with(.inline(oid)) }
    // `LetterRules` may have negated it.
    let whole = sql.contains("(0 - \(written))") ? "(0 - \(written))" : written
    let list = SearchConfigurationList(known.compactMap(\.searchConfiguration))
    return signature.with(
      .inline(sql.replacing(whole, with: "pg_ts_defined(\(whole.replacing(written, with: oid)), '\(list.text)')")))
  }
}
