import Metadata

/// Copies the tables of `Import.tablesToResync` and `Bookmark.staleTables` again. Both lists stay until all is done, so a new run
/// simply repeats it.
struct Resync {
  let replication: any Replication
  private var bookmark: Bookmark { Bookmark(replication.plan, in: replication.receiver) }

  static func isDue(_ run: ImportRun, receiver: any Database) throws -> Bool {
    try !run.control.state.tablesToResync.isEmpty || !Bookmark(run.plan, in: receiver).staleTables().isEmpty
  }

  func run() throws {
    let (control, tables) = (replication.run.control, replication.tables)
    let (names, stale) = (control.state.tablesToResync, try bookmark.staleTables())
    let chosen = tables.indices.filter {
      stale.contains(Bookmark.digest(tables[$0]))
        || !names.isEmpty && tables[$0].withDescendants.contains { $0.isNamed(by: names) }
    }
    if !chosen.isEmpty { try copy(Set(chosen)) }
    try bookmark.clearStaleTables()
    let unknown = names.filter { name in !tables.flatMap(\.withDescendants).contains { $0.isNamed(by: [name]) } }
    let problem = "the import has no table \(unknown.joined(separator: ", ")). Name another, or: kunlog import resume "
    try control.report(
      control.state.phase, problem: unknown.isEmpty ? "" : problem + control.plan.name, pauses: !unknown.isEmpty,
      outcome: names.isEmpty ? nil : .resynced(names))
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
    } catch let failure as ImportFailure {
      // A skipped change may have reached another table through a foreign key, so that later changes do not fit there.
      guard !replication.isBack, case .resync(let names) = failure.remedy else { throw failure }
      throw try bookmark.markStale(tables.filter { names.contains($0.fullName) }, because: "its changes do not apply")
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
