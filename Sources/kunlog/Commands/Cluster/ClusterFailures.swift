import ArgumentParser
import ClusterManager
import Coordination
import EventLoop
import Metadata
import MetadataClient

/// `kunlog cluster failures`: how the manager handles nodes that do not answer.
struct ClusterFailures: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "failures", abstract: "Show failed nodes, and configure how the cluster manager handles failures.",
    discussion: """
      The cluster manager marks a node as failed when it stops answering, and clears the mark when it answers \
      again. With --replace-after, the manager replaces a failed storage node with a spare node of the same shard \
      (kunlog storage add --spare, or a node started with --join). A cluster started by kunlog quickstart needs no \
      spare node, because it starts a new node itself.
      """)

  @OptionGroup var cluster: ClusterOptions

  @Option(name: .long, help: "Mark a node as failed after this many seconds without an answer.")
  var markAfter: UInt64?

  @Option(name: .long, help: "Replace a storage node that has not answered for this many seconds; off: never.")
  var replaceAfter: SecondsOrOff?

  @Option(
    name: .long,
    help: """
      Minimum seconds between automatic checks that a shard's replicas hold the same data (initially 600); off: never.
      """)
  var verifyEvery: SecondsOrOff?

  func validate() throws {
    guard (1...86_400).contains(markAfter ?? 1) else {
      throw ValidationError("--mark-after must be between 1 and 86400 seconds.")
    }
  }

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    try await client.catchUp()
    var commands: [Command] = []
    if let markAfter { commands.append(.setSetting(name: FailurePolicy.Settings.markName, value: "\(markAfter)")) }
    if let replaceAfter {
      commands.append(
        .setSetting(name: FailurePolicy.Settings.replaceName, value: replaceAfter.seconds.map(String.init)))
    }
    if let verifyEvery {
      commands.append(.setSetting(name: BackgroundVerification.settingName, value: "\(verifyEvery.seconds ?? 0)"))
    }
    if !commands.isEmpty { _ = try await client.append(commands) }
    let settings = FailurePolicy.Settings(client.image)
    print(
      "nodes are marked after \(settings.markSeconds) s; storage nodes are "
        + (settings.replaceSeconds.map { "replaced after \($0) s" } ?? "not replaced by themselves"))
    let seconds = BackgroundVerification.seconds(client.image)
    if client.image.settings[BackgroundVerification.settingName] != nil {
      print(seconds > 0 ? "replicas are compared every \(seconds) s" : "replicas are not compared by themselves")
    }
    let failed = client.image.nodes.values.filter { $0.failure != nil }.sorted { $0.id < $1.id }
    for node in failed { print("\(node.name) (\(node.id)) has failed: \(node.failure ?? "")") }
    if failed.isEmpty { print("no node is marked as failed") }
  }
}

/// Seconds after which something is done, or never.
enum SecondsOrOff: ExpressibleByArgument, Equatable {
  case after(UInt64)
  case off

  init?(argument: String) {
    if argument == "off" {
      self = .off
    } else if let seconds = UInt64(argument), (1...31_536_000).contains(seconds) {
      self = .after(seconds)
    } else {
      return nil
    }
  }

  /// nil: never.
  var seconds: UInt64? { if case .after(let seconds) = self { seconds } else { nil } }
}
