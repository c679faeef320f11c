import ArgumentParser
import CommandSupport
import Deployment
import EventLoop
import Metadata
import MetadataClient
import RPC

/// `kunlog compute`: runs a compute node, or adds and removes nodes.
struct ComputeCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "compute", abstract: "Run, add or remove a compute node.",
    subcommands: [ComputeRun.self, ComputeAdd.self, ComputeRemove.self], defaultSubcommand: ComputeRun.self)
}

/// `kunlog compute add`.
struct ComputeAdd: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "add", abstract: "Add a compute node to a running cluster that kunlog quickstart started.",
    discussion: """
      The node is started for you and kept running. In other clusters, start the node yourself (kunlog compute run …): \
      it stores no data, and registers itself.
      """)

  @OptionGroup var cluster: ClusterOptions

  private static let patienceMilliseconds = 30_000

  func validate() throws {
    guard cluster.data != nil else {
      throw ValidationError(
        "Only a quick start (--data DIR) can start a compute node. Otherwise start it yourself: kunlog compute run …")
    }
  }

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    try await client.catchUp()
    let growth = try QuickstartGrowth(cluster.data!)
    let process = try await growth.addCompute(client.image)
    let port = process.postgresPort ?? 0
    let id = NodeID(rawValue: process.nodeID)
    let deadline = Loop.now + UInt64(Self.patienceMilliseconds) * 1_000_000
    while true {
      if client.image.nodes[id] != nil, await QuickstartGrowth.accepts(host: process.host, port: port) { break }
      guard Loop.now < deadline else {
        throw CommandFailure(
          description: "\(process.name) did not accept clients within \(Self.patienceMilliseconds / 1000) s: see "
            + "\(growth.directory.logFile(process.name)). To remove it again: kunlog compute remove \(process.name)")
      }
      try await loopSleep(milliseconds: 20)
    }
    try growth.directory.noteBegun(process.name)
    print("\(process.name) takes clients at \(process.host):\(port)")
  }
}

/// `kunlog compute remove`.
struct ComputeRemove: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "remove", abstract: "Drain a compute node's sessions, and permanently remove the node.",
    discussion: """
      The node stops accepting connections, and exits when its sessions have ended. Sessions that outlast --grace \
      are terminated with SQLSTATE 57P01. You can also remove a node that is down.
      """)

  @OptionGroup var cluster: ClusterOptions

  @Option(name: .long, help: "How many seconds to wait for the node's sessions to end.")
  var grace: UInt32 = 30

  @Argument(help: "The compute node: its number or its name.")
  var node: String

  /// Additional time for it to end after the grace period.
  private static let patienceMilliseconds = 15_000

  func validate() throws {
    guard grace <= 86_400 else { throw ValidationError("--grace must be at most 86400 seconds.") }
  }

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    try await client.catchUp()
    if let number = UInt64(node), client.image.removedNodes.contains(NodeID(rawValue: number)) {
      // An earlier command was interrupted: finish it.
      guard try await QuickstartGrowth.endProcess(of: NodeID(rawValue: number), data: cluster.data) else {
        throw CommandFailure(description: "Node \(number) has already been removed.")
      }
      return
    }
    let found = try client.image.requireComputeNode(node)
    do throws(MetadataError) {
      _ = try await client.append([.node(.drain(found.id, graceSeconds: grace))])
    } catch { throw CommandFailure(description: "Cannot remove \(found.name): \(error.forOperators)") }
    try await awaitEnd(found)
    do throws(MetadataError) {
      _ = try await client.append([.removeNode(found.id)])
    } catch { throw CommandFailure(description: "Cannot remove \(found.name): \(error.forOperators)") }
    print("\(found.name) is removed")
    _ = try await QuickstartGrowth.endProcess(of: found.id, data: cluster.data)
  }

  /// Waits until the node no longer answers: it has ended, or was already dead.
  @LoopActor
  private func awaitEnd(_ node: NodeDefinition) async throws {
    let channel = RPCChannel(host: node.host, port: node.port, tls: try cluster.tls())
    defer { channel.close() }
    let deadline = Loop.now + (UInt64(grace) * 1000 + UInt64(Self.patienceMilliseconds)) * 1_000_000
    var silent = 0
    while silent < 3 {
      guard Loop.now < deadline else {
        throw CommandFailure(
          description:
            "\(node.name) no longer accepts clients, but has not ended. End its process and repeat the command.")
      }
      silent = (try? await RPCHealth.isServing(channel, timeoutMilliseconds: 1000)) == nil ? silent + 1 : 0
      try await loopSleep(milliseconds: 100)
    }
  }
}

extension Image {
  /// Finds a compute node by id or name.
  func requireComputeNode(_ text: String) throws -> NodeDefinition {
    let found = UInt64(text).flatMap { nodes[NodeID(rawValue: $0)] } ?? nodes.values.first { $0.name == text }
    guard let node = found, node.role == .compute else {
      let all = nodes.values.filter { $0.role == .compute }.sorted { $0.id < $1.id }
      throw CommandFailure(
        description: (found.map { "\($0.name) is a \($0.role) node. " } ?? "There is no compute node \(text). ")
          + "Compute nodes: " + all.map { "\($0.name) (\($0.id))" }.joined(separator: ", ") + ".")
    }
    return node
  }
}
