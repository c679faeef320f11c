import Metadata
import MySQLValues
import SQLTree
import SQLTypes

// Values for columns, where the statement or the column is of MySQL's dialect.
extension WriteAnalyzer {
  /// A value for a column of a table, in either dialect.
  package func assigned(_ value: TypedExpression, to index: Int, of table: TableDefinition, at location: SourceLocation)
    throws(SQLError) -> TypedExpression
  {
    let column = table.columns[index]
    guard let mode = mysql else {
      let coerced = try typing.coerceForAssignment(value, to: column.type, column: column.name, at: location)
      // Internal statements copy stored values, as ADD PARTITION and ON UPDATE CASCADE do.
      return try planner.session.ignoresPolicies
        ? copied(coerced, index, table, nil) : withinDeclared(coerced, index, table)
    }
    let seen = MySQLTable(table, planner.image)
    let value = ExpressionConditions(analyzer: analyzer).stored(value)
    guard column.isNotNull, column.sequenceID == nil else { return try fitted(value, to: index, of: seen, mode) }
    return try fitted(value, toNotNull: index, of: seen, mode)
  }

  /// A value for a column, by the rules of MySQL's dialect.
  func fitted(
    _ value: TypedExpression, to index: Int, of seen: MySQLTable, _ mode: MySQLMode,
    replacing: ColumnFit.Replacement = .nothing
  ) throws(SQLError) -> TypedExpression {
    let column = seen.table.columns[index]
    let stored = column.type.withoutDomain
    if case .column(let relation, index, _) = value, case .excluded = analyzer.rangeTable[relation].source {
      return value
    }
    let declared = declared(index, of: seen)
    if case .column(let relation, let place, _) = value, let declared, declared == typing.declaredType(of: value),
      value.type == stored
    {
      // A row keeps its zero date, but no copy is made of it.
      guard mode.contains([.strict, .noZeroDate]), [.date, .moment].contains(value.kind) else { return value }
      if analyzer.clause == .updateSource, place == index,
        case .table(let source) = analyzer.rangeTable[relation].source, source.id == seen.table.id
      {
        return value
      }
    }
    let type = declared ?? seen.type(index)
    let hasTwin =
      declared != nil || MySQLValue.Kind(stored) != .other && ![.bool, .numeric, .name].contains(stored)
    let fitting =
      try hasTwin
      ? typing.fitted(typing.copied(value, to: type), type, stored, column: column.name, mode, replacing: replacing)
      : typing.converted(value, to: stored)
    return try typing.coerce(fitting, to: column.type, .assignment)
  }

  func declared(_ index: Int, of seen: MySQLTable) -> MySQLType? {
    guard analyzer.clause == .values else { return seen.declared(index) }
    let types = analyzer.written.declaredTypes[seen.table.id] ?? seen.table.columns.indices.map(seen.declared)
    analyzer.written.declaredTypes[seen.table.id] = types
    return types[index]
  }

  /// A value of a finished row: from LOAD DATA or a rowwise write, or without a mode from COPY or an internal statement.
  package func copied(_ value: TypedExpression, _ index: Int, _ table: TableDefinition, _ mode: MySQLMode?)
    throws(SQLError)
    -> TypedExpression
  {
    let checked = try withinDeclared(value, index, table, mode?.contains(.strict) == false ? [] : .strict)
    guard mode == nil || analyzer.written.hasFittedRows,
      MySQLTable(table, planner.image).declared(index)?.name == .enumeration
    else { return checked }
    // Outside strict mode, an ENUM stores an invalid value as the empty label. COPY must read what it writes.
    let sql = "(CASE WHEN length(CAST($1 AS BLOB)) = 0 THEN '' ELSE $2 END)"
    return typing.call("within", [value, checked], checked.type, .inline(sql))
  }

  /// PostgreSQL's dialect keeps to the limits of UNSIGNED, ENUM and the like too.
  private func withinDeclared(
    _ value: TypedExpression, _ index: Int, _ table: TableDefinition, _ mode: MySQLMode = .strict
  ) throws(SQLError) -> TypedExpression {
    let column = table.columns[index]
    guard let declared = MySQLTable(table, planner.image).declared(index),
      !declared.contains(MySQLType(showing: column.type == .unsignedBigint ? .int8 : column.type))
    else { return value }
    return try typing.fitted(value, declared, column.type, column: column.name, mode)
  }

  package func implicitDefault(_ index: Int, _ seen: MySQLTable) -> TypedExpression {
    let type = seen.table.columns[index].type
    return .constant(
      MySQLValue.Kind(type) == .other && seen.declared(index) == nil
        ? .null : ColumnFit(seen.type(index), column: "", isStrict: false).implicitDefault, type)
  }

