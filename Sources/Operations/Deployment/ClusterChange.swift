import CommandSupport
import EventLoop
import Metadata
import MetadataClient
import OperationsWire
import Passwords
import ProtocolOperations
import Reports

/// Brings a cluster from its saved layout to a description. New nodes come before old ones go, and each step looks at what
/// is there, so that it can be repeated.
@LoopActor
package final class ClusterChange {
  package static let superuser = "admin"

  package let wanted: ClusterLayout
  package let leaving: [ProcessLayout]
  private let old: ClusterLayout
  private let directory: ClusterDirectory
  private let machines: Machines
  private let client: MetadataClient
  private let rolling: RollingRestart
  private var names: [String] { (wanted.machines ?? [:]).keys.sorted() }

  package init(_ directory: ClusterDirectory, to description: ClusterDescription, timeoutSeconds: Int) async throws {
    self.directory = directory
    var old = try directory.requireMachines()
    let metas = try (description.layout(from: old).processes + old.processes).filter {
      $0.role == "meta" && ($0.joins != true || directory.hasBegun($0))
    }
    let client = MetadataClient(
      .init(
        endpoints: Array(Set(metas.map(\.endpoint))), tls: directory.tls("operator"), principal: "operator",
        clusterID: old.clusterIdentity))
    self.client = client
    if directory.hasBegun {
      client.start()
      try await client.catchUp()
      old.lastNodeID = max(old.lastNodeID ?? 0, client.image.highestNodeID)
      old.processes.removeAll { client.image.removedNodes.contains($0.id) }
    }
    self.old = old
    let wanted = try description.layout(from: old)
    self.wanted = wanted
    leaving = old.processes.filter { process in !wanted.processes.contains { $0.id == process.id } }
    machines = Machines(description.machines.merging(old.machines ?? [:]) { new, _ in new }, directory)
    rolling = RollingRestart(
      directory: directory, machines: machines, probe: ClusterProbe(client: client, tls: directory.tls("operator")),
      timeoutSeconds: timeoutSeconds)
    if let shard = client.image.shards.values.first(where: {
      description.shards[$0.id.rawValue] == nil && !$0.isLeftOut
    })?.id {
      throw CommandFailure(
        description:
          "The description lacks shard \(shard). To give it up: kunlog shard drain \(shard), then kunlog shard remove \(shard)."
      )
    }
    if let shard = description.shards.keys.first(where: { client.image.removedShards.contains(ShardID(rawValue: $0)) })
    {
      throw CommandFailure(
        description: "Shard \(shard) was removed, and its number is never used again. Take it out of the description.")
    }
    try checkMySQLShardsStay()
  }

  /// A shard keeps its kind, and a MySQL shard its wrappers and the addresses of its servers.
  private func checkMySQLShardsStay() throws {
    for shard in client.image.shards.values.sorted(by: { $0.id < $1.id }) {
      let described = wanted.processes.filter { $0.shard == shard.id.rawValue }
        .reduce(into: [NodeID: MySQLReplication.Server]()) { $0[$1.id] = $1.mysqlServer?.server }
      guard described != shard.mysql?.servers ?? [:] else { continue }
      throw CommandFailure(
        description: "The description changes the MySQL servers of shard \(shard.id), or their wrappers' machines. "
          + "That is not possible: describe a new shard, and move the tables there.")
    }
  }

  /// Checks the servers of new MySQL shards, and writes the files of new wrappers and of those with a changed URL.
  /// - Parameter password: called only if there are such wrappers.
  package func prepareMySQLShards(password: () throws -> String) async throws {
    let wrappers = wanted.processes.compactMap { process in process.mysqlServer.map { (process: process, url: $0) } }
    let new = wrappers.filter { client.image.shard(of: $0.process.id) == nil }
    let changed = wrappers.filter { process, url in
      client.image.shard(of: process.id) != nil && old.processes.first { $0.id == process.id }?.mysqlServer != url
    }
    guard !new.isEmpty || !changed.isEmpty else { return }
    if directory.hasBegun { try MySQLShardSetup.checkLevel(client.image) }
    let password = try password()
    var problems: [String] = []
    for shard in Set(new.compactMap(\.process.shard)).sorted() {
      let urls = new.filter { $0.process.shard == shard }.map(\.url)
      problems += try await MySQLShardSetup.problems(of: urls, password: password, client.image)
    }
    guard problems.isEmpty else {
      throw CommandFailure(description: "Nothing was changed.\n" + problems.joined(separator: "\n"))
    }
    for (process, url) in new + changed {
      try MySQLServerFile.write(directory.mysqlServerFile(process.name), url, password: password)
    }
  }

  package func close() {
    client.stop()
    machines.close()
    rolling.probe.close()
  }

  /// What will be done.
  package func plan() async -> [String] {
    let kept = wanted.processes.compactMap { process -> String? in
      guard old.processes.contains(where: { $0.id == process.id }), directory.hasBegun(process) else {
        return "start    \(process.name) at \(process.host):\(process.port)"
      }
      return old.processes.contains(process) ? nil : "restart  \(process.name) with its new options or address"
    }
    let steps =
      kept + newClasses.map { "set      the class of shard \($0) to \($1)" } + leaving.map { "remove   \($0.name)" }
    let spreads = steps.isEmpty ? !(await rolling.leaderChanges().isEmpty) : wanted.processes(role: "storage").count > 1
    return steps + (spreads ? ["spread   the leaders of shards over the machines"] : [])
  }

  private var newClasses: [(ShardID, String)] {
    client.image.shards.values.sorted { $0.id < $1.id }.compactMap { shard in
      wanted.shardClasses?["\(shard.id)"].flatMap { $0 == shard.shardClass ? nil : (shard.id, $0) }
    }
  }

  package func checkMachines() async throws {
    try directory.createCertificates(wanted)
    var problems: [String] = []
    for machine in names {
      do {
        let asked = Loop.wallClockMicroseconds()
        let status = try await machines.status(machine)
        if status.name != machine {
          problems.append("The address of machine \(machine) is that of machine \(status.name).")
        }
        if let problem = ClockCheck.problem(of: "machine \(machine)", status.timeMicroseconds, asked: asked) {
          problems.append(problem)
        }
        for process in wanted.processes
        where process.machine == machine && process.replicates && process.mysqlServer == nil && isEstablished(process)
          && !status.files.contains(process.name)
        {
          let command = process.shard == nil ? "meta member remove \(process.id)" : "storage remove \(process.name)"
          problems.append("\(process.name) has lost its data. After 'kunlog \(command)', this command makes a new one.")
        }
      } catch {
        problems.append(
          "\(error) If it has not joined: ssh root@\(wanted.machines![machine]!.host) kunlog cluster join < \(directory.tokenFile(machine))"
        )
      }
    }
    guard problems.isEmpty else {
      throw CommandFailure(description: "Nothing was changed.\n" + problems.joined(separator: "\n"))
    }
  }

  private func isEstablished(_ process: ProcessLayout) -> Bool {
    directory.hasBegun(process) && old.processes.contains { $0.id == process.id }
  }

  package func carryOut() async throws {
    for process in wanted.processes where !isEstablished(process) {
      try FileSystem.remove(directory.begunFile(process.name))
    }
    // First the nodes that the log has removed go, whose names new ones may take.
    for process in try directory.requireLayout().processes where client.image.removedNodes.contains(process.id) {
      try FileSystem.remove(directory.mysqlServerFile(process.name))
    }
    if old.processes != (try directory.requireLayout().processes) { try await publish(old) }
    var both = wanted
    both.processes += leaving
    both.machines?.merge(old.machines ?? [:]) { new, _ in new }
    try await publish(both)
    try await awaitStarts()
    if !directory.hasBegun { client.start() }
    try await changeAddresses()
    try await add()
    try await remove()
    try await publish(wanted)
    for machine in Set(leaving.compactMap(\.machine)).subtracting(names)
    where (try? await machines.status(machine)) != nil {
      try await machines.update(machine)
    }
    var stale: Set<String> = []
    for machine in names { stale.formUnion(try await machines.status(machine).processes.filter(\.value.isStale).keys) }
    try await rolling.restart(wanted.processes.filter { stale.contains($0.name) })
    try await rolling.awaitHealth()
    try await rolling.spreadLeaders()
  }

  private func publish(_ layout: ClusterLayout) async throws {
    try directory.save(layout)
    for machine in names { try await machines.update(machine) }
  }

  /// Waits until the new nodes listen. One that cannot start, for a port that is taken, says why.
  private func awaitStarts() async throws {
    for process in wanted.processes where !isEstablished(process) {
      var (attempts, failed) = (0, 0)
      while !(await QuickstartGrowth.accepts(host: process.host, port: process.port)) {
        let failure = try await machines.status(process.machine!).processes[process.name]?.failure ?? ""
        (attempts, failed) = (attempts + 1, failure.isEmpty ? 0 : failed + 1)
        guard failed < 70, attempts < rolling.timeoutSeconds * 10 else {
          throw CommandFailure(description: "\(process.name) does not listen at \(process.endpoint). \(failure)")
        }
        try await loopSleep(milliseconds: 100)
      }
    }
  }

  private func changeAddresses() async throws {
    for process in wanted.processes {
      // A storage node tells the log its address by itself, but not its group.
      if process.replicates, process.mysqlServer == nil, isEstablished(process) {
        try await withGroup(of: process) { group in
          guard let member = try await group.membership().member(process.id),
            member.address != process.endpoint.description
          else { return }
          _ = try await group.setAddress(process.id, to: process.endpoint)
        }
      }
      guard let known = client.image.nodes[process.id], known.host != process.host else { continue }
      _ = try await client.append([
        .updateNodeAddress(process.id, host: process.host, port: process.port, postgresPort: process.postgresPort)
      ])
      try await rolling.restart(process)
    }
  }

  private func add() async throws {
    // A restored cluster has its roles.
    let password =
      (try? FileSystem.readText(directory.passwordFile).filter { !$0.isNewline }) ?? "\(SecureRandom.bytes(32))"
    try await Bootstrap(
      layout: wanted, client: client, role: Self.superuser, roleVerifier: RoleVerifier.make(password: password)
    ).run()
    try FileSystem.write(directory.begunFile, [])
    for process in wanted.processes where !isEstablished(process) {
      if process.joins == true {
        try await withGroup(of: process) { group in
          try await group.add(process.id, at: process.endpoint, name: process.shard == nil ? process.name : nil)
          try await group.awaitCaughtUp(process.id)
          _ = try await group.promote(process.id)
        }
      }
      try directory.noteBegun(process.name)
    }
    for (shard, name) in newClasses { _ = try await client.append([.shard(.setClass(shard, name))]) }
  }

  private func remove() async throws {
    for process in leaving {
      try await client.catchUp()
      guard client.image.nodes[process.id] != nil else { continue }
      if process.role == "meta" || client.image.shard(of: process.id) != nil {
        try await withGroup(of: process) { _ = try await $0.remove(process.id) }
      } else {
        _ = try await client.append([.removeNode(process.id)])
      }
    }
    try await client.catchUp()
  }

  private func withGroup(of process: ProcessLayout, _ body: @LoopActor (GroupOperator) async throws -> Void)
    async throws
  {
    let members = (wanted.processes + leaving).filter { $0.role == process.role && $0.shard == process.shard }
    let group = ReplicationGroupClient(
      endpoints: members.map(\.endpoint), tls: directory.tls("operator"), clusterID: wanted.clusterIdentity)
    defer { group.close() }
    let words = process.shard.map { GroupWords.shard(ShardID(rawValue: $0)) } ?? .meta
    try await body(
      GroupOperator(client: group, words: words, timeoutSeconds: rolling.timeoutSeconds) {
        StandardStream.error.write($0 + "\n")
      })
  }
}
