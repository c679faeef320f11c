import ArgumentParser
import CommandSupport
import Deployment
import EventLoop
import Metadata
import MetadataClient

/// `kunlog storage rebuild`.
struct StorageRebuild: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "rebuild",
    abstract: "Replace a replica whose disk is lost or damaged with a new copy from the other replicas.",
    discussion: """
      A node that lost its disk cannot rejoin under its old number, because it has forgotten how it voted in elections \
      and which writes it acknowledged. A new node copies the shard's data and then replaces the old node atomically. \
      A quickstart cluster starts the new node, and keeps the old node's files in DIR/removed. Otherwise, start the \
      new node first with an empty directory (kunlog storage --join …), and name it: --with 14=HOST:PORT
      If the command is interrupted, run it again to continue.
      """)

  @OptionGroup var options: ReplicaOptions

  @Argument(help: "The storage node to replace: its number or its name.")
  var node: String

  @Option(name: .customLong("with"), help: "The new storage node, if you have started it yourself: id=host:port.")
  var new: Member?

  func validate() throws {
    guard new != nil || options.cluster.data != nil else {
      throw ValidationError(
        "Specify the new storage node: --with ID=HOST:PORT. Only a quick start (--data DIR) starts one automatically.")
    }
  }

  @LoopActor
  func run() async throws {
    try await ShardReplicas.run(options) { client in
      try ShardReplicas.check(client.image)
      let old = try client.image.requireStorageNode(node)
      guard let shard = client.image.shard(of: old.id) else {
        throw CommandFailure(
          description:
            "\(old.name) is no replica of any shard. To take it out of the log: kunlog storage remove \(old.id)")
      }
      guard new?.nodeID != old.id else {
        throw CommandFailure(
          description: "The new node needs a number and an empty directory of its own: a number is never used twice.")
      }
      let group = try ShardReplicas(options, client, shard.id)
      defer { group.close() }
      _ = try await group.goals.membership()
      let replica = try await NewReplica.provide(options, client, group, member: new)
      try await group.goals.add(replica.node.id, at: replica.endpoint, name: nil)
      try await group.goals.awaitCaughtUp(replica.node.id)
      _ = try await group.goals.swap(old.id, for: replica.node.id)
      try replica.hasBegun()
      print(
        "\(replica.node.name) is in the place of \(old.name); the replicas of shard \(shard.id) are "
          + "\(try await group.replicas())")
      _ = try await QuickstartGrowth.endProcess(of: old.id, data: options.cluster.data)
    }
  }
}
