import ArgumentParser
import CommandSupport
import Deployment
import EventLoop
import Metadata

/// `kunlog storage set-address`.
struct StorageSetAddress: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "set-address", abstract: "Change a storage node's address.",
    discussion: """
      Use this for nodes that you start by hand. The node keeps its number and data directory; restart it with the \
      new --listen.
      """
  )

  @OptionGroup var options: ReplicaOptions
  @Argument(help: "The node and its new address: id=host:port.")
  var node: Member

  @LoopActor
  func run() async throws {
    try await ShardReplicas.run(options) { client in
      let found = try client.image.requireStorageNode("\(node.id)")
      if let shard = client.image.shard(of: found.id), shard.capabilities.hasRaftGroup {
        let group = try ShardReplicas(options, client, shard.id)
        defer { group.close() }
        _ = try await group.goals.setAddress(found.id, to: node.metadataEndpoint)
      }
      _ = try await client.append([
        .updateNodeAddress(found.id, host: node.endpoint.host, port: node.endpoint.port, postgresPort: nil)
      ])
      print("\(found.name) is at \(node.endpoint)")
    }
  }
}
