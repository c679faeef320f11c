import MySQLValues
import SQLTree
import SQLTypes

extension MySQLParser {
  var isAtQuery: Bool { key == "select" || key == "with" || key == "values" || isAtSubquery }

  mutating func enclosedQuery() throws(SQLError) -> SelectStatement {
    try expect("(")
    let query = try query()
    try expect(")")
    return query
  }

  mutating func query() throws(SQLError) -> SelectStatement {
    let outer = (depth, commonTables)
    defer { (depth, commonTables) = outer }
    try descend()
    let with = try withClause()
    var query = try setOperations(onlyIntersect: false)
    let isOrdered = key == "order"
    let order = try order()
    var isNested = (query.limit ?? query.offset) != nil && (isOrdered || ["limit", "offset", "fetch"].contains(key))
    if case .setOperation = query.body, order.contains(where: \.isComputed) { isNested = true }
    if isNested {
      let inner = FromItem.subquery(query, isLateral: false, alias: TableAlias(name: "query"), location: -1)
      query = SelectStatement([.column([], isStar: true, location: -1)], from: [inner], mode: mode)
    }
    query.with = with ?? query.with
    if isOrdered { query.orderBy = order }
    if let (offset, count) = try limit() { (query.offset, query.limit) = (offset ?? query.offset, count) }
    if take("offset") { query.offset = try rowCount() }
    if query.offset != nil { take(any: "row", "rows") }
    if take("fetch", "first") || take("fetch", "next") {
      query.limit = token.kind == .word ? .integer(1) : try rowCount()
      take(any: "row", "rows")
      query.isWithTies = take("with", "ties")
      take("only")
    }
    try into()
    try locking(&query)
    try into()
    return query
  }

  private mutating func locking(_ query: inout SelectStatement) throws(SQLError) {
    let isShared = take("lock", "in", "share", "mode") || take("for", "share")
    guard isShared || take("for", "update") else { return }
    let relations = take("of") ? try list { try $0.relation() } : []
    let wait: LockWait = take("nowait") ? .noWait : take("skip", "locked") ? .skipLocked : .block
    query.locking = [LockingClause(strength: isShared ? .share : .update, wait: wait, relations: relations)]
  }

  mutating func limit() throws(SQLError) -> (offset: Expression?, count: Expression)? {
    guard take("limit") else { return nil }
    let first = try rowCount()
    if take(",") { return (first, try rowCount()) }
    return (take("offset") ? try rowCount() : nil, first)
  }

  mutating func rowCount() throws(SQLError) -> Expression {
    if key == "?" { return try placeholder() }
    return isAtName && (locals[key] != nil || programScope?.variable(key) != nil)
      ? try operand() : .integer(try integer())
  }

  /// NULL is the lowest value.
  mutating func order() throws(SQLError) -> [SortItem] {
    guard take("order", "by") else { return [] }
    return try list { parser in
      let value = try parser.expression()
      let isDescending = parser.take(any: "asc", "desc") == "desc"
      return SortItem(expression: value, isDescending: isDescending, nulls: isDescending ? .last : .first)
    }.filter { $0.expression != .null }
  }

  private mutating func into() throws(SQLError) {
    guard take("into") else { return }
    guard key != "outfile", key != "dumpfile" else { throw unsupported("writing a file on the server") }
    intoVariables = try list { parser in
      guard parser.programScope != nil, parser.isAtName else { return try parser.variableName() }
      let name = try parser.name()
      return parser.take(".") ? name + BodyParser.fieldSeparator + (try parser.name()) : name
    }
  }

  private mutating func withClause() throws(SQLError) -> WithClause? {
    guard take("with") else { return nil }
    let isRecursive = take("recursive")
    return WithClause(
      isRecursive: isRecursive,
      tables: try list { parser in
        let (name, columns) = (try parser.name(), parser.key == "(" ? try parser.names() : [])
        try parser.expect("as")
        if isRecursive { parser.commonTables.append(name) }
        defer { parser.commonTables.append(name) }
        var table = CommonTable(name: name, columnNames: columns, statement: .select(try parser.enclosedQuery()))
        if isRecursive, parser.take("cycle") {
          table.cycleColumns = try parser.list { try $0.name() }
          try parser.expect("restrict")
        }
        return table
      })
  }

