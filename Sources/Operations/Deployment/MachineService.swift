import AccessControl
import CommandSupport
import EventLoop
import Glibc
import Metadata
import OperationsWire
import ProtocolOperations
import RPC

/// The supervisor of one machine of a cluster: runs the nodes that the layout has for it, and takes files and orders from
/// admins.
@LoopActor
package final class MachineService {
  private let directory: ClusterDirectory
  private let token: JoinToken
  private let supervisor: Supervisor

  package init(_ directory: ClusterDirectory) throws {
    guard FileSystem.exists(directory.joinedFile) else {
      throw CommandFailure(description: "\(directory.path) belongs to no cluster. First: kunlog cluster join TOKEN")
    }
    self.directory = directory
    token = try JoinToken.read(FileSystem.readText(directory.joinedFile))
    supervisor = Supervisor(
      layout: try directory.loadLayout() ?? .empty(), directory: directory, machine: token.machine)
  }

  /// Returns after a signal, when all nodes have ended.
  package func run() async throws {
    let lock = try DirectoryLock(directory.path)
    let server = RPCServer(host: token.address.host, port: token.address.port, tls: directory.tls("machine"))
    // The policy does not list these methods, so they are for admins.
    server.gate = AccessGuard(.manager) { Image() }
    server.handle(OperationMethods.machineStatus) { [self] _, _ in try status() }
    server.handle(OperationMethods.put) { [self] part, _ in
      do { try put(part) } catch { throw RPCError(.failedPrecondition, "\(error)") }
      return try status()
    }
    server.handle(OperationMethods.restart) { [self] request, _ in
      defer { supervisor.restart(request.node) }
      return try status()
    }
    do { try server.start() } catch {
      throw CommandFailure(
        description:
          "Cannot listen at \(token.address): \(error). Is this the machine \(token.machine), and is the port free?")
    }
    try directory.writePID(getpid(), name: "supervisor")
    supervisor.onEvent = { StandardStream.output.write($0 + "\n") }
    let (signals, signalled) = AsyncStream.makeStream(of: Void.self)
    let handlers = [SIGINT, SIGTERM].map { SignalHandler($0) { signalled.finish() } }
    try supervisor.startAll()
    try FileSystem.write(directory.readyFile, [])
    for await _ in signals {}
    await server.shutdown()
    await supervisor.stopAll(SIGTERM, graceMilliseconds: 20_000)
    directory.removePID("supervisor")
    withExtendedLifetime((lock, handlers)) {}
  }

  private func status() throws -> MachineStatus {
    try .with {
      ($0.name, $0.timeMicroseconds) = (token.machine, Loop.wallClockMicroseconds())
      ($0.processes, $0.files) = (supervisor.processes, try FileSystem.list(directory.path))
    }
  }

  private func put(_ part: Kunlog_Operations_V1_FilePart) throws {
    let names = part.path.split(separator: "/")
    guard let first = names.first, !names.contains(".."), !names.contains("."),
      supervisor.processes[String(first)] == nil
    else {
      throw CommandFailure(description: "\(part.path) is outside of the data directory, or belongs to a node that runs")
    }
    let path = "\(directory.path)/\(part.path)"
    try FileSystem.createDirectory(FileSystem.parent(path))
    try FileSystem.writeSteadily(path + ".partial", Array(part.content), at: Int(clamping: part.offset))
    guard part.isLast else { return }
    try FileSystem.syncFile(path + ".partial")
    try FileSystem.rename(path + ".partial", path)
    if path == directory.layoutFile { supervisor.follow(try directory.requireLayout()) }
  }
}
