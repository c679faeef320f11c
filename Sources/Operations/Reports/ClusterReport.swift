import CommandSupport
import Coordination
import FoundationEssentials
import Metadata
import MetadataAudit

/// The cluster as reported by its nodes: the output of `kunlog cluster status`.
package struct ClusterReport: Codable, Sendable {
  package struct Node: Codable, Sendable {
    package var id: UInt64
    package var name: String
    package var role: String
    var address: String
    /// Address for the PostgreSQL protocol; compute nodes only.
    var postgresAddress: String?
    package var shard: UInt32?
    /// "up" (reports that it serves), "starting" (answers otherwise), "stuck" (a compute node that has not started any
    /// client's statement for seconds), "down" (does not answer), "" (not queried: a past image).
    var state: String
    /// In its replication group: "leader", "follower", …
    package var groupRole: String?
    var term: UInt64?
    package var commitIndex: UInt64?
    package var appliedIndex: UInt64?
    var lastIndex: UInt64?
    /// The last metadata record it has consumed.
    var metadataIndex: UInt64?
    var tablets: UInt64?
    var sizeBytes: UInt64?
    /// Why the metadata log marks it as failed.
    package var failure: String?
    /// It is being drained; seconds left for its sessions.
    package var drainSeconds: UInt32?
    /// Its program; nil if it does not say.
    package var version: String?
    /// nil if it does not say.
    var zone: String?
    /// Set for a wrapper.
    package var mysql: MySQLServer?
    /// What is wrong with its disk or its clock.
    var warnings: [String] = []
    /// What it does not serve.
    var outages: [String] = []
    /// Tables that it has set aside, because logged changes conflict with their rows.
    var setAside: [String] = []
    /// How much of its log each replication slot needs.
    var slotLagBytes: [String: UInt64] = [:]

    enum CodingKeys: String, CodingKey {
      case id, name, role, address, shard, state, term, tablets, failure, version, zone, mysql
      case postgresAddress = "postgres_address"
      case groupRole = "group_role"
      case commitIndex = "commit_index"
      case appliedIndex = "applied_index"
      case lastIndex = "last_index"
      case metadataIndex = "metadata_index"
      case sizeBytes = "size_bytes"
      case drainSeconds = "drain_seconds"
    }
  }

  package struct Shard: Codable, Sendable {
    var id: UInt32
    var name: String
    /// Name of the leading storage node; nil if there is none.
    package var leader: String?
    var replicas: [String]
    var tablets: Int
    /// The class of its storage.
    var shardClass: String
    /// "SQLite" or "MySQL".
    var kind: String
    /// For a MySQL shard, as the metadata log has them. The primary is named by its wrapper; nil: during an election.
    package var term: UInt64?
    var primary: String?

    enum CodingKeys: String, CodingKey {
      case id, name, leader, replicas, tablets, kind, term, primary
      case shardClass = "class"
    }

    init(_ shard: ShardDefinition, leader: String?, _ image: Image) {
      func name(of node: NodeID) -> String { image.nodes[node]?.name ?? String(node.rawValue) }
      (id, self.name, self.leader, replicas) = (shard.id.rawValue, shard.name, leader, shard.replicas.map(name))
      (tablets, shardClass) = (image.tabletCounts[shard.id] ?? 0, shard.shardClass)
      (kind, term, primary) = (shard.capabilities.kindName, shard.mysql?.term, shard.mysql?.primary.map(name))
    }
  }

  struct Slot: Codable, Sendable {
    var name: String
    var state: String
    /// The log that it needs, of all shards together.
    var lagBytes: UInt64

    enum CodingKeys: String, CodingKey {
      case name, state
      case lagBytes = "lag_bytes"
    }
  }

  var clusterID: String
  /// The last metadata record that this client has seen.
  var metadataIndex: UInt64
  /// Name of the leading meta node; nil if there is none.
  var metadataLeader: String?
  package var nodes: [Node]
  package var shards: [Shard]
  /// Replication slots; nil if there are none.
  var slots: [Slot]?
  /// See `BackgroundWork`; nil if it runs. This is no warning, because a restored cluster is healthy.
  var isBackgroundPaused: Bool?
  /// Whether the report comes from a past image, without answers from the nodes.
  package var isPast = false
  /// What does not serve, and what needs care.
  package var outages: [String] = []
  package var warnings: [String] = []

  package var absences: [String] {
    nodes.filter { $0.state != "up" }.map {
      "\($0.name) at \($0.address) \($0.state == "down" ? "does not answer" : "is " + $0.state)."
    } + nodes.filter { $0.groupRole == "preCandidate" }.map { "\($0.name) hears no leader." } + serverAbsences
  }

  /// The report with what follows from the nodes' answers.
  func judged() -> ClusterReport {
    var report = self
    report.outages = groups.filter { !$0.hasLeader }.map(\.outage) + mysqlOutages + nodes.flatMap(\.outages)
    if !nodes.contains(where: { $0.role == "compute" && $0.state == "up" }) {
      report.outages.append("No compute node takes clients.")
    }
    report.warnings = absences + mysqlWarnings + nodes.flatMap(\.warnings)
    // A cluster in which no group has three members was made so on purpose.
    let wanted = min(3, groups.map(\.members.count).max() ?? 0)
    report.warnings += groups.filter { $0.members.count < wanted }.map(\.shortage)
    report.warnings += groups.compactMap(\.zoneWarning)
    for shard in shards {
      let replicas = nodes.filter { $0.shard == shard.id }
      for table in Set(replicas.flatMap(\.setAside)).sorted() {
        let names = replicas.filter { $0.setAside.contains(table) }.map(\.name)
        let text =
          "Table \(table) is set aside on \(names.joined(separator: ", ")): committed changes conflict with its rows. "
          + "To list them and bring it back: kunlog table recover \(table)"
        report.warnings.append(text)
      }
    }
    return report
  }

  enum CodingKeys: String, CodingKey {
    case nodes, shards, slots, outages, warnings
    case clusterID = "cluster_id"
    case metadataIndex = "metadata_index"
    case metadataLeader = "metadata_leader"
    case isBackgroundPaused = "background_paused"
  }

  package var json: String { JSONOutput.text(self) }

  /// For humans.
  package var table: String {
    var table = TextTable(header: [
      "node", "name", "role", "address", "state", "group", "term", "committed", "applied", "metadata",
    ])
    func text(_ number: UInt64?) -> String { number.map(String.init) ?? "" }
    for node in nodes {
      table.add([
        String(node.id), node.name, node.shard.map { "\(node.role) (shard \($0))" } ?? node.role,
        node.postgresAddress.map { "\(node.address), psql \($0)" } ?? node.address, node.stateText,
        node.groupRole ?? "",
        text(node.term), text(node.commitIndex), text(node.appliedIndex), text(node.metadataIndex),
      ])
    }
    let up = nodes.count { $0.state == "up" }
    let state = isPast ? "\(nodes.count) nodes" : "\(up) of \(nodes.count) nodes up"
    var lines = ["cluster \(clusterID): \(state), metadata log at \(metadataIndex)", table.text]
    for shard in shards {
      lines.append(
        "shard \(shard.id) (\(shard.name)): \(members(of: shard)), \(shard.tablets) tablets"
          + (shard.shardClass == ShardClass.hot ? "" : ", class \(shard.shardClass)"))
      // The warnings below have the problems.
      lines += serverLines(of: shard.id, withProblems: false)
    }
    for zone in Set(nodes.compactMap(\.zone)).sorted() {
      lines.append("zone \(zone): " + nodes.filter { $0.zone == zone }.map(\.name).joined(separator: ", "))
    }
    lines += (slots ?? []).map { "slot \($0.name): \($0.state), \(ByteText.size($0.lagBytes)) behind" }
    for node in nodes {
      guard let failure = node.failure else { continue }
      lines.append("\(node.name) has failed: \(failure)." + (advice(for: node).map { " \($0)" } ?? ""))
    }
    if isBackgroundPaused == true { lines.append(BackgroundWork.pauseNotice()) }
    return (lines + outages + warnings).joined(separator: "\n")
  }

  private func members(of shard: Shard) -> String {
    guard let term = shard.term else {
      return (isPast ? "" : "leader \(shard.leader ?? "none"), ") + "replicas \(shard.replicas.joined(separator: ", "))"
    }
    return shard.isLeftOut ? "MySQL, left out of the backup" : "MySQL, term \(term), primary \(shard.primary ?? "none")"
  }
}

