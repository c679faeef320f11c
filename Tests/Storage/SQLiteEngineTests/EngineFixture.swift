import Coordination
import EventLoop
import Glibc
import Metadata
import SQLTypes
import SQLiteEngine
import StorageEngine
import StorageModel
import StorageWire
import Testing

/// An engine in its own directory, with helpers for tests. Only `make` names the engine: the suite is meant for every
/// engine.
@LoopActor
final class EngineFixture {
  let directory: String
  private(set) var engine: any StorageEngine
  var index: UInt64 = 0
  private var counter = 0

  init(_ change: (inout SQLiteEngineConfiguration) -> Void = { _ in }) {
    directory = "/tmp/kunlog-engine-\(getpid())-\(UInt32.random(in: 0...UInt32.max))"
    engine = Self.make(directory, change)
  }

  static func make(_ directory: String, _ change: (inout SQLiteEngineConfiguration) -> Void = { _ in })
    -> any StorageEngine
  {
    var configuration = SQLiteEngineConfiguration(directory: directory, workers: 2)
    change(&configuration)
    return SQLiteEngine(configuration)
  }

  @discardableResult
  func open() async throws -> EngineState { try await engine.open() }

  /// As at feature level 30.
  static func durable(_ change: (inout SQLiteEngineConfiguration) -> Void = { _ in }) async throws -> EngineFixture {
    let fixture = EngineFixture(change)
    try await fixture.open()
    fixture.engine.makeDurable()
    try await fixture.checkpoint()
    return fixture
  }

  func checkpoint() async throws { try await engine.checkpoint(at: index, nodeState: []) }

  func apply(_ change: TabletChange) async throws {
    index += 1
    try await engine.apply([.schema([change], index: index)])
  }

  /// What `shard verify` compares. It includes SQLite's check of the whole file.
  func checksum(_ tablet: UInt64) async throws -> TabletChecksum {
    let fixed = try await engine.fix([TabletID(rawValue: tablet)])
    let checksum = try await fixed.checksum(of: TabletID(rawValue: tablet))
    await fixed.close()
    return checksum
  }

  /// Replaces a tablet by that of another engine.
  func fetch(_ tablet: UInt64, from other: EngineFixture) async throws {
    let id = TabletID(rawValue: tablet)
    try await engine.replace(id) { (take) async throws(SQLError) in
      try await other.engine.readSnapshot(
        of: [id], index: other.index, nodeState: [], onFixed: {}, isNeeded: { _ in true }, into: take)
    }
  }

  /// Opens the directory again, as after a process that ended without closing the engine.
  func reopenUnclosed() async throws -> EngineState {
    engine = Self.make(directory)
    return try await engine.open()
  }

  /// Closes the engine and creates a new one for the directory, without opening it.
  func closeAndRenew() async {
    await engine.close()
    engine = Self.make(directory)
  }

  func finish() async {
    await engine.close()
    try? FileSystem.remove(directory)
  }

  static let session = ShardSession(
    transactionTimeMicroseconds: 0, statementTimeMicroseconds: 0,
    .init(timeZone: "UTC", user: "abc", database: "postgres"))

  /// id int8 primary key, name text, amount int4 check (amount >= 0), unique (name).
  static let accounts = TableDefinition(
    id: ObjectID(rawValue: 20000), schemaID: ObjectID(rawValue: 2200), name: "accounts",
    ownerID: ObjectID(rawValue: 10),
    columns: [
      ColumnDefinition(name: "id", type: .int8, isNotNull: true),
      ColumnDefinition(name: "name", type: .text, isNotNull: true),
      ColumnDefinition(name: "amount", type: .int4),
    ],
    checks: [CheckDefinition(name: "amount_check", expression: "amount >= 0", storageExpression: "\"amount\" >= 0")])
  static let primaryKey = IndexDefinition(
    id: ObjectID(rawValue: 20001), schemaID: ObjectID(rawValue: 2200), name: "accounts_pkey",
    tableID: ObjectID(rawValue: 20000), parts: [IndexDefinition.Part(column: 1)], isUnique: true,
    constraint: .primaryKey)
  static let uniqueName = IndexDefinition(
    id: ObjectID(rawValue: 20002), schemaID: ObjectID(rawValue: 2200), name: "accounts_name_key",
    tableID: ObjectID(rawValue: 20000), parts: [IndexDefinition.Part(column: 2)], isUnique: true, constraint: .unique)

