import ArgumentParser
import BinaryCoding
import CommandSupport
import EventLoop
import Metadata
import MetadataClient

/// `kunlog log key`.
struct LogKey: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "key", abstract: "Print the public keys that sign the log's heads, the current one last.")

  @OptionGroup var cluster: ClusterOptions

  @Flag(name: .long, help: "Make a new key, which the current one endorses. Needs the admin role.")
  var rotate = false

  @Flag(name: .long, help: "One JSON document on standard output.")
  var json = false

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator", readsSecrets: rotate)
    defer { client.stop() }
    // The first signed head makes the first key.
    if !rotate { _ = try await client.signedHead() }
    try await client.catchUp()
    if rotate { _ = try await client.append(SigningKeys(client.image).rotation()) }
    let keys = SigningKeys(client.image).all.map { Base64.encode($0.publicKey) }
    guard !keys.isEmpty else {
      throw CommandFailure(
        description: "Signed heads need feature level \(FeatureLevel.audits): kunlog cluster upgrade")
    }
    print(json ? JSONOutput.text(["keys": keys]) : keys.joined(separator: "\n"))
  }
}
