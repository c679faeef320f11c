import MySQLValues
import SQLTree
import SQLTypes

// Queries: WITH, VALUES, LIMIT; SELECT itself is in Analyzer+Select.swift.
extension Analyzer {
  /// Resolves a query. Literals of unknown type become text unless `keepsUnknown`, if the caller resolves them.
  package func analyzeQuery(
    _ statement: SelectStatement, parent: Scope, keepsUnknown: Bool = false
  ) throws(SQLError) -> Query {
    let outer = (clause, mysql, level, context.viewCollation, checks.reach)
    defer { (clause, mysql, level, context.viewCollation, checks.reach) = outer }
    context.viewCollation = statement.viewCollation ?? context.viewCollation
    (mysql, parent.subqueryClause) = (statement.mysql, clause)
    ExpressionConditions(analyzer: self).begin(statement)
    level = QueryLevel()
    let scope = Scope(parent: parent)
    var tables: [CommonTableQuery] = []
    if let with = statement.with { tables = try commonTables(with, scope) }
    var query: Query
    // LIMIT and OFFSET see the columns of a SELECT, in order to refuse them.
    var countScope = scope
    switch statement.body {
    case .select(let core):
      countScope = Scope(parent: scope)
      query = try select(core, statement, countScope, outer: scope, keepsUnknown: keepsUnknown)
    case .values(let rows): query = try values(rows, statement, scope, keepsUnknown: keepsUnknown)
    case .setOperation: query = try SetOperations(analyzer: self).query(statement, scope)
    }
    query.commonTables = CheckedRows(analyzer: self).placed(tables)
    if mysql?.contains(.assigns) == true { query = typing.unrounded(query) }
    if let locks = try LockingClauses(analyzer: self).tabletLocks(statement.locking, query) {
      subqueryLocks.append(locks)
    }
    passBarriers(query)
    query.limit = try rowCount(statement.limit, .limit, countScope)
    query.offset = try rowCount(statement.offset, .offset, countScope)
    guard statement.isWithTies else { return query }
    let (looksAhead, bound) = (mysql == nil, TieBound(analyzer: self).limit(of: query))
    return try rangeTable.run(WithTies.self) { [catalog] (pass) throws(SQLError) in
      try pass.ranked(query, catalog, looksAhead: looksAhead, bound: bound)
    }
  }

  package func rowCount(
    _ expression: Expression?, _ kind: ClauseKind, _ scope: Scope
  ) throws(SQLError) -> TypedExpression? {
    guard let expression else { return nil }
    clause = kind
    var typed = try expressions.analyze(expression, scope)
    // MySQL's parameter can be a string, or larger than a bigint.
    if mysql != nil, let value = typed.unwrapped.literal, value.textValue != nil {
      typed = .integer(Int(max(-1, min(0x1p61, MySQLValue(value, typed.type).double().rounded()))))
    }
    let place = location(expression)
    let own = Set(scope.items.flatMap { $0.columns.flatMap { $0.expression.relations } })
    guard typed.relations.isDisjoint(with: own) || typed.hasSubquery else {
      throw failure(
        .invalidColumnReference, "argument of \(kind.name) must not contain variables", at: place)
    }
    guard typing.canCoerce(typed.type, .int8, .assignment) else {
      throw failure(
        .datatypeMismatch, "argument of \(kind.name) must be type bigint, not type \(typed.type.displayName)",
        at: place)
    }
    let count = try typing.coerce(typed, to: .int8, .assignment, at: place)
    if case .constant(.null, _) = count { return nil }
    if case .constant(.integer(let number), _) = count, number < 0 {
      throw failure(
        kind == .limit ? .invalidRowCountInLimitClause : .invalidRowCountInResultOffsetClause,
        "\(kind.name) must not be negative")
    }
    return count
  }

  // MARK: - WITH

