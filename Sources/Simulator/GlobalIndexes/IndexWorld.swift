import Metadata
import MetadataDecisions
import SQLTypes

/// A run of the profile `indexes`: the global indexes of a split table are built, read and dropped beside writers and crashes.
///
/// The metadata log is one image that never loses a record. A request and its answer are one step, after a random delay.
final class IndexWorld {
  let options: RunOptions
  var result = RunResult()
  var chance: Chance
  var checker = IndexChecker()
  private(set) var nowMilliseconds: UInt64 = 0
  private(set) var image = Image()
  /// Its columns are `id`, the unique `code`, the indexed `owner`, and `note`.
  private(set) var tableID = ObjectID(rawValue: 0)
  private(set) var nodes: [IndexNode] = []
  private var shards: [IndexShard] = []
  private var queue = EventQueue()
  private var steps: [UInt32: () -> Void] = [:]
  private var lastStep: UInt32 = 0

  init(_ options: RunOptions) { (self.options, chance) = (options, Chance(seed: options.seed, purpose: 19)) }

  func run() -> RunResult {
    createCluster()
    nodes = (0..<2).map { IndexNode(NodeID(rawValue: 4 + $0), self) }
    shards = (0..<3).map { _ in IndexShard(self) }
    for node in nodes { node.start() }
    for shard in shards { every(milliseconds: 300, shard.tick) }
    every(milliseconds: 8000, changeRequest)
    every(milliseconds: 2000, injectFault)
    var hash = TraceHash()
    while result.violations.isEmpty, let event = queue.popNext(), event.time <= options.seconds * 1_000_000 {
      (nowMilliseconds, result.microseconds) = (event.time / 1000, event.time)
      result.events += 1
      hash.mix(event.time ^ image.index << 40)
      steps.removeValue(forKey: event.value)?()
    }
    (steps, result.traceHash) = ([:], hash.value)
    return result
  }

  func shard(_ id: ShardID) -> IndexShard { shards[Int(id.rawValue) - 1] }

  /// The delay is random, with this mean.
  func after(milliseconds: UInt64, _ body: @escaping () -> Void) {
    lastStep &+= 1
    steps[lastStep] = body
    let time = result.microseconds + chance.wait(mean: milliseconds * 1000)
    queue.add(Event(time: time, kind: .step, target: 0, value: Int(lastStep)))
  }

  private func every(milliseconds: UInt64, _ body: @escaping () -> Void) {
    after(milliseconds: milliseconds) {
      body()
      self.every(milliseconds: milliseconds, body)
    }
  }

  func judge(_ fault: String?, invariant: String = "19 global indexes") {
    guard let fault else { return }
    result.violations.append(Violation(time: result.microseconds, invariant: invariant, text: fault))
  }

  func tell(_ text: @autoclosure () -> String) { options.trace?("\(nowMilliseconds) ms: \(text())") }

  // MARK: The metadata log

  func append(_ commands: [Command]) {
    guard !commands.isEmpty else { return }
    switch decide(AppendRequest(principal: "root", commands: commands), image) {
    case .failure(let rejection): judge("the log refuses \(commands): \(rejection)", invariant: "liveness")
    case .success(let events):
      guard !events.isEmpty else { return }
      image.index += 1
      result.appends += 1
      for event in events {
        image.apply(event, at: image.index)
        tell("record \(image.index): \(event)")
      }
      judge(checker.recorded(image, tableID))
    }
  }

  /// The first decision is final.
  func requestDecision(_ id: GlobalTransactionID, _ outcome: TransactionOutcome, _ participants: [ShardID]) {
    guard image.transactions.open[id] == nil, !image.transactions.isPast(id) else { return }
    append([.transaction(.decide(id, outcome, participants: participants))])
  }

  private func createCluster() {
    let cluster = ClusterID(rawValue: [UInt8](repeating: 7, count: 16))
    append([.createCluster(ClusterDraft(id: cluster, name: "simulated", roleName: "root", roleVerifier: nil))])
    for number in 1...5 {
      let node = NodeDefinition(
        id: NodeID(rawValue: UInt64(number)), role: number > 3 ? .compute : .storage, name: "n\(number)", host: "h",
        port: number)
      append([.registerNode(node)])
      if node.role == .storage { append([.createShard(ShardDraft(replicas: [node.id]))]) }
    }
    let draft = TableDraft(
      schemaID: WellKnown.publicSchema, name: "t", ownerID: WellKnown.firstRole,
      columns: ["id", "code", "owner", "note"].map { ColumnDraft(name: $0, type: .int8) },
      keys: [KeyDraft(kind: .primaryKey, columns: ["id"]), KeyDraft(kind: .unique, columns: ["code"])])
    append([.createTable(draft)])
    guard let whole = image.tablets.values.first, let table = image.tables[whole.tableID] else { return }
    tableID = table.id
    append([.createIndex(IndexDraft(tableID: tableID, parts: [IndexDefinition.Part(column: 3)]))])
    // The profile `moves` covers the split itself.
    image.apply(.tabletDropped(whole.id), at: image.index)
    for (place, shard) in image.shards.keys.sorted().enumerated() {
      var tablet = TabletDefinition(id: image.nextTabletID, tableID: tableID, shardID: shard)
      tablet.piece = Piece(column: 1, of: table, bound: .hash(modulus: 3, remainder: place))
      image.apply(.tabletCreated(tablet), at: image.index)
    }
  }

  // MARK: The operator and faults

  /// Other options than before rebuild the index.
  private func changeRequest() {
    let index = image.indexes(of: tableID).filter { !$0.isRowKey }[chance.below(2)]
    let wanted = GlobalIndex.Options(includesAllColumns: chance.below(2) == 0)
    append([.migration(.globalIndex(index.id, chance.below(5) == 0 ? .withdraw : .request(wanted)))])
  }

  /// Now and then a builder loses the locks of its batch, and stands still while others write those rows.
  func aimFault(at node: IndexNode, _ shard: IndexShard) {
    guard chance.below(10) == 0, admits(.shardCrash) else { return }
    after(milliseconds: 20, shard.failOver)
    if admits(.computePause) { node.pausedUntil = nowMilliseconds + 3000 }
  }

  /// Counts the fault if the run may have it.
  private func admits(_ kind: FaultKind) -> Bool {
    guard !options.without.contains(FaultKinds(kind)), result.faultCount < options.maximumFaults else { return false }
    result.faults[Int(kind.rawValue)] += 1
    tell(kind.name)
    return true
  }

  private func injectFault() {
    let kinds = options.profile.kinds.kinds
    let (kind, node, shard) = (kinds[chance.below(kinds.count)], chance.below(2), chance.below(3))
    let end = nowMilliseconds + chance.between(1, 5000)
    guard admits(kind) else { return }
    switch kind {
    case .computeCrash:
      nodes[node].kill()
      nodes[node] = IndexNode(nodes[node].id, self)
      nodes[node].start()
    case .computePause: nodes[node].pausedUntil = end
    case .shardCrash: shards[shard].failOver()
    default: (nodes[node].deafUntil, shards[shard].deafUntil) = (end, end)
    }
  }
}
