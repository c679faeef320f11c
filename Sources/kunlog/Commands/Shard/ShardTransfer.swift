import ArgumentParser
import Deployment
import EventLoop
import Metadata
import MetadataClient
import Reports

/// `kunlog shard transfer`.
struct ShardTransfer: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "transfer",
    abstract: """
      Make another replica the shard's leader (a planned switchover), once open write transactions have ended.
      """,
    discussion: """
      In a MySQL shard, the server of the named wrapper becomes the primary. The shard does not serve for a few \
      seconds, and transactions that began there meanwhile are rolled back.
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
      let (id, successor) = (try client.image.requireShard(shard), try to.map(client.image.requireStorageNode)?.id)
      if client.image.shards[id]?.mysql != nil {
        let probe = ClusterProbe(client: client, tls: try options.cluster.tls())
        defer { probe.close() }
        return try await MySQLPrimary(of: id, probe: probe, timeoutSeconds: options.timeout)
          .switchOver(to: successor, sparesTransactions: !force, reason: "kunlog shard transfer")
      }
      let group = try ShardReplicas(options, client, id)
      defer { group.close() }
      try await group.transfer(to: successor, sparesTransactions: !force)
    }
  }
}
