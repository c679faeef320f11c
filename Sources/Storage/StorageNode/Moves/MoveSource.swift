import EventLoop
import FoundationEssentials
import Logging
import Metadata
import ProtocolStorage
import RPC
import Replica
import SQLTypes
import StorageEngine

/// The sending side of moves. Takes a snapshot of a tablet's rows, streams them, and reads their later changes from the
/// log.
@LoopActor
final class MoveSource {
  /// The rows of a tablet as of an index of the shard's log.
  private final class Snapshot {
    let attempt: UInt32
    let index: UInt64
    /// The log is needed after this entry: all transactions that were open at the snapshot began later.
    let logFrom: UInt64
    let rows: any TabletRows
    let tablet: TabletChange
    var result: MoveStepResult?
    /// Number of the present reader. A new reader replaces the old one.
    var readers = 0
    init(attempt: UInt32, index: UInt64, logFrom: UInt64, rows: any TabletRows, tablet: TabletChange) {
      self.attempt = attempt
      self.index = index
      self.logFrom = logFrom
      self.rows = rows
      self.tablet = tablet
    }
  }

  /// The last entry that was read completely.
  private struct Tail {
    var start: UInt64
    var filter: TabletLogFilter
  }

  private let configuration: StorageNodeConfiguration
  private let feed: any MetadataFeed
  private let machine: ShardStateMachine
  private let replica: any ShardLog
  private var snapshots: [MigrationID: Snapshot] = [:]
  private var tails: [MigrationID: Tail] = [:]

  init(
    configuration: StorageNodeConfiguration, feed: any MetadataFeed, machine: ShardStateMachine,
    replica: any ShardLog
  ) {
    self.configuration = configuration
    self.feed = feed
    self.machine = machine
    self.replica = replica
    machine.neededIndexes.append { [weak self] in self?.oldestNeededIndex }
    feed.observe { [weak self] in self?.noteSplits() }
    noteSplits()
  }

  /// The oldest log entry still needed for tablets that are leaving.
  private var oldestNeededIndex: UInt64? {
    let recorded = feed.image.migrations.open.values.lazy.filter { [configuration] in
      $0.origin == configuration.shardID
    }.compactMap { $0.isFollowedBack ? $0.wayBack?.neededFrom : $0.phase.needsSource ? $0.snapshot?.shardIndex : nil }
      .min()
    return [recorded, snapshots.values.map(\.logFrom).min()].compactMap(\.self).min().map { $0 + 1 }
  }

  /// Whether a split on this shard needs updates to be logged with all old values.
  private(set) var logsWholeRows = false

  private func noteSplits() {
    let image = feed.image
    logsWholeRows = image.migrations.open.values.contains {
      $0.plan.source == configuration.shardID && PieceRouter.needsWholeRows($0.plan, image)
    }
  }

  /// Gives the transactions that may not log whole rows some time to end. If one of them commits after the snapshot, the
  /// router notices it, and the copy begins again.
  private func awaitOlderWriters(_ migration: Migration) async throws {
    let tablets = migration.plan.sourceTablets
    var older = machine.engine.locks.filter { $0.value.held.contains(where: tablets.contains) }.map(\.key)
    let deadline = Loop.now + UInt64(MoveLimits.quietMilliseconds) * 1_000_000
    while !older.isEmpty, Loop.now < deadline {
      try await loopSleep(milliseconds: 10)
      let locks = machine.engine.locks
      older.removeAll { locks[$0] == nil }
    }
  }

  /// Drops snapshots that are no longer needed.
  func tidy() {
    for (id, snapshot) in snapshots {
      let migration = feed.image.migrations.open[id]
      let isWanted =
        switch migration?.phase {
        case .planned?: migration?.attempt == snapshot.attempt
        case .snapshotTaken?, .transferred?: migration?.snapshot?.checksum == snapshot.result?.checksum
        default: false
        }
      // This node's metadata may not yet know an attempt that a manager has begun.
      guard !isWanted, migration.map({ $0.attempt >= snapshot.attempt }) ?? true else { continue }
      snapshot.rows.close()
      snapshots[id] = nil
    }
    for id in tails.keys {
      guard let migration = feed.image.migrations.open[id], migration.phase.needsSource || migration.isFollowedBack
      else {
        tails[id] = nil
        continue
      }
    }
  }

