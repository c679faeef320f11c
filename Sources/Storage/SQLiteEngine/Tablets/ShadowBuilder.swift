import EventLoop
import Metadata
import SQLTypes
import StorageEngine

/// What a replica prepares for a schema change while the tablet is written: a `ShadowFile` or an `IndexBuild`. Blocks.
protocol ShadowWork: AnyObject, Sendable {
  /// How many rows it has, and whether these are all.
  var rows: UInt64 { get }
  var isCopied: Bool { get }
  func isFor(_ table: TableDefinition, _ indexes: [IndexDefinition]) -> Bool
  func open(_ maker: TabletMaker) throws(EngineFailure)
  /// The part of the next step that writes nothing.
  func read(rows limit: Int) throws(EngineFailure)
  /// Takes up to `limit` further rows, or repeats changes. Returns how many changes.
  func step(rows limit: Int) throws(EngineFailure) -> Int
  /// Builds the next index once all rows are copied; false: there is none.
  func buildIndex() throws(EngineFailure) -> Bool
  /// Ends a long `read`. Can be called from any thread.
  func interrupt()
  func remove()
}

extension ShadowWork {
  func read(rows limit: Int) {}
  func buildIndex() -> Bool { false }
  func interrupt() {}
}

/// Does a tablet's `ShadowWork` in the background.
///
/// It works in pieces and rests in between. A copy that keeps the table's definition also leaves the processor to others,
/// since nobody waits for it but the statement that has asked for it.
@LoopActor
final class ShadowBuilder {
  /// How long a piece should take.
  private static let pieceNanoseconds: UInt64 = 25_000_000
  /// The copy follows closely if it has to repeat fewer changes than this.
  nonisolated static let closeChanges = 2000
  private static let followMilliseconds = 50

  let work: any ShadowWork
  var file: ShadowFile? { work as? ShadowFile }
  /// Held by whoever writes the tablet's file, if the work does so too. A checkpoint beside a second writer can lose a transaction.
  let writing: SerialGate?
  /// The copy has the definition that the tablet had when it began.
  let compacts: Bool
  private let worker: WorkerThread
  private let maker: TabletMaker
  private(set) var state = TabletShadow()
  var isPaused = false
  private var task: Task<Void, Never>?
  private let sync: @LoopActor () async -> Void
  private var isSyncing = false

  /// - Parameter sync: makes the tablet's file durable.
  init(_ work: any ShadowWork, _ maker: TabletMaker, compacts: Bool, sync: @escaping @LoopActor () async -> Void) {
    (self.work, self.maker, self.compacts, self.sync) = (work, maker, compacts, sync)
    writing = work is IndexBuild ? SerialGate() : nil
    let file = work as? ShadowFile
    worker = WorkerThread(
      name: "shadow", isBackground: file.map { $0.table.definitionIndex == $0.former.definitionIndex } == true)
    task = LoopActor.start { [weak self] in await self?.build() }
  }

  private func stop() async {
    task?.cancel()
    await task?.value
    task = nil
  }

  func abandon() async {
    work.interrupt()
    await stop()
    await run { [work] () in work.remove() }
    worker.shutdown()
  }

  /// Ends the work with a last job, while nothing changes the tablet. False: the rows do not fit, or there is no space
  /// for them; then the work is removed.
  func complete(_ job: @escaping @Sendable () throws(EngineFailure) -> Void) async -> Bool {
    await stop()
    let isComplete = await run { [work, state] () -> Bool in
      if state.failure == nil, (try? job()) != nil { return true }
      work.remove()
      return false
    }
    worker.shutdown()
    return isComplete
  }

  private func build() async {
    do {
      try await job { [work, maker] () throws(EngineFailure) in try work.open(maker) }
      try await copy()
      while try await job({ [work] () throws(EngineFailure) in try work.buildIndex() }) {
        try await rest(since: Loop.now)
      }
      if work is IndexBuild { syncTrees() }
      while true {
        guard try await step(rows: 0).changes < Self.closeChanges else { continue }
        state.isReady = !isSyncing
        try await loopSleep(milliseconds: isSyncing ? 10 : Self.followMilliseconds)
      }
    } catch let failure as EngineFailure {
      state.failure = failure.error
    } catch {
      // Stopped.
    }
  }

  /// Otherwise a start would have to build them again. The checkpoint may wait for the entry that stops this task.
  private func syncTrees() {
    isSyncing = true
    LoopActor.start {
      await self.sync()
      self.isSyncing = false
    }
  }

  private func copy() async throws {
    var limit = 64
    var isCopied = false
    while !isCopied {
      while isPaused { try await loopSleep(milliseconds: Self.followMilliseconds) }
      let begun = Loop.now
      try await job { [work, limit] () throws(EngineFailure) in try work.read(rows: limit) }
      let (_, rows, isLast) = try await step(rows: limit)
      state.rows = rows
      isCopied = isLast
      let taken = max(1, Loop.now - begun)
      let wanted = Double(limit) * min(4, max(0.25, Double(Self.pieceNanoseconds) / Double(taken)))
      limit = min(50_000, max(4, Int(wanted)))
      try await rest(since: begun)
    }
  }

  private func step(rows limit: Int) async throws -> (changes: Int, rows: UInt64, isCopied: Bool) {
    await writing?.enter()
    defer { writing?.leave() }
    return try await job { [work] () throws(EngineFailure) in (try work.step(rows: limit), work.rows, work.isCopied) }
  }

  /// Rests if the loop is late, because statements then wait too. A copy also rests for a third of the time that it has worked.
  private func rest(since begun: UInt64) async throws {
    let worked = Int((Loop.now - begun) / 1_000_000)
    let pause = file == nil ? 1 : max(1, min(50, worked / 3))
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
    let value = try result.get()
    try Task.checkCancellation()
    return value
  }

  private func run<T: Sendable>(_ work: @escaping @Sendable () -> T) async -> T {
    await withUnsafeContinuation { continuation in
      let isTaken = worker.run(work) { continuation.resume(returning: $0) }
      precondition(isTaken, "the thread ends last")
    }
  }
}
