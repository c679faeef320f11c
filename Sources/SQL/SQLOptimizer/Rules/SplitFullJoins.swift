import SQLTypes

/// `a FULL JOIN b` becomes `a LEFT JOIN b` and the rows of `b` that have no partner. Unless `b` has an index, SQLite would read
/// all of it for each row of `a`.
///
/// Both parts name the same relations, under other conditions. So this rule comes last, just before the SQL is written.
final class SplitFullJoins: RewriteRule {
  static let settings: [Rule] = [.splitFullJoins]
  /// Each one doubles the SQL of its sides.
  private static let maximumJoins = 4

  private typealias Key = (left: TypedExpression, right: TypedExpression, equality: FunctionSignature)

  private let rewriter: Rewriter
  private let usedColumns: [Int: Set<Int>]
  /// Whether the compute node runs the query, which finds the rows of its inputs by any columns.
  private let isLocal: Bool
  /// Grouping sets have one join in several SELECTs.
  private var unions: [FromNode: (id: Int, query: Query)] = [:]

  init?(_ context: RuleContext) {
    guard context.facts.hasRightOrFullJoin else { return nil }
    (rewriter, isLocal) = (context.rewriter, context.stage == .computeSQL)
    usedColumns = QueryParts(of: context.root, context.rewriter.rangeTable).usedColumns
  }

  func apply(to given: Query) -> Query? {
    var query = given
    while case .select(let select) = query.body, let node = select.from.lazy.compactMap(candidate).first {
      let columns = rewriter.columns(of: node, among: usedColumns)
      guard let union = unions[node]?.query ?? Self.union(of: node, columns, isOrdered: select.isOrdered) else { break }
      let id = unions[node]?.id ?? rewriter.rangeTable.add(union, name: "")
      unions[node] = (id, union)
      rewriter.rangeTable.replace(id, .subquery(union))
      query = rewriter.replace(node, in: query, bySubquery: id, returning: columns)
    }
    return query
  }

  /// The outermost FULL JOIN that gains by it.
  private func candidate(_ node: FromNode) -> FromNode? {
    guard case .join(let kind, let left, let right, let condition) = node else { return nil }
    if kind == .full, unions[node] != nil || unions.count < Self.maximumJoins, node.isMovable(rewriter.rangeTable),
      case let keys = Self.keys(condition, left, right), !keys.isEmpty,
      !keys.contains(where: { isIndexed($0.right, right) }),
      !Query(Select(targets: [], from: [node])).isVolatile(rewriter.rangeTable)
    {
      return node
    }
    return candidate(left) ?? candidate(right)
  }

  private static func keys(_ condition: TypedExpression?, _ left: FromNode, _ right: FromNode) -> [Key] {
    (condition?.conjuncts ?? []).compactMap { conjunct in
      guard case .call(let call) = conjunct, call.signature.isNativeEquality, !conjunct.hasSubquery else { return nil }
      return zip(call.arguments, call.arguments.reversed()).first {
        !$0.relations.isEmpty && $0.relations.isSubset(of: left.relations) && !$1.relations.isEmpty
          && $1.relations.isSubset(of: right.relations)
      }.map { ($0, $1, call.signature) }
    }
  }

  private func isIndexed(_ key: TypedExpression, _ side: FromNode) -> Bool {
    // SQLite's index on an expression can give a FULL JOIN wrong rows.
    guard case .column(let id, _, _) = key.unwrapped, side == .relation(id),
      case .table = rewriter.rangeTable[id].source
    else { return false }
    return isLocal || rewriter.pathPlanner.table(id, rewriter.rangeTable)?.isSearched(by: key) == true
  }

  static func union(of node: FromNode, _ columns: [TypedExpression], isOrdered: Bool) -> Query? {
    guard case .join(_, let left, let right, let condition?) = node else { return nil }
    let keys = keys(condition, left, right)
    // IN makes an index of any expressions.
    let hasPartner =
      keys.count == condition.conjuncts.count && keys.allSatisfy { $0.left.type.comparesLike($0.right.type) }
      ? TypedSubquery(
        kind: .compare(keys.map(\.right), keys.map(\.equality), isAll: false),
        query: Query(Select(targets: keys.map(\.left), from: [left])))
      : TypedSubquery(kind: .exists, query: Query(Select(targets: [], from: [left], condition: condition)))
    let isAlone = TypedExpression.caseWhen(
      [.init(condition: .subquery(hasPartner), result: .constant(.boolean(false), .bool))],
      otherwise: .constant(.boolean(true), .bool), .bool)
    let matched = Query(
      Select(targets: columns, from: [.join(.left, left, right, condition: condition)], isOrdered: isOrdered))
    let padded = columns.map { $0.relations.isSubset(of: right.relations) ? $0 : .constant(.null, $0.type) }
    let others = Query(Select(targets: padded, from: [right], condition: isAlone))
    return Query(
      body: .setOperation(.union, isAll: true, left: matched, right: others), columns: matched.columns,
      outputRelation: -1)
  }
}