  package func commonTables(_ with: WithClause, _ scope: Scope) throws(SQLError) -> [CommonTableQuery] {
    var all: [CommonTableQuery] = []
    for table in with.ordered {
      if all.contains(where: { $0.name == table.name }) {
        throw failure(
          .duplicateAlias, "WITH query name \"\(table.name)\" specified more than once", at: table.location)
      }
      guard case .select(let select) = table.statement else {
        throw unsupported("a statement that changes rows in WITH", at: table.location)
      }
      if with.isRecursive, select.references(to: table.name) > 0 {
        all.append(domains.noting(try recursiveTable(table, select, scope)))
        continue
      }
      guard table.tracking.isEmpty else {
        throw failure(.syntaxError, "WITH query is not recursive", at: table.location)
      }
      let query = try analyzeQuery(select, parent: scope)
      var common = try define(table, query, scope)
      _ = try columnsOutsideCycle(of: table, commonTables[common.id].columns)
      if !table.cycleColumns.isEmpty, case .setOperation = query.body { throw unsupported("CYCLE without a recursion") }
      if mysql != nil {
        common.query = typing.addingHiddenColumns(for: query.columns.indices, to: query).query
      }
      commonTables[common.id].query = common.query
      all.append(common)
    }
    return all
  }

  private func define(
    _ table: CommonTable, _ query: Query, _ scope: Scope
  ) throws(SQLError) -> CommonTableQuery {
    let id = commonTables.count
    commonTables.append(CommonEntry(columns: try commonColumns(table, query)))
    scope.commonTables.append((table.name, id))
    return CommonTableQuery(
      id: id, name: table.name, query: query, isRecursive: false, isMaterialized: table.materialization == .always)
  }

  func commonColumns(_ table: CommonTable, _ query: Query) throws(SQLError) -> [RangeTable.Column] {
    guard table.columnNames.count <= query.columns.count else {
      throw failure(
        .invalidColumnReference,
        "WITH query \"\(table.name)\" has \(query.columns.count) columns available but \(table.columnNames.count) columns specified",
        at: table.location)
    }
    return query.columns.enumerated().map { index, column in
      RangeTable.Column(
        name: index < table.columnNames.count ? table.columnNames[index] : column.name, type: column.type)
    }
  }

  // MARK: - VALUES

  private func values(
    _ rows: [[Expression]], _ statement: SelectStatement, _ scope: Scope, keepsUnknown: Bool
  ) throws(SQLError) -> Query {
    clause = .values
    let width = rows.first?.count ?? 0
    var typed: [[TypedExpression]] = []
    for row in rows {
      guard row.count == width else {
        throw failure(
          .syntaxError, "VALUES lists must all be the same length", at: row.first.map { location($0) } ?? -1)
      }
      typed.append(try expressions.all(row, scope))
    }
    var columns: [Query.Column] = []
    for index in 0..<width {
      let items = typed.map { $0[index] }
      if keepsUnknown, items.allSatisfy({ $0.type.oid == SQLType.unknown.oid }) {
        columns.append(Query.Column(name: "column\(index + 1)", type: .unknown))
        continue
      }
      let type = try typing.commonType(items, context: "VALUES", at: location(rows[0][index]))
      for row in typed.indices {
        typed[row][index] = try typing.coerceToCommon(
          typed[row][index], type, context: "VALUES", at: location(rows[row][index]))
      }
      columns.append(Query.Column(name: "column\(index + 1)", type: type))
    }
    var query = Query(body: .values(typed), columns: columns, outputRelation: rangeTable.addOutput(columns))
    query.orderBy = try outputOrder(statement.orderBy, query, isSetOperation: false)
    return query
  }

  // MARK: - Columns

  /// A stand-in for a column's values. In MySQL's dialect it matters what they are: NULL has no type, a string has one.
  func sample(_ query: Query, _ index: Int) -> TypedExpression {
    if mysql != nil, case .select(let select) = query.body { return select.targets[index] }
    // A nested operation keeps the collation that its columns or COLLATE have given it.
    if mysql != nil, query.columns[index].type.collation != nil,
      query.values(ofColumn: index).contains(where: {
        !$0.relations.isEmpty && !literals.givesWay($0) || $0.hasExplicitCollation
      })
    {
      return .column(relation: query.outputRelation, index: index, query.columns[index].type)
    }
    return .constant(.null, query.columns[index].type)
  }

  /// 42883 for types without equality.
  func checkEquality(_ type: SQLType) throws(SQLError) {
    if mysql == nil, [.json, .xml, .point].contains(type) {
      throw failure(.undefinedFunction, "could not identify an equality operator for type \(type.displayName)")
    }
  }

