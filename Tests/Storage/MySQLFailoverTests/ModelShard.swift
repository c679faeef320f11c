import Metadata
import MySQLFailover
import TestChance

/// A shard in which the real `KeeperPolicy` and `PrimaryElection` drive modelled servers. Each part moves when chance picks it, so
/// any of them may be paused for any time, and wrappers may see old metadata.
struct ModelShard {
  struct Wrapper {
    var promise: Promise?
    var metadataIndex = 0
    var service = KeeperPolicy.Service.idle
    /// The write for which the service waits.
    var awaited: Int?
    var report: PrimaryElection.Report?
  }

  private var chance: Chance
  private var servers: [ModelServer]
  private var wrappers: [Wrapper]
  private var metadata: [MySQLReplication]
  private var election = PrimaryElection()
  private var reports: [NodeID: PrimaryElection.Report] = [:]
  private var paused: Set<Int> = []
  private var pausedWrappers: Set<Int> = []
  private var serial = 0
  private let fullsync: Fullsync
  /// The bug under test: the manager is content with one vote less.
  private let lacksOneVote: Bool
  private var acknowledged: [ModelTransaction] = []
  /// What the primary of each term had when it began to write.
  private var inherited: [UInt64: Set<Int>] = [:]
  private(set) var violation: String?
  private(set) var rebuilds = 0

  init(servers count: Int, fullsync: UInt32 = 0, seed: UInt64, lacksOneVote: Bool = false) {
    (chance, self.fullsync, self.lacksOneVote) = (Chance(seed: seed), Fullsync(level: fullsync), lacksOneVote)
    servers = (0..<count).map { ModelServer(number: $0) }
    wrappers = servers.map { _ in Wrapper() }
    serial = count
    let addresses = (0..<count).map { (Self.node($0), MySQLReplication.Server(host: "server", port: $0)) }
    metadata = [MySQLReplication(servers: Dictionary(uniqueKeysWithValues: addresses))]
  }

  private static func node(_ place: Int) -> NodeID { NodeID(rawValue: UInt64(place + 1)) }

  var term: UInt64 { current.term }
  var acknowledgedCount: Int { acknowledged.count }
  private var current: MySQLReplication { metadata[metadata.count - 1] }
  private var acknowledgements: Int { current.acknowledgements(fullsync) }

  /// Runs with faults, and then without them until the shard serves and all servers have the same rows.
  mutating func run(steps: Int) {
    let calm = chance.pick([15, 40, 100])
    for _ in 0..<steps where violation == nil {
      if chance.pick(0..<calm) == 0 { injectFault() } else { advance(writes: chance.pick(0..<3) == 0) }
    }
    (paused, pausedWrappers) = ([], [])
    for _ in 0..<50_000 where violation == nil {
      advance(writes: false)
      if isHealthy { return }
    }
    violation = violation ?? "the shard does not recover"
  }

  private var isHealthy: Bool {
    guard let primary = servers.indices.first(where: { Self.node($0) == current.primary }),
      case .leading(current.term, _) = wrappers[primary].service, servers[primary].isWritable
    else { return false }
    let rows = servers[primary].executed.rows
    return servers.allSatisfy { $0.executed.rows == rows } && Set(rows).isSuperset(of: acknowledged.map(\.serial))
  }

  private mutating func advance(writes: Bool) {
    let place = chance.pick(servers.indices)
    let wrapperRuns = !pausedWrappers.contains(place)
    switch chance.pick(0..<12) {
    case 0: manage()
    case 1 where wrapperRuns: wrappers[place].metadataIndex = min(wrappers[place].metadataIndex + 1, metadata.count - 1)
    case 2: reports[Self.node(place)] = wrapperRuns ? wrappers[place].report : nil
    case 3...6 where wrapperRuns && !answers(place): wrappers[place].report?.state = .unreachable
    case 3...6 where wrapperRuns: keep(place)
    case 7 where !servers[place].isUp: servers[place].isUp = true
    case 7 where answers(place): copy(place)
    case 8...9 where answers(place): replicate(place)
    case 10...11 where answers(place): commit(place, writes: writes, wrapperRuns: wrapperRuns)
    default: break
    }
  }

  private func answers(_ place: Int) -> Bool { servers[place].isUp && !paused.contains(place) }

  private mutating func nextSerial() -> Int {
    serial += 1
    return serial
  }