  /// The default of a table's column, in either dialect.
  package func defaultValue(_ index: Int, of table: TableDefinition) throws(SQLError) -> TypedExpression {
    let column = table.columns[index]
    guard let mode = mysql else { return try defaultValue(column) }
    let seen = MySQLTable(table, planner.image)
    // The session fills it: see `InsertPlan.AutoIncrement`.
    if seen.autoIncrement?.column == index { return .constant(.null, column.type) }
    let value = try defaultValue(column)
    guard value.isNullLiteral, column.isNotNull, !column.isGenerated else { return value }
    let isEnumeration = seen.declared(index)?.name == .enumeration
    // A trigger may still fill it.
    if mode.contains(.strict), !(isEnumeration && hasBeforeTrigger(.insert, table)),
      planner.image.triggers(of: table.id).contains(where: {
        $0.trigger?.kind.contains([.before, .insert, .row]) == true
      })
    {
      return value
    }
    if !isEnumeration {
      let missing = SQLError(noDefaultFor: column.name)
      guard !mode.contains(.strict) else { throw missing }
      if !analyzer.warnings.contains(missing) { analyzer.warnings.append(missing) }
    }
    return implicitDefault(index, seen)
  }

  /// SET in MySQL's dialect: each value sees those assigned before it, except with SIMULTANEOUS_ASSIGNMENT.
  func mysqlAssignments(_ items: [Assignment], _ table: TableDefinition, _ scope: Scope) throws(SQLError) -> [Int:
    TypedExpression]
  {
    var values: [Int: TypedExpression] = [:]
    guard case .column(let relation, _, _)? = scope.items.first?.columns.first?.expression else { return values }
    for item in items {
      let index = try targetColumn(item.targets[0], table)
      let value = try assignedValue(item.value, index, table, scope, at: -1)
      if mysql?.contains(.simultaneousAssignment) != true {
        values[index] = value.replacingColumns(of: relation, values)
      } else if values.updateValue(value, forKey: index) != nil {
        throw SQLError(
          mysql: 4140, "Column '\(table.columns[index].name)' cannot be changed more than once in one statement")
      }
    }
    let written = items.lazy.compactMap { try? targetColumn($0.targets[0], table) }
    if !VariableOrder(analyzer: analyzer).columns(written, value: { values[$0] }).isEmpty {
      analyzer.steps.areNeeded = true
    }
    return values
  }

  /// ON UPDATE CURRENT_TIMESTAMP, in either dialect: for rows of which something else changes. As in MySQL, neither
  /// ALTER TABLE nor the action of a foreign key counts.
  func addUpdateTimes(to values: inout [Int: TypedExpression], _ table: TableDefinition, _ scope: Scope)
    throws(SQLError)
  {
    guard !planner.session.ignoresPolicies else { return }
    let seen = MySQLTable(table, planner.image)
    let following = table.columns.indices.filter {
      values[$0] == nil && MySQLValue.Kind(table.columns[$0].type) == .moment
        && seen.declared($0)?.followsUpdates == true
    }
    guard !following.isEmpty, case .column(let relation, _, _)? = scope.items.first?.columns.first?.expression else {
      return
    }
    let changes = values.sorted { $0.key < $1.key }.map { index, value in
      value.hasVolatileResult
        ? .constant(.boolean(true), .bool)
        : typing.call(
          "differs", [value, column(index, of: relation)], .bool, .inline("(($1 COLLATE BINARY) IS NOT $2)"))
    }
    analyzer.written.updateTimes[table.id] = []
    for index in following {
      let now = try typing.converted(typing.builtIn("statement_timestamp"), to: table.columns[index].type)
      analyzer.written.updateTimes[table.id]?.append((index, now))
      values[index] = .caseWhen(
        [.init(condition: .or(changes), result: now)], otherwise: column(index, of: relation), now.type)
    }
  }

  /// A call of a `MySQLFunction` on values and parameters, which needs no SQLite.
  package func directCall(_ value: TypedExpression) -> PlanParameter? {
    guard case .call(let call) = value.unwrapped, [.mysqlCall, .mysqlBrief].contains(call.signature.implementation),
      let name = call.arguments.first?.literal?.textValue
    else { return nil }
    let arguments = call.arguments.dropFirst().compactMap { $0.planParameter ?? directCall($0) }
    return arguments.count == call.arguments.count - 1 ? .mysqlCall(name, arguments) : nil
  }
}

extension WriteAnalyzer {
  /// MySQL's UPDATE counts only the rows that it changes, unless the client has asked for those that it finds.
  package var updateCounting: RowCounting? {
    mysql?.contains(.foundRows) == false ? RowCounting(changed: 1, unchanged: 0) : nil
  }
}

extension InsertStatement {
  /// MySQL counts a row twice that an upsert changes.
  package var counting: RowCounting? {
    mysql.map { RowCounting(changed: 2, unchanged: replaces || $0.contains(.foundRows) ? 1 : 0) }
  }
}
