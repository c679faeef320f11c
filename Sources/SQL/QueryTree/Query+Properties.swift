import Metadata
import MySQLValues
import SQLTree
import SQLTypes

extension Query {
  /// The SELECTs of a UNION ALL, or the only SELECT. nil if they do more than join, filter and compute columns.
  package var plainBranches: [Query]? {
    guard limit == nil, offset == nil else { return nil }
    switch body {
    case .setOperation(.union, isAll: true, let left, let right):
      guard let left = left.plainBranches, let right = right.plainBranches else { return nil }
      return left + right
    case .select(let select): return select.distinct == .no && !select.isGrouped && !select.hasWindows ? [self] : nil
    default: return nil
    }
  }

  /// Whether it, or one of its branches, has a WITH.
  package var hasWith: Bool {
    if case .setOperation(_, _, let left, let right) = body, left.hasWith || right.hasWith { return true }
    return !commonTables.isEmpty
  }

  package func appending(_ values: [TypedExpression], name: String = "", tableOID: UInt32 = 0) -> Query {
    guard case .select(var select) = body else { return self }
    select.targets += values
    var query = with(select)
    query.columns += values.map { Column(name: name, type: $0.type, tableOID: tableOID) }
    return query
  }

  package init(_ select: Select, names: [String]? = nil) {
    self.init(
      body: .select(select),
      columns: select.targets.enumerated().map { Column(name: names?[$0] ?? "c\($0 + 1)", type: $1.type) },
      outputRelation: -1)
  }

  /// SQLite computes such a subquery by itself: it neither repeats its expressions nor mixes its conditions with others.
  package var fenced: Query {
    var query = self
    query.offset = offset ?? .constant(.integer(0), .int8)
    return query
  }

  /// LIMIT plus OFFSET; nil unless the sum is a constant or a parameter.
  package var limitPlusOffset: TypedExpression? {
    guard let count = limit?.planParameter else { return nil }
    guard let offset else { return limit }
    guard case .constant(.integer(let rows)) = count, case .constant(.integer(let skipped))? = offset.planParameter,
      min(rows, skipped) >= 0, max(rows, skipped) < Int64.max / 2
    else { return nil }
    return .constant(.integer(rows + skipped), .int8)
  }

  /// Whether it returns at most one row; a scalar subquery then needs no check.
  package var hasOneRowAtMost: Bool {
    if case .constant(.integer(let count), _)? = limit, count <= 1 { return true }
    switch body {
    case .select(let select):
      return (select.isGrouped && select.groupBy.isEmpty) || select.from.isEmpty
    case .values(let rows): return rows.count <= 1
    case .setOperation: return false
    }
  }
}

extension [FromNode] {
  /// Relations that a condition may filter. Excludes those of an outer query: a condition in a subquery does not
  /// restrict their rows.
  package var filterable: Set<Int> { Set(flatMap(\.relations)).subtracting(flatMap(\.nullableRelations)) }
}

extension Select {
  /// The expressions computed for each group.
  package func outputs(_ query: Query) -> [TypedExpression] {
    targets + [having].compactMap { $0 } + query.orderBy.map(\.expression)
  }
}

extension FromNode {
  /// Relations whose columns an outer join may make null.
  package var nullableRelations: [Int] {
    switch self {
    case .relation: return []
    case .join(let kind, let left, let right, _):
      let inner = left.nullableRelations + right.nullableRelations
      switch kind {
      case .inner: return inner
      case .left: return inner + right.relations
      case .right: return inner + left.relations
      case .full: return inner + left.relations + right.relations
      }
    }
  }
}

extension Query {
  /// Whether it is like `(SELECT current_setting('app.tenant'))`, which policies often say.
  package var hasOnlyTargets: Bool {
    guard case .select(let select) = body else { return false }
    return select.from.isEmpty && commonTables.isEmpty
  }
}
