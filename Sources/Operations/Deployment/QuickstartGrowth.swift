import ClusterManager
import CommandSupport
import EventLoop
import FoundationEssentials
import Metadata

/// Adds processes to a running quick start and removes them. Its supervisor follows the layout: it starts new processes
/// and stops those that are gone.
package struct QuickstartGrowth {
  package let directory: ClusterDirectory

  /// How long the supervisor may take to start or stop processes.
  private static let patienceMilliseconds = 20_000
  /// How long to wait for others that are changing the layout.
  private static let lockMilliseconds = 10_000

  /// - Throws: if no quick start is running there.
  package init(_ path: String) throws {
    directory = ClusterDirectory(path: path)
    guard try directory.requireLayout().machines == nil else {
      throw CommandFailure(
        description: "This cluster has a description. Add the nodes there, then: kunlog cluster apply")
    }
    guard directory.runningProcess("supervisor") != nil else {
      throw CommandFailure(
        description:
          "The quick start in \(directory.path) is not running. Start it: \(directory.command("quickstart"))")
    }
  }

  /// For the supervisor itself.
  package init(supervising directory: ClusterDirectory) { self.directory = directory }

  /// Changes the layout under a lock.
  @LoopActor
  private static func change<Result>(
    _ directory: ClusterDirectory, _ body: @LoopActor (inout ClusterLayout) throws -> Result
  ) async throws -> Result {
    let deadline = Loop.now + UInt64(lockMilliseconds) * 1_000_000
    while true {
      let lock: DirectoryLock
      do throws(DirectoryLockError) { lock = try DirectoryLock(directory.path + "/run") } catch {
        guard case .inUse = error, Loop.now < deadline else { throw CommandFailure(description: "\(error)") }
        try await loopSleep(milliseconds: 20)
        continue
      }
      defer { withExtendedLifetime(lock) {} }
      let before = try directory.requireLayout()
      var layout = before
      let result = try body(&layout)
      if layout != before { try directory.save(layout) }
      return result
    }
  }

  // MARK: Adding

  /// Adds the storage nodes of a new shard, or continues an interrupted addition.
  @LoopActor
  package func addShard(_ shard: UInt32, replicas: Int, _ image: Image) async throws -> [ProcessLayout] {
    try await Self.change(directory) { layout in
      if let begun = try Self.begun(shard, servers: [], in: layout) { return begun }
      var free = FreePlaces(layout, image)
      return try add(try (1...replicas).map { _ in try free.storage(shard) }, to: &layout)
    }
  }

  /// Adds the wrappers of a new shard of the operator's MySQL servers, or continues an interrupted addition.
  @LoopActor
  package func addShard(_ shard: UInt32, servers: [MySQLServerURL], password: String, _ image: Image) async throws
    -> [ProcessLayout]
  {
    try await Self.change(directory) { layout in
      if let begun = try Self.begun(shard, servers: servers, in: layout) { return begun }
      var free = FreePlaces(layout, image)
      return try addWrappers(servers.map { (try free.storage(shard), $0) }, password: password, to: &layout)
    }
  }

  /// Adds MySQL servers that the quick start runs itself, and their wrappers, as a shard with the next number.
  /// `QuickstartMySQL.initialize` comes first.
  @LoopActor
  package func addOwnMySQLShard(servers count: Int, _ image: Image) async throws {
    let mysql = QuickstartMySQL(directory)
    try await Self.change(directory) { layout in
      let shard = max(image.nextShardID.rawValue, (layout.processes.compactMap(\.shard).max() ?? 0) + 1)
      var free = FreePlaces(layout, image)
      let wrappers = try (1...count).map { _ in try free.storage(shard) }
      let servers = try wrappers.map { try free.mysqlServer(of: $0) }
      for server in servers { try mysql.create(server) }
      layout.mysqlServers = (layout.mysqlServers ?? []) + servers
      let urls = try servers.map { try MySQLServerURL("mysql://\(QuickstartMySQL.user)@\($0.host):\($0.port)") }
      _ = try addWrappers(Array(zip(wrappers, urls)), password: try mysql.password(), to: &layout)
    }
  }

  private func addWrappers(
    _ wrappers: [(ProcessLayout, MySQLServerURL)], password: String, to layout: inout ClusterLayout
  ) throws -> [ProcessLayout] {
    let processes = try wrappers.map { process, url in
      try MySQLServerFile.write(directory.mysqlServerFile(process.name), url, password: password)
      var process = process
      process.mysqlServer = url
      return process
    }
    return try add(processes, to: &layout)
  }

  /// The nodes that an interrupted command has added for the shard; nil if there are none.
  private static func begun(_ shard: UInt32, servers: [MySQLServerURL], in layout: ClusterLayout) throws
    -> [ProcessLayout]?
  {
    let begun = layout.processes.filter { $0.shard == shard }
    guard !begun.isEmpty else { return nil }
    let former = begun.compactMap(\.mysqlServer)
    guard former == servers else {
      let option =
        former.isEmpty ? "without --mysql" : "with --mysql " + former.map(\.description).joined(separator: ",")
      throw CommandFailure(
        description: "An interrupted command has begun to add shard \(shard). First repeat it, \(option).")
    }
    return begun
  }

  /// Adds a storage node to an existing shard, or continues an interrupted addition.
  @LoopActor
  package func addReplica(_ shard: UInt32, _ image: Image) async throws -> ProcessLayout {
    try await Self.change(directory) { layout in
      let begun = layout.processes.first { process in
        let id = NodeID(rawValue: process.nodeID)
        return process.shard == shard && process.joins == true && !image.removedNodes.contains(id)
          && image.shards[ShardID(rawValue: shard)]?.replicas.contains(id) != true
      }
      if let begun { return begun }
      var free = FreePlaces(layout, image)
      var process = try free.storage(shard)
      process.joins = true
      return try add([process], to: &layout)[0]
    }
  }

  /// Adds a meta node, or continues an interrupted addition.
  @LoopActor
  package func addMeta(_ image: Image) async throws -> ProcessLayout {
    try await Self.change(directory) { layout in
      if let begun = layout.processes(role: "meta").first(where: { !directory.hasBegun($0) }) { return begun }
      var free = FreePlaces(layout, image)
      return try add([try free.meta()], to: &layout)[0]
    }
  }

  /// Adds a compute node.
  @LoopActor
  package func addCompute(_ image: Image) async throws -> ProcessLayout {
    try await Self.change(directory) { layout in
      var free = FreePlaces(layout, image)
      return try add([try free.compute()], to: &layout)[0]
    }
  }

  /// Adds a compute node with another one's ports for clients, or continues an interrupted addition.
  @LoopActor
  func addSuccessor(of old: ProcessLayout, _ image: Image) async throws -> ProcessLayout {
    try await Self.change(directory) { layout in
      if let begun = layout.processes.last(where: { $0.postgresPort == old.postgresPort }), begun.id != old.id {
        return begun
      }
      var free = FreePlaces(layout, image)
      var process = try free.compute()
      (process.postgresPort, process.mysqlPort, process.options) = (old.postgresPort, old.mysqlPort, old.options)
      return try add([process], to: &layout)[0]
    }
  }

  private func add(_ processes: [ProcessLayout], to layout: inout ClusterLayout) throws -> [ProcessLayout] {
    for process in processes { try checkIsNew(process) }
    layout.processes += processes
    try directory.createCertificates(layout)
    return processes
  }

  private func checkIsNew(_ process: ProcessLayout) throws {
    let place = directory.dataDirectory(process.name)
    guard (try? FileManager.default.contentsOfDirectory(atPath: place))?.isEmpty ?? true else {
      throw CommandFailure(
        description: "\(place) is not empty, but a new node needs an empty directory. Move or delete it.")
    }
  }

  /// Lets the supervisor start nodes for a manager. The layout records each, so that none stays unused.
  package static func starter(_ path: String) -> ReplicaStarter {
    ReplicaStarter { shard, image in
      let growth = try QuickstartGrowth(path)
      let process = try await growth.addReplica(shard.rawValue, image)
      let node = process.definition
      let deadline = Loop.now + UInt64(patienceMilliseconds) * 1_000_000
      while !(await accepts(host: node.host, port: node.port)) {
        guard Loop.now < deadline else {
          throw CommandFailure(
            description: "\(process.name) does not start: see \(growth.directory.logFile(process.name)).")
        }
        try await loopSleep(milliseconds: 100)
      }
      return node
    } ended: { old, new in
      let directory = ClusterDirectory(path: path)
      guard let layout = try directory.loadLayout() else { return }
      for process in layout.processes where process.nodeID == new.rawValue { try directory.noteBegun(process.name) }
      try await end(layout.processes.filter { $0.nodeID == old.rawValue }, in: directory, what: "The replica")
    }
  }

  /// Whether the port accepts connections.
  @LoopActor
  package static func accepts(host: String, port: Int) async -> Bool {
    guard let connection = try? await Connection.connect(host: host, port: port, tls: nil, timeoutMilliseconds: 500)
    else {
      return false
    }
    connection.close()
    return true
  }

  // MARK: Removing

  /// Ends the process of a removed node; false if no quick start is given, or it has no such node.
  @LoopActor
  package static func endProcess(of node: NodeID, data: String?) async throws -> Bool {
    guard let data, let layout = try ClusterDirectory(path: data).loadLayout() else { return false }
    let processes = layout.processes.filter { $0.nodeID == node.rawValue }
    let end = try await end(processes, in: ClusterDirectory(path: data), what: "The node")
    if let end { print(end) }
    return !processes.isEmpty
  }

  /// Removes processes from the layout; returns once they have ended, with a message for the user if there were any.
  /// - Parameter what: what was already removed, for the error if a process does not end.
  @discardableResult
  @LoopActor
  package static func end(
    _ processes: [ProcessLayout], in directory: ClusterDirectory, what: String
  ) async throws -> String? {
    // Machines learn of it by kunlog cluster apply.
    guard !processes.isEmpty, processes[0].machine == nil else { return nil }
    try await change(directory) { layout in
      layout.processes.removeAll { processes.contains($0) }
      layout.mysqlServers?.removeAll { processes.contains($0) }
    }
    guard directory.runningProcess("supervisor") != nil else {
      for process in processes { _ = try directory.putAside(process.name) }
      return nil
    }
    let deadline = Loop.now + UInt64(patienceMilliseconds) * 1_000_000
    while let process = processes.first(where: {
      directory.runningProcess($0.name) != nil
        || FileManager.default.fileExists(atPath: directory.dataDirectory($0.name))
    }) {
      guard Loop.now < deadline else {
        throw CommandFailure(
          description: "\(what) was removed, but \(process.name) has not ended: see \(directory.logFile(process.name))."
        )
      }
      try await loopSleep(milliseconds: 50)
    }
    let names = processes.map(\.name).joined(separator: ", ")
    return processes.count == 1
      ? "\(names) has ended; its files are in \(directory.removedFolder)"
      : "\(names) have ended; their files are in \(directory.removedFolder)"
  }
}

