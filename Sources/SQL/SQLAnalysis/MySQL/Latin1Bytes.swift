import Metadata
import MySQLValues
import SQLTree
import SQLTypes

/// Texts are stored in UTF-8. Where one of the character set latin1 meets bytes, it has one byte for each character.
///
/// A column from before feature level 29 gives UTF-8, because tables may hold such bytes and their hashes. So does every text
/// in a cluster that had such columns at its upgrade (`sql.former_latin1`). Elsewhere they come from dumps, and meet newer texts.
struct Latin1Bytes: AnalyzerPart {
  /// How often the analyzer has taken the bytes of older columns, and of other texts in latin1.
  struct Uses: Equatable {
    var older = 0
    var newer = 0
    /// Whether older columns give latin1 too.
    var areUnified = false
  }

  let analyzer: Analyzer

  /// The value as a `SQLType.latin1Literal`, which converts to such bytes, if it is a text in latin1.
  func marked(_ value: TypedExpression) -> TypedExpression {
    if isOlder(value) { analyzer.latin1Uses.older += 1 }
    if isLatin1(value) || value.type == .latin1Literal { analyzer.latin1Uses.newer += 1 }
    guard isLatin1(value) else { return value }
    let hasUnicode = value.contains(intoQueries: false) {
      switch $0 {
      case .column: $0.kind == .text && !isLatin1($0)
      case .call(let call): call.signature.name.hasPrefix("json_quote")
      default: false
      }
    }
    return hasUnicode && !value.hasExplicitCollation && !(value.hasImplicitCollation && mixed.isRevised)
      ? value : typing.retyped(value, .latin1Literal)
  }

  /// Bytes as a text of this type; nil for other values, and unless the type is in latin1.
  func text(_ value: TypedExpression, as type: SQLType) throws(SQLError) -> TypedExpression? {
    guard value.kind == .bytes, isLatin1(type) ? !hasOlderBytes(value) : isOlder(type) && hasNewerBytes(value) else {
      return nil
    }
    return try typing.apply("_latin1_text", [value], .text)
  }

  /// A comparison with latin1 on both sides, if it has taken both kinds of bytes since `start`; nil for other expressions.
  func unified(_ expression: Expression, _ scope: Scope, since start: Uses) throws(SQLError) -> TypedExpression? {
    guard !start.areUnified, expression.comparesValues else { return nil }
    defer { analyzer.latin1Uses = start }
    guard analyzer.latin1Uses.older > start.older, analyzer.latin1Uses.newer > start.newer else { return nil }
    analyzer.latin1Uses.areUnified = true
    return try expressions.analyze(expression, scope)
  }

  private var isAvailable: Bool { analyzer.hasRevisedColumns && planner.image.hasLatin1Bytes }

  private func isLatin1(_ type: SQLType) -> Bool { type.hasLatin1Bytes && isAvailable }

  private func isLatin1(_ value: TypedExpression) -> Bool {
    // The parser marks the literals of a session, but not those of views and programs.
    if value.type == .unknown, value.type.collation == nil,
      analyzer.context.viewCollation != nil || analyzer.routine.variables != nil
    {
      return value.literal != nil && isLatin1(.text.with(collation: analyzer.literals.collation(of: value)))
    }
    return isLatin1(value.type) || analyzer.latin1Uses.areUnified && isOlder(value)
  }

  /// false within a stored expression, which keeps its results.
  private func isOlder(_ type: SQLType, declared: MySQLType? = nil) -> Bool {
    (declared?.collation?.name ?? type.folding?.name)?.hasPrefix("latin1") == true && !isLatin1(type) && isAvailable
      && analyzer.context.expressionLevel == nil
  }

  private func isOlder(_ value: TypedExpression) -> Bool {
    value.kind == .text && value.type != .latin1Literal && isOlder(value.type, declared: typing.declaredType(of: value))
  }

  private func hasOlderBytes(_ value: TypedExpression) -> Bool { hasBytes(value, of: isOlder) }

  private func hasNewerBytes(_ value: TypedExpression) -> Bool { hasBytes(value) { $0.type == .latin1Literal } }

  /// Whether the bytes are those of such a text.
  private func hasBytes(_ value: TypedExpression, of isText: (TypedExpression) -> Bool) -> Bool {
    guard value.kind == .bytes else { return false }
    if case .column(let relation, let index, _) = value,
      case .select(let select)? = analyzer.query(ofRelation: relation)?.body, index < select.targets.count
    {
      return hasBytes(select.targets[index], of: isText)
    }
    if case .subquery(let subquery) = value, case .select(let select) = subquery.query.body {
      return hasBytes(select.targets[0], of: isText)
    }
    guard case .call(let call) = value else { return false }
    if ["_convert", "_fit"].contains(call.signature.name), call.arguments.contains(where: isText) { return true }
    return call.signature.implementation == .inline("$1") && hasBytes(call.arguments[0], of: isText)
  }
}

extension Expression {
  fileprivate var comparesValues: Bool {
    switch self {
    case .binary(let name, _, _, _): ["=", "<>", "<", "<=", ">", ">="].contains(name.last)
    case .distinct, .inList, .between, .caseWhen(.some, _, _, _): true
    case .subquery(let subquery): ![.exists, .scalar].contains(subquery.kind)
    case .function(let call): ["strcmp", "like", "locate", "instr", "field"].contains(call.name.last)
    default: false
    }
  }
}

extension Image {
  /// Whether newer texts in latin1 have one byte for each character: see `Latin1Bytes`.
  package var hasLatin1Bytes: Bool {
    featureLevel >= FeatureLevel.mysqlTables && settings["sql.former_latin1"] == nil
  }
}

extension AnalyzerPart {
  var latin1: Latin1Bytes { Latin1Bytes(analyzer: analyzer) }
}