extension ClusterReport.Node {
  /// Nodes of the first release do not tell their version, and stop without draining.
  package var isOfFirstRelease: Bool { state != "down" && version == nil }

  /// The state as shown in the table.
  var stateText: String {
    let words = [state, failure == nil ? "" : "failed", drainSeconds == nil ? "" : "draining"].filter { !$0.isEmpty }
    return words.joined(separator: ", ")
  }
}

extension ClusterReport {
  /// The cluster according to an image.
  package init(past image: Image) {
    self.init(
      clusterID: image.clusterID?.hexadecimal ?? "", metadataIndex: image.index, metadataLeader: nil,
      nodes: image.nodes.values.sorted { $0.id < $1.id }.map { definition in
        let shard = image.shards.values.first { $0.replicas.contains(definition.id) }
        return Node(
          id: definition.id.rawValue, name: definition.name, role: "\(definition.role)",
          address: "\(definition.host):\(definition.port)",
          postgresAddress: definition.postgresPort.map { "\(definition.host):\($0)" },
          shard: shard?.id.rawValue, state: "", failure: definition.failure, drainSeconds: definition.drainSeconds,
          mysql: shard?.mysql?.servers[definition.id].map { MySQLServer($0, state: "") })
      },
      shards: image.shards.values.sorted { $0.id < $1.id }.map { Shard($0, leader: nil, image) }, isPast: true)
  }
}
