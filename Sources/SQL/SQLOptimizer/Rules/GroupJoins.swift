import SQLTypes

/// Of a join that shards cannot run as a whole, the tables that lie together partition by partition become an island.
///
/// Not if another table has a condition. Its keys then narrow these tables one after another, which is several times faster.
struct GroupJoins: RewriteRule {
  static let settings: [Rule] = [.groupJoins]

  private let rewriter: Rewriter
  /// See `PredicateCollector.shared`.
  private let shared: Set<Int>
  private var rangeTable: RangeTable { rewriter.rangeTable }

  init(_ context: RuleContext) { (rewriter, shared) = (context.rewriter, context.facts.collector.shared) }

  func apply(to query: Query) -> Query? {
    // With LIMIT, fetching the first rows of one table is better.
    guard case .select(var select) = query.body, query.ownRelations.count > 1, query.limit == nil || select.isGrouped,
      !select.isOrdered, shared.isDisjoint(with: query.ownRelations),
      select.from.allSatisfy({ $0.isMovable(rangeTable) })
    else { return nil }
    var (items, conjuncts) = ([FromNode](), select.condition?.conjuncts ?? [])
    func flatten(_ node: FromNode) {
      guard case .join(.inner, let left, let right, let condition) = node else { return items.append(node) }
      conjuncts += condition?.conjuncts ?? []
      [left, right].forEach(flatten)
    }
    select.from.forEach(flatten)
    let tables = items.compactMap { if case .relation(let id) = $0, estimates(id) != nil { id } else { nil } }
    guard let group = tables.lazy.map({ group(from: $0, tables, conjuncts) }).first(where: { $0.count > 1 }) else {
      return nil
    }
    var island = rows(of: group, conjuncts)
    select.from = items.filter { Set(group).isDisjoint(with: $0.relations) }
    select.condition = .all(conjuncts.filter { island.condition?.conjuncts.contains($0) != true })
    guard items.count == tables.count,
      select.condition?.conjuncts.allSatisfy({ $0.relations.count > 1 && !$0.hasSubquery }) != false
    else { return nil }
    let rest = TypedExpression.subquery(TypedSubquery(kind: .exists, query: query.with(select)))
    let used = rangeTable.columns(in: [rest], of: Set(group))
    island.targets = used.isEmpty ? [.constant(.null, .int4)] : used
    let (node, columns) = rewriter.addIsland(Query(island))
    let replacements = Dictionary(uniqueKeysWithValues: zip(used, columns))
    let result = rewriter.rangeTable.replace(in: query.with(select)) { replacements[$0] }
    guard case .select(var joined) = result.body else { return nil }
    joined.from.insert(node, at: 0)
    return result.with(joined)
  }

  private func estimates(_ id: Int) -> TableEstimates? { TableEstimates(id, rangeTable, rewriter.image) }

  /// Adds tables of which each row finds at most one, so that the island has no more rows than the first table.
  private func group(from first: Int, _ tables: [Int], _ conjuncts: [TypedExpression]) -> [Int] {
    var group = [first]
    while let next = tables.first(where: { id in
      !group.contains(id) && isFoundByKey(id, from: group, conjuncts)
        && rewriter.colocation(of: Query(rows(of: group + [id], conjuncts)))?.drivers.isEmpty == false
    }) {
      group.append(next)
    }
    return group
  }

  private func isFoundByKey(_ id: Int, from group: [Int], _ conjuncts: [TypedExpression]) -> Bool {
    guard let table = estimates(id) else { return false }
    var columns: Set<Int> = []
    for case .call(let call) in conjuncts where call.signature.isNativeEquality {
      for (side, other) in zip(call.arguments, call.arguments.reversed())
      where !other.relations.isEmpty && other.relations.isSubset(of: group) && other.isPushable {
        if let column = table.column(side) { columns.insert(column) }
      }
    }
    return table.hasUniqueKey(within: columns)
  }

  private func rows(of group: [Int], _ conjuncts: [TypedExpression]) -> Select {
    let own = conjuncts.filter { !$0.relations.isEmpty && $0.relations.isSubset(of: group) && $0.isPushable }
    return Select(targets: [], from: group.map { .relation($0) }, condition: .all(own))
  }
}
