import SQLTree
import SQLTypes

// Writes whole queries as SQLite's SQL.
extension SQLWriter {
  /// The query with columns `c1`, `c2` ….
  package mutating func query(_ query: Query) throws(SQLError) -> SQLText {
    let outerWeight = exchange(&heaviest, with: 0)
    defer { heaviest = max(outerWeight, heaviest) }
    let text = try queryInPlace(query)
    heaviest += Self.queryWeight
    return shallow(text)
  }

  /// The same where it must not move to WITH, as the parts of a recursive query.
  mutating func queryInPlace(_ query: Query, isRecursive: Bool = false) throws(SQLError) -> SQLText {
    let outer = (isNested, keptPlaces, isRepeated)
    (isNested, keptPlaces, isRepeated) = (false, nil, isRepeated || isNested)
    defer { (isNested, keptPlaces, isRepeated) = outer }
    guard hoisted == nil || !query.commonTables.isEmpty else { return try body(of: query, isRecursive: isRecursive) }
    let outerTables = exchange(&hoisted, with: [])
    defer { hoisted = outerTables }
    for given in query.commonTables {
      try given.checkRecursiveTerm(rangeTable)
      let table = given.withDistinctSteps(&rangeTable)
      let columns: SQLText = (0..<max(1, table.query.columns.count)).map { "c\($0 + 1)" }.joined(separator: ", ")
      let wasInSource = exchange(&isInSource, with: true)
      defer { isInSource = wasInSource }
      let packed = try definition(packing: table, columns: columns, in: query)
      let definition = if let packed { packed } else { try definition(of: table, in: query) }
      hoisted?.append("q\(table.id)(\(columns)) AS \(definition)")
    }
    let text = try body(of: query, isRecursive: isRecursive)
    guard let tables = hoisted, !tables.isEmpty else { return text }
    let keyword: SQLText = query.commonTables.contains(where: \.isRecursive) ? "WITH RECURSIVE " : "WITH "
    return keyword + tables.joined(separator: ", ") + " " + text
  }

  private mutating func body(of query: Query, isRecursive: Bool) throws(SQLError) -> SQLText {
    if query.countsByOuterRow(rangeTable) { return try numberedRows(query) }
    switch query.body {
    case .select(let select): return try self.select(select, query)
    case .values(let rows): return try values(rows, query)
    case .setOperation(let operation, let isAll, let left, let right):
      let compound =
        try !isAll && !isRecursive && query.columns.contains(where: \.type.isFoldedText)
        ? keepingFirstRows(operation, left, right) : setOperation(operation, isAll, left, right, columns: query.columns)
      if query.orderBy.isEmpty, query.limit == nil, query.offset == nil { return compound }
      heaviest += Self.queryWeight
      return "SELECT \(outputList(query.columns)) FROM (\(compound))" + (try tail(query))
    }
  }

  func outputList(_ columns: [Query.Column]) -> SQLText {
    columns.indices.map { "c\($0 + 1)" }.joined(separator: ", ")
  }

  // MARK: - SELECT

  mutating func select(_ select: Select, _ query: Query) throws(SQLError) -> SQLText {
    if let shared = SharedValues(select, query) {
      let (select, query) = shared.rewrite(select, query, relation: rangeTable.add(perRow: shared.values))
      return try self.select(select, query)
    }
    if let select = testingJoinedRows(select) { return try self.select(select, query.with(select)) }
    notePadding(of: select)
    if place == .compute, select.condition?.triesAdvisoryLock == true { sortsSourcesFirst = true }
    if let text = try selectTryingLocksLast(select, query) { return text }
    if let text = try selectWithLateTargets(select, query) { return text }
    if let text = try selectWithCostlyTargets(select, query) { return text }
    if let text = try aggregationByOrder(select, query) { return text }
    if let order = select.aggregateOrder(query), !order.isEmpty { return try orderedAggregation(select, query, order) }
    if case .on(let keys) = select.distinct { return try distinctOn(keys, select, query) }
    return try plainSelect(select, query, from: nil)
  }

  /// Must come before the expressions of a SELECT are written.
  package mutating func notePadding(of select: Select) {
    for node in select.from { nullable.formUnion(node.nullableRelations) }
    for id in nullable { replace(lookups[id], id, isKnown: false) }
  }

