import ArgumentParser
import CommandSupport
import Deployment
import EventLoop
import Metadata
import MetadataClient

/// `kunlog storage remove`.
struct StorageRemove: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "remove", abstract: "Permanently remove a replica from its shard.",
    discussion: """
      A majority of the remaining replicas must be reachable; the removed node may be down. Its number is never \
      reused. A quickstart cluster stops the node and keeps its files in DIR/removed. In other clusters, the node \
      exits by itself.
      """)

  @OptionGroup var options: ReplicaOptions

  @Argument(help: "The storage node: its number or its name.")
  var node: String

  @LoopActor
  func run() async throws {
    try await ShardReplicas.run(options) { client in
      let image = client.image
      if let number = UInt64(node), image.removedNodes.contains(NodeID(rawValue: number)) {
        // An earlier command was interrupted: finish it.
        guard try await QuickstartGrowth.endProcess(of: NodeID(rawValue: number), data: options.cluster.data) else {
          throw CommandFailure(description: "Node \(number) has already been removed.")
        }
        return
      }
      try ShardReplicas.check(image)
      let found = try image.requireStorageNode(node)
      guard let shard = image.shard(of: found.id) else {
        // It was started but never joined a shard.
        _ = try await client.append([.removeNode(found.id)])
        print("\(found.name), which was no replica of any shard, is removed")
        return _ = try await QuickstartGrowth.endProcess(of: found.id, data: options.cluster.data)
      }
      guard shard.replicas.count > 1 || shard.mysql != nil else {
        throw CommandFailure(
          description:
            "\(found.name) is the last replica of shard \(shard.id): its tables would be lost. Add another one first "
            + "(kunlog storage add --shard \(shard.id)), or remove the shard: kunlog shard drain \(shard.id), then kunlog "
            + "shard remove \(shard.id).")
      }
      let group = try ShardReplicas(options, client, shard.id)
      defer { group.close() }
      _ = try await group.goals.remove(found.id)
      print("\(found.name) is removed; the replicas of shard \(shard.id) are \(try await group.replicas())")
      _ = try await QuickstartGrowth.endProcess(of: found.id, data: options.cluster.data)
    }
  }
}
