import EventLoop
import Logging
import Metadata
import MySQLStore
import SQLiteEngine
import StorageEngine
import StorageNode

/// What a leading wrapper does now and then: it drops and renames tables after the catalog, measures them, and trims the log.
@LoopActor
final class Housekeeping {
  private static let lookMilliseconds = 250
  private static let dropNanoseconds: UInt64 = 3_000_000_000
  private static let trimNanoseconds: UInt64 = 10_000_000_000
  /// Readers that are further behind get their entries from the binlog.
  private static let keptNanoseconds: UInt64 = 60_000_000_000

  private let store: PrimaryStore
  private let machine: ShardStateMachine
  private let engine: SQLiteEngine
  private let logger: Logger
  private let thread = WorkerThread(name: "housekeeping")
  private var timer: LoopTimer?
  private var isWorking = false
  /// The first entry of `_kunlog.log`.
  private(set) var firstIndex: UInt64
  /// What the log had, and what was still needed of it, at earlier times.
  private var samples: [(time: UInt64, applied: UInt64, needed: UInt64)] = []
  private var nextTrim: UInt64 = 0
  /// Whether the catalog or the tables have changed since their names were compared.
  private var mayBeMisnamed = true
  private var tabletCount = 0
  /// The dropped tables that other programs still use, and when they are tried again.
  private var tablesInUse: [String] = []
  private var nextDrop: UInt64 = 0

  init(_ store: PrimaryStore, _ machine: ShardStateMachine, _ engine: SQLiteEngine, logger: Logger) {
    (self.store, self.machine, self.engine, self.logger, firstIndex) = (
      store, machine, engine, logger, store.firstIndex
    )
    timer = LoopTimer(everyMilliseconds: Self.lookMilliseconds) { [weak self] in self?.look() }
  }

  func catalogChanged() { mayBeMisnamed = true }

  func stop() {
    timer?.cancel()
    thread.shutdown()
  }

  private func look() {
    guard !exchange(&isWorking, with: true) else { return }
    LoopActor.start { [self] in
      defer { isWorking = false }
      do {
        if store.rows.hasAbandonedTables, Loop.now >= nextDrop { try await dropAbandonedTables() }
        if exchange(&tabletCount, with: engine.tablets.count) != tabletCount || mayBeMisnamed { try await rename() }
        if Loop.now >= nextTrim { try await trimAndMeasure() }
      } catch RowStoreFailure.refused(let error) {
        logger.warning("\(error.message)")
        try? await loopSleep(milliseconds: 5000)
      } catch {
        // The leadership has ended.
      }
    }
  }

  private func dropAbandonedTables() async throws {
    let inUse = try await thread.run { [store] in try store.rows.dropAbandonedTables() }
    for name in inUse where !tablesInUse.contains(name) {
      logger.notice("table \(name) is dropped in MySQL once another program's transaction that has read it ends")
    }
    (tablesInUse, nextDrop, mayBeMisnamed) = (inUse, inUse.isEmpty ? 0 : Loop.now + Self.dropNanoseconds, true)
  }

  private func rename() async throws {
    mayBeMisnamed = false
    for (tablet, place) in try await thread.run({ [store] in store.rows.misnamedTables }) {
      mayBeMisnamed = true
      // A name is not worth making a transaction wait for another.
      try await StoredTablets.ifUnlocked(tablet, in: engine) {
        try await thread.run { [store] in try store.rows.rename(tablet, to: place) }
      }
    }
  }

  private func trimAndMeasure() async throws {
    let (now, applied) = (Loop.now, machine.appliedIndex)
    nextTrim = now + Self.trimNanoseconds
    store.history.closeIdleCursors()
    if samples.last?.applied != applied { try await thread.run { [store] in try store.rows.measure() } }
    if samples.last?.applied != applied || samples.last?.needed != machine.firstNeededIndex {
      samples.append((now, machine.appliedIndex, machine.firstNeededIndex))
    }
    guard samples.contains(where: { $0.needed > firstIndex }) else { return }
    // What was no longer needed then had ended before the checkpoint.
    let checkpoint = try await thread.run { [store] in try store.checkpointIndex() }
    guard let place = samples.lastIndex(where: { $0.time + Self.keptNanoseconds <= now && $0.applied <= checkpoint })
    else { return }
    samples.removeFirst(place)
    guard case let first = min(samples[0].needed, machine.firstNeededIndex), first > firstIndex else { return }
    firstIndex = first
    try await thread.run { [store] in try store.trim(before: first) }
  }
}
