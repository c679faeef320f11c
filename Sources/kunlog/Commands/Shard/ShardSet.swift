import ArgumentParser
import CommandSupport
import Deployment
import EventLoop
import Metadata
import MetadataClient

/// `kunlog shard set`.
struct ShardSet: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "set",
    abstract: """
      Set how many of a shard's followers (replicas other than the leader) must store a commit before it is \
      acknowledged.
      """,
    discussion: """
      A commit always needs a majority of the replicas. If too few followers confirm in time, the client gets \
      SQLSTATE 08007 (outcome unknown). Kunlog never lowers the required number of followers automatically. Without \
      options, the command prints the current values. In a MySQL shard, the level is the number of semi-synchronous \
      acknowledgements.
      """)

  @OptionGroup var cluster: ClusterOptions

  @Argument(help: "The shard: its number or its name.")
  var shard: String

  @Option(
    name: .long,
    help: """
      How many voting followers must confirm a commit; with 0 (the initial value), a majority of the replicas is \
      enough.
      """)
  var fullsyncConsistencyLevel: UInt32?

  @Option(name: .long, help: "How long a commit waits for the followers: 500ms, 10s (the initial value), 1m.")
  var fullsyncTimeout: TimeArgument?

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    try await client.catchUp()
    let id = try client.image.requireShard(shard)
    let present = client.image.shards[id]?.fullsync ?? Fullsync()
    let wanted = Fullsync(
      level: fullsyncConsistencyLevel ?? present.level,
      timeoutMilliseconds: fullsyncTimeout?.milliseconds ?? present.timeoutMilliseconds)
    if wanted.level > present.level, client.image.capabilities(of: id).hasRaftGroup {
      try await checkVoters(wanted.level, of: id, client)
    }
    do throws(MetadataError) {
      if wanted != present { _ = try await client.append([.shard(.setFullsync(id, wanted))]) }
    } catch {
      throw CommandFailure(description: "Cannot change shard \(id): \(error.forOperators)")
    }
    print("shard \(id) has \(wanted)")
  }

  /// The log counts the replicas, but only the shard knows which of them vote.
  @LoopActor
  private func checkVoters(_ level: UInt32, of id: ShardID, _ client: MetadataClient) async throws {
    let group = try ShardReplicas(client, id, tls: cluster.tls(), timeoutSeconds: 10)
    defer { group.close() }
    let members = try await group.goals.membership().members
    let followers = members.count { $0.standing != .learner } - 1
    guard level > followers, followers < members.count - 1 else { return }
    throw CommandFailure(
      description: "Cannot change shard \(id): it has \(followers) followers with a vote, not \(level).")
  }
}
