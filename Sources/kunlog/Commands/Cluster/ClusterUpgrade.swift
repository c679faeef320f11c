import ArgumentParser
import CommandSupport
import EventLoop
import Metadata
import MetadataClient
import RPC
import StorageNode

/// `kunlog cluster upgrade`: enables new features after all processes run a newer program.
struct ClusterUpgrade: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "upgrade",
    abstract: "Enable this version's new features, or restart the nodes with a new program (--binary).",
    discussion: """
      Enable the features only when every node runs this version, because an older node exits when it reads a kind of \
      metadata change that it does not know. You cannot downgrade afterwards. The command checks the versions of meta \
      and storage nodes first. Check compute nodes and cluster managers yourself.
      """)

  @OptionGroup var cluster: ClusterOptions

  @Flag(
    name: .long,
    help: """
      Upgrade even if some nodes are older or do not answer; older nodes then exit. With --binary: also restart the \
      nodes that already run the new program's version.
      """
  )
  var force = false

  @Option(
    name: .long,
    help: """
      Restart all nodes, one at a time, with the kunlog program at this path. New features are not enabled yet. Except \
      in a quickstart cluster, first install the program on every machine.
      """,
    completion: .file())
  var binary: String?

  @Option(name: .long, help: "With --binary: give up when a node has taken this many seconds.")
  var timeout: UInt16 = 600

  @Flag(
    name: .long,
    help: """
      Do not disconnect clients: new compute nodes take over the SQL ports, while the old nodes keep serving their \
      open sessions. Needs --binary, and works only in a quickstart cluster.
      """)
  var keepSessions = false

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    if let binary { return try await roll(to: binary, client) }
    let level = FeatureLevel.current
    if client.image.featureLevel < level, !force {
      let older = await olderNodes(client, than: level)
      guard older.isEmpty else {
        throw CommandFailure(
          description: "The cluster stays at feature level \(client.image.featureLevel): "
            + older.joined(separator: "; ") + ". Upgrade or remove them first, or use --force.")
      }
    }
    let result = try await client.append([.raiseFeatureLevel(FeatureLevel.current)])
    let reached = client.image.featureLevel
    print("the cluster is at feature level \(reached)" + (result.events.isEmpty ? " already" : ""))
  }

  /// Nodes that would stop, or do not report that they would not.
  @LoopActor
  private func olderNodes(_ client: MetadataClient, than level: UInt32) async -> [String] {
    guard let tls = try? cluster.tls() else { return [] }
    var older = client.image.nodes.values.filter { $0.drainSeconds != nil }.map {
      "\($0.name) (node \($0.id)) has not left yet"
    }.sorted()
    for node in client.image.nodes.values.sorted(by: { $0.id < $1.id })
    where node.role == .meta || node.role == .storage {
      let channel = RPCChannel(host: node.host, port: node.port, tls: tls)
      defer { channel.close() }
      do throws(RPCError) {
        let known: UInt32?
        if node.role == .meta {
          let level = try await MetadataStatus.ask(channel, timeoutMilliseconds: 2_000).supportedFeatureLevel
          known = level == 0 ? nil : level
        } else {
          known = try await StorageStatus.ask(channel, timeoutMilliseconds: 2_000).featureLevel
        }
        if (known ?? 0) < level {
          older.append(
            "\(node.name) (node \(node.id)) "
              + (known.map { "understands level \($0) only" } ?? "is of an older version"))
        }
      } catch {
        older.append("\(node.name) (node \(node.id)) does not answer")
      }
    }
    return older
  }
}
