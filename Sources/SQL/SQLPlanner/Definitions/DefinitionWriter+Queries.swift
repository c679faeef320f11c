import SQLTree
import SQLTypes

// Queries, laid out as PostgreSQL prints views. `start` is the indentation of a query; its clauses stand a little deeper.
extension DefinitionWriter {
  /// - Parameter names: the names of the output columns, if they are not the query's own.
  mutating func query(_ query: Query, names: [String]? = nil) throws(SQLError) {
    let (start, outer) = (indentation, namesTables)
    defer { (indentation, namesTables) = (start, outer) }
    if !text.isEmpty { namesTables = true }
    if !query.commonTables.isEmpty { try commonTables(query.commonTables) }
    var isSetOperation = false
    switch query.body {
    case .select(let select): try self.select(select, names ?? query.columns.map(\.name))
    case .values(let rows): try values(rows)
    case .setOperation(let operation, let isAll, let left, let right):
      isSetOperation = true
      try setOperation(operation, isAll, left, right, names ?? query.columns.map(\.name))
    }
    let depth = isSetOperation ? max(start - 8, 0) : start
    if !query.orderBy.isEmpty {
      line(" ORDER BY ", depth + 1)
      var positions: [Int]?
      if isSetOperation {
        positions = query.orderBy.compactMap {
          if case .column(_, let index, _) = $0.expression { index + 1 } else { nil }
        }
        guard positions?.count == query.orderBy.count else { throw Self.unwritable }
      }
      try order(query.orderBy, positions: positions)
    }
    for (word, count) in [(" OFFSET ", query.offset), (" LIMIT ", query.limit)] {
      guard let count else { continue }
      line(word, depth)
      try write(withoutPromotion(count))
    }
  }

  private mutating func commonTables(_ tables: [CommonTableQuery]) throws(SQLError) {
    text += " WITH " + (tables.contains(where: \.isRecursive) ? "RECURSIVE " : "")
    indentation += 8
    for (place, table) in tables.enumerated() {
      let known = analyzer.commonTables[table.id].columns.map(\.name)
      text += (place > 0 ? ", " : "") + Quoting.name(table.name)
      if known != table.query.columns.map(\.name) {
        text += "(" + known.map(Quoting.name).joined(separator: ", ") + ")"
      }
      text += table.isMaterialized ? " AS MATERIALIZED (" : " AS ("
      line("", indentation)
      try query(table.query)
      line(")", indentation)
    }
    indentation -= 8
    line("", indentation)
  }

  private mutating func select(_ select: Select, _ names: [String]) throws(SQLError) {
    let start = indentation
    indentation += 8
    defer { indentation = start }
    text += " SELECT"
    switch select.distinct {
    case .no: break
    case .all: text += " DISTINCT"
    case .on(let keys):
      text += " DISTINCT ON ("
      for (place, key) in keys.enumerated() {
        if place > 0 { text += ", " }
        try groupingKey(key)
      }
      text += ")"
    }
    for (place, target) in select.targets.enumerated() {
      try item(place, start) { (writer) throws(SQLError) in
        try writer.write(target)
        let name = names.indices.contains(place) ? names[place] : "?column?"
        var own = "?column?"
        if case .column(let relation, let index, _) = target {
          own = writer.analyzer.rangeTable[relation].columns[index].name
        }
        if name != own { writer.text += " AS " + Quoting.name(name) }
      }
    }
    for (place, node) in select.from.enumerated() {
      if place == 0 { line(" FROM", start + 2) }
      try item(place, start) { (writer) throws(SQLError) in try writer.from(node, start) }
    }
    if let condition = select.condition {
      line(" WHERE ", start + 1)
      try write(condition)
    }
    if !select.groupBy.isEmpty {
      line(" GROUP BY ", start + 1)
      for (place, key) in select.groupBy.enumerated() {
        if place > 0 { text += ", " }
        try groupingKey(key)
      }
    }
    if let having = select.having {
      line(" HAVING ", start)
      try write(having)
    }
  }

  /// An item of a list with one item a line.
  private mutating func item(
    _ place: Int, _ start: Int, _ body: (inout DefinitionWriter) throws(SQLError) -> Void
  ) throws(SQLError) {
    let before = text
    text = ""
    try body(&self)
    let item = text
    text = before + (place > 0 ? "," : "")
    if item.hasPrefix("\n") {
      text += item
    } else if place > 0 {
      line(item, start + 4)
    } else {
      text += " " + item
    }
  }