  func createAccounts(_ tablet: UInt64, keyed: Bool = true, uniqueName: Bool = true) async throws {
    index += 1
    try await engine.apply([
      .schema(
        [
          .create(
            TabletID(rawValue: tablet), Self.accounts,
            indexes: keyed ? [Self.primaryKey] + (uniqueName ? [Self.uniqueName] : []) : [], generation: 1)
        ], index: index)
    ])
  }

  func newID() -> TransactionName {
    counter += 1
    return TransactionName(Array("transaction \(counter)".utf8))
  }

  func begin(_ options: TransactionOptions = TransactionOptions()) throws -> TransactionName {
    let id = newID()
    try engine.begin(id, options: options)
    return id
  }

  @discardableResult
  func write(
    _ sql: String, _ tablet: UInt64, in id: TransactionName, rows: [[StoredValue]] = [], locksRows: Bool = false
  ) async throws(EngineFailure) -> UInt64 {
    try await engine.execute(
      ShardFragment(
        .init(ofWrite: sql), tablets: [.init(id: TabletID(rawValue: tablet), epoch: 1)], sql: sql,
        parameters: rows.flatMap { RowCodec.encode($0) },
        parameterColumns: rows.first?.count ?? 0, parameterRows: rows.count,
        locking: locksRows ? .rows : .tablet, resultColumns: 0),
      in: id, session: Self.session, rows: { _ in true })
  }

  func read(
    _ sql: String, _ tablets: [UInt64], columns: Int = 1, definitionIndex: UInt64 = 0, in id: TransactionName
  ) async throws(EngineFailure) -> [[StoredValue]] {
    let gathered = Gathered()
    _ = try await engine.execute(
      ShardFragment(
        .query, tablets: tablets.map { .init(id: TabletID(rawValue: $0), epoch: 1, definitionIndex: definitionIndex) },
        sql: sql,
        resultColumns: columns),
      in: id, session: Self.session,
      rows: {
        gathered.bytes += $0.bytes
        return true
      })
    return (try? RowCodec.decodeRows(gathered.bytes, columnCount: columns)) ?? []
  }

  func readAlone(_ sql: String, _ tablets: [UInt64], columns: Int = 1) async throws -> [[StoredValue]] {
    let id = try begin()
    let rows = try await read(sql, tablets, columns: columns, in: id)
    await engine.rollback(id)
    return rows
  }

  private let applying = SerialGate()

  /// Commits the transaction as the next log entry and returns its changes.
  @discardableResult
  func commit(_ id: TransactionName, at timestamp: Timestamp = .zero) async throws -> [TabletChangeset] {
    var changes = try await engine.changes(of: id)
    for place in changes.indices { changes[place].timestamp = timestamp }
    await applying.enter()
    defer { applying.leave() }
    index += 1
    try await engine.apply([.commit(id, changes, index: index)])
    return changes
  }

  @discardableResult
  func writeAlone(_ sql: String, _ tablet: UInt64, rows: [[StoredValue]] = []) async throws -> [TabletChangeset] {
    let id = try begin()
    try await write(sql, tablet, in: id, rows: rows)
    return try await commit(id)
  }
}

extension StorageEngine {
  func checkpoint(at index: UInt64, nodeState: [UInt8]) async throws(SQLError) {
    try await checkpoint(at: index, nodeState: { nodeState }, onFixed: {})
  }
}

@LoopActor
final class Gathered {
  var bytes: [UInt8] = []
}
