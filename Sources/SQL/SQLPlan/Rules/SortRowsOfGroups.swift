/// In MySQL's dialect, the compute node sorts the rows that it groups itself, if a group shows their order (`KeepSpelling`).
struct SortRowsOfGroups: RewriteRule {
  private let scanOrder: KeepScanOrder

  init?(_ context: RuleContext) {
    guard let scanOrder = KeepScanOrder(context) else { return nil }
    self.scanOrder = scanOrder
  }

  func apply(to query: Query) -> Query? { KeepSpelling(query, scanOrder)?.sortingRows(of: query) }
}
