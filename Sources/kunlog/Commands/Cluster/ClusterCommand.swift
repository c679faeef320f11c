import ArgumentParser
import EventLoop
import FoundationEssentials
import MetadataClient

/// `kunlog cluster`: the cluster as a whole.
struct ClusterCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "cluster", abstract: "Create the cluster, change it, and look at it as a whole.",
    subcommands: [
      ClusterCreate.self, ClusterJoin.self, ClusterApply.self, ClusterStatus.self, ClusterFailures.self,
      ClusterRetention.self, ClusterUpgrade.self,
    ])
}

/// `kunlog cluster status`.
struct ClusterStatus: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "status", abstract: "Show nodes, roles, leaders and log indexes, as each node reports them.",
    discussion:
      "Exit codes: 0 all is well, 2 it serves but needs care, 3 a part does not serve, 64 no meta node answers. With --json, the keys 'outages' and 'warnings' tell it in place of 2 and 3."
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
