import ArgumentParser
import CommandSupport
import Deployment
import Metadata
import MetadataService
import Monitoring

/// `kunlog meta [run]`: runs one replica of the metadata log.
struct MetaRun: RoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "run", abstract: "Run a meta node, which holds one copy of the cluster's metadata.")

  @OptionGroup var node: NodeOptions
  @OptionGroup var failover: FailoverOption

  @Option(name: .long, help: "Data directory.")
  var data: String

  @Option(
    name: .long, parsing: .singleValue,
    help: "An initial meta node of the cluster: id=host:port. Repeat for each, including this node.")
  var member: [Member] = []

  @Option(
    name: .long,
    help: """
      Size limit in MB for old routine records, such as outcomes of transactions; all: keep every record. Definitions \
      are kept for ever.
      """
  )
  var archiveMB = ArchiveLimit.megabytes(1024)

  @Option(
    name: .long,
    help: """
      The archive's folder (default: in the data directory). The node keeps running if this folder is full or \
      missing.
      """
  )
  var archive: String?

  @Option(
    name: .long, help: "How many days routine records stay in the archive (default: 7; no limit with --archive-mb all)."
  )
  var archiveDays: Int?

  @Option(
    name: .long,
    help: """
      How many MB of records are queued while the --archive folder is not writable; beyond that, the oldest are \
      dropped (default: unlimited).
      """
  )
  var archiveBacklogMB: Int?

  @Flag(
    name: .long,
    help: "Join an existing group: wait for 'kunlog meta member add' or 'replace' to add this node.")
  var join = false

  @Option(name: .long, help: "Save a snapshot of the metadata each time the log has grown by this many MB.")
  var snapshotMB = 64

  func validate() throws {
    guard archiveDays ?? 1 > 0, archiveBacklogMB ?? 1 > 0 else {
      throw ValidationError("--archive-days and --archive-backlog-mb must be above 0.")
    }
    guard archiveBacklogMB == nil || archive != nil else {
      throw ValidationError("--archive-backlog-mb requires --archive.")
    }
    guard (1...1_000_000).contains(snapshotMB) else {
      throw ValidationError("--snapshot-mb must be between 1 and 1000000.")
    }
    guard join != !member.isEmpty else {
      throw ValidationError(
        join
          ? "Omit --member with --join: the group's leader tells a new node about the others."
          : "Specify each initial member of the group (--member), or --join if the group already exists.")
    }
    guard join || member.contains(where: { $0.id == node.nodeID }) else {
      throw ValidationError("The initial members do not include this node: add --member \(node.nodeID)=HOST:PORT.")
    }
  }

  func run(_ launch: NodeLaunch) async throws {
    let listen = try node.place.listening()
    var configuration = MetaNodeConfiguration(
      clusterID: try node.cluster(), nodeID: NodeID(rawValue: node.nodeID),
      members: member.map { .init(nodeID: NodeID(rawValue: $0.id), host: $0.endpoint.host, port: $0.endpoint.port) },
      dataDirectory: data, host: listen.host, port: listen.port, tls: node.tls)
    configuration.mayBegin = !node.existing
    configuration.raft.failoverTimeoutMilliseconds = failover.milliseconds ?? 0
    configuration.archiveBytes = archiveMB.bytes
    configuration.archiveFolder = archive
    configuration.archiveSeconds = archiveDays.map { $0 * 86_400 }
    configuration.archiveBacklogBytes = archiveBacklogMB.map { $0 * 1024 * 1024 }
    configuration.snapshotLogBytes = snapshotMB * 1024 * 1024
    try await NodeProcess.run(node, launch, role: "meta") { fail in
      let meta = MetaNode(configuration, probe: StorageNodeProbe(tls: node.tls))
      meta.onFailure = fail
      let targets = MonitoringTargets(tls: node.tls)
      var monitoring = MonitoringSource(metrics: { meta.metrics }, unreadiness: { meta.unreadiness })
      monitoring.targets = { await targets.json(meta.image) }
      return NodeRole(
        server: meta.server, drain: { await meta.drain() },
        start: { try await meta.start() }, stop: { await meta.stop() },
        failureCode: { meta.isRemoved ? removedExitCode : 1 },
        monitoring: monitoring)
    }
  }
}

/// The size limit of the archive.
enum ArchiveLimit: ExpressibleByArgument, Equatable {
  case megabytes(Int)
  case all

  init?(argument: String) {
    if argument == "all" {
      self = .all
    } else if let number = Int(argument), (0...1_000_000_000).contains(number) {
      self = .megabytes(number)
    } else {
      return nil
    }
  }

  var defaultValueDescription: String { if case .megabytes(let number) = self { "\(number)" } else { "all" } }

  /// nil: unlimited.
  var bytes: Int? { if case .megabytes(let number) = self { number * 1024 * 1024 } else { nil } }
}
