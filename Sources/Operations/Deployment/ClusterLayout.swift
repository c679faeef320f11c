import CommandSupport
import EventLoop
import Metadata
import MetadataClient
import Passwords
import Reports
import SQLTypes

/// One supervised process.
package struct ProcessLayout: Codable, Hashable, Sendable {
  package var role: String
  package var name: String
  package var nodeID: UInt64
  package var host: String
  /// The gRPC port.
  package var port: Int
  /// Port for the PostgreSQL protocol; compute nodes only.
  package var postgresPort: Int?
  /// The same for MySQL's protocol; nil in quick starts that have none.
  package var mysqlPort: Int?
  /// The shard served by a storage node.
  package var shard: UInt32?
  /// Port for metrics over HTTP; nil in quick starts made before metrics existed.
  package var metricsPort: Int?
  /// Added after the first start (`kunlog shard add`, `storage add`, `compute add`).
  var isAdded: Bool?
  /// A meta or storage node that joined an existing group.
  var joins: Bool?
  /// nil in a quick start.
  package var machine: String?
  /// Further words of its command line.
  package var options: [String]?
  /// The server of a storage node that is a wrapper.
  package var mysqlServer: MySQLServerURL?

  /// The role of a MySQL server that a quick start runs. It is no node, and has its wrapper's number and shard.
  package static let serverRole = "mysqld"

  package var id: NodeID { NodeID(rawValue: nodeID) }
  package var endpoint: MetadataEndpoint { MetadataEndpoint(host: host, port: port) }
  /// Everywhere it listens.
  package var endpoints: [Endpoint] {
    [port, postgresPort, mysqlPort, metricsPort].compactMap { $0 }.map { Endpoint(host: host, port: $0) }
  }
  var replicates: Bool { role == "meta" || role == "storage" }

  enum CodingKeys: String, CodingKey {
    case role, name, host, port, shard, joins, machine, options
    case isAdded = "is_added"
    case nodeID = "node_id"
    case postgresPort = "postgres_port"
    case mysqlPort = "mysql_port"
    case metricsPort = "metrics_port"
    case mysqlServer = "mysql_server"
  }
}

/// The processes of a quick start, or of a cluster on several machines, and their ports.
package struct ClusterLayout: Codable, Hashable, Sendable {
  /// Incremented when the directory's format changes; other formats are refused.
  package static let currentFormat = 1

  var format: Int
  /// 32 hexadecimal digits.
  package var clusterID: String
  /// The nodes.
  package var processes: [ProcessLayout]
  /// The MySQL servers that a quick start runs itself, and the path of their program.
  package var mysqlServers: [ProcessLayout]?
  package var mysqld: String?
  /// Per compute node; nil: the default.
  package var maxConnections: Int?
  package var computeLoops: Int?
  /// For the storage nodes of a quick start; nil: the default.
  package var failoverTimeoutMilliseconds: UInt64?
  /// Whether a quick start was last started with `--remote-clients`.
  package var acceptsRemoteClients: Bool?
  /// These come from a description: where supervisors listen, the classes of shards by their numbers, and the highest
  /// number that a node has had.
  package var name: String?
  package var machines: [String: Endpoint]?
  var shardClasses: [String: String]?
  package var lastNodeID: UInt64?

  enum CodingKeys: String, CodingKey {
    case format, processes, name, machines, mysqld
    case mysqlServers = "mysql_servers"
    case shardClasses = "shard_classes"
    case lastNodeID = "last_node_id"
    case maxConnections = "max_connections"
    case computeLoops = "compute_loops"
    case failoverTimeoutMilliseconds = "failover_timeout_ms"
    case acceptsRemoteClients = "accepts_remote_clients"
    case clusterID = "cluster_id"
  }

  /// A new identity without processes.
  package static func empty() -> ClusterLayout {
    ClusterLayout(format: currentFormat, clusterID: ByteaText.hexadecimal(SecureRandom.bytes(16)), processes: [])
  }

  /// Three meta nodes, two shards of three storage nodes, three compute nodes, one manager. Node ports count up from
  /// `nodePort`: meta, storage (with 6001, shard 1 has 6004 to 6006), compute, manager. Metrics ports count up from
  /// `metricsPort` in the same order.
  package static func standard(
    clusterID: String, host: String, nodePort: Int, postgresPort: Int, metricsPort: Int
  ) -> ClusterLayout {
    var processes: [ProcessLayout] = []
    func add(_ role: String, _ name: String, id: UInt64, postgresPort: Int? = nil, shard: UInt32? = nil) {
      processes.append(
        ProcessLayout(
          role: role, name: name, nodeID: id, host: host, port: nodePort + processes.count, postgresPort: postgresPort,
          shard: shard, metricsPort: metricsPort + processes.count))
    }
    for number in 1...3 { add("meta", "meta-\(number)", id: UInt64(number)) }
    for shard in 1...2 {
      for number in 1...3 {
        add("storage", "storage-\(shard)-\(number)", id: UInt64(10 * shard + number), shard: UInt32(shard))
      }
    }
    for number in 1...3 {
      add("compute", "compute-\(number)", id: UInt64(100 + number), postgresPort: postgresPort + number - 1)
    }
    add("manager", "manager-1", id: 201)
    return ClusterLayout(format: currentFormat, clusterID: clusterID, processes: processes)
  }

  /// Where compute nodes listen for SQL clients; nil: on their own addresses.
  package var clientHost: String? { acceptsRemoteClients == true ? "0.0.0.0" : nil }
  package var nodePort: Int { processes.first?.port ?? 0 }
  package var postgresPort: Int { processes.compactMap(\.postgresPort).first ?? 0 }
  package var metricsPort: Int? { processes.compactMap(\.metricsPort).first }
  /// Everything that a supervisor runs: nodes and MySQL servers.
  package var supervised: [ProcessLayout] { processes + (mysqlServers ?? []) }
  /// The shards whose MySQL servers the quick start runs, in ascending order.
  package var ownMySQLShards: [UInt32] { Set((mysqlServers ?? []).compactMap(\.shard)).sorted() }
  /// All TCP ports that the processes listen on.
  package var ports: [Int] {
    supervised.flatMap(\.endpoints).map(\.port)
  }

  package var mysqlPort: Int? { processes.compactMap(\.mysqlPort).first }

  /// The layout with ports for MySQL's clients from this one on; nil if they overlap with others.
  package func with(mysqlPort first: Int) -> ClusterLayout? {
    var layout = self
    for (number, place) in processes.indices.filter({ processes[$0].role == "compute" }).enumerated() {
      layout.processes[place].mysqlPort = first == 0 ? nil : first &+ number
    }
    return Set(layout.ports).count == layout.ports.count && layout.ports.allSatisfy((1...65535).contains) ? layout : nil
  }

  package func processes(role: String) -> [ProcessLayout] { processes.filter { $0.role == role } }

  package var clusterIdentity: ClusterID? { ClusterID(hexadecimal: clusterID) }
}