  /// A query whose FROM and WHERE are already written.
  mutating func orderedSelect(_ select: Select, _ query: Query, from: SQLText) throws(SQLError) -> SQLText {
    if case .on = select.distinct {
      throw SQLError(.featureNotSupported, "DISTINCT ON with an ordered aggregate is not supported")
    }
    return try plainSelect(select, query, from: from)
  }

  private mutating func plainSelect(_ select: Select, _ query: Query, from: SQLText?) throws(SQLError) -> SQLText {
    let search = from == nil ? plannedSearch(select, of: query) : nil
    var targets: [SQLText] = []
    for (index, target) in select.targets.enumerated() {
      var text = try expression(target)
      if select.distinct == .all { text = key(text, target.type) }
      targets.append("\(text) AS c\(index + 1)")
    }
    if targets.isEmpty { targets = ["1 AS c1"] }
    if select.having != nil || select.isGrouped && query.orderBy.contains(where: \.expression.hasAggregate),
      select.groupBy.isEmpty, !select.targets.contains(where: \.hasAggregate)
    {
      // Without GROUP BY, SQLite forms a group only if the select list has an aggregate.
      targets[0] =
        "CASE WHEN count(*) >= 0 THEN \(try select.targets.first.map { target throws(SQLError) in try expression(target) } ?? "1") END AS c1"
    }
    let sorted = query.orderBy.map(\.expression).filter {
      !select.targets.contains($0) || $0.type.groupingFunction != nil
    }
    let names = try nameOuterColumns(in: select.groupBy + sorted, of: select, &targets)
    var text: SQLText = "SELECT \(select.distinct == .all ? "DISTINCT " : "")\(targets.joined(separator: ", "))"
    text += try clauses(select, search, from: from, outerNames: names)
    if case let order = query.orderBy + (search?.tieBreakers ?? []), !order.isEmpty {
      text +=
        " ORDER BY "
        + (try withOuterNames(names) { (writer) throws(SQLError) in try writer.selectOrder(order, select) })
    }
    guard !names.isEmpty else { return text + (try limits(query)) }
    heaviest += Self.queryWeight
    return
      "SELECT \(query.columns.isEmpty ? "c1" : outputList(query.columns)) FROM (\(text)\(try limits(query.fenced)))"
  }

  /// FROM to HAVING; FROM and WHERE may already be written.
  package mutating func clauses(
    _ select: Select, _ search: Search?, from source: SQLText? = nil, outerNames: OuterNames = [:]
  )
    throws(SQLError)
    -> SQLText
  {
    var text: SQLText = ""
    if let source {
      text += " FROM " + source
    } else if let search {
      text += " FROM " + (try rows(search))
    } else if !select.from.isEmpty {
      var items: [SQLText] = []
      for (index, node) in select.from.enumerated() {
        // In parentheses, an entry could not refer to those before it.
        let isOpen = !node.hasRightOrFullJoin && node.relations.contains(where: isPacked)
        items.append(try from(node, isNested: index > 0 && !isOpen, isOrdered: select.isOrdered))
      }
      text += " FROM " + items.joined(separator: select.isOrdered ? " CROSS JOIN " : ", ")
    }
    if source == nil, search == nil, let condition = select.condition {
      text += " WHERE " + (try filter(condition))
    }
    if source == nil, let narrowedRelation, select.from.flatMap(\.relations).contains(narrowedRelation) {
      text += SQLText(slot: .keys(hasCondition: select.condition != nil))
    }
    if !select.groupBy.isEmpty {
      var keys: [SQLText] = []
      for item in select.groupBy {
        let isSorted =
          if case .column(let id, let index, _) = item { sortedColumns[id]?.contains(index) == true } else { false }
        let value = try withOuterNames(outerNames) { (writer) throws(SQLError) in try writer.expression(item) }
        keys.append(groupingKey((isSorted ? "+" : "") + value, item.type))
      }
      text += " GROUP BY " + keys.joined(separator: ", ")
    }
    if let having = select.having {
      text += " HAVING \(try expression(having))"
    }
    return text
  }

