import ArgumentParser
import BinaryCoding
import CommandSupport
import EventLoop
import Metadata
import MetadataClient
import SQLTypes

/// `kunlog log head`: the value that an auditor records.
struct LogHeadCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "head",
    abstract: """
      Print the metadata log's head: a signed hash of all records so far, which an auditor can save to detect tampering.
      """,
    discussion: """
      Later, 'kunlog log prove' can prove that a record was in the log when this hash was saved, or that the log has \
      only been appended to since then. examples/verify-proof.py checks such a proof without Kunlog.
      """)

  @OptionGroup var cluster: ClusterOptions

  @Option(name: .long, help: "Print the hash that the log had when it contained this many records.")
  var count: UInt64?

  @Flag(name: .long, help: "One JSON document on standard output.")
  var json = false

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    let signed = try await client.signedHead(count: count)
    let key = signed.checkpoint.isEmpty ? "" : "signed by   \(Base64.encode(signed.publicKey))\n"
    StandardStream.output.write(json ? HeadFile(signed).json + "\n" : Self.text(signed.head) + key)
  }

  static func text(_ head: LogHead) -> String {
    """
    cluster     \(ByteaText.hexadecimal(head.clusterID.rawValue))
    records     \(head.count), from record \(head.firstIndex) on
    last record \(head.recordIndex)
    chain hash  \(head.chainHash)
    root        \(head.root)

    """
  }
}
