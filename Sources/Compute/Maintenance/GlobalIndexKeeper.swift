import EventLoop
import Execution
import Logging
import Metadata
import ProtocolOperations
import SQLPlanner
import SQLTypes
import SessionCore
import SessionModel

/// Builds and drops global indexes as the catalog says. Every compute node has one. An advisory lock says which works on a table,
/// but two at once would only waste work.
@LoopActor
package final class GlobalIndexKeeper: SessionClient {
  private static let maximumTables = 8
  /// Records that follow each other within this time share one search of the catalog.
  private static let delayMilliseconds = 20
  private static let retryMilliseconds = 500
  private static let log = Logger(label: "global-indexes")

  private weak var host: SessionHost?
  private var dialect: (any Dialect)?
  /// By table.
  private var sessions: [ObjectID: ComputeSession] = [:]
  /// Tables with a global index to build or drop, as of the last search.
  private var pending: [ObjectID] = []
  private var mustSearch = true
  private var timer: LoopTimer?

  /// - Parameter dialect: that of its sessions.
  package func start(_ host: SessionHost, dialect: any Dialect) {
    (self.host, self.dialect) = (host, dialect)
    wake()
  }

  func stop() {
    host = nil
    for session in sessions.values { session.close() }
  }

  /// Call it for each record of the metadata log.
  ///
  /// - Parameter events: nil after a jump over records.
  package func follow(_ events: [Event]?) {
    if events?.contains(where: { if case .indexAltered = $0 { true } else { $0.header.concernsTablets } }) != false {
      mustSearch = true
    }
    wake()
  }

  private func wake() {
    guard timer == nil, host != nil, mustSearch || !pending.isEmpty else { return }
    timer = LoopTimer(afterMilliseconds: Self.delayMilliseconds) { [weak self] in
      self?.timer = nil
      self?.startBuilders()
    }
  }

  /// Compares a global index with its table, and has it rebuilt if they differ.
  package func verify(_ request: Kunlog_Operations_V1_VerifyIndexRequest) async -> Kunlog_Operations_V1_IndexVerdict {
    guard let session = openSession() else { return .with { $0.failure = "the node is not ready" } }
    defer { session.close() }
    do throws(SQLError) {
      try await session.services.metadata.wait(for: request.metadataIndex)
      try await session.state.awaitEpoch()
      let difference = try await GlobalIndexCheck(session: session).run(ObjectID(rawValue: request.indexID))
      return .with { $0.difference = difference ?? "" }
    } catch {
      return .with { $0.failure = error.message }
    }
  }

  private func startBuilders() {
    guard let image = host?.services.metadata.image else { return }
    if exchange(&mustSearch, with: false) { pending = GlobalIndexes(image).tablesWithWork }
    for table in pending where sessions[table] == nil && sessions.count < Self.maximumTables {
      guard GlobalIndexStep.next(for: table, in: image) != nil, let session = openSession() else { continue }
      sessions[table] = session
      LoopActor.start { await self.work(on: table, session) }
    }
  }

  private func work(on table: ObjectID, _ session: ComputeSession) async {
    var isDone = false
    do throws(SQLError) {
      try await session.state.awaitEpoch()
      // No function of SQL has a key of three numbers.
      if try await session.state.advisoryLocks.run("pg_try_advisory_lock", [1, Int64(table.rawValue), 0]) {
        try await GlobalIndexBuilder(tableID: table, session: session).run()
        isDone = true
      }
    } catch {
      Self.log.info("a global index of table \(session.image.tables[table]?.name ?? "") waits: \(error.message)")
    }
    session.close()
    if !isDone { try? await loopSleep(milliseconds: Self.retryMilliseconds) }
    sessions[table] = nil
    wake()
  }

  private func openSession() -> ComputeSession? {
    guard let host, let dialect, case let image = host.services.metadata.image,
      let role = image.roles.values.filter(\.isSuperuser).min(by: { $0.id < $1.id }),
      let database = image.databases.values.min(by: { $0.id < $1.id })
    else { return nil }
    let session = ComputeSession(host: host, dialect: dialect, role: role, database: database, client: self)
    session.state.task = .globalIndex
    return session
  }

  // MARK: SessionClient

  package var processID: Int32 { 0 }
  package var peerAddress: String { "" }
  package func report(_ notice: SQLNotice) {}
  package func reportSetting(name: String, value: String) {}
  package func deallocatePreparedStatement(named name: String?) -> Bool { false }
}
