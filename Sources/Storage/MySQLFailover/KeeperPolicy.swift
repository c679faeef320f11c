import Metadata
import StreamFormats

/// Decides a keeper's next step from what it sees (docs/design/mysql-shards.md).
///
/// - In each term the server is first detached: it is read-only, has no source, and has applied all that it has received.
/// - Only then it votes, leads, or gets that term's primary as its source.
/// - A server that may have lost what it has acknowledged cannot win until it is a complete clone of a primary.
package struct KeeperPolicy: Sendable {
  /// The wrapper's service to compute nodes.
  package enum Service: Sendable, Equatable {
    case idle
    case starting(term: UInt64, acknowledgements: Int)
    case leading(term: UInt64, acknowledgements: Int)
    /// It has stopped by itself, and has not been told to resign yet.
    case failed
  }

  /// The answer to `KeeperStep.inspect`.
  package enum Source: Sendable, Equatable {
    case seen(ServerFacts)
    case unreachable(String)
  }

  package var cluster: ClusterID
  package var shard: ShardID
  package var node: NodeID
  package var replication: MySQLReplication
  package var acknowledgements: Int
  package var promise: Promise?
  package var server: ServerFacts
  package var service = Service.idle
  package var source: Source?
  /// `replication` was confirmed by the meta leader after the look at the server.
  package var isMetadataCurrent = false
  /// No earlier primary can still serve reads.
  package var haveLeasesEnded = false
  /// The term is young enough for a wished successor to wait for the former primary's last transactions.
  package var mayAwaitHandover = false

  package init(
    cluster: ClusterID, shard: ShardID, node: NodeID, replication: MySQLReplication, acknowledgements: Int,
    promise: Promise?, server: ServerFacts
  ) {
    (self.cluster, self.shard, self.node, self.replication) = (cluster, shard, node, replication)
    (self.acknowledgements, self.promise, self.server) = (acknowledgements, promise, server)
  }

  package var next: KeeperStep {
    let step = unguardedStep
    // The service stops before anything else changes, because a commit that is released answers OK.
    switch step {
    case .wait(.primary, _), .wait(.starting, _): return step
    case .record(let new) where new.term == promise?.term && new.hasVoted: return step
    default: return service == .idle ? step : .resign
    }
  }

  /// Whether the server could win, if there were an election.
  package var hasHistory: Bool {
    duePromise.canVote && refusal == nil && server.channel?.applyError?.isLasting != true
  }

  /// What the wrapper reports while it takes a step.
  package func state(during step: KeeperStep) -> ServerState {
    if case .rebuilding = promise?.standing, refusal == nil { return .rebuilding }
    if case .wait(let state, _) = step { return state }
    if case .record = step, server.channel?.isReceiving == true { return .replica }
    return replication.primary == node && promise?.hasVoted == true ? .starting : .detached
  }

  private var unguardedStep: KeeperStep {
    if let refusal { return .wait(.detached, problem: refusal) }
    guard replication.term >= max(promise?.term ?? 0, server.historyTerm ?? 0) else { return awaitMetadata }
    let promise = duePromise
    guard promise == self.promise else { return .record(promise) }
    if server.clone == .running { return promise.isFenced ? .wait(.rebuilding) : .change(.cancelClone) }
    if replication.primary == node, promise.hasVoted { return lead() }
    guard server.isReadOnly, server.semisync == .off, !server.hasWriters else { return .change(.fence) }
    guard server.content != .locked else { return .wait(.detached, problem: "the table _kunlog.shard is locked") }
    guard promise.isFenced else { return detach(promise) }
    switch replication.primary {
    case nil where promise.hasVoted: return .vote(server.vote)
    case nil:
      if case .rebuilding(_, let donor) = promise.standing { return .vote(donor) }
      return .wait(.detached, problem: "it has no vote, because it may lack some of the shard's data")
    case node: return .wait(.detached, problem: "it cannot lead, because this server has not voted in this term")
    default: return follow(promise)
    }
  }

  private var awaitMetadata: KeeperStep {
    .wait(.detached, problem: "a term after \(replication.term) has begun, and the wrapper's metadata does not show it")
  }

  private var primaryServer: MySQLReplication.Server? { replication.primary.flatMap { replication.servers[$0] } }

  /// Why the keeper must leave this server alone.
  private var refusal: String? {
    let known = promise.flatMap { $0.server == server.uuid ? $0.standing : nil }
    switch (server.content, known) {
    case (.foreign, .rebuilding): return nil
    case (.locked, nil): return "the table _kunlog.shard is locked"
    default: return strangeness(of: server)
    }
  }

  private func strangeness(of facts: ServerFacts) -> String? {
    switch facts.content {
    case .shard(let owner, _, _) where owner != cluster: "the server belongs to a shard of another cluster"
    case .shard(_, let owner, _) where owner != shard: "the server belongs to shard \(owner)"
    case .foreign(let databases):
      "the server has databases that are not known to be this shard's (\(databases.joined(separator: ", "))); "
        + "drop them, or give it a new data directory"
    default: nil
    }
  }

  // MARK: The promise

  /// The promise that fits the metadata and the server.
  private var duePromise: Promise {
    let hasHadPrimary = replication.hasHadPrimary || promise?.hasHadPrimary == true
    guard var due = promise, due.server == server.uuid else {
      let standing: Promise.Standing =
        server.historyTerm == nil ? (hasHadPrimary ? .newcomer : .founder) : (promise == nil ? .member : .newcomer)
      return Promise(term: replication.term, server: server.uuid, standing: standing, hasHadPrimary: hasHadPrimary)
    }
    due.hasHadPrimary = hasHadPrimary
    let hasStrangeSource = server.channel.map { replication.primary == node || $0.source != primaryServer } ?? false
    if due.term < replication.term || due.isFenced && hasStrangeSource {
      (due.term, due.isFenced, due.hasVoted) = (max(due.term, replication.term), false, false)
    }
    switch (due.standing, server.content, server.clone) {
    case (.founder, .shard, _): due.standing = .member
    case (.member, .pristine, _), (.member, .unfinished, _):
      due = due.with(.newcomer)
      due.isFenced = false
    case (.rebuilding(let earlier, _), let content, .ended(let began, true))
    where began != earlier && content != .locked:
      due.standing = server.historyTerm == nil ? .newcomer : .member
    default: break
    }
    if due.isFenced, due.canVote, replication.primary == nil { due.hasVoted = true }
    return due
  }

  // MARK: Detaching

  private func detach(_ promise: Promise) -> KeeperStep {
    guard let channel = server.channel else {
      guard server.committing.count == 0 else { return .wait(.detached, problem: "a commit has not ended yet") }
      if server.content == .pristine, server.executed.count > 0 { return .change(.resetGTIDs) }
      return recordDetachment(promise)
    }
    if channel.isReceiving { return awaitHandover(channel) ?? .change(.stopReceiving) }
    guard promise.canVote else { return .change(.forgetSource) }
    if let error = channel.applyError, error.isLasting {
      guard replication.primary != nil, replication.primary != node else {
        return .wait(.detached, problem: "it has no vote, because it cannot apply its relay log: \(error.text)")
      }
      // What it has acknowledged is given up only while a primary is there to copy.
      return withPrimary { _, _ in .record(promise.with(.newcomer)) }
    }
    // Until the applier has opened the relay log, an empty set of received transactions proves nothing.
    guard channel.isApplying else { return .change(.startApplying) }
    return server.executed.contains(channel.received) ? .change(.forgetSource) : .wait(.replica)
  }

  /// A server goes on replicating while its wrapper misses elections. If its source has been rebuilt meanwhile, the same GTIDs
  /// may name different transactions on the two. So only a clone gives it its vote back.
  private func recordDetachment(_ promise: Promise) -> KeeperStep {
    var fenced = promise
    // Otherwise its source has voted in each of these elections, and so has lost nothing.
    if replication.quorum <= replication.servers.count - 2 {
      guard isMetadataCurrent else { return .readMetadata }
      let lastElection = replication.term - (replication.primary == nil ? 1 : 0)
      let mayHaveAcknowledged = lastElection >= promise.fencedTerm + 2
      let hasReceived = server.historyTerm ?? 0 > promise.fencedTerm
      if promise.canVote, mayHaveAcknowledged || hasReceived { fenced = promise.with(.newcomer) }
    }
    (fenced.isFenced, fenced.fencedTerm) = (true, promise.term)
    return .record(fenced)
  }

  /// In a switchover the successor detaches last, so that it has the former primary's unacknowledged transactions too.
  private func awaitHandover(_ channel: ServerFacts.Channel) -> KeeperStep? {
    guard replication.successor == node, mayAwaitHandover, replication.servers.values.contains(channel.source) else {
      return nil
    }
    guard let source else { return .inspect(channel.source) }
    guard case .seen(let former) = source else { return nil }
    let isOver = former.isReadOnly && server.executed.union(channel.received).contains(former.executed)
    return isOver ? nil : .wait(.replica)
  }

  // MARK: Leading

  private func lead() -> KeeperStep {
    let semisync: ServerFacts.Semisync = acknowledgements == 0 ? .off : .on(acknowledgements: acknowledgements)
    let isPromoted = server.isWritable && server.semisync == semisync
    let hasReplicas = server.replicas >= acknowledgements
    switch service {
    case .leading(replication.term, acknowledgements) where isPromoted && hasReplicas: return .wait(.primary)
    case .starting(replication.term, acknowledgements) where isPromoted && hasReplicas: return .wait(.starting)
    case .idle: break
    default: return .resign
    }
    // A commit that waits for acknowledgements would block the clone of the replica that it waits for.
    guard !server.hasWriters, server.committing.count == 0 else { return .change(.fence) }
    guard isPromoted else { return .change(.promote(acknowledgements: acknowledgements)) }
    guard haveLeasesEnded else { return .wait(.starting) }
    guard hasReplicas else {
      return .wait(
        .starting, problem: "commits need \(acknowledgements) of the replicas; connected: \(server.replicas)")
    }
    return .lead
  }

  // MARK: Following

  private func follow(_ promise: Promise) -> KeeperStep {
    if let channel = server.channel, promise.canVote, channel.applyError?.isLasting != true {
      guard channel.isApplying else { return .change(.startApplying) }
      if channel.isReceiving { return .wait(channel.isConnecting ? .detached : .replica) }
    }
    // It must acknowledge nothing after the look at the primary on which a rebuild is based.
    if server.channel?.isReceiving == true { return .change(.stopReceiving) }
    return withPrimary { address, primary in
      // A primary without the shard's row has never served, so this server cannot have lost anything.
      if promise.standing == .newcomer, server.historyTerm == nil, primary.historyTerm == nil {
        return .record(promise.with(.founder))
      }
      var verdict = SourceVerdict(server, primary: primary, term: replication.term)
      if verdict == .follow, let error = server.channel?.applyError, error.isLasting {
        verdict = .rebuild(reason: "it cannot apply the primary's transactions: \(error.text)")
      } else if verdict != .primaryHasLostData, !promise.canVote {
        verdict = .rebuild(reason: verdict.reason ?? "it may lack some of the shard's data")
      }
      switch verdict {
      case .follow: return .change(server.channel == nil ? .attach(address) : .startReceiving(address))
      case .rebuild(let reason): return rebuild(promise, from: address, at: primary.vote, reason)
      case .primaryHasLostData:
        return .wait(.detached, problem: "the primary at \(address) lacks transactions that it has sent to this server")
      }
    }
  }

  private func rebuild(_ promise: Promise, from address: MySQLReplication.Server, at position: Vote, _ reason: String)
    -> KeeperStep
  {
    guard case .ended(let began, _) = server.clone else { return .wait(.rebuilding) }
    if case .rebuilding(began, _) = promise.standing { return .change(.rebuild(from: address, reason: reason)) }
    return .record(promise.with(.rebuilding(after: began, donor: position)))
  }

  /// Goes on once the term's primary is seen to be promoted.
  private func withPrimary(_ step: (MySQLReplication.Server, ServerFacts) -> KeeperStep) -> KeeperStep {
    guard let address = primaryServer else { return .wait(.detached) }
    switch source {
    case nil: return .inspect(address)
    case .unreachable(let why): return .wait(.detached, problem: "it cannot reach the primary at \(address): \(why)")
    case .seen(let primary):
      if let problem = primary.uuid == server.uuid ? "it has this server's UUID" : strangeness(of: primary) {
        return .wait(.detached, problem: "it cannot follow the primary at \(address): \(problem)")
      }
      guard primary.historyTerm ?? 0 <= replication.term else { return awaitMetadata }
      guard primary.isWritable, case .on = primary.semisync, primary.content != .locked else { return .wait(.detached) }
      return step(address, primary)
    }
  }
}
