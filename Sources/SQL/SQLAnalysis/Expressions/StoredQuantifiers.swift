import Metadata
import SQLTypes

/// ANY and ALL over an array in what tablets store: checks, indexes and generated columns. These cannot have a subquery, so they
/// call `pg_any` or `pg_all`, which know only the operator's name. The operands must bring the collation's rules along.
struct StoredQuantifiers: AnalyzerPart {
  let analyzer: Analyzer

  func test(_ signature: FunctionSignature, isAll: Bool, _ value: TypedExpression, _ array: TypedExpression)
    throws(SQLError) -> TypedExpression
  {
    let plain = TypedExpression.quantified(signature, isAll: isAll, value, array: array)
    guard [.check, .indexExpression, .indexPredicate, .generation].contains(analyzer.clause),
      analyzer.purpose != .display,
      value.type.category == .string, typing.hasNewestFunctions,
      LetterRules(analyzer: analyzer).isAvailable
    else { return plain }
    let collation = try typing.collations(of: [value, array]).first
    let (negation, ignoresCase) = (
      signature.name.hasPrefix("!") ? "!" : "", signature.name.hasSuffix("*") || value.type.isCitext
    )
    func test(_ name: String, _ left: TypedExpression, _ right: TypedExpression, _ sql: String = "$1") throws(SQLError)
      -> TypedExpression
    {
      .quantified(
        try typing.operatorCandidate(name, .text, .text, at: -1).signature, isAll: isAll, left,
        array: typing.call(TypeResolver.rowFunction, [right], .textArray, .inline(sql)))
    }
    // Patterns see the blanks of a `char(n)`.
    let text = typing.retyped(try blanks.withoutLength(value), .text.with(collation: collation))
    switch signature.name.filter({ $0 != "!" && $0 != "*" }) {
    case "~~" where ignoresCase:
      let patterns = typing.retyped(array, text.type)
      return try test(negation + "~~", typing.builtIn("lower", text), typing.builtIn("lower", patterns))
    case "~":
      let prefix = try LetterRules(analyzer: analyzer).patternPrefix(for: [value, array])
      return try test(negation + (ignoresCase ? "~*" : "~"), text, array, "pg_prefix_elements($1, '\(prefix)')")
    default:
      guard let collation, collation.isFolded, signature.isNativeComparison else { return plain }
      let key = typing.call(TypeResolver.rowFunction, [value], .text, .inline("pg_folded_text($1, \(collation.oid))"))
      return try test(signature.name, key, array, "pg_folded_elements($1, \(collation.oid))")
    }
  }
}