  // MARK: Faults

  private mutating func injectFault() {
    let place = chance.pick(servers.indices)
    switch chance.pick(0..<24) {
    case 0...1: paused.insert(place)
    case 2...3: pausedWrappers.insert(place)
    case 4...9: paused.remove(place)
    case 10...15: pausedWrappers.remove(place)
    case 16: crash(place)
    case 17:
      wrappers[place] = Wrapper(
        promise: wrappers[place].promise,
        metadataIndex: wrappers[place].promise == nil ? metadata.count - 1 : chance.pick(metadata.indices))
    case 18: servers[place].channel?.isReceiving = false
    case 19 where current.primary != nil && chance.flag():
      beginElection(successor: chance.flag() ? Self.node(place) : nil)
    case 20: (election, reports) = (PrimaryElection(), [:])
    case 21 where chance.pick(0..<4) == 0 && servers[place].channel != nil:
      servers[place].execute(servers[place].transaction(nextSerial(), term: 0, isStray: true))
    case 22 where servers.count > 1 && chance.pick(0..<4) == 0 && wrappers.indices.allSatisfy(isMember):
      crash(place)
      servers[place] = ModelServer(number: nextSerial())
      if chance.flag() { wrappers[place] = Wrapper(metadataIndex: metadata.count - 1) }
    default: break
    }
  }

  private func isMember(_ place: Int) -> Bool {
    guard let promise = wrappers[place].promise else { return false }
    // One that has missed elections may be about to lose its vote.
    return promise.standing == .member && promise.server == servers[place].uuid
      && (servers.count <= 3 || promise.fencedTerm == term)
  }

  private mutating func crash(_ place: Int) {
    servers[place].crash()
    if wrappers[place].service != .idle { wrappers[place].service = .failed }
    for other in servers.indices {
      // A paused replica tries to reconnect when it wakes up, however late that is.
      if servers[other].channel?.source.port == place, !paused.contains(other) {
        servers[other].channel?.isReceiving = false
      }
      if servers[other].donor == place { servers[other].endClone(with: nil) }
    }
  }

  // MARK: The manager

  private mutating func beginElection(successor: NodeID?) {
    metadata.append(
      MySQLReplication(servers: current.servers, term: current.term + 1, successor: successor, hasHadPrimary: true))
  }

  private mutating func manage() {
    var heard = reports
    if lacksOneVote, current.primary == nil,
      let silent = current.sortedServers.first(where: { heard[$0.node]?.promisedTerm != current.term })
    {
      heard[silent.node] = PrimaryElection.Report(
        state: .rebuilding, promisedTerm: current.term, hasHistory: false, vote: Vote(historyTerm: 0, transactions: 0))
    }
    switch election.step(current, acknowledgements: acknowledgements, reports: heard, elapsedMilliseconds: 250) {
    case .begin: beginElection(successor: nil)
    case .choose(let term, let node):
      metadata.append(MySQLReplication(servers: current.servers, term: term, primary: node, hasHadPrimary: true))
    case nil: break
    }
  }

  // MARK: Keepers

  private func facts(_ place: Int) -> ServerFacts {
    servers[place].facts(
      replicas: servers.count { $0.channel?.source.port == place && $0.channel?.isReceiving == true })
  }

  private mutating func keep(_ place: Int) {
    let replication = metadata[wrappers[place].metadataIndex]
    var policy = KeeperPolicy(
      cluster: ModelServer.cluster, shard: ModelServer.shard, node: Self.node(place), replication: replication,
      acknowledgements: acknowledgements, promise: wrappers[place].promise, server: facts(place))
    (policy.service, policy.haveLeasesEnded, policy.mayAwaitHandover) = (wrappers[place].service, true, chance.flag())
    var step = policy.next
    if step == .readMetadata {
      wrappers[place].metadataIndex = metadata.count - 1
      guard replication == current else { return }
      policy.isMetadataCurrent = true
      step = policy.next
    }
    if case .inspect(let source) = step {
      policy.source = answers(source.port) ? .seen(facts(source.port)) : .unreachable("no answer")
      step = policy.next
    }
    wrappers[place].report = PrimaryElection.Report(
      state: policy.state(during: step), promisedTerm: policy.promise?.term ?? 0, hasHistory: policy.hasHistory)
    switch step {
    case .wait, .inspect, .readMetadata: break
    case .vote(let vote): wrappers[place].report?.vote = vote
    case .record(let promise): wrappers[place].promise = Promise(text: promise.text)
    case .lead: wrappers[place].service = .starting(term: replication.term, acknowledgements: acknowledgements)
    case .resign: (wrappers[place].service, wrappers[place].awaited) = (.idle, nil)
    case .change(let change): apply(change, place)
    }
  }

