import EventLoop
import Logging
import Metadata
import Replica
import SQLTypes
import StorageEngine
import StorageModel

/// Has the shard's replicas copy tablets for schema changes that are under way (`SchemaChangeWork.copies`), and tells
/// the metadata log how far the leader's copies are. It compares states, like `SchemaReconciler`, so a new leader
/// continues what the old one has begun.
@LoopActor
final class ShadowKeeper {
  enum Outcome { case done, disturbed, failed(SQLError) }

  private static let lookMilliseconds = 50
  private static let pollMilliseconds = 20

  /// A copy that a schema change needs.
  private struct Wanted {
    var change: SchemaChange
    /// Its place among the copies of the change.
    var place: Int
    /// The number of the table's tablets.
    var pieces: Int
    /// Whether its progress stands for that of the table.
    var tells: Bool
    var copy: TableCopy { change.plan.work.copies[place] }
  }

  private let feed: any MetadataFeed
  private let machine: ShardStateMachine
  private let reconciler: SchemaReconciler
  private let shardID: ShardID
  private let logger: Logger
  private let propose: @LoopActor ([UInt8]) async throws(ReplicaError) -> UInt64
  private var timer: LoopTimer?
  private var isWorking = false
  private var isStopped = false
  /// Tablets for which a change is being proposed.
  private var changing: Set<TabletID> = []
  /// Copies that this leader has had begun, with the change.
  private var begun: [TabletID: SchemaChangeID] = [:]
  /// Tablets whose copies belong to calls of `prepare`. What those leave behind is dropped here.
  private var preparing: [TabletID] = [] { didSet { look() } }

  init(
    feed: any MetadataFeed, machine: ShardStateMachine, reconciler: SchemaReconciler, shardID: ShardID, logger: Logger,
    propose: @escaping @LoopActor ([UInt8]) async throws(ReplicaError) -> UInt64
  ) {
    self.feed = feed
    self.machine = machine
    self.reconciler = reconciler
    self.shardID = shardID
    self.logger = logger
    self.propose = propose
    feed.observe { [weak self] in self?.look() }
  }

  func stop() {
    isStopped = true
    rest()
  }

  private func rest() {
    timer?.cancel()
    timer = nil
  }

  /// Call it at each change of leadership.
  func leadershipChanged() {
    begun = [:]
    look()
  }

  private func look() {
    guard !isStopped else { return }
    let image = feed.image
    let wanted = wanted(image)
    for (tablet, item) in wanted { machine.engine.pauseShadow(of: tablet, item.change.isPaused) }
    guard !wanted.isEmpty || !machine.engine.shadowedTablets.isEmpty else { return rest() }
    if timer == nil {
      timer = LoopTimer(afterMilliseconds: Self.lookMilliseconds, repeatMilliseconds: Self.lookMilliseconds) {
        [weak self] in self?.look()
      }
    }
    guard machine.isLeader, !isWorking else { return }
    isWorking = true
    LoopActor.start {
      await self.work(wanted, image.index)
      self.isWorking = false
    }
  }

  /// Whether a schema change needs a copy of the tablet.
  func isWanted(_ tablet: TabletID) -> Bool { wanted(feed.image)[tablet] != nil }

  private func wanted(_ image: Image) -> [TabletID: Wanted] {
    var wanted: [TabletID: Wanted] = [:]
    for change in image.schemaChanges.open.values {
      let work = change.plan.work
      // After these steps the tables have their new definitions.
      guard change.doneSteps <= work.copies.count * work.stepsPerCopy else { continue }
      for (place, copy) in work.copies.enumerated() {
        let tablets = image.tablets(of: copy.table.id)
        for tablet in tablets where tablet.shardID == shardID {
          wanted[tablet.id] = Wanted(change: change, place: place, pieces: tablets.count, tells: tablet == tablets.last)
        }
      }
    }
    return wanted
  }

