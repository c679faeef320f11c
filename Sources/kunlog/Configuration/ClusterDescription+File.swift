import ArgumentParser
import CommandSupport
import Deployment
import Metadata
import TOMLKit

/// Reads a description from its file, and checks the options in it against the commands that start nodes.
extension ClusterDescription {
  /// Options that follow from the description.
  private static let derived: Set = [
    "node-id", "name", "cluster-id", "listen", "certificate", "key", "authority", "existing", "parent", "metrics-port",
    "data", "member",
    "join", "shard", "metadata", "postgres", "mysql", "quickstart", "mysql-server-file",
  ]

  init(file path: String) throws {
    self.init()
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
      try section.allow(["machines", "class", "mysql"])
      let shardClass = try section.value("class", "a lower-case name, such as \"cold\"") {
        $0.string.flatMap { ShardClass.isName($0) ? $0 : nil }
      }
      let machines = try machines(in: section, replicates: true)
      let servers = try Self.servers(in: section, count: machines.count)
      shards[number] = Shard(
        machines: machines, shardClass: shardClass ?? (servers.isEmpty ? ShardClass.hot : ShardClass.mysql),
        servers: servers)
    }
    let servers = shards.values.flatMap(\.servers).map(\.server)
    guard Set(servers).count == servers.count else {
      throw file.failure("shards", "two shards name the same MySQL server.")
    }
    guard !shards.isEmpty else { throw file.failure("shards", "a cluster needs a shard: add [shards.1].") }
  }

  /// The servers of a MySQL shard; empty for another shard.
  private static func servers(in section: ConfigurationFile, count: Int) throws -> [MySQLServerURL] {
    let texts = try section.value("mysql", "a list of \(count) URLs, one for each of the shard's machines") {
      value -> [String]? in
      value.array.map { $0.compactMap(\.string) }.flatMap { $0.count == count ? $0 : nil }
    }
    do { return try texts.map(MySQLServerURL.list) ?? [] } catch { throw section.failure("mysql", "\(error)") }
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
}
