import Metadata
import MySQLValues
import SQLTree
import SQLTypes

/// Converts values to dates and times: for arguments, casts and comparisons.
struct DateConversions: AnalyzerPart {
  let analyzer: Analyzer

  private static let conversion = "_temporal" + MySQLFunction.revisedSuffix
  /// These return NULL for an invalid date under any rules, so their note tries a conversion instead.
  private static let fieldReaders = [
    "year", "quarter", "month", "day", "dayofmonth", "monthname", "date_format", "_year_month", "_last_day",
  ].map { $0 + MySQLFunction.revisedSuffix }

  /// The rules of a conversion that the statement has not written.
  var implicitRules: DateRules {
    guard analyzer.hasRevisedDates else { return [] }
    let rounds =
      analyzer.context.depth > 0 || analyzer.context.expressionLevel != nil
      ? analyzer.mysqlSettings.roundsTimes : analyzer.mysql?.contains(.roundsTimes) == true
    return [.revised, .firstInstant, rounds ? .rounding : [], analyzer.hasMySQLCalendar ? .commonYearZero : []]
  }

  /// The rules of casts and functions, to which all of `sql_mode` applies.
  var rules: DateRules {
    guard let mode = analyzer.mysql else { return implicitRules }
    // A condition may be tested on rows that MariaDB would skip.
    let isStored = mode.contains(.strictComparisons) && !isInCondition
    return [implicitRules, isStored ? .strict : [], mode.contains(.zeroInDate) ? .zeroInDate : []]
  }

  private var isInCondition: Bool { [.whereClause, .joinOn].contains(analyzer.clause) }

  /// The last argument of a function that takes rules. It is left out where it has no effect, so that older indexes still apply.
  func rulesArgument(of function: MySQLFunction, _ letters: [Character], _ arguments: [TypedExpression])
    -> [TypedExpression]
  {
    guard function.takesDateRules || function.countsDays, analyzer.hasRevisedDates else { return [] }
    let readsOnlyDates = letters[0] == "w" && zip(letters, arguments).allSatisfy { $0 != "w" || $1.kind.isTemporal }
    if function.takesDateRules, !readsOnlyDates || rules.contains(.strict) { return [.integer(rules.rawValue)] }
    return function.countsDays && analyzer.hasMySQLCalendar ? [.integer(DateRules.commonYearZero.rawValue)] : []
  }

  /// Where a strict statement reads a text as a date without failing, it notes the error. The last argument is the rules.
  func noted(_ arguments: [TypedExpression], of function: String) -> [TypedExpression] {
    let (text, others) = (arguments[0], Array(arguments.dropFirst().dropLast()))
    guard analyzer.checks.notedMode != nil, analyzer.hasRevisedDates, analyzer.checks.reach != .nothing,
      analyzer.context.expressionLevel == nil, isInCondition, text.kind == .text,
      text.literal == nil, others.allSatisfy({ $0.literal != nil }), let given = arguments.last?.literal?.integerValue,
      !text.relations.contains(where: hasExpressionIndex)
    else { return arguments }
    let strict = TypedExpression.integer(Int(given) | DateRules.strict.rawValue)
    var call: [TypedExpression] = [.text(function), text] + others
    if Self.fieldReaders.contains(function) {
      call = [.text(Self.conversion), text] + text.type.literals + SQLType.timestamp.literals
    }
    return [.note(call + [strict], text.type)] + arguments.dropFirst()
  }

  /// Such an index would not match an expression with a note.
  private func hasExpressionIndex(_ relation: Int) -> Bool {
    guard case .table(let table) = analyzer.rangeTable[relation].source else { return false }
    return planner.image.indexes(of: table.id).contains { $0.parts.contains { $0.expression != nil } }
  }

  /// nil if no rule applies to the conversion.
  func converted(_ value: TypedExpression, to type: SQLType, _ given: DateRules?) throws(SQLError) -> TypedExpression? {
    let rules = given ?? implicitRules
    let needsInstant = type.base == .timestamptz && value.type.oid != type.oid && rules.contains(.firstInstant)
    guard analyzer.hasRevisedCalls, !value.kind.isTemporal || needsInstant || rules.contains([.cast, .rounding])
    else { return nil }
    let value = try type.base == .time ? value : withZeroMonth(value)
    var arguments = [value] + value.type.literals + type.literals + [.integer(rules.rawValue)]
    if given != nil || !value.relations.isEmpty { arguments = noted(arguments, of: Self.conversion) }
    let result = try typing.apply(Self.conversion, arguments, type)
    // A comparison needs the text of an invalid date.
    guard result.isNullLiteral, rules.contains(.cast) else { return result }
    return typing.call(Self.conversion, [.text(Self.conversion)] + arguments, type, .mysqlCall)
  }

  /// As a date, the YEAR 2024 is `2024-00-00`.
  private func withZeroMonth(_ value: TypedExpression) throws(SQLError) -> TypedExpression {
    guard value.type == .int2, analyzer.hasRevisedDates, typing.declaredType(of: value)?.name == .year else {
      return value
    }
    return try typing.arithmetic("*", value, .integer(10000))
  }

