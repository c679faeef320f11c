import CommandSupport
import Coordination
import EventLoop
import Glibc
import Metadata
import MetadataClient
import RPC
import Reports

/// Restarts nodes one at a time, each once all others serve and have caught up.
@LoopActor
package struct RollingRestart {
  var directory: ClusterDirectory
  package var machines: Machines
  package var probe: ClusterProbe
  var timeoutSeconds: Int

  package init(directory: ClusterDirectory, machines: Machines, probe: ClusterProbe, timeoutSeconds: Int) {
    self.directory = directory
    self.machines = machines
    self.probe = probe
    self.timeoutSeconds = timeoutSeconds
  }

  /// Compute nodes come last: their plans may need the storage nodes' new version. A leader comes after its followers, so
  /// that it hands over once.
  ///
  /// - Parameter version: what each must say afterwards.
  package func restart(_ processes: [ProcessLayout], version: String? = nil) async throws {
    guard !processes.isEmpty else { return }
    var report = try await awaitHealth()
    let leaders = Set(report.nodes.filter { $0.groupRole == "leader" }.map(\.id))
    let followersFirst =
      processes.filter { !leaders.contains($0.nodeID) } + processes.filter { leaders.contains($0.nodeID) }
    let ordered = ["meta", "storage", "manager", "compute"].flatMap { role in followersFirst.filter { $0.role == role }
    }
    for (number, process) in ordered.enumerated() {
      StandardStream.output.write("restarting \(process.name) (\(number + 1) of \(ordered.count))\n")
      await handOver(process)
      if let shard = process.shard, report.nodes.contains(where: { $0.id == process.nodeID && $0.isOfFirstRelease }) {
        try await restartBehindGate(process, ShardID(rawValue: shard))
      } else {
        try await restart(process)
      }
      report = try await awaitHealth()
      let found = report.nodes.first { $0.name == process.name }?.version
      if let version, found != version {
        throw CommandFailure(
          description:
            "\(process.name) runs \(found ?? "an older version"), not \(version). Install that on its machine, and repeat the command."
        )
      }
    }
  }

  /// A leader hands over by itself when it is told to stop. A primary's wrapper cannot, because the manager elects primaries.
  private func handOver(_ process: ProcessLayout) async {
    guard let id = process.shard.map(ShardID.init), let replication = probe.client.image.shards[id]?.mysql,
      replication.primary == process.id, replication.servers.count > 1
    else { return }
    do {
      try await MySQLPrimary(of: id, probe: probe, timeoutSeconds: timeoutSeconds)
        .switchOver(to: nil, sparesTransactions: false, reason: "\(process.name) restarts")
    } catch { StandardStream.error.write("\(process.name) restarts without a switchover: \(error)\n") }
  }

  /// Returns once another process has taken its place.
  package func restart(_ process: ProcessLayout) async throws {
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

  private func restartBehindGate(_ process: ProcessLayout, _ shard: ShardID) async throws {
    let layout = try directory.requireLayout()
    guard let compute = layout.processes(role: "compute").first, let clusterID = layout.clusterIdentity else {
      return try await restart(process)
    }
    let channel = RPCChannel(host: process.host, port: process.port, tls: directory.tls(compute.name))
    defer { channel.close() }
    let gate = WriterGate(channel, shard, of: clusterID)
    try await wait(pauseMilliseconds: 2000) {
      try await gate.close()
        ? []
        : [
          "Transactions stay open on \(process.name): see kunlog txn list. Ending its process rolls them back, and upgrades it."
        ]
    }
    try await restart(process)
  }

  /// The shards that should get another leader, so that one machine does not lead them all.
  func leaderChanges() async -> [(shard: ShardID, leader: NodeID)] {
    var leaders: [ShardID: NodeID] = [:]
    for node in await probe.report().nodes where node.groupRole == "leader" && node.mysql == nil {
      if let shard = node.shard { leaders[ShardID(rawValue: shard)] = NodeID(rawValue: node.id) }
    }
    return LeaderPlacement.changes(from: leaders, probe.client.image)
  }

  /// A shard whose transactions stay open keeps its leader.
  package func spreadLeaders() async throws {
    for (shard, leader) in await leaderChanges() {
      let group = try ShardReplicas(probe.client, shard, tls: directory.tls("operator"), timeoutSeconds: timeoutSeconds)
      defer { group.close() }
      do { try await group.transfer(to: leader, sparesTransactions: true) } catch {
        StandardStream.error.write("Shard \(shard) keeps its leader: \(error)\n")
      }
    }
  }

  /// Nodes that are leaving do not count.
  @discardableResult
  package func awaitHealth() async throws -> ClusterReport {
    let first = await probe.report()
    var report = first
    try await wait {
      report = await probe.report()
      report.nodes.removeAll { $0.drainSeconds != nil }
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

  /// Returns when there is no obstacle.
  func wait(pauseMilliseconds: Int = 100, _ obstacles: @LoopActor () async throws -> [String]) async throws {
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
      try await loopSleep(milliseconds: pauseMilliseconds)
    }
  }
}