  func stop() {
    for snapshot in snapshots.values { snapshot.rows.close() }
    snapshots = [:]
    machine.applied.wake()
  }

  /// Whether there is a snapshot for the migration.
  var snapshotCount: Int { snapshots.count }

  // MARK: The snapshot

  /// Takes the snapshot and computes its checksum.
  func snapshot(_ migration: Migration, _ progress: MoveProgress) async throws -> MoveStepResult {
    let id = migration.plan.id
    if let known = snapshots[id] {
      if known.attempt == migration.attempt, let result = known.result { return result }
      known.rows.close()
      snapshots[id] = nil
    }
    if PieceRouter.needsWholeRows(migration.plan, feed.image) { try await awaitOlderWriters(migration) }
    // A lagging replica may still be at a point where the tablet was arriving, or was here before an earlier move.
    try await replica.readIndex()
    let (index, logFrom, rows, tablet) = try await fix(migration.plan)
    let snapshot = Snapshot(attempt: migration.attempt, index: index, logFrom: logFrom, rows: rows, tablet: tablet)
    snapshots[id] = snapshot
    do {
      var result = try await digest(rows, progress, migration.plan.options)
      result.shardIndex = index
      result.nodeID = configuration.nodeID
      snapshot.result = result
      return result
    } catch {
      if snapshots[id] === snapshot { snapshots[id] = nil }
      rows.close()
      throw error
    }
  }

  /// The checksum of the present rows, and their index in the log.
  func checksum(_ migration: Migration, _ progress: MoveProgress) async throws -> MoveStepResult {
    let (index, _, rows, _) = try await fix(migration.plan)
    defer { rows.close() }
    var result = try await comparableDigest(rows, progress, migration.plan.options)
    result.shardIndex = index
    return result
  }

  /// Takes the rows at a moment when no entry is being applied.
  private func fix(
    _ plan: MigrationPlan
  ) async throws -> (index: UInt64, logFrom: UInt64, rows: any TabletRows, tablet: TabletChange) {
    let deadline = Loop.now + UInt64(MoveLimits.quietMilliseconds) * 1_000_000
    let tablets = plan.sourceTablets
    var reason = ""
    while Loop.now < deadline {
      // Wait before entering the gate, so that entries of other tablets are applied meanwhile.
      try await machine.engine.settle(tablets)
      await machine.gate.enter()
      do {
        defer { machine.gate.leave() }
        let definitions = try tablets.compactMap(definition)
        // Incomplete transactions that were in the state at the start may have begun anywhere in the log.
        let isKnown = machine.partsSince != 0
        if definitions.count == tablets.count, isKnown {
          return (machine.appliedIndex, machine.logStart(for: tablets), try await rows(plan), definitions[0])
        }
        reason =
          isKnown ? "its definition is changing" : "transactions that began before this node's start are under way"
      }
      try await loopSleep(milliseconds: 1)
    }
    throw MoveFailure("no snapshot of tablet \(plan.tabletID) could be taken: \(reason)")
  }

  private func rows(_ plan: MigrationPlan) async throws -> any TabletRows {
    guard let router = try router(plan) else {
      return try await machine.engine.readRows(of: plan.tabletID, clearsDropped: plan.losesDroppedValues(feed.image))
    }
    return try await SharedRows(of: plan.sourceTablets, machine.engine, router: router)
  }

  private func router(_ plan: MigrationPlan) throws -> PieceRouter? {
    try plan.options.reshaping.map { try PieceRouter($0, feed.image) }
  }

