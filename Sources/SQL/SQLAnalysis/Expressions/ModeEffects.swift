import Metadata
import SQLTree
import SQLTypes

/// Applies the `SessionModes` that functions cannot apply while they run, or refuses what they would change.
package struct ModeEffects: AnalyzerPart {
  package let analyzer: Analyzer

  package init(analyzer: Analyzer) { self.analyzer = analyzer }

  /// `x = NULL` as `x IS NULL` under `transform_null_equals`.
  func transformed(_ written: Expression) throws(SQLError) -> Expression {
    guard mysql == nil, analyzer.modes.contains(.transformsNullEquals), !analyzer.readsStoredText,
      case .binary(["="], let left?, let right, let location) = written, Self.isNull(left) || Self.isNull(right)
    else { return written }
    // Definitions are stored as text, so a transformed comparison would change its meaning in the next session.
    guard analyzer.purpose == .transient else {
      throw unsupported("\"= NULL\" with transform_null_equals", at: location, hint: "Write IS NULL.")
    }
    return .isNull(Self.isNull(left) ? right : left, isNegated: false, location: location)
  }

  /// - Parameter value: the expression as it is analysed with the default settings.
  func applied(to value: TypedExpression) throws(SQLError) -> TypedExpression {
    guard mysql == nil else { return value }
    if !analyzer.modes.isDisjoint(with: [.australianZones, .indianZones]), value.type.isTemporal {
      try typing.requireLevel(FeatureLevel.revisedFunctions, for: "this value of timezone_abbreviations", at: -1)
    }
    if analyzer.modes.contains(.otherMoney), convertsMoney(value) {
      try analyzer.modes.refuse(.otherMoney, "converting money")
    }
    guard case .call(let call) = value else { return value }
    // What tablets store must not depend on a session.
    guard analyzer.modes.contains(.quotesAllIdentifiers), call.signature.implementation == .sqlite("pg_quote_ident"),
      analyzer.context.formerGeneration == nil,
      ![.indexExpression, .indexPredicate, .generation, .check].contains(analyzer.clause)
    else { return value }
    let signature = FunctionSignature(
      kind: .function, name: call.signature.name, argumentTypes: [.text], resultType: .text,
      implementation: .inline(#"('"' || replace($1, '"', '""') || '"')"#))
    return .call(TypedExpression.Call(signature: signature, arguments: call.arguments, type: call.type))
  }

  /// Constants are folded with the default modes, which accept more.
  func check(_ literal: String, as type: SQLType) throws(SQLError) {
    guard !analyzer.readsStoredText, Self.hasMoney(type) || type.hasPart(where: { $0.withoutDomain == .xml }),
      !type.holdsNames, let context = analyzer.conversion
    else { return }
    _ = try TypeInput.parse(literal, as: type, context: context)
  }

  /// COPY of a whole table is exempt, like other queries that Kunlog builds, so that dumps always work.
  package func checkResults(_ columns: [Query.Column], of statement: Statement) throws(SQLError) {
    guard analyzer.modes.contains(.otherMoney), columns.contains(where: { Self.hasMoney($0.type) }) else { return }
    if case .select(let select) = statement, case .select(let core) = select.body,
      case .table(let name, _)? = core.from.first, !name.includesDescendants,
      core.targets.allSatisfy({ location($0.expression) < 0 })
    {
      return
    }
    try analyzer.modes.refuse(.otherMoney, "returning money")
  }

  private func convertsMoney(_ value: TypedExpression) -> Bool {
    let types: [SQLType] = analyzer.modes.contains(.moneyInCents) ? [.json, .jsonb] : [.json, .jsonb, .numeric]
    return value.children.contains { Self.hasMoney($0.type) } && !Self.hasMoney(value.type)
      && value.type.hasPart { $0.category == .string || types.contains($0.base) }
  }

  private static func isNull(_ expression: Expression) -> Bool {
    if case .constant(.null, _) = expression { true } else { false }
  }

  private static func hasMoney(_ type: SQLType) -> Bool { type.hasPart { $0.withoutDomain.oid == SQLType.money.oid } }
}
