import Metadata
import ProtocolStorage

extension ClusterReport {
  /// A wrapper's MySQL server.
  package struct MySQLServer: Codable, Sendable {
    var address: String
    /// As its wrapper says: "primary", "replica", "detached", "rebuilding", "starting" or "unreachable". Otherwise
    /// "unknown" (the wrapper does not answer) or "" (not queried: a past image).
    var state: String
    var version: String?
    /// For a replica: how far it is behind with applying.
    package var lagSeconds: UInt64?
    /// For the primary: how many replicas acknowledge its commits.
    var acknowledgingReplicas: UInt32?
    var problem: String?

    enum CodingKeys: String, CodingKey {
      case address, state, version, problem
      case lagSeconds = "lag_seconds"
      case acknowledgingReplicas = "acknowledging_replicas"
    }

    /// Whether it is the primary or follows the primary.
    package var isReplicating: Bool { state == "primary" || state == "replica" }

    /// A replica that lags more than this is reported, because a failover waits until it has caught up.
    fileprivate static let toleratedLagSeconds: UInt64 = 10

    fileprivate var text: String {
      let parts = [
        state, lagSeconds.map { "\($0) s behind" },
        acknowledgingReplicas.map { "\($0) \($0 == 1 ? "replica acknowledges" : "replicas acknowledge")" },
        version.map { "MySQL \($0)" },
      ]
      return parts.compactMap { $0 }.joined(separator: ", ")
    }
  }

  /// One line for each server of a MySQL shard; none for another shard.
  package func serverLines(of shard: UInt32, withProblems: Bool = true) -> [String] {
    nodes.filter { $0.shard == shard }.compactMap { node in
      guard let server = node.mysql else { return nil }
      return "  server \(server.address) (\(node.name))" + (server.text.isEmpty ? "" : ": \(server.text)")
        + (withProblems ? server.problem.map { "; \($0)" } ?? "" : "")
    }
  }

  /// The servers that do not replicate although their wrappers answer, with what to do.
  var serverAbsences: [String] {
    nodes.compactMap { node in
      guard let server = node.mysql, node.state == "up", !server.isReplicating || server.problem != nil else {
        return nil
      }
      let start = "The MySQL server \(server.address) of \(node.name)"
      let problem = server.problem.map { ": \($0.hasSuffix(".") ? String($0.dropLast()) : $0)." } ?? "."
      let hasOthers = nodes.count { $0.shard == node.shard } > 1
      return switch server.state {
      case "unreachable":
        "\(start) does not answer\(problem) Start it."
          + (hasOthers ? " If its data is lost, start an empty server at that address." : "")
      case "rebuilding": "\(start) is being rebuilt from the primary\(problem)"
      case "detached": "\(start) waits for a primary\(problem)"
      case "primary", "replica": "\(start) has a problem\(problem)"
      default: "\(start) is \(server.state)\(problem)"
      }
    }
  }

  /// Why MySQL shards do not serve, with what to do.
  var mysqlOutages: [String] {
    shards.filter { $0.isMySQL && $0.leader == nil && !$0.isLeftOut }.map { shard in
      let servers = nodes.filter { $0.shard == shard.id }.compactMap(\.mysql)
      let ready = servers.count { !["unknown", "unreachable"].contains($0.state) }
      let needed = servers.count / 2 + 1
      let start =
        shard.primary.map { "The primary of shard \(shard.id) (\($0)) does not serve." }
        ?? "Shard \(shard.id) has no primary."
      if ready < needed {
        return servers.count == 1
          ? "\(start) Start its MySQL server and its wrapper."
          : "\(start) Start at least \(needed) of its \(servers.count) MySQL servers, each with its wrapper."
      }
      guard nodes.contains(where: { $0.role == "manager" && $0.state == "up" }) else {
        return "\(start) Start a cluster manager, which elects the primary."
      }
      return "\(start) If this lasts longer than a failover, see the problems of its servers, and the wrappers' logs."
    }
  }

  var mysqlWarnings: [String] {
    let late = nodes.compactMap { node -> String? in
      guard let server = node.mysql, let lag = server.lagSeconds, lag > MySQLServer.toleratedLagSeconds else {
        return nil
      }
      return
        "The MySQL server \(server.address) of \(node.name) is \(lag) s behind. A failover waits until it has caught up."
    }
    return late
      + shards.filter(\.isLeftOut).map {
        "Shard \($0.id) was left out of the backup, so its tables have no rows. Drop them, then: kunlog shard remove \($0.id)"
      }
  }
}

extension ClusterReport.MySQLServer {
  /// What the metadata log knows of it.
  init(_ server: MySQLReplication.Server, state: String) { self.init(address: server.description, state: state) }

  mutating func update(with status: Kunlog_Storage_V1_MySQLServerStatus) {
    state = status.state
    version = status.version.isEmpty ? nil : status.version
    problem = status.problem.isEmpty ? nil : status.problem
    lagSeconds = state == "replica" ? status.lagSeconds : nil
    acknowledgingReplicas = state == "primary" ? status.acknowledgingReplicas : nil
  }
}

extension ClusterReport.Shard {
  var isMySQL: Bool { term != nil }

  /// See `ShardDefinition.isLeftOut`.
  package var isLeftOut: Bool { isMySQL && replicas.isEmpty }
}
