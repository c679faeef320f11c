import Metadata
import MySQLParser
import MySQLValues
import SQLTree
import SQLTypes

/// MySQL's expressions that depend on more than the values of their arguments: windows, DEFAULT() and subqueries as rows.
struct QueryForms: AnalyzerPart {
  let analyzer: Analyzer
  let scope: Scope

  /// nil for another function.
  func call(_ call: FunctionCall) throws(SQLError) -> TypedExpression? {
    let (name, a) = (call.name[0], call.arguments)
    guard let over = call.over else {
      switch (name, a.count) {
      case (_, 0): return try sessionValue(name)
      case ("default", 1): return try defaultValue(of: a[0])
      case ("last_value", 1...):
        // Each test is true, but SQLite has to compute its value.
        let tests = a.dropLast().map {
          Expression.binary(["<"], left: .call("isnull", $0), right: .integer(2), location: -1)
        }
        let branch = CaseBranch(condition: .and(tests, location: -1), result: a[a.count - 1])
        return try expressions.analyze(
          tests.isEmpty ? a[0] : .caseWhen(operand: nil, branches: [branch], otherwise: nil, location: -1), scope)
      default: return nil
      }
    }
    switch (name, a.count) {
    case ("median", 1):
      return try percentile("percentile_cont", .string("0.5"), of: SortItem(expression: a[0]), over)
    case ("percentile_cont", 1), ("percentile_disc", 1):
      guard call.isWithinGroup, call.orderBy.count == 1 else { return nil }
      return try percentile(name, a[0], of: call.orderBy[0], over)
    default: return nil
    }
  }

  /// USER() and the like in a view or a default; nil for other functions. Elsewhere, the parser has put in their values.
  private func sessionValue(_ name: String) throws(SQLError) -> TypedExpression? {
    guard analyzer.context.viewCollation != 0, analyzer.follows(StoredGeneration.mysqlViews) else { return nil }
    let parts: [TypedExpression]
    switch name {
    case "connection_id": return try typing.builtIn("pg_backend_pid")
    case "version": parts = [.text(mysqlServerVersion)]
    case "current_user":
      let owner = analyzer.context.viewOwner ?? analyzer.context.outerViewOwner
      let definer = analyzer.context.expressionLevel == nil ? owner.flatMap { planner.image.roles[$0] } : nil
      if let definer { analyzer.dependencies.registered[definer.id] = definer.name }
      let user = if let definer { TypedExpression.text(definer.name) } else { try typing.builtIn(name) }
      parts = [user, .text("@%")]
    case "user", "session_user", "system_user":
      let host = try typing.builtIn("host", typing.builtIn("inet_client_addr"))
      parts = [try typing.builtIn("session_user"), .text("@"), .coalesce([host, .text("%")], .text)]
    default: return nil
    }
    return try typing.mysqlFunction("concat", parts)
  }

  private func defaultValue(of argument: Expression) throws(SQLError) -> TypedExpression {
    // A stored expression would change with the default.
    guard analyzer.context.expressionLevel == nil, case .column = argument,
      case let value = try expressions.analyze(argument, scope),
      let source = SelectedColumn(value, analyzer)
    else { throw unsupported("DEFAULT() in a table's definition, or of anything but a table's column,") }
    let (column, seen) = (source.table.columns[source.index], MySQLTable(source.table, planner.image))
    var result = TypedExpression.constant(.null, column.type)
    if seen.autoIncrement?.column == source.index {
      result = .constant(.integer(0), column.type)
    } else if let own = try RowDefaults(source.table, analyzer).value(of: source.index, beside: value) {
      result = own
    } else if !column.isGenerated {
      result = try analyzer.writes.defaultValue(column)
    }
    if column.isNotNull {
      guard !result.isNullLiteral else { throw SQLError(noDefaultFor: column.name) }
      // As in MariaDB, for the missing row of an outer join.
      result = typing.unless(.isNull(value, isNegated: false), result)
    }
    return typing.declaring(typing.retyped(result, value.type), as: seen.declared(source.index))
  }

