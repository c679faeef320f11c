import ArgumentParser
import Deployment
import EventLoop

/// `kunlog machine`.
struct MachineCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "machine", abstract: "Run or stop all nodes of this machine, once it has joined a cluster.",
    subcommands: [MachineRun.self, MachineStop.self])
}

struct MachineLocation: ParsableArguments {
  static let standard = "/var/lib/kunlog"

  @Option(name: .long, help: "This machine's data directory.")
  var data = Self.standard

  var directory: ClusterDirectory { ClusterDirectory(path: data) }
}

struct MachineRun: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "run",
    abstract: """
      Start this machine's nodes, and restart them if they crash. The systemd unit kunlog.service runs this command.
      """)

  @OptionGroup var location: MachineLocation
  @Flag(name: .long, help: "Run in the background.")
  var detach = false

  @LoopActor
  func run() async throws {
    guard detach else { return try await MachineService(location.directory).run() }
    try await DetachedSupervisor(directory: location.directory, command: ["machine", "run"]).start()
  }
}

struct MachineStop: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "stop", abstract: "Stop the nodes of this machine. With systemd: systemctl stop kunlog.")

  @OptionGroup var location: MachineLocation

  func run() async throws {
    print(try await location.directory.stopProcesses() ?? "Nothing is running in \(location.data).")
  }
}
