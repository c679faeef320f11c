import Metadata
import MySQLValues
import SQLTypes

/// MySQL's literals give way to columns, also through functions, subqueries and views: a string gives up `collation_connection`,
/// and NULL takes any type.
struct Literals: AnalyzerPart {
  let analyzer: Analyzer

  /// The order of `collation_connection`; nil if it is that of the default.
  private var connection: TextCollation? {
    guard analyzer.mysqlSettings.collation != nil else { return nil }
    let order = CharacterSetCalls(analyzer: analyzer).connection.order
    return order == .general ? nil : order
  }

  /// The collation in the type of a literal. One of latin1 also changes its bytes, so it formerly applied only to comparisons.
  var collation: TextCollation {
    connection.flatMap { $0.isLatin1 && !mixed.isRevised ? nil : $0 } ?? analyzer.available(.general)
  }

  /// The collation of a text that has none in its type. A definition keeps a literal that latin1 cannot hold.
  func collation(of text: TypedExpression) -> TextCollation {
    let own = collation
    guard own.isLatin1 else {
      return text.type == .latin1Literal && mixed.isRevised
        ? (try? MySQLCollation.of(characterSet: "latin1").order) ?? own : own
    }
    return text.literal?.textValue.flatMap(Repertoire.latin1.replacingMissing) == nil ? own : .general
  }

  /// The collations that compete among texts of which none has its own.
  func collations(of texts: [TypedExpression], isCompared: Bool) -> [TextCollation] {
    let own = isCompared ? connection ?? collation : collation
    if mixed.isRevised, !texts.isEmpty {
      let found = texts.map { $0.type.collation ?? collation(of: $0) }
      let strong = found.allSatisfy { $0 == .general } ? [] : texts.filter { !isCoercible($0) }
      return strong.isEmpty ? found : strong.map { $0.type.folding?.revised ?? .general }
    }
    guard own.former == .folded || texts.allSatisfy(isCoercible) else { return [analyzer.available(.general)] }
    // A view's literals keep the view's collation.
    let found = texts.map { $0.relations.isEmpty || $0.type.collation == collation ? own : $0.type.collation ?? own }
    return found.isEmpty ? [own] : found
  }

  /// Whether a text has a collation only from literals, and must give it up. The default collation gives way in any case.
  func givesWay(_ text: TypedExpression) -> Bool {
    guard let order = text.type.collation, order.former != .folded || connection != nil else { return false }
    return isCoercible(text)
  }

  /// The text in another collation. For a literal, that must not count as a COLLATE clause.
  func collating(_ text: TypedExpression, by order: TextCollation) -> TypedExpression {
    givesWay(text) && order.isFolded ? typing.retyped(text, text.type.with(collation: order)) : .collate(text, order)
  }

  /// Before `FeatureLevel.mysqlFunctions`, a cast to a text leaves `collation_connection` to a literal or a number.
  func target(_ type: MySQLType, ofCasting value: TypedExpression) -> MySQLType {
    guard !mixed.isRevised, type.collation == .standard, collation == connection, isCoercible(value) else {
      return type
    }
    var type = type
    type.collation = CharacterSetCalls(analyzer: analyzer).connection
    return type
  }

  /// Whether `SET NAMES binary` applies.
  var areBytes: Bool {
    connection == .binary && CharacterSetCalls(analyzer: analyzer).connection == .binary && mixed.isRevised
  }

  /// If literals `areBytes`, a function that counts characters or changes their case gets bytes, also for texts computed from literals.
  func arguments(_ values: [TypedExpression], of function: String) throws(SQLError) -> [TypedExpression] {
    guard let changesCase = Self.characterFunctions[function], areBytes else { return values }
    let texts = values.filter { $0.kind == .text && !$0.isNullLiteral }
    guard texts.allSatisfy(isInConnectionCharacterSet),
      changesCase || texts.contains(where: { $0.literal?.textValue?.utf8.contains { $0 >= 0x80 } != false })
    else { return values }
    return try values.map { value throws(SQLError) in
      guard texts.contains(value) else { return value }
      guard let text = value.literal?.textValue else { return try typing.converted(value, to: .bytea) }
      return .constant(.blob(Array(text.utf8)), .binaryLiteral)
    }
  }

