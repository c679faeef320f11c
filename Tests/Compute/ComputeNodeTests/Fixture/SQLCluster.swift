import CatalogAccess
import ComputeNode
import Definitions
import EventLoop
import Execution
import LocalSQL
import Maintenance
import Metadata
import MetadataClient
import PostgresSessions
import PostgresWire
import PreparedStatements
import SQLOptimizer
import SQLTypes
import SessionCore
import SessionModel
import ShardClient
import SystemViews
import TestCluster
import Testing
import UtilityCommands

/// Sessions on a real cluster of two shards, without a client protocol. What they ask of the shards and of the metadata
/// log is observed. The suite needs the trait `.stopsClusters`.
@LoopActor
final class SQLCluster {
  let metadata: ObservedMetadata
  let shards: ObservedShards
  let client = ObservedClient()
  let host: SessionHost
  var services: ExecutionServices { host.services }
  let maintenance = NodeMaintenance()
  let factory: SessionFactory
  private let cluster: TestCluster
  private let log: MetadataClient
  private let storage: StorageClient
  private let local = SQLiteLocalEngine(threads: 1)
  private var sessions: [any SessionBackend] = []
  /// The rows of the last statement, as text; nil is NULL.
  private(set) var rows: [[String?]] = []
  private(set) var columns: [String] = []
  /// The command tags of the last text's statements that succeeded.
  private(set) var tags: [String] = []

  /// - Parameter hasEpoch: false: the sessions commit and lock as below feature level 29.
  init(hasEpoch: Bool = true) async throws {
    cluster = try await TestCluster(shards: 2)
    // The sessions take the place of the cluster's compute node.
    let node = cluster.computeNodes[0]
    await node.stop()
    let log = cluster.client(named: node.configuration.name)
    self.log = log
    storage = StorageClient(clusterID: TestCluster.id, tls: nil) { log.image }
    metadata = ObservedMetadata(MetadataClientAccess(log))
    shards = ObservedShards(storage)
    host = SessionHost(
      metadata: metadata, shards: shards, local: local,
      definitions: CatalogDefinitions(), maintenance: maintenance, systemViews: LiveViews(), utilities: Utilities(),
      nodeID: node.configuration.nodeID)
    factory = SessionFactory(host, dialect: .postgres)
    StopsClusters.add(self)
    try await log.wait(for: node.metadata.image.index)
    if hasEpoch {
      services.loop.membership.open(log: log, shards: storage)
      await services.loop.membership.join()
    }
    try await newSession()
  }

  /// Fences the sessions' epoch, and returns when their node has joined again.
  func fence() async throws {
    let epoch = try #require(log.image.epochs.liveEpoch(of: services.nodeID))
    _ = try await log.append([.node(.fenceEpoch(epoch.number, reason: "a test"))])
    await expectEventually { services.loop.membership.unreadiness == nil }
  }

  func stop() async {
    for session in sessions { session.close() }
    await services.loop.membership.leave()
    storage.close()
    local.shutdown()
    await cluster.stop()
    #expect(cluster.failures == [])
  }

  /// The newest session, in which statements run.
  var session: any SessionBackend { sessions[sessions.count - 1] }

  var holdsTableLocks: Bool { (session as? ComputeSession)?.state.tableLocks.mark != 0 }

  /// Another session of the same node.
  func newSession(user: String = "abc", database: String = "postgres") async throws(SQLError) {
    sessions.append(try await factory.makeSession(user: user, database: database, parameters: [], client: client))
  }

  /// Runs the statements of a text as a simple query does; answers the last command tag. Whatever they took is given back then.
  @discardableResult
  func run(_ sql: String, _ parameters: [StoredValue] = []) async throws(SQLError) -> String {
    let result: Result<String, SQLError>
    do throws(SQLError) { result = .success(try await runAll(sql, parameters, in: session)) } catch {
      result = .failure(error)
    }
    await expectNothingHeld(services.counter, isInBlock: isInBlock, hasCursors: session.hasCursors)
    #expect(isInBlock || shards.delaysCommits || !holdsTableLocks, "table locks are left after \(sql)")
    return try result.get()
  }

  /// Runs a text in a session of its own, while a statement of another session is under way.
  func runBeside(_ sql: String) async throws(SQLError) {
    let other = try await factory.makeSession(user: "abc", database: "postgres", parameters: [], client: client)
    defer { other.close() }
    _ = try await runAll(sql, [], in: other)
  }

  /// Whether one of the sessions is.
  private var isInBlock: Bool { sessions.contains { $0.transactionStatus != .idle } }

  private func runAll(
    _ sql: String, _ parameters: [StoredValue], in session: any SessionBackend
  ) async throws(SQLError) -> String {
    var tags: [String] = []
    defer { self.tags = tags }
    do throws(SQLError) {
      let texts = try await session.splitStatements(sql)
      for (index, text) in texts.enumerated() {
        let parsed = try await session.parse(text.text, parameterTypes: [])
        let result = try await session.execute(
          parsed, parameters: parameters, endsTransaction: index == texts.count - 1)
        switch result {
        case .empty: break
        case .done(let outcome): tags.append(outcome.commandTag)
        case .rows(let source), .copyOut(let source, _): tags.append(try await drain(source))
        case .copyIn(let sink):
          sink.fail()
          throw SQLError(.internalError, "COPY FROM needs copyIn")
        }
      }
      try await session.commitImplicitTransaction()
      return tags.last ?? ""
    } catch {
      await session.transactionFailed()
      throw error
    }
  }

  /// The rows of a query as text.
  func query(_ sql: String, _ parameters: [StoredValue] = []) async throws(SQLError) -> [[String?]] {
    try await run(sql, parameters)
    return rows
  }

  func failure(_ sql: String) async -> SQLError? {
    do {
      try await run(sql)
      return nil
    } catch {
      return error
    }
  }

  /// COPY … FROM STDIN with these rows.
  func copyIn(_ sql: String, _ rows: [[StoredValue]]) async throws(SQLError) -> String {
    do throws(SQLError) {
      let parsed = try await session.parse(sql, parameterTypes: [])
      guard case .copyIn(let sink) = try await session.execute(parsed, parameters: [], endsTransaction: true) else {
        throw SQLError(.internalError, "not a COPY FROM")
      }
      do throws(SQLError) {
        try await sink.write(rows)
        let tag = try await sink.finish().commandTag
        try await session.commitImplicitTransaction()
        return tag
      } catch {
        sink.fail()
        throw error
      }
    } catch {
      await session.transactionFailed()
      throw error
    }
  }

  private func drain(_ source: any RowSource) async throws(SQLError) -> String {
    rows = []
    columns = source.columns.map(\.name)
    while let batch = try await source.nextBatch(maximumRows: 3) {
      for row in 0..<batch.rowCount {
        var texts: [String?] = []
        for (value, column) in zip(batch[row], source.columns) { texts.append(try text(value, column.type)) }
        rows.append(texts)
      }
    }
    return source.outcome(rowCount: rows.count).commandTag
  }

  private func text(_ value: StoredValue, _ type: SQLType) throws(SQLError) -> String? {
    if value.isNull { return nil }
    var bytes: [UInt8] = []
    try WireValue.appendText(value, type, session.conversionContext, to: &bytes)
    return String(decoding: bytes, as: UTF8.self)
  }
}