  /// A key that is an output column is written as its position, so that it is computed once.
  private mutating func selectOrder(_ keys: [SortKey], _ select: Select) throws(SQLError) -> SQLText {
    var items: [SQLText] = []
    for key in keys {
      if let position = select.targets.firstIndex(of: key.expression), key.expression.type.groupingFunction == nil {
        items.append(sortItem(key, "\(position + 1)"))
      } else if key.expression.isRowIndependent {
        continue
      } else {
        items.append(sortItem(key, try expression(key.expression)))
      }
    }
    return items.isEmpty ? "NULL" : items.joined(separator: ", ")
  }

  /// DISTINCT ON: the first row of each group, by row number. Without ORDER BY, the result is in the order of the keys,
  /// as in PostgreSQL.
  private mutating func distinctOn(
    _ keys: [TypedExpression], _ select: Select, _ query: Query
  ) throws(SQLError) -> SQLText {
    var targets: [SQLText] = []
    for (index, target) in select.targets.enumerated() { targets.append("\(try expression(target)) AS c\(index + 1)") }
    var order: [SQLText] = []
    let byKey = keys.map { SortKey(expression: $0, isDescending: false, nullsFirst: false) }
    for (index, sortKey) in (query.orderBy.isEmpty ? byKey : query.orderBy).enumerated() {
      targets.append("\(try expression(sortKey.expression)) AS k\(index + 1)")
      order.append(sortItem(sortKey, "k\(index + 1)"))
    }
    var partition: [SQLText] = []
    for item in keys { partition.append(groupingKey(try expression(item), item.type)) }
    let inner: SQLText = query.orderBy.isEmpty ? "" : " ORDER BY \(try sortList(query.orderBy))"
    targets.append("row_number() OVER (PARTITION BY \(partition.joined(separator: ", "))\(inner)) AS n")
    let names = try nameOuterColumns(in: select.groupBy, of: select, &targets)
    var text: SQLText = "SELECT \(outputList(query.columns)) FROM (SELECT \(targets.joined(separator: ", "))"
    text += try clauses(select, plannedSearch(select, of: query), outerNames: names) + ") WHERE n = 1"
    if !order.isEmpty { text += " ORDER BY " + order.joined(separator: ", ") }
    return text + (try limits(query))
  }

  // MARK: - FROM

  /// - Parameter isPadded: whether a RIGHT or FULL JOIN follows.
  mutating func from(_ node: FromNode, isNested: Bool, isPadded: Bool = false, isOrdered: Bool = false)
    throws(SQLError) -> SQLText
  {
    switch node {
    case .relation(let id): return try relation(id)
    case .join(let kind, let left, let right, let condition):
      let keyword: SQLText
      switch kind {
      case .inner: keyword = isOrdered ? "CROSS JOIN" : "JOIN"
      case .left: keyword = "LEFT JOIN"
      case .right: keyword = "RIGHT JOIN"
      case .full: keyword = "FULL JOIN"
      }
      var text = try from(
        left, isNested: false, isPadded: isPadded || kind == .right || kind == .full, isOrdered: isOrdered)
      let outerNames = indexNames
      var keyPath: AccessPath?
      if kind == .left, case .relation(let id) = right, let condition {
        keyPath = paths?.joinedKeyPath(of: id, on: condition, self)
        indexNames[id] = keyPath?.index ?? paths?.lookup(of: id, on: condition, self)
      }
      text += " \(keyword) \(try from(right, isNested: true))"
      indexNames = outerNames
      if let condition, kind == .inner, isPadded {
        // SQLite 3.40 would test a constant condition once, and end the whole query if it is false.
        var tests: [SQLText] = []
        for conjunct in condition.conjuncts {
          let isConstant = conjunct.relations.isDisjoint(with: node.relations) && !conjunct.isVolatile
          tests.append(isConstant ? "(SELECT \(try expression(conjunct)))" : try expression(conjunct))
        }
        text += " ON " + tests.joined(separator: " AND ")
      } else if let condition {
        // In the join condition, the inner table's rows are not yet filled with nulls.
        let inner: Int? = if kind == .left, case .relation(let id) = right { id } else { nil }
        if let inner { replace(lookups[inner], inner, isKnown: true) }
        text += " ON \(try filter(all: [condition], by: keyPath))"
        if let inner { replace(lookups[inner], inner, isKnown: false) }
      }
      return isNested ? "(\(text))" : text
    }
  }