  private func work(_ wanted: [TabletID: Wanted], _ index: UInt64) async {
    for (tablet, item) in wanted.sorted(by: { $0.key < $1.key }) {
      let id = item.change.plan.id
      if begun[tablet] == id, let shadow = machine.engine.shadow(of: tablet) {
        await tell(item, shadow)
      } else if reconciler.hasReached(index), !item.change.isPaused, machine.state.fences[tablet] == nil,
        machine.state.arrivals[tablet] == nil
      {
        let change = TabletChange.beginShadow(tablet, item.copy.table, indexes: item.copy.indexes)
        if await carryOut(change) { begun[tablet] = id }
      }
    }
    // The last record may have made the copy the tablet: the shard follows it first.
    guard feed.image.index == index, reconciler.hasReached(index) else { return }
    for tablet in machine.engine.shadowedTablets.subtracting(wanted.keys).sorted() where !preparing.contains(tablet) {
      _ = await carryOut(.endShadow(tablet)) { !preparing.contains(tablet) }
      begun[tablet] = nil
    }
  }

  /// Records the steps that are done.
  private func tell(_ item: Wanted, _ shadow: TabletShadow) async {
    let id = item.change.plan.id
    if let error = shadow.failure {
      let reason = error.recordedReason(about: item.copy.table, indexes: item.copy.indexes)
      logger.notice("schema change \(id) fails: \(error.message.prefix(250))")
      _ = await feed.record([.schemaChange(.fail(id, reason: reason))])
      return
    }
    let steps = item.change.plan.work.stepsPerCopy
    let first = item.place * steps
    let done = item.change.doneSteps - first
    guard item.tells, (0..<steps).contains(done) else { return }
    let part = Double(shadow.rows) * Double(item.pieces) / Double(max(1, item.copy.rows))
    let reached = shadow.isReady ? steps : min(steps - 1, Int(part * Double(steps)))
    guard reached > done else { return }
    let commands = ((done + 1)...reached).map { Command.schemaChange(.completeStep(id, step: first + $0)) }
    _ = await feed.record(commands)
  }

  /// Makes a change that belongs to no schema change, once the leader has a copy with this definition.
  func prepare(
    _ change: TabletChange, _ table: TableDefinition, indexes: [IndexDefinition], while mayGoOn: @LoopActor () -> Bool
  ) async -> Outcome {
    let tablet = change.tabletID
    preparing.append(tablet)
    defer { if let place = preparing.firstIndex(of: tablet) { preparing.remove(at: place) } }
    guard await carryOut(.beginShadow(tablet, table, indexes: indexes), if: mayGoOn) else { return .disturbed }
    while mayGoOn(), let shadow = machine.engine.shadow(of: tablet) {
      if let failure = shadow.failure { return .failed(failure) }
      if shadow.isReady { return await carryOut(change, if: mayGoOn) ? .done : .disturbed }
      try? await loopSleep(milliseconds: Self.pollMilliseconds)
    }
    return .disturbed
  }

  /// Proposes a change and returns once it has taken effect here; false: it has not.
  ///
  /// - Parameter isWanted: asked again when the tablet is locked.
  private func carryOut(_ change: TabletChange, if isWanted: @LoopActor () -> Bool = { true }) async -> Bool {
    let tablet = change.tabletID
    // The lock has one owner for all copies of a tablet.
    while !changing.insert(tablet).inserted { try? await loopSleep(milliseconds: 5) }
    defer { changing.remove(tablet) }
    guard isWanted() else { return false }
    await machine.engine.lockShared(tablet)
    defer { machine.engine.releaseShared(tablet) }
    guard machine.isLeader, isWanted() else { return false }
    do {
      _ = try await propose(machine.schemaEntry(metadataIndex: machine.state.metadataIndex, [change]))
      return true
    } catch {
      logger.info("copy of tablet \(tablet) not proposed: \(error)")
      try? await loopSleep(milliseconds: 20)
      return false
    }
  }
}
