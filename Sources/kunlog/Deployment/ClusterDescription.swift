import ArgumentParser
import Metadata
import TOMLKit

/// What an operator wants: machines, and which of them run which nodes. docs/guides/install.md has the file's format.
struct ClusterDescription {
  struct Shard {
    var machines: [String]
    var shardClass = ShardClass.hot
  }

  var name = "kunlog"
  /// Where each machine's supervisor listens. Its nodes take the ports that follow.
  var machines: [String: Endpoint] = [:]
  /// The machines of meta nodes, compute nodes and managers.
  var placement: [String: [String]] = [:]
  var shards: [UInt32: Shard] = [:]
  /// Further options of each role's nodes.
  var options: [String: [String]] = [:]
  var postgresPort = 5432
  var mysqlPort = 3306

  /// Options that follow from the description.
  private static let derived: Set = [
    "node-id", "name", "cluster-id", "listen", "certificate", "key", "authority", "existing", "parent", "metrics-port",
    "data", "member",
    "join", "shard", "metadata", "postgres", "mysql", "quickstart",
  ]

  /// One node for each role and shard, on this machine.
  init(localShards: [UInt32], nodePort: Int, postgresPort: Int) {
    name = "restored"
    machines = ["1": Endpoint(host: "127.0.0.1", port: nodePort - 1)]
    placement = ["meta": ["1"], "compute": ["1"], "manager": ["1"]]
    for shard in localShards { shards[shard] = Shard(machines: ["1"]) }
    (self.postgresPort, mysqlPort) = (postgresPort, postgresPort + 1)
  }

  init(file path: String) throws {
    let file = try ConfigurationFile(path)
    try file.allow(["name", "machines", "meta", "storage", "compute", "manager", "shards"])
    name =
      try file.value("name", "a name of letters, digits, '.', '_' and '-'") {
        $0.string.flatMap { AccessIdentity.isName($0) ? $0 : nil }
      } ?? name
    try readMachines(file)
    try readShards(file)
    let roles: [(String, any ParsableCommand.Type, own: [String])] = [
      ("meta", MetaRun.self, ["machines"]), ("storage", StorageRun.self, []),
      ("manager", ManagerCommand.self, ["machines"]),
      ("compute", ComputeRun.self, ["machines", "postgres-port", "mysql-port"]),
    ]
    for (role, command, own) in roles {
      let section = try file.section(role)
      let free = try CommandDefinition(command).options.filter { !Self.derived.contains($0.name) }
      try section.allow(own + free.map(\.name))
      options[role] = try section.arguments(free)
      if role != "storage" { placement[role] = try machines(in: section, replicates: role == "meta") }
    }
    let compute = try file.section("compute")
    postgresPort =
      try compute.value("postgres-port", "between 1 and 65535") {
        $0.int.flatMap { (1...65535).contains($0) ? $0 : nil }
      } ?? postgresPort
    mysqlPort =
      try compute.value("mysql-port", "between 1 and 65535, or 0 for none") {
        $0.int.flatMap { (0...65535).contains($0) ? $0 : nil }
      } ?? mysqlPort
    let trial = NodeCommandLine(layout: try layout(from: .empty()), directory: ClusterDirectory(path: "/nonexistent"))
    for process in trial.layout.processes where process.options != nil {
      do { _ = try Kunlog.parseAsRoot(trial.arguments(for: process, parent: 1)) } catch {
        throw try file.section(process.role).located(error)
      }
    }
  }

  private mutating func readMachines(_ file: ConfigurationFile) throws {
    let section = try file.section("machines")
    for key in section.table.keys {
      guard AccessIdentity.isName(key), key.count <= 40 else {
        throw section.failure(key, "a machine's name has at most 40 letters, digits, '.', '_' and '-'.")
      }
      machines[key] = try section.value(key, "an address: \"HOST\" or \"HOST:PORT\", with a port below 65000") {
        value in
        guard let text = value.string, let endpoint = (try? Endpoint(text)) ?? (try? Endpoint(text + ":6000")),
          endpoint.port < 65_000,
          !endpoint.host.isEmpty,
          endpoint.host.allSatisfy({
            $0.isASCII && ($0.isLetter || $0.isNumber || ".-".contains($0) || text.hasPrefix("["))
          })
        else { return nil }
        return endpoint
      }
    }
    guard !machines.isEmpty else {
      throw file.failure("machines", "name the machines: a table [machines] with lines such as a = \"10.0.0.1\".")
    }
  }

  private mutating func readShards(_ file: ConfigurationFile) throws {
    let all = try file.section("shards")
    for key in all.table.keys {
      guard let number = UInt32(key), number > 0 else {
        throw all.failure(key, "shards have numbers from 1 on: [shards.1].")
      }
      let section = try all.section(key)
      try section.allow(["machines", "class"])
      let shardClass = try section.value("class", "a lower-case name, such as \"cold\"") {
        $0.string.flatMap { ShardClass.isName($0) ? $0 : nil }
      }
      shards[number] = Shard(
        machines: try machines(in: section, replicates: true), shardClass: shardClass ?? ShardClass.hot)
    }
    guard !shards.isEmpty else { throw file.failure("shards", "a cluster needs a shard: add [shards.1].") }
  }

  /// All machines, unless the section lists some.
  private func machines(in section: ConfigurationFile, replicates: Bool) throws -> [String] {
    let known = machines.keys.sorted()
    let listed = try section.value("machines", "a list of different machines among \(known)") { value -> [String]? in
      guard let names = value.array?.map({ $0.string ?? "" }), !names.isEmpty,
        Set(names).intersection(known).count == names.count
      else { return nil }
      return names
    }
    guard !replicates || listed != nil || known.count <= 3 else {
      throw section.failure(
        "machines", "with more than three machines, say which have a replica: machines = \(Array(known.prefix(3))).")
    }
    return listed ?? known
  }

  /// The processes that it describes. Those that exist keep their numbers and ports.
  func layout(from old: ClusterLayout) throws -> ClusterLayout {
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