  /// A table that is read through a subquery.
  package struct Lookup {
    /// Indexes of the table's columns.
    package var columns: [Int]
    /// Expressions over them, as columns `e1`, `e2` …
    package var expressions: [TypedExpression]
    package var conditions: [TypedExpression]

    package init(columns: [Int], expressions: [TypedExpression], conditions: [TypedExpression]) {
      (self.columns, self.expressions, self.conditions) = (columns, expressions, conditions)
    }
  }

  /// Reads these tables through subqueries from now on.
  package mutating func use(_ lookups: [Int: Lookup]) {
    self.lookups = lookups
    for (id, lookup) in lookups { replace(lookup, id, isKnown: true) }
  }

  /// Reads a table's compared expressions from its subquery's columns, or computes them from the table's columns: in a
  /// row that an outer join fills with nulls, the former are null, but `coalesce(a, 1)` is 1.
  private mutating func replace(_ lookup: Lookup?, _ id: Int, isKnown: Bool) {
    guard let lookup else { return }
    for (place, expression) in lookup.expressions.enumerated() {
      replacements[expression] = isKnown ? "r\(id).e\(place + 1)" : nil
    }
  }

  /// LIMIT stops SQLite from flattening the subquery.
  private mutating func lookup(_ lookup: Lookup, _ id: Int, _ table: SQLText) throws(SQLError) -> SQLText {
    let outer = replacements
    defer { replacements = outer }
    for expression in lookup.expressions { replacements[expression] = nil }
    var columns: [SQLText] = []
    for index in lookup.columns {
      columns.append("\(try column(id, index)) AS \(name: rangeTable[id].columns[index].name)")
    }
    for (place, item) in lookup.expressions.enumerated() {
      columns.append("\(typed(try expression(item), item.type)) AS e\(place + 1)")
    }
    var text: SQLText = "SELECT \(columns.joined(separator: ", ")) FROM \(table) AS r\(id)"
    lookupRelation = id
    defer { lookupRelation = nil }
    if !lookup.conditions.isEmpty { text += " WHERE " + (try filter(all: lookup.conditions)) }
    return text + " LIMIT -1"
  }

  private mutating func stored(_ rows: SQLText, _ id: Int) -> SQLText {
    guard let keys = storedSubqueries[id] else { return rows }
    let columns: [SQLText] = rangeTable[id].columns.enumerated().map { index, column in
      keys.contains(index) ? "\(typed("c\(index + 1)", column.type)) AS c\(index + 1)" : "c\(index + 1)"
    }
    heaviest += Self.queryWeight
    return "(SELECT \(columns.joined(separator: ", ")) FROM \(rows) LIMIT -1)"
  }

  /// The value with the affinity of a column, without which SQLite makes no index of it (sqlite.org/datatype3.html, 3.2).
  private func typed(_ value: SQLText, _ type: SQLType) -> SQLText {
    ["INTEGER", "TEXT"].contains(type.sqliteColumnType) ? "CAST(\(value) AS \(trusted: type.sqliteColumnType))" : value
  }

  private mutating func relation(_ id: Int) throws(SQLError) -> SQLText {
    let wasInSource = exchange(&isInSource, with: !isPacked(id))
    defer { isInSource = wasInSource }
    switch rangeTable[id].source {
    case .table where tables[id]?.slot != nil && lookups[id] == nil: return tablet(id, indexNames[id])
    case .table, .virtual:
      let table: SQLText
      switch tables[id] {
      case .slot(let slot)?: table = SQLText(slot: .table(slot))
      case .local(let name)?: table = SQLText(trusted: name)
      default: throw SQLError(.internalError, "relation \(rangeTable[id].name) has no place in the plan")
      }
      guard let lookup = lookups[id] else { return "\(table) AS r\(id)" }
      return "(\(try self.lookup(lookup, id, table))) AS r\(id)"
    case .subquery where rangeTable[id].isIsland:
      guard case .local(let name)? = tables[id] else {
        throw SQLError(.internalError, "an island has no place in the plan")
      }
      return "\(trusted: name) AS r\(id)"
    case .subquery(let query) where isPacked(id): return try packed(query, id)
    case .subquery(let query) where rangeTable[id].isMaterialized:
      return stored("(WITH m\(id) AS MATERIALIZED (\(try source(query))) SELECT * FROM m\(id))", id) + " AS r\(id)"
    case .subquery(let query) where sortsSourcesFirst && !query.orderBy.isEmpty:
      return stored("(\(try source(query.fenced)))", id) + " AS r\(id)"
    case .subquery(let query): return stored("(\(try source(query)))", id) + " AS r\(id)"
    case .commonTable(let common): return stored("q\(common)", id) + " AS r\(id)"
    case .setFunction(let function): return try setFunction(function, id)
    case .lockstep(let functions): return try lockstep(functions, id)
    case .single(let values) where isPacked(id): return try packed(values, id)
    case .single(let values): return "(\(try source(Query(Select(targets: values))))) AS r\(id)"
    case .lookup(let number, _, let arguments):
      let rows: SQLText = "json_each(\(SQLText.call("pg_lookup", ["\(number)"] + (try list(arguments))))) AS r\(id)"
      guard !rangeTable[id].scanOrder.isEmpty else { return rows }
      let order = try sortList(rangeTable[id].scanOrder)
      return "json_each((SELECT json_group_array(c1) FROM (SELECT r\(id).value AS c1 FROM \(rows) "
        + "ORDER BY \(order) LIMIT -1))) AS r\(id)"
    case .excluded: throw SQLError(.internalError, "excluded in FROM")
    }
  }

