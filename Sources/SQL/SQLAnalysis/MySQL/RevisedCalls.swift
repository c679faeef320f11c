import Metadata
import MySQLValues
import SQLTree
import SQLTypes

extension Analyzer {
  /// False in a stored expression of an older generation, whose results must not change.
  var hasRevisedCalls: Bool { follows(StoredGeneration.mysqlFunctions) }
}

/// MySQL's calls and casts that begin at `FeatureLevel.mysqlFunctions` and are more than a `MySQLFunction`.
struct RevisedCalls: AnalyzerPart {
  let analyzer: Analyzer

  init?(_ analyzer: Analyzer) {
    guard analyzer.hasRevisedCalls else { return nil }
    self.analyzer = analyzer
  }

  /// nil for other functions.
  func call(_ name: String, _ a: [TypedExpression]) throws(SQLError) -> TypedExpression? {
    switch (name, a.count) {
    case ("json_quote", 1) where a[0].kind.isNumber: return .constant(.null, .text)
    case ("json_length", 2) where a[1].kind.isNumber:
      throw SQLError(mysql: 4079, "Illegal parameter data type for operation 'json_length'")
    // CHAR(… USING utf16) is parsed as `chr` with a last argument of -1, and takes code points.
    case ("chr", 2...): return try typing.apply(name, a.map(integer), .text)
    // As in MySQL. MariaDB reads the bytes as digits.
    case ("bin", 1) where a[0].type == .hexadecimalLiteral, ("oct", 1) where a[0].type == .hexadecimalLiteral:
      return try typing.mysqlFunction(name, [typing.converted(a[0], to: .numeric)])
    case ("format", 2...3):
      return try typing.mysqlFunction(name, [typing.number(typing.unrounded(a[0]))] + a.dropFirst())
    case ("last_insert_id", 1):
      let bits = try typing.isUnsigned(a[0]) ? typing.mysqlFunction("_signed", a) : integer(a[0])
      return try typing.mysqlFunction("_unsigned", [typing.sessionCall(name, [bits], .int8)])
    case ("round", 1...2), ("truncate", 2), ("floor", 1), ("ceil", 1), ("ceiling", 1):
      return try dates.rounding(name, a)
    case ("charset", 1), ("collation", 1):
      let texts = CharacterSetCalls(analyzer: analyzer)
      let collation = try texts.collation(of: a[0])
      return try texts.answer(name == "charset" ? collation.characterSet : collation.name, about: a[0])
    case ("name_const", 2): return a[1]
    case ("random_bytes", 1):
      let arguments = try [typing.builtIn("gen_random_bytes", .constant(.integer(1024), .int4)), integer(a[0])]
      return typing.call(
        name, arguments, .bytea, .inline("(CASE WHEN $2 BETWEEN 0 AND 1024 THEN substr($1, 1, $2) END)"))
    case ("make_set", 1...), ("export_set", 1...):
      return try a[0].isInteger || a[0].kind == .decimal
        ? nil : typing.mysqlFunction(name, [integer(a[0])] + a.dropFirst())
    case ("sys_guid", 0):
      return try typing.mysqlFunction("replace", [typing.builtIn("gen_random_uuid"), .text("-"), .text("")])
    default: return nil
    }
  }

  private func integer(_ value: TypedExpression) throws(SQLError) -> TypedExpression {
    try typing.converted(value, to: .int8)
  }

  /// nil if the cast has not changed.
  func cast(_ value: TypedExpression, to type: MySQLType) throws(SQLError) -> TypedExpression? {
    switch type.name {
    case .date, .time, .datetime: return try dateConversions.cast(value, to: type.stored)
    case .bigint where value.kind == .text && value.type != .json:
      guard try typing.labelNumber(value) == nil else { return nil }
      let bits = try typing.mysqlFunction("_text_bits", [typing.numericText(value, for: .int8)])
      return try type.isUnsigned ? typing.mysqlFunction("_unsigned", [bits]) : bits
    case .bigint where !type.isUnsigned && value.type == .hexadecimalLiteral:
      return try typing.mysqlFunction("_signed", [value])
    case .bigint
    where type.isUnsigned && [.decimal, .double, .time, .moment].contains(value.kind) && value.type != .wholeNumber:
      return try typing.mysqlFunction("_not_negative", [value.kind.isTemporal ? integer(value) : value])
    case .decimal:
      guard let number = try dates.number(ofText: value) else { return nil }
      return try typing.fitted(number, type, type.stored, column: "CAST", [])
    case .double where type.scale != nil, .float:
      let fitted = try typing.fitted(typing.converted(value, to: .float8), type, type.stored, column: "CAST", [])
      return typing.declaring(fitted, as: type.computed)
    default: return nil
    }
  }

  /// GROUP_CONCAT within `group_concat_max_len`.
  func limited(_ text: TypedExpression) throws(SQLError) -> TypedExpression {
    guard let limit = analyzer.mysqlSettings.groupConcatLimit else { return text }
    let isStrict = analyzer.mysql?.contains(.strictComparisons) == true
    let strictness = TypedExpression.integer(isStrict ? 1 : 0)
    guard text.kind == .bytes else {
      return try typing.mysqlFunction("_cut", [text, .integer(limit), strictness], as: text.type)
    }
    let digits = try typing.mysqlFunction(
      "_cut", [typing.mysqlFunction("hex", [text]), .integer(2 * limit), strictness])
    return try typing.mysqlFunction("unhex", [digits])
  }

  /// One of PostgreSQL's window functions, with MariaDB's scale and its meaning of NULL as a count.
  func window(_ value: TypedExpression) -> TypedExpression {
    guard case .window(var call) = value else { return value }
    let name = call.signature.name
    if name == "cume_dist" || name == "percent_rank" { return typing.declaring(value, as: .double(scales: [10])) }
    if dates.hasFraction(call.type), ["lag", "lead", "first_value", "last_value", "nth_value"].contains(name) {
      call.type = dates.withFraction(call.type, of: Array(call.arguments.prefix(1) + call.arguments.dropFirst(2)))
    }
    guard let place = ["ntile": 0, "lag": 1, "lead": 1, "nth_value": 1][name], place < call.arguments.count,
      case let count = call.arguments[place], count.isNullLiteral || !count.relations.isEmpty
    else { return .window(call) }
    let standard = TypedExpression.constant(.integer(name == "nth_value" ? 1 : 0), count.type)
    call.arguments[place] = count.isNullLiteral ? standard : .coalesce([count, standard], count.type)
    return .window(call)
  }
}
