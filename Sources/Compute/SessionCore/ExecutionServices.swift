import AdvisoryLocking
import AuditFiles
import Cancellation
import CatalogAccess
import ClusterTransactions
import EventLoop
import KeyConstraints
import LocalSQL
import LoopPeers
import Metadata
import PreparedStatements
import SQLTypes
import Settings
import ShardClient

/// What all sessions of a compute node share.
@LoopActor
package final class ExecutionServices {
  package let metadata: any MetadataAccess
  package let shards: any ShardAccess
  package let local: any LocalEngine
  package let sequences: SequenceCache
  package let planCache: PlanCache
  package var batches = BatchSizes.standard
  package let keyLookups = KeyLookups()
  package let names: TransactionNames
  package let coordinator: TransactionCoordinator
  package let deadlocks: DeadlockDetector
  package let snapshots: ClusterSnapshots
  package private(set) lazy var replicaSnapshots = ReplicaSnapshots(snapshots, metadata: metadata, clock: clock)
  package let definitionWaits = DefinitionWaits()
  /// Open sessions per role, whatever their protocol, for CONNECTION LIMIT.
  package var openSessions: [ObjectID: Int] = [:]
  /// Open sessions per database.
  package var databaseSessions: [ObjectID: Int] = [:]
  /// nil if the node has no folder for it.
  package var auditTrail: AuditTrail?
  package let tallies = StatementTallies()
  package private(set) lazy var briefExpressions = BriefExpressions()
  private let sessions: any LoopSessions
  package private(set) lazy var loop = LoopServices(
    metadata: metadata, sequences: sequences, nodeID: nodeID, incarnation: incarnation, clock: clock, sessions: sessions
  )
  package private(set) lazy var advisoryLocks = NodeAdvisoryLocks(
    loop, shards: shards, deadlocks: deadlocks, local: local, counter: counter)
  package let nodeID: NodeID
  /// The start of this process, which tells its sessions from those of the node's earlier ones.
  package let incarnation: UInt64
  private var lastSession: UInt64 = 0
  /// Sessions that carry out a schema change (`SchemaChangeRun`).
  package var changingSessions: Set<SessionReference> = []
  /// Schema changes that are being ended.
  var endingChanges: Set<SchemaChangeID> = []
  /// What running statements hold.
  package let counter = HoldingCounter()
  /// Parses and plans large statements; started when the first one arrives.
  package private(set) lazy var planningThread = WorkerThread(name: "planning")
  package private(set) lazy var spoolThread = WorkerThread(name: "spool")
  /// Microseconds since 1970-01-01 UTC.
  package let clock: @LoopActor () -> Int64

  package init(
    metadata: any MetadataAccess, shards: any ShardAccess, local: any LocalEngine,
    sessions: any LoopSessions, nodeID: NodeID, clock: @escaping @LoopActor () -> Int64
  ) {
    self.metadata = metadata
    self.shards = shards
    self.local = local
    self.sessions = sessions
    self.clock = clock
    self.nodeID = nodeID
    incarnation = UInt64(clamping: clock() - postgresEpochMicroseconds)
    sequences = SequenceCache(metadata: metadata)
    planCache = PlanCache()
    names = TransactionNames(nodeID: nodeID, startMicroseconds: clock())
    deadlocks = DeadlockDetector(shards: shards, counter: counter)
    snapshots = ClusterSnapshots(shards: shards, metadata: metadata, counter: counter)
    coordinator = TransactionCoordinator(
      nodeID: nodeID, startMicroseconds: clock(), shards: shards, metadata: metadata)
  }

  /// The name of a new session in the metadata log.
  func nextSession() -> SessionReference {
    lastSession += 1
    return SessionReference(nodeID: nodeID, incarnation: incarnation, number: lastSession)
  }

  /// Drops the temporary objects of sessions that ended with an earlier process of this node.
  package func dropFormerTemporaryObjects() async throws(SQLError) {
    let former = metadata.image.schemas.values.filter {
      $0.session?.nodeID == nodeID && $0.session?.incarnation != incarnation
    }
    guard !former.isEmpty else { return }
    let commands = former.map(\.id).sorted().map { Command.dropSchema($0, isCascade: true) }
    _ = try await metadata.append(AppendRequest(principal: ClusterTask.cleanup.principal, commands: commands))
  }

  /// Ends schema changes that no session carries out any more: those of an earlier process of this node, and those that
  /// the log has recorded without an answer.
  package func failLeftSchemaChanges() {
    for change in metadata.image.schemaChanges.open.values.sorted(by: { $0.plan.id < $1.plan.id }) {
      guard let session = change.plan.work.session, session.nodeID == nodeID, !changingSessions.contains(session),
        !endingChanges.contains(change.plan.id)
      else { continue }
      fail(change.plan.id, "its session has ended")
    }
  }

  /// Microseconds since 2000-01-01 UTC.
  package var now: Int64 { clock() - postgresEpochMicroseconds }
}

extension ExecutionServices {
  /// Ends a schema change: the log takes back what it has recorded. The task ends once this node knows that, or after a
  /// first failure; then the attempts continue.
  @discardableResult
  package func fail(_ change: SchemaChangeID, _ reason: String) -> Task<Void, Never> {
    endingChanges.insert(change)
    return LoopActor.start {
      if await self.tryToFail(change, reason) { return }
      LoopActor.start {
        repeat {
          do { try await loopSleep(milliseconds: 500) } catch { return }
        } while await !self.tryToFail(change, reason)
      }
    }
  }

  /// Whether nothing more is to do.
  private func tryToFail(_ change: SchemaChangeID, _ reason: String) async -> Bool {
    let hasEnded = await append(failureOf: change, reason)
    if hasEnded { endingChanges.remove(change) }
    return hasEnded
  }

  private func append(failureOf change: SchemaChangeID, _ reason: String) async -> Bool {
    guard metadata.image.schemaChanges.open[change] != nil else { return true }
    let reason = String(decoding: reason.utf8.prefix(1000), as: UTF8.self)
    do throws(SQLError) {
      _ = try await metadata.append(
        AppendRequest(
          principal: ClusterTask.cleanup.principal, commands: [.schemaChange(.fail(change, reason: reason))]))
      return true
    } catch {
      switch error.sqlState {
      // The log does not answer, or the table moves at this moment.
      case .connectionFailure, .transactionResolutionUnknown, .insufficientResources, .cannotConnectNow,
        .serializationFailure:
        return false
      default: return true
      }
    }
  }
}
