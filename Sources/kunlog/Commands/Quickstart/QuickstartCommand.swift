import ArgumentParser
import Deployment

/// `kunlog quickstart`: a whole cluster on this machine.
struct QuickstartCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "quickstart",
    abstract: """
      Run a whole cluster on this machine: 3 meta nodes, 2 shards of 3 storage nodes, 3 compute nodes, 1 manager.
      """,
    discussion: """
      Connect with: psql -h 127.0.0.1 -p 5401 -U abc postgres   (password abc)
      The data directory is kept when the cluster stops, so your data is still there at the next start.
      """,
    subcommands: [QuickstartStart.self, QuickstartStop.self, QuickstartStatus.self, QuickstartServer.self],
    defaultSubcommand: QuickstartStart.self)
}

/// The data directory option of a quick start.
struct QuickstartLocation: ParsableArguments {
  @Option(name: .long, help: "Data directory (default: ~/.kunlog/quickstart).")
  var data: String?

  var directory: ClusterDirectory { ClusterDirectory(path: data ?? ClusterDirectory.standardPath) }
}
