import Metadata

/// What a move, split or merge does with cells.
extension MigrationPlan {
  var sources: [Int] { sourceTablets.map(Cells.tablet) }
  var targets: [Int] { targetTablets.map(Cells.tablet) }

  /// The cells of the sources, as the targets have them.
  func sorted(_ cells: [(cell: Int, value: Cell)]) -> [(cell: Int, value: Cell)] {
    cells.filter { [sources] in sources.contains(Cells.tablet($0.cell)) }.map {
      (Cells.placed($0.cell, in: target(of: $0.cell)), $0.value)
    }
  }

  func target(of cell: Int) -> Int {
    Cells.tablet(options.reshaping?.products.first { Cells.belongs(cell, to: $0.piece) }?.tabletID ?? tabletID)
  }
}

extension SimulatedShard.State {
  /// What the targets of a migration must hold, if this is the state of its origin.
  func sortedRows(_ plan: MigrationPlan) -> [(cell: Int, value: Cell)] {
    plan.sorted(plan.sources.flatMap(rows)).sorted { $0.cell < $1.cell }
  }

  /// What they hold.
  func arrivedRows(_ plan: MigrationPlan) -> [(cell: Int, value: Cell)] { plan.targets.sorted().flatMap(rows) }
}