/// Allocates ids, names and ports that were never used.
@LoopActor
private struct FreePlaces {
  private let layout: ClusterLayout
  private let host: String
  private var ports: Set<Int>
  private var numbers: Set<UInt64>
  private var names: Set<String>

  init(_ layout: ClusterLayout, _ image: Image) {
    self.layout = layout
    host = layout.processes.first?.host ?? "127.0.0.1"
    ports = Set(layout.ports)
    numbers = Set(layout.processes.map(\.nodeID)).union(image.nodes.keys.map(\.rawValue))
    numbers.formUnion(image.removedNodes.map(\.rawValue))
    names = Set(layout.processes.map(\.name)).union(image.nodes.values.map(\.name))
  }

  mutating func storage(_ shard: UInt32) throws -> ProcessLayout {
    let (id, name) = node(above: UInt64(shard) * 10, limit: 9, "storage-\(shard)-")
    return ProcessLayout(
      role: "storage", name: name, nodeID: id, host: host, port: try port(from: layout.nodePort), shard: shard,
      metricsPort: try layout.metricsPort.map { try port(from: $0) }, isAdded: true)
  }

  mutating func mysqlServer(of wrapper: ProcessLayout) throws -> ProcessLayout {
    ProcessLayout(
      role: ProcessLayout.serverRole, name: ProcessLayout.serverRole + wrapper.name.dropFirst(wrapper.role.count),
      nodeID: wrapper.nodeID, host: host, port: try port(from: layout.nodePort), shard: wrapper.shard)
  }

