import Metadata
import MySQLValues
import RareMySQL
import SQLTypes

extension Analyzer {
  /// False in a stored expression from before that level, whose results must not change.
  var hasRareCalls: Bool { min(expressionLevel ?? .max, planner.image.featureLevel) >= FeatureLevel.rareFunctions }
}

/// MySQL's calls that begin at `FeatureLevel.rareFunctions`. Most end in one of `RareMySQLFunctions`.
struct RareCalls: AnalyzerPart {
  let analyzer: Analyzer

  /// nil for other functions.
  func call(_ name: String, _ a: [TypedExpression]) throws(SQLError) -> TypedExpression? {
    // The parser's marks on an argument.
    if name == "_as" || name == "_xpath", let first = a.first { return typing.call(name, a, first.type, .inline("$1")) }
    guard analyzer.hasRareCalls else { return nil }
    switch (name, a.count) {
    case ("column_create", 2...), ("column_add", 3...), ("column_delete", 2...), ("column_get", 2):
      return try DynamicColumnCalls(analyzer: analyzer).call(name, a)
    case ("extractvalue", _), ("updatexml", _):
      guard a.count == (name == "updatexml" ? 3 : 2) else { return try typing.mysqlFunction(name, []) }
      let path = a[1].operands(of: "_xpath") ?? [a[1]]
      return try typing.mysqlFunction(name, [a[0], path[0]] + Array(a.dropFirst(2) + path.dropFirst()))
    case ("regexp", 2), ("regexp_like", 2), ("regexp_substr", 2), ("regexp_instr", 2), ("regexp_replace", 3):
      let flags = analyzer.mysqlSettings.regexFlags.union(typing.areBinary(a) ? .binary : [])
      return try typing.mysqlFunction("_" + name, a + [.integer(flags.rawValue)])
    default: return RareMySQLFunctions.named(name) == nil ? nil : try typing.mysqlFunction(name, a)
    }
  }
}

extension TypedExpression {
  /// nil unless it is a call of this function.
  func operands(of function: String) -> [TypedExpression]? {
    if case .call(let call) = self, call.signature.name == function { call.arguments } else { nil }
  }
}
