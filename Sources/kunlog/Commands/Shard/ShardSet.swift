import ArgumentParser
import EventLoop
import Metadata
import MetadataClient

/// `kunlog shard set`.
struct ShardSet: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "set", abstract: "Say how many followers must have a commit before a client is told of it.",
    discussion: """
      A majority of the replicas is always needed. If the level is not reached in time, the client gets SQLSTATE 08007: the \
      outcome is unknown. The level is never lowered by itself. Without options, the present values are printed.
      """)

  @OptionGroup var cluster: ClusterOptions

  @Argument(help: "The shard: its number or its name.")
  var shard: String

  @Option(name: .long, help: "The number of voting followers; 0, as at first: no more than a majority needs.")
  var fullsyncConsistencyLevel: UInt32?

  @Option(name: .long, help: "How long a commit waits for them: 500ms, 10s (as at first), 1m.")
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
    if wanted.level > present.level { try await checkVoters(wanted.level, of: id, client) }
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