  func isInConnectionCharacterSet(_ text: TypedExpression) -> Bool {
    switch text {
    case .call(let call) where call.isRoutine || call.declared?.collation != nil: return false
    case .call(let call) where call.givesImplicitCollation: return false
    case .call(let call) where call.isEncoder: return true
    case _ where isCoercible(text): return text.type.collation ?? .binary == .binary
    case .call, .coalesce, .caseWhen:
      return text.children.allSatisfy { $0.kind == .text ? isInConnectionCharacterSet($0) : isCoercible($0) }
    default: return false
    }
  }

  fileprivate static let encoders = ["hex", "md5", "sha", "sha1", "sha2", "to_base64"].flatMap {
    [$0, $0 + MySQLFunction.revisedSuffix]
  }

  /// With whether each changes the case.
  private static let characterFunctions = [
    "lower": true, "lcase": true, "upper": true, "ucase": true, "char_length": false, "character_length": false,
    "left": false, "right": false, "substr": false, "substring": false, "mid": false, "reverse": false, "lpad": false,
    "rpad": false, "locate": false, "instr": false, "insert": false, "ord": false, "like": false, "regexp": false,
    "regexp_like": false, "regexp_substr": false, "regexp_instr": false, "regexp_replace": false,
  ]

  /// The operands that decide the collation of a result.
  func deciding(_ operands: [TypedExpression]) -> [TypedExpression] {
    guard mysql != nil, operands.contains(where: { $0.type.collation != operands[0].type.collation }) else {
      return operands
    }
    let strong = operands.filter { !isCoercible($0) }
    return strong.isEmpty ? operands : strong
  }

  /// Whether all texts in the value come from literals or numbers. False in older views and stored expressions.
  func isCoercible(_ value: TypedExpression) -> Bool {
    guard analyzer.context.expressionLevel == nil || mixed.isRevised, analyzer.context.viewCollation != 0 else {
      return false
    }
    guard value.kind == .text else { return value.kind != .bytes && value.kind != .other || value.relations.isEmpty }
    switch value {
    case .column, .subquery:
      return source(of: value).map { $0.query.values(ofColumn: $0.index).allSatisfy(isCoercible) } ?? false
    case .collate: return false
    case .parameter: return analyzer.routine.variables == nil
    case .call(let call) where call.isRoutine || call.declared?.collation != nil: return false
    case .call(let call) where call.givesJSONText: return true
    case .call(let call) where call.givesImplicitCollation && mixed.isRevised: return false
    case .constant: return !value.isVariableText
    case .aggregate(let call): return call.arguments.allSatisfy(isCoercible)
    case .window(let call): return call.arguments.allSatisfy(isCoercible)
    default: return value.children.allSatisfy(isCoercible)
    }
  }

  /// Whether it is the literal NULL, or a subquery's column that shows it.
  func isUntypedNull(_ value: TypedExpression) -> Bool {
    guard value.type == .text else { return value.type == .unknown && value.isNullLiteral }
    guard analyzer.context.viewCollation != 0, let (query, index) = source(of: value), case .select = query.body else {
      return false
    }
    return query.columns[index].isUntypedNull
  }

  func source(of value: TypedExpression) -> (query: Query, index: Int)? {
    if case .subquery(let subquery) = value { return (subquery.query, 0) }
    guard case .column(let relation, let index, _) = value, analyzer.rangeTable.entries.indices.contains(relation)
    else { return nil }
    var query = analyzer.query(ofRelation: relation)
    if case .commonTable(let id) = analyzer.rangeTable[relation].source {
      query = query ?? analyzer.commonTable(id)?.firstTerm
    }
    return query.flatMap { index < $0.columns.count ? ($0, index) : nil }
  }
}

extension TypedExpression.Call {
  /// Whether it is a function such as MD5, which gives ASCII whatever the character set of its arguments is.
  var isEncoder: Bool { Literals.encoders.contains(signature.name) }
}

extension Analyzer {
  var literals: Literals { Literals(analyzer: self) }
}
