/// Under LIMIT, a condition such as `HAVING key IS NULL` may leave few rows of the first grouping set, and many of the next.
/// Each set then gets relations of its own, with their own conditions and pages.
struct SeparateGroupingSets: RewriteRule {
  static let settings: [Rule] = [.lookUpRows]
  private static let maximumCopies = 16

  private let rewriter: Rewriter

  init?(_ context: RuleContext) {
    let entries = context.facts.rangeTable.entries
    guard entries.count > 1, entries.contains(where: { $0.name == GroupingSets.name }) else { return nil }
    rewriter = context.rewriter
  }

  func apply(to query: Query) -> Query? {
    guard query.limit != nil, query.orderBy.isEmpty, case .select(let select) = query.body,
      let condition = select.condition,
      let id = query.ownRelations.first, rewriter.rangeTable[id].name == GroupingSets.name,
      case .subquery(let sets) = rewriter.rangeTable[id].source, rewriter.readsPieces(sets),
      testsKeys(condition, of: sets, id), rewriter.rangeTable.canCopy(sets)
    else { return nil }
    var rangeTable = rewriter.rangeTable
    func separate(_ part: Query) -> Query {
      if case .select = part.body { rangeTable.copy(part) } else { part.mapParts(separate) }
    }
    let union = separate(sets)
    rangeTable.replace(id, .subquery(union))
    if rangeTable.entries.count - rewriter.rangeTable.entries.count <= Self.maximumCopies {
      rewriter.rangeTable = rangeTable
    }
    return nil
  }

  private func testsKeys(_ condition: TypedExpression, of sets: Query, _ id: Int) -> Bool {
    if case .setOperation(_, _, let left, _) = sets.body { return testsKeys(condition, of: left, id) }
    guard case .select(let set) = sets.body else { return false }
    return condition.conjuncts.contains { $0.isPushable && !$0.substituting(id, set.targets).hasAggregate }
  }
}
