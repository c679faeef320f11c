import Coordination
import EventLoop
import Metadata
import OperationsWire
import ProtocolOperations
import Reports
import StorageWire

/// The sessions and the waiting transactions of the present.
struct SessionsPage: Encodable {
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

  /// nil unless an admin asks.
  var sessions: [Session]?
  var sessionCount = 0
  /// Those that wait, or are in doubt.
  var transactions: [TransactionDocument] = []
  /// Who has not answered.
  var silent: [String] = []

  @LoopActor
  init(_ request: ConsoleRequest, _ image: Image, _ watch: ClusterWatch) async {
    guard let clusterID = image.clusterID else { return }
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
    let answers = await watch.channels(for: request).ask(compute, OperationMethods.activity, .init())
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
  }
}
