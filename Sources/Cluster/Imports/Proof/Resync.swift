import Metadata

/// Copies the tables of `Import.tablesToResync` again. The request stays until all is done, so a new run simply repeats it.
struct Resync {
  let replication: any Replication

  func run() throws {
    let (control, tables) = (replication.run.control, replication.tables)
    let names = control.state.tablesToResync
    let chosen = Set(tables.indices.filter { tables[$0].withDescendants.contains { $0.isNamed(by: names) } })
    if !chosen.isEmpty { try copy(chosen) }
    let unknown = names.filter { name in !tables.flatMap(\.withDescendants).contains { $0.isNamed(by: [name]) } }
    let problem = "the import has no table \(unknown.joined(separator: ", ")). Name another, or: kunlog import resume "
    try control.report(
      control.state.phase, problem: unknown.isEmpty ? "" : problem + control.plan.name, pauses: !unknown.isEmpty,
      outcome: .resynced(names))
  }

  private func copy(_ chosen: Set<Int>) throws {
    let (tables, snapshot) = (
      replication.tables, try replication.snapshot(after: "\(UInt64.random(in: 1...UInt64.max))")
    )
    do {
      // Their changes may not fit the receiver's rows, and the snapshot has them anyway.
      let follower = try replication.follower()
      follower.skippedTables = chosen
      try follower.finish(at: snapshot.position.value)
    }
    let workers = replication.workers(snapshot)
    var stale = chosen.sorted().map { tables[$0] }
    // The binlog lacks what the skipped changes have done to other tables through foreign keys.
    if stale.contains(where: { $0.columns.contains(where: \.cascades) }) {
      let others = tables.indices.filter { !chosen.contains($0) }.map { tables[$0] }
      stale += try TableComparison(replication.run.control, workers, sides: replication.sides).compare(others)
        .differences.map(\.table)
    }
    try replication.refill(stale, workers)
  }
}
