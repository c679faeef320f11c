import ArgumentParser
import CommandSupport
import EventLoop
import Metadata
import MetadataClient

/// `kunlog access exposed`.
struct AccessExposed: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "exposed", abstract: "List the SQL roles whose password hashes the log's readers can see.",
    discussion: """
      Records from before feature level 30 hold password hashes, and the log cannot be altered. Give each listed role a new \
      password after kunlog cluster upgrade.
      """)

  @OptionGroup var cluster: ClusterOptions

  @Flag(name: .long, help: "One JSON document on standard output.")
  var json = false

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    try await client.catchUp()
    let names = client.image.roles.values.filter { $0.verifier.map(SealedText.isExposed) ?? false }.map(\.name).sorted()
    guard !json else { return print(JSONOutput.text(["roles": names])) }
    print(names.isEmpty ? "No current password is exposed." : names.joined(separator: "\n"))
  }
}
