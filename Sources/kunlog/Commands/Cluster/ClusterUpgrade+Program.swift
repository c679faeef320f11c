import CommandSupport
import Deployment
import EventLoop
import Glibc
import MetadataClient
import Reports

extension ClusterUpgrade {
  /// Restarts every node that does not run this program yet.
  @LoopActor
  func roll(to program: String, _ client: MetadataClient) async throws {
    guard let directory = cluster.data.map(ClusterDirectory.init) else {
      throw CommandFailure(
        description:
          "--binary needs --data. Restart nodes without a supervisor yourself: one at a time, compute nodes last.")
    }
    let layout = try directory.requireLayout()
    guard !keepSessions || layout.machines == nil else {
      throw CommandFailure(description: "--keep-sessions works only in a quick start. Nothing was changed.")
    }
    let (version, level) = try await Self.version(of: program)
    guard level >= client.image.featureLevel else {
      throw CommandFailure(
        description:
          "\(program) knows feature level \(level), but the cluster is at \(client.image.featureLevel). Nothing was changed."
      )
    }
    let rolling = RollingRestart(
      directory: directory, machines: Machines(layout.machines ?? [:], directory),
      probe: ClusterProbe(client: client, tls: try cluster.tls()),
      timeoutSeconds: Int(timeout))
    defer {
      rolling.machines.close()
      rolling.probe.close()
    }
    let nodes = try await rolling.awaitHealth().nodes
    if layout.machines == nil { try install(program, in: directory) }
    let pending = layout.processes.filter { process in
      nodes.contains { $0.id == process.nodeID && (force || $0.version != version) }
    }
    let replaced = pending.filter { process in
      process.role == "compute" && process.machine == nil
        && (keepSessions || nodes.contains { $0.id == process.nodeID && $0.isOfFirstRelease })
    }
    try await rolling.restart(pending.filter { !replaced.contains($0) }, version: version)
    if layout.machines == nil {
      let succession = ComputeSuccession(client: client, rolling: rolling)
      for process in replaced { try await succession.replace(process) }
      try await succession.awaitDepartures()
    } else {
      try await rolling.spreadLeaders()
    }
    print("\(pending.count) nodes were restarted with \(version).")
    if level > client.image.featureLevel { print("To use what is new, with no way back: kunlog cluster upgrade") }
  }

  @LoopActor
  private static func version(of program: String) async throws -> (String, level: UInt32) {
    var text = ""
    _ = try await ChildProcess.spawn(
      executable: program, arguments: ["--version"], output: .pipe { text += String(decoding: $0, as: UTF8.self) },
      errors: .discard
    ).waitForExit()
    guard let line = text.split(separator: "\n").first,
      let level = text.firstMatch(of: /feature level (\d+)/).flatMap({ UInt32($0.1) })
    else {
      throw CommandFailure(
        description: "\(program) is not kunlog, or too old to tell its version. Nothing was changed.")
    }
    return (String(line), level)
  }

  /// A quick start's supervisor starts nodes from the file that it was started from. That file is replaced.
  private func install(_ program: String, in directory: ClusterDirectory) throws {
    guard let path = directory.runningProcess("supervisor").flatMap({ KunlogExecutable.path(of: "\($0)") }) else {
      throw CommandFailure(description: "No quick start is running in \(directory.path).")
    }
    let bytes = try FileSystem.read(program)
    guard
      (try? FileSystem.read(path))?.withUnsafeBytes({
        $0.count == bytes.count && memcmp($0.baseAddress!, bytes, $0.count) == 0
      }) != true
    else { return }
    unlink(path + ".previous")
    guard link(path, path + ".previous") == 0 || errno == ENOENT else { throw FileError("keep", path) }
    try FileSystem.atomicReplace(path, bytes, permissions: 0o755)
    print("\(path) is the new program; the old one is \(path).previous")
  }
}
