import MySQLValues
import RareMySQL
import SQLTypes

/// The functions of dynamic columns that depend on the types of their arguments.
struct DynamicColumnCalls: AnalyzerPart {
  let analyzer: Analyzer

  /// nil if the arguments have the wrong form.
  func call(_ name: String, _ a: [TypedExpression]) throws(SQLError) -> TypedExpression? {
    if name == "column_get" { return try column(a[1], of: a[0]) }
    let isNew = name == "column_create"
    var pairs = Array(a.dropFirst(isNew ? 0 : 1))
    if name == "column_delete" { pairs = pairs.flatMap { [$0, .constant(.null, .bytea)] } }
    guard pairs.count.isMultiple(of: 2) else { return nil }
    var areNamed = false
    for place in stride(from: 0, to: pairs.count, by: 2) {
      if ![.signed, .unsigned].contains(kind(of: pairs[place].type)) { areNamed = true }
      pairs[place + 1] = try encoded(pairs[place + 1])
    }
    return try typing.mysqlFunction(
      isNew ? "_column_create" : "_column_add", [isNew ? .text("") : a[0], .integer(areNamed ? 1 : 0)] + pairs)
  }

  /// The parts of `value [AS type]`.
  private func parts(_ argument: TypedExpression) -> (value: TypedExpression, type: MySQLType?) {
    guard let parts = argument.operands(of: "_as") else { return (argument, nil) }
    return (parts[0], parts.last?.literal?.textValue.flatMap(MySQLType.init(encoded:)))
  }

  private func kind(of type: SQLType) -> DynamicValue.Kind {
    switch MySQLValue.Kind(type) {
    case _ where type == .unsignedBigint || type == .unsignedInteger: .unsigned
    case .integer: .signed
    case .decimal: type == .wholeNumber ? .signed : .decimal
    case .double: .double
    case .date: .date
    case .time: .time
    case .moment: .datetime
    case .text, .bytes, .other: .string
    }
  }

  private func column(_ argument: TypedExpression, of record: TypedExpression) throws(SQLError) -> TypedExpression? {
    guard case (let name, let type?) = parts(argument) else { return nil }
    let read: SQLType =
      switch kind(of: type.stored) {
      case .signed: .int8
      case .unsigned: .unsignedInteger
      case .decimal: .numeric
      case .double: .float8
      case .date, .time, .datetime: type.stored
      case .string, .record: type.stored == .bytea ? .bytea : .text
      }
    let options = [dateConversions.rules.rawValue, analyzer.mysql?.contains(.allowInvalidDates) == true ? 1 : 0]
    let arguments = [record, name] + read.literals + options.map(TypedExpression.integer)
    return try typing.mysqlCast(typing.mysqlFunction("_column_get", arguments, as: read), to: type)
  }

  private func encoded(_ argument: TypedExpression) throws(SQLError) -> TypedExpression {
    var (value, type) = parts(argument)
    if value.isNullLiteral { return value }
    var kind = type == nil && typing.isUnsigned(value) ? .unsigned : kind(of: type?.stored ?? value.type)
    var collation = MySQLCollation.binary
    switch kind {
    case .signed, .unsigned:
      value = try typing.mysqlCast(value, to: MySQLType(.bigint))
    case .double: value = try typing.converted(value, to: .float8)
    case .decimal: value = try typing.converted(typing.unrounded(value), to: .numeric)
    case .string where value.operands(of: "_column_create") ?? value.operands(of: "_column_add") != nil: kind = .record
    case .string:
      // As in MariaDB, AS CHAR names the character set of the bytes, and does not convert them.
      let names = CharacterSetCalls(analyzer: analyzer)
      if value.kind != .bytes {
        value = try typing.converted(value, to: value.type == .latin1Literal ? value.type : .text)
      }
      var own = try names.collation(of: value)
      if own == .standard, value.relations.isEmpty, !value.hasSubquery, !value.hasExplicitCollation,
        names.connection.characterSet != "ascii"
      {
        own = names.connection
      }
      collation = type.map { $0.isText ? $0.collation ?? names.connection : .binary } ?? own
      if own.characterSet == "latin1" { value = typing.retyped(value, .latin1Literal) }
    case .date, .datetime: value = try typing.refusingInvalidDates(typing.resolveUnknown(value), for: .timestamp)
    case .time, .record: break
    }
    let options = [Int(kind.rawValue), collation.number, dateConversions.rules.rawValue].map(TypedExpression.integer)
    return try typing.mysqlFunction("_column_value", [value] + options)
  }
}
