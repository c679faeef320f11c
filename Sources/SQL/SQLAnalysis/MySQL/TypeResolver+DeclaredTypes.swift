import Metadata
import MySQLValues
import SQLTypes

// A `SQLType` says how a value is stored. MySQL's type also has labels, a sign, leading zeros and a double's scale.
// It follows from the expression: columns and variables have their declarations, and calls carry `Call.declared`.
extension TypeResolver {
  /// MySQL's type of a value; nil if its `SQLType` says everything.
  package func declaredType(of value: TypedExpression) -> MySQLType? {
    switch value {
    case .column(let relation, let index, _):
      if case .table(let table) = analyzer.rangeTable[analyzer.origins[relation].upsertedEntry ?? relation].source {
        return MySQLTable(table, planner.image).declared(index)
      }
      return analyzer.query(ofRelation: relation).flatMap { declaredType(ofColumn: index, in: $0) }
    case .parameter(let number, _): return analyzer.routine.variables?.declaredType(ofParameter: number, planner.image)
    case .call(let call): return call.declared
    case .aggregate(let call): return resultType(of: call.signature, call.arguments, call.type)
    case .window(let call): return resultType(of: call.signature, call.arguments, call.type)
    case .coalesce(let items, let type): return commonDeclaredType(items, type)
    case .caseWhen(let branches, let otherwise, let type):
      return commonDeclaredType(branches.map(\.result) + (otherwise.map { [$0] } ?? []), type)
    case .subquery(let subquery) where subquery.kind == .scalar:
      return declaredType(ofColumn: 0, in: subquery.query)?.computed
    default: return nil
    }
  }

  func declaredType(ofColumn index: Int, in query: Query) -> MySQLType? {
    guard index < query.columns.count else { return nil }
    let values = query.values(ofColumn: index)
    guard values.count > 1 else { return values.first.flatMap(columnType) }
    guard MySQLValue.Kind(query.columns[index].type).isNumber else { return nil }
    let bits = values.lazy.filter { !$0.isNullLiteral }.map(declaredType)
    guard bits.allSatisfy({ $0?.name == .bit }) else { return commonDeclaredType(values, query.columns[index].type) }
    return bits.compactMap { $0 }.max { $0.length ?? 1 < $1.length ?? 1 }
  }

  /// The type of a query's column that shows this value.
  private func columnType(of value: TypedExpression) -> MySQLType? {
    var type = declaredType(of: value)
    if value.isRoutineCall { type?.isZeroFilled = false }
    guard type != nil, case .window(let call) = value, let first = call.arguments.first, isBit(first) else {
      return type
    }
    return declaredType(of: first)
  }

  /// The type that an assignment takes into account: all of a column's or variable's, but only the sign of a computed value.
  package func assignedType(of value: TypedExpression) -> MySQLType? {
    switch value {
    case .column, .parameter: declaredType(of: value) ?? characterSets.assignedType(of: value)
    default: isUnsigned(value) ? .unsigned : characterSets.assignedType(of: value)
    }
  }

  /// The columns of a statement's result, with their declared types.
  func described(_ columns: [Query.Column], by type: (Int) -> MySQLType?) -> [Query.Column] {
    guard let mysql else { return columns }
    // Clients get the types of tables' columns from the catalog.
    let mayBeAssigned = mysql.contains(.assigns) || analyzer.routine.variables != nil
    var columns = columns
    for index in columns.indices where columns[index].tableOID == 0 || mayBeAssigned {
      columns[index].mysqlType = type(index)?.encoded
    }
    return columns
  }

  package func describedColumns(of query: Query) -> [Query.Column] {
    guard mysql?.contains(.assigns) == true, case .select(let select) = query.body else {
      return described(query.columns) {
        declaredType(ofColumn: $0, in: query) ?? MixedSigns(analyzer: analyzer).type(ofColumn: $0, in: query)
      }
    }
    return described(query.columns) { assignedType(of: select.targets[$0]) }
  }

  /// The type of a result that is one of these values.
  func commonDeclaredType(_ all: [TypedExpression], _ type: SQLType) -> MySQLType? {
    guard [.integer, .double].contains(MySQLValue.Kind(type)) else { return nil }
    let values = all.filter { !$0.isNullLiteral }
    if MySQLValue.Kind(type) == .double { return .double(scales: values.map(scale), isSingle: type == .float4) }
    let types = values.map { declaredType(of: $0)?.computed }
    guard let first = types.first, !types.contains(nil) else { return nil }
    return types.allSatisfy { $0 == first } ? first : .unsigned
  }

