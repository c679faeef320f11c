import Metadata
import MySQLValues
import SQLTree
import SQLTypes

// MySQL converts every type to every other one. These functions make the conversions explicit, so that the rest of the
// planner sees only what PostgreSQL's rules allow.
extension TypeResolver {
  func converted(_ value: TypedExpression, to target: SQLType, _ rules: DateRules? = nil) throws(SQLError)
    -> TypedExpression
  {
    let (source, kind) = (value.type, MySQLValue.Kind(target))
    if value.isNullLiteral { return .constant(.null, target) }
    if case .parameter = value, source == .unknown {
      // The session converts the text, if nothing is lost; see `MySQLValue.exactly`.
      let isDirect = target.modifier < 0 && kind != .text && (kind != .integer || target == .int8)
      return try converted(coerce(value, to: isDirect ? target : .text, .implicit), to: target, rules)
    }
    guard source.oid != SQLType.record.oid else { throw SQLError(mysql: 1241, "Operand should contain 1 column(s)") }
    if source == .unsignedBigint, target == .int8 {
      return try apply("_convert", [value] + source.literals + target.literals, target)
    }
    if kind == .text, value.isVariableText {
      return try converted(retyped(value, source.with(collation: nil)), to: target)
    }
    if source == target || source.base == target { return value }
    if kind == .other { return try cast(source == .unknown ? value : converted(value, to: .text), to: target, at: -1) }
    if value.kind == .other { return try converted(cast(value, to: .text, at: -1), to: target) }
    if kind == .bytes, case let marked = latin1.marked(value), marked.type != source {
      return try converted(marked, to: target)
    }
    if kind == .double || kind == .decimal, let number = try dates.number(ofText: value) {
      return declaring(try converted(number, to: target), as: target == .float8 ? dates.doubleType(ofText: value) : nil)
    }
    if kind.isNumber, let number = try labelNumber(value) { return try converted(number, to: target) }
    if kind == .text || kind == .bytes, let text = try isBit(value) ? bitBytes(value) : formatted(value) {
      return try converted(text, to: target)
    }
    if kind == .text || kind == .double, let present = variableDigits.reread(value, as: kind == .text ? .text : .float8)
    {
      return try converted(present, to: target)
    }
    if kind == .decimal, target.numericPrecision != nil, let present = variableDigits.reread(value, as: .numeric) {
      return shown(present, as: target)
    }
    if kind == .text || kind == .bytes, let full = value.withAssignedDigits { return try converted(full, to: target) }
    if kind.isNumber, let full = withHiddenDigits(value) {
      return try kind == .decimal ? shown(full, as: target) : converted(full, to: target)
    }
    if value.kind == kind, kind == .text || kind == .bytes || target.base == .int8 || target == .float8 {
      return try collated(retyped(value, target.with(collation: target.collation ?? source.collation)))
    }
    let checked = try kind.isNumber ? numericText(value, for: target) : refusingInvalidDates(value, for: target)
    if kind.isTemporal, let date = try dateConversions.converted(checked, to: target, rules) { return date }
    if target == .int8, value.kind == .double || value.kind == .text && source != .json, analyzer.hasRevisedCalls {
      return try apply("_integer" + MySQLFunction.revisedSuffix, [checked] + source.literals, target)
    }
    return try apply("_convert", [checked] + source.literals + target.literals, target)
  }

  /// A branch of CASE, COALESCE or UNION in their common type. A number keeps its sign and its scale.
  func convertedBranch(_ value: TypedExpression, to type: SQLType) throws(SQLError) -> TypedExpression {
    if type == .finestDecimal, value.type == type { return shown(unrounded(value), as: type) }
    let result = try converted(
      type.isUUID && analyzer.hasMySQLOrders ? uuids.converted(value, to: type) : value, to: type)
    guard result.type != value.type, value.kind.isNumber else { return result }
    return declaring(result, as: commonDeclaredType([value], type))
  }

  /// In a strict write, it is an error to read a string as a number unless all of it is one.
  func numericText(_ value: TypedExpression, for target: SQLType) throws(SQLError) -> TypedExpression {
    let conditions = ExpressionConditions(analyzer: analyzer)
    let isWrite = mysql?.intersection([.strictComparisons, .assigns]) == .strictComparisons
    guard isWrite || conditions.isChecked || conditions.isNoted, value.kind == .text, value.type != .json,
      hasExactFunctions, try labelNumber(value) == nil
    else { return value }
    let kind = target.base == .int8 ? "INTEGER" : target == .float8 ? "DOUBLE" : "DECIMAL"
    let text = conditions.tolerated(value, as: target)
    guard isWrite else { return try conditions.numericText(text, kind: kind) }
    return try apply("_numeric_text", [resolveUnknown(text), .text(kind)], .text)
  }

