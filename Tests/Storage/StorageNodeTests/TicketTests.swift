import Coordination
import EventLoop
import Execution
import Metadata
import ProtocolStorage
import RPC
import SQLTypes
import ShardClient
import StorageModel
import StorageNode
import StorageWire
import TestAddresses
import Testing

@LoopActor
@Suite("Commits with tickets, and fenced epochs", .serialized)
struct TicketTests {
  private let shard = ShardFixture(snapshotLogBytes: 256 << 10)

  private func start() async throws {
    try await shard.start()
    shard.metadata.createTable(1, uniqueName: false)
  }

  /// Returns the name of the transaction.
  @discardableResult
  private func insert(_ row: Int64, epoch: UInt64 = 1, commits: Bool = false) async throws(ShardFailure) -> [UInt8] {
    let request = shard.request(
      "INSERT INTO t1 (id) VALUES (?1)", in: shard.newID(), rows: [[.integer(row)]], commits: commits, locking: .rows,
      epoch: epoch)
    _ = try await shard.answers(request)
    return request.transactionID
  }

  private func askLeader<Request, Response>(_ method: RPCMethod<Request, Response>, _ request: Request) async throws
    -> Response
  {
    let leader = try await shard.leader()
    let channel = RPCChannel(host: TestAddress.host, port: try #require(shard.nodes[leader]).port)
    defer { channel.close() }
    return try await channel.unary(method, request, timeoutMilliseconds: 60_000)
  }

  /// Sends a ticket of epoch 1, in a slot that the fixture's client does not reach.
  private func send(
    _ method: RPCMethod<Kunlog_Storage_V1_CommitRequest, Kunlog_Storage_V1_CommitResponse>, _ id: [UInt8],
    sequence: UInt64 = 1
  ) async throws -> Kunlog_Storage_V1_CommitResponse {
    var request = Kunlog_Storage_V1_CommitRequest()
    (request.clusterID, request.shardID) = (.init(ShardFixture.clusterID.rawValue), 1)
    (request.transactionID, request.ticket) = (.init(id), CommitTicket(epoch: 1, slot: 9999, sequence: sequence))
    return try await askLeader(method, request)
  }

  @Test("An outcome outlasts other commits, its leader and a restart, until it is acknowledged")
  func keptOutcome() async throws {
    try await start()
    let id = try await insert(-1)
    let index = try await send(StorageMethods.commit, id).committedIndex
    #expect(index > 0)
    // More commits than a shard remembers without tickets.
    let writers = (0..<100).map { (writer: Int64) in
      Task { @LoopActor in for row: Int64 in 0..<83 { try await insert(row * 100 + writer, commits: true) } }
    }
    for writer in writers { try await writer.value }
    let leader = try await shard.leader()
    for place in 0..<3 { await shard.stopNode(place) }
    for place in 0..<3 where place != leader { try await shard.startNode(place) }
    #expect(try await shard.ids().count == 8301)
    #expect(try await send(StorageMethods.resolve, id).committedIndex == index)
    #expect(try await send(StorageMethods.commit, insert(-2), sequence: 2).committedIndex > index)
    #expect(try await send(StorageMethods.resolve, id).failure.sqlState == "08007")
    await shard.finish()
  }

  @Test("A ticket that was resolved as not committed never commits, also not at the next leader")
  func cancelledTicket() async throws {
    try await start()
    let id = try await insert(1)
    #expect(try await send(StorageMethods.resolve, id).unknownTransaction)
    #expect(try await send(StorageMethods.commit, id).unknownTransaction)
    // As if the whole transaction arrived late.
    #expect(try await send(StorageMethods.commit, insert(2)).committedIndex == 0)
    await shard.stopNode(try await shard.leader())
    #expect(try await send(StorageMethods.commit, insert(3)).committedIndex == 0)
    #expect(try await send(StorageMethods.resolve, id).unknownTransaction)
    #expect(try await send(StorageMethods.commit, insert(1), sequence: 2).committedIndex > 0)
    #expect(try await shard.ids() == [1])
    await shard.finish()
  }

  @Test("A delayed first request does not open a transaction again that the shard has dropped")
  func delayedFirstRequest() async throws {
    try await start()
    let id = shard.newID()
    let client = StorageClient(clusterID: ShardFixture.clusterID, tls: nil) { [shard] in shard.metadata.image }
    for row in 1...2 {
      let call = client.execute(
        shard.request("INSERT INTO t1 (id) VALUES (\(row))", in: id, continues: row > 1, epoch: 1))
      while try await call.next() != nil {}
    }
    var late = Kunlog_Storage_V1_ExecuteRequest()
    (late.clusterID, late.shardID) = (.init(ShardFixture.clusterID.rawValue), 1)
    (late.transactionID, late.session.epoch, late.sequence) = (.init(id), 1, 1)
    // Without its connection, the shard rolls the transaction back. Until then, the row is locked.
    client.close()
    try await insert(1, epoch: 2, commits: true)
    let channel = RPCChannel(host: TestAddress.host, port: try #require(shard.nodes[try await shard.leader()]).port)
    defer { channel.close() }
    await #expect(throws: RPCError.self) { try await channel.serverStream(StorageMethods.execute, late).next() }
    #expect(try await send(StorageMethods.commit, id).unknownTransaction)
    await shard.finish()
  }

  @Test("A fenced epoch neither reads nor writes, also at a next leader whose metadata has no fence")
  func fencedEpoch() async throws {
    try await start()
    let open = try await insert(1)
    var roster = EpochRoster()
    (roster.metadataIndex, roster.last, roster.live, roster.fenced) = (shard.metadata.image.index, 2, [2], [1])
    var fence = Kunlog_Storage_V1_FenceRequest()
    (fence.clusterID, fence.shardID) = (.init(ShardFixture.clusterID.rawValue), 1)
    (fence.epoch, fence.roster) = (1, roster.wire)
    #expect(try await askLeader(StorageMethods.fence, fence).isFenced)
    #expect(try await send(StorageMethods.commit, open).failure.fencedEpoch == 1)
    let refusal = ShardFailure.statement(.fenced, nil)
    let read = shard.request("SELECT id FROM t1", in: [], write: false, columns: 1, epoch: 1)
    for row: Int64 in 1...2 {
      if row == 2 { await shard.stopNode(try await shard.leader()) }
      try await insert(row, epoch: 2, commits: true)
      await #expect(throws: refusal) { try await insert(9, commits: true) }
      await #expect(throws: refusal) { try await shard.answers(read) }
    }
    #expect(try await shard.ids() == [1, 2])
    await shard.finish()
  }
}
