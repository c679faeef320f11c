import CommandSupport
import Deployment
import EventLoop
import Metadata
import OperationsWire
import ProtocolOperations

/// The nodes of the cluster in the form of Prometheus' HTTP service discovery.
@LoopActor
final class MonitoringTargets {
  private struct Group: Encodable {
    var targets: [String]
    var labels: [String: String]
  }

  private let channels: NodeChannels
  /// What each node has said last.
  private var addresses: [NodeID: String] = [:]

  init(tls: TLSConfiguration) { channels = NodeChannels(tls: tls) }

  func json(_ image: Image) async -> String {
    for (node, answer) in await channels.ask(
      image.nodes.values, OperationMethods.describe, .init(), timeoutMilliseconds: 1000)
    {
      addresses[node.id] = answer.metricsAddress
    }
    return JSONOutput.text(
      image.nodes.values.sorted { $0.id < $1.id }.filter { addresses[$0.id] != "" }.map { node in
        var labels = ["node": node.name, "role": "\(node.role)", "instance": node.name]
        labels["shard"] = image.shard(of: node.id).map { "\($0.id)" }
        // A node that has never answered is listed with a port that has no metrics, so that it counts as down.
        return Group(targets: [addresses[node.id] ?? "\(node.host):\(node.port)"], labels: labels)
      })
  }
}
