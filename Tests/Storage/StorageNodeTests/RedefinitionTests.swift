import EventLoop
import Execution
import Metadata
import SQLTypes
import ShardClient
import StorageModel
import StorageNode
import Testing

@LoopActor
@Suite(.serialized) struct RedefinitionTests {
  private static let both = [ShardID(rawValue: 1), ShardID(rawValue: 2)]
  private static let id = GlobalTransactionID(coordinator: NodeID(rawValue: 7), incarnation: 1, sequence: 1)
  private static let tablet = TabletID(rawValue: 1)
  private static let provisional = TableDefinition.provisionalBit | 77

  /// A shard with the row (1, 'one'), and a transaction that adds a column to its table.
  private func start() async throws -> (shard: ShardFixture, altered: TableDefinition) {
    let shard = ShardFixture()
    try await shard.start()
    shard.metadata.createTable(1, uniqueName: false)
    try await shard.insert(1, "one")
    var table = try #require(shard.metadata.image.tables.values.first)
    let indexes = shard.metadata.image.indexes(of: table.id)
    var column = ColumnDefinition(name: "age", type: .int8, isNotNull: true)
    column.missingValue = .integer(5)
    table.columns.append(column)
    table.definitionIndex = Self.provisional
    shard.metadata.redefinitions[Self.tablet] = (table, indexes)
    return (shard, table)
  }

  private func rows(
    _ shard: ShardFixture, _ sql: String, _ definitionIndex: UInt64, in id: [UInt8] = [], continues: Bool = false
  ) async throws(ShardFailure) -> [StoredValue] {
    let request = shard.request(sql, in: id, continues: continues, write: false, columns: 1)
    request.fragments[0].tablets[0].definitionIndex = definitionIndex
    var values: [StoredValue] = []
    for case .rows(_, _, let bytes) in try await shard.answers(request) {
      values += (try? RowCodec.decode(bytes)) ?? []
    }
    return values
  }

  private func write(
    _ shard: ShardFixture, _ sql: String, in id: [UInt8], continues: Bool = false, savepoints: [UInt32] = []
  ) async throws(ShardFailure) {
    let request = shard.request(sql, in: id, continues: continues)
    request.fragments[0].tablets[0].definitionIndex = Self.provisional
    request.savepoints = savepoints
    _ = try await shard.answers(request)
  }

  @Test func `An altered table and its rows take effect with one decision, on every replica`() async throws {
    let (shard, altered) = try await start()
    let transaction = shard.newID()
    try await write(shard, "UPDATE t1 SET age = age + 1", in: transaction)
    try await write(shard, "INSERT INTO t1 (id, name, age) VALUES (2, 'two', 9)", in: transaction, continues: true)
    let own = try await rows(
      shard, "SELECT age FROM t1 ORDER BY id", Self.provisional, in: transaction, continues: true)
    #expect(own == [.integer(6), .integer(9)])
    // Others read the table as it was.
    #expect(try await rows(shard, "SELECT count(*) FROM t1", 0) == [.integer(1)])
    #expect(
      try await shard.client.prepare(
        transaction, as: .init(Self.id, participants: Self.both, atMicroseconds: 0), keepsLocks: false,
        on: ShardFixture.shard)
    )
    var decision: UInt64 = 0
    shard.metadata.change { image in
      decision = image.index + 1
      image.tables[altered.id] = altered
      image.tables[altered.id]!.definitionIndex = decision
      image.transactions.open[Self.id] = OpenTransaction(
        outcome: .commit, participants: Self.both, index: decision)
    }
    #expect(try await rows(shard, "SELECT age FROM t1 ORDER BY id", decision) == [.integer(6), .integer(9)])
    await shard.stopNode(try await shard.leader())
    #expect(try await rows(shard, "SELECT age FROM t1 ORDER BY id", decision) == [.integer(6), .integer(9)])
    await shard.finish()
  }

  @Test func `A savepoint gives the table its former definition back`() async throws {
    let (shard, _) = try await start()
    let transaction = shard.newID()
    let first = shard.request("UPDATE t1 SET name = 'changed'", in: transaction)
    first.savepoints = [1]
    _ = try await shard.answers(first)
    try await write(
      shard, "UPDATE t1 SET age = 7, name = 'lost'", in: transaction, continues: true, savepoints: [1, 2])
    let undo = shard.request("", in: transaction, continues: true)
    undo.fragments = []
    undo.rollbackToSavepoint = 2
    undo.savepoints = [1, 2]
    _ = try await shard.answers(undo)
    #expect(try await rows(shard, "SELECT name FROM t1", 0, in: transaction, continues: true) == [.text("changed")])
    try await shard.client.commit(transaction, on: ShardFixture.shard)
    #expect(try await rows(shard, "SELECT name FROM t1", 0) == [.text("changed")])
    await shard.finish()
  }
}
