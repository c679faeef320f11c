import Coordination
import EventLoop
import Execution
import Metadata
import MetadataClient
import SQLTypes
import SessionCore
import StreamFormats
import TransactionSteps

/// Creates, claims and drops the replication slots of a compute node's sessions.
@LoopActor
package final class ReplicationSlots: SlotFunctions {
  let shards: ShardStreams
  private let services: ExecutionServices
  /// Sessions that may hold slots.
  private var users: Set<SessionReference> = []

  package init(_ services: ExecutionServices, client: MetadataClient, tls: TLSConfiguration?) {
    self.services = services
    shards = ShardStreams(client: client, tls: tls)
  }

  package func close() { shards.channels.close() }

  private var slots: [String: ReplicationSlot] { shards.client.image.streams.slots }

  /// - Parameter needsEpoch: for a change that a client asks for. The log refuses it if the loop is fenced before it arrives.
  @discardableResult
  func append(_ command: StreamCommand, by session: ComputeSession? = nil, needsEpoch: Bool = false)
    async throws(SQLError) -> UInt64
  {
    let task: ClusterTask = if case .advanceSlot = command { .stream } else { .cleanup }
    let request = AppendRequest(
      principal: session?.state.principal ?? task.principal,
      loopEpoch: needsEpoch ? session?.state.epochNumber ?? 0 : 0,
      commands: [.stream(command)])
    return try await services.metadata.append(request).index
  }

  /// Throws unless the session may read all changes of its database.
  package static func checkMayReplicate(_ session: ComputeSession) throws(SQLError) {
    guard !session.isSuperuser, !session.image.properties(of: session.roleID).contains(.role(.replicates)) else {
      return
    }
    throw SQLError(.insufficientPrivilege, "must be superuser or replication role to use replication slots")
  }

  private func holder(_ session: ComputeSession) -> ReplicationSlot.Holder {
    users.insert(session.state.reference)
    return ReplicationSlot.Holder(session.state.reference, processID: session.state.info.processID)
  }

  // MARK: Creating

  /// The slot gets exactly the transactions that the snapshot lacks.
  func create(_ name: String, isTemporary: Bool, plugin: String, in session: ComputeSession) async throws(SQLError)
    -> (lsn: UInt64, snapshot: KeptSnapshot)
  {
    guard plugin == "pgoutput" else {
      throw SQLError(.undefinedFile, "output plugin \"\(plugin)\" is not available", hint: "Use pgoutput.")
    }
    let slot = ReplicationSlot(
      name: name, databaseID: session.databaseID, isTemporary: isTemporary, holder: holder(session))
    let index = try await append(.createSlot(slot), by: session, needsEpoch: true)
    do throws(SQLError) {
      var places: [ShardID: StreamPosition.Place] = [:]
      for shard in shards.client.image.shards.values where !shard.replicas.isEmpty && shard.capabilities.streamsChanges
      {
        places[shard.id] = try await session.state.waitingForShard { [shards] () throws(SQLError) in
          try await shards.begin(shard.id, metadataIndex: index)
        }
      }
      let (lsn, snapshot) = try await present(session)
      let position = StreamPosition(lsn: lsn, timestamp: snapshot.timestamp, places: places)
      try await append(.advanceSlot(name, position, confirmedLSN: lsn, by: session.state.reference), by: session)
      if !isTemporary { try await append(.holdSlot(name, nil, former: session.state.reference), by: session) }
      return (lsn, snapshot)
    } catch {
      _ = try? await append(.dropSlot(name, former: session.state.reference), by: session)
      throw error
    }
  }

  /// An LSN after all acknowledged commits, and the snapshot that has those before it. Streams reach it without further commits.
  func present(_ session: ComputeSession) async throws(SQLError) -> (lsn: UInt64, snapshot: KeptSnapshot) {
    var snapshot = try await session.transactions.keepSnapshot()
    let known = shards.client.image
    let needed =
      slots.isEmpty ? [] : known.tabletCounts.keys.filter { known.capabilities(of: $0).streamsChanges }.sorted()
    if let silent = needed.first(where: { !snapshot.shards.contains($0) }) {
      throw SQLError(.connectionFailure, "shard \(silent) does not answer", hint: "Retry later.")
    }
    var lsn = snapshot.timestamp.nextLSN(now: services.clock())
    if slots.isEmpty, let range = LSNRange(shards.client.image) {
      // No stream can compare it, so an estimate will do.
      let latest = shards.client.image.tree.latestTimeMicroseconds
      lsn = range.first + 1 + UInt64(clamping: Int64(clamping: snapshot.timestamp.microseconds) - latest)
    } else if LSNRange(shards.client.image) != nil {
      // Only the LSN of a record is known without reading the shards' logs.
      let image = try await session.state.waiting { [services] () throws(SQLError) in
        try await services.coordinator.appendRecord()
      }
      snapshot = session.transactions.advance(snapshot, to: image)
      lsn = LSNRange(image).map { $0.first + 1 } ?? lsn
    }
    for shard in needed { try await shards.close(shard, at: snapshot.timestamp) }
    return (lsn, snapshot)
  }

  // MARK: Using

  /// The slot, and its holder if that is the session or has ended. Throws 55006 if another session uses it.
  private func free(_ name: String, for session: ComputeSession) async throws(SQLError) -> ReplicationSlot {
    // Another compute node may have changed it a moment ago.
    _ = try? await shards.client.catchUp()
    guard let slot = slots[name] else {
      throw SQLError(.undefinedObject, "replication slot \"\(name)\" does not exist")
    }
    if let holder = slot.holder, holder.session != session.state.reference,
      await session.host.activity.isOpen(holder.session)
    {
      throw SQLError(.objectInUse, "replication slot \"\(name)\" is active for PID \(holder.processID)")
    }
    return slot
  }

  /// Holds the slot while the body reads it. The body also gets the slot's position, and the image there.
  func reading(
    _ name: String, _ options: ReplicationCommand.Options, in session: ComputeSession,
    _ body: (ReplicationSlot, StreamPosition, Image) async throws(SQLError) -> Void
  ) async throws(SQLError) {
    let slot = try await claim(name, for: session)
    var failure: SQLError?
    do throws(SQLError) {
      let publications = Publications(of: session.databaseID, session.image)
      if let missing = options.publications.first(where: { publications[$0] == nil }) {
        throw SQLError(.undefinedObject, "publication \"\(missing)\" does not exist")
      }
      guard let position = slot.position else { throw .lostChanges("its creation was interrupted") }
      guard let image = try await services.metadata.pastImage(at: position.timestamp.metadataIndex) else {
        throw .lostChanges("the metadata log no longer has the records that it needs")
      }
      try await body(slot, position, image)
    } catch {
      failure = error
    }
    if let failure, failure.cause == .lostChanges {
      _ = try? await append(.invalidateSlot(name, reason: failure.detail ?? failure.message))
    }
    if !slot.isTemporary { _ = try? await append(.holdSlot(name, nil, former: session.state.reference), by: session) }
    if let failure { throw failure }
  }

  private func claim(_ name: String, for session: ComputeSession) async throws(SQLError) -> ReplicationSlot {
    let slot = try await free(name, for: session)
    guard slot.databaseID == session.databaseID else {
      throw SQLError(.objectNotInPrerequisiteState, "replication slot \"\(name)\" was not created in this database")
    }
    if let reason = slot.invalidation { throw .lostChanges(reason) }
    try await append(.holdSlot(name, holder(session), former: slot.holder?.session), by: session, needsEpoch: true)
    return slots[name] ?? slot
  }

  func checkIsHeld(_ name: String, by session: ComputeSession) throws(SQLError) {
    if let reason = slots[name]?.invalidation { throw .lostChanges(reason) }
    guard slots[name]?.holder?.session != session.state.reference else { return }
    throw SQLError(.objectInUse, "replication slot \"\(name)\" was taken over by another session")
  }

  func drop(_ name: String, waits: Bool, in session: ComputeSession) async throws(SQLError) {
    while true {
      do throws(SQLError) {
        try await append(
          .dropSlot(name, former: free(name, for: session).holder?.session), by: session, needsEpoch: true)
        return
      } catch {
        guard waits, error.sqlState == .objectInUse else { throw error }
        try await session.state.waiting { _ = try? await loopSleep(milliseconds: 100) }
      }
    }
  }

  package func sessionEnded(_ session: SessionReference) {
    guard users.remove(session) != nil else { return }
    release { $0 == session }
  }

  /// Frees the slots of an earlier process of this node.
  package func releaseFormerSlots() {
    release { [services] in $0.nodeID == services.nodeID && $0.incarnation != services.incarnation }
  }

  /// If the log cannot be reached, the next user takes the slot over.
  private func release(where isEnded: (SessionReference) -> Bool) {
    for slot in slots.values where slot.holder.map({ isEnded($0.session) }) == true {
      if let command = slot.release { LoopActor.start { _ = try? await self.append(command) } }
    }
  }

  // MARK: Functions

  package func call(_ name: String, _ arguments: [StoredValue], in session: ComputeSession) async throws(SQLError)
    -> StoredValue
  {
    if name == "pg_current_wal_lsn" { return .lsn(try await present(session).lsn) }
    try Self.checkMayReplicate(session)
    if name == "pg_drop_replication_slot" {
      try await drop(arguments.first?.textValue ?? "", waits: false, in: session)
      return .text("")
    }
    // The first argument is the number of the `RecordFunction`.
    guard name == "pg_create_logical_replication_slot" else {
      let records = try await SlotReader(name, Array(arguments.dropFirst()), self, session).records()
      return .text(
        try await session.plans.apart(bytes: records.reduce(0) { $0 + $1.utf8.count }) { ArrayText.text(records) })
    }
    // The slot would wait for this transaction.
    guard session.transaction?.hasWritten != true else {
      throw SQLError(
        .activeSQLTransaction, "cannot create logical replication slot in transaction that has performed writes")
    }
    let texts = arguments.dropFirst().prefix(2).map { $0.textValue ?? "" }
    let isTemporary = arguments.dropFirst(3).first == .boolean(true)
    let lsn = try await create(texts[0], isTemporary: isTemporary, plugin: texts[1], in: session).lsn
    // A record has its fields as they are stored.
    return .text(ArrayText.text([RecordText.text([texts[0], "\(StoredValue.lsn(lsn).integerValue ?? 0)"])]))
  }
}