  mutating func meta() throws -> ProcessLayout {
    let (id, name) = node(above: 0, limit: 9, "meta-")
    return ProcessLayout(
      role: "meta", name: name, nodeID: id, host: host, port: try port(from: layout.nodePort),
      metricsPort: try layout.metricsPort.map { try port(from: $0) }, isAdded: true, joins: true)
  }

  mutating func compute() throws -> ProcessLayout {
    let (id, name) = node(above: 100, limit: 99, "compute-")
    return ProcessLayout(
      role: "compute", name: name, nodeID: id, host: host, port: try port(from: layout.nodePort),
      postgresPort: try port(from: layout.postgresPort), mysqlPort: try layout.mysqlPort.map { try port(from: $0) },
      metricsPort: try layout.metricsPort.map { try port(from: $0) }, isAdded: true)
  }

  /// The next id and a matching name, as in the initial layout; if those are used up, any.
  private mutating func node(above base: UInt64, limit: UInt64, _ prefix: String) -> (UInt64, String) {
    var place: UInt64 = 1
    while place <= limit, numbers.contains(base + place) || names.contains("\(prefix)\(place)") { place += 1 }
    var id = base + place
    if place > limit {
      id = (numbers.max() ?? 0) + 1
      while names.contains("\(prefix)\(id)") { id += 1 }
    }
    let name = "\(prefix)\(place > limit ? id : place)"
    numbers.insert(id)
    names.insert(name)
    return (id, name)
  }

  private mutating func port(from first: Int) throws -> Int {
    for port in max(first, 1)...65535 where !ports.contains(port) {
      guard let listener = try? TCPListener(host: host, port: port, onConnection: { $0.close() }) else { continue }
      listener.close()
      ports.insert(port)
      return port
    }
    throw CommandFailure(description: "There is no free port from \(first).")
  }
}
