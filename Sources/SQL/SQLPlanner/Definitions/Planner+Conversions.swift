import Metadata
import SQLTree
import SQLTypes

/// How ALTER COLUMN TYPE computes a column's new values from the former rows.
package struct ValueConversion: Sendable {
  /// The new value in PostgreSQL's SQL, for queries that try it.
  package var expression: String
  /// See `ColumnConversion`; nil: what is stored stays as it is.
  package var storageExpression: String?
  /// Whether every constraint that held before certainly still holds.
  package var keepsConstraints: Bool
  /// Whether values that differ certainly still differ.
  package var keepsValuesDistinct: Bool
}

extension Planner {
  /// Plans a change of a column's type.
  ///
  /// - Parameters:
  ///   - using: USING; nil: the value is cast as in an assignment.
  ///   - column: its position from 1.
  ///   - table: with the types that its columns had before the statement.
  package func conversion(
    _ using: Expression?, of column: Int, in table: TableDefinition, to type: SQLType, by session: RecordedSession,
    text: String
  ) throws(SQLError) -> ValueConversion {
    let old = table.columns[column - 1]
    let analyzer = Analyzer(planner: self, text: using == nil ? nil : text)
    analyzer.clause = .check
    let scope = Scope(parent: nil)
    let id = analyzer.writes.addWritten(table, alias: nil, scope)
    let expression = using ?? .column([old.name], isStar: false, location: -1)
    let typed = try analyzer.expressions.analyze(expression, scope)
    guard analyzer.parameterTypes.isEmpty else {
      throw analyzer.failure(.undefinedParameter, "there is no parameter $1")
    }
    guard analyzer.typing.canCoerce(typed.type, type, .assignment) else {
      let subject = using == nil ? "column \"\(old.name)\"" : "result of USING clause for column \"\(old.name)\""
      throw analyzer.failure(
        .datatypeMismatch, "\(subject) cannot be cast automatically to type \(type.displayName)",
        hint: using == nil
          ? "You might need to specify \"USING \(quoteIdentifier(old.name))::\(type.displayName)\"."
          : "You might need to add an explicit cast.")
    }
    let source = expression.withoutCast(to: type, analyzer)
    let isCast = (try? analyzer.expressions.analyze(source, scope)) == analyzer.writes.column(column - 1, of: id)
    var conversion = ValueConversion(
      expression: assignment(of: try ExpressionText.text(expression), to: type), keepsConstraints: false,
      keepsValuesDistinct: isCast && old.type.staysDistinct(as: type))
    if isCast, old.type.isKept(as: type) {
      conversion.keepsConstraints = old.type.collation == type.collation
      conversion.keepsValuesDistinct = true
      return conversion
    }
    var value = try analyzer.typing.coerce(typed, to: type, .assignment, at: -1)
    try analyzer.refuseUseOfNames(in: value)
    let stored = StoredAssignment(analyzer: analyzer)
    if value.contains(stored.readsNames) {
      conversion.expression = assignment(of: try ExpressionText.text(expression), to: type, readsNames: true)
      value = stored.refusingNames(in: value)
    }
    guard !value.needsComputeNode, !value.isVolatile else {
      throw analyzer.unsupported("a volatile function, or one of the catalog, in ALTER COLUMN TYPE")
    }
    // Columns under names that no later change of the table takes from them.
    var definition = table
    for place in definition.columns.indices {
      definition.columns[place].name = ColumnConversion.columnName(table.attributeNumber(ofColumn: place + 1))
    }
    let other = Analyzer(planner: self, text: nil)
    let added = other.addTable(definition, name: table.name)
    var columns = RangeTable()
    guard columns.add(other.rangeTable[added]) == id, value.relations.isSubset(of: [id]) else {
      throw analyzer.unsupported("a subquery in ALTER COLUMN TYPE")
    }
    let storage = try storageText(of: value, columns, id, by: session)
    let unchanged = try storageText(of: analyzer.writes.column(column - 1, of: id), columns, id, by: session)
    if storage != unchanged || !old.type.isStored(as: type) { conversion.storageExpression = storage }
    return conversion
  }

  /// A check or an index's expression with the types of its constants and its implicit casts written out. So it keeps
  /// its meaning when a column gets another type, or is refused, as in PostgreSQL.
  package func withExplicitTypes(_ text: String, over table: TableDefinition) -> String {
    guard !StoredExpression(text, parse: parse).isMySQL else { return text }
    var standard = self
    for name in ["datestyle", "intervalstyle", "extra_float_digits"] { standard.session.settings[name] = nil }
    var reader = DefinitionReader(names: standard.names, parse: standard.parse)
    // A column that is no longer `citext` makes functions such as `replace` heed the case.
    reader.purpose = .display
    return reader.condition(text, of: table, isPretty: false)?.text ?? text
  }

  /// SQL for an expression that is converted as in an assignment. Unlike a cast, that refuses texts that are too long.
  package func assignment(of expression: String, to type: SQLType, readsNames: Bool = false) -> String {
    let name = StoredAssignment.function.joined(separator: ".")
    return
      "\(name)(\(expression), \(type.oid), \(type.modifier), \(type.collation?.oid ?? 0)\(readsNames ? ", true" : ""))"
  }

