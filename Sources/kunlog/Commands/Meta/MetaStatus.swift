import ArgumentParser
import EventLoop
import Metadata
import MetadataClient

/// `kunlog meta status`: each meta node's own status report.
struct MetaStatus: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "status", abstract: "Show each meta node's role, log, disk, snapshot and subscribers.",
    discussion: """
      The command asks each node directly, so it works without a leader. Unreachable nodes are listed with the \
      error. The exit status is 1 if no node answers.
      """)

  @OptionGroup var cluster: ClusterOptions

  @Option(name: .long, help: "How many milliseconds a node has to answer.")
  var timeoutMs = 2000

  @Flag(name: .long, help: "One JSON document on standard output.")
  var json = false

  func validate() throws {
    guard (1...600_000).contains(timeoutMs) else { throw ValidationError("--timeout-ms must be between 1 and 600000.") }
  }

  @LoopActor
  func run() async throws {
    let client = ReplicationGroupClient(endpoints: try cluster.metaEndpoints(), tls: try cluster.tls())
    defer { client.close() }
    let report = MetaStatusReport(await client.groupStatus(timeoutMilliseconds: timeoutMs))
    print(json ? report.json : report.table)
    if !report.nodes.contains(where: { $0.role != nil }) { throw ExitCode(1) }
  }
}
