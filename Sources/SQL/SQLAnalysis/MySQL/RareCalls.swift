import Metadata
import MySQLValues
import RareMySQL
import SQLTree
import SQLTypes

extension Analyzer {
  /// False in a stored expression of an older generation, whose results must not change.
  var hasRareCalls: Bool { follows(StoredGeneration.mysqlDates) }
}

/// MySQL's calls that begin at `FeatureLevel.mysqlFunctions`. Most end in one of `RareMySQLFunctions`.
struct RareCalls: AnalyzerPart {
  let analyzer: Analyzer

  /// nil for other functions.
  func call(_ call: FunctionCall, _ a: [TypedExpression]) throws(SQLError) -> TypedExpression? {
    let (name, texts) = (call.name[0], CharacterSetCalls(analyzer: analyzer))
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
    case ("json_length", 2) where a[1].kind.isNumber: return nil
    case _ where MySQLFunction.readersOfDuplicateKeys.contains(name):
      let fits = MySQLFunction.named(name, isRevised: true).first?.letters(count: a.count) != nil
      return fits ? try typing.mysqlFunction("_all_" + name, a) : nil
    case ("like", 3):
      guard let escape = a[2].literal?.textValue, !["", "\\"].contains(escape), a[1].kind == .text,
        a[1].literal?.textValue?.hasSuffix(escape) != false
      else { return nil }
      return try typing.otherCall(name, [a[0], typing.mysqlFunction("_closed_pattern", [a[1], a[2]]), a[2]])
    case ("hex", 1) where a[0].kind == .double || a[0].kind == .decimal && a[0].type != .wholeNumber:
      return try typing.mysqlFunction("_hex_of_fraction", a)
    case ("char", 2...) where a[a.count - 1].isNullLiteral && call.arguments.last?.castCollation != nil:
      let isStrict = analyzer.mysql?.contains(.strict) == true
      let bytes = try typing.mysqlFunction(name, a)
      if let known = bytes.literal?.blobValue, String(validating: known, as: UTF8.self) != nil { return bytes }
      return try typing.mysqlFunction("_valid_prefix", [bytes, .integer(isStrict ? 1 : 0)])
    case ("weight_string", 1):
      if a[0].kind.isNumber { throw SQLError(.featureNotSupported, "WEIGHT_STRING of a number is not supported") }
      guard a[0].kind == .text else { return try typing.converted(a[0], to: .bytea) }
      return try typing.mysqlFunction("_weight_string", [a[0], .text(texts.collation(of: a[0]).name)])
    case ("coercibility", 1):
      let number = try texts.coercibility(of: a[0], written: call.arguments[0])
      return try typing.converted(texts.answer(String(number), about: a[0]), to: .int8)
    case ("charset", 1), ("collation", 1):
      guard case .function(let cast) = call.arguments[0], let type = cast.castType,
        let named = mixed.target(type).collation,
        named != .standard || type.cast != nil && mixed.isRevised
      else { return nil }
      return try texts.answer(name == "charset" ? named.characterSet : named.name, about: a[0])
    case _ where UUIDFunctions.names.contains(name):
      // MariaDB lacks them, so its users have written their own.
      guard analyzer.expressions.routines(named: call.name).isEmpty else { return nil }
      try requireLevel(FeatureLevel.postgreSQL18, for: name.uppercased(), at: call.location)
      return try typing.mysqlFunction(name, a)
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
