import EventLoop
import Execution
import Logging
import Metadata
import SQLTypes
import SessionCore
import SessionModel

/// Analyses the tables in which this node's clients have changed many rows, each in a session of its owner.
@LoopActor
package final class StatisticsKeeper: SessionClient {
  /// A load has probably ended by then.
  package var delayMilliseconds = 20_000
  /// A table is due after so many changes, and a tenth of its rows. Five updates count as one change.
  private static let leastChanges = 500.0
  /// Analysing a table takes at most one part in so many of the time.
  private static let restFactor: UInt64 = 100
  private static let log = Logger(label: "statistics")

  /// nil until the node serves.
  private weak var host: SessionHost?
  private var changes: [ObjectID: Double] = [:]
  /// By `Loop.now`.
  private var restsUntil: [ObjectID: UInt64] = [:]
  private var task: Task<Void, Never>?
  private var session: ComputeSession?
  private var isStopped = false
  private var dialect: (any Dialect)?

  /// - Parameter dialect: that of its sessions.
  package func start(_ host: SessionHost, dialect: any Dialect) {
    (self.host, self.dialect) = (host, dialect)
  }

  func count(_ outcome: StatementOutcome, in table: ObjectID) {
    let weight = if case .updated = outcome { 0.2 } else { 1.0 }
    changes[table, default: 0] += weight * Double(outcome.rowCount)
    wake()
  }

  /// Makes a table due.
  func request(_ table: ObjectID) {
    changes[table] = .infinity
    wake()
  }

  /// The table has just been analysed.
  func forget(_ table: ObjectID) { changes[table] = nil }

  package func stop() {
    isStopped = true
    task?.cancel()
    session?.close()
  }

  private func wake() {
    guard task == nil, !isStopped, dialect != nil else { return }
    task = LoopActor.start { [weak self, weak host, delayMilliseconds] in
      guard (try? await loopSleep(milliseconds: delayMilliseconds)) != nil, let self, let host, !isStopped
      else { return }
      for table in due(in: host.services.metadata.image) where restsUntil[table] ?? 0 <= Loop.now && !isStopped {
        // The tables stay due.
        if BackgroundWork.isPaused(in: host.services.metadata.image) { break }
        await analyze(table, host)
      }
      task = nil
      if !isStopped, !due(in: host.services.metadata.image).isEmpty { wake() }
    }
  }

  /// Changes of a partition also count for the tables above it.
  private func due(in image: Image) -> [ObjectID] {
    changes = changes.filter { image.tables[$0.key] != nil }
    restsUntil = restsUntil.filter { $0.value > Loop.now }
    var sums: [ObjectID: Double] = [:]
    for (table, count) in changes {
      for id in sequence(first: table, next: { image.tables[$0]?.partition?.parentID }) {
        sums[id, default: 0] += count
      }
    }
    return sums.filter { id, count in
      guard let table = image.tables[id], image.schemas[table.schemaID]?.session == nil,
        table.hasAutovacuum
      else { return false }
      return count >= Self.leastChanges + Double(image.statistics(of: id)?.rowCount ?? 0) / 10
    }.keys.sorted()
  }

  private func analyze(_ table: ObjectID, _ host: SessionHost) async {
    let (image, start) = (host.services.metadata.image, Loop.now)
    // A failure is not tried again until more rows have changed.
    for member in image.family(of: table) { forget(member.id) }
    guard let dialect, let owner = image.owner(of: table).flatMap({ image.roles[$0] }),
      let database = image.containers(of: table).last.flatMap({ image.databases[$0] })
    else { return }
    let session = ComputeSession(host: host, dialect: dialect, role: owner, database: database, client: self)
    session.state.task = .analyze
    self.session = session
    do { try await AnalyzeCommand(session: session, keeper: self).analyze([table], isAutomatic: true) } catch {
      Self.log.info("table \(image.tables[table]?.name ?? "") was not analysed: \(error.message)")
    }
    self.session.take()?.close()
    restsUntil[table] = Loop.now + (Loop.now - start) * Self.restFactor
  }

  // MARK: SessionClient

  package var processID: Int32 { 0 }
  package var peerAddress: String { "" }
  package func report(_ notice: SQLNotice) {}
  package func reportSetting(name: String, value: String) {}
  package func deallocatePreparedStatement(named name: String?) -> Bool { false }
}
