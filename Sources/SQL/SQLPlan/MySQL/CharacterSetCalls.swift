import MySQLValues
import SQLTypes

/// CONVERT … USING, CHARSET and COLLATION. Whatever its character set, a text is kept in UTF-8.
struct CharacterSetCalls: AnalyzerPart {
  let analyzer: Analyzer

  /// A string with `?` for what the character set lacks. Bytes are read in that character set.
  func recoded(_ value: TypedExpression, to collation: MySQLCollation?) throws(SQLError) -> TypedExpression {
    guard let name = collation?.characterSet, value.kind == .bytes || value.kind == .text && name != "utf8mb4",
      collation?.isDefault == true, analyzer.hasRevisedCalls
    else { return value }
    return try typing.mysqlFunction("_recode", [value, .text(name)], as: .text.with(collation: value.type.collation))
  }

  /// `collation_connection`.
  var connection: MySQLCollation {
    MySQLCollation.all.first { $0.number == analyzer.mysqlSettings.collation } ?? .standard
  }

  /// That of the column that decides how the value is compared, or else the first with the same order.
  func collation(of value: TypedExpression) throws(SQLError) -> MySQLCollation {
    guard value.kind == .text, !value.isNullLiteral else { return .binary }
    if value.type == .json, !value.relations.isEmpty { return .byCodePoint }
    if value.type == .latin1Literal { return try .of(characterSet: "latin1") }
    let compared = try typing.mysqlCollation([value], isCompared: true)
    let order = value.type.collation ?? compared ?? .padded
    func declared(_ part: TypedExpression) -> [MySQLCollation] {
      typing.declaredType(of: part)?.collation.map { [$0] } ?? part.children.flatMap(declared)
    }
    return (declared(value) + [connection] + MySQLCollation.all).first {
      $0 != .binary && $0.order.former == order.former
    }
      ?? .byCodePoint
  }
}
