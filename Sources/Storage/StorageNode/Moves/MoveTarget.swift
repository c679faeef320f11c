import BinaryCoding
import EventLoop
import FoundationEssentials
import Logging
import Metadata
import ProtocolStorage
import RPC
import Replica
import SQLTypes
import StorageEngine
import StorageWire

/// The receiving side of moves, at a shard's leader. Fetches the rows of an arriving tablet and their later changes,
/// and writes both into its shard's log. Does the same for a copy that is kept after its tablet has left.
@LoopActor
final class MoveTarget {
  /// How long it searches for the source's leader.
  private static let searchMilliseconds: UInt64 = 5000

  private let configuration: StorageNodeConfiguration
  private let feed: any MetadataFeed
  private let machine: ShardStateMachine
  private let replica: any ShardLog
  private var channels: [NodeID: RPCChannel] = [:]
  /// The node that last answered as leader, by source shard.
  private var leaders: [ShardID: NodeID] = [:]
  private(set) var arrivedBytes: UInt64 = 0
  private var room: RoomWatch!
  /// Set before the first step.
  weak var shadows: ShadowKeeper?

  init(
    configuration: StorageNodeConfiguration, feed: any MetadataFeed, machine: ShardStateMachine,
    replica: any ShardLog
  ) {
    self.configuration = configuration
    self.feed = feed
    self.machine = machine
    self.replica = replica
    room = RoomWatch(configuration: configuration, feed: feed) { [weak self] in try? self?.channel(to: $0) }
  }

  func stop() {
    for channel in channels.values { channel.close() }
    channels = [:]
  }

  private func channel(to id: NodeID) throws -> RPCChannel {
    guard let node = feed.image.nodes[id] else { throw MoveFailure("node \(id) is not known") }
    if let channel = channels[id] {
      if channel.host == node.host, channel.port == node.port { return channel }
      channel.close()
    }
    let channel = RPCChannel(host: node.host, port: node.port, tls: configuration.tls, options: .forRows)
    channels[id] = channel
    return channel
  }

  private func arrival(_ migration: Migration) -> TabletArrival? {
    guard let arrival = machine.state.arrivals[migration.arrivingTablet], arrival.migrationID == migration.plan.id
    else {
      return nil
    }
    if migration.isFollowedBack { return arrival.sourceIndex == migration.wayBack?.shardIndex ? arrival : nil }
    guard arrival.checksum == migration.snapshot?.checksum, arrival.sourceIndex == migration.snapshot?.shardIndex
    else { return nil }
    return arrival
  }

  /// Throws if the tablet has refused a definition or a row. The log has them all the same.
  private func checkRefusals(_ migration: Migration) async throws {
    try await machine.engine.settle([migration.arrivingTablet])
    guard let reason = machine.engine.tablets[migration.arrivingTablet]?.refusals.values.min() else { return }
    throw MoveFailure(.final, "shard \(configuration.shardID) cannot hold the table: \(reason)")
  }

  // MARK: The rows

  /// Loads the snapshot's rows, or those that are still missing.
  func load(_ migration: Migration, _ progress: MoveProgress) async throws -> MoveStepResult {
    guard let snapshot = migration.snapshot else { throw MoveFailure("there is no snapshot") }
    if arrival(migration)?.isLoaded == true {
      try await checkRefusals(migration)
      return MoveStepResult(shardIndex: snapshot.shardIndex)
    }
    progress.totalBytes = snapshot.lengthBytes
    if arrival(migration) == nil { try await room.begin(snapshot.lengthBytes) } else { try await room.resume() }
    let reader = try channel(to: snapshot.nodeID).serverStream(
      MoveMethods.readRows,
      .with {
        $0.clusterID = Data(configuration.clusterID.rawValue)
        $0.shardID = migration.plan.source.rawValue
        $0.migrationID = migration.plan.id.rawValue
        $0.checksum = Data(snapshot.checksum)
      })
    defer { reader.cancel() }
    let desk = ArrivalDesk(migration, machine, replica, isPaced: migration.plan.options.isThrottled)
    let indexes: ArrivalIndexes
    do throws(RPCError) {
      guard let first = try await reader.next(), first.hasTablet else {
        throw RPCError(.dataLoss, "the snapshot's rows begin without their tablet")
      }
      indexes = try await begin(desk, first, snapshot)
      try await take(reader, desk, snapshot, progress)
    } catch {
      try? await desk.settled()
      switch error.code {
      case .notFound, .unavailable, .unknown:
        throw MoveFailure(.snapshotLost, "node \(snapshot.nodeID) does not give the snapshot: \(error.message)")
      case .outOfRange: throw MoveFailure.largeRow
      default: throw MoveFailure("\(error)")
      }
    }
    try await complete(indexes, migration)
    try await desk.propose(.loaded)
    try await desk.settled()
    guard arrival(migration)?.isLoaded == true else { throw MoveFailure("the rows were begun anew meanwhile") }
    try await checkRefusals(migration)
    return MoveStepResult(shardIndex: snapshot.shardIndex, lengthBytes: progress.bytes)
  }

