import EventLoop
import Metadata
import SQLPlan
import SQLTypes

/// What all sessions of a compute node share.
@LoopActor
package final class ExecutionServices {
  let metadata: any MetadataAccess
  let shards: any ShardAccess
  let local: any LocalEngine
  let planning: @Sendable (Image, SessionInfo, FunctionCatalog) -> any StatementPlanning
  let sequences: SequenceCache
  let planCache: PlanCache
  let names: TransactionNames
  let coordinator: TransactionCoordinator
  let deadlocks: DeadlockDetector
  let snapshots: ClusterSnapshots
  let definitionWaits = DefinitionWaits()
  /// Open sessions per role, whatever their protocol, for CONNECTION LIMIT.
  var openSessions: [ObjectID: Int] = [:]
  /// Open sessions per database.
  var databaseSessions: [ObjectID: Int] = [:]
  var viewKeepers: [ObjectID: ViewKeeper] = [:]
  let tallies = StatementTallies()
  private(set) lazy var activity = ClusterActivity(self)
  let nodeID: NodeID
  /// The start of this process, which tells its sessions from those of the node's earlier ones.
  let incarnation: UInt64
  private var lastSession: UInt64 = 0
  /// Sessions that carry out a schema change (`SchemaChangeRun`).
  var changingSessions: Set<SessionReference> = []
  /// Schema changes that are being ended.
  var endingChanges: Set<SchemaChangeID> = []
  /// What running statements hold.
  package let counter = HoldingCounter()
  /// Parses and plans large statements; started when the first one arrives.
  private(set) lazy var planningThread = WorkerThread(name: "planning")
  /// Microseconds since 1970-01-01 UTC.
  let clock: @LoopActor () -> Int64

  /// PostgreSQL's epoch, 2000-01-01, in microseconds since 1970-01-01.
  static let epochMicroseconds: Int64 = 946_684_800_000_000

  package init(
    metadata: any MetadataAccess, shards: any ShardAccess, local: any LocalEngine,
    planning: @escaping @Sendable (Image, SessionInfo, FunctionCatalog) -> any StatementPlanning, nodeID: NodeID,
    clock: @escaping @LoopActor () -> Int64 = { Loop.wallClockMicroseconds() }
  ) {
    self.metadata = metadata
    self.shards = shards
    self.local = local
    self.planning = planning
    self.clock = clock
    self.nodeID = nodeID
    incarnation = UInt64(clamping: clock() - Self.epochMicroseconds)
    sequences = SequenceCache(metadata: metadata)
    planCache = PlanCache()
    names = TransactionNames(nodeID: nodeID, startMicroseconds: clock())
    deadlocks = DeadlockDetector(shards: shards, counter: counter)
    snapshots = ClusterSnapshots(shards: shards, names: names, counter: counter)
    coordinator = TransactionCoordinator(
      nodeID: nodeID, startMicroseconds: clock(), shards: shards, metadata: metadata)
  }

  /// The name of a new session in the metadata log.
  func nextSession() -> SessionReference {
    lastSession += 1
    return SessionReference(nodeID: nodeID, incarnation: incarnation, number: lastSession)
  }

  /// Drops the temporary objects of sessions that ended with an earlier process of this node.
  func dropFormerTemporaryObjects() async throws(SQLError) {
    let former = metadata.image.schemas.values.filter {
      $0.session?.nodeID == nodeID && $0.session?.incarnation != incarnation
    }
    guard !former.isEmpty else { return }
    let commands = former.map(\.id).sorted().map { Command.dropSchema($0, isCascade: true) }
    _ = try await metadata.append(AppendRequest(principal: "node \(nodeID)", commands: commands))
  }

  /// How the node signs what no role has asked for.
  var nodeName: String { "node \(nodeID)" }

  /// Ends schema changes that no session carries out any more: those of an earlier process of this node, and those that
  /// the log has recorded without an answer.
  func failLeftSchemaChanges() {
    for change in metadata.image.schemaChanges.open.values.sorted(by: { $0.plan.id < $1.plan.id }) {
      guard let session = change.plan.work.session, session.nodeID == nodeID, !changingSessions.contains(session),
        !endingChanges.contains(change.plan.id)
      else { continue }
      fail(change.plan.id, "its session has ended")
    }
  }

  /// Microseconds since 2000-01-01 UTC.
  var now: Int64 { clock() - Self.epochMicroseconds }
}
