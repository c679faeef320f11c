import EventLoop
import Metadata
import MetadataWire
import RPC

/// The meta nodes known to a client, a channel to each one used, and which to ask next.
@LoopActor
final class MetadataChannels {
  private let configured: [MetadataEndpoint]
  private let file: String?
  /// A storage node's loop must not wait for the disk, because it sends heartbeats. Commands write the file before they exit.
  private let fileWriter: WorkerThread?
  private let tls: TLSConfiguration?
  private var options = RPCOptions()
  private var channels: [MetadataEndpoint: RPCChannel] = [:]
  // Those in the image, then those configured.
  private var known: [MetadataEndpoint]
  // The number of them that belong to the group; the others are asked only if none of these answers.
  private var current: Int
  private let position: Int
  /// The last known leader.
  var leader: MetadataEndpoint?

  init(_ configuration: MetadataClient.Configuration) {
    let remembered = configuration.endpointsFile.map(EndpointFile.read) ?? []
    configured = remembered + configuration.endpoints.filter { !remembered.contains($0) }
    file = configuration.endpointsFile
    fileWriter = if case .replica? = configuration.summaryReader { WorkerThread(name: "meta-nodes") } else { nil }
    known = configured
    // The nodes in the file belonged to the group when it was written.
    current = remembered.isEmpty ? known.count : remembered.count
    tls = configuration.tls
    position = Int.random(in: 0..<current)
    // A lost machine refuses no connection. Commands must get to the next node before they give up.
    options.connectTimeoutMilliseconds = 1500
    if !configuration.readsOlderVerifiers { options.metadata[Disclosure.waiverName] = "1" }
  }

  func channel(_ endpoint: MetadataEndpoint) -> RPCChannel {
    if let channel = channels[endpoint] { return channel }
    let channel = RPCChannel(host: endpoint.host, port: endpoint.port, tls: tls, options: options)
    channels[endpoint] = channel
    return channel
  }

  /// The position of a log follower: it stays at a node while that works, and goes to the next one after a failure.
  struct Turn {
    fileprivate var position: Int
    fileprivate(set) var failures = 0

    mutating func ended(heardOf: Bool) {
      failures = heardOf ? 0 : failures + 1
      position += 1
    }
  }

  func firstTurn() -> Turn {
    // Random, so that consumers are spread over the meta nodes.
    Turn(position: Int.random(in: 0..<current))
  }

  func endpoint(at turn: Turn) -> MetadataEndpoint {
    known[turn.position % (turn.failures < current ? current : known.count)]
  }

  /// The delay before the next node is tried: minimal until all have failed.
  func backoffMilliseconds(_ turn: Turn) -> Int {
    guard turn.failures >= known.count else { return 10 }
    let most = min(500, 50 << min(turn.failures / known.count, 6))
    return Int.random(in: most / 2...most)
  }

  /// A node for requests that any node can answer.
  var anyone: MetadataEndpoint { known[position % current] }

  /// The node to send an append to: the leader if known, else one after the other.
  func nextToAsk(attempt: Int) -> MetadataEndpoint {
    leader ?? known[(position + attempt) % (attempt < current ? current : known.count)]
  }

  /// All other nodes, members of the group first.
  func others(than endpoint: MetadataEndpoint) -> [MetadataEndpoint] { known.filter { $0 != endpoint } }

  func close() { for channel in channels.values { channel.close() } }

  /// Updates the meta nodes from the image.
  func refresh(_ image: Image) {
    let named = image.nodes.values.filter { $0.role == .meta }.sorted { $0.id < $1.id }
      .map { MetadataEndpoint(host: $0.host, port: $0.port) }
    let all = named + configured.filter { !named.contains($0) }
    guard all != known || (!named.isEmpty && current != named.count) else { return }
    known = all
    current = named.isEmpty ? all.count : named.count
    if let file, !named.isEmpty {
      let write: @Sendable () -> Void = { EndpointFile.write(named, to: file) }
      if let fileWriter { fileWriter.post(write) } else { write() }
    }
    for (endpoint, channel) in channels where !all.contains(endpoint) && endpoint != leader {
      channel.close()
      channels[endpoint] = nil
    }
  }
}