  /// A check for tablets that holds for a former row if it can be converted, and the result fits the new definition.
  ///
  /// - Parameter values: the `ValueConversion.expression` of columns, by name.
  package func conversionCheck(
    from old: TableDefinition, to new: TableDefinition, values: [String: String], by session: RecordedSession
  ) throws(SQLError) -> String {
    // With a text, the values are resolved as the client's own.
    let (analyzer, former, converted) = (Analyzer(planner: self, text: ""), Scope(parent: nil), Scope(parent: nil))
    analyzer.clause = .check
    let id = analyzer.writes.addWritten(old, alias: nil, former)
    var tests: [TypedExpression] = []
    var columns: [Scope.Column] = []
    for column in new.columns where old.columnNumber(column.name) != nil || values[column.name] != nil {
      let value = try analyzer.expressions.analyze(
        analyzer.parseExpression(values[column.name] ?? quoteIdentifier(column.name)), former)
      columns.append(Scope.Column(name: column.name, expression: value))
      guard values[column.name] != nil else { continue }
      let test = column.isNotNull ? "(pg_num_nulls($1) = 0)" : "(pg_num_nulls($1) >= 0)"
      tests.append(analyzer.typing.call(TypeResolver.rowFunction, [value], .bool, .inline(test)))
    }
    converted.items = [Scope.Item(name: new.name, columns: columns, visibleColumns: columns)]
    for check in new.checks {
      let test = try analyzer.analyze(stored: analyzer.parseExpression(check.expression), converted)
      tests.append(try analyzer.typing.coerceToBoolean(test, clause: "CHECK", at: -1))
    }
    return try storageText(of: .and(tests), analyzer.rangeTable, id, by: session)
  }

  /// An expression in the tablets' SQL that gives the same value on every replica, whenever it runs.
  private func storageText(
    of value: TypedExpression, _ columns: RangeTable, _ id: Int, by session: RecordedSession
  ) throws(SQLError) -> String {
    var writer = SQLWriter(rangeTable: columns, place: .storage, tables: [id: .bare])
    writer.inlinesConstants = true
    let storage = try writer.expression(value).plain
    guard writer.parameters.isEmpty else {
      throw SQLError(.featureNotSupported, "a function of the session in ALTER COLUMN TYPE is not supported")
    }
    // Immutable functions need the session too: `extra_float_digits` and `bytea_output` change their texts.
    guard image.featureLevel < FeatureLevel.conversionSessions else {
      return "pg_leave_session(pg_enter_session(\(SQLLiteral.text(.text(session.text)))), \(storage))"
    }
    let readsSession = value.contains { if case .call(let call) = $0 { call.arguments.isEmpty } else { false } }
    let isStandard = session.formats == ValueFormats() && (session.timeZone == "UTC" || value.isImmutable)
    guard isStandard, value.isImmutable || !readsSession else {
      throw SQLError(
        .featureNotSupported,
        "a conversion that depends on the session needs feature level \(FeatureLevel.conversionSessions)",
        hint: "Once all nodes run this version: kunlog cluster upgrade")
    }
    return storage
  }
}

extension Expression {
  /// The value with the type's modifier and collation.
  package func assigned(to type: SQLType) -> Expression {
    guard type.modifier >= 0 || type.collation != nil else { return self }
    let numbers = [Int64(type.oid), Int64(type.modifier), Int64(type.collation?.oid ?? 0)]
    let arguments = [self] + numbers.map { Expression.constant(.integer($0), location: -1) }
    return .function(FunctionCall(name: StoredAssignment.function, arguments: arguments))
  }

  /// `USING a::text` for a change to `text` is `a`.
  fileprivate func withoutCast(to type: SQLType, _ analyzer: Analyzer) -> Expression {
    guard case .cast(let value, let name, _) = self, (try? analyzer.typing.type(name)) == type else { return self }
    return value
  }
}

extension SQLType {
  /// Whether each value of the type is one of the other, in the same bytes.
  fileprivate func isKept(as other: SQLType) -> Bool {
    guard folding == other.folding else { return false }
    if self == other { return true }
    if self == .unsignedBigint { return false }
    let integers = [SQLType.int2.oid, SQLType.int4.oid, SQLType.int8.oid]
    if let old = integers.firstIndex(of: oid), let new = integers.firstIndex(of: other.oid) { return old <= new }
    let texts = [SQLType.text.oid, SQLType.varchar.oid]
    guard texts.contains(oid) && texts.contains(other.oid) || oid == SQLType.numeric.oid && other.oid == oid else {
      return false
    }
    // A limit that grows, or goes.
    return other.modifier < 0 || oid == SQLType.varchar.oid && modifier >= 0 && modifier <= other.modifier
  }

  /// Whether tablets keep the same bytes, in the same order, for values of both types.
  fileprivate func isStored(as other: SQLType) -> Bool {
    sqliteColumnType == other.sqliteColumnType && sqliteCollation == other.sqliteCollation
      && sqliteKeyFunction == other.sqliteKeyFunction
  }

  /// Whether a cast to the other type certainly gives different values for different ones.
  fileprivate func staysDistinct(as other: SQLType) -> Bool {
    let integers = [SQLType.int2.oid, SQLType.int4.oid, SQLType.int8.oid]
    if other.modifier < 0, [SQLType.text.oid, SQLType.varchar.oid].contains(other.oid), !other.isFolded {
      return
        (integers
        + [SQLType.numeric, .uuid, .mysqlUUID, .date, .timestamp, .text, .varchar, .citext, .asciiCitext].map(\.oid))
        .contains(oid)
    }
    if integers.contains(oid) {
      return integers.contains(other.oid) || other.oid == SQLType.numeric.oid && other.numericPrecision?.scale ?? 0 >= 0
    }
    return oid == SQLType.date.oid && other.oid == SQLType.timestamp.oid
  }
}
