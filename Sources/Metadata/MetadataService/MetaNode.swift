import MetadataRPC
import AccessControl
import EventLoop
import Logging
import Metadata
import Metrics
import RPC
import Raft
import Replica
import ReplicationGroup
import SQLTypes

/// The options of a meta process.
package struct MetaNodeConfiguration: Sendable {
  /// A member of the meta group.
  package struct Member: Sendable, Hashable {
    package var nodeID: Metadata.NodeID
    package var host: String
    package var port: Int
    package init(nodeID: Metadata.NodeID, host: String, port: Int) {
      self.nodeID = nodeID
      self.host = host
      self.port = port
    }
  }

  package var clusterID: ClusterID
  package var nodeID: Metadata.NodeID
  /// The members with which the group starts, including this one; the log overrides them later. Empty: this node waits
  /// until the leader of an existing group adds it.
  package var members: [Member]
  package var dataDirectory: String
  /// The listening address. Port 0 lets the system choose, for tests of a single node.
  package var host: String
  package var port: Int
  /// For its server, and for its connections to the other members.
  package var tls: TLSConfiguration?
  /// Timeouts and windows of consensus.
  package var raft = Options()
  /// A snapshot is taken after this many bytes of applied entries.
  package var snapshotLogBytes = 64 * 1024 * 1024
  /// Length of a segment of the log, in bytes.
  package var segmentBytes = 16 * 1024 * 1024
  /// Whether the log may start in an empty directory; false for a node that has run before.
  package var mayBegin = true
  /// How many entries before a snapshot stay in the log, for subscribers that lag a little.
  package var keptEntries: UInt64 = 50_000
  /// Roughly how many bytes of records no longer in the log are kept for audits; nil: all.
  package var archiveBytes: Int? = 1024 * 1024 * 1024
  /// A folder to which the archive moves, for example on another disk; nil: it stays in the log's directory.
  package var archiveFolder: String?
  /// How long a file is kept after it was archived; nil: a week, or for ever if `archiveBytes` is nil.
  package var archiveSeconds: Int?
  /// The limit on bytes that wait for the archive's folder while it is unavailable; nil: the disk's capacity.
  package var archiveBacklogBytes: Int?
  /// Roughly the limit on bytes of entries that stay in the log because an open operation needs them.
  package var heldBytes = 1024 * 1024 * 1024
  /// The approximate number of entries between two images along the archive.
  package var imageDistance: UInt64 = 50_000
  /// How many bytes of records are kept in memory for subscribers that keep up; others read the log.
  package var recentBytes = 4 * 1024 * 1024

  package init(
    clusterID: ClusterID, nodeID: Metadata.NodeID, members: [Member], dataDirectory: String, host: String, port: Int,
    tls: TLSConfiguration? = nil
  ) {
    self.clusterID = clusterID
    self.nodeID = nodeID
    self.members = members
    self.dataDirectory = dataDirectory
    self.host = host
    self.port = port
    self.tls = tls
  }
}

/// Why a meta node cannot start, with what to do if known.
package struct MetaNodeError: Error, Sendable, CustomStringConvertible {
  package let description: String
}

