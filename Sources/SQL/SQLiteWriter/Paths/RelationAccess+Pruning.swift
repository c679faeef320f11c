import Metadata
import SQLTypes

extension RelationAccess {
  /// The tablets of a table, pruned by its conditions.
  package init(_ table: TableDefinition, _ filtered: FilteredTable?, _ image: Image) {
    let tree = PartitionTree(table.id, image: image)
    self.init(tableID: table.id, name: table.name, tablets: tree.leaves, tabletNames: tree.leafNames)
    guard let filtered else { return }
    (rangeID, keyName, estimate) = (filtered.analysis.relation, filtered.estimates.rowKey?.name, filtered.estimate)
    findsOneRow = filtered.findsOneRow
    guard image.isDivided(table), case let columns = tree.prunedColumns else { return }
    let builder = KeyRangeBuilder(filtered) { $0.on($0.kind.isPoint ? columns.all : columns.ordered) }
    if !builder.used.isEmpty { pruning = PartitionPruning(tree: tree, ranges: builder.ranges) }
  }

  package init(
    _ table: TableDefinition, _ id: Int, where conjuncts: [TypedExpression], _ rangeTable: RangeTable,
    _ planner: Planner
  ) {
    self.init(table, PathPlanner(planner).filtered(id, by: conjuncts, rangeTable), planner.image)
  }
}
