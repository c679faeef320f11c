import ArgumentParser
import CommandSupport
import Coordination
import Deployment
import EventLoop
import Metadata
import MetadataClient
import RPC
import StorageWire

/// `kunlog shard remove`.
struct ShardRemove: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "remove", abstract: "Permanently remove an empty shard.",
    discussion: """
      The shard must have no tables, moves or transactions; kunlog shard drain N empties it. The IDs of the removed \
      shard and its nodes are never reused. A quickstart cluster stops the shard's nodes and keeps their files in \
      DIR/removed. In other clusters, stop the nodes yourself. Your MySQL servers keep running, and keep their data.
      """)

  @OptionGroup var cluster: ClusterOptions

  @Flag(name: .long, help: "Skip the check for open transactions, because all of the shard's nodes are lost.")
  var lost = false

  @Flag(name: .long, help: "Remove the shard even if a backup's archive or a replication slot still needs its log.")
  var acceptLoss = false

  @Argument(help: "The shard: its number or its name.")
  var shard: String

  private static let leaderMilliseconds = 10_000

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    try await client.catchUp()
    let image = client.image
    if let number = UInt32(shard), image.removedShards.contains(ShardID(rawValue: number)) {
      // An earlier command was interrupted: finish it.
      return try await endProcesses(ShardID(rawValue: number), nodes: [])
    }
    let id = try image.requireShard(shard)
    if !lost, image.tabletCounts[id] == nil, image.shards[id]?.isLeftOut != true {
      try await checkTransactions(image, id)
    }
    if !id.hasRows(in: image), image.shards[id]?.mysql == nil { try await checkReaders(of: id, client) }
    let nodes = (image.shards[id]?.replicas ?? []).compactMap { image.nodes[$0]?.name }
    do throws(MetadataError) {
      _ = try await client.append([.shard(.remove(id))])
    } catch { throw CommandFailure(description: "Cannot remove shard \(id): \(error.forOperators)") }
    print("shard \(id) is removed")
    let own = try cluster.data.flatMap { try ClusterDirectory(path: $0).loadLayout() }?.ownMySQLShards ?? []
    if let servers = image.shards[id]?.mysql?.sortedServers, !servers.isEmpty, !own.contains(id.rawValue) {
      print("Its MySQL servers stay as they are: \(servers.map(\.server.description).joined(separator: ", "))")
    }
    try await endProcesses(id, nodes: nodes)
  }

  /// Archives and slots must have read the shard's log up to when it became empty.
  @LoopActor
  private func checkReaders(of id: ShardID, _ client: MetadataClient) async throws {
    var losses: [String] = []
    let archives = await RunningArchive.all(client.image, tls: try cluster.tls())
    // The newest one also counts if the shard was added after its last step.
    for archive in archives where archive.shards.contains(id) || archive.backup == archives.last?.backup {
      guard try await holds(since: archive.metadataIndex, client, id.hasRows) else { continue }
      losses.append(
        "With \(archive.name), moments between its last archiving and the emptying of the shard cannot be restored.")
    }
    for slot in client.image.streams.sortedSlots where slot.invalidation == nil {
      guard let index = slot.position?.timestamp.metadataIndex,
        try await holds(since: index, client, { $0.tabletCounts[id] != nil })
      else { continue }
      losses.append(
        "Replication slot \(slot.name) loses changes that its subscriber has not confirmed, and stops working.")
    }
    guard losses.isEmpty || acceptLoss || lost else {
      throw CommandFailure(
        description: "Shard \(id) was not removed, because its log is still needed. Without it:\n"
          + losses.map { "  \($0)\n" }.joined()
          + "First run 'kunlog backup archive' and let subscribers catch up, or pass --accept-loss.")
    }
    for loss in losses { StandardStream.error.write("warning: \(loss)\n") }
  }

  /// Whether the condition was true at the index or at any time since. True if the log's history does not tell.
  @LoopActor
  private func holds(since index: UInt64, _ client: MetadataClient, _ condition: (Image) -> Bool) async throws -> Bool {
    guard index < client.image.index else { return false }
    guard var image = try? await client.image(at: .index(index)), !condition(image) else { return true }
    var isFound = false
    try await LogHistory.readLogged(client, tls: try cluster.tls(), from: image.index + 1) { record in
      let hasGap = record.previousIndex != image.index
      image.applyWithoutTree(record)
      isFound = hasGap || condition(image)
      return !isFound
    }
    return isFound
  }

  /// Checks for prepared but undecided transactions, which the log does not know.
  @LoopActor
  private func checkTransactions(_ image: Image, _ id: ShardID) async throws {
    guard let clusterID = image.clusterID else { throw CommandFailure(description: "There is no cluster yet.") }
    let tls = try cluster.tls()
    var channels: [NodeID: RPCChannel] = [:]
    defer { for channel in channels.values { channel.close() } }
    var answer: ShardTransactions?
    // A new election may take a moment.
    let deadline = Loop.now + UInt64(Self.leaderMilliseconds) * 1_000_000
    while answer == nil, Loop.now < deadline {
      answer = await ShardTransactions.ask(
        id, of: clusterID, replicas: image.shards[id]?.replicas ?? [], timeoutMilliseconds: 2_000
      ) { id in
        guard let node = image.nodes[id] else { return nil }
        let channel = channels[id] ?? RPCChannel(host: node.host, port: node.port, tls: tls)
        channels[id] = channel
        return channel
      }
      if answer == nil { try await loopSleep(milliseconds: 200) }
    }
    guard let answer else {
      throw CommandFailure(
        description: "Shard \(id) was not removed: its leader does not answer, so its transactions are unknown. "
          + "Start its nodes, or use --lost if they are lost.")
    }
    guard answer.prepared.isEmpty else {
      throw CommandFailure(
        description: "Shard \(id) was not removed: \(answer.prepared.count) transactions are prepared there. "
          + "Wait until they are finished (kunlog txn list).")
    }
  }

  @LoopActor
  private func endProcesses(_ id: ShardID, nodes: [String]) async throws {
    guard let data = cluster.data, let layout = try ClusterDirectory(path: data).loadLayout() else {
      if !nodes.isEmpty { print("End its storage nodes: \(nodes.joined(separator: ", ")). Nothing needs their files.") }
      return
    }
    let processes = layout.supervised.filter { $0.shard == id.rawValue }
    let end = try await QuickstartGrowth.end(processes, in: ClusterDirectory(path: data), what: "The shard")
    if let end { print(end) }
  }
}