  /// See `MySQLMode.allowInvalidDates`.
  func refusingInvalidDates(_ value: TypedExpression, for target: SQLType) throws(SQLError) -> TypedExpression {
    guard mysql?.contains(.allowInvalidDates) == true, [.date, .timestamp].contains(target.base), !value.kind.isTemporal
    else { return value }
    guard value.literal != nil || planner.image.featureLevel >= FeatureLevel.mysqlFunctions else {
      throw SQLError(.featureNotSupported, "ALLOW_INVALID_DATES needs feature level \(FeatureLevel.mysqlFunctions)")
    }
    return try apply("_existing_date", [value] + value.type.literals, value.type)
  }

  /// A call of a `MySQLFunction` with a body, or its result if that is known now.
  func apply(_ name: String, _ arguments: [TypedExpression], _ type: SQLType) throws(SQLError) -> TypedExpression {
    if name.hasPrefix("json_"), !name.hasSuffix(MySQLFunction.revisedSuffix) {
      if analyzer.hasRevisedCalls { return try apply(name + MySQLFunction.revisedSuffix, arguments, type) }
      // A `json` column could not hold `\u0000` when older expressions were stored.
      if planner.image.featureLevel >= FeatureLevel.mysqlFunctions,
        !analyzer.isInOlderExpression || arguments.first?.unwrapped.type == .json
      {
        return try apply("_" + name, arguments, type)
      }
    }
    let values = arguments.compactMap(\.literal)
    let readsSession =
      name == "from_unixtime" || name.hasPrefix("_extreme_date") || name.hasPrefix("convert_tz")
      || type.base == .timestamptz
      || arguments.first.map { $0.type.base == .timestamptz || $0.kind == .time } == true
    if values.count == arguments.count, !readsSession {
      // A value that is made to fit must warn each time.
      let strict = name == "_fit" ? ColumnFit.strict(values) : values
      do { return .constant(try MySQLFunction.call(name, strict, .standard), type) } catch {
        // A value of SET is an error only if a row gets it, and one of VALUES only after the earlier rows.
        let mayBeUnused = name == "_numeric_text" || name.hasSuffix(MySQLFunction.revisedSuffix)
        let isLate = analyzer.clause == .updateSource || analyzer.clause == .values && name == "_fit"
        guard isLate || strict != values || mayBeUnused else { throw error }
      }
    }
    let isBrief = ["_fit", "_within_unsigned", "_nullif"].contains(name)
    return call(name, [.text(name)] + arguments, type, isBrief ? .mysqlBrief : .mysqlCall)
  }

  /// A call of one of PostgreSQL's functions.
  func builtIn(_ name: String, _ arguments: TypedExpression...) throws(SQLError) -> TypedExpression {
    guard
      case .one(let candidate) = choose(
        candidates(catalog.functions(named: name), count: arguments.count), arguments.map(\.type))
    else {
      throw noFunction(FunctionCall(name: [name], arguments: []), arguments.map(\.type))
    }
    return .call(try makeCall(candidate, arguments, at: -1))
  }

  /// The value as a bigint, a decimal or a double.
  func number(_ value: TypedExpression) throws(SQLError) -> TypedExpression {
    if value.kind == .decimal { return value }
    if value.type == .unsignedBigint { return try converted(value, to: .unsignedInteger) }
    if let number = try labelNumber(value) { return number }
    if [.time, .timestamp, .timestamptz].contains(value.type), analyzer.hasRevisedDates {
      return try converted(value, to: .numeric)
    }
    let fraction =
      value.kind.isTemporal && analyzer.hasRevisedCalls ? SQLType.decimal([max(0, Int(value.type.modifier))]) : .numeric
    return try convertedBranch(
      value, to: value.isInteger ? .int8 : !value.kind.isTemporal ? .float8 : value.type.modifier > 0 ? fraction : .int8
    )
  }

