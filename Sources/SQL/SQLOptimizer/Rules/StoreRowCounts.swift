/// `LimitBranches` copies the LIMIT and OFFSET of a union. If they have a subquery or a volatile call, they first move into WITH,
/// so that all copies have one value.
struct StoreRowCounts: RewriteRule {
  static let settings = LimitBranches.settings
  static let scope = RuleScope.root

  private let branches: LimitBranches

  init?(_ context: RuleContext) {
    guard let branches = LimitBranches(context) else { return nil }
    self.branches = branches
  }

  func apply(to root: Query) -> Query? {
    CommonTableMoves(rewriter: branches.rewriter).storingCounts(in: root, where: branches.passesComputedCount)
  }
}
