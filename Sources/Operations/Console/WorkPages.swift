import Coordination
import EventLoop
import Metadata
import MetadataAudit
import MetadataClient
import OperationsWire
import ProtocolOperations
import Reports
import StorageWire

struct MovesPage: Encodable {
  private static let endedShown = 20

  var migrations: [MigrationDocument]
  var schemaChanges: [SchemaChangeDocument]
  var imports: [ImportDocument]
  /// So many of each, at the beginning, have not ended.
  var openMigrations: Int
  var openSchemaChanges: Int
  var steps = MigrationPhase.forward.map(\.text)
  var automatic: String

  init(_ image: Image) {
    imports = image.streams.sortedImports.map(ImportDocument.init)
    let (moves, changes) = (image.migrations, image.schemaChanges)
    (openMigrations, openSchemaChanges, automatic) = (
      moves.open.count, changes.open.count, RebalanceSettings(image).mode.rawValue
    )
    let endedMoves = moves.ended.values.sorted { $0.changedIndex > $1.changedIndex }.prefix(Self.endedShown)
    migrations = (moves.open.values.sorted { $0.plan.id < $1.plan.id } + endedMoves).map {
      MigrationDocument($0, image)
    }
    let endedChanges = changes.ended.values.sorted { $0.changedIndex > $1.changedIndex }.prefix(Self.endedShown)
    schemaChanges = (changes.open.values.sorted { $0.plan.id < $1.plan.id } + endedChanges).map {
      SchemaChangeDocument($0, image)
    }
  }
}

/// What `kunlog rebalance` would do.
struct PlanPage: Encodable {
  struct Shard: Encodable {
    var id: UInt32
    /// Before and after.
    var shares: [Double]
    var sizes: [UInt64]
  }

  struct Move: Encodable {
    var table: String
    var source: UInt32
    var target: UInt32
    var sizeBytes: UInt64
  }

  var shards: [Shard]
  var moves: [Move]
  var moveCount: Int

  init(_ cluster: RebalanceCluster, _ image: Image) {
    var options = RebalancePlanner.Options()
    options.maximumMoves = MigrationTable.maximumOpen - image.migrations.open.count
    let plan = RebalancePlanner.plan(cluster, options)
    shards = zip(plan.before, plan.after).map {
      Shard(id: $0.shard.rawValue, shares: [$0.share, $1.share], sizes: [$0.sizeBytes, $1.sizeBytes])
    }
    moveCount = plan.moves.count
    moves = plan.moves.prefix(40).map {
      Move(
        table: image.tableName(of: $0.tablet) ?? "", source: $0.source.rawValue, target: $0.target.rawValue,
        sizeBytes: $0.sizeBytes)
    }
  }
}

/// What the cluster is doing. Of the past, the log knows only the backups.
struct WorkPage: Encodable {
  struct Session: Encodable {
    var pid: Int32
    var user: String
    var application: String
    var state: String
    var milliseconds: Int64
    var statement: String
    /// The pids of the sessions.
    var waitsFor: [Int32]
  }

  struct Slow: Encodable {
    var timeMilliseconds: Int64
    var milliseconds: Double
    var user: String
    var statement: String
    var plan: String
  }

  var samples: [ClusterWatch.Sample] = []
  /// nil unless an admin asks.
  var sessions: [Session]?
  var slow: [Slow]?
  var sessionCount = 0
  /// Those that wait, or are in doubt.
  var transactions: [TransactionDocument] = []
  var backups: [RecordView] = []
  /// Who has not answered.
  var silent: [String] = []

  @LoopActor
  init(_ request: ConsoleRequest, _ image: Image, _ watch: ClusterWatch?, _ client: MetadataClient) async {
    var query = EventsPage.query(through: image.index)
    (query.object, query.limit) = (ObjectReference(.topic, name: BackupNote.topic), 5)
    if client.image.notes[BackupNote.topic] != nil {
      do { backups = try await client.search(query).found.map(RecordView.init) } catch {
        silent.append("the metadata log")
      }
    }
    guard let watch, let clusterID = image.clusterID else { return }
    samples = watch.samples
    var shards: [ShardID: ShardTransactions] = [:]
    for shard in image.shards.values.sorted(by: { $0.id < $1.id }) {
      shards[shard.id] = await ShardTransactions.ask(
        shard.id, of: clusterID, replicas: shard.replicas, timeoutMilliseconds: 1000
      ) {
        image.nodes[$0].map { watch.channels[$0] }
      }
      if shards[shard.id] == nil { silent.append("shard \(shard.id)") }
    }
    transactions = TransactionReport.all(shards, image.transactions.open).filter {
      $0.state == .inDoubt || !$0.waitsFor.isEmpty
    }
    .prefix(100).map(TransactionDocument.init)
    guard request.role == .admin else { return }
    let compute = ComputeLoops(image).all
    let answers = await watch.channels(for: request).ask(
      compute, OperationMethods.activity, .with { $0.withStatements = true })
    silent += Set(compute.filter { node in !answers.contains { $0.node.id == node.id } }.map(\.name)).sorted()
    add(answers.map(\.answer), shards)
  }

  private mutating func add(_ nodes: [NodeActivity], _ shards: [ShardID: ShardTransactions]) {
    let (all, now) = (nodes.flatMap(\.sessions), Loop.wallClockMicroseconds())
    var blockers: [Int32: Set<Int32>] = [:]
    for wait in nodes.flatMap(\.lockWaits) {
      guard let waiter = all.first(where: { $0.name == wait.waiter }),
        let blocker = all.first(where: { $0.name == wait.blocker })
      else { continue }
      blockers[waiter.pid, default: []].insert(blocker.pid)
    }
    func pid(of name: TransactionName) -> Int32? {
      all.first { $0.transactions.contains { name.bytes.starts(with: $0) } }?.pid
    }
    for transaction in shards.values.flatMap(\.transactions) {
      guard let others = transaction.wait?.blockers, let waiter = pid(of: transaction.name) else { continue }
      blockers[waiter, default: []].formUnion(others.compactMap(pid))
    }
    sessionCount = all.count
    sessions = all.sorted {
      ($0.state == "idle" ? 1 : 0, $0.stateChange) < ($1.state == "idle" ? 1 : 0, $1.stateChange)
    }.prefix(100).map {
      Session(
        pid: $0.pid, user: $0.user, application: $0.application, state: $0.state,
        milliseconds: max(0, now - $0.stateChange) / 1000,
        statement: $0.query, waitsFor: blockers[$0.pid]?.sorted() ?? [])
    }
    slow = nodes.flatMap(\.slowStatements).sorted { $0.start > $1.start }.prefix(20).map {
      Slow(
        timeMilliseconds: $0.start / 1000, milliseconds: $0.milliseconds, user: $0.user, statement: $0.query,
        plan: $0.plan)
    }
  }
}