  private mutating func apply(_ change: ServerChange, _ place: Int) {
    switch change {
    case .fence: servers[place].fence()
    case .promote(let count):
      servers[place].fence()
      (servers[place].isWritable, servers[place].semisync) = (true, count == 0 ? .off : .on(acknowledgements: count))
    case .attach(let source):
      (servers[place].channel, servers[place].relayLog) = (ServerFacts.Channel(source: source), [])
      servers[place].channel?.isReceiving = true
    case .startReceiving: servers[place].channel?.isReceiving = true
    case .stopReceiving: servers[place].channel?.isReceiving = false
    case .startApplying: servers[place].channel?.isApplying = true
    case .forgetSource: (servers[place].channel, servers[place].relayLog) = (nil, [])
    case .resetGTIDs: servers[place].erase()
    case .rebuild(let donor, _):
      rebuilds += 1
      servers[place].beginClone(from: donor.port, serial: nextSerial())
    case .cancelClone: servers[place].endClone(with: nil)
    }
  }

  // MARK: Servers

  /// A clone first removes the data. It cannot end while a commit of the donor waits.
  private mutating func copy(_ place: Int) {
    guard let donor = servers[place].donor, answers(donor) else { return }
    guard servers[place].executed.isEmpty else { return servers[place].erase() }
    guard servers[donor].donor == nil else { return servers[place].endClone(with: nil) }
    guard servers[donor].committing == nil else { return }
    servers[place].endClone(with: servers[donor].executed)
    crash(place)
  }

  private mutating func replicate(_ place: Int) {
    guard let channel = servers[place].channel else { return }
    if channel.isApplying, !servers[place].relayLog.isEmpty, chance.flag() {
      return servers[place].execute(servers[place].relayLog.removeFirst())
    }
    let source = channel.source.port
    guard channel.isReceiving, answers(source) else { return }
    let missing = servers[source].binlog.filter { !servers[place].has($0) }
    let sent = missing.prefix(chance.pick(1...4))
    servers[place].relayLog += sent
    guard sent.count == missing.count, servers[source].committing != nil else { return }
    servers[source].committing?.replicas.insert(place)
    // With so old a promise, it will not vote before it is rebuilt.
    if servers.count > 3, wrappers[place].promise.map({ $0.fencedTerm + 2 <= term }) == true { return }
    if (servers[place].executed + servers[place].relayLog).rows != servers[source].binlog.rows {
      violation = "server \(place) acknowledges for server \(source), but has other rows"
    }
  }

  private mutating func commit(_ place: Int, writes: Bool, wrapperRuns: Bool) {
    let term: UInt64
    switch wrappers[place].service {
    case .starting(let starting, _): term = starting
    case .leading(let leading, _) where writes: term = leading
    default: term = 0
    }
    guard let (transaction, replicas) = servers[place].committing else {
      guard term > 0, wrapperRuns, servers[place].isWritable else { return }
      let transaction = servers[place].transaction(nextSerial(), term: term)
      (servers[place].committing, wrappers[place].awaited) = ((transaction, []), transaction.serial)
      if inherited[term] == nil { inherited[term] = Set(servers[place].executed.rows) }
      return check()
    }
    guard replicas.count >= acknowledgements else { return }
    servers[place].committing = nil
    servers[place].execute(transaction)
    guard wrappers[place].awaited == transaction.serial, wrappers[place].service != .failed else { return }
    wrappers[place].service = .leading(term: transaction.term, acknowledgements: acknowledgements)
    acknowledged.append(transaction)
    check()
  }

  private mutating func check() {
    for (term, rows) in inherited.sorted(by: { $0.key < $1.key }) {
      guard let lost = acknowledged.first(where: { $0.term < term && !rows.contains($0.serial) }) else { continue }
      return violation = "the primary of term \(term) lacks a transaction that was acknowledged in term \(lost.term)"
    }
  }
}
