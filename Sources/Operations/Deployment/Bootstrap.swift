import ArgumentParser
import EventLoop
import Metadata
import MetadataClient

/// Records the cluster's components in the metadata log. Every command is idempotent, so that the next start completes
/// an interrupted one.
@LoopActor
package struct Bootstrap {
  var layout: ClusterLayout
  var client: MetadataClient
  /// The first role, and the verifier of its password.
  package var role: String
  var roleVerifier: String

  package static let role = "abc"
  package nonisolated static let password = "abc"
  /// The setting with which a new cluster begins.
  static let rebalancing = Command.setSetting(
    name: RebalanceSettings.automaticName, value: RebalanceSettings.Mode.needed.rawValue)

  package init(layout: ClusterLayout, client: MetadataClient, role: String, roleVerifier: String) {
    self.layout = layout
    self.client = client
    self.role = role
    self.roleVerifier = roleVerifier
  }

  package func run() async throws {
    guard let clusterID = layout.clusterIdentity else { return }
    let draft = ClusterDraft(
      id: clusterID, name: layout.name ?? "quickstart", roleName: role, roleVerifier: roleVerifier)
    try await append([.createCluster(draft)])
    // A cluster without shards is new. One of an earlier version goes on as it did.
    if client.image.shards.isEmpty, client.image.settings[RebalanceSettings.automaticName] == nil,
      client.image.featureLevel >= FeatureLevel.pieces
    {
      try await append([Self.rebalancing])
    }
    // Nodes removed since (kunlog meta member remove, storage remove) are not registered again. A meta node that
    // joins is registered by its leader.
    let removed = client.image.removedNodes
    try await append(
      layout.processes.filter { $0.role != "meta" || $0.joins != true }.map(\.definition).filter {
        !removed.contains($0.id) && client.image.nodes[$0.id] == nil
      }.map { .registerNode($0) })
    // An existing shard keeps the replicas in the log.
    let shards = Set(layout.processes.compactMap(\.shard)).filter { shard in
      let id = ShardID(rawValue: shard)
      return client.image.shards[id] == nil && !client.image.removedShards.contains(id)
    }.sorted()
    guard !shards.isEmpty else { return }
    try await append(
      shards.flatMap { shard in
        let (id, replicas) = (
          ShardID(rawValue: shard), layout.processes.filter { $0.shard == shard && $0.joins != true }
        )
        let servers = replicas.reduce(into: [NodeID: MySQLServerURL]()) { $0[$1.id] = $1.mysqlServer }
        return MySQLShardSetup.creation(ShardDraft(id: id, replicas: replicas.map(\.id)), id: id, servers: servers)
      })
  }

  private func append(_ commands: [Command]) async throws {
    guard !commands.isEmpty else { return }
    _ = try await client.append(commands, principal: client.configuration.principal, timeoutMilliseconds: 30_000)
  }
}

extension ProcessLayout {
  /// The process's identity for its certificate.
  func identity() throws -> AccessIdentity {
    guard let role = AccessRole(rawValue: role),
      let identity = AccessIdentity(name: name, role: role, nodeID: NodeID(rawValue: nodeID))
    else {
      throw ValidationError("cluster.json names a \(role) node '\(name)' with number \(nodeID), which cannot be.")
    }
    return identity
  }

  /// The node's definition for the metadata log.
  package var definition: NodeDefinition {
    let role: NodeDefinition.Role =
      switch self.role {
      case "meta": .meta
      case "storage": .storage
      case "compute": .compute
      default: .manager
      }
    return NodeDefinition(
      id: NodeID(rawValue: nodeID), role: role, name: name, host: host, port: port, postgresPort: postgresPort)
  }
}
