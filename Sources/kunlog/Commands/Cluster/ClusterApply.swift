import ArgumentParser
import CommandSupport
import Deployment
import EventLoop

/// `kunlog cluster apply`.
struct ClusterApply: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "apply",
    abstract: "Start, replace, restart and remove nodes until the cluster matches its description file.",
    discussion: """
      The command prints its plan first, and asks before it removes a node. If it is interrupted, run it again to \
      continue.
      """
  )

  @OptionGroup var location: ClusterLocation
  @Flag(name: .long, help: "Only say what would be done.")
  var dryRun = false
  @Flag(name: .long, help: "Do not ask for confirmation.")
  var yes = false
  @Option(name: .long, help: "Give up when a step has taken this many seconds.")
  var timeout: UInt16 = 600
  @Option(
    name: .long,
    help: "For new MySQL shards: a file with the servers' password (default: the variable KUNLOG_MYSQL_PASSWORD).")
  var mysqlPasswordFile: String?
  @Argument(help: "The TOML file that describes the cluster's machines and nodes.", completion: .file())
  var description: String

  @LoopActor
  func run() async throws {
    let change = try await ClusterChange(
      location.directory, to: try ClusterDescription(file: description), timeoutSeconds: Int(timeout))
    defer { change.close() }
    let plan = await change.plan()
    StandardStream.output.write((plan.isEmpty ? ["The nodes are as described."] : plan).map { $0 + "\n" }.joined())
    guard !dryRun else { return }
    try await change.checkMachines()
    try await change.prepareMySQLShards {
      try MySQLPassword.read(file: mysqlPasswordFile, option: "--mysql-password-file")
    }
    if !change.leaving.isEmpty, !yes {
      StandardStream.output.write("To remove these nodes for ever, type yes: ")
      guard readLine()?.lowercased() == "yes" else {
        throw CommandFailure(description: "Nothing was changed. Scripts say --yes.")
      }
    }
    try await change.carryOut()
    let compute = change.wanted.processes(role: "compute")
    print(
      "Kunlog is ready. Clients connect to port \(change.wanted.postgresPort) of \(compute.map(\.host).joined(separator: ", "))."
    )
    if FileSystem.exists(location.directory.passwordFile) {
      print("The first password of the superuser \(ClusterChange.superuser) is in \(location.directory.passwordFile).")
    }
  }
}
