import CommandSupport
import Coordination
import EventLoop
import Metadata
import MetadataClient
import Reports
import StorageWire

/// The primary of a MySQL shard, for commands: waits for one, and asks the manager for another.
@LoopActor
package struct MySQLPrimary {
  private let id: ShardID
  private let probe: ClusterProbe
  private let timeoutSeconds: Int
  private var client: MetadataClient { probe.client }

  /// How long a switchover waits for transactions that are open when it is requested.
  private static let transactionMilliseconds = 3000

  package init(of id: ShardID, probe: ClusterProbe, timeoutSeconds: Int) {
    (self.id, self.probe, self.timeoutSeconds) = (id, probe, timeoutSeconds)
  }

  /// Returns the wrapper that serves in this term or a later one. Meanwhile it prints each change of the servers' states.
  package func awaitServing(term: UInt64 = 1) async throws -> NodeDefinition {
    let began = Loop.now
    var shown = ""
    while true {
      let report = await probe.report(timeoutMilliseconds: 1000, of: id)
      let replication = try self.replication()
      if replication.term >= term, let primary = replication.primary.flatMap({ client.image.nodes[$0] }),
        report.shards.first?.leader == primary.name, report.shards.first?.term == replication.term
      {
        return primary
      }
      let states = report.serverLines(of: id.rawValue).joined(separator: "\n")
      let waitedSeconds = Int((Loop.now - began) / 1_000_000_000)
      guard waitedSeconds < timeoutSeconds else {
        throw CommandFailure(
          description: "Shard \(id) has no primary that serves after \(timeoutSeconds) s. The cluster manager keeps "
            + "trying; see kunlog cluster status.\n\(states)")
      }
      if states != shown, waitedSeconds >= 2 {
        StandardStream.error.write("waiting for the primary of shard \(id):\n\(states)\n")
        shown = states
      }
      try await loopSleep(milliseconds: 100)
    }
  }

  /// Makes another server the primary, and prints the result.
  /// - Parameters:
  ///   - wished: its wrapper; nil: the replica with the least lag.
  ///   - sparesTransactions: give up if a transaction stays open, instead of rolling it back.
  package func switchOver(to wished: NodeID?, sparesTransactions: Bool, reason: String) async throws {
    let before = try replication()
    if let wished, before.primary == wished {
      return StandardStream.output.write("\(text(try await awaitServing(term: before.term))) already\n")
    }
    let successor = try await successor(wished, before)
    if sparesTransactions { try await awaitOpenTransactions() }
    let term = before.term + 1
    do throws(MetadataError) {
      _ = try await client.append([.mysqlShard(.beginElection(id, term: term, successor: successor, reason: reason))])
    } catch { throw CommandFailure(description: "Cannot begin a switchover of shard \(id): \(error)") }
    let primary = try await awaitServing(term: term)
    guard primary.id == successor || wished == nil && primary.id != before.primary else {
      throw CommandFailure(
        description: "\(name(successor)) did not answer in time, or lacked transactions, so \(text(primary)). "
          + "Repeat the command when it has caught up.")
    }
    StandardStream.output.write(text(primary) + "\n")
  }

  /// For example: `127.0.0.1:3306 (storage-3-1) is the primary of shard 3 in term 2`.
  package func text(_ primary: NodeDefinition) -> String {
    let replication = client.image.shards[id]?.mysql
    let server = replication?.servers[primary.id].map { "\($0.host):\($0.port)" } ?? "the server"
    return "\(server) (\(primary.name)) is the primary of shard \(id) in term \(replication?.term ?? 0)"
  }

  /// An election stops the shard until it ends, so none begins unless it can end.
  private func successor(_ wished: NodeID?, _ replication: MySQLReplication) async throws -> NodeID {
    func refusal(_ reason: String) -> CommandFailure {
      CommandFailure(description: "Shard \(id) keeps its primary: \(reason)")
    }
    guard replication.servers.count > 1 else { throw refusal("it has only one server.") }
    if let wished, replication.servers[wished] == nil { throw refusal("\(name(wished)) is none of its wrappers.") }
    guard replication.primary != nil else {
      throw CommandFailure(description: "Shard \(id) is electing a primary already. See kunlog cluster status.")
    }
    guard await probe.hasActiveManager() else {
      throw refusal("no cluster manager answers, and the election needs one.")
    }
    let report = await probe.report(of: id)
    let states = "\n" + report.serverLines(of: id.rawValue).joined(separator: "\n")
    guard report.nodes.count(where: { $0.mysql?.isReplicating == true }) * 2 > replication.servers.count else {
      throw refusal("too few of its servers are ready for an election." + states)
    }
    let candidates = report.nodes.filter { node in
      node.mysql?.isReplicating == true && node.id != replication.primary?.rawValue
        && node.id == wished?.rawValue ?? node.id
    }
    guard let best = candidates.min(by: { ($0.mysql?.lagSeconds ?? 0, $0.id) < ($1.mysql?.lagSeconds ?? 0, $1.id) })
    else { throw refusal("the server of \(wished.map(name) ?? "no other wrapper") is no working replica." + states) }
    return NodeID(rawValue: best.id)
  }

  /// Waits until the transactions that are open now have ended. Prepared ones survive a switchover.
  private func awaitOpenTransactions() async throws {
    let deadline = Loop.now + UInt64(Self.transactionMilliseconds) * 1_000_000
    var open = await openTransactions()
    while !open.isEmpty {
      guard Loop.now < deadline else {
        throw CommandFailure(
          description: "Shard \(id) keeps its primary, because transactions stay open there: see kunlog txn list. "
            + "To roll them back, use kunlog shard transfer \(id) --force.")
      }
      try await loopSleep(milliseconds: 50)
      open.formIntersection(await openTransactions())
    }
  }

  /// Empty also if no wrapper serves: then the shard has lost its open transactions already.
  private func openTransactions() async -> Set<TransactionName> {
    let image = client.image
    guard let cluster = image.clusterID else { return [] }
    let answer = await ShardTransactions.ask(
      id, of: cluster, replicas: image.shards[id]?.replicas ?? [], timeoutMilliseconds: 2000
    ) { image.nodes[$0].map { probe.channels[$0] } }
    return Set((answer?.transactions ?? []).filter { $0.id == nil && !$0.lockedTablets.isEmpty }.map(\.name))
  }

  private func replication() throws -> MySQLReplication {
    guard let replication = client.image.shards[id]?.mysql else {
      throw CommandFailure(description: "There is no MySQL shard \(id).")
    }
    return replication
  }

  private func name(_ node: NodeID) -> String { client.image.nodes[node]?.name ?? "node \(node)" }
}