/// A meta process: a replica of the metadata log, and its service.
@LoopActor
package final class MetaNode {
  package let configuration: MetaNodeConfiguration
  /// Called once if the node cannot continue; the process should end.
  package var onFailure: (@LoopActor (String) -> Void)?

  package let server: RPCServer
  private let machine: MetadataMachine
  private let replica: Replica<MetadataMachine>
  private let service: MetadataService
  private let recorder: MembershipRecorder<MetadataMachine>
  private let admin: GroupAdmin<MetadataMachine>
  private let audit: AuditService
  private let routes: RouteService
  private let probe: (any StorageProbe)?
  private var recovery: QuorumRecovery?
  private var isRecordingRecovery = false
  private var removalWatch: RemovalWatch?
  /// Whether this node has ended because it was removed from its group; it cannot be used again.
  package private(set) var isRemoved = false
  private var lock: DirectoryLock?

  /// - Parameter probe: nil if the cluster has no storage nodes to ask.
  package init(_ configuration: MetaNodeConfiguration, probe: (any StorageProbe)? = nil) {
    (self.configuration, self.probe) = (configuration, probe)
    machine = MetadataMachine(node: configuration.nodeID, recentBytes: configuration.recentBytes)
    server = RPCServer(
      host: configuration.host, port: configuration.port, tls: configuration.tls?.acceptingTokens)
    var replicaConfiguration = ReplicaConfiguration(
      clusterID: configuration.clusterID.rawValue, groupID: "metadata", nodeID: configuration.nodeID.rawValue,
      members: configuration.members.map { member in
        let host = member.host.contains(":") ? "[\(member.host)]" : member.host
        return Member(id: member.nodeID.rawValue, address: "\(host):\(member.port)")
      },
      dataDirectory: configuration.dataDirectory + "/metadata")
    replicaConfiguration.mayBegin = configuration.mayBegin
    replicaConfiguration.raft = configuration.raft
    // Only for outcomes of transactions: `AppendDesk` hurries all other records.
    (replicaConfiguration.raft.announcesCommits, replicaConfiguration.raft.spareIntervalMilliseconds) = (false, 10)
    replicaConfiguration.raft.restMilliseconds = 1000
    replicaConfiguration.adaptToNetwork()
    replicaConfiguration.segmentBytes = configuration.segmentBytes
    replicaConfiguration.snapshotLogBytes = configuration.snapshotLogBytes
    replicaConfiguration.keptEntries = configuration.keptEntries
    // `ArchiveKeeper` applies the limits, since it knows all files.
    replicaConfiguration.archive = .all
    replicaConfiguration.archiveFolder = configuration.archiveFolder
    replicaConfiguration.recyclesSegments = false
    replicaConfiguration.heldBytes = configuration.heldBytes
    replica = Replica(
      configuration: replicaConfiguration, machine: machine, server: server, tls: configuration.tls)
    service = MetadataService(clusterID: configuration.clusterID, replica: replica)
    service.desk.gate = AccessGuard.install(at: server, role: .meta, tls: configuration.tls) {
      [machine] in machine.image
    }
    recorder = MembershipRecorder(
      replica, label: "metadata-members", image: { [machine] in machine.image }, missing: MetaMembers.commands
    ) { [service] principal, commands in await service.record(commands, principal: principal) }
    admin = GroupAdmin(.meta, clusterID: configuration.clusterID, replica: replica, recorder: recorder) { [machine] in
      machine.image
    }
    audit = AuditService(
      service, dataDirectory: configuration.dataDirectory, archiveDirectory: configuration.archiveFolder)
    routes = RouteService(service, past: audit.past)
    routes.probe = probe
  }

  /// Opens the data directory, joins the group and starts to listen.
  package func start() async throws(MetaNodeError) {
    do {
      try FileSystem.createDirectory(configuration.dataDirectory)
      try FileSystem.createDirectory(configuration.dataDirectory + "/metadata")
      lock = try DirectoryLock(configuration.dataDirectory)
      service.register(at: server)
      admin.register(at: server)
      audit.register(at: server)
      routes.register(at: server)
      recovery = try QuorumRecovery.read(configuration.dataDirectory)
      replica.refuse { [weak self] in self?.isOut($0) ?? false }
      replica.onChange = { [weak self] status in if status.isReady { self?.leads() } }
      replica.onFailure = { [weak self] error in self?.onFailure?(error.description) }
      let directory = replica.configuration.dataDirectory
      machine.tree = try TreeKeeper(directory: directory, fileRecords: configuration.imageDistance)
      let local = directory + "/log/archive"
      try FileSystem.createDirectory(local)
      if configuration.archiveBytes != 0 {
        let images = ImageArchive(
          directories: [local] + [configuration.archiveFolder].compactMap { $0 }, distance: configuration.imageDistance)
        machine.images = images
        try await images.open()
      }
      machine.archive = ArchiveKeeper(
        .init(
          chronicle: Chronicle(in: directory), local: local, folder: configuration.archiveFolder,
          owner: "node \(configuration.nodeID) of cluster \(ByteaText.hexadecimal(configuration.clusterID.rawValue))",
          maximumBytes: configuration.archiveBytes, maximumAgeSeconds: configuration.archiveSeconds,
          maximumBacklogBytes: configuration.archiveBacklogBytes), probe: probe)
      try await replica.start()
      machine.tree?.begin(replica)
      machine.archive?.begin(replica)
      audit.history.start()
      audit.permanent.start(tls: configuration.tls)
      try server.start()
      removalWatch = RemovalWatch(service, tls: configuration.tls) { [weak self] in self?.removed() }
      machine.labels.start { [service, configuration] in await service.recordAtLeader($0, tls: configuration.tls) }
    } catch {
      await stop()
      throw MetaNodeError(description: "\(error)")
    }
    server.health.set(MetadataMethods.service, .serving)
  }

  /// Hands the leadership over, if it has it and another member can take it.
  package func drain() async {
    if replica.isLeader { try? await replica.transferLeadership() }
  }

  /// Leaves the group, ends all streams and releases the data directory.
  package func stop() async {
    removalWatch?.stop()
    machine.labels.stop()
    await server.shutdown(graceMilliseconds: 100)
    await replica.stop()
    audit.close()
    machine.tree?.close()
    machine.images?.close()
    machine.archive?.close()
    machine.close()
    lock = nil
  }

  /// Whether the member was removed permanently: by a forced recovery of this node, or in the metadata.
  private func isOut(_ member: UInt64) -> Bool {
    recovery?.excludes(member, from: replica) == true
      || machine.image.removedNodes.contains(Metadata.NodeID(rawValue: member))
  }

  private func leads() {
    guard let recovery, !recovery.isRecorded, !isRecordingRecovery, replica.status.term > recovery.term else {
      return recordMembers()
    }
    isRecordingRecovery = true
    Task { @LoopActor in
      if await self.service.record(recovery, logger: Logger(label: "metadata-members")) {
        self.recovery?.isRecorded = true
        try? self.recovery?.write(self.configuration.dataDirectory)
      }
      self.isRecordingRecovery = false
      self.recordMembers()
    }
  }

  /// Does nothing if the log names no meta nodes: whoever creates a cluster registers its first nodes.
  private func recordMembers() {
    guard machine.image.nodes.values.contains(where: { $0.role == .meta }) else { return }
    recorder.wake(principal: "meta \(configuration.nodeID)")
  }

  private func removed() {
    isRemoved = true
    onFailure?(
      "node \(configuration.nodeID) was removed from the group of meta nodes. Its id is never used again; "
        + "\(configuration.dataDirectory) can be deleted")
  }

  /// The listening port; 0 before the start.
  package var port: Int { server.port }

  package var status: ReplicaStatus { replica.status }

  /// The paths of the methods served.
  package var methods: [String] { server.methods }

  /// The number of subscriptions, and the bytes buffered for subscribers.
  package var subscribers: (count: Int, heldBytes: Int) { (service.hub.count, service.hub.heldBytes) }

  /// The committed state, as far as applied here.
  package var image: Image { machine.image }

  /// The metrics of the process.
  package var metrics: MetricSet {
    var set = service.metrics
    set.add(replica.metrics)
    set.add(server.metrics)
    return set
  }

  /// Why this node cannot serve clients now; nil: it can.
  package var unreadiness: String? {
    let status = replica.status
    guard port != 0 else { return "the log is being opened" }
    if status.isDiskFull { return "the disk of \(configuration.dataDirectory) is full" }
    return status.leaderID == nil ? "no leader is known" : nil
  }

  /// Takes a snapshot now; returns its last entry.
  @discardableResult
  package func takeSnapshot() async throws(MetaNodeError) -> UInt64 {
    do { return try await replica.takeSnapshot() } catch { throw MetaNodeError(description: error.description) }
  }
}
