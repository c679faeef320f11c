import Raft
import ReplicaCore
import SegmentedLog

/// Configuration of a replica. Sizes in bytes, times in milliseconds.
package struct ReplicaConfiguration: Sendable {
  /// The cluster's id, 16 bytes.
  package var clusterID: [UInt8]
  /// The group's name within the cluster, the same on all members.
  package var groupID: String
  /// This member's id.
  package var nodeID: NodeID
  /// The group's initial voters; a configuration in the log takes precedence.
  package var members: [Member]
  /// A directory for this replica only: the log in `log`, snapshots in `snapshots`.
  package var dataDirectory: String
  /// Whether the log may be created in an empty directory. False for a member that had one: its disk was lost, and its
  /// promises with it.
  package var mayBegin = true
  /// Timeouts and windows of consensus.
  package var raft = Options()
  /// Size of a log segment.
  package var segmentBytes = 16 * 1024 * 1024
  /// Most bytes of recent entries in memory.
  package var cacheBytes = 4 * 1024 * 1024
  /// The longest proposal; longer ones are refused. Limited by what fits into one message.
  package var maximumEntryBytes = 15 * 1024 * 1024
  /// Take a snapshot after this many bytes of applied entries, or after the latest snapshot's size if larger.
  package var snapshotLogBytes = 64 * 1024 * 1024
  /// How many entries before a snapshot stay in the log, for followers and subscribers that are slightly behind.
  package var keptEntries: UInt64 = 50_000
  /// Approximate limit on the size of entries that stay in the log before a snapshot.
  package var keptBytes = 256 * 1024 * 1024
  /// What to keep of log segments that are no longer needed.
  package var archive = ArchiveRetention.none
  /// Folder to which archived segments are moved; nil: they stay in the log's directory.
  package var archiveFolder: String?
  /// Whether files of dropped segments are reused; see `LogConfiguration`.
  package var recyclesSegments = true
  /// Whether a start skips the entries of full segments; see `LogConfiguration`.
  package var keepsSegmentIndexes = false
  /// Approximate limit on the size of entries kept for operations under way (`StateMachine.heldIndex`).
  package var heldBytes = 1024 * 1024 * 1024
  /// How long followers collect committed entries; see `ReplicaOptions`.
  package var applyDelayMilliseconds: UInt64 = 0
  /// Most bytes of entries applied in one batch.
  package var applyBatchBytes = 1024 * 1024
  /// How long a read waits for confirmation, for instance while there is no leader.
  package var readTimeoutMilliseconds = 3_000
  /// Seed of the random timeouts; nil: random per process.
  package var seed: UInt64?

  /// Makes a configuration with the defaults.
  package init(clusterID: [UInt8], groupID: String, nodeID: NodeID, members: [Member], dataDirectory: String) {
    self.clusterID = clusterID
    self.groupID = groupID
    self.nodeID = nodeID
    self.members = members
    self.dataDirectory = dataDirectory
  }

  var core: ReplicaOptions {
    var options = ReplicaOptions()
    options.raft = raft
    options.snapshotLogBytes = snapshotLogBytes
    options.keptEntries = keptEntries
    options.applyDelayMilliseconds = applyDelayMilliseconds
    return options
  }

  var log: LogConfiguration {
    var log = LogConfiguration(
      identity: LogIdentity(clusterID: clusterID, groupID: groupID, nodeID: nodeID),
      initialMembers: Configuration(voters: members))
    log.segmentBytes = segmentBytes
    log.cacheBytes = cacheBytes
    log.archive = archive
    log.recyclesSegments = recyclesSegments
    log.keepsSegmentIndexes = keepsSegmentIndexes
    log.mayBegin = mayBegin
    log.newDisk = UInt64.random(in: 1...UInt64.max)
    return log
  }
}

extension ReplicaConfiguration {
  /// Lets timeouts follow the round trip, and leaders hand over in a partial partition.
  package mutating func adaptToNetwork() {
    raft.maximumElectionTimeoutMilliseconds = 3000
    // After a partition, some connections recover more than a second before others. That must not move the leader.
    raft.partialPartitionMilliseconds = 2000
  }
}