  private func isCurrent(_ migration: Migration) -> Bool {
    feed.image.migrations.open[migration.plan.id]?.attempt == migration.attempt
  }

  /// Creates the tablet, unless an earlier call has.
  private func begin(_ desk: ArrivalDesk, _ first: Kunlog_Storage_V1_ReadRowsResponse, _ snapshot: MigrationSnapshot)
    async throws(RPCError) -> ArrivalIndexes
  {
    let migration = desk.migration
    let pieces = migration.plan.options.reshaping?.products.map(\.tabletID) ?? []
    do {
      let indexes = try ArrivalIndexes(
        TabletChangeCoding.create(migration.arrivingTablet, first.tablet), machine.engine)
      guard arrival(migration) == nil else { return indexes }
      guard isCurrent(migration) else { throw MoveFailure("the attempt is over") }
      try await desk.propose(
        .begin(
          indexes.creation(forBytes: snapshot.lengthBytes / UInt64(max(1, pieces.count))),
          sourceIndex: snapshot.shardIndex, logFrom: first.logFrom,
          checksum: snapshot.checksum, metadataIndex: feed.image.index,
          pieces: pieces))
      try await desk.settled()
      return indexes
    } catch {
      throw RPCError(arriving: error)
    }
  }

  private func complete(_ indexes: ArrivalIndexes, _ migration: Migration) async throws {
    guard let shadows, let pieces = arrival(migration)?.pieces else { throw MoveFailure("the arrival has ended") }
    let leadership = machine.leadership
    var isLeading: Bool { machine.isLeader && machine.leadership == leadership }
    do {
      for tablet in pieces.isEmpty ? [migration.arrivingTablet] : pieces {
        try await indexes.complete(tablet, by: shadows) {
          isLeading && isCurrent(migration) && arrival(migration)?.isLoaded == false && (try? room.look()) != nil
        }
      }
    } catch {
      guard isLeading else { throw MoveFailure(.notLeader, "the shard changed its leader") }
      try room.look()
      throw error
    }
  }

  private func take(
    _ reader: RPCReader<Kunlog_Storage_V1_ReadRowsResponse>, _ desk: ArrivalDesk, _ snapshot: MigrationSnapshot,
    _ progress: MoveProgress
  ) async throws(RPCError) {
    var digest = RowsDigest()
    var number: UInt64 = 0
    let known = machine.state.arrivals[desk.migration.arrivingTablet]?.loaded ?? 0
    let began = Loop.now
    let limit = Double(desk.migration.plan.options.bytesPerSecond)
    while let message = try await reader.next() {
      let changes = Array(message.changes)
      await digest.add(changes)
      progress.bytes = digest.lengthBytes
      progress.rows = message.rows
      do {
        if number >= known {
          try await room.take(changes.count)
          try await desk.propose(.rows(number: number, changes: changes))
          arrivedBytes &+= UInt64(changes.count)
        }
        number += 1
        // The copy must not slow down statements.
        let due = limit > 0 ? Double(digest.lengthBytes) / limit : 0
        let early = Int(due * 1000) - Int((Loop.now - began) / 1_000_000)
        if early > 2 { try await loopSleep(milliseconds: early) }
        if desk.isPaced { try await CopyPacer.rest() }
      } catch {
        throw RPCError(arriving: error)
      }
    }
    guard digest.checksum == snapshot.checksum, digest.lengthBytes == snapshot.lengthBytes else {
      throw RPCError(
        .notFound,
        "the rows that came are not those of the snapshot: \(digest.lengthBytes) bytes, not \(snapshot.lengthBytes)")
    }
    do { try await desk.settled() } catch { throw RPCError(arriving: error) }
  }

  // MARK: What has changed since

