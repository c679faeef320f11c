import ArgumentParser
import ClusterManager
import Deployment
import Metadata
import MetadataClient
import Monitoring

/// `kunlog manager`: monitors the nodes.
struct ManagerCommand: RoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "manager",
    abstract: "Run a cluster manager, which monitors the nodes, moves tables and replaces failed replicas.")

  @OptionGroup var node: NodeOptions

  @Option(name: .long, help: "Addresses of meta nodes: host:port,host:port,…")
  var metadata: String

  @Option(
    name: .long,
    help: """
      The data directory of a quickstart cluster. This option lets the manager start new storage nodes in that \
      cluster, to replace failed ones.
      """)
  var quickstart: String?

  func run(_ launch: NodeLaunch) async throws {
    let listen = try node.place.listening()
    var configuration = ManagerNodeConfiguration(
      nodeID: NodeID(rawValue: node.nodeID), clusterID: try node.cluster(), host: listen.host, port: listen.port,
      metadata: try MetadataEndpoint.list(metadata), tls: node.tls)
    configuration.starter = quickstart.map { QuickstartGrowth.starter($0) }
    try await NodeProcess.run(node, launch, role: "manager") { [configuration] fail in
      let manager = ManagerNode(configuration)
      manager.onFailure = fail
      return NodeRole(
        server: manager.server,
        start: { try await manager.start() }, stop: { await manager.stop() },
        monitoring: MonitoringSource(metrics: { manager.metrics }, unreadiness: { manager.unreadiness }))
    }
  }
}
