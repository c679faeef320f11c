import OperationsWire
import ProtocolOperations
import Coordination
import ComputeNode
import EventLoop
import Metadata
import MetadataClient
import RPC
import StorageNode

/// Queries the status of every node in the image. Keeps its connections for repeated queries.
@LoopActor
package final class ClusterProbe {
  package let client: MetadataClient
  package let channels: NodeChannels

  package init(client: MetadataClient, tls: TLSConfiguration) {
    self.client = client
    channels = NodeChannels(tls: tls)
  }

  package func close() {
    channels.close()
  }

  /// Whether the log has an acting manager, and it answers.
  package func hasActiveManager() async -> Bool {
    guard let manager = client.image.manager.nodeID.flatMap({ client.image.nodes[$0] }) else { return false }
    return (try? await RPCHealth.isServing(channels[manager], timeoutMilliseconds: 3000)) == true
  }

  /// - Parameter only: restricts the report's nodes and shards to this shard. Its outages and warnings then mean nothing.
  package func report(timeoutMilliseconds: Int = 3000, of only: ShardID? = nil) async -> ClusterReport {
    let image = client.image
    let definitions = image.nodes.values.filter { node in
      only.map { image.shards[$0]?.replicas.contains(node.id) == true } ?? true
    }.sorted { $0.id < $1.id }
    let probes = definitions.map { definition in
      Task { @LoopActor in await self.ask(definition, in: image, timeoutMilliseconds) }
    }
    var nodes: [ClusterReport.Node] = []
    for probe in probes { nodes.append(await probe.value) }
    func leader(_ role: String, _ shard: UInt32?) -> String? {
      // If two nodes claim to lead, the one with the later term does.
      nodes.filter { $0.role == role && $0.shard == shard && $0.groupRole == "leader" }
        .max { ($0.term ?? 0) < ($1.term ?? 0) }?.name
    }
    let shards = image.shards.values.filter { $0.id == only ?? $0.id }.sorted { $0.id < $1.id }.map {
      ClusterReport.Shard($0, leader: leader("storage", $0.id.rawValue), image)
    }
    let slots = image.streams.sortedSlots.map { slot in
      let lags = nodes.filter { $0.groupRole == "leader" }.compactMap { $0.slotLagBytes[slot.name] }
      return ClusterReport.Slot(name: slot.name, state: slot.text, lagBytes: lags.reduce(0, +))
    }
    return ClusterReport(
      clusterID: image.clusterID?.hexadecimal ?? "", metadataIndex: image.index, metadataLeader: leader("meta", nil),
      nodes: nodes, shards: shards, slots: slots.isEmpty ? nil : slots,
      isBackgroundPaused: BackgroundWork.isPaused(in: image) ? true : nil
    ).judged()
  }

  private static func fullsyncOutage(of shard: ShardDefinition, awaiting nodes: [NodeID], _ image: Image) -> String {
    let names = nodes.map { image.nodes[$0]?.name ?? "node \($0)" }.joined(separator: ", ")
    return
      "Shard \(shard.id) confirms no commits: its fullsync level is \(shard.fullsync.level), and it waits for \(names). "
      + "Bring that back, replace it (kunlog storage rebuild), or lower the level: kunlog shard set \(shard.id) "
      + "--fullsync-consistency-level \(max(0, shard.replicas.count - 1 - nodes.count))"
  }

  private func ask(_ definition: NodeDefinition, in image: Image, _ timeout: Int) async -> ClusterReport.Node {
    let shard = image.shards.values.first { $0.replicas.contains(definition.id) }
    var node = ClusterReport.Node(
      id: definition.id.rawValue, name: definition.name, role: "\(definition.role)",
      address: "\(definition.host):\(definition.port)",
      postgresAddress: definition.postgresPort.map { "\(definition.host):\($0)" }, shard: shard?.id.rawValue,
      state: "down", failure: definition.failure, drainSeconds: definition.drainSeconds,
      mysql: shard?.mysql?.servers[definition.id].map { .init($0, state: "unknown") })
    let channel = channels[definition]
    do {
      switch definition.role {
      case .meta:
        let status = try await MetadataStatus.ask(channel, timeoutMilliseconds: timeout)
        node.groupRole = status.role
        node.term = status.term
        node.commitIndex = status.commitIndex
        node.appliedIndex = status.appliedIndex
        node.lastIndex = status.lastIndex
        node.metadataIndex = status.recordIndex
        if status.isDiskFull { node.warnings.append("The disk of \(node.name) is full.") }
        node.state = "up"
      case .storage:
        let status = try await StorageStatus.ask(channel, timeoutMilliseconds: timeout)
        node.groupRole = status.role
        node.term = status.term
        if let server = status.mysql { node.mysql?.update(with: server) }
        // Only the wrapper that serves reads the shard's log.
        if status.mysql == nil || status.role == "leader" {
          (node.commitIndex, node.appliedIndex, node.lastIndex) = (
            status.commitIndex, status.appliedIndex, status.lastIndex
          )
          node.metadataIndex = status.metadataIndex
        }
        node.tablets = status.tablets
        (node.sizeBytes, node.slotLagBytes) = (status.sizeBytes, status.slotLagBytes)
        node.setAside = status.setAside.map { id in
          image.tablets[id].flatMap { image.tables[$0.tableID] }.map(image.commandArgument) ?? "tablet \(id)"
        }
        if let first = status.wantedTablets.first {
          node.warnings.append(
            "\(node.name) has to fetch \(status.wantedTablets.count) of its \(status.tablets) tablets from other replicas, "
              + "next that of \(image.tableName(of: first) ?? "a dropped table"). Its log says why, and how it goes.")
        }
        if let shard, !status.awaitedNodes.isEmpty {
          node.outages.append(Self.fullsyncOutage(of: shard, awaiting: status.awaitedNodes, image))
        }
        if let space = status.space, space.isLow {
          node.warnings.append("The disk of \(node.name) is nearly full: \(ByteText.size(space.freeBytes)) are free.")
        }
        node.state = "up"
      case .compute where try await !RPCHealth.isServing(channel, timeoutMilliseconds: timeout):
        let hasStarted = try? await RPCHealth.isServing(
          channel, service: ComputeNode.startedService, timeoutMilliseconds: timeout)
        node.state = hasStarted == true ? "stuck" : "starting"
      case .compute: node.state = "up"
      case .manager:
        node.state = try await RPCHealth.isServing(channel, timeoutMilliseconds: timeout) ? "up" : "starting"
      }
    } catch {
      return node
    }
    let asked = Loop.wallClockMicroseconds()
    if let described = try? await channel.unary(OperationMethods.describe, .init(), timeoutMilliseconds: timeout) {
      node.version = described.version
      node.zone = described.zone.isEmpty ? nil : described.zone
      if let problem = ClockCheck.problem(of: node.name, described.timeMicroseconds, asked: asked) {
        node.warnings.append(problem)
      }
    }
    return node
  }
}
