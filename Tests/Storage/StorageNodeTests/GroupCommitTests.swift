import EventLoop
import Replica
import SQLTypes
import ShardClient
import StorageModel
import StorageNode
import Testing

@LoopActor
@Suite("Single writes that share a commit", .serialized)
struct GroupCommitTests {
  private static let append = "UPDATE t1 SET name = name || 'x' WHERE id = ?1 RETURNING length(name)"
  private static let insert = "INSERT INTO t1 (id, name) VALUES (?1, '') RETURNING id"
  private let shard = ShardFixture(snapshotLogBytes: 8 << 20)

  private func start() async throws {
    try await shard.start()
    shard.metadata.createTable(1, uniqueName: false)
    for row in 1...2 { try await shard.insert(row, "") }
  }

  /// Returns the value of RETURNING; -1 for a duplicate key.
  private func write(_ sql: String, _ row: Int64, in open: [UInt8]? = nil, isRepeatableRead: Bool = false) async throws
    -> Int64
  {
    let request = shard.request(
      sql, in: open ?? shard.newID(), rows: [[.integer(row)]], commits: open == nil, columns: 1, locking: .keyedRows,
      epoch: 1)
    request.isRepeatableRead = isRepeatableRead
    do {
      for case .rows(_, _, let values) in try await shard.answers(request) {
        return try RowCodec.decode(values)[0].integerValue ?? 0
      }
      return 0
    } catch ShardFailure.statement(let error, _) where error.sqlState == .uniqueViolation {
      return -1
    }
  }

  private func writeTogether(_ sql: String, _ rows: [Int64]) async throws -> [Int64] {
    var values: [Int64] = []
    for task in rows.map({ row in Task { try await write(sql, row) } }) { values.append(try await task.value) }
    return values.sorted()
  }

  @Test("Writers of one row share entries, also while another write waits for a locked row", arguments: [false, true])
  func hotRow(needsWorker: Bool) async throws {
    // The loop takes no value of this size.
    let sql = Self.append + (needsWorker ? " + 0 * length(randomblob(20000))" : "")
    try await start()
    let holder = shard.newID()
    #expect(try await write(Self.append, 2, in: holder) == 1)
    let blocked = Task { try await write(sql, 2) }
    var lastIndex: UInt64 { shard.nodes.compactMap { $0?.replicaStatus?.lastIndex }.max() ?? 0 }
    let before = lastIndex
    var lengths: [Int64] = []
    let writers = (0..<10).map { _ in Task { for _ in 0..<10 { lengths.append(try await write(sql, 1)) } } }
    for writer in writers { try await writer.value }
    #expect(lengths.sorted() == Array(1...100))
    #expect(lastIndex - before < 100)
    shard.client.rollback(holder, on: ShardFixture.shard)
    #expect(try await blocked.value == 1)
    await shard.finish()
  }

  @Test("Writes find a row that is newer than the snapshot of a REPEATABLE READ write beside them")
  func oldSnapshot() async throws {
    try await start()
    let holder = shard.newID()
    #expect(try await write(Self.append, 2, in: holder) == 1)
    let blocked = Task { try await write(Self.append, 2, isRepeatableRead: true) }
    #expect(try await write(Self.append, 1) == 1)
    #expect(try await write(Self.insert, 3) == 3)
    var lengths: [Int64] = []
    let writers = (0..<10).map { _ in
      Task {
        for _ in 0..<5 {
          lengths.append(try await write(Self.append, 3))
          if lengths.count == 25 { shard.client.rollback(holder, on: ShardFixture.shard) }
        }
      }
    }
    for writer in writers { try await writer.value }
    #expect(lengths.sorted() == Array(1...50))
    #expect(try await blocked.value == 1)
    await shard.finish()
  }

  @Test("Writes that run together succeed or fail each for itself")
  func together() async throws {
    try await start()
    #expect(try await writeTogether(Self.insert, [3, 4, 3, 1, 1, 1, 1]) == [-1, -1, -1, -1, -1, 3, 4])
    #expect(try await writeTogether(Self.insert, [5, 6, 7, 6, 1, 8, 9]) == [-1, -1, 5, 6, 7, 8, 9])
    await shard.stopNode(try await shard.leader())
    #expect(try await shard.ids() == Array(1...9))
    await shard.finish()
  }
}
