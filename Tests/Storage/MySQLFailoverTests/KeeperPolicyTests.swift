import Metadata
import MySQLFailover
import StreamFormats
import Testing

/// What the model does not reach. The keeper is that of node 2, and node 1 is the primary of term 5.
struct KeeperPolicyTests {
  private let first = "11111111-1111-1111-1111-111111111111"
  private let second = "22222222-2222-2222-2222-222222222222"
  private let address = MySQLReplication.Server(host: "server", port: 1)
  private var policy: KeeperPolicy
  private var primary: ServerFacts

  init() {
    let (cluster, shard) = (ClusterID(rawValue: [1]), ShardID(rawValue: 1))
    let servers = (1...3).map { (NodeID(rawValue: UInt64($0)), MySQLReplication.Server(host: "server", port: $0)) }
    primary = ServerFacts(uuid: ServerUUID(first)!)
    (primary.content, primary.executed) = (.shard(cluster, shard, term: 5), GTIDSet("\(first):1-20")!)
    (primary.isWritable, primary.isReadOnly, primary.semisync) = (true, false, .on(acknowledgements: 1))
    primary.terms = [
      2: ServerFacts.TermStart(primary: primary.uuid, earlier: GTIDSet()),
      5: ServerFacts.TermStart(primary: primary.uuid, earlier: GTIDSet("\(first):1-10")!),
    ]
    var server = ServerFacts(uuid: ServerUUID(second)!)
    (server.content, server.executed) = (.shard(cluster, shard, term: 2), GTIDSet("\(first):1-10")!)
    server.terms = [2: primary.terms[2]!]
    var promise = Promise(term: 5, server: server.uuid, standing: .member, hasHadPrimary: true)
    promise.isFenced = true
    policy = KeeperPolicy(
      cluster: cluster, shard: shard, node: NodeID(rawValue: 2),
      replication: MySQLReplication(
        servers: Dictionary(uniqueKeysWithValues: servers), term: 5, primary: NodeID(rawValue: 1), hasHadPrimary: true),
      acknowledgements: 1, promise: promise, server: server)
  }

  /// The next step that is not a change of the promise.
  private var step: KeeperStep {
    var policy = policy
    (policy.source, policy.isMetadataCurrent) = (.seen(primary), true)
    while case .record(let promise) = policy.next { policy.promise = promise }
    return policy.next
  }

  private func rebuild(_ reason: String) -> KeeperStep { .change(.rebuild(from: address, reason: reason)) }

  @Test func `a server that is only behind is attached`() { #expect(step == .change(.attach(address))) }

  @Test mutating func `a GTID that the primary has used again is a divergence`() {
    policy.server.executed = GTIDSet("\(first):1-11")!
    #expect(step == rebuild("it has transactions that the primary lacks"))
  }

  @Test mutating func `a purged binlog leads to a clone`() {
    primary.purged = GTIDSet("\(first):1-11")!
    #expect(step == rebuild("the primary no longer has the binlog that it needs"))
  }

  @Test mutating func `a missing row leads to a clone, but a full disk does not`() {
    policy.server.channel = ServerFacts.Channel(source: address)
    policy.server.channel?.applyError = ServerFacts.ApplyError(number: 1114, text: "full")
    #expect(step == .change(.startApplying))
    policy.server.channel?.applyError = ServerFacts.ApplyError(number: 1032, text: "no row")
    #expect(step == rebuild("it cannot apply the primary's transactions: no row"))
  }

  @Test mutating func `a replica is kept if the primary has lost transactions`() {
    policy.server.channel = ServerFacts.Channel(source: address)
    policy.server.channel?.isApplying = true
    policy.server.channel?.received = GTIDSet("\(first):11-21")!
    #expect(
      step == .wait(.detached, problem: "the primary at server:1 lacks transactions that it has sent to this server"))
    primary.committing = GTIDSet("\(first):21")!
    #expect(step == .change(.startReceiving(address)))
  }

  @Test mutating func `a server with other data is left alone`() {
    (policy.server.isWritable, policy.server.isReadOnly) = (true, false)
    policy.server.content = .shard(ClusterID(rawValue: [2]), policy.shard, term: 1)
    #expect(step == .wait(.detached, problem: "the server belongs to a shard of another cluster"))
    policy.server.content = .shard(policy.cluster, ShardID(rawValue: 7), term: 1)
    #expect(step == .wait(.detached, problem: "the server belongs to shard 7"))
    policy.server.content = .foreign(databases: ["shop"])
    let problem = "the server has databases that are not known to be this shard's (shop); "
    #expect(step == .wait(.detached, problem: problem + "drop them, or give it a new data directory"))
    #expect(!policy.hasHistory)
  }

  @Test mutating func `the remains of a clone that was cut off are replaced`() {
    policy.promise?.standing = .rebuilding(after: "", donor: Vote(historyTerm: 5, transactions: 20))
    (policy.server.content, policy.server.clone) = (
      .foreign(databases: ["shop"]), .ended(began: "7", isComplete: false)
    )
    #expect(step == rebuild("it may lack some of the shard's data"))
  }

  @Test mutating func `a vote counts only the GTIDs of the last term's primary`() {
    policy.replication.primary = nil
    policy.server.executed = GTIDSet("\(first):1-10,\(second):1-50")!
    #expect(step == .vote(Vote(historyTerm: 2, transactions: 10)))
  }

  @Test(arguments: [(3, 2, true), (5, 4, true), (5, 3, false), (4, 3, false)] as [(Int, UInt64, Bool)])
  mutating func `a server that has missed two elections has no vote, unless they needed its source`(
    servers: Int, fencedTerm: UInt64, votes: Bool
  ) {
    for number in 1...servers {
      policy.replication.servers[NodeID(rawValue: UInt64(number))] = .init(host: "server", port: number)
    }
    policy.promise?.isFenced = false
    policy.promise?.fencedTerm = fencedTerm
    #expect((policy.next == .readMetadata) == (servers > 3))
    #expect(step == (votes ? .change(.attach(address)) : rebuild("it may lack some of the shard's data")))
    (policy.replication.term, policy.replication.primary) = (6, nil)
    let abstention = KeeperStep.wait(.detached, problem: "it has no vote, because it may lack some of the shard's data")
    #expect(step == (votes ? .vote(Vote(historyTerm: 2, transactions: 10)) : abstention))
  }

  @Test mutating func `a new primary waits until older leases have ended`() {
    (policy.replication.primary, policy.server.replicas) = (policy.node, 1)
    policy.promise?.hasVoted = true
    (policy.server.isWritable, policy.server.semisync) = (true, .weakened)
    #expect(step == .change(.promote(acknowledgements: 1)))
    policy.server.semisync = .on(acknowledgements: 1)
    #expect(step == .wait(.starting))
    policy.haveLeasesEnded = true
    #expect(step == .lead)
    (policy.service, policy.acknowledgements) = (.leading(term: 5, acknowledgements: 1), 2)
    #expect(step == .resign)
  }

  @Test func `sets of GTIDs are read as servers show them`() {
    #expect(GTIDSet(ofServer: "") == GTIDSet())
    #expect(GTIDSet(ofServer: "\(first):3#13:4#14,\n\(second):1-2:tag:9")?.text == "\(first):3-4,\(second):1-2")
    #expect(GTIDSet(ofServer: "\(first):tag:9") == GTIDSet())
    #expect(GTIDSet(ofServer: "nonsense") == nil)
  }

  @Test func `a promise that was cut short is damaged`() {
    #expect(Promise(text: "term 5\nserver \(first)\nstanding member\n") == nil)
  }
}
