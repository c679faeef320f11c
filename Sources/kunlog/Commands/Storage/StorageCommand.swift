import ArgumentParser
import ClusterManager
import CommandSupport
import Deployment
import EventLoop
import Metadata
import MetadataClient

/// `kunlog storage`: runs a storage node, or manages the replicas of shards.
struct StorageCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "storage", abstract: "Run a storage node, or manage the replicas of shards.",
    subcommands: [
      StorageRun.self, StorageList.self, StorageAdd.self, StorageRemove.self, StorageRebuild.self, StorageRecover.self,
      StorageSetAddress.self,
    ],
    defaultSubcommand: StorageRun.self)
}

/// Options of all commands about a shard's replicas.
struct ReplicaOptions: ParsableArguments {
  @OptionGroup var cluster: ClusterOptions

  @Option(name: .long, help: "Give up after this many seconds. You can run the command again to continue.")
  var timeout = 600

  func validate() throws {
    guard (1...86_400).contains(timeout) else {
      throw ValidationError("--timeout must be between 1 and 86400 seconds.")
    }
  }
}

/// `kunlog storage list`.
struct StorageList: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "list",
    abstract: "List a shard's replicas with their log positions and disk space.")

  @OptionGroup var options: ReplicaOptions

  @Option(name: .long, help: "The shard: its number or its name.")
  var shard: String

  @Flag(name: .long, help: "One JSON document on standard output.")
  var json = false

  @LoopActor
  func run() async throws {
    try await ShardReplicas.run(options) { client in
      let group = try ShardReplicas(options, client, try client.image.requireShard(shard))
      defer { group.close() }
      let membership = try await group.goals.membership()
      let usages = try ShardUsages(client, options.cluster)
      defer { usages.close() }
      let report = MembershipReport(membership, spaces: await usages.spaces(of: membership.members.map(\.nodeID)))
      print(json ? report.json : report.table)
    }
  }
}

extension Image {
  /// Finds a storage node by id or name.
  func requireStorageNode(_ text: String) throws -> NodeDefinition {
    let found = UInt64(text).flatMap { nodes[NodeID(rawValue: $0)] } ?? nodes.values.first { $0.name == text }
    guard let node = found else {
      if let number = UInt64(text), removedNodes.contains(NodeID(rawValue: number)) {
        throw CommandFailure(description: "Node \(number) has already been removed.")
      }
      let all = nodes.values.filter { $0.role == .storage }.sorted { $0.id < $1.id }
      throw CommandFailure(
        description: "There is no storage node \(text). Storage nodes: "
          + all.map { "\($0.name) (\($0.id))" }.joined(separator: ", ") + ".")
    }
    guard node.role == .storage else {
      throw CommandFailure(
        description: "\(node.name) is a \(node.role) node, not a storage node."
          + (node.role == .meta ? " See kunlog meta member." : node.role == .compute ? " See kunlog compute." : ""))
    }
    return node
  }
}

extension ShardReplicas {
  /// Runs a command with a client that is up to date.
  static func run(_ options: ReplicaOptions, _ body: @LoopActor (MetadataClient) async throws -> Void) async throws {
    let client = try await options.cluster.connect(principal: "operator")
    defer { client.stop() }
    try await client.catchUp()
    try await body(client)
  }

  init(_ options: ReplicaOptions, _ client: MetadataClient, _ id: ShardID) throws {
    try self.init(client, id, tls: options.cluster.tls(), timeoutSeconds: options.timeout)
  }
}
