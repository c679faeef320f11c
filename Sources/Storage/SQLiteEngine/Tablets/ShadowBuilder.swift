import EventLoop
import Metadata
import SQLTypes
import StorageEngine

/// Fills a tablet's `ShadowFile` in the background.
///
/// It works in pieces and rests in between. A copy that keeps the table's definition also leaves the processor to others,
/// since nobody waits for it but the statement that has asked for it.
@LoopActor
final class ShadowBuilder {
  /// How long a piece should take.
  private static let pieceNanoseconds: UInt64 = 25_000_000
  /// The copy follows closely if it has to repeat fewer changes than this.
  private static let closeChanges = 2000
  private static let followMilliseconds = 50

  let file: ShadowFile
  /// The copy has the definition that the tablet had when it began.
  let compacts: Bool
  private let worker: WorkerThread
  private let maker: TabletMaker
  private(set) var state = TabletShadow()
  var isPaused = false
  private var task: Task<Void, Never>?

  init(_ file: ShadowFile, _ maker: TabletMaker, compacts: Bool) {
    (self.file, self.maker, self.compacts) = (file, maker, compacts)
    let isForIndexes = file.table.definitionIndex == file.former.definitionIndex
    worker = WorkerThread(name: "shadow", isBackground: isForIndexes)
    task = LoopActor.start { [weak self] in await self?.build() }
  }

  /// Ends the work in the background. `file` may be used then.
  func stop() async {
    task?.cancel()
    await task?.value
    task = nil
  }

  /// Ends it and removes the file.
  func abandon() async {
    await stop()
    await run { [file] () in file.remove() }
    worker.shutdown()
  }

  /// Makes the file equal to the tablet, which nothing changes meanwhile. False: its rows do not fit, or there is no
  /// space for them; then the file is gone.
  func complete(indexes: [IndexDefinition], _ summary: TabletSummary) async -> Bool {
    await stop()
    let isComplete = await run { [file, state] () -> Bool in
      do throws(EngineFailure) {
        if let error = state.failure { throw EngineFailure(error: error) }
        try file.complete(indexes: indexes, summary)
        return true
      } catch {
        file.remove()
        return false
      }
    }
    worker.shutdown()
    return isComplete
  }

  private func build() async {
    do {
      try await job { [file, maker] () throws(EngineFailure) in try file.open(maker) }
      try await copy()
      while try await job({ [file] () throws(EngineFailure) in try file.buildIndex() }) {
        try await rest(since: Loop.now)
      }
      while true {
        let changes = try await job { [file] () throws(EngineFailure) in try file.step(rows: 0) }
        if changes < Self.closeChanges {
          state.isReady = true
          try await loopSleep(milliseconds: Self.followMilliseconds)
        }
      }
    } catch let failure as EngineFailure {
      state.failure = failure.error
    } catch {
      // Stopped.
    }
  }

  private func copy() async throws {
    var limit = 1000
    var isCopied = false
    while !isCopied {
      while isPaused { try await loopSleep(milliseconds: Self.followMilliseconds) }
      let begun = Loop.now
      let (rows, isLast) = try await job { [file, limit] () throws(EngineFailure) in
        try file.step(rows: limit)
        return (file.rows, file.isCopied)
      }
      state.rows = rows
      isCopied = isLast
      let taken = max(1, Loop.now - begun)
      let wanted = Double(limit) * min(2, max(0.5, Double(Self.pieceNanoseconds) / Double(taken)))
      limit = min(50_000, max(200, Int(wanted)))
      try await rest(since: begun)
    }
  }

  /// Rests for a third of the time that was worked, and longer if the loop is late: then statements wait too.
  private func rest(since begun: UInt64) async throws {
    let worked = Int((Loop.now - begun) / 1_000_000)
    let pause = max(1, min(50, worked / 3))
    let start = Loop.now
    try await loopSleep(milliseconds: pause)
    let late = Int((Loop.now - start) / 1_000_000) - pause
    if late > 3 { try await loopSleep(milliseconds: min(100, late * 5)) }
  }

  // MARK: The thread

  private func job<T: Sendable>(
    _ work: @escaping @Sendable () throws(EngineFailure) -> T
  ) async throws -> T {
    let result = await run { () -> Result<T, EngineFailure> in
      do throws(EngineFailure) { return .success(try work()) } catch { return .failure(error) }
    }
    try Task.checkCancellation()
    return try result.get()
  }

  private func run<T: Sendable>(_ work: @escaping @Sendable () -> T) async -> T {
    await withUnsafeContinuation { continuation in
      let isTaken = worker.run(work) { continuation.resume(returning: $0) }
      precondition(isTaken, "the thread ends last")
    }
  }
}

// Copies of tablets, for schema changes or to compact them.
extension SQLiteEngine {
  /// How long a replaced file keeps its name, for readers that are about to open it.
  private static let replacedMilliseconds = 10_000

  package func lockShared(_ tablet: TabletID) async {
    try? await tabletLocks.acquire(tablet, .shared, for: .shadow(tablet), timeoutMilliseconds: 0)
  }

  package func releaseShared(_ tablet: TabletID) { tabletLocks.release(tablet, by: .shadow(tablet)) }

  package func shadow(of tablet: TabletID) -> TabletShadow? { shadows[tablet]?.state }

