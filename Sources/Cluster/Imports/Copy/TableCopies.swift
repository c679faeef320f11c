import Metadata
import Synchronization

/// Gives the cluster's tables the rows of a snapshot, several ranges at a time. Rows from an interrupted copy stay if they are
/// unchanged. `docs/design/imports.md` says why the result is exact.
final class TableCopies {
  private struct Job: Sendable {
    /// In `tables`.
    var place: Int
    var range: ImportedTable
  }

  private struct State {
    /// Ranges that may still differ from the snapshot.
    var open: [Job] = []
    /// The snapshot's rows in the other ranges, by the places of the tables.
    var rows: [Int: UInt64] = [:]
  }

  private let run: ImportRun
  private var control: ImportControl { run.control }
  private let tables: [ImportedTable]
  private let workers: Workers
  private let state = Mutex(State())
  private var start = (bytes: UInt64(0), milliseconds: nowMilliseconds)

  init(_ run: ImportRun, _ tables: [ImportedTable], _ workers: Workers) {
    (self.run, self.workers) = (run, workers)
    self.tables = run.streamed(tables).sorted { $0.sizeBytes > $1.sizeBytes }
  }

  /// - Parameter resumes: the cluster's tables may have rows.
  func copy(resumes: Bool) throws {
    try control.advance {
      if !resumes { $0 = Import.Progress() }
      $0.totalBytes = tables.reduce(0) { $0 + $1.sizeBytes }
    }
    start = (control.progress.bytes, nowMilliseconds)
    let target = try workers.connect()
    let resumed = try tables.indices.filter { try resumes && target.hasRows(in: tables[$0]) }
    // New ranges come first, so that a copy advances however often it is interrupted.
    try copyEmptyRanges(of: Array(tables.indices), resumed: Set(resumed))
    // The first round deletes all outdated rows. Until then, one of them may hold a unique value that another row has now.
    for _ in 0..<2 {
      try workers.run(state.withLock { exchange(&$0.open, with: []) }) { [self] job, source, target in
        try reading(job.range, source, target) { try record(job, rows: $0.update(job.range)) }
      }
    }
    let result = state.withLock { $0 }
    let failed = try resumed.filter { place in
      try result.open.contains { $0.place == place }
        || UInt64(target.text("SELECT count(*) FROM \(target.from(tables[place]))")) != result.rows[place]
    }
    for place in failed {
      state.withLock { $0.rows[place] = nil }
      // TRUNCATE is refused if a foreign key refers to the table.
      let name = target.ownRows(of: tables[place])
      if (try? target.run("TRUNCATE \(name)")) == nil { try target.run("DELETE FROM \(name)") }
    }
    try copyEmptyRanges(of: failed, resumed: [])
    let rows = state.withLock { $0.rows.values.reduce(0, +) }
    try control.advance { $0.rows = rows }
  }

  private func copyEmptyRanges(of places: [Int], resumed: Set<Int>) throws {
    let all = places.map { (place: $0, ranges: TableRanges(tables[$0], isResumed: resumed.contains($0))) }
    // Rows load fastest in key order, so workers share a table only when no table is left to begin.
    try workers.run(workers.snapshot.readers.flatMap { _ in all }) { [self] job, source, target in
      guard case let ranges = job.ranges, !ranges.isExhausted else { return }
      try reading(ranges.table, source, target) { copy in
        while let range = try ranges.next(for: source) {
          let rows =
            try ranges.isResumed && target.hasRows(in: range) ? nil : copy.load(range, mayCollide: ranges.isResumed)
          record(Job(place: job.place, range: range), rows: rows)
        }
      }
    }
  }

  /// - Parameter rows: nil if the range is not complete.
  private func record(_ job: Job, rows: UInt64?) {
    state.withLock { if let rows { $0.rows[job.place, default: 0] += rows } else { $0.open.append(job) } }
  }

  private func reading(
    _ table: ImportedTable, _ source: any Database, _ target: any Database, _ body: (RangeCopy) throws -> Void
  ) throws {
    let limit = control.plan.bytesPerSecond > 0 ? Int(clamping: control.plan.bytesPerSecond / 8) : .max
    try ImportFailure.about(table.text) {
      let copyTarget = try target.address == run.streamAddress ? target : run.writer(to: run.streamAddress)
      let copy = RangeCopy(
        source: source, target: target, copyTarget: copyTarget, batchLimitBytes: limit, didLoad: count)
      try source.namingRefusedRow(of: table) { try source.reading(table) { try body(copy) } }
    }
  }

  /// Reports progress, and waits if the copy is faster than its throttle.
  private func count(bytes: Int, rows: UInt64) throws {
    try control.advance {
      ($0.bytes, $0.rows) = ($0.bytes + UInt64(bytes), $0.rows + rows)
      $0.bytesPerSecond = ($0.bytes - start.bytes) * 1000 / max(1, nowMilliseconds - start.milliseconds)
    }
    guard case let limit = control.plan.bytesPerSecond, limit > 0 else { return }
    let dueMilliseconds = start.milliseconds + (control.progress.bytes - start.bytes) * 1000 / limit
    try control.sockets.sleep(milliseconds: Int(dueMilliseconds) - Int(nowMilliseconds))
  }
}