  /// The change that creates the tablet with its present definition; nil if the definition is about to change.
  private func definition(of tablet: TabletID) throws -> TabletChange? {
    let image = feed.image
    guard let summary = machine.engine.tablets[tablet], let route = image.tablets[tablet],
      let table = image.tables[route.tableID]
    else { return nil }
    guard !summary.isLost else { throw MoveFailure("this replica has lost its file of table \"\(table.name)\"") }
    guard summary.conflicts == 0 else {
      throw MoveFailure(.final, "table \"\(table.name)\" is set aside: first run kunlog table recover")
    }
    guard summary.refusals.isEmpty else {
      throw MoveFailure(.final, "the storage engine refused the definition of table \"\(table.name)\": drop it")
    }
    let indexes = image.indexes(of: table.id).sorted { $0.id < $1.id }
    let secondary = Set(indexes.filter { !$0.isRowKey }.map(\.id))
    guard secondary == summary.indexes, summary.generation == route.generation,
      summary.definitionIndex == table.definitionIndex
    else { return nil }
    return .create(tablet, table, indexes: indexes, generation: route.generation)
  }

  /// Streams the snapshot's rows.
  func sendRows(
    _ id: MigrationID, checksum: [UInt8], _ writer: RPCWriter<Kunlog_Storage_V1_ReadRowsResponse>
  ) async throws {
    guard let snapshot = snapshots[id], snapshot.result?.checksum == checksum else {
      throw RPCError(.notFound, "this node has no such snapshot for migration \(id)")
    }
    snapshot.readers += 1
    let reader = snapshot.readers
    await snapshot.rows.rewind()
    try await writer.send(
      .with {
        $0.tablet = TabletChangeCoding.message(snapshot.tablet).create
        $0.logFrom = snapshot.logFrom
      })
    while let bytes = try await snapshot.rows.next(limitBytes: MoveLimits.pieceBytes) {
      guard snapshot.readers == reader else { throw RPCError(.aborted, "the snapshot is read once more") }
      try await writer.send(
        rows: .with {
          $0.changes = Data(bytes)
          $0.rows = snapshot.rows.count
        })
    }
  }

  // MARK: The log

  /// Streams the tablet's changes.
  func sendChanges(
    _ request: Kunlog_Storage_V1_ReadChangesRequest, _ writer: RPCWriter<Kunlog_Storage_V1_ReadChangesResponse>,
    _ context: RPCContext
  ) async throws {
    let id = MigrationID(rawValue: request.migrationID)
    guard let migration = feed.image.migrations.open[id], migration.snapshot != nil else {
      throw RPCError(.notFound, "migration \(id) has no snapshot")
    }
    guard migration.origin == configuration.shardID else {
      throw RPCError(.aborted, "shard \(configuration.shardID) does not have the tablet of \(migration.text)")
    }
    let start = request.logFrom
    let through = request.through == 0 ? machine.appliedIndex : request.through
    let after = MovePosition(request.after)
    var tail = Tail(start: start, filter: TabletLogFilter(migration.plan.sourceTablets, after: start))
    if let known = tails[id], known.start <= start, MovePosition(whole: known.filter.index) <= after { tail = known }
    let router = try router(migration.plan)
    var sender = TailSender(after: after, router: router)
    while tail.filter.index < through {
      let entries = try await entries(after: tail.filter.index, through: through, context)
      for entry in entries {
        let items = try await machine.read(entry, &tail.filter)
        for item in try router?.ordered(items) ?? items {
          for change in try sender.add(item, of: entry.index) { try await send(change, writer) }
        }
        sender.passed(entry.index)
        if entry.index == through { break }
      }
      if entries.isEmpty, tail.filter.index < through { break }
    }
    sender.passed(max(through, tail.filter.index))
    if !request.lazy || sender.isWorthSending {
      for var change in sender.flush() {
        change.logFrom = tail.filter.safeStart
        try await send(change, writer)
      }
    }
    if machine.isLeader { tails[id] = tail }
  }