  /// Applies the tablet's changes from the other shard's log up to an index; 0: up to its present end.
  func catchUp(_ migration: Migration, through: UInt64, _ progress: MoveProgress) async throws -> MoveStepResult {
    let result = try await takeChanges(migration, through: through, progress)
    try await checkRefusals(migration)
    guard migration.plan.options.reshaping != nil else { return result }
    // The log does not say in which order a transaction has changed two tablets, between which it may have passed a unique value.
    try await machine.engine.settle(migration.plan.targetTablets)
    guard migration.plan.targetTablets.allSatisfy({ machine.engine.tablets[$0]?.isUsable == true }) else {
      throw MoveFailure(.snapshotLost, "changes of the old tablets do not fit into the new ones")
    }
    return result
  }

  private func takeChanges(_ migration: Migration, through: UInt64, _ progress: MoveProgress) async throws
    -> MoveStepResult
  {
    if migration.isFollowedBack, arrival(migration) == nil { try await follow(migration) }
    guard let start = arrival(migration), start.isLoaded else {
      throw MoveFailure(.snapshotLost, "the rows of the snapshot are not here")
    }
    if through > 0, start.position >= MovePosition(whole: through) {
      return MoveStepResult(
        shardIndex: through, sourceIndex: through, followerIndex: machine.appliedIndex, logFrom: start.logFrom)
    }
    let origin = migration.origin
    let deadline = Loop.now + Self.searchMilliseconds * 1_000_000
    var candidates: [NodeID] = []
    var reason = "it has no replicas"
    while Loop.now < deadline {
      if candidates.isEmpty {
        let replicas = feed.image.shards[origin]?.replicas ?? []
        let known = leaders[origin].map { [$0] } ?? []
        candidates = known + replicas.filter { !known.contains($0) }
      }
      guard !candidates.isEmpty else { break }
      let node = candidates.removeFirst()
      do throws(RPCError) {
        let result = try await take(from: node, migration, through: through, progress)
        leaders[origin] = node
        return result
      } catch {
        leaders[origin] = nil
        reason = "node \(node): \(error.message)"
        switch error.code {
        case .dataLoss: throw MoveFailure(.snapshotLost, error.message)
        case .outOfRange: throw MoveFailure.largeRow
        case .aborted: throw MoveFailure(machine.isLeader ? .transient : .notLeader, error.message)
        default: break
        }
      }
      guard machine.isLeader else { throw MoveFailure(.notLeader, "it leads no longer") }
      if candidates.isEmpty { try await loopSleep(milliseconds: 30) }
    }
    throw MoveFailure("the log of shard \(origin) cannot be read: \(reason)")
  }

  /// Makes the copy that was kept here follow the target's log, from the index at which both were equal.
  private func follow(_ migration: Migration) async throws {
    let tablet = migration.arrivingTablet
    // Use the present metadata: the tablet may have come back since the step was requested.
    guard let now = feed.image.migrations.open[migration.plan.id], now.isFollowedBack, let wayBack = now.wayBack else {
      throw MoveFailure("the tablet does not follow shard \(migration.plan.target) any more")
    }
    let desk = ArrivalDesk(migration, machine, replica)
    try await desk.propose(.follow(from: wayBack.shardIndex, metadataIndex: feed.image.index))
    try await desk.settled()
    guard machine.engine.tablets[tablet] != nil, arrival(migration) != nil else {
      throw MoveFailure(.snapshotLost, "shard \(configuration.shardID) has no copy of tablet \(tablet) any more")
    }
  }

  private func take(
    from node: NodeID, _ migration: Migration, through: UInt64, _ progress: MoveProgress
  ) async throws(RPCError) -> MoveStepResult {
    let channel: RPCChannel
    do { channel = try self.channel(to: node) } catch { throw RPCError(.unavailable, "\(error)") }
    guard let arrived = arrival(migration) else { throw RPCError(.aborted, "the arrival has ended") }
    let reader = channel.serverStream(
      MoveMethods.readChanges,
      .with {
        $0.clusterID = Data(configuration.clusterID.rawValue)
        $0.shardID = migration.origin.rawValue
        $0.metadataIndex = feed.image.index
        $0.migrationID = migration.plan.id.rawValue
        $0.after = arrived.position.message
        $0.logFrom = arrived.logFrom
        $0.through = through
        $0.lazy = through == 0 && migration.isFollowedBack
      })
    defer { reader.cancel() }
    let desk = ArrivalDesk(migration, machine, replica)
    var sourceIndex = through
    while let message = try await reader.next() {
      do {
        let changes = try ArrivedChanges(message.changes)
        if case .rows(let bytes) = changes.kind { try await room.take(bytes.count) }
        try await desk.propose(.changes(changes))
        if case .rows(let bytes) = changes.kind {
          progress.bytes += UInt64(bytes.count)
          arrivedBytes &+= UInt64(bytes.count)
        }
        sourceIndex = max(sourceIndex, message.appliedIndex)
      } catch {
        throw RPCError(arriving: error)
      }
    }
    do { try await desk.settled() } catch { throw RPCError(arriving: error) }
    guard let now = arrival(migration), now.position.pieces == .max, now.position.index >= through else {
      throw RPCError(.aborted, "another one has put the source's log in meanwhile")
    }
    return MoveStepResult(
      shardIndex: now.position.index, sourceIndex: max(sourceIndex, now.position.index),
      followerIndex: machine.appliedIndex, logFrom: now.logFrom)
  }

