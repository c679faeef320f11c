import EventLoop
import Logging
import Metadata
import Replica
import SQLTypes
import StorageEngine

/// Takes a shard's checkpoints and snapshots, each between two batches of entries.
@LoopActor
final class ShardCheckpoints {
  private static let lookMilliseconds = 5000
  /// A checkpoint that syncs waits for a pause in the log, but no longer than so many looks. A start replays that much work.
  private static let looksPerSync = 6...12
  /// Within that range, the next one comes after this multiple of the time that the last one took.
  private static let restFactor = 10
  /// Most entries between two checkpoints that do not sync.
  private static let entriesWithoutSync: UInt64 = 4096
  /// How long a new replica waits for the metadata, once.
  private static let levelNanoseconds: UInt64 = 5_000_000_000

  private unowned let machine: ShardStateMachine
  private let logger: Logger
  private var engine: any StorageEngine { machine.engine }
  /// The entry of the last checkpoint.
  var index: UInt64
  /// Whether no replica has the tablets that this one has lost.
  var areLostEverywhere = false
  /// The first look takes a checkpoint, so that one crash after another does not repeat the same entries.
  private var lastLook = (index: UInt64(0), left: 0)
  private var isTaking = false
  private var hasAwaitedLevel = false
  /// Held during a checkpoint, and during a snapshot that is one.
  private let turn = SerialGate()
  private var isClosed = false
  private var timer: LoopTimer?

  init(_ machine: ShardStateMachine, at index: UInt64, logger: Logger) {
    (self.machine, self.index, self.logger) = (machine, index, logger)
    timer = LoopTimer(afterMilliseconds: Self.lookMilliseconds, repeatMilliseconds: Self.lookMilliseconds) {
      [weak self] in self?.look()
    }
    machine.engine.takeCheckpoint = { [weak machine] in
      if let checkpoints = machine?.checkpoints, !checkpoints.isClosed { await checkpoints.take() }
    }
    machine.engine.log = { logger.info("\($0)") }
  }

  /// Takes the last one.
  func close() async {
    isClosed = true
    timer?.cancel()
    await take()
  }

  /// Makes the tablets durable from feature level 30 on, which takes a checkpoint. Returns whether it has just done so.
  @discardableResult
  private func followFeatureLevel() -> Bool {
    guard !engine.isDurable, machine.featureLevel() >= FeatureLevel.durableTablets else { return false }
    engine.makeDurable()
    lastLook.left = 0
    return engine.isDurable
  }

  /// Call it outside of the machine's gate. A new replica waits for its first checkpoint, so it never has unsynced tablets
  /// that a start would trust.
  func prepareForEntries() async {
    guard followFeatureLevel() else { return }
    if engine.tablets.isEmpty { await take() } else { takeSoon() }
  }

  /// A new replica may get its first tablet before the metadata that names the feature level. The file would have no checksums.
  func awaitFeatureLevel() async {
    if engine.tablets.isEmpty, isMetadataBehind, !exchange(&hasAwaitedLevel, with: true) {
      let deadline = Loop.now + Self.levelNanoseconds
      while isMetadataBehind, Loop.now < deadline { try? await loopSleep(milliseconds: 5) }
    }
    if followFeatureLevel() { takeSoon() }
  }

  private var isMetadataBehind: Bool { machine.knownMetadataIndex() < machine.state.metadataIndex }

  func noteApplied() {
    if machine.appliedIndex - index >= Self.entriesWithoutSync, !engine.isDurable { takeSoon() }
  }

  private func look() {
    followFeatureLevel()
    let isPause = lastLook.index == machine.appliedIndex
    lastLook = (machine.appliedIndex, lastLook.left - 1)
    if !engine.isDurable || isPause || lastLook.left <= 0 { takeSoon() }
  }

  private var isDue: Bool { machine.appliedIndex > index || engine.hasUnsyncedChanges }

  private func takeSoon() {
    guard isDue, !exchange(&isTaking, with: true) else { return }
    LoopActor.start { [machine] in
      if !self.isClosed { await machine.checkpoints.take() }
      self.isTaking = false
    }
  }

  private func take() async {
    await turn.enter()
    defer { turn.leave() }
    do {
      try await machine.pausing { resume in
        let (reached, state) = (machine.appliedIndex, machine.state)
        // The parts of a transaction are replayed, so that it is known where they begin.
        guard isDue, state.parts.isEmpty, !state.hasSpilled else { return }
        let begun = beginSync()
        defer { rest(since: begun) }
        try await engine.checkpoint(
          at: reached, nodeState: { () async throws(SQLError) in try await self.encoded(state) }, onFixed: resume)
        index = max(index, reached)
      }
    } catch let error as SQLError where engine.isFatal(error) {
      machine.fail("\(error)")
    } catch {
      // A missing checkpoint only makes the next start slower.
      logger.warning("no checkpoint at \(machine.appliedIndex): \(error)")
    }
  }

  private func beginSync() -> UInt64 {
    lastLook.left = Self.looksPerSync.upperBound
    return Loop.now
  }

  private func rest(since begun: UInt64) {
    let looks = Int((Loop.now - begun) / 1_000_000) * Self.restFactor / Self.lookMilliseconds
    lastLook.left = min(max(looks, Self.looksPerSync.lowerBound), Self.looksPerSync.upperBound)
  }

  /// Encodes the state on a worker thread: thousands of transactions take milliseconds.
  private func encoded(_ state: ShardState) async throws(SQLError) -> [UInt8] {
    do { return try await machine.encoder.run { try state.encoded() } } catch {
      throw SQLError(.internalError, "the shard's state cannot be encoded: \(error)")
    }
  }

  // MARK: Snapshots

  /// Returns 0 if it has taken none.
  func writeSnapshot(to path: String) async throws -> UInt64 {
    // This replica counts for the majority that has an entry, but has it only in its log if the tablet is lost.
    guard machine.lostTablets.isEmpty || areLostEverywhere else { return 0 }
    followFeatureLevel()
    await turn.enter()
    var isDurable = false
    let reached: UInt64
    do {
      defer { turn.leave() }
      reached = try await snapshot { (index, nodeState, onFixed) async throws(SQLError) in
        let begun = beginSync()
        defer { rest(since: begun) }
        isDurable = engine.isDurable
        try await engine.writeSnapshot(
          to: path, index: index, nodeState: nodeState, isCompressed: machine.featureLevel() >= FeatureLevel.compaction,
          onFixed: onFixed)
      }
    }
    // Without a checkpoint, a restart would find the tablets behind the snapshot and restore it.
    if isDurable { index = max(index, reached) } else { await take() }
    return reached
  }

  /// Lets the engine take a snapshot: no entry is applied until it calls `onFixed`. Returns the snapshot's index.
  ///
  /// Waits while a large transaction is being logged or is prepared, because the node's state must fit into memory.
  @discardableResult
  func snapshot(
    _ take:
      @LoopActor (_ index: UInt64, _ nodeState: [UInt8], _ onFixed: @escaping @LoopActor () -> Void)
      async throws(SQLError) -> Void
  ) async throws -> UInt64 {
    while !isClosed {
      let index: UInt64? = try await machine.pausing { resume in
        guard !machine.state.hasSpilled else { return nil }
        let index = machine.appliedIndex
        do throws(SQLError) {
          try await take(index, encoded(machine.state), resume)
        } catch {
          if engine.isFatal(error) { machine.fail("\(error)") }
          throw error
        }
        return index
      }
      if let index { return index }
      try await loopSleep(milliseconds: 50)
    }
    throw ReplicaError.stopped
  }
}
