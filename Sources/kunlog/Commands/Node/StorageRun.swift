import ArgumentParser
import CommandSupport
import Deployment
import EventLoop
import Glibc
import Metadata
import MetadataClient
import Monitoring
import SQLite
import SQLiteEngine
import StorageNode

/// `kunlog storage [run]`: one replica of one shard.
struct StorageRun: RoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "run", abstract: "Run a storage node, which holds one replica of a shard.")

  @OptionGroup var node: NodeOptions

  @Option(name: .long, help: "Data directory.")
  var data: String

  @Option(name: .long, help: "The shard that this node serves.")
  var shard: UInt32

  @Option(name: .long, help: "Addresses of meta nodes: host:port,host:port,…")
  var metadata: String

  @Option(
    name: .long, parsing: .singleValue,
    help: "An initial storage node of the shard: id=host:port. Repeat for each, including this node.")
  var member: [Member] = []

  @Flag(
    name: .long,
    help: "Join an existing shard: wait for 'kunlog storage add' or 'rebuild' to add this node.")
  var join = false

  @OptionGroup var stopping: DrainOption

  @OptionGroup var memory: MemoryOption

  @OptionGroup var failover: FailoverOption

  func validate() throws {
    guard join != !member.isEmpty else {
      throw ValidationError(
        join
          ? "Omit --member with --join: the group's leader tells a new node about the others."
          : "Specify each initial member of the shard (--member), or --join if the shard already exists.")
    }
    guard join || member.contains(where: { $0.id == node.nodeID }) else {
      throw ValidationError("The initial members do not include this node: add --member \(node.nodeID)=HOST:PORT.")
    }
  }

  /// Keeps as many tablets open as the process's limit of files allows, after raising it.
  private static func engine(in directory: String) -> SQLiteEngineConfiguration {
    var limit = rlimit()
    let resource = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
    getrlimit(resource, &limit)
    limit.rlim_cur = max(limit.rlim_cur, min(limit.rlim_max, 4096))
    setrlimit(resource, &limit)
    let files = Int(min(limit.rlim_cur, 4096))
    var engine = SQLiteEngineConfiguration(directory: directory, maximumIdleConnections: files / 21)
    engine.maximumOpenTablets = min(files / 16, 128)
    return engine
  }

  func run(_ launch: NodeLaunch) async throws {
    memory.apply()
    if let problem = SQLiteVersion.problem { throw CommandFailure(description: problem) }
    let address = try node.place.advertised()
    var configuration = StorageNodeConfiguration(
      clusterID: try node.cluster(), shardID: ShardID(rawValue: shard), nodeID: NodeID(rawValue: node.nodeID),
      members: member.map { .init(id: NodeID(rawValue: $0.id), host: $0.endpoint.host, port: $0.endpoint.port) },
      dataDirectory: data, host: address.host, port: address.port, name: node.name, tls: node.tls,
      tune: { [mayBegin = !node.existing, timeout = failover.milliseconds] in
        $0.mayBegin = mayBegin
        $0.raft.failoverTimeoutMilliseconds = timeout ?? 0
      })
    configuration.listenHost = try node.place.listening().host
    let endpoints = try MetadataEndpoint.list(metadata)
    let name = node.name
    try await NodeProcess.run(node, launch, role: "storage") { [configuration, tls = node.tls] fail in
      var metadata = MetadataClient.Configuration(
        endpoints: endpoints, tls: tls, principal: name, clusterID: configuration.clusterID)
      metadata.endpointsFile = configuration.dataDirectory + "/meta-nodes"
      metadata.summaryReader = .replica(of: configuration.shardID)
      let client = MetadataClient(metadata)
      let engine = SQLiteEngine(Self.engine(in: configuration.engineDirectory))
      let storage = StorageNode(configuration, engine: engine, feed: FollowedMetadata(client))
      let copy = MetadataCopy(of: client, configuration, server: storage.server)
      storage.onFailure = fail
      client.onOutdated = fail
      return NodeRole(
        server: storage.server, drain: { await storage.drain(seconds: Int(stopping.drainSeconds)) },
        start: {
          client.start()
          try await storage.start()
          copy.start()
        },
        stop: {
          await copy.flush()
          await storage.stop()
          client.stop()
        },
        failureCode: { storage.isRemoved ? removedExitCode : 1 },
        monitoring: MonitoringSource(
          metrics: {
            var set = await storage.metrics()
            set.add(client.metrics)
            return set
          }, unreadiness: { storage.unreadiness }))
    }
  }
}
