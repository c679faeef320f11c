import ArgumentParser
import CommandSupport
import EventLoop
import Metadata
import MetadataClient

/// `kunlog log restart`.
struct LogRestart: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "restart",
    abstract: "Begin a new permanent history, after all meta nodes have lost records of the old one.",
    discussion: """
      The remaining records stay. Heads that auditors have kept no longer match exports, so give them a new one. Needs \
      the admin role.
      """)

  @OptionGroup var cluster: ClusterOptions

  @Option(name: .long, help: "Why the history was lost. It is recorded for ever.")
  var reason: String

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    let value = "\(reason) (after record \(try await client.catchUp()))"
    let result = try await client.append([.setSetting(name: PermanentTree.restartSetting, value: value)])
    print("The permanent history begins with record \(result.index).")
  }
}