  /// The query with its columns converted to these types.
  ///
  /// - Parameter convert: takes a value and its column's index, and returns nil for the usual conversion.
  func coerceColumns(
    _ query: Query, _ types: [SQLType], context: String,
    convert: (TypedExpression, Int) throws(SQLError) -> TypedExpression? = { _, _ in nil }
  ) throws(SQLError) -> Query {
    func coerced(_ value: TypedExpression, _ index: Int) throws(SQLError) -> TypedExpression {
      if let converted = try convert(value, index) { return converted }
      return try typing.coerceToCommon(value, types[index], context: context, at: -1)
    }
    func differs(_ own: SQLType, _ wanted: SQLType) -> Bool {
      own != wanted
        || mysql != nil && self.context.viewCollation != 0 && own.collation != nil
          && own.collation != wanted.collation ?? own.collation
    }
    guard zip(query.columns, types).contains(where: { differs($0.type, $1) }) else { return query }
    var result = query
    for (index, type) in types.enumerated() { result.columns[index].type = type }
    switch query.body {
    case .select(var select) where select.distinct == .no:
      for (index, type) in types.enumerated() where differs(select.targets[index].type, type) {
        select.targets[index] = try coerced(select.targets[index], index)
      }
      result.body = .select(select)
      return result
    case .values(var rows) where query.orderBy.isEmpty:
      for row in rows.indices {
        for (index, type) in types.enumerated() where differs(rows[row][index].type, type) {
          rows[row][index] = try coerced(rows[row][index], index)
        }
      }
      result.body = .values(rows)
      return result
    default:
      let id = rangeTable.add(query, name: "*SELECT*")
      var targets: [TypedExpression] = []
      for index in types.indices {
        let column = TypedExpression.column(relation: id, index: index, query.columns[index].type)
        targets.append(try coerced(column, index))
      }
      return Query(
        body: .select(Select(targets: targets, from: [.relation(id)])), columns: result.columns,
        outputRelation: rangeTable.addOutput(result.columns))
    }
  }

  /// ORDER BY for VALUES and set operations: output columns by name or position.
  func outputOrder(
    _ items: [SortItem], _ query: Query, isSetOperation: Bool
  ) throws(SQLError) -> [SortKey] {
    var keys: [SortKey] = []
    for item in items {
      let place = expressions.location(item.expression, item.location)
      var index: Int?
      switch item.expression {
      case .constant(.integer(let position), _):
        guard position >= 1, position <= query.columns.count else {
          throw failure(
            .invalidColumnReference, "ORDER BY position \(position) is not in select list", at: place)
        }
        index = Int(position) - 1
      case .column(let name, false, _) where name.count == 1:
        index = query.columns.firstIndex { isSameName($0.name, name[0]) }
        if index == nil {
          throw failure(.undefinedColumn, "column \"\(name[0])\" does not exist", at: place).about(name[0])
        }
      default: break
      }
      guard let index else {
        throw failure(
          .featureNotSupported, "invalid UNION/INTERSECT/EXCEPT ORDER BY clause", at: place,
          detail: "Only result column names can be used, not expressions or functions.",
          hint: "Add the expression/function to every SELECT, or move the UNION into a FROM clause.")
      }
      let column = TypedExpression.column(
        relation: query.outputRelation, index: index, query.columns[index].type)
      keys.append(try expressions.sortKey(item, column))
    }
    expressions.transactionIDs.note(order: keys)
    return keys
  }

  // MARK: - Subqueries in expressions

