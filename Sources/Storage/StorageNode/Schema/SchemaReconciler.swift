import EventLoop
import Logging
import Metadata
import Replica
import SQLTypes
import StorageEngine

/// Makes the shard's tablets match the metadata. The leader compares the image with the tablets and proposes the
/// differences. Because it compares states instead of following events, a new leader need not know what the old one
/// did. It compares all tablets once, then only those that a change may affect, so the cost of a change does not grow
/// with the number of tablets.
///
/// A change that touches every row of a tablet, such as a new index, runs in the background. Only requests for that
/// tablet wait for it.
@LoopActor
package final class SchemaReconciler {
  /// How long open transactions may delay a schema change of their tablet.
  private static let graceMilliseconds = 2000
  /// A tablet that has moved away is dropped after this time, so that the statements which waited for its cut come first.
  private static let departureMilliseconds = 150

  private struct Waiter {
    let index: UInt64
    let needed: Needed
    let timer: LoopTimer
    let continuation: UnsafeContinuation<CatchUp, Never>
    let number: Int
  }

  /// The result of `catchUp`.
  enum CatchUp { case done, notLeader, timedOut }

  /// The tablets whose schema a request needs up to date.
  struct Needed {
    var read: Set<TabletID> = []
    var written: Set<TabletID> = []
  }

  private let feed: any MetadataFeed
  private let machine: ShardStateMachine
  private let shardID: ShardID
  private let logger: Logger
  private let propose: @LoopActor ([UInt8]) async throws(ReplicaError) -> UInt64
  /// While it leads: the metadata index that the tablets match.
  private(set) var consumedIndex: UInt64 = 0
  /// Tablets to compare next; nil: all.
  private var touched: Set<TabletID>?
  /// Tablets that change in the background. True if they can be read meanwhile, because only indexes change.
  private var changing: [TabletID: Bool] = [:]
  /// A background change has ended, so its tablet must be compared again.
  private var hasChanged = false
  /// Tablets that have not been compared since their background change ended. If a transaction locked one now, and more
  /// has to change there, the two would wait for each other.
  private var unchecked: Set<TabletID> = []
  /// Tablets that have moved away, and whether they may be dropped yet.
  private var departed: [TabletID: Bool] = [:]
  /// Tablets that undecided transactions have created. ROLLBACK TO removes a tablet from the image, but the transaction
  /// keeps its lock, so dropping the tablet before the decision would abort the transaction.
  private var uncommitted: [GlobalTransactionID: Set<TabletID>] = [:]
  private var waiters: [Waiter] = []
  private var waiterNumber = 0
  private var isRunning = false

  init(
    feed: any MetadataFeed, machine: ShardStateMachine, shardID: ShardID, logger: Logger,
    propose: @escaping @LoopActor ([UInt8]) async throws(ReplicaError) -> UInt64
  ) {
    self.feed = feed
    self.machine = machine
    self.shardID = shardID
    self.logger = logger
    self.propose = propose
    feed.observeTablets { [weak self] in self?.changed($0) }
  }

  /// Call it at each change of leadership.
  func leadershipChanged(_ isLeader: Bool) {
    consumedIndex = 0
    touched = nil
    unchecked = []
    if isLeader {
      wake()
    } else {
      let waiting = waiters
      waiters = []
      for waiter in waiting { finish(waiter, .notLeader) }
    }
  }

  /// Whether all tablets match the metadata at `index`.
  func hasReached(_ index: UInt64) -> Bool { consumedIndex >= index && changing.isEmpty && unchecked.isEmpty }

  private func hasReached(_ index: UInt64, _ needed: Needed) -> Bool {
    guard consumedIndex >= index, unchecked.isDisjoint(with: needed.written), unchecked.isDisjoint(with: needed.read)
    else { return false }
    return !changing.contains { tablet, isReadable in
      needed.written.contains(tablet) || !isReadable && needed.read.contains(tablet)
    }
  }

  /// Waits until the shard's tablets match the metadata at `index`. Does not wait for background changes of tablets
  /// that are not needed.
  func catchUp(to index: UInt64, _ needed: Needed = Needed(), timeoutMilliseconds: Int) async -> CatchUp {
    if machine.isLeader, hasReached(index, needed) { return .done }
    guard machine.isLeader else { return .notLeader }
    wake()
    waiterNumber += 1
    let number = waiterNumber
    return await withUnsafeContinuation { continuation in
      let timer = LoopTimer(afterMilliseconds: timeoutMilliseconds) { [weak self] in
        guard let self, let place = waiters.firstIndex(where: { $0.number == number }) else { return }
        finish(waiters.remove(at: place), .timedOut)
      }
      waiters.append(
        Waiter(index: index, needed: needed, timer: timer, continuation: continuation, number: number))
    }
  }

  private func finish(_ waiter: Waiter, _ result: CatchUp) {
    waiter.timer.cancel()
    waiter.continuation.resume(returning: result)
  }

  /// Call it when tablets have changed although the metadata has not.
  func compareAgain(_ tablets: Set<TabletID>) {
    touched?.formUnion(tablets)
    hasChanged = true
    wake()
  }

  private func changed(_ tablets: Set<TabletID>?) {
    if let tablets { touched?.formUnion(tablets) } else { touched = nil }
    wake()
  }

  private func wake() {
    guard machine.isLeader, !isRunning, feed.image.index > consumedIndex || hasChanged else { return }
    isRunning = true
    LoopActor.start { [self] in
      await run()
      isRunning = false
      // The metadata may have changed while the last step ended.
      if machine.isLeader, feed.image.index > consumedIndex || hasChanged,
        feed.image.index >= machine.state.metadataIndex
      {
        wake()
      }
    }
  }

  private func run() async {
    while machine.isLeader {
      let image = feed.image
      // An image older than the shard's schema would revert newer changes.
      guard image.index > consumedIndex || hasChanged, image.index >= machine.state.metadataIndex else { return }
      hasChanged = false
      trackUncommitted(image)
      let fenced = Set(machine.state.fences.keys)
      let changes = Self.changes(image, shardID, machine.engine.tablets, fenced: fenced, of: touched)
        .filter { changing[$0.tabletID] == nil && !(fenced.contains($0.tabletID) && postpones($0)) }
        .filter { !dropsUncommitted($0) }
      departed = departed.filter { fenced.contains($0.key) }
      let long = Set(changes.lazy.filter(\.isLong).map(\.tabletID))
      for tablet in long.sorted() { beginLong(changes.filter { $0.tabletID == tablet }, of: tablet, image.index) }
      let quick = changes.filter { !long.contains($0.tabletID) }
      unchecked.formIntersection(quick.map(\.tabletID))
      if quick.isEmpty {
        // Fenced and changing tablets were skipped, so compare them again.
        touched = fenced.union(changing.keys)
        consumed(image.index)
      } else {
        await carryOut(quick, image.index)
        // Only a comparison that finds nothing to do wakes the waiters.
        hasChanged = true
      }
    }
  }

  /// Updates `uncommitted`. The tablets of decided transactions are compared again.
  private func trackUncommitted(_ image: Image) {
    for (id, tablets) in uncommitted where image.transactions.definitions[id] == nil {
      uncommitted[id] = nil
      touched?.formUnion(tablets)
    }
    for (id, definitions) in image.transactions.definitions {
      for step in definitions.steps.reversed() {
        guard step.index > consumedIndex else { break }
        uncommitted[id, default: []].formUnion(step.events.compactMap(\.createdTablet))
      }
    }
  }

  private func dropsUncommitted(_ change: TabletChange) -> Bool {
    guard case .drop(let tablet) = change else { return false }
    return uncommitted.values.contains { $0.contains(tablet) }
  }

  private func postpones(_ change: TabletChange) -> Bool {
    guard case .drop(let tablet) = change else { return false }
    if let isDue = departed[tablet] { return !isDue }
    departed[tablet] = false
    LoopActor.start {
      try? await loopSleep(milliseconds: Self.departureMilliseconds)
      self.departed[tablet]? = true
      self.compareAgain([tablet])
    }
    return true
  }

  /// Changes a tablet in the background.
  private func beginLong(_ changes: [TabletChange], of tablet: TabletID, _ index: UInt64) {
    changing[tablet] = changes.allSatisfy {
      switch $0 {
      case .createIndex, .dropIndex: true
      case .create, .drop, .clear, .alter, .beginShadow, .endShadow, .compact, .dropConflicts: false
      }
    }
    LoopActor.start {
      await self.carryOut(changes, index)
      self.changing[tablet] = nil
      self.unchecked.insert(tablet)
      self.finishReached()
      self.compareAgain([tablet])
    }
  }

  /// Proposes changes and returns once they have taken effect here.
  private func carryOut(_ changes: [TabletChange], _ index: UInt64) async {
    let tablets = Self.existing(changes)
    // A transaction that is being committed may alter the table itself, beside others that only lock rows.
    await machine.engine.awaitCommits(on: tablets)
    guard !changes.allSatisfy(isDone) else { return }
    await machine.engine.lockExclusive(tablets, graceMilliseconds: Self.graceMilliseconds)
    defer { machine.engine.releaseExclusive(tablets) }
    guard machine.isLeader else { return }
    // A transaction that held the lock may have altered the table itself.
    let changes = changes.filter { !isDone($0) }
    guard !changes.isEmpty else { return }
    do {
      _ = try await propose(machine.schemaEntry(metadataIndex: index, changes))
      logger.info("schema follows the metadata at \(index): \(changes.count) changes")
      warnOfRefusals(changes)
    } catch ReplicaError.overloaded {
      try? await loopSleep(milliseconds: 20)
    } catch {
      // The next leader compares again.
      logger.info("schema change not proposed: \(error)")
      try? await loopSleep(milliseconds: 20)
    }
  }

  private func isDone(_ change: TabletChange) -> Bool {
    guard case .alter(let tablet, let table, _) = change, let present = machine.engine.tablets[tablet] else {
      return false
    }
    return present.definitionIndex >= table.definitionIndex
  }

  private func warnOfRefusals(_ changes: [TabletChange]) {
    for tablet in Set(changes.map(\.tabletID)).sorted() {
      guard let summary = machine.engine.tablets[tablet], !summary.refusals.isEmpty else { continue }
      let reasons = summary.refusals.values.sorted().joined(separator: "; ")
      logger.error("tablet \(tablet) cannot be used, the engine refused its definition: \(reasons)")
      takeBack(tablet, reasons)
    }
  }

  /// If the definition belongs to a schema change that has not ended, the log takes it back.
  private func takeBack(_ tablet: TabletID, _ reason: String) {
    let image = feed.image
    var table = image.tablets[tablet]?.tableID
    while let id = table {
      if let change = image.schemaChanges.ofObject[id], let table = image.tables[id] {
        let reason = SQLError(.uniqueViolation, reason).recordedReason(about: table, indexes: image.indexes(of: id))
        LoopActor.start { _ = await self.feed.record([.schemaChange(.fail(change, reason: reason))]) }
        return
      }
      table = image.tables[id]?.partition?.parentID
    }
  }

  /// The existing tablets among those that change.
  private static func existing(_ changes: [TabletChange]) -> [TabletID] {
    var tablets: Set<TabletID> = []
    for change in changes {
      if case .create = change { continue }
      tablets.insert(change.tabletID)
    }
    return tablets.sorted()
  }

  private func consumed(_ index: UInt64) {
    consumedIndex = index
    finishReached()
  }

  private func finishReached() {
    let ready = waiters.filter { hasReached($0.index, $0.needed) }
    guard !ready.isEmpty else { return }
    waiters.removeAll { hasReached($0.index, $0.needed) }
    for waiter in ready { finish(waiter, .done) }
  }

  /// The changes that make the tablets match the image, by ascending tablet. Moving tablets are skipped: an arriving
  /// one gets its schema changes from the source's log, and a fenced one must not change.
  /// - Parameter touched: the tablets to compare; nil: all.
  package nonisolated static func changes(
    _ image: Image, _ shardID: ShardID, _ tablets: [TabletID: TabletSummary], fenced: Set<TabletID> = [],
    of touched: Set<TabletID>? = nil
  ) -> [TabletChange] {
    var changes: [TabletChange] = []
    let known = touched.map { $0.compactMap { image.tablets[$0] } } ?? Array(image.tablets.values)
    let wanted = known.filter { $0.isHeld(by: shardID) }.sorted { $0.id < $1.id }
    for tablet in wanted where !fenced.contains(tablet.id) {
      guard let table = image.tables[tablet.tableID] else { continue }
      let indexes = image.indexes(of: table.id).sorted { $0.id < $1.id }
      guard let present = tablets[tablet.id] else {
        changes.append(.create(tablet.id, table, indexes: indexes, generation: tablet.generation))
        continue
      }
      guard !present.isLost else { continue }
      if present.generation < tablet.generation {
        changes.append(.clear(tablet.id, generation: tablet.generation))
      }
      if present.definitionIndex < table.definitionIndex {
        changes.append(.alter(tablet.id, table, indexes: indexes))
        continue
      }
      let secondary = indexes.filter { !$0.isRowKey }
      for index in present.indexes.subtracting(secondary.map(\.id)).sorted() {
        changes.append(.dropIndex(tablet.id, index))
      }
      for index in secondary where !present.indexes.contains(index.id) {
        changes.append(.createIndex(tablet.id, table, index))
      }
    }
    let present = touched.map { $0.filter { tablets[$0] != nil } } ?? Set(tablets.keys)
    for id in present.subtracting(wanted.map(\.id)).sorted() where !image.isKept(id, on: shardID) {
      changes.append(.drop(id))
    }
    return changes
  }
}

extension TabletChange {
  /// Whether it reads or deletes all rows of the tablet.
  fileprivate var isLong: Bool {
    switch self {
    case .create, .drop, .dropConflicts: false
    case .createIndex, .dropIndex, .clear, .alter, .beginShadow, .endShadow, .compact: true
    }
  }
}
