import EventLoop
import Glibc
import MetadataClient

/// Restarts nodes one at a time, each once all others serve and have caught up.
@LoopActor
struct RollingRestart {
  var directory: ClusterDirectory
  var machines: Machines
  var probe: ClusterProbe
  var timeoutSeconds: Int

  /// Compute nodes come last: their plans may need the storage nodes' new version.
  ///
  /// - Parameter version: what each must say afterwards.
  func restart(_ processes: [ProcessLayout], version: String? = nil) async throws {
    let ordered = ["meta", "storage", "manager", "compute"].flatMap { role in processes.filter { $0.role == role } }
    for (number, process) in ordered.enumerated() {
      if number == 0 { try await awaitHealth() }
      StandardStream.output.write("restarting \(process.name) (\(number + 1) of \(ordered.count))\n")
      try await restart(process)
      let found = try await awaitHealth().nodes.first { $0.name == process.name }?.version
      if let version, found != version {
        throw CommandFailure(
          description:
            "\(process.name) runs \(found ?? "an older version"), not \(version). Install that on its machine, and repeat the command."
        )
      }
    }
  }

  /// Returns once another process has taken its place.
  func restart(_ process: ProcessLayout) async throws {
    let before: Int32?
    if let machine = process.machine {
      before = try await machines.restart(process.name, on: machine)
    } else {
      before = directory.runningProcess(process.name)
      if let before { kill(before, SIGTERM) }
    }
    try await wait {
      let pid =
        if let machine = process.machine { try await machines.status(machine).processes[process.name]?.pid } else {
          directory.runningProcess(process.name)
        }
      return pid == before || pid ?? 0 == 0 ? ["\(process.name) has not started again."] : []
    }
  }

  @discardableResult
  func awaitHealth() async throws -> ClusterReport {
    let first = await probe.report()
    var report = first
    try await wait {
      report = await probe.report()
      let behind = report.nodes.filter { node in
        node.appliedIndex ?? .max < first.nodes.filter { $0.role == node.role && $0.shard == node.shard }.compactMap(
          \.commitIndex
        ).max() ?? 0
      }
      let reasons = report.absences.isEmpty ? [] : await machines.failures()
      return reasons + report.outages + report.absences + behind.map { "\($0.name) has not caught up." }
    }
    return report
  }

  private func wait(_ obstacles: @LoopActor () async throws -> [String]) async throws {
    let start = Loop.now
    var told = start
    while case let found = try await obstacles(), !found.isEmpty {
      guard Loop.now - start < UInt64(timeoutSeconds) * 1_000_000_000 else {
        throw CommandFailure(
          description: "Stopped after \(timeoutSeconds) s; repeat the command when this is mended:\n"
            + found.joined(separator: "\n"))
      }
      if Loop.now - told > 5_000_000_000 {
        StandardStream.error.write("waiting: \(found[0])\n")
        told = Loop.now
      }
      try await loopSleep(milliseconds: 100)
    }
  }
}