  /// PostgreSQL's ordered-set aggregate, over each whole partition.
  private func percentile(_ name: String, _ fraction: Expression, of key: SortItem, _ over: WindowDefinition)
    throws(SQLError) -> TypedExpression
  {
    var count = FunctionCall(name: ["count"], arguments: [key.expression])
    count.over = over
    guard case .window(var window) = try expressions.function(count, scope), window.orderBy.isEmpty, window.frame == nil
    else { throw failure(.syntaxError, "the window of a percentile can have only PARTITION BY") }
    let share = try typing.converted(expressions.analyze(fraction, scope), to: .float8)
    guard share.relations.isEmpty else {
      throw SQLError(mysql: 4102, "Argument to the \(name) function is not a constant")
    }
    var value = try typing.resolveUnknown(window.arguments[0])
    let isContinuous = name == "percentile_cont"
    guard value.kind.isNumber || !isContinuous else {
      throw SQLError(mysql: 4101, "Numeric datatype is required for \(name) function")
    }
    guard try typing.labelNumber(value) == nil else { throw unsupported("a percentile of an ENUM or SET") }
    if isContinuous { value = try typing.converted(typing.retyped(value, value.type), to: .float8) }
    window.arguments = [share, .constant(.boolean(key.isDescending), .bool), value]
    if let collation = expressions.aggregateCollation(of: value) { window.arguments.append(.text(collation)) }
    window.type = value.type
    window.signature = FunctionSignature(
      kind: .aggregate, name: name, argumentTypes: window.arguments.map(\.type), resultType: value.type,
      isStrict: false,
      implementation: .sqliteTyped("pg_\(name)"))
    return typing.declaring(
      .window(window), as: isContinuous ? MySQLType(.double, scale: 10) : typing.declaredType(of: value)?.computed)
  }

  /// A number becomes a text in the connection's character set, so COLLATE must name one of its collations.
  func checkCollation(_ name: QualifiedName, of cast: FunctionCall) throws(SQLError) {
    let isStored =
      planner.readsStoredText || analyzer.context.depth > 0 || analyzer.context.expressionLevel != nil
      || analyzer.routine.variables != nil
    guard !isStored, mysql?.contains(.latin1Client) == false, case .constant(.integer, _)? = cast.arguments.first,
      let collation = cast.castType?.collation ?? (try? MySQLCollation.named(name[0])),
      collation.characterSet == "latin1"
    else { return }
    throw SQLError(mysql: 1253, "COLLATION '\(collation.name)' is not valid for CHARACTER SET 'utf8mb4'")
  }

  /// GROUP BY also sorts. Grouping itself does that, except for an ENUM or SET, which sorts by its number.
  func orderOfGroups(_ select: Select) throws(SQLError) -> [SortKey] {
    let keys = try select.groupBy.map { key throws(SQLError) in try typing.labelNumber(key) ?? key }
    guard keys != select.groupBy, select.distinct == .no, !scope.hasOuterItems else { return [] }
    return keys.map { SortKey(expression: $0, isDescending: false, nullsFirst: true) }
  }

  /// An operand of a comparison. In MySQL's dialect, a subquery with several columns is a row.
  func operand(_ value: Expression, beside other: Expression) throws(SQLError) -> TypedExpression {
    guard mysql != nil, case .subquery(let subquery) = value, subquery.kind == .scalar, other.isRow != false,
      value.isRow ?? other.isRow ?? false
    else { return try expressions.analyze(value, scope) }
    return .row(try expressions.fields(ofOnlyRow: subquery, scope))
  }
}

extension FunctionCall {
  /// nil unless it is MySQL's cast.
  var castType: MySQLType? {
    guard name == ["_cast"], case .constant(.string(let encoded), _)? = arguments.last else { return nil }
    return MySQLType(encoded: encoded)
  }
}

extension TypedExpression {
  /// MariaDB replaces `(SELECT value)` by the value unless that is a column, and so ignores LIMIT and OFFSET.
  var withoutIgnoredLimit: TypedExpression {
    guard case .subquery(var subquery) = self, subquery.kind == .scalar, case .select(let select) = subquery.query.body,
      select.from.isEmpty, select.condition == nil, select.having == nil, !select.hasAggregates, !select.hasWindows
    else { return self }
    if case .column = select.targets[0] { return self }
    (subquery.query.limit, subquery.query.offset) = (nil, nil)
    return .subquery(subquery)
  }

  /// For `@v := value` in the select list: the value. A sort by it must not assign the variable ahead of the other columns.
  func assignedValue(in targets: [TypedExpression]) -> TypedExpression? {
    guard case .call(let call) = withAssignedDigits ?? self, call.signature.name == "_assign", !call.isRoutine,
      targets.contains(self), !call.arguments[2].isVolatile
    else { return nil }
    return call.arguments[2]
  }
}

extension Expression {
  /// Whether it has several columns; nil for `SELECT *`.
  fileprivate var isRow: Bool? {
    switch self {
    case .row: true
    case .subquery(let subquery): subquery.query.hasSeveralColumns
    default: false
    }
  }
}

extension SelectStatement {
  fileprivate var hasSeveralColumns: Bool? {
    switch body {
    case .select(let core):
      if core.targets.count == 1, case .column(_, true, _) = core.targets[0].expression {
        nil
      } else {
        core.targets.count > 1
      }
    case .values(let rows): rows.first.map { $0.count > 1 }
    case .setOperation(_, _, let left, _): left.hasSeveralColumns
    }
  }
}