  package var shadowedTablets: Set<TabletID> { notingChanges.union(shadows.keys) }

  package func pauseShadow(of tablet: TabletID, _ isPaused: Bool) { shadows[tablet]?.isPaused = isPaused }

  func beginShadow(
    _ id: TabletID, _ table: TableDefinition, _ indexes: [IndexDefinition], at index: UInt64
  ) async throws(SQLError) {
    let compacts = tablets[id]?.isDefined(as: table, indexes) == true
    if let present = shadows[id], present.state.failure == nil, present.compacts == compacts,
      present.file.fits(table, indexes) != nil
    {
      return
    }
    await abandonShadow(of: id)
    let former = try await change(id, at: index) { (connection) throws(EngineFailure) in
      try ShadowFile.noteChanges(connection, id)
    }
    notingChanges.insert(id)
    let file = ShadowFile(
      id: id, former, table: table, indexes: indexes, path: directory.nextPath(id),
      presentPath: directory.tabletPath(id))
    shadows[id] = ShadowBuilder(file, maker, compacts: compacts)
  }

  func endShadow(of id: TabletID, at index: UInt64) async throws(SQLError) {
    await abandonShadow(of: id)
    try await change(id, at: index) { (connection) throws(EngineFailure) in
      try ShadowFile.forgetChanges(connection)
    }
    notingChanges.remove(id)
  }

  func abandonShadow(of id: TabletID) async { await shadows.removeValue(forKey: id)?.abandon() }

  func abandonShadows() async { for id in shadows.keys.sorted() { await abandonShadow(of: id) } }

  /// Puts the copy in the tablet's place if it was made for this definition. False: the tablet is as it was.
  func takeShadow(
    of id: TabletID, _ table: TableDefinition, _ indexes: [IndexDefinition], at index: UInt64
  ) async throws(SQLError) -> Bool {
    guard let builder = shadows.removeValue(forKey: id), let summary = tablets[id] else { return false }
    // A copy that only compacts may be far from complete, and the change is then quicker in place.
    guard summary.isUsable, !builder.compacts, let recorded = builder.file.fits(table, indexes)
    else {
      await builder.abandon()
      return false
    }
    return try await replace(id, by: builder, indexes: recorded, definitionIndex: table.definitionIndex, at: index)
  }

  func compact(_ id: TabletID, _ summary: TabletSummary, at index: UInt64) async throws(SQLError) {
    guard let builder = shadows[id], summary.isUsable, summary.isDefined(as: builder.file.table, builder.file.indexes)
    else {
      return try await endShadow(of: id, at: index)
    }
    shadows[id] = nil
    let indexes = builder.file.indexes
    if try await !replace(id, by: builder, indexes: indexes, definitionIndex: summary.definitionIndex, at: index) {
      try await endShadow(of: id, at: index)
    }
  }

  private func replace(
    _ id: TabletID, by builder: ShadowBuilder, indexes: [IndexDefinition], definitionIndex: UInt64,
    at index: UInt64
  ) async throws(SQLError) -> Bool {
    guard var summary = tablets[id] else { return false }
    (summary.appliedIndex, summary.definitionIndex) = (index, definitionIndex)
    guard await builder.complete(indexes: indexes, summary) else { return false }
    let (directory, path) = (directory, builder.file.path)
    let replaced = try await onWorker { () throws(FileError) in try directory.replaceTablet(id, by: path) }
    pool.retire(id)
    notingChanges.remove(id)
    contains(id, through: index)
    LoopActor.start { [weak self] in
      try? await loopSleep(milliseconds: Self.replacedMilliseconds)
      // If the engine is closed before, its next start removes them.
      self?.removeReplaced(replaced, of: id)
    }
    return true
  }

  private func removeReplaced(_ files: [String], of id: TabletID) {
    // A snapshot may have brought the tablet back under its first name.
    let present = directory.tabletPath(id)
    try? remover.remove(files.filter { !$0.hasPrefix(present) })
  }

  /// All indexes with which the copy was made, the new one among them; nil: there is no copy with it.
  func shadowIndexes(of id: TabletID, with new: IndexDefinition) -> [IndexDefinition]? {
    guard let file = shadows[id]?.file, let present = tablets[id]?.indexes else { return nil }
    let known = file.indexes.filter { $0.isRowKey || present.contains($0.id) }
    guard known.count == file.indexes.count - 1 else { return nil }
    return known + [new]
  }

  /// Changes a tablet while transactions may hold rows of it.
  private func change<T: Sendable>(
    _ id: TabletID, at index: UInt64, _ body: @escaping @Sendable (TabletConnection) throws(EngineFailure) -> T
  ) async throws(SQLError) -> T {
    var appliers: [TabletID: TabletConnection] = [:]
    let connection = try await applier(of: id, &appliers)
    let result: Result<T, EngineFailure> = await workers.run {
      do throws(EngineFailure) {
        try connection.run("BEGIN IMMEDIATE")
        let result = try body(connection)
        try connection.setAppliedIndex(index)
        try connection.run("COMMIT")
        return .success(result)
      } catch {
        connection.rollBack()
        return .failure(error)
      }
    }
    pool.close([connection])
    do throws(EngineFailure) {
      let value = try result.get()
      contains(id, through: index)
      return value
    } catch {
      throw error.error
    }
  }
}