  func truth(_ value: TypedExpression) throws(SQLError) -> TypedExpression {
    guard value.kind == .integer, value.type != .bool else { return try converted(value, to: .bool) }
    return try operatorCall(
      ["pg_catalog", "<>"], converted(value, to: value.type.wide.base == .int8 ? value.type.wide : .int8), .integer(0),
      at: -1)
  }

  // MARK: Several values

  /// The collation in which texts are compared or combined.
  func mysqlCollation(_ values: [TypedExpression], isCompared: Bool = false) throws(SQLError) -> TextCollation? {
    try mixed.collation(values, isCompared: isCompared)
  }

  /// The type of the branches of CASE, COALESCE or UNION.
  func mysqlCommonType(_ all: [TypedExpression]) throws(SQLError) -> SQLType {
    let values = all.filter { !analyzer.literals.isUntypedNull($0) }
    let kinds = Set(values.map(\.kind))
    guard let first = values.first else { return .text }
    if first.kind != .text, first.type != .numeric,
      values.allSatisfy({ $0.type == first.type && $0.scale == first.scale })
    {
      return first.type
    }
    if kinds == [.integer], values.contains(where: { $0.type == .unsignedBigint }) {
      return values.allSatisfy { $0.type == .unsignedBigint || $0.literal?.integerValue ?? -1 >= 0 }
        ? .unsignedBigint : .decimal([0])
    }
    if kinds == [.integer] { return .int8 }
    if kinds.allSatisfy(\.isNumber) {
      if values.contains(where: { $0.scale == nil }) { analyzer.dependencies.needsUnknownScale = true }
      return kinds.contains(.double) ? .float8 : .decimal(values.map(\.scale)) { $0.max() ?? 0 }
    }
    if let type = uuids.commonType(values),
      values.allSatisfy({ $0.type.isUUID || $0.kind == .text || $0.kind == .bytes })
    {
      return type
    }
    if kinds.allSatisfy(\.isTemporal) { return dates.withFraction(kinds == [.time] ? .time : .timestamp, of: values) }
    if kinds.contains(.bytes) || values.contains(where: isBit) { return .bytea }
    return values.allSatisfy { $0.type == .json } ? .json : .text.with(collation: try mysqlCollation(values))
  }

  /// The values in a type in which they can be compared. Literals give way to columns.
  func comparable(_ written: [TypedExpression], by symbol: String = "=") throws(SQLError) -> [TypedExpression] {
    let operands = MixedComparisons(analyzer: analyzer).withPlainLiterals(written)
    let values = try withFullYears(uuids.converted(HexadecimalStrings(analyzer: analyzer).compared(operands)))
    let type = try comparisonType(values)
    if MySQLValue.Kind(type).isTemporal { return try dateConversions.comparable(values, as: type, by: symbol) }
    // In MariaDB, a `json` column is a text in `utf8mb4_bin`.
    let isPadded =
      type == .text && values.contains { $0.type == .json && $0.isColumn } && analyzer.hasRareCalls
      && !values.contains { $0.type != .json && $0.isColumn || $0.hasExplicitCollation }
    return try values.map { value throws(SQLError) in
      var value = value
      if MySQLValue.Kind(type) == .text, value.kind == .bytes {
        value =
          if let text = try latin1.text(value, as: type) { text } else {
            try apply("_text", [value, .integer(0)], .text)
          }
      }
      if type.base == .int8, [.int2, .int4, .int8, .unsignedBigint].contains(value.type) { return value }
      if type == .unsignedBigint {
        return try converted(value, to: value.literal == nil && value.type == .unknown ? .int8 : type)
      }
      if type == .text, value.type == .json, !value.isColumn {
        value = try apply("json_unquote", [value], .text)
      }
      value = mixed.compared(try converted(value, to: type.base), as: type)
      if isPadded { return .collate(value, .padded) }
      guard let collation = type.collation, value.type.folding != type.folding else { return value }
      return .collate(value, collation)
    }
  }

