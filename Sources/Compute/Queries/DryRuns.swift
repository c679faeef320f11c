import ClusterTransactions
import EventLoop
import LocalSQL
import SQLPlanner
import SQLTypes
import SessionCore
import SessionModel
import ShardClient

/// Finds out which lookups a query makes, and fetches them in batches. The run that returns rows then needs no shard.
@LoopActor
struct DryRuns {
  private var query: LocalQuery
  private let lookups: BoundLookups
  private let rounds: SharedLookups
  private let run: any LocalRun
  private let columnCount: Int
  private let snapshot: ClusterSnapshot?

  init(
    _ query: LocalQuery, _ lookups: BoundLookups, _ rounds: SharedLookups, in run: any LocalRun, columnCount: Int,
    at snapshot: ClusterSnapshot?
  ) {
    (self.query, self.lookups, self.run, self.columnCount, self.snapshot) = (query, lookups, run, columnCount, snapshot)
    self.rounds = rounds
    self.query.reading.isTrial = true
  }

  /// False if the lookups cost too much, or if the query fails. The ordinary plan decides about an error, because a lookup
  /// may compute a value that a condition was to guard.
  func fetchLookups(_ values: [StoredValue], _ schedule: inout FetchSchedule) async throws(AttemptFailure) -> Bool {
    while true {
      rounds.use { $0.beginDryRun(inputRows: schedule.loadedRows) }
      let hasEnded = await runDry(values)
      try failing { () throws(SQLError) in try query.scope.check() }
      if let branch = rounds.use({ $0.takeMissedBranch() }) {
        schedule.reach(branch: branch)
        try await query.fetch(&schedule, at: snapshot, into: run)
        continue
      }
      guard let missed = rounds.use({ $0.missedLookup }) else {
        rounds.use { $0.beginLastRun() }
        return hasEnded
      }
      guard let fragments = rounds.use({ $0.beginRound() }) else { return false }
      do throws(AttemptFailure) {
        try await query.read(fragments, input: { _ in lookups.name(of: missed) }, at: snapshot) {
          (rows, place) throws(SQLError) in
          try rounds.use { (rounds) throws(SQLError) in
            try rounds.receive(rows.values, count: rows.rowCount, ofFragment: place)
          }
        }
      } catch {
        guard error.isAboutValue else { throw error }
        return false
      }
      rounds.use { $0.endRound() }
    }
  }

  /// Whether the query has run to its end.
  private func runDry(_ values: [StoredValue]) async -> Bool {
    let warnings = query.reading.session.localContext.warnings
    let mark = warnings?.mark ?? 0
    defer { warnings?.forget(after: mark) }
    run.query(lookups.sql, values: values, columnCount: columnCount)
    while !rounds.use({ $0.isExhausted }), let rows = try? await run.next(maximumRows: 1000, closesAtEnd: false) {
      if rows.areLast { return true }
      rounds.use { $0.charge(rows: rows.count) }
    }
    return false
  }
}