  func subquery(_ subquery: Subquery, _ scope: Scope) throws(SQLError) -> TypedExpression {
    if clause == .check {
      throw failure(
        .featureNotSupported, "cannot use subquery in check constraint", at: subquery.location)
    }
    if clause == .defaultValue {
      throw failure(
        .featureNotSupported, "cannot use subquery in DEFAULT expression", at: subquery.location)
    }
    switch subquery.kind {
    case .exists:
      return .subquery(TypedSubquery(kind: .exists, query: try analyzeQuery(subquery.query, parent: scope)))
    case .scalar:
      let query = try analyzeQuery(subquery.query, parent: scope)
      guard query.columns.count == 1 else {
        throw failure(.syntaxError, "subquery must return only one column", at: subquery.location).caused(
          by: .subqueryColumnCount)
      }
      notes.outputNames.subqueries[subquery.query] = query.columns[0].name
      return .subquery(TypedSubquery(kind: .scalar, query: query, isVolatile: query.isVolatile(rangeTable)))
    case .array:
      let query = try analyzeQuery(subquery.query, parent: scope)
      guard query.columns.count == 1 else {
        throw failure(.syntaxError, "subquery must return only one column", at: subquery.location).caused(
          by: .subqueryColumnCount)
      }
      domains.noteElements([.subquery(TypedSubquery(kind: .scalar, query: query))], at: subquery.location)
      let element = query.columns[0].type.paddedBase
      guard let type = element.isArray ? element : element.arrayType else {
        throw failure(
          .undefinedObject, "could not find array type for data type \(query.columns[0].type.displayName)",
          at: subquery.location)
      }
      let folded = mysql == nil ? query.columns[0].type.folding.map { type.with(collation: $0) } : nil
      return .subquery(TypedSubquery(kind: .array(folded ?? type), query: query))
    case .any(let test, let name): return try compared(test, name, isAll: false, subquery, scope)
    case .all(let test, let name): return try compared(test, name, isAll: true, subquery, scope)
    }
  }

  private func compared(
    _ test: Expression, _ name: QualifiedName, isAll: Bool, _ subquery: Subquery, _ scope: Scope
  ) throws(SQLError) -> TypedExpression {
    let typed = try QueryForms(analyzer: self, scope: scope).operand(test, beside: .subquery(subquery))
    var tests = [typed]
    if case .row(let items) = typed { tests = items }
    let query = try analyzeQuery(subquery.query, parent: scope)
    guard query.columns.count == tests.count else {
      throw failure(
        .syntaxError,
        query.columns.count < tests.count ? "subquery has too few columns" : "subquery has too many columns",
        at: subquery.location
      ).caused(by: .subqueryColumnCount)
    }
    let symbol = name.last == "!=" ? "<>" : name.last ?? "="
    guard tests.count == 1 || (symbol == "=" && !isAll) || (symbol == "<>" && isAll) else {
      throw unsupported("a row compared by \(symbol) with a subquery", at: subquery.location)
    }
    let (users, samples) = (
      expressions.userOperators,
      query.columns.indices.map { TypedExpression.constant(.null, typing.domains.type(at: $0, of: query)) }
    )
    if try users.apply(
      name.dropLast() + [symbol], typed, typed.isRowConstructor ? [.row(samples)] : samples, at: subquery.location)
    {
      return try users.quantified(name.dropLast() + [symbol], isAll: isAll, typed, query, at: subquery.location)
    }
    var operators: [FunctionSignature] = []
    var values: [TypedExpression] = []
    var types: [SQLType] = []
    for (index, var value) in tests.enumerated() {
      var column = query.columns[index]
      if mysql != nil {
        let pair = try typing.comparable([value, sample(query, index)], by: symbol)
        (value, column.type) = (pair[0], pair[1].type)
      }
      let candidate = try typing.operatorCandidate(symbol, value.type, column.type, at: subquery.location)
      let operands = [value, .constant(.null, column.type)]
      let signature = try LetterRules(analyzer: self).revised(candidate.signature, for: operands) ?? candidate.signature
      operators.append(try typing.collated(signature, operands, at: subquery.location) ?? signature)
      let seesBlanks = value.type.keepsBlanks && TrailingBlanks.areSeen(by: candidate.signature)
      if !seesBlanks { value = try typing.coerce(value, to: candidate.types[0], .implicit, at: subquery.location) }
      values.append(try typing.folded(value, like: [operands[1]]))
      let isKept =
        typing.isArrayPolymorphic(candidate.types[1]) || column.type == .unsignedBigint && candidate.types[1] == .int8
      types.append(isKept ? column.type : candidate.types[1])
    }
    let coerced = try coerceColumns(query, types, context: "subquery") { column, index throws(SQLError) in
      try typing.dateConversions.compared(column: column, as: types[index], with: tests[index], by: symbol)
    }
    return .subquery(TypedSubquery(kind: .compare(values, operators, isAll: isAll), query: coerced))
  }
}

extension RowLockStrength {
  /// The clause as written.
  var clause: String {
    switch self {
    case .keyShare: "FOR KEY SHARE"
    case .share: "FOR SHARE"
    case .noKeyUpdate: "FOR NO KEY UPDATE"
    case .update: "FOR UPDATE"
    }
  }
}