  /// Beside a YEAR column, a constant from 1 to 99 means the year that the column would store for it.
  private func withFullYears(_ values: [TypedExpression]) throws(SQLError) -> [TypedExpression] {
    let candidates = values.count == 2 ? values[...] : values.prefix(1)
    guard
      case .column(let relation, _, _)? = candidates.first(where: {
        $0.type == .int2 && declaredType(of: $0)?.name == .year
      })
    else { return values }
    var mayPrune = true
    if case .table(let table) = analyzer.rangeTable[relation].source { mayPrune = planner.image.isDivided(table) }
    return try values.map { value throws(SQLError) in
      // MariaDB does not round the result of a subquery, as in `y > (SELECT avg(y) …)`.
      let isFitted = analyzer.hasRevisedDates && !value.hasSubquery
      guard value.relations.isEmpty, !value.isNullLiteral, !value.isVolatile, !value.hasAggregate, !value.hasWindow,
        value.kind.isNumber || value.kind == .text || value.kind.isTemporal && isFitted
      else { return value }
      if let literal = value.literal, !isFitted {
        let year = MySQLValue(literal, value.type).double()
        guard let whole = Int(exactly: year), (1...99).contains(whole) else { return value }
        return .integer(whole + (whole < 70 ? 2000 : 1900))
      }
      // The session then plans with the values themselves, which can prune partitions.
      if case .parameter = value, planner.session.variables == nil, mayPrune {
        throw SQLError(.featureNotSupported, "a shared plan cannot compare a parameter with a year")
      }
      if isFitted { return try mysqlFunction("_compared_year", [value]) }
      let century = call(
        "century", [try converted(value, to: .float8)], .int8,
        .inline("(CASE WHEN $1 BETWEEN 1 AND 69 THEN 2000 WHEN $1 BETWEEN 70 AND 99 THEN 1900 ELSE 0 END)"))
      return try arithmetic("+", value, century)
    }
  }

  /// Whether texts are taken as bytes beside these values. Literals and parameters of bytes give way to a text column.
  func areBinary(_ values: [TypedExpression]) -> Bool {
    let bytes = values.filter { $0.kind == .bytes }
    guard values.contains(where: { $0.kind == .text && !$0.relations.isEmpty }) else { return !bytes.isEmpty }
    return bytes.contains { value in
      if case .parameter = value { return false }
      guard [.hexadecimalLiteral, .hexadecimalString, .binaryLiteral].contains(value.type),
        let literal = value.literal?.blobValue
      else { return true }
      return String(validating: literal, as: UTF8.self) == nil && !characterSets.takeAnyBytes(values)
    }
  }

  func comparisonType(_ values: [TypedExpression]) throws(SQLError) -> SQLType {
    let known = values.filter { $0.type != .unknown }
    let kinds = Set(known.map(\.kind))
    func takesLiterals(_ type: SQLType) -> Bool {
      values.allSatisfy {
        if case .constant(let value, .unknown) = $0 {
          MySQLValue(value, .unknown).exactly(as: type, .standard) != nil
        } else {
          true
        }
      }
    }
    if kinds == [.other] || kinds == [.date], known.allSatisfy({ $0.type == known[0].type }),
      takesLiterals(known[0].type)
    {
      return known[0].type.base
    }
    if kinds.contains(.moment) || kinds.contains(.date) {
      return known.contains { $0.type.base == .timestamptz && !$0.relations.isEmpty } ? .timestamptz : .timestamp
    }
    if kinds.contains(.time) { return .time }
    if kinds.contains(where: \.isNumber) {
      let isWide = known.contains { $0.type == .unsignedBigint }
      let hasWideLiteral = isWide && known.contains { $0.type == .hexadecimalLiteral }
      if known.allSatisfy(\.isInteger), !hasWideLiteral, takesLiterals(.int8) { return .int8 }
      if isWide, takesLiterals(.unsignedBigint),
        known.allSatisfy({ $0.isInteger || $0.type == .unsignedInteger })
      {
        return .unsignedBigint
      }
      // As in MariaDB, a text and an integer are compared exactly; a text and a decimal only if the text is constant.
      let hasDecimal = known.contains { $0.kind == .decimal && $0.type != .unsignedInteger && $0.type != .wholeNumber }
      let hasTextColumn = known.contains { !$0.kind.isNumber && !$0.relations.isEmpty }
      return kinds.contains(.double) || hasDecimal && hasTextColumn ? .float8 : .numeric
    }
    if areBinary(values) { return .bytea }
    return .text.with(collation: try mysqlCollation(values, isCompared: true))
  }