  private mutating func setOperations(onlyIntersect: Bool) throws(SQLError) -> SelectStatement {
    var query = try onlyIntersect ? simpleQuery() : setOperations(onlyIntersect: true)
    while let word = onlyIntersect ? take(any: "intersect") : take(any: "union", "except") {
      try descend()
      let isAll = take(any: "all", "distinct") == "all"
      let right = try onlyIntersect ? simpleQuery() : setOperations(onlyIntersect: true)
      query = SelectStatement(
        body: .setOperation(
          onlyIntersect ? .intersect : word == "union" ? .union : .except, isAll: isAll, left: query, right: right))
      query.mysql = mode
    }
    return query
  }

  mutating func values() throws(SQLError) -> SelectStatement {
    var query = SelectStatement(
      body: .values(
        try list { parser in
          parser.take("row")
          return try parser.enclosed(mayBeEmpty: true) { try $0.expression() }
        }))
    query.mysql = mode
    return query
  }

  private mutating func simpleQuery() throws(SQLError) -> SelectStatement {
    if key == "(" { return try enclosedQuery() }
    if take("values") { return try values() }
    try expect("select")
    var core = SelectCore(targets: [])
    while let word = take(
      any: "all", "distinct", "distinctrow", "unique", "sql_calc_found_rows", "high_priority", "straight_join",
      "sql_cache",
      "sql_no_cache", "sql_small_result", "sql_big_result", "sql_buffer_result")
    {
      if word.hasPrefix("distinct") || word == "unique" { core.distinct = .all }
      if word == "sql_big_result" { core.sortsGroups = true }
      if word == "sql_calc_found_rows" { parsed.countsAllRows = true }
    }
    core.targets = try list { try $0.target() }
    try into()
    if take("from"), !take("dual") { core.from = try list { try $0.joins() } }
    if take("where") { core.condition = try expression() }
    var order: [SortItem] = []
    if take("group", "by") {
      order = try list {
        SortItem(expression: try $0.expression(), isDescending: $0.take(any: "asc", "desc") == "desc", nulls: .last)
      }
      core.groupBy = order.map(\.expression)
      if take("with", "rollup") {
        core.groupBy = [.groupingSet("rollup", core.groupBy, location: -1)]
      } else {
        order = order.contains(where: \.isDescending) ? order.map(\.withNullsLowest) : []
      }
    }
    if take("having") { core.having = try expression() }
    if take("window") {
      core.windows = try list { parser in
        let name = try parser.name()
        try parser.expect("as")
        var window = try parser.window()
        window.name = name
        return window
      }
    }
    var query = SelectStatement(body: .select(core))
    (query.mysql, query.orderBy) = (mode, order)
    return query
  }

  /// A column without an alias is named by its text.
  mutating func target() throws(SQLError) -> SelectTarget {
    let start = location
    let value = take("*") ? .column([], isStar: true, location: start) : try expression()
    var name = lexer.text(start..<min(peek(-1).end, start + 255))
    switch value.withoutIntroducer {
    case .column(_, true, _): return SelectTarget(expression: value, location: start)
    case .column(let parts, _, _): name = parts[parts.count - 1]
    case .constant(.string(let text), _) where name != "?":
      name = String(text.unicodeScalars.drop { $0 == " " }.prefix(255))
    case _ where place > 1 && peek(-2).start == start && peek(-2).key == "_binary" && peek(-1).kind == .string:
      name = peek(-1).text
    case _ where token.start > start && peek(-1).start == start && peek(-1).kind == .string: name = peek(-1).text
    case .null where name != "?": name = "NULL"
    default: break
    }
    return SelectTarget(
      expression: value, alias: take("as") || isAtAlias || token.kind == .string ? try word() : name, location: start)
  }

  // MARK: FROM

  private var isAtAlias: Bool {
    isAtName && !(key == "window" && peek(2).key == "as") && !(key == "end" && programScope != nil)
  }

