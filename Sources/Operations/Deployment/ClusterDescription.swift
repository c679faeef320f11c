import CommandSupport
import Metadata

/// What an operator wants: machines, and which of them run which nodes. docs/guides/install.md has the file's format.
package struct ClusterDescription {
  package struct Shard {
    var machines: [String]
    var shardClass: String
    /// For a MySQL shard: the server of each machine's wrapper, in the order of `machines`.
    package var servers: [MySQLServerURL]

    package init(machines: [String], shardClass: String = ShardClass.hot, servers: [MySQLServerURL] = []) {
      self.servers = servers
      self.machines = machines
      self.shardClass = shardClass
    }
  }

  package var name = "kunlog"
  /// Where each machine's supervisor listens. Its nodes take the ports that follow.
  package var machines: [String: Endpoint] = [:]
  /// The machines of meta nodes, compute nodes and managers.
  package var placement: [String: [String]] = [:]
  package var shards: [UInt32: Shard] = [:]
  /// Further options of each role's nodes.
  package var options: [String: [String]] = [:]
  package var postgresPort = 5432
  package var mysqlPort = 3306

  package init() {}

  /// One node for each role and shard, on this machine.
  package init(localShards: [UInt32], nodePort: Int, postgresPort: Int) {
    name = "restored"
    machines = ["1": Endpoint(host: "127.0.0.1", port: nodePort - 1)]
    placement = ["meta": ["1"], "compute": ["1"], "manager": ["1"]]
    for shard in localShards { shards[shard] = Shard(machines: ["1"]) }
    (self.postgresPort, mysqlPort) = (postgresPort, postgresPort + 1)
  }

  /// The processes that it describes. Those that exist keep their numbers and ports.
  package func layout(from old: ClusterLayout) throws -> ClusterLayout {
    var layout = old
    (layout.name, layout.machines, layout.processes) = (old.name ?? name, machines, [])
    layout.shardClasses = Dictionary(uniqueKeysWithValues: shards.map { ("\($0)", $1.shardClass) })
    var wanted = ["meta", "manager", "compute"].flatMap { role in
      (placement[role] ?? []).map { (role: role, shard: UInt32?.none, machine: $0) }
    }
    wanted += shards.sorted { $0.key < $1.key }.flatMap { number, shard in
      shard.machines.map { ("storage", number, $0) }
    }
    for (role, shard, machine) in wanted {
      let (address, name) = (machines[machine]!, role + (shard.map { "-\($0)" } ?? "") + "-\(machine)")
      var process =
        old.processes.first { $0.name == name } ?? layout.newProcess(role, name, shard: shard, at: address, beside: old)
      (process.machine, process.host) = (machine, address.host)
      process.options = options[role].flatMap { $0.isEmpty ? nil : $0 }
      if let described = shard.flatMap({ shards[$0] }) {
        process.mysqlServer = zip(described.machines, described.servers).first { $0.0 == machine }?.1
      }
      if role == "compute" {
        (process.postgresPort, process.mysqlPort) = (postgresPort, mysqlPort == 0 ? nil : mysqlPort)
      }
      layout.processes.append(process)
    }
    var used: Set<Endpoint> = []
    for endpoint in machines.values + layout.processes.flatMap(\.endpoints) where !used.insert(endpoint).inserted {
      throw CommandFailure(
        description:
          "The description uses \(endpoint) twice. Give each machine an address of its own, and clients other ports.")
    }
    return layout
  }
}

extension ClusterLayout {
  fileprivate mutating func newProcess(
    _ role: String, _ name: String, shard: UInt32?, at machine: Endpoint, beside old: ClusterLayout
  ) -> ProcessLayout {
    let taken = Set((old.processes + processes).filter { $0.host == machine.host }.flatMap(\.endpoints).map(\.port))
    let port = ((machine.port + 1)...).first { !taken.contains($0) && !taken.contains($0 + 100) }!
    let id = (lastNodeID ?? 0) + 1
    lastNodeID = id
    let joins = (role == "meta" || role == "storage") && old.processes.contains { $0.role == role && $0.shard == shard }
    return ProcessLayout(
      role: role, name: name, nodeID: id, host: machine.host, port: port, shard: shard, metricsPort: port + 100,
      isAdded: true, joins: joins ? true : nil)
  }
}
