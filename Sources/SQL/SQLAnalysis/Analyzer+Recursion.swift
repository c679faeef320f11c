import Metadata
import SQLTree
import SQLTypes

// WITH RECURSIVE (PostgreSQL 15's parse_cte.c defines what is refused).
extension Analyzer {
  /// WITH RECURSIVE: an entry that refers to itself.
  func recursiveTable(
    _ table: CommonTable, _ select: SelectStatement, _ scope: Scope
  ) throws(SQLError) -> CommonTableQuery {
    let (isAll, left, right) = try recursiveTerms(table, select)
    var first = try analyzeQuery(left, parent: scope)
    if mysql != nil { first = try withFixedScales(first) }
    let id = commonTables.count
    for index in first.columns.indices { first.columns[index].forgetValues() }
    let columns = try commonColumns(table, first)
    commonTables.append(CommonEntry(columns: columns, firstTerm: first))
    scope.commonTables.append((table.name, id))
    var second = try analyzeQuery(right, parent: scope, keepsUnknown: true)
    if case .select(let body) = second.body, body.hasAggregates {
      throw failure(
        .invalidRecursion, "aggregate functions are not allowed in a recursive query's recursive term",
        at: table.location)
    }
    guard first.columns.count == second.columns.count else {
      throw failure(.syntaxError, "each UNION query must have the same number of columns").caused(
        by: .setOperationColumnCount)
    }
    var types: [SQLType] = []
    for (index, column) in first.columns.enumerated() {
      let pair: [TypedExpression] = [.constant(.null, column.type), .constant(.null, second.columns[index].type)]
      let type = try typing.commonType(pair, context: "UNION", at: -1)
      guard mysql != nil || type.oid == column.type.oid else {
        throw failure(
          .datatypeMismatch,
          "recursive query \"\(table.name)\" column \(index + 1) has type \(column.type.displayName) in non-recursive "
            + "term but type \(type.displayName) overall",
          hint: "Cast the output of the non-recursive term to the correct type.")
      }
      guard isAll || ![SQLType.numrange, .nummultirange].contains(column.type.withoutDomain) else {
        throw unsupported(
          "UNION over type \(column.type.base.displayName)", hint: "Use UNION ALL, or a column for each bound.")
      }
      types.append(column.type)
    }
    second = try coerce(recursiveTerm: second, to: types, isAll: isAll)
    try addTracking(table, id, &first, &second)
    let body = Query.Body.setOperation(.union, isAll: isAll, left: first, right: second)
    let query = Query(body: body, columns: first.columns, outputRelation: rangeTable.addOutput(first.columns))
    return CommonTableQuery(
      id: id, name: table.name, query: query, isRecursive: true,
      uncomparedColumns: try columnsOutsideCycle(of: table, columns))
  }

  /// In MySQL, a decimal literal in the first rows gives its scale to the column.
  private func withFixedScales(_ first: Query) throws(SQLError) -> Query {
    let types = first.columns.enumerated().map { index, column in
      column.type == .numeric ? SQLType.decimal(first.values(ofColumn: index).map(\.scale)) : column.type
    }
    return try coerceColumns(first, types, context: "UNION")
  }

  /// The places of the columns that CYCLE … RESTRICT does not name; empty without that clause.
  func columnsOutsideCycle(of table: CommonTable, _ columns: [RangeTable.Column]) throws(SQLError) -> [Int] {
    guard !table.cycleColumns.isEmpty else { return [] }
    try requireLevel(FeatureLevel.mysqlFunctions, for: "CYCLE", at: table.location)
    var rest = Array(columns.indices)
    for name in table.cycleColumns {
      guard let place = rest.firstIndex(where: { isSameName(columns[$0].name, name) }) else {
        let isRepeated = columns.contains { isSameName($0.name, name) }
        throw failure(isRepeated ? .duplicateColumn : .undefinedColumn, "invalid column \"\(name)\" in CYCLE").about(
          name)
      }
      rest.remove(at: place)
    }
    return rest
  }

  /// SQLite allows no subquery around the term, so its values are converted before DISTINCT.
  private func coerce(recursiveTerm term: Query, to types: [SQLType], isAll: Bool) throws(SQLError) -> Query {
    guard case .select(var select) = term.body, select.distinct == .all, term.columns.map(\.type) != types else {
      return try coerceColumns(term, types, context: "UNION")
    }
    let keepsEquality = zip(term.columns, types).allSatisfy {
      $0.type.isEqualOnlyToItself || $0.type.equalityCollation == $1.equalityCollation
    }
    guard !isAll, keepsEquality else {
      throw unsupported(
        "DISTINCT in a recursive term whose columns must be converted", hint: "Use UNION, and SELECT without DISTINCT.")
    }
    // UNION removes the same rows.
    select.distinct = .no
    return try coerceColumns(term.with(select), types, context: "UNION")
  }

