import Metadata
import MySQLValues
import SQLTree
import SQLTypes

/// Sorts and compares UUIDs as MariaDB does, by `_uuid_key`. Both dialects store the same bytes.
///
/// Older columns and those of PostgreSQL's dialect keep the order of their bytes, because their indexes have no other.
struct UUIDOrder: AnalyzerPart {
  let analyzer: Analyzer

  /// The name is no parameter, so that SQLite finds the index on this expression.
  private static func key(_ sql: String) -> String { "mysql_brief('_uuid_key', \(sql))" }

  func key(_ value: TypedExpression) -> TypedExpression {
    typing.call("_uuid_key", [value], .bytea, .inline(Self.key("$1")))
  }

  /// Whether UUIDs are among the values, and all of those have MariaDB's order.
  func applies(to values: [TypedExpression]) -> Bool {
    guard mysql != nil, values.contains(where: { $0.type == .uuid }), analyzer.hasMySQLOrders else { return false }
    return !values.contains(where: keepsByteOrder)
  }

  private func keepsByteOrder(_ value: TypedExpression) -> Bool {
    guard value.type == .uuid else { return false }
    switch value {
    case .column(let relation, let index, _):
      if let query = analyzer.query(ofRelation: relation), index < query.columns.count {
        return query.values(ofColumn: index).contains(where: keepsByteOrder)
      }
      if case .commonTable = analyzer.rangeTable[relation].source { return false }
      // A stored expression keeps its order where the declared types are unknown, as after `pg_dump`.
      return !(typing.declaredType(of: value)?.hasUUIDOrder ?? (analyzer.expressionLevel != nil))
    case .subquery(let subquery): return subquery.query.values(ofColumn: 0).contains(where: keepsByteOrder)
    default: return value.children.contains(where: keepsByteOrder)
    }
  }

  /// The value by which an expression sorts.
  func sorted(_ value: TypedExpression) -> TypedExpression { applies(to: [value]) ? key(value) : value }

  /// Makes UUIDs of the strings that are compared with one.
  func converted(_ values: [TypedExpression]) throws(SQLError) -> [TypedExpression] {
    try applies(to: values) ? values.map(uuid) : values
  }

  /// A string as a UUID, or NULL if it is none. Other values stay as they are.
  func uuid(_ value: TypedExpression) throws(SQLError) -> TypedExpression {
    // The session binds a parameter only if it is a valid UUID.
    let isString = value.type == .unknown ? value.literal != nil : value.kind == .text || value.kind == .bytes
    return try isString ? typing.apply("_uuid", [value], .uuid) : value
  }

  /// The operands of a comparison. Equality needs no keys.
  func compared(_ pair: [TypedExpression], by symbol: String) -> [TypedExpression] {
    ["<", "<=", ">", ">="].contains(symbol) && applies(to: pair) ? pair.map(key) : pair
  }

  /// The same as an operator, for ANY and ALL; nil if the usual one applies.
  func signature(_ symbol: String, _ pair: [TypedExpression]) -> FunctionSignature? {
    guard compared(pair, by: symbol) != pair else { return nil }
    return FunctionSignature(
      kind: .function, name: "_uuid_" + symbol, argumentTypes: [.uuid, .uuid], resultType: .bool,
      implementation: .inline("(\(Self.key("$1")) \(symbol) \(Self.key("$2")))"))
  }

  /// MIN, MAX, LEAST or GREATEST, which `choose` computes.
  func extreme(of values: [TypedExpression], _ choose: ([TypedExpression]) -> TypedExpression) -> TypedExpression {
    guard applies(to: values) else { return choose(values) }
    return typing.call("_uuid_of_key", [.text("_uuid_of_key"), choose(values.map(key))], .uuid, .mysqlBrief)
  }

  /// A set operation sorts only by its columns, so a query around it sorts by the keys.
  func sorting(_ query: Query) -> Query {
    guard mysql != nil, query.orderBy.contains(where: { $0.type == .uuid }) else { return query }
    var inner = query
    inner.orderBy = []
    let id = analyzer.rangeTable.add(inner, name: "*SELECT*")
    let targets = query.columns.enumerated().map { TypedExpression.column(relation: id, index: $0, $1.type) }
    var outer = Query(
      body: .select(Select(targets: targets, from: [.relation(id)])), columns: query.columns,
      outputRelation: analyzer.rangeTable.addOutput(query.columns))
    outer.orderBy = query.orderBy.map {
      if case .column(_, let index, _) = $0.expression { $0.by(sorted(targets[index])) } else { $0 }
    }
    return outer.orderBy.contains { !targets.contains($0.expression) } ? outer : query
  }

  /// The order of pages without ORDER BY, which must agree with `id > ?`: that of the groups, or of a scan by the primary key.
  func pageOrder(of select: Select) -> [SortKey] {
    guard mysql != nil, select.distinct == .no, !select.hasWindows else { return [] }
    var values = select.groupBy
    if !select.isGrouped, select.from.count == 1, case .relation(let id) = select.from[0],
      case .table(let table) = analyzer.rangeTable[id].source, table.columns.contains(where: { $0.type == .uuid }),
      let primary = planner.image.rowKey(of: table.id)?.keyColumns
    {
      func column(_ number: Int) -> TypedExpression {
        .column(relation: id, index: number - 1, table.columns[number - 1].type)
      }
      let conjuncts = select.condition?.conjuncts ?? []
      let fixed = conjuncts.flatMap(Self.fixedValues)
      // Another index decides the order, unless all rows have the same value there.
      let others = planner.image.indexes(of: table.id).map { $0.parts[0].column }.filter { $0 > 0 && $0 != primary[0] }
        .map(column).filter { !fixed.contains($0) }
      guard select.condition?.contains({ others.contains($0) }) != true else { return [] }
      values = primary.map(column).filter { !fixed.contains($0) }
    }
    return applies(to: values)
      ? values.map { SortKey(expression: sorted($0), isDescending: false, nullsFirst: true) } : []
  }

  /// What is the same in all rows that meet the condition.
  private static func fixedValues(_ condition: TypedExpression) -> [TypedExpression] {
    switch condition {
    case .call(let call) where call.signature.isNativeEquality && call.arguments.contains(where: \.relations.isEmpty):
      call.arguments.map(\.unwrapped)
    case .isNull(let value, isNegated: false): [value]
    default: []
    }
  }
}

extension AnalyzerPart {
  var uuids: UUIDOrder { UUIDOrder(analyzer: analyzer) }
}
