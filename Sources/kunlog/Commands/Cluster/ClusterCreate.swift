import ArgumentParser
import CommandSupport
import Deployment
import EventLoop
import Glibc
import Passwords
import SQLTypes

/// The operator's directory of a cluster on real machines.
struct ClusterLocation: ParsableArguments {
  @Option(name: .long, help: "The cluster's directory on this machine (default: KUNLOG_DATA, or ~/.kunlog/cluster).")
  var data: String?

  var directory: ClusterDirectory { ClusterDirectory(path: data ?? ClusterDirectory.operatorPath) }
}

/// `kunlog cluster create`.
struct ClusterCreate: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "create",
    abstract: "Create the ID, the certificates and the machines' join tokens for a new cluster on your own servers.",
    discussion: """
      This command starts no nodes. For an existing cluster, it creates join tokens for the machines that were \
      added to the description file.
      """)

  @OptionGroup var location: ClusterLocation
  @Argument(help: "The TOML file that describes the cluster's machines and nodes.", completion: .file())
  var description: String

  func run() async throws {
    let directory = location.directory
    let described = try ClusterDescription(file: description)
    if FileSystem.exists(directory.layoutFile) {
      var layout = try directory.requireMachines()
      layout.machines = described.machines.filter { layout.machines?[$0] != $1 || !directory.hasBegun }
      try directory.createCertificates(layout)
      return print(
        "The cluster in \(directory.path) stays as it is.\n" + Self.nextSteps(layout, directory, file: description))
    }
    var layout = ClusterLayout.empty()
    layout.machines = described.machines
    try directory.createFolders()
    try FileSystem.atomicReplace(
      directory.passwordFile, Array((ByteaText.hexadecimal(SecureRandom.bytes(12)) + "\n").utf8))
    try directory.create(layout)
    print("\(directory.path) has the keys of cluster \(described.name). Keep it safe, and keep a copy.")
    print(Self.nextSteps(layout, directory, file: description))
  }

  static func nextSteps(_ layout: ClusterLayout, _ directory: ClusterDirectory, file: String) -> String {
    let joins = (layout.machines ?? [:]).sorted { $0.key < $1.key }.map {
      "  ssh root@\($1.host) kunlog cluster join < \(directory.tokenFile($0))"
    }
    let place = directory.path == ClusterDirectory.operatorPath ? "" : " --data \(directory.path)"
    return (["Next:"] + joins + ["  kunlog cluster apply \(file)\(place)"]).joined(separator: "\n")
  }
}

/// `kunlog cluster join`.
struct ClusterJoin: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "join",
    abstract: "Join this machine to a cluster, and start the supervisor process that runs the machine's nodes.",
    discussion:
      """
      If the machine uses systemd and --data is the default, the command enables kunlog.service. Afterwards, run \
      'kunlog cluster apply' to start the machine's nodes.
      """
  )

  @OptionGroup var location: MachineLocation
  @Argument(help: "The file with this machine's token (default: standard input).", completion: .file())
  var token: String?

  @LoopActor
  func run() async throws {
    let directory = location.directory
    let text =
      try token.map { try FileSystem.readText($0) } ?? sequence(state: ()) { _ in readLine() }.prefix(1000).joined()
    let token = try JoinToken.read(text)
    let known = try? JoinToken.read(FileSystem.readText(directory.joinedFile))
    guard
      !FileSystem.exists(directory.layoutFile)
        || (known?.clusterID == token.clusterID && known?.machine == token.machine)
    else {
      throw CommandFailure(
        description:
          "\(directory.path) has the data of another cluster or machine. Stop its nodes and move it away, or choose another --data."
      )
    }
    try directory.createFolders()
    let files = [
      (directory.authorityFile, token.authority), (directory.keyFile("machine"), token.key),
      (directory.certificateFile("machine"), token.certificate),
      (directory.joinedFile, token.text),
    ]
    for (file, content) in files { try FileSystem.atomicReplace(file, Array(content.utf8)) }
    if known?.text != token.text || directory.runningProcess("supervisor") == nil { try await start(directory) }
    print("This is machine \(token.machine). It listens at \(token.address).")
  }

  @LoopActor
  private func start(_ directory: ClusterDirectory) async throws {
    guard directory.path == MachineLocation.standard, FileSystem.isDirectory("/run/systemd/system") else {
      _ = try await directory.stopProcesses()
      return try await DetachedSupervisor(directory: directory, command: ["machine", "run"]).start()
    }
    let script = "chown -R kunlog: \(MachineLocation.standard) && systemctl enable kunlog && systemctl restart kunlog"
    guard try await ChildProcess.spawn(executable: "/bin/sh", arguments: ["-c", script]).waitForExit() == .code(0)
    else {
      throw CommandFailure(
        description: "This has failed: \(script). Install Kunlog's package, and run the command as root.")
    }
  }
}
