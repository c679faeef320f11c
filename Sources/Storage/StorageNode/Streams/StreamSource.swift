import Coordination
import EventLoop
import FoundationEssentials
import Metadata
import MetadataWire
import Metrics
import ProtocolStorage
import RPC
import Replica
import StorageEngine
import StorageModel
import StorageWire

/// Serves change streams from the shard's log, and keeps the entries that replication slots need.
@LoopActor
final class StreamSource {
  /// Of the log that is read at a time, and of a piece of a large commit.
  private nonisolated static let batchBytes = 256 << 10
  /// After new entries, it waits this long for more.
  private static let gatherMilliseconds = 25
  private static let heartbeatMilliseconds = 1000

  private let service: StorageService
  private var machine: ShardStateMachine { service.machine }
  /// The entry after which each valid slot needs the log.
  private var starts: [String: UInt64] = [:]
  private var timer: LoopTimer?

  /// Whether updates must be logged with all old values.
  var logsWholeRows: Bool { !starts.isEmpty }

  /// How much of the log each slot needs.
  var lagBytes: [String: UInt64] { starts.mapValues { UInt64(service.replica.logBytes(after: $0)) } }

  init(_ service: StorageService) {
    self.service = service
    service.feed.observe { [weak self] in self?.noteSlots() }
    machine.neededIndexes.append { [weak self] in self?.starts.values.min().map { $0 + 1 } }
    noteSlots()
  }

  func stop() { timer?.cancel() }

  func register(on server: RPCServer) {
    server.handle(StorageMethods.beginStream) { [self] request, context in try await begin(request, context) }
    server.handle(StorageMethods.closeStream) { [self] request, _ in try await close(request) }
    server.handleStream(StorageMethods.readStream) { [self] request, writer, context in
      do { try await read(request, writer, context) } catch let error as ReplicaError {
        if case .compacted = error { throw RPCError(.dataLoss, "its log does not go back so far") }
        throw RPCError(.unavailable, "\(error)")
      }
    }
  }

  func addMetrics(to set: inout MetricSet) {
    for (name, bytes) in lagBytes.sorted(by: { $0.key < $1.key }) {
      set.gauge(
        "kunlog_storage_slot_lag_bytes", "The part of the shard's log that a replication slot still needs.", bytes,
        ("slot", name))
    }
  }

  // MARK: Slots

  private func noteSlots() {
    let shard = service.configuration.shardID
    let isRead = service.feed.image.capabilities(of: shard).streamsChanges
    starts = service.feed.image.streams.slots.filter { isRead && $0.value.invalidation == nil }.mapValues {
      // While a slot is being created, nothing is dropped.
      $0.position?.places[shard]?.index ?? 0
    }
    guard starts.isEmpty != (timer == nil) else { return }
    timer?.cancel()
    timer =
      starts.isEmpty
      ? nil : LoopTimer(afterMilliseconds: 1000, repeatMilliseconds: 1000) { [weak self] in self?.limitSlots() }
  }

  private func limitSlots() {
    guard machine.isLeader else { return }
    let (image, shard) = (service.feed.image, service.configuration.shardID)
    let limit = ReplicationSlot.limitBytes(in: image)
    for (name, bytes) in lagBytes where bytes > limit && image.streams.slots[name]?.position != nil {
      let reason =
        "it needed \(ByteText.size(bytes)) of the log of shard \(shard), more than \(ReplicationSlot.limitName) allows"
      LoopActor.start { [feed = service.feed] in _ = await feed.record([.stream(.invalidateSlot(name, reason: reason))])
      }
    }
  }

  /// Returns once all transactions that may still commit log whole rows.
  private func begin(_ request: Kunlog_Storage_V1_StreamRequest, _ context: RPCContext) async throws
    -> Kunlog_Storage_V1_StreamPlace
  {
    try service.check(request.clusterID, request.shardID)
    guard await service.reconciler.catchUp(to: request.metadataIndex, timeoutMilliseconds: 5000) == .done else {
      throw Self.notLeader
    }
    let leadership = machine.leadership
    // Later leaders serve only once they know this record, and with it the slot.
    _ = try await service.replica.propose(machine.schemaEntry(metadataIndex: request.metadataIndex, []))
    let isFirst = service.feed.image.streams.slots.values.allSatisfy { $0.position == nil || $0.invalidation != nil }
    var older = isFirst ? writers : []
    while !older.isEmpty || machine.partsSince == 0 {
      guard !context.isCancelled else { throw RPCError(.cancelled, "the client has gone") }
      try await loopSleep(milliseconds: 20)
      older.formIntersection(writers)
    }
    guard service.isLeading(leadership) else { throw Self.notLeader }
    return StreamPosition.Place(index: machine.logStart(for: machine.engine.tablets.map(\.key))).wire
  }

  private static let notLeader = RPCError(.unavailable, "it is not the leader")

  /// The transactions that have written, or may be about to.
  private var writers: Set<TransactionName> {
    let locks = machine.engine.locks
    let open = service.transactions.all.filter {
      !$0.outlivesLeader && ($0.isBusy || locks[$0.id]?.held.isEmpty == false)
    }
    return Set(open.map(\.id))
  }

