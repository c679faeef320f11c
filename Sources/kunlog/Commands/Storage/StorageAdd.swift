import ArgumentParser
import CommandSupport
import Deployment
import EventLoop
import Metadata
import MetadataClient

/// `kunlog storage add`.
struct StorageAdd: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "add",
    abstract: """
      Add a replica to a shard. Once it has copied the shard's data, it counts toward the majority for commits and \
      elections.
      """,
    discussion: """
      In a quickstart cluster (--data DIR), the new storage node is started for you and kept running. In other \
      clusters, start the node yourself first, with an empty directory and a certificate of its own, and name it here:
        kunlog storage --join --shard 1 --node-id 14 --name storage-1-4 --listen HOST:PORT --data … --metadata …
        kunlog storage add --shard 1 --member 14=HOST:PORT --endpoints …
      If the command is interrupted, run it again to continue.
      """)

  @OptionGroup var options: ReplicaOptions

  @Option(name: .long, help: "The shard: its number or its name.")
  var shard: String

  @Option(name: .long, help: "The new storage node, if you have started it yourself: id=host:port.")
  var member: Member?

  @Flag(
    name: .long,
    help: """
      Start a spare node, which can replace a failed replica. `kunlog cluster failures` sets how soon a failed replica \
      is replaced.
      """
  )
  var spare = false

  @Flag(
    name: .long,
    help: """
      Add a read replica for queries that accept older data (settings kunlog.max_staleness and kunlog.as_of). No \
      commit waits for this replica, and it never becomes leader.
      """)
  var noVote = false

  func validate() throws {
    guard !spare || !noVote else {
      throw ValidationError("A spare gets the vote of the replica that it replaces: omit --no-vote.")
    }
    guard !spare || member == nil else {
      throw ValidationError("A running node (--join) already waits by itself: omit --spare or --member.")
    }
    guard member != nil || options.cluster.data != nil else {
      throw ValidationError(
        "Specify the running storage node: --member ID=HOST:PORT. Only a quick start (--data DIR) starts one by itself."
      )
    }
  }

  @LoopActor
  func run() async throws {
    try await ShardReplicas.run(options) { client in
      try ShardReplicas.check(client.image)
      let id = try client.image.requireShard(shard)
      let group = try ShardReplicas(options, client, id)
      defer { group.close() }
      if let member, let other = client.image.shard(of: member.nodeID), other.id != id {
        throw CommandFailure(description: "Node \(member.id) is a replica of shard \(other.id) already.")
      }
      // Check before starting anything: a shard without a leader cannot accept a new replica.
      let before = try await group.goals.membership()
      if let member, before.member(member.nodeID)?.standing == .voter {
        throw CommandFailure(description: "Node \(member.id) is a replica of shard \(id) already.")
      }
      let new = try await NewReplica.provide(options, client, group, member: member)
      guard !spare else { return print("\(new.node.name) waits to come into shard \(id)") }
      try await group.goals.add(new.node.id, at: new.endpoint, name: nil)
      try await group.goals.awaitCaughtUp(new.node.id)
      if !noVote { _ = try await group.goals.promote(new.node.id) }
      try new.hasBegun()
      print(
        "\(new.node.name) is a replica of shard \(id)\(noVote ? " without a vote" : ""); its replicas are \(try await group.replicas())"
      )
    }
  }
}

/// A storage node that is to join a shard: a running one, or one started by a quick start's supervisor.
@LoopActor
struct NewReplica {
  var node: NodeDefinition
  var endpoint: MetadataEndpoint
  private var directory: ClusterDirectory?

  static func provide(
    _ options: ReplicaOptions, _ client: MetadataClient, _ group: ShardReplicas, member: Member?
  ) async throws -> NewReplica {
    if let member {
      let node = try await group.awaitRegistered(member.nodeID, at: member.metadataEndpoint, logs: nil)
      return NewReplica(node: node, endpoint: member.metadataEndpoint)
    }
    let growth = try QuickstartGrowth(options.cluster.data!)
    let process = try await growth.addReplica(group.id.rawValue, client.image)
    StandardStream.error.write("starting \(process.name) (port \(process.port))\n")
    let endpoint = MetadataEndpoint(host: process.host, port: process.port)
    let node = try await group.awaitRegistered(
      NodeID(rawValue: process.nodeID), at: endpoint, logs: growth.directory.logFile(process.name))
    return NewReplica(node: node, endpoint: endpoint, directory: growth.directory)
  }

  /// From now on its directory contains data that it must not lose.
  func hasBegun() throws { try directory?.noteBegun(node.name) }
}
