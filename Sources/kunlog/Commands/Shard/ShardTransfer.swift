import ArgumentParser
import Deployment
import EventLoop
import Metadata
import MetadataClient

/// `kunlog shard transfer`.
struct ShardTransfer: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "transfer",
    abstract: """
      Make another replica the shard's leader (a planned switchover), once open write transactions have ended.
      """)

  @OptionGroup var options: ReplicaOptions
  @Argument(help: "The shard: its number or its name.")
  var shard: String
  @Option(name: .long, help: "The new leader's number or name (default: the most up-to-date replica).")
  var to: String?
  @Flag(name: .long, help: "Roll back transactions that delay the handover by staying open for more than a second.")
  var force = false

  @LoopActor
  func run() async throws {
    try await ShardReplicas.run(options) { client in
      let group = try ShardReplicas(options, client, try client.image.requireShard(shard))
      defer { group.close() }
      try await group.transfer(to: to.map(client.image.requireStorageNode)?.id, sparesTransactions: !force)
    }
  }
}