  private func send(
    _ change: ArrivedChanges, _ writer: RPCWriter<Kunlog_Storage_V1_ReadChangesResponse>
  ) async throws {
    try await writer.send(
      rows: .with {
        $0.changes = change.message
        $0.appliedIndex = machine.appliedIndex
      })
  }

  /// Waits for the next entries. Empty if all entries up to `through` were read.
  private func entries(
    after index: UInt64, through: UInt64, _ context: RPCContext
  ) async throws -> [CommittedEntry] {
    let deadline = Loop.now + 3_000_000_000
    while true {
      let isComplete = machine.appliedIndex >= through
      let entries = try await replica.entries(from: index + 1, limitBytes: 1 << 20).prefix { $0.index <= through }
      if !entries.isEmpty { return Array(entries) }
      if isComplete, replica.appliedIndex >= through { return [] }
      guard !context.isCancelled, Loop.now < deadline else {
        throw RPCError(.unavailable, "entry \(through) of the shard's log has not come in time")
      }
      await machine.applied.wait(milliseconds: 20)
    }
  }
}

/// Packs changes into messages: small ones together, large ones in pieces.
@LoopActor
package struct TailSender {
  /// The position up to which changes are sent, or were there before.
  private var sent: MovePosition
  /// The position up to which changes are sent or gathered.
  private var upTo: MovePosition
  private var gathered: [[UInt8]] = []
  private var gatheredBytes = 0
  /// The last entry, and how many of its pieces were read.
  private var met: (index: UInt64, pieces: UInt64) = (0, 0)
  /// Set for a split or merge.
  private let router: PieceRouter?

  package init(after: MovePosition, router: PieceRouter? = nil) {
    self.router = router
    sent = after
    upTo = after
  }

  /// Adds a change and returns the messages that are full.
  package mutating func add(_ item: TabletLogFilter.Item, of index: UInt64) throws -> [ArrivedChanges] {
    var full: [ArrivedChanges] = []
    switch item {
    case .schema(let change):
      guard let position = next(index) else { return [] }
      guard router == nil else { throw PieceRouter.Failure(description: "the table was altered") }
      full += flush()
      full.append(ArrivedChanges(after: sent, upTo: position, kind: .schema(change)))
      sent = position
      upTo = position
    case .rows(let changes, let tablet):
      for piece in try ChangeFormat.split(changes, pieceBytes: MoveLimits.pieceBytes) {
        guard let position = next(index) else { continue }
        gathered.append(try router?.shares(of: piece.read(), from: tablet) ?? piece.read())
        gatheredBytes += piece.count
        upTo = position
        if gatheredBytes >= MoveLimits.pieceBytes { full += flush() }
      }
    }
    return full
  }

  /// The position after the entry's next piece; nil if the reader already has it.
  private mutating func next(_ index: UInt64) -> MovePosition? {
    met = (index, met.index == index ? met.pieces + 1 : 1)
    let position = MovePosition(index: index, pieces: met.pieces)
    return position > upTo ? position : nil
  }

  /// Notes that the entry has no more changes.
  package mutating func passed(_ index: UInt64) { upTo = max(upTo, MovePosition(whole: index)) }

  /// Whether there are changes, or the reader should learn that an entry has ended, or how far the log was read.
  var isWorthSending: Bool { !gathered.isEmpty || sent.pieces != .max || upTo.index > sent.index + 256 }

  /// The last message, which need not be full.
  package mutating func flush() -> [ArrivedChanges] {
    guard upTo > sent else { return [] }
    let rows = router == nil ? ChangeFormat.join(gathered) : gathered.reduce(into: []) { $0 += $1 }
    let change = ArrivedChanges(after: sent, upTo: upTo, kind: gathered.isEmpty ? .nothing : .rows(rows))
    sent = upTo
    gathered = []
    gatheredBytes = 0
    return [change]
  }
}