  private mutating func from(_ node: FromNode, _ start: Int) throws(SQLError) {
    switch node {
    case .relation(let id): try relation(id)
    case .join(let kind, let left, let right, let condition):
      open()
      try from(left, start)
      let isCross = kind == .inner && condition == nil
      line(isCross ? " CROSS JOIN " : " \(kind.words)JOIN ", start + 4)
      let isNested = if case .join = right { isPretty } else { false }
      if isNested { text += "(" }
      try from(right, start)
      if isNested { text += ")" }
      if let condition {
        text += " ON "
        open()
        try write(condition)
        close()
      } else if !isCross {
        text += " ON TRUE"
      }
      close()
    }
  }

  private mutating func relation(_ id: Int) throws(SQLError) {
    let entry = analyzer.rangeTable[id]
    var isNamed = true
    switch entry.source {
    case .table, .virtual:
      guard let oid = analyzer.origins[id].oid, let name = names.displayName(oid) else { throw Self.unwritable }
      text += name
    case .subquery(let query):
      if let oid = analyzer.origins[id].oid {
        guard let name = names.displayName(oid) else { throw Self.unwritable }
        text += name
      } else {
        text += "("
        try self.query(query)
        text += ")"
        isNamed = false
      }
    case .commonTable: text += Quoting.name(entry.name)
    default: throw Self.unwritable
    }
    if let alias = analyzer.origins[id].alias ?? (isNamed ? nil : entry.name) { text += " " + Quoting.name(alias) }
  }

  private mutating func values(_ rows: [[TypedExpression]]) throws(SQLError) {
    text += " VALUES "
    for (place, row) in rows.enumerated() {
      text += place > 0 ? ", (" : "("
      try list(row, ",")
      text += ")"
    }
  }

  private mutating func setOperation(
    _ operation: SelectStatement.SetOperation, _ isAll: Bool, _ left: Query, _ right: Query, _ names: [String]
  ) throws(SQLError) {
    var isNested = false
    if case .setOperation(let inner, let isInnerAll, _, _) = left.body {
      isNested = inner != operation || isInnerAll != isAll
    }
    try branch(left, isNested: isNested, names)
    line("\(operation.name) \(isAll ? "ALL " : "")", indentation)
    if case .setOperation = right.body { isNested = true } else { isNested = false }
    if !isNested { line("", indentation) }
    try branch(right, isNested: isNested, right.columns.map(\.name))
  }

  private mutating func branch(_ query: Query, isNested: Bool, _ names: [String]) throws(SQLError) {
    let isSetOperation = if case .setOperation = query.body { true } else { false }
    let hasTail = !query.commonTables.isEmpty || !query.orderBy.isEmpty || query.limit != nil || query.offset != nil
    let isEnclosed = isNested || hasTail
    if isEnclosed { text += "(" }
    if isSetOperation, isNested {
      indentation += 8
      line("", indentation)
    }
    try self.query(query, names: names)
    if isSetOperation, isNested {
      indentation -= 8
      line("", indentation)
    }
    if isEnclosed { text += ")" }
  }

  /// EXISTS, scalar subqueries, `x IN (SELECT …)`.
  mutating func subquery(_ subquery: TypedSubquery) throws(SQLError) {
    var closing = ")"
    switch subquery.kind {
    case .array: text += "ARRAY("
    case .scalar: text += "("
    case .exists:
      text += "(EXISTS ("
      closing = "))"
    case .compare(let tests, let operators, let isAll):
      text += "("
      if tests.count == 1 { try operand(tests[0], .other) } else { try call("", tests) }
      let name = operators.first?.name ?? "="
      text += name == "=" && !isAll ? " IN (" : " \(name) \(isAll ? "ALL" : "ANY") ("
      closing = "))"
    }
    try query(subquery.query)
    text += closing
  }
}

extension JoinedTable.Kind {
  /// `LEFT `: what stands before JOIN.
  fileprivate var words: String {
    switch self {
    case .inner: ""
    case .left: "LEFT "
    case .right: "RIGHT "
    case .full: "FULL "
    }
  }
}