  // MARK: Casts

  /// A conversion that the statement has written.
  func cast(_ value: TypedExpression, to type: SQLType) throws(SQLError) -> TypedExpression {
    let result = try typing.converted(value, to: type, analyzer.hasRevisedDates ? rules.union(.cast) : rules)
    guard value.kind.isTemporal else { return nonzero(result) }
    // The zero date of a column is also NULL in a comparison.
    return value.relations.isEmpty || nonzero(result) == result ? result : typing.retyped(nonzero(result), type)
  }

  /// With NO_ZERO_DATE, the zero date becomes NULL. A strict write keeps it, so that its column rejects it.
  func nonzero(_ date: TypedExpression) -> TypedExpression {
    let zero = StoredValue.zero(of: date.type)
    guard analyzer.mysql?.intersection([.noZeroDate, .strictComparisons]) == .noZeroDate,
      [.date, .moment].contains(date.kind),
      date.literal ?? zero == zero
    else { return date }
    return typing.call("_nonzero", [date, .constant(zero, date.type)], date.type, .inline("nullif($1, $2)"))
  }

  // MARK: Comparisons

  /// The value with the zero date that a cast shows as NULL. An expression that may be a group's key stays as it is.
  func unmarked(_ value: TypedExpression) -> TypedExpression {
    guard value.relations.isEmpty || isInCondition else { return value }
    return value.operands(of: "_nonzero")?.first ?? value.operands(of: "_date_text")?.first?.unwrapped ?? value
  }

  /// A comparison also sees the invalid date that a cast shows as NULL. nil if the value is no such cast.
  private func comparedCast(_ value: TypedExpression) -> (source: TypedExpression, rules: DateRules)? {
    guard value.relations.isEmpty || isInCondition, case .call(let call) = unmarked(value),
      call.signature.name == Self.conversion,
      let rules = call.arguments.last?.literal?.integerValue.map({ DateRules(rawValue: Int($0)) }),
      rules.intersection([.cast, .strict]) == .cast
    else { return nil }
    return (call.arguments[1], rules)
  }

  private func comparand(_ value: TypedExpression, as type: SQLType, _ missing: MissingDay) throws(SQLError)
    -> TypedExpression
  {
    guard let (source, rules) = comparedCast(value) else { return unmarked(value) }
    let widens = value.type == .date && type != .date && analyzer.hasMySQLCalendar
    return try standIn(source, as: widens ? .timestamp : value.type, missing, widens ? rules.union(.wholeDays) : rules)
  }

  /// Whether both sides can be days that do not exist. A `MissingDay` stands in correctly only beside a valid date.
  private func needsFields(_ values: [TypedExpression]) -> Bool {
    func mayBeMissing(_ value: TypedExpression) -> Bool {
      let source = comparedCast(value)?.source ?? value
      if source.kind.isTemporal || value.kind == .time { return false }
      guard source.type == .unknown else { return true }
      return source.literal.map { MySQLValue($0, .unknown).exactly(as: .timestamp, .standard) == nil } ?? false
    }
    return analyzer.hasMySQLCalendar && values.contains { $0.kind != .time && comparedCast($0) != nil }
      && mayBeMissing(values[0]) && values.dropFirst().contains(where: mayBeMissing)
  }

  /// A text or number as a cast, whose invalid date later comparisons see; nil if a `MissingDay` serves.
  func keepingFields(_ value: TypedExpression, beside others: [TypedExpression]) throws(SQLError) -> TypedExpression? {
    guard needsFields([value] + others) else { return nil }
    try checkWhole(value, as: .timestamp)
    let date = try typing.converted(value, to: .timestamp, implicitRules.union([.cast, .zeroInDate]))
    return comparedCast(date) == nil ? nil : date
  }

  /// A duration that sorts the value by the fields of its date. Dates are never compared in the type `time` otherwise.
  private func order(_ value: TypedExpression) throws(SQLError) -> TypedExpression {
    try checkWhole(value, as: .timestamp)
    let cast = value.kind == .time ? nil : comparedCast(value)
    let (source, rules) =
      if let cast { cast } else { (source: try withZeroMonth(unmarked(value)), rules: implicitRules) }
    let type = cast == nil ? .timestamp : value.type
    return try typing.mysqlFunction("_date_order", [source] + type.literals + [.integer(rules.rawValue)])
  }

  /// The values in the temporal type in which they are compared, or their `order`.
  func comparable(_ values: [TypedExpression], as type: SQLType, by symbol: String) throws(SQLError)
    -> [TypedExpression]
  {
    try needsFields(values) ? values.map(order) : withStandIns(values, as: type, by: symbol)
  }