  /// The two sides of the entry's UNION; references to itself in other places are refused with 42P19.
  private func recursiveTerms(
    _ table: CommonTable, _ select: SelectStatement
  ) throws(SQLError) -> (isAll: Bool, left: SelectStatement, right: SelectStatement) {
    let name = table.name
    func refused(_ place: String) -> SQLError {
      failure(
        .invalidRecursion, "recursive reference to query \"\(name)\" must not appear \(place)", at: table.location)
    }
    guard case .setOperation(.union, let isAll, var left, var right) = select.body else {
      throw failure(
        .invalidRecursion,
        "recursive query \"\(name)\" does not have the form non-recursive-term UNION [ALL] recursive-term",
        at: table.location)
    }
    if mysql != nil, right.references(to: name) == 0 { swap(&left, &right) }
    guard left.references(to: name) == 0 else { throw refused("within its non-recursive term") }
    guard right.references(to: name) == 1 else { throw refused("more than once") }
    if right.mentionsInOuterJoin(name) { throw refused("within an outer join") }
    if !select.orderBy.isEmpty { throw unsupported("ORDER BY in a recursive query", at: table.location) }
    if select.limit != nil || select.offset != nil {
      throw unsupported("LIMIT in a recursive query", at: table.location)
    }
    if !select.locking.isEmpty || !right.locking.isEmpty {
      throw unsupported("FOR UPDATE in a recursive query", at: table.location)
    }
    guard case .select = right.body else {
      throw unsupported("a set operation as the recursive term", at: table.location)
    }
    (left.with, right.with) = (
      left.with ?? select.with,
      right.with ?? (select.with?.tables.contains { right.references(to: $0.name) > 0 } == true ? select.with : nil)
    )
    return (isAll && table.cycleColumns.isEmpty, left, right)
  }
}

extension SelectStatement {
  /// How often FROM refers to a table, at any depth of FROM.
  func references(to table: String) -> Int {
    if with?.tables.contains(where: { $0.name == table }) == true { return 0 }
    switch body {
    case .select(let core): return core.from.reduce(0) { $0 + $1.references(to: table) }
    case .values: return 0
    case .setOperation(_, _, let left, let right): return left.references(to: table) + right.references(to: table)
    }
  }
  /// Whether an outer join can drop rows of the table.
  func mentionsInOuterJoin(_ table: String) -> Bool {
    switch body {
    case .select(let core): return core.from.contains { $0.mentionsInOuterJoin(table) }
    case .values: return false
    case .setOperation(_, _, let left, let right):
      return left.mentionsInOuterJoin(table) || right.mentionsInOuterJoin(table)
    }
  }
}

extension FromItem {
  func mentionsInOuterJoin(_ table: String) -> Bool {
    guard case .join(let join) = self else { return false }
    let nullable: [FromItem] =
      switch join.kind {
      case .inner: []
      case .left: [join.right]
      case .right: [join.left]
      case .full: [join.left, join.right]
      }
    return nullable.contains { $0.references(to: table) > 0 } || join.left.mentionsInOuterJoin(table)
      || join.right.mentionsInOuterJoin(table)
  }

  func references(to table: String) -> Int {
    switch self {
    case .table(let name, _): return name.schema == nil && name.name == table ? 1 : 0
    case .subquery(let select, _, _, _): return select.references(to: table)
    case .function: return 0
    case .join(let join): return join.left.references(to: table) + join.right.references(to: table)
    }
  }
}

extension WithClause {
  /// With RECURSIVE, a part may read a later one, which must come first.
  package var ordered: [CommonTable] {
    guard isRecursive else { return tables }
    var (rest, sorted) = (tables, [CommonTable]())
    func isReady(_ table: CommonTable) -> Bool {
      var query: SelectStatement?
      if case .select(let select) = table.statement { query = select }
      if case .insert(let insert) = table.statement, case .query(let select) = insert.source { query = select }
      return rest.allSatisfy { $0.name == table.name || query?.references(to: $0.name) ?? 0 == 0 }
    }
    while let place = rest.firstIndex(where: isReady) { sorted.append(rest.remove(at: place)) }
    return sorted + rest
  }
}
