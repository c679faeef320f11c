import Metadata
import SQLTree
import SQLTypes

// `tableoid`, `ctid` and `xmin`. Rows have no place in a heap and no number of a transaction, so the last two are computed.
extension ExpressionAnalyzer {
  package static let tableOIDColumn = "tableoid"
  static let systemColumns: Set<String> = ["ctid", "xmin", "xmax", "cmin", "cmax", tableOIDColumn]
  /// SQLite's functions take at most 127.
  private static let hashedArguments = 100

  func systemColumn(_ name: String, _ item: Scope.Item, at location: SourceLocation) throws(SQLError) -> Scope.Column {
    let missing = failure(.undefinedColumn, "column \"\(name)\" does not exist", at: location).about(name)
    guard case .column(let id, _, _)? = item.columns.first?.expression else { throw missing }
    let value: TypedExpression
    switch (analyzer.rangeTable[id].source, name) {
    case (.virtual(let relation), Self.tableOIDColumn): value = .constant(.integer(Int64(relation.oid)), .oid)
    // Tools only compare it with what they have read before.
    case (.virtual, "xmin"), (.virtual, "xmax"): value = .constant(.integer(name == "xmin" ? 1 : 0), .xid)
    case (.table(let table), Self.tableOIDColumn): value = hidden(name, .oid, of: id, table)
    case (.table(let table), "ctid"): value = try place(of: id, table, item, at: location)
    case (.table(let table), "xmin"):
      analyzer.dependencies.readsXmin = true
      let sum = try hash(analyzer.requireReading(item.columns).map(\.expression), at: location)
      let version = typing.call("xmin", [sum], .xid, .inline("($1 & 4294967295)"))
      let isThere = item.mayBeMissing ? TypedExpression.isNull(key(of: id, table)[0], isNegated: true) : nil
      value = isThere.map { .caseWhen([.init(condition: $0, result: version)], otherwise: nil, .xid) } ?? version
    case (.subquery(let query), _) where analyzer.rangeTable.barriers.contains(id) && analyzer.table(of: id) != nil:
      value = try securedColumn(name, item, of: id, query, at: location)
    case (.subquery(let query), Self.tableOIDColumn) where analyzer.origins[id].isUnion:
      value = .column(relation: id, index: query.columns.count - 1, .oid)
    case (.subquery, _) where analyzer.origins[id].isUnion:
      throw unsupported(
        "system column \"\(name)\" of a table from which others inherit", at: location, hint: "Write ONLY.")
    case (.table, _), (.virtual, _): throw unsupported("system column \"\(name)\"", at: location)
    default: throw missing
    }
    return Scope.Column(name: name, expression: value)
  }

  /// With row security, a subquery stands for the table. It passes the system column on as a hidden one.
  private func securedColumn(
    _ name: String, _ item: Scope.Item, of id: Int, _ secured: Query, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    var (query, table) = (secured, item)
    table.mayBeMissing = false
    if case .select(let select) = query.body {
      for place in table.columns.indices {
        table.columns[place].expression = item.columns[place].expression.substituting(id, select.targets)
      }
    }
    let value = try systemColumn(name, table, at: location).expression
    let index = query.places(adding: [value])[0]
    analyzer.rangeTable.replace(id, .subquery(query))
    if index == secured.columns.count { analyzer.rangeTable.extend(id, with: [.init(name: name, type: value.type)]) }
    return .column(relation: id, index: index, value.type)
  }

  /// An integer key itself, so that its index serves conditions; else a hash of the key.
  private func place(of id: Int, _ table: TableDefinition, _ item: Scope.Item, at location: SourceLocation)
    throws(SQLError) -> TypedExpression
  {
    var parts = key(of: id, table)
    analyzer.requireReading(item.columns.filter { parts.contains($0.expression) })
    let image = planner.image
    guard image.rowKey(of: table.id) != nil || image.leaves(of: table.id).allSatisfy({ image.rowKey(of: $0.id) == nil })
    else {
      throw unsupported("ctid of a table whose partitions have primary keys of their own", at: location)
    }
    // Each tablet numbers its rows by itself.
    if image.rowKey(of: table.id) == nil, table.partitioning != nil || image.isSplit(table.id) {
      parts.append(hidden(RangeTable.tabletColumn, .int8, of: id, table))
    }
    analyzer.rangeTable.placeKeys[table.id] = parts.compactMap { typing.keyEquality($0, $0) }
    if parts.count == 1, [.int2, .int4, .int8].contains(parts[0].type) {
      return typing.call("ctid", parts, .tid, .inline("$1"))
    }
    let sum = typing.call("ctid", [try hash(parts, at: location)], .tid, .inline("$1"))
    return .caseWhen([.init(condition: .isNull(parts[0], isNegated: true), result: sum)], otherwise: nil, .tid)
  }

  func key(of id: Int, _ table: TableDefinition) -> [TypedExpression] {
    planner.image.rowKey(of: table.id)?.parts.map { analyzer.writes.column($0.column - 1, of: id) }
      ?? [hidden(RangeTable.rowColumn, .int8, of: id, table)]
  }

  private func hash(_ values: [TypedExpression], at location: SourceLocation) throws(SQLError) -> TypedExpression {
    try typing.requireLevel(FeatureLevel.textSearch, for: "this system column", at: location)
    let rest =
      values.count > Self.hashedArguments ? [try hash(Array(values.dropFirst(Self.hashedArguments)), at: location)] : []
    return typing.call("pg_row_hash", values.prefix(Self.hashedArguments) + rest, .int8, .sqlite("pg_row_hash"))
  }

  private func hidden(_ name: String, _ type: SQLType, of id: Int, _ table: TableDefinition) -> TypedExpression {
    let known = analyzer.rangeTable[id].columns[table.columns.count...].firstIndex { $0.name == name }
    if known == nil {
      analyzer.rangeTable.extend(id, with: [RangeTable.Column(name: name, type: type, isNotNull: true)])
    }
    return .column(relation: id, index: known ?? analyzer.rangeTable[id].columns.count - 1, type)
  }
}

extension TypeResolver {
  /// The built-in `=` for two values of one type; nil if there is none.
  func keyEquality(_ left: TypedExpression, _ right: TypedExpression) -> TypedExpression.Call? {
    let test = try? analyzer.inDialect(nil) { () throws(SQLError) in try operatorCall(["="], left, right, at: -1) }
    return if case .call(let call)? = test, call.signature.name == "=" { call } else { nil }
  }
}

extension Query {
  /// The columns that have these values. Missing ones are added.
  package mutating func places(adding values: [TypedExpression]) -> [Int] {
    values.map { value in
      if case .select(let select) = body, let place = select.targets.firstIndex(of: value) { return place }
      self = appending([value])
      return columns.count - 1
    }
  }
}