  private func withStandIns(_ values: [TypedExpression], as type: SQLType, by symbol: String) throws(SQLError)
    -> [TypedExpression]
  {
    let rules = implicitRules.subtracting(values.contains(where: storesLastInstants) ? .firstInstant : [])
    return try values.enumerated().map { place, value throws(SQLError) in
      let missing = MissingDay(symbol, isLeft: place == 0)
      return try compared(comparand(value, as: type, missing), as: type, missing, rules)
    }
  }

  /// A subquery's column as the date or time that IN, ANY or ALL compares with `test`; nil for other types.
  func compared(column: TypedExpression, as type: SQLType, with test: TypedExpression, by symbol: String)
    throws(SQLError) -> TypedExpression?
  {
    guard analyzer.mysql != nil else { return nil }
    if type == .time, [test, column].contains(where: { $0.kind == .date || $0.kind == .moment }) {
      // A cast may be the key of the subquery's groups, so it stays whole.
      return try order(
        column.kind.isTemporal && !column.relations.isEmpty ? typing.retyped(column, column.type) : column)
    }
    guard MySQLValue.Kind(type).isTemporal, column.type.oid != type.oid else { return nil }
    return try withStandIns([test, column], as: type, by: symbol)[1]
  }

  /// Whether this is a `timestamp` column from before feature level 29, or one of PostgreSQL's dialect.
  private func storesLastInstants(_ value: TypedExpression) -> Bool {
    guard value.type.base == .timestamptz, case .column(let relation, _, _) = value else { return false }
    return typing.declaredType(of: value).map { $0.name == .timestamp && !$0.isLimited }
      ?? (analyzer.query(ofRelation: relation) == nil)
  }

  /// A value as the date or time that it is compared with.
  func compared(_ value: TypedExpression, as type: SQLType, _ missing: MissingDay, _ given: DateRules? = nil)
    throws(SQLError) -> TypedExpression
  {
    let rules = given ?? implicitRules
    // The session binds a parameter only if it is a valid date.
    let isOpen = value.type == .unknown && value.literal == nil
    let mayBeSkipped = type == .timestamptz && value.type.oid != type.oid && rules.contains(.firstInstant)
    if isOpen || value.isNullLiteral || value.kind.isTemporal && !mayBeSkipped || type == .date {
      return try typing.converted(value, to: type, rules)
    }
    let literal = value.literal.map { MySQLValue($0, value.type) }
    try checkWhole(value, as: type)
    if value.type == .unknown, !mayBeSkipped, literal?.exactly(as: type, .standard) != nil {
      return try typing.converted(value, to: type, rules)
    }
    return try standIn(
      value.kind == .other ? typing.converted(value, to: .text) : type == .time ? value : withZeroMonth(value),
      as: type, missing, rules)
  }

  /// A strict write rejects a literal unless all of it is a date or time.
  private func checkWhole(_ value: TypedExpression, as type: SQLType) throws(SQLError) {
    guard analyzer.mysql?.contains(.strictComparisons) == true,
      let literal = value.literal.map({ MySQLValue($0, value.type) }), literal.isTruncated(as: type, .standard)
    else { return }
    throw SQLError(
      .invalidDatetimeFormat, "Truncated incorrect \(type == .time ? "time" : "datetime") value: '\(literal.text())'")
  }

  private func standIn(_ value: TypedExpression, as type: SQLType, _ missing: MissingDay, _ rules: DateRules)
    throws(SQLError) -> TypedExpression
  {
    // `0000-02-29` needs no stand-in, and an older row may have it.
    let rules = rules.subtracting(.commonYearZero)
    let arguments = [value] + value.type.literals + type.literals + [.integer(Int(missing.rawValue))]
    return try typing.apply("_compared", arguments + (rules.isEmpty ? [] : [.integer(rules.rawValue)]), type)
  }
}

extension AnalyzerPart {
  var dateConversions: DateConversions { DateConversions(analyzer: analyzer) }
}

extension Analyzer {
  /// False in a stored expression of an older generation, whose results must not change.
  var hasRevisedDates: Bool { follows(StoredGeneration.mysqlDates) }
  var hasMySQLCalendar: Bool { follows(StoredGeneration.mysqlCalendar) }
}

extension MySQLMode {
  /// Whether this is the mode that a dump or an import sets.
  package var isRestoring: Bool { intersection([.strict, .noAutoValueOnZero]) == .noAutoValueOnZero }
}

extension ColumnFit {
  /// Takes the revised rules for dates and times, as of the `StoredGeneration` or feature level `level`.
  package mutating func setDateRules(_ mode: MySQLMode, level: UInt32) {
    guard MySQLValue.Kind(type.stored).isTemporal else { return }
    // A dump may come from a column without limits, and must lose no value.
    dateRules = [
      .revised, mode.contains(.roundsTimes) ? .rounding : [], type.isLimited ? .firstInstant : [],
      type.isLimited && !mode.isRestoring ? .limited : [],
    ]
    if level >= StoredGeneration.commonYearZero, !mode.isRestoring { dateRules.insert(.commonYearZero) }
  }
}
