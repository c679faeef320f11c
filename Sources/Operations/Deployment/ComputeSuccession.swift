import CommandSupport
import ComputeNode
import EventLoop
import Metadata
import MetadataClient
import RPC

/// Replaces compute nodes of a quick start without ending a session. A successor takes over the ports for clients; the old
/// node serves the sessions that it has, and is removed when their clients have closed them. Each step can be repeated.
@LoopActor
package struct ComputeSuccession {
  private static let graceSeconds: UInt32 = 86_400

  var client: MetadataClient
  var rolling: RollingRestart

  package init(client: MetadataClient, rolling: RollingRestart) {
    self.client = client
    self.rolling = rolling
  }

  package func replace(_ old: ProcessLayout) async throws {
    let new = try await QuickstartGrowth(rolling.directory.path).addSuccessor(of: old, client.image)
    StandardStream.output.write("\(new.name) takes the place of \(old.name)\n")
    let channel = RPCChannel(host: new.host, port: new.port, tls: rolling.directory.tls("operator"))
    defer { channel.close() }
    func awaitServing(_ service: String) async throws {
      try await rolling.wait {
        let isServing = try? await RPCHealth.isServing(channel, service: service, timeoutMilliseconds: 1000)
        return isServing == true ? [] : ["\(new.name) is not ready: see \(rolling.directory.logFile(new.name))."]
      }
    }
    // The old node gives up its ports only when the successor waits for them.
    try await awaitServing(ComputeNode.startedService)
    _ = try await client.append([.node(.drain(old.id, graceSeconds: Self.graceSeconds))])
    try await awaitServing("")
    try rolling.directory.noteBegun(new.name)
  }

  /// Removes the nodes that are leaving, each once it has ended.
  package func awaitDepartures() async throws {
    try await rolling.wait {
      var staying: [String] = []
      for old in try rolling.directory.requireLayout().processes(role: "compute") {
        let isRemoved = client.image.removedNodes.contains(old.id)
        guard isRemoved || client.image.nodes[old.id]?.drainSeconds != nil else { continue }
        guard rolling.directory.runningProcess(old.name) == nil else {
          staying.append(
            "\(old.name) still has sessions. Let their clients connect again, or end them: kunlog compute remove \(old.name) --grace 0"
          )
          continue
        }
        if !isRemoved { _ = try await client.append([.removeNode(old.id)]) }
        try await QuickstartGrowth.end([old], in: rolling.directory, what: "The node")
      }
      return staying
    }
  }
}