  /// The checksum of the rows, and the index of the source's log that they correspond to.
  func checksum(_ migration: Migration, _ progress: MoveProgress) async throws -> MoveStepResult {
    await machine.gate.enter()
    let position = arrival(migration)?.position
    let rows: any TabletRows
    do {
      defer { machine.gate.leave() }
      guard let position, position.pieces == .max else { throw MoveFailure("a step is still under way") }
      if migration.plan.options.reshaping == nil {
        rows = try await machine.engine.readRows(
          of: migration.plan.tabletID, clearsDropped: migration.plan.losesDroppedValues(feed.image))
      } else {
        rows = try await SharedRows(of: migration.plan.targetTablets, machine.engine, router: nil)
      }
    }
    defer { rows.close() }
    progress.totalBytes = migration.snapshot?.lengthBytes ?? 0
    var result = try await comparableDigest(rows, progress, migration.plan.options)
    result.shardIndex = position?.index ?? 0
    return result
  }
}

extension MigrationPlan {
  /// Whether one of its shards keeps no values of dropped columns. Both then leave them out, so that their checksums agree.
  func losesDroppedValues(_ image: Image) -> Bool { [source, target].contains { image.shards[$0]?.mysql != nil } }
}

extension Migration {
  /// The tablet that the entries of its arrival name.
  var arrivingTablet: TabletID { plan.targetTablets[0] }
}

/// A running checksum of rows.
struct RowsDigest {
  private(set) var checksum = [UInt8](repeating: 0, count: 32)
  private(set) var lengthBytes: UInt64 = 0

  @LoopActor
  mutating func add(_ bytes: [UInt8]) async {
    lengthBytes += UInt64(bytes.count)
    checksum = await MoveLimits.offLoop(ifLarge: bytes.count) { [previous = checksum] in
      var next = previous
      next.withUnsafeMutableBytes { result in
        previous.withUnsafeBytes { first in bytes.withUnsafeBytes { SHA256.digest(first, $0, into: result) } }
      }
      return next
    }
  }
}

/// Computes the checksum of all rows.
@LoopActor
func digest(
  _ rows: any TabletRows, _ progress: MoveProgress, _ options: MigrationOptions
) async throws -> MoveStepResult {
  var digest = RowsDigest()
  while let bytes = try await rows.next(limitBytes: MoveLimits.pieceBytes) {
    await digest.add(bytes)
    progress.bytes = digest.lengthBytes
    if options.isThrottled { try await CopyPacer.rest() }
  }
  return MoveStepResult(lengthBytes: digest.lengthBytes, checksum: digest.checksum, rows: rows.count)
}

/// The checksum that is equal for source and target. Those of a split or merge have the rows in different orders.
@LoopActor
func comparableDigest(
  _ rows: any TabletRows, _ progress: MoveProgress, _ options: MigrationOptions
) async throws -> MoveStepResult {
  guard options.reshaping != nil else { return try await digest(rows, progress, options) }
  var digest = SharesDigest()
  while let bytes = try await rows.next(limitBytes: MoveLimits.pieceBytes) {
    digest = try await MoveLimits.offLoop(ifLarge: bytes.count) { [digest] in
      var digest = digest
      try digest.add(bytes)
      return digest
    }
    progress.bytes = digest.lengthBytes
    if options.isThrottled { try await CopyPacer.rest() }
  }
  return MoveStepResult(lengthBytes: digest.lengthBytes, checksum: digest.checksum, rows: rows.count)
}