  private func resultType(of function: FunctionSignature, _ arguments: [TypedExpression], _ type: SQLType) -> MySQLType?
  {
    switch function.name {
    case "min", "max", "sum", "first_value", "last_value", "nth_value", "lag", "lead":
      // The second argument is an offset. A sum can exceed the type of its integers.
      function.name == "sum" && type != .float8
        ? nil : commonDeclaredType(Array(arguments.prefix(1) + arguments.dropFirst(2)), type)
    case "stddev_pop", "stddev_samp", "var_pop", "var_samp":
      type == .float8 ? varianceType(of: arguments[0]) : nil
    default: nil
    }
  }

  /// `div_precision_increment` applies only if the argument was an exact number before it became a double.
  private func varianceType(of argument: TypedExpression) -> MySQLType? {
    guard let scale = scale(of: argument) else { return nil }
    var isExact = argument.unwrapped.literal != nil
    if case .call(let call) = argument.unwrapped, call.signature.name == "_convert" {
      isExact = call.arguments[1].kind != .double
    }
    guard isExact else { return .double(scales: [scale], adding: MySQLType.quotientDigits) }
    return .double(scales: [min(30, scale + analyzer.mysqlSettings.quotientDigits)])
  }

  /// The same value with a declared type. Nothing changes if that is nil.
  package func declaring(_ value: TypedExpression, as type: MySQLType?) -> TypedExpression {
    guard let type else { return value }
    guard case .call(var call) = value else {
      return declaring(call("declared", [value], value.type, .inline("$1")), as: type)
    }
    call.declared = type
    return .call(call)
  }

  /// The digits behind the point that a number shows, if they are fixed and known.
  func scale(of value: TypedExpression) -> Int? {
    value.kind == .double ? declaredType(of: value)?.scale : value.scale
  }

  /// The type of a double that is computed from these numbers.
  func doubleType(from values: [TypedExpression], adding digits: Int = 0) -> MySQLType? {
    let scales = values.map(scale)
    if scales.contains(nil), zip(values, scales).allSatisfy({ $1 != nil || $0.kind == .decimal }) {
      analyzer.dependencies.needsUnknownScale = true
    }
    return .double(scales: scales, adding: digits)
  }

  func isUnsigned(_ value: TypedExpression) -> Bool {
    value.type == .unsignedInteger || value.type == .unsignedBigint
      || value.kind == .integer && declaredType(of: value)?.computed != nil
  }

  func isBit(_ value: TypedExpression) -> Bool { value.kind == .integer && declaredType(of: value)?.name == .bit }

  // MARK: Conversions that depend on the declared type

  /// An ENUM or SET as the number by which it sorts and computes.
  func labelNumber(_ value: TypedExpression) throws(SQLError) -> TypedExpression? {
    guard value.kind == .text, let type = declaredType(of: value), !type.labels.isEmpty else { return nil }
    return try apply("_label_number", [value, .text(type.encoded)], .int8)
  }

  /// A number with the leading zeros and the scale that results show; nil if it has neither.
  func formatted(_ value: TypedExpression) throws(SQLError) -> TypedExpression? {
    guard value.kind.isNumber, let type = declaredType(of: value) else { return nil }
    var text: TypedExpression?
    if value.kind == .double, let scale = type.scale, hasExactFunctions {
      text = try apply("_fixed", [value, .integer(scale)], .text)
    }
    guard let width = type.filledWidth else { return text }
    let digits = try converted(text ?? retyped(value, value.type), to: .text)
    let zeros = TypedExpression.text(String(repeating: "0", count: width))
    return call("zerofill", [digits, zeros], .text, .inline("(substr($2, length($1) + 1) || $1)"))
  }

  /// A value for a column or parameter, before it is made to fit.
  func copied(_ value: TypedExpression, to target: MySQLType) throws(SQLError) -> TypedExpression {
    guard value.literal == nil, let type = assignedType(of: value)?.intermediateType(for: target) else { return value }
    return try converted(value, to: type)
  }