  // MARK: - VALUES and set operations

  private mutating func values(_ rows: [[TypedExpression]], _ query: Query) throws(SQLError) -> SQLText {
    // SQLite's column names for VALUES are undefined, so the first row sets them.
    let first: SQLText = try list(rows.first ?? []).enumerated().map { "\($1) AS c\($0 + 1)" }.joined(separator: ", ")
    var text: SQLText = "SELECT \(first)"
    if rows.count > 1 {
      var others: [SQLText] = []
      for row in rows.dropFirst() { others.append("(\(try list(row).joined(separator: ", ")))") }
      text += " UNION ALL VALUES " + others.joined(separator: ", ")
    }
    let tail = try tail(query)
    return tail.isEmpty ? text : "SELECT \(outputList(query.columns)) FROM (\(text))" + tail
  }

  /// ORDER BY and LIMIT over output columns.
  private mutating func tail(_ query: Query) throws(SQLError) -> SQLText {
    var keys: [SQLText] = []
    for key in query.orderBy {
      guard case .column(_, let index, _) = key.expression else { continue }
      keys.append(sortItem(key, key.expression.type.groupingFunction == nil ? "\(index + 1)" : "c\(index + 1)"))
    }
    return (keys.isEmpty ? "" : " ORDER BY " + keys.joined(separator: ", ")) + (try limits(query))
  }

  private mutating func setOperation(
    _ operation: SelectStatement.SetOperation, _ isAll: Bool, _ left: Query, _ right: Query, columns: [Query.Column]
  ) throws(SQLError) -> SQLText {
    if operation == .union {
      let keyword: SQLText = isAll ? "UNION ALL" : "UNION"
      return "\(try operand(left, isLeft: true)) \(keyword) \(try operand(right, isLeft: false))"
    }
    guard isAll else {
      return "\(try operand(left, isLeft: true)) \(trusted: operation.name) \(try operand(right, isLeft: false))"
    }
    guard !columns.isEmpty else {
      let numbered: SQLText = "SELECT row_number() OVER () FROM"
      return
        "SELECT NULL FROM (\(numbered) (\(try query(left))) \(trusted: operation.name) \(numbered) (\(try query(right))))"
    }
    // Equal rows are numbered, so that SQLite's set operators count them.
    let list = columns.enumerated().map { key("c\($0 + 1)", $1.type) + " AS c\($0 + 1)" }.joined(separator: ", ")
    let keys = columns.enumerated().map { key("c\($0 + 1)", $1.type) }.joined(separator: ", ")
    let numbered: SQLText = "SELECT \(list), row_number() OVER (PARTITION BY \(keys)) AS n FROM"
    return "SELECT \(outputList(columns)) FROM (\(numbered) (\(try query(left))) \(trusted: operation.name) "
      + "\(numbered) (\(try query(right))))"
  }

