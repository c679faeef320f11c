import EventLoop
import Metadata
import RPC

/// Connections to nodes, made when they are first needed.
@LoopActor
package final class NodeChannels {
  private let tls: TLSConfiguration?
  private let options: RPCOptions
  private var channels: [NodeID: RPCChannel] = [:]

  package init(tls: TLSConfiguration?, options: RPCOptions = RPCOptions()) { (self.tls, self.options) = (tls, options) }

  package subscript(node: NodeDefinition) -> RPCChannel {
    if let known = channels[node.id], known.host == node.host, known.port == node.port { return known }
    var options = options
    options.maximumBackoffMilliseconds = 300
    if node.loop > 0 { options.addressee = UInt8(clamping: node.loop) }
    let channel = RPCChannel(host: node.host, port: node.port, tls: tls, options: options)
    channels.updateValue(channel, forKey: node.id)?.close()
    return channel
  }

  /// The node has started again: the next call connects at once.
  package func forget(_ node: NodeID) { channels.removeValue(forKey: node)?.close() }

  /// Asks the nodes side by side. Those that do not answer are left out.
  package func ask<Request, Response>(
    _ nodes: some Sequence<NodeDefinition>, _ method: RPCMethod<Request, Response>, _ request: Request,
    timeoutMilliseconds: Int = 2000
  ) async -> [(node: NodeDefinition, answer: Response)] {
    let calls = nodes.sorted { $0.id < $1.id }.map { node in
      (
        node,
        Task { @LoopActor in try? await self[node].unary(method, request, timeoutMilliseconds: timeoutMilliseconds) }
      )
    }
    var answers: [(node: NodeDefinition, answer: Response)] = []
    for (node, call) in calls { if let answer = await call.value { answers.append((node, answer)) } }
    return answers
  }

  package func close() {
    for channel in channels.values { channel.close() }
    channels = [:]
  }
}
