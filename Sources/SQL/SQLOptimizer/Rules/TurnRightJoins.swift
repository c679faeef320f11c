/// `a RIGHT JOIN b` becomes `b LEFT JOIN a`. SQLite makes no index for the right side of a RIGHT JOIN, and would read all of it for
/// each row of the other.
struct TurnRightJoins: RewriteRule {
  static let settings: [Rule] = [.turnRightJoins]

  private let rewriter: Rewriter

  init?(_ context: RuleContext) {
    guard context.facts.hasRightOrFullJoin else { return nil }
    rewriter = context.rewriter
  }

  func apply(to query: Query) -> Query? {
    guard case .select(var select) = query.body, select.from.contains(where: \.hasRightOrFullJoin) else { return nil }
    select.from = select.from.map { $0.isMovable(rewriter.rangeTable) ? turned($0) : $0 }
    return query.with(select)
  }

  private func turned(_ node: FromNode) -> FromNode {
    guard case .join(let kind, let left, let right, let condition) = node else { return node }
    return kind == .right
      ? .join(.left, turned(right), turned(left), condition: condition)
      : .join(kind, turned(left), turned(right), condition: condition)
  }
}

extension FromNode {
  /// False if an entry must keep its place, because it uses its neighbours or is a function.
  func isMovable(_ rangeTable: RangeTable) -> Bool {
    relations.allSatisfy { id in
      switch rangeTable[id].source {
      case .table, .virtual, .subquery, .commonTable: !rangeTable[id].isLateral
      default: false
      }
    }
  }
}
