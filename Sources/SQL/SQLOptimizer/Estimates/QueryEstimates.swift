import Metadata
import SQLTypes

/// Estimates queries from the estimates of their tables, with the usual assumptions: conditions are independent, and each value
/// of the column with fewer of them has a partner.
struct QueryEstimates {
  /// For a function, a recursion, or a relation of the catalog.
  private static let unknownRows = 100.0

  let shards: ShardQueries
  private var commonTables: [Int: RowEstimate] = [:]

  init(shards: ShardQueries) { self.shards = shards }

  private func table(_ id: Int) -> TableEstimates? { TableEstimates(id, shards.rangeTable, shards.image) }

  func estimate(_ query: Query) -> RowEstimate {
    var inner = self
    for table in query.commonTables { inner.commonTables[table.id] = inner.estimate(table.query) }
    var result: RowEstimate
    switch query.body {
    case .select(let select): result = inner.estimate(select)
    case .values(let rows): result = RowEstimate(rows: Double(rows.count), widthBytes: width(rows.first ?? []))
    case .setOperation(let operation, _, let left, let right):
      let other = inner.estimate(right)
      result = inner.estimate(left)
      (result.rows, result.work) = (result.rows + (operation == .union ? other.rows : 0), result.work + other.work)
    }
    if case .constant(.integer(let offset), _)? = query.offset { result.rows = max(1, result.rows - Double(offset)) }
    if case .constant(.integer(let limit), _)? = query.limit { result.rows = min(result.rows, Double(limit)) }
    return result
  }

  /// With the conditions that concern only this relation.
  func estimate(relation id: Int, columns: [Int] = []) -> RowEstimate {
    var result = RowEstimate(rows: Self.unknownRows)
    switch shards.rangeTable[id].source {
    case .table: result = shards.filtered(id)?.estimate ?? result
    case .subquery(let query): result = estimate(query)
    case .commonTable(let common): result = commonTables[common] ?? result
    case .single: result.rows = 1
    default: break
    }
    result.widthBytes = width(columns.map { .column(relation: id, index: $0, shards.rangeTable[id].columns[$0].type) })
    return result
  }

  private func estimate(_ select: Select) -> RowEstimate {
    var result = RowEstimate(widthBytes: width(select.targets))
    for node in select.from {
      let joined = estimate(node)
      (result.rows, result.work) = (min(result.rows * joined.rows, 1e100), result.work + joined.work)
    }
    result.rows = max(1, result.rows * share(select.condition))
    var keys = select.isGrouped ? select.groupBy : select.distinct == .all ? select.targets : nil
    if case .on(let distinct) = select.distinct { keys = distinct }
    if let keys {
      result.work += result.rows
      result.rows = min(result.rows, keys.map { distinctValues($0) ?? 200 }.reduce(1, *))
    }
    return result
  }

  private func estimate(_ node: FromNode) -> RowEstimate {
    switch node {
    case .relation(let id): return estimate(relation: id)
    case .join(let kind, let left, let right, let condition):
      let (first, second) = (estimate(left), estimate(right))
      let preserved = max(
        kind == .left || kind == .full ? first.rows : 1, kind == .right || kind == .full ? second.rows : 1)
      return RowEstimate(
        rows: min(max(preserved, first.rows * second.rows * share(condition)), 1e100), work: first.work + second.work)
    }
  }

  /// For the conjuncts that no table has counted yet.
  private func share(_ condition: TypedExpression?) -> Double {
    (condition?.conjuncts ?? []).reduce(1) { share, conjunct in
      if conjunct.relations.contains(where: { shards.predicates[$0]?.contains(conjunct) == true }) { return share }
      guard case .call(let call) = conjunct, call.signature.name == "=" else { return share / 2 }
      return share / (call.arguments.compactMap(distinctValues).max() ?? Self.unknownRows)
    }
  }

  private func distinctValues(_ value: TypedExpression) -> Double? {
    if case .column(let id, let index, _) = value.unwrapped { table(id)?.distinctValues(index) } else { nil }
  }

  private func width(_ values: [TypedExpression]) -> Int {
    values.reduce(0) { sum, value in
      if let fixed = value.type.fixedBytes { return sum + fixed }
      guard case .column(let id, let index, _) = value else { return sum + 32 }
      return sum + (table(id)?.widthBytes(index) ?? 32)
    }
  }
}
