import BinaryCoding
import ClusterManager
import ComputeNode
import EventLoop
import Execution
import Glibc
import Logging
import Metadata
import MetadataClient
import MetadataService
import MySQLClient
import Passwords
import ProtocolStorage
import SQLiteEngine
import SegmentedLog
import StorageNode
import TestAddresses
import Wrapper

/// A whole cluster in this process: the product's meta node, storage nodes and compute node, on sockets and files.
/// Each group has one replica, and there is no manager at first. The role abc has the password abc.
@LoopActor
package final class TestCluster {
  package static let id = ClusterID(rawValue: Array(1...16))

  package private(set) var storageNodes: [StorageNode] = []
  package private(set) var computeNodes: [ComputeNode] = []
  /// Why nodes have given up.
  package private(set) var failures: [String] = []
  private let meta: MetaNode
  private var manager: ManagerNode?
  private var wrappers: [Wrapper] = []
  private let endpoints: [MetadataEndpoint]
  private var clients: [MetadataClient] = []
  private let directory: String
  private let hasSmallBatches: Bool

  /// Segments and reserves are small, because each is filled with zeros when it is made.
  private nonisolated static let fileBytes = 1 << 20
  /// One round of hashing instead of 4,096, which each login would repeat.
  private static let verifier = RoleVerifier.make(password: "abc", iterations: 1)
  /// What the program does when it starts.
  private static let prepareProcess: Void = {
    SHA256.accelerated = OpenSSLDigest.sha256
    CRC32C.accelerated = HardwareChecksum.crc32c
    LoggingSystem.bootstrap { label in
      var handler = StreamLogHandler.standardError(label: label)
      handler.logLevel = .error
      return handler
    }
  }()

  /// Returns once the compute node accepts clients.
  ///
  /// - Parameter mysqlServer: a blank server, which becomes a MySQL shard after the SQLite `shards`.
  package init(shards: Int = 2, mysqlServer: MySQLAddress? = nil, hasSmallBatches: Bool = false) async throws {
    self.hasSmallBatches = hasSmallBatches
    Self.prepareProcess
    let member = MetaNodeConfiguration.Member(
      nodeID: NodeID(rawValue: 1), host: TestAddress.host, port: TestAddress.newPort())
    // In memory if there is room: nothing here tests the disk.
    let hasRoom = (try? FileSystem.space("/dev/shm").freeBytes) ?? 0 > 2 << 30
    directory = "\(hasRoom ? "/dev/shm" : "/tmp")/kunlog-test-\(getpid())-\(member.port)"
    endpoints = [MetadataEndpoint(host: member.host, port: member.port)]
    var configuration = MetaNodeConfiguration(
      clusterID: Self.id, nodeID: member.nodeID, members: [member], dataDirectory: directory + "/meta",
      host: member.host, port: member.port)
    configuration.segmentBytes = Self.fileBytes
    meta = MetaNode(configuration)
    meta.onFailure = { [weak self] in self?.failures.append($0) }
    try await meta.start()
    let draft = ClusterDraft(id: Self.id, name: "test", roleName: "abc", roleVerifier: Self.verifier)
    _ = try await client(named: "test").append([.createCluster(draft)])
    for _ in 0..<shards { try await addShard() }
    if let mysqlServer { try await addShard(on: mysqlServer) }
    try await addComputeNode()
  }

  /// A new client of the metadata log, which ends with the cluster.
  package func client(named name: String) -> MetadataClient {
    var configuration = MetadataClient.Configuration(
      endpoints: endpoints, tls: nil, principal: name, clusterID: Self.id)
    configuration.readsSecrets = true
    let client = MetadataClient(configuration)
    clients.append(client)
    client.start()
    return client
  }

  /// - Parameter server: makes it a MySQL shard.
  package func addShard(on server: MySQLAddress? = nil) async throws {
    let shard = ShardID(rawValue: UInt32(storageNodes.count + wrappers.count + 1))
    let (id, port) = (NodeID(rawValue: 10 + UInt64(shard.rawValue)), TestAddress.newPort())
    let configuration = StorageNodeConfiguration(
      clusterID: Self.id, shardID: shard, nodeID: id, members: [.init(id: id, host: TestAddress.host, port: port)],
      dataDirectory: "\(directory)/storage-\(id)", host: TestAddress.host, port: port,
      tune: { $0.segmentBytes = Self.fileBytes })
    let client = client(named: configuration.name)
    _ = try await client.append(
      [
        .registerNode(
          NodeDefinition(id: id, role: .storage, name: configuration.name, host: TestAddress.host, port: port)),
        .createShard(ShardDraft(id: shard, replicas: [id])),
      ] + (server.map { [.mysqlShard(.declare(shard, servers: [id: .init(host: $0.host, port: $0.port)]))] } ?? []))
    var engine = SQLiteEngineConfiguration(directory: configuration.engineDirectory)
    engine.reserveBytes = Self.fileBytes
    if let server {
      return try await start(
        Wrapper(configuration, server: server, engine: engine, feed: FollowedMetadata(client)) {}, client)
    }
    let node = StorageNode(configuration, engine: SQLiteEngine(engine), feed: FollowedMetadata(client))
    node.onFailure = { [weak self] in self?.failures.append($0) }
    storageNodes.append(node)
    try await node.start()
  }

  /// Holds the first election in the manager's place, and returns once the wrapper serves.
  private func start(_ wrapper: Wrapper, _ client: MetadataClient) async throws {
    let node = wrapper.node
    node.onFailure = { [weak self] in self?.failures.append($0) }
    wrappers.append(wrapper)
    try await wrapper.start()
    var status = Kunlog_Storage_V1_StatusResponse()
    while !status.mysql.isDetached, failures.isEmpty {
      try await Task.sleep(for: .milliseconds(20))
      node.completeStatus?(&status)
    }
    _ = try await client.append([
      .mysqlShard(.choosePrimary(node.configuration.shardID, term: 1, node.configuration.nodeID))
    ])
    while !node.isLeader, failures.isEmpty { try await Task.sleep(for: .milliseconds(20)) }
  }

  @discardableResult
  package func addComputeNode() async throws -> ComputeNode {
    let id = NodeID(rawValue: 101 + UInt64(computeNodes.count))
    var configuration = ComputeNodeConfiguration(
      nodeID: id, name: "compute-\(id)", clusterID: Self.id, host: TestAddress.host, port: TestAddress.newPort(),
      postgresHost: TestAddress.host, postgresPort: TestAddress.newPort(), metadataEndpoints: endpoints)
    configuration.mysql = (TestAddress.host, TestAddress.newPort())
    if hasSmallBatches { configuration.batches = .smallest }
    let node = ComputeNode(configuration)
    node.onFailure = { [weak self] in self?.failures.append($0) }
    computeNodes.append(node)
    try await node.start()
    return node
  }

  package func addManager() async throws {
    let definition = NodeDefinition(
      id: NodeID(rawValue: 201), role: .manager, name: "manager", host: TestAddress.host, port: TestAddress.newPort())
    _ = try await client(named: definition.name).append([.registerNode(definition)])
    manager = ManagerNode(
      .init(
        nodeID: definition.id, clusterID: Self.id, host: definition.host, port: definition.port, metadata: endpoints))
    manager?.onFailure = { [weak self] in self?.failures.append($0) }
    try await manager?.start()
  }

  /// Stops the nodes and removes their files.
  package func stop() async {
    await manager?.stop()
    for node in computeNodes { await node.stop() }
    for node in storageNodes { await node.stop() }
    for wrapper in wrappers { await wrapper.stop() }
    for client in clients { client.stop() }
    await meta.stop()
    try? FileSystem.remove(directory)
  }
}