  private func close(_ request: Kunlog_Storage_V1_StreamRequest) async throws -> Kunlog_Storage_V1_StreamPlace {
    try service.check(request.clusterID, request.shardID)
    guard machine.isLeader else { throw Self.notLeader }
    machine.clock.pass(Timestamp(wire: request.timestamp))
    return StreamPosition.Place(index: try await service.replica.propose(machine.abandon(machine.newPartsNumber())))
      .wire
  }

  // MARK: Reading

  private func read(
    _ request: Kunlog_Storage_V1_StreamRequest, _ writer: RPCWriter<Kunlog_Storage_V1_StreamResponse>,
    _ context: RPCContext
  ) async throws {
    try service.check(request.clusterID, request.shardID)
    var tail = Tail(after: StreamPosition.Place(wire: request.place))
    let after = Timestamp(wire: request.timestamp)
    while !context.isCancelled {
      guard machine.isLeader || request.allowsFollower else { throw Self.notLeader }
      let entries = try await service.replica.entries(from: tail.reader.index + 1, limitBytes: Self.batchBytes)
      if entries.isEmpty, !machine.isLeader { return }
      if tail.reader.isAmidTransaction {
        tail = try await machine.encoder.run { [tail, spill = machine.engine.spill] in try tail.adding(entries, spill) }
      } else {
        tail = try tail.adding(entries, nil)
      }
      let (commits, closed, place) = tail.order.release()
      var response = Kunlog_Storage_V1_StreamResponse()
      for (timestamp, commit) in commits where timestamp > after {
        try await add(commit, at: timestamp, to: &response, writer)
      }
      if closed >= after { (response.closed, response.place) = (closed.wire, place.wire) }
      try await writer.send(response)
      guard machine.appliedIndex <= tail.reader.index || entries.isEmpty else { continue }
      if machine.appliedIndex <= tail.reader.index {
        await machine.applied.wait(milliseconds: Self.heartbeatMilliseconds)
      }
      try await loopSleep(milliseconds: Self.gatherMilliseconds)
    }
  }

  /// The pieces of a large commit are sent one by one.
  private func add(
    _ commit: Tail.Commit, at timestamp: Timestamp, to response: inout Kunlog_Storage_V1_StreamResponse,
    _ writer: RPCWriter<Kunlog_Storage_V1_StreamResponse>
  ) async throws {
    let changesets = commit.changesets
    let isLarge = changesets.needsParts
    for part in isLarge ? try await machine.encoder.run({ try Self.parts(changesets) }) : try Self.parts(changesets) {
      let bytes = isLarge ? try await machine.read(part.rows) : try part.rows.read()
      response.pieces.append(
        .with {
          ($0.timestamp, $0.tabletID, $0.changes) = (timestamp.wire, part.tablet.rawValue, Data(bytes))
          ($0.definition, $0.commitBytes) = (Data(part.definition), UInt64(changesets.lengthBytes))
          $0.marks = part.marks.map(\.wire)
          if let id = commit.id { $0.transaction = id.storageWire }
        })
      guard isLarge || response.pieces.count >= 2000 else { continue }
      try await writer.send(response)
      response = Kunlog_Storage_V1_StreamResponse()
    }
  }

  private typealias Part = (tablet: TabletID, rows: LargeBytes, definition: [UInt8], marks: [ChangeMark])

  /// Blocks.
  private nonisolated static func parts(_ changesets: [TabletChangeset]) throws -> [Part] {
    var parts: [Part] = []
    for changeset in changesets {
      var (definition, marks, passedBytes) = ([UInt8](), changeset.marks[...], 0)
      for step in try changeset.steps() {
        switch step {
        case .definition(let new):
          definition = try new.table.encoded()
          passedBytes += ChangeFormat.definitionBytes
        case .rows(let all):
          for rows in try ChangeFormat.split(all, pieceBytes: batchBytes) {
            let own = marks.prefix { $0.offset < passedBytes + rows.count }.map {
              ChangeMark(offset: max(0, $0.offset - passedBytes), $0.label)
            }
            parts.append((changeset.tabletID, rows, definition, own))
            marks.removeFirst(own.count)
            passedBytes += rows.count - ChangeFormat.headerBytes
          }
        }
      }
    }
    return parts
  }
}

/// What one stream has read of the log.
private struct Tail: Sendable {
  typealias Commit = (changesets: [TabletChangeset], id: GlobalTransactionID?)

  var reader: ShardLogReader
  var order: CommitOrder<Commit>

  init(after place: StreamPosition.Place) {
    (reader, order) = (ShardLogReader(nil, after: place.index), CommitOrder(after: place))
  }

  /// Blocks.
  func adding(_ entries: [CommittedEntry], _ spill: SpillStore?) throws -> Tail {
    var tail = self
    for entry in entries {
      let (effect, stamp) = try tail.reader.read(entry, spill: spill)
      let step: CommitOrder<Commit>.Step =
        switch effect {
        case .none, .schema: .other
        case .commit(let changes): .commit((changes, nil))
        case .prepare(let id): .prepare(id)
        case .finish(let id, let decisionIndex, let changes):
          .finish(id, decisionIndex: decisionIndex, changes.map { ($0, id) })
        }
      tail.order.add(step, at: entry.index, stamp: stamp ?? .zero, safeStart: tail.reader.safeStart)
    }
    return tail
  }
}
