import ArgumentParser
import CommandSupport
import Deployment
import EventLoop
import Glibc
import Metadata
import MetadataClient
import Monitoring
import MySQLClient
import SQLite
import SQLiteEngine
import StorageNode
import Wrapper

/// `kunlog storage [run]`: one replica of one shard.
struct StorageRun: RoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "run",
    abstract: "Run a storage node, which holds one replica of a shard, or is the wrapper of a MySQL server.")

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

  @Option(
    name: .long,
    help: """
      Run as the wrapper of a MySQL server, without --member and --join. The file has two lines, \
      mysql://USER@HOST:PORT and the password, and only its owner may read it.
      """)
  var mysqlServerFile: String?

  @OptionGroup var stopping: DrainOption

  @OptionGroup var memory: MemoryOption

  @OptionGroup var failover: FailoverOption

  func validate() throws {
    if mysqlServerFile != nil {
      guard member.isEmpty, !join else {
        throw ValidationError("Omit --member and --join: a wrapper finds its shard's servers in the metadata log.")
      }
      return
    }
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
    var engine = SQLiteEngineConfiguration(directory: directory, maximumIdleConnections: files / 23)
    engine.maximumOpenTablets = files / 23
    return engine
  }

  func run(_ launch: NodeLaunch) async throws {
    memory.apply()
    if let problem = SQLiteVersion.problem { throw CommandFailure(description: problem) }
    let server = try mysqlServerFile.map(MySQLServerFile.read)
    let address = try node.place.advertised()
    var configuration = StorageNodeConfiguration(
      clusterID: try node.cluster(), shardID: ShardID(rawValue: shard), nodeID: NodeID(rawValue: node.nodeID),
      members: member.map { .init(id: NodeID(rawValue: $0.id), host: $0.endpoint.host, port: $0.endpoint.port) },
      dataDirectory: data, host: address.host, port: address.port, name: node.name, tls: node.tls,
      tune: { [mayBegin = !node.existing, timeout = failover.milliseconds] in
        $0.mayBegin = mayBegin
        $0.raft.failoverTimeoutMilliseconds = timeout ?? 0
      })
    (configuration.listenHost, configuration.icuVersion) = (try node.place.listening().host, ICUCheck.ownVersion)
    let endpoints = try MetadataEndpoint.list(metadata)
    let name = node.name
    try await NodeProcess.run(node, launch, role: "storage") { [configuration, tls = node.tls] fail in
      var metadata = MetadataClient.Configuration(
        endpoints: endpoints, tls: tls, principal: name, clusterID: configuration.clusterID)
      metadata.endpointsFile = configuration.dataDirectory + "/meta-nodes"
      (metadata.summaryReader, metadata.readsSecrets) = (.replica(of: configuration.shardID), true)
      let client = MetadataClient(metadata)
      let (engine, feed) = (Self.engine(in: configuration.engineDirectory), FollowedMetadata(client))
      let wrapper = server.map {
        Wrapper(configuration, server: $0, engine: engine, feed: feed) { try await client.catchUp() }
      }
      let storage = wrapper?.node ?? StorageNode(configuration, engine: SQLiteEngine(engine), feed: feed)
      let copy = MetadataCopy(of: client, configuration, server: storage.server)
      storage.onFailure = fail
      client.onOutdated = fail
      return NodeRole(
        server: storage.server, drain: { await storage.drain(seconds: Int(stopping.drainSeconds)) },
        start: {
          client.start()
          if let wrapper { try await wrapper.start() } else { try await storage.start() }
          copy.start()
          ICUCheck.begin(tls: tls, image: { client.image }, fail: fail)
        },
        stop: {
          await copy.flush()
          if let wrapper { await wrapper.stop() } else { await storage.stop() }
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
