import MySQLParser
import MySQLValues
import SQLTree
import SQLTypes

/// CONVERT … USING, CHARSET, COLLATION and COERCIBILITY. Whatever its character set, a text is kept in UTF-8.
struct CharacterSetCalls: AnalyzerPart {
  let analyzer: Analyzer

  /// A string with `?` for what the character set lacks. Bytes are read in that character set.
  func recoded(_ value: TypedExpression, to collation: MySQLCollation?) throws(SQLError) -> TypedExpression {
    guard let name = collation?.characterSet, value.kind == .bytes || value.kind == .text && name != "utf8mb4",
      collation?.isDefault == true, analyzer.hasRevisedCalls
    else { return value }
    return try typing.mysqlFunction("_recode", [value, .text(name)], as: .text.with(collation: value.type.collation))
  }

  /// A constant that describes the value, which can still make the query an aggregate.
  func answer(_ text: String, about value: TypedExpression) throws(SQLError) -> TypedExpression {
    try typing.mysqlFunction("elt", [.integer(1), .text(text), typing.converted(value, to: .text)])
  }

  func coercibility(of value: TypedExpression, written: Expression) throws(SQLError) -> Int {
    if value.kind != .text, value.kind != .bytes { return typing.isBit(value) ? 2 : 5 }
    if case .column(let relation, _, _) = value, analyzer.query(ofRelation: relation) == nil { return 2 }
    switch written.withoutIntroducer {
    case .collate: return 0
    case .constant: return value.isNullLiteral ? 6 : 4
    case .function(let call) where call.name == ["_cast"] || call.name == ["_value"] && call.arguments.count > 1:
      return 2
    default: throw SQLError(.featureNotSupported, "COERCIBILITY of a computed string is not supported")
    }
  }

  /// `collation_connection`.
  var connection: MySQLCollation {
    MySQLCollation.all.first { $0.number == analyzer.mysqlSettings.collation } ?? .standard
  }

  /// That of the column that decides how the value is compared, or else the first with the same order.
  func collation(of value: TypedExpression) throws(SQLError) -> MySQLCollation {
    guard value.kind == .text, !value.isNullLiteral else { return .binary }
    if value.type == .json, !value.relations.isEmpty { return .byCodePoint }
    if value.type == .latin1Literal, !value.isVariableText, connection.characterSet != "latin1" {
      return try .of(characterSet: "latin1")
    }
    let compared = try typing.mysqlCollation([value], isCompared: true)
    let order = value.type.collation ?? compared ?? .padded
    func declared(_ part: TypedExpression) -> [MySQLCollation] {
      guard part.operands(of: InlinedCollations.boundary) == nil else { return [] }
      return typing.declaredType(of: part)?.collation.map { [$0] } ?? part.children.flatMap(declared)
    }
    return (declared(value) + [connection] + MySQLCollation.all).first {
      $0 != .binary && $0.order.former == order.former
    }
      ?? .byCodePoint
  }
}

extension Expression {
  /// nil unless it is a cast to a text.
  var castCollation: MySQLCollation? { if case .function(let call) = self { call.castType?.collation } else { nil } }
}