  /// A BIT as a string.
  func bitBytes(_ value: TypedExpression) throws(SQLError) -> TypedExpression {
    let digits = ((declaredType(of: value)?.length ?? 1) + 7) / 8 * 2
    return try mysqlFunction(
      "unhex", [mysqlFunction("lpad", [mysqlFunction("_hex", [value]), .integer(digits), .text("0")])])
  }

  /// In WHERE, ON and HAVING, IS NULL also finds the zero date of a NOT NULL column, unless it stands within NOT or a call.
  func findingZeroDates(_ condition: TypedExpression) throws(SQLError) -> TypedExpression {
    switch condition {
    case .and(let parts): return .and(try parts.map(findingZeroDates))
    case .or(let parts): return .or(try parts.map(findingZeroDates))
    case .isNull(let value, false) where [.date, .timestamp].contains(value.type.base) && isDeclaredNotNull(value):
      let zero = StoredValue.integer(value.kind == .date ? CivilCalendar.dateNegativeInfinity : .min)
      return .or([condition, try mysqlOperator("=", value, .constant(zero, value.type))])
    case .isNull(.column(let relation, let index, _), false) where analyzer.mysqlSettings.isAutoNull:
      guard analyzer.rangeTable.entries.count == 1, case .table(let table) = analyzer.rangeTable[relation].source,
        table.columns.dropFirst(index).first?.sequenceID != nil
      else { return condition }
      throw SQLError(
        .featureNotSupported, "sql_auto_is_null is not supported. Compare the column with LAST_INSERT_ID()")
    default: return condition
    }
  }

  private func isDeclaredNotNull(_ value: TypedExpression) -> Bool {
    guard case .column(let relation, let index, _) = value else { return false }
    guard let query = analyzer.query(ofRelation: relation) else {
      return declaredType(of: value) != nil && analyzer.rangeTable[relation].columns[index].isNotNull
    }
    return index < query.columns.count && query.values(ofColumn: index).allSatisfy(isDeclaredNotNull)
  }
}

extension Analyzer {
  /// A declared type with the collation that stands for its own at the feature level.
  func available(_ type: SQLType) -> SQLType {
    guard let order = type.collation else { return type }
    return type.with(collation: available(order))
  }

  func available(_ order: TextCollation) -> TextCollation {
    hasRevisedColumns
      ? order : !hasMySQLOrders && order.isFoldedWithCase ? .binary : planner.image.available(order.former)
  }

  /// The query of a view, a subquery in FROM, or an entry of WITH that is not recursive.
  package func query(ofRelation id: Int) -> Query? {
    switch rangeTable[id].source {
    case .subquery(let query): query
    case .commonTable(let table): commonTable(table)?.query
    default: nil
    }
  }
}

extension Query {
  /// The expressions that supply a column.
  package func values(ofColumn index: Int) -> [TypedExpression] {
    switch body {
    case .select(let select): [select.targets[index]]
    case .values(let rows): rows.map { $0[index] }
    case .setOperation(_, _, let left, let right): left.values(ofColumn: index) + right.values(ofColumn: index)
    }
  }
}

extension RoutineVariables {
  fileprivate func declaredType(ofParameter number: Int, _ image: Image) -> MySQLType? {
    guard let (slot, field) = places.dropFirst(number - 1).first else { return nil }
    guard let field else { return slot < declaredTypes.count ? declaredTypes[slot] : nil }
    if let types = fieldTypes[slot] { return types[field] }
    return rowTable.flatMap { image.tables[$0] }.flatMap { MySQLTable($0, image).declared(field) }
  }
}

extension MySQLType {
  static let unsigned = MySQLType(.bigint, isUnsigned: true)

  /// A double with the largest of these scales; nil unless all are fixed.
  static func double(scales: [Int?], adding digits: Int = 0, isSingle: Bool = false) -> MySQLType? {
    guard !scales.contains(nil), let scale = scales.compactMap({ $0 }).max(), scale + digits <= 30 else { return nil }
    return MySQLType(isSingle ? .float : .double, scale: scale + digits)
  }

  /// What remains when a function passes a value on: an integer's lack of a sign, and a double's scale.
  var computed: MySQLType? {
    switch name {
    case .float, .double: scale.map { MySQLType(name, scale: $0) }
    case .year: self
    case .bit: .unsigned
    default: isUnsigned && range != nil ? MySQLType(name, isUnsigned: true) : nil
    }
  }
}