  /// Of strings that are equal by their collation, SQLite's set operators keep the last, but DISTINCT keeps the first.
  private mutating func keepingFirstRows(
    _ operation: SelectStatement.SetOperation, _ left: Query, _ right: Query
  ) throws(SQLError) -> SQLText {
    // A chain of unions gets only one subquery deeper with each operand.
    var isChain = false
    if case .setOperation(.union, isAll: false, _, _) = left.body { isChain = !left.hasTail }
    let first = try isChain ? query(left) : operand(left, isLeft: true)
    let second = try operand(right, isLeft: false)
    let list = collatedList(left.columns)
    heaviest += Self.queryWeight
    if operation == .union { return "SELECT DISTINCT \(list) FROM (\(first) UNION ALL \(second))" }
    // SQLite ignores the DISTINCT of an operand itself.
    heaviest += Self.queryWeight
    return "SELECT \(list) FROM (SELECT DISTINCT \(list) FROM (\(first))) \(trusted: operation.name) \(second)"
  }

  /// An operand of a set operation. In a UNION ALL with ORDER BY, SQLite 3.40 drops the WHERE of the other operands if
  /// one has a RIGHT or FULL JOIN, unless that one is a subquery.
  private mutating func operand(_ query: Query, isLeft: Bool) throws(SQLError) -> SQLText {
    // The left operand decides the collation. A recursive one on the right must not be a subquery.
    let isCollated = isLeft && query.columns.contains { keyCollation($0.type) != nil }
    if !query.hasTail, !isCollated {
      if case .select(let select) = query.body, !select.from.contains(where: \.hasRightOrFullJoin) {
        isOperand = true
        defer { isOperand = false }
        if case .on = select.distinct {} else { return try queryInPlace(query) }
      }
      if case .setOperation = query.body, isLeft { return try queryInPlace(query) }
    }
    return "SELECT \(collatedList(query.columns)) FROM (\(try self.query(query)))"
  }

  private func collatedList(_ columns: [Query.Column]) -> SQLText {
    let list: [SQLText] = columns.enumerated().map { index, column in
      keyCollation(column.type) == nil ? "c\(index + 1)" : "\(key("c\(index + 1)", column.type)) AS c\(index + 1)"
    }
    return list.joined(separator: ", ")
  }

  // MARK: - LIMIT

  mutating func limits(_ query: Query) throws(SQLError) -> SQLText {
    guard query.limit != nil || query.offset != nil else { return "" }
    var text: SQLText = " LIMIT \(try rowCount(query.limit, "LIMIT", "2201W", missing: "-1"))"
    if let offset = query.offset { text += " OFFSET \(try rowCount(offset, "OFFSET", "2201X", missing: "0"))" }
    return text
  }

  /// SQLite's LIMIT and OFFSET cannot name columns, so the rows are numbered instead.
  private mutating func numberedRows(_ query: Query) throws(SQLError) -> SQLText {
    var all = query
    (all.commonTables, all.limit, all.offset) = ([], nil, nil)
    let rows = try self.query(all.orderBy.isEmpty ? all : all.fenced)
    let limit = try rowCount(query.limit, "LIMIT", "2201W", missing: "-1")
    let offset = try rowCount(query.offset, "OFFSET", "2201X", missing: "0")
    heaviest += Self.queryWeight
    return
      "SELECT \(query.columns.isEmpty ? "c1" : outputList(query.columns)) FROM (SELECT *, row_number() OVER () AS n "
      + "FROM (\(rows))) WHERE n > \(offset) AND (\(limit) < 0 OR n - \(offset) <= \(limit))"
  }

  private mutating func rowCount(
    _ expression: TypedExpression?, _ clause: SQLText, _ state: SQLText, missing: SQLText
  ) throws(SQLError) -> SQLText {
    guard let expression else { return missing }
    let text = try self.expression(expression)
    if case .constant = expression { return text }
    let isNamed = expression.isVolatile || expression.hasSubquery
    let count = isNamed ? "n" : text
    let checked: SQLText =
      "(CASE WHEN \(count) < 0 THEN pg_raise('\(state)', '\(clause) must not be negative') "
      + "ELSE coalesce(\(count), \(missing)) END)"
    return isNamed ? "(SELECT \(checked) FROM (SELECT \(text) AS n))" : checked
  }
}

extension Query {
  package var hasTail: Bool { !orderBy.isEmpty || limit != nil || offset != nil || !commonTables.isEmpty }

  fileprivate func countsByOuterRow(_ rangeTable: RangeTable) -> Bool {
    [limit, offset].contains { $0.map { !QueryWalker.outerRelations(of: $0, rangeTable).isEmpty } == true }
  }
}