  mutating func joins() throws(SQLError) -> FromItem {
    let outer = depth
    defer { depth = outer }
    try descend()
    let first = try table()
    // Their left sides are set at the end.
    var joins: [JoinedTable] = []
    while ["join", "inner", "cross", "left", "right", "natural", "straight_join"].contains(key) {
      try descend()
      let isNatural = take("natural")
      let side = take(any: "inner", "cross", "left", "right")
      take("outer")
      if !take("straight_join") { try expect("join") }
      var join = JoinedTable(
        kind: side == "left" ? .left : side == "right" ? .right : .inner, isNatural: isNatural, left: first,
        right: try table())
      join.ordersLikeMySQL = !isOlderView
      joins.append(join)
      // In `a JOIN b JOIN c ON x ON y`, the last condition joins a with all that follows it.
      while key == "using" || key == "on" && peek().key != "duplicate",
        let open = joins.lastIndex(where: { $0.condition == nil && $0.using.isEmpty && !$0.isNatural })
      {
        joins[open].right = joins[open].right.followed(by: joins[(open + 1)...])
        joins.removeSubrange((open + 1)...)
        if take(any: "on", "using") == "on" {
          joins[open].condition = try expression()
        } else {
          joins[open].using = try names()
        }
      }
    }
    return first.followed(by: joins[...])
  }

  private mutating func table() throws(SQLError) -> FromItem {
    if take("{", "oj") {
      let item = try joins()
      try expect("}")
      return item
    }
    if key == "json_table", take("json_table", "(") { return try jsonTable() }
    let isLateral = peek().key == "(" && take("lateral")
    if isAtSubquery || key == "(" && peek().key == "values" {
      let (start, query) = (location, try enclosedQuery())
      take("as")
      return .subquery(
        query, isLateral: isLateral, alias: TableAlias(name: try name(), columnNames: key == "(" ? try names() : []),
        location: start)
    }
    if key == "(" {
      let items = try enclosed { parser in
        try parser.descend()
        return try parser.joins()
      }
      return items.dropFirst().reduce(items[0]) { .join(JoinedTable(kind: .inner, left: $0, right: $1)) }
    }
    var table = try relation()
    var alias = try selectPartition(of: &table)
    if table.schema == nil, !commonTables.contains(table.name),
      let common = commonTables.last(where: { $0.lowercased() == table.name.lowercased() })
    {
      (alias, table.name) = (table.name, common)
    }
    if take("as") || isAtAlias { alias = try name() }
    while let kind = take(any: "use", "force", "ignore").flatMap(IndexHint.Kind.init) {
      if !take("index") { try expect("key") }
      let purpose: IndexHint.Purpose? =
        take("for", "join") ? .search : take("for", "order", "by") || take("for", "group", "by") ? .order : nil
      table.indexHints.append(
        IndexHint(kind: kind, purpose: purpose, names: try enclosed(mayBeEmpty: true) { try $0.word() }))
    }
    return .table(table, alias: alias.map { TableAlias(name: $0) })
  }

  /// If `PARTITION (p)` follows, replaces the table with that partition, and returns the table's name as its alias.
  mutating func selectPartition(of table: inout RelationName) throws(SQLError) -> String? {
    guard take("partition") else { return nil }
    let partitions = try enclosed { try $0.name(of: .partition) }
    guard partitions.count == 1 else { throw unsupported("naming several partitions") }
    // The stored text of a view names the partition's table already.
    let suffix = MySQLQuoting.table(ofPartition: partitions[0], in: "")
    let alias = table.name.hasSuffix(suffix) ? String(table.name.dropLast(suffix.count)) : table.name
    table.name = MySQLQuoting.table(ofPartition: partitions[0], in: alias)
    table.isSelectedPartition = true
    return alias
  }
}

extension FromItem {
  fileprivate func followed(by joins: ArraySlice<JoinedTable>) -> FromItem {
    joins.reduce(self) { left, next in
      var join = next
      join.left = left
      return .join(join)
    }
  }
}

extension SortItem {
  fileprivate var withNullsLowest: SortItem {
    SortItem(expression: expression, isDescending: isDescending, nulls: isDescending ? .last : .first)
  }

  fileprivate var isComputed: Bool {
    switch expression {
    case .column, .constant(.integer, _): false
    default: true
    }
  }
}