  func fitted(
    _ value: TypedExpression, _ type: MySQLType, _ stored: SQLType, column: String, _ mode: MySQLMode,
    replacing: ColumnFit.Replacement = .nothing
  ) throws(SQLError) -> TypedExpression {
    // MariaDB copies the bytes of a `uuid` column, but the text of an expression.
    let value =
      try value.type.isUUID && stored == .bytea && value.isColumn && declaredType(of: value) != nil
      ? uuids.bytes(value) : value
    var source = try value.type == .unknown || value.kind == .other ? converted(value, to: .text) : value
    // A generated column keeps its results, whichever dialect writes the row.
    let isRevised = analyzer.hasRevisedColumns && mysql != nil && analyzer.clause != .generation
    if isRevised {
      source = try stored == .bytea ? latin1.marked(source) : latin1.text(source, as: stored) ?? source
    }
    source = withHiddenDigits(source) ?? source
    if MySQLValue.Kind(stored).isNumber, !source.isRoutineCall { source = try labelNumber(source) ?? source }
    source = try refusingInvalidDates(source, for: stored)
    var fit = ColumnFit(
      type, column: column, isStrict: mode.contains(.strict), refusesZeroDates: mode.contains(.noZeroDate))
    fit.shortensDoubles = source.kind == .double && isRevised && analyzer.hasRareCalls
    fit.takesLargeValues = stored == .unsignedBigint
    (fit.replaces, fit.isRevised) = (replacing, isRevised)
    if isRevised, analyzer.hasRevisedDates {
      fit.setDateRules(mode, level: min(analyzer.context.expressionLevel ?? .max, planner.image.featureLevel))
    }
    fit.meetsZeroInDate =
      isRevised && !fit.isStrict && mode.contains(.zeroInDate) && [.date, .datetime].contains(type.name)
    let checked = try apply(
      "_fit",
      [source] + source.type.literals + fit.arguments.map { .constant($0, $0.textValue == nil ? .int8 : .text) }, stored
    )
    if analyzer.clause == .values, let literal = source.literal, checked.literal != nil {
      analyzer.warnings += fit.notes(for: MySQLValue(literal, source.type))
    }
    // Most updates of counters need no call.
    if source.type == .int8, !source.relations.isEmpty, let range = type.range, type.name != .year, type.name != .bit {
      if range.lowerBound == .min { return source }
      if mode.contains(.strict), !source.isVolatile, !source.hasSubquery {
        let sql = "(CASE WHEN $1 NOT BETWEEN \(range.lowerBound) AND \(range.upperBound) THEN $2 ELSE $1 END)"
        return call("within", [source, checked], stored, .inline(sql))
      }
    }
    return checked
  }
}

extension FunctionImplementation {
  package static let mysqlCall = sqlite("mysql_call")
  /// The same for functions that a storage node may run on its loop.
  package static let mysqlBrief = sqlite("mysql_brief")
  static let mysqlNote = sqlite("mysql_note")
}

extension SQLType {
  /// Oid and modifier as arguments.
  var literals: [TypedExpression] { [.integer(Int(oid)), .integer(Int(modifier))] }

  /// A decimal whose scale follows from others, if all of them are known.
  static func decimal(_ scales: [Int?], _ combine: ([Int]) -> Int = { $0[0] }) -> SQLType {
    scales.contains(nil)
      ? .numeric
      : .numeric.with(modifier: numericModifier(precision: 65, scale: min(38, combine(scales.compactMap { $0 }))))
  }
}

extension TypedExpression {
  package static func text(_ text: String) -> TypedExpression { .constant(.text(text), .text) }
  static func integer(_ value: Int) -> TypedExpression { .constant(.integer(Int64(value)), .int8) }

  var kind: MySQLValue.Kind { MySQLValue.Kind(type) }
  var isInteger: Bool { kind == .integer || type == .hexadecimalLiteral }
  package var literal: StoredValue? {
    switch self {
    case .constant(let value, _): value
    case .call(let call) where call.type.collation != nil && call.signature.name == InlinedCollations.boundary:
      call.arguments[0].literal
    default: nil
    }
  }
  package var isNullLiteral: Bool { literal == .null }
  var isRoutineCall: Bool { if case .call(let call) = self { call.isRoutine } else { false } }

  /// The digits behind the point of an exact number, if they are known.
  var scale: Int? {
    if kind == .integer { return 0 }
    guard kind == .decimal else { return nil }
    return type.numericPrecision.map { max(0, $0.scale) }
      ?? literal?.textValue.map { $0.drop { $0 != "." }.dropFirst().count }
  }
}
