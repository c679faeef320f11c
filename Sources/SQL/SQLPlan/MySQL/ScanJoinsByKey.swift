import SQLTypes

/// Makes a join on one shard scan its first table by the primary key, as MySQL and a join of pieces do.
///
/// SQLite would scan any index that has the columns of the first conditions, and look up each row. So the first condition, which is
/// always true, names all columns that the query reads. An index that has them all can still be scanned.
struct ScanJoinsByKey {
  /// Within SQLite's limit for a function.
  private static let maximumColumns = 100

  let rewriter: Rewriter
  let usedColumns: [Int: Set<Int>]

  func apply(to query: Query) -> Query? {
    guard case .select(var select) = query.body, query.ownRelations.count > 1 else { return nil }
    let conditions = select.conditions
    var columns: [TypedExpression] = []
    for id in select.isOrdered ? [query.ownRelations[0]] : select.from.filterable.sorted() {
      if select.from.filterable == [id], isMergedIntoJoin(id) {
        columns += rewriter.columns(of: .relation(id), among: usedColumns)
      }
      guard let table = rewriter.paths(of: id, where: conditions), table.table.rowKey == .rowKey else { continue }
      // The join begins with a search.
      guard ScanOrder(table, before: Set(query.ownRelations))?.path.isScan == true else { return nil }
      if table.table.indexes.count > 1 { columns += rewriter.columns(of: .relation(id), among: usedColumns) }
    }
    guard !columns.isEmpty else { return nil }
    let arguments = [TypedExpression.constant(.boolean(true), .bool)] + columns.prefix(Self.maximumColumns)
    let first = FunctionSignature(
      kind: .function, name: "coalesce", argumentTypes: arguments.map(\.type), resultType: .bool, isStrict: false,
      implementation: .sqlite("coalesce"))
    let naming = TypedExpression.call(.init(signature: first, arguments: arguments, type: .bool))
    select.condition = .all([naming] + (select.condition?.conjuncts ?? []))
    return query.with(select)
  }

  /// Whether it is a subquery whose tables SQLite joins directly.
  private func isMergedIntoJoin(_ id: Int) -> Bool {
    guard case .subquery(let source) = rewriter.rangeTable[id].source, let branches = source.plainBranches else {
      return false
    }
    return branches.allSatisfy { !$0.ownRelations.isEmpty && $0.ownExpressions.allSatisfy(\.isPushable) }
  }
}

extension ScanJoinsByKey: RewriteRule {
  init?(_ context: RuleContext) {
    guard context.facts.isMySQL, context.facts.parts.tables.count > 1 else { return nil }
    self.init(rewriter: context.rewriter, usedColumns: context.facts.parts.usedColumns)
  }
}
