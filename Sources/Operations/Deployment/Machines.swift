import CommandSupport
import EventLoop
import FoundationEssentials
import OperationsWire
import ProtocolOperations
import RPC

/// The supervisors of a cluster's machines, as the operator's commands reach them.
@LoopActor
package final class Machines {
  private let directory: ClusterDirectory
  private let channels: [String: RPCChannel]

  package init(_ addresses: [String: Endpoint], _ directory: ClusterDirectory) {
    self.directory = directory
    channels = addresses.mapValues { RPCChannel(host: $0.host, port: $0.port, tls: directory.tls("operator")) }
  }

  package func close() { for channel in channels.values { channel.close() } }

  func status(_ machine: String) async throws -> MachineStatus {
    try await call(machine, OperationMethods.machineStatus, .init(), seconds: 3)
  }

  /// Tells a node to end, and returns the id of that process.
  func restart(_ node: String, on machine: String) async throws -> Int32? {
    try await call(machine, OperationMethods.restart, .with { $0.node = node }).processes[node]?.pid
  }

  /// Gives a machine the files of its nodes, and then the saved layout, which it follows at once.
  func update(_ machine: String) async throws {
    let own = try directory.requireLayout().processes.filter { $0.machine == machine }
    for process in own where FileSystem.exists(directory.dataDirectory(process.name)) {
      print("sending the restored data of \(process.name)")
      try await send(directory.dataDirectory(process.name), to: machine)
      try FileSystem.remove(directory.dataDirectory(process.name))
    }
    let files = own.flatMap {
      [
        directory.keyFile($0.name), directory.certificateFile($0.name), directory.mysqlServerFile($0.name),
        directory.begunFile($0.name),
      ]
    }
    for file in [directory.authorityFile] + files + [directory.begunFile, directory.layoutFile]
    where FileSystem.exists(file) {
      try await send(file, to: machine)
    }
  }

  /// Why nodes do not stay up.
  func failures() async -> [String] {
    var lines: [String] = []
    for machine in (try? directory.loadLayout()?.machines?.keys.sorted()) ?? [] {
      for (name, process) in (try? await status(machine).processes) ?? [:] where !process.failure.isEmpty {
        lines.append("\(name): \(process.failure)")
      }
    }
    return lines.sorted()
  }

  private func send(_ path: String, to machine: String) async throws {
    if FileSystem.isDirectory(path) {
      for name in try FileSystem.list(path) { try await send("\(path)/\(name)", to: machine) }
      return
    }
    let (size, length) = (try FileSystem.size(path), 4 << 20)
    let progress = ProgressBar("MB")
    defer { progress.finish() }
    for offset in stride(from: 0, through: size, by: length) {
      let part = try Kunlog_Operations_V1_FilePart.with {
        ($0.path, $0.offset, $0.isLast) = (
          String(path.dropFirst(directory.path.count + 1)), UInt64(offset), offset + length > size
        )
        $0.content = Data(try FileSystem.read(path, at: offset, count: length))
      }
      _ = try await call(machine, OperationMethods.put, part, seconds: 300)
      if offset > 0 { progress.update(fraction: Double(offset) / Double(size), count: offset >> 20) }
    }
  }

  private func call<Request>(
    _ machine: String, _ method: RPCMethod<Request, MachineStatus>, _ request: Request, seconds: Int = 30
  ) async throws -> MachineStatus {
    guard let channel = channels[machine] else { throw CommandFailure(description: "There is no machine \(machine).") }
    do { return try await channel.unary(method, request, timeoutMilliseconds: seconds * 1000) } catch {
      throw CommandFailure(description: "Machine \(machine) at \(channel.host):\(channel.port): \(error.message).")
    }
  }
}
