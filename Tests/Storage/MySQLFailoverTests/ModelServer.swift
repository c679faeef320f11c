import Metadata
import MySQLFailover
import StreamFormats

/// A transaction of the model.
struct ModelTransaction: Equatable {
  enum Kind: Equatable {
    case write
    /// A primary's first write.
    case start(ServerFacts.TermStart)
    /// A statement such as FLUSH, which takes a GTID and changes no row.
    case stray
  }

  /// Unlike a GTID, it is never used again.
  let serial: Int
  let source: ServerUUID
  let number: UInt64
  let term: UInt64
  let kind: Kind

  var gtid: GTID { .mysql(source: source.bytes, number: number) }
}

extension [ModelTransaction] {
  var gtids: GTIDSet {
    var set = GTIDSet()
    for transaction in self { set.insert(transaction.gtid) }
    return set
  }

  var rows: [Int] { filter { $0.kind != .stray }.map(\.serial) }
}

/// A MySQL server, as far as replication can tell.
struct ModelServer {
  static let cluster = ClusterID(rawValue: [1])
  static let shard = ShardID(rawValue: 1)

  let uuid: ServerUUID
  var isUp = true
  private(set) var executed: [ModelTransaction] = []
  private var executedSet = GTIDSet()
  private var terms: [UInt64: ServerFacts.TermStart] = [:]
  /// The commit that waits, and the replicas that have acknowledged it.
  var committing: (transaction: ModelTransaction, replicas: Set<Int>)?
  var relayLog: [ModelTransaction] = []
  var channel: ServerFacts.Channel?
  var isWritable = false
  var semisync = ServerFacts.Semisync.off
  var donor: Int?
  private var clone = ServerFacts.Clone.ended(began: "", isComplete: false)

  init(number: Int) { uuid = ServerUUID(String(repeating: "0", count: 24) + String(10_000_000 + number))! }

  var binlog: [ModelTransaction] { executed + (committing.map { [$0.transaction] } ?? []) }

  func has(_ transaction: ModelTransaction) -> Bool {
    executedSet.contains(transaction.gtid) || relayLog.contains { $0.gtid == transaction.gtid }
  }

  func facts(replicas: Int) -> ServerFacts {
    var facts = ServerFacts(uuid: uuid)
    facts.content = terms.keys.max().map { .shard(Self.cluster, Self.shard, term: $0) } ?? .pristine
    (facts.terms, facts.executed, facts.channel) = (terms, executedSet, channel)
    facts.committing = committing.map { [$0.transaction].gtids } ?? GTIDSet()
    facts.channel?.received = relayLog.gtids
    (facts.isWritable, facts.isReadOnly, facts.semisync, facts.replicas) = (isWritable, !isWritable, semisync, replicas)
    facts.clone = donor == nil ? clone : .running
    return facts
  }

  /// Like MySQL, it takes the lowest free number.
  func transaction(_ serial: Int, term: UInt64, isStray: Bool = false) -> ModelTransaction {
    let start = ServerFacts.TermStart(primary: uuid, earlier: executedSet)
    return ModelTransaction(
      serial: serial, source: uuid, number: executedSet.part(of: uuid.bytes).count + 1, term: term,
      kind: isStray ? .stray : terms[term] == nil ? .start(start) : .write)
  }

  mutating func execute(_ transaction: ModelTransaction) {
    executed.append(transaction)
    executedSet.insert(transaction.gtid)
    if case .start(let start) = transaction.kind { terms[transaction.term] = start }
  }

  mutating func erase() { (executed, executedSet, terms) = ([], GTIDSet(), [:]) }

  /// A waiting commit is in the binlog, so it also survives a crash.
  mutating func fence() {
    if let (transaction, _) = committing.take() { execute(transaction) }
    (isWritable, semisync) = (false, .off)
  }

  mutating func crash() {
    fence()
    isUp = false
    channel?.isReceiving = false
    channel?.isApplying = false
    if donor != nil { endClone(with: nil) }
  }

  mutating func beginClone(from donor: Int, serial: Int) {
    (channel, relayLog, self.donor, clone) = (nil, [], donor, .ended(began: "\(serial)", isComplete: false))
  }

  mutating func endClone(with copy: [ModelTransaction]?) {
    donor = nil
    guard let copy, case .ended(let began, _) = clone else { return }
    erase()
    for transaction in copy { execute(transaction) }
    clone = .ended(began: began, isComplete: true)
  }
}
