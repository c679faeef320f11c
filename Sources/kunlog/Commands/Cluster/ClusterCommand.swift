import ArgumentParser
import EventLoop
import FoundationEssentials
import MetadataClient
import Reports

/// `kunlog cluster`: the cluster as a whole.
struct ClusterCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "cluster", abstract: "Create, change and inspect the cluster.",
    subcommands: [
      ClusterCreate.self, ClusterJoin.self, ClusterApply.self, ClusterStatus.self, ClusterFailures.self,
      ClusterRetention.self, ClusterResume.self, ClusterUpgrade.self,
    ])
}

/// `kunlog cluster status`.
struct ClusterStatus: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "status", abstract: "Show nodes, roles, leaders and log positions, as each node reports them.",
    discussion: """
      Exit status: 0 if the cluster is healthy, 2 if it is degraded, 3 if part of the cluster is unavailable, 64 if no \
      meta node answers. With --json, the exit status is 0 instead of 2 or 3; check the keys 'warnings' and 'outages' \
      in the output.
      """
  )

  @OptionGroup var cluster: ClusterOptions

  @OptionGroup var moment: MomentOptions

  @Flag(name: .long, help: "One JSON document on standard output.")
  var json = false

  @LoopActor
  func run() async throws {
    let tls = try cluster.tls()
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    if moment.at != nil {
      let report = ClusterReport(past: try await moment.image(client, cluster))
      print(json ? report.json : report.table)
      return
    }
    let probe = ClusterProbe(client: client, tls: tls)
    let report = await probe.report()
    print(json ? report.json : report.table)
    probe.close()
    if !json, !(report.outages + report.warnings).isEmpty { throw ExitCode(report.outages.isEmpty ? 2 : 3) }
  }
}
