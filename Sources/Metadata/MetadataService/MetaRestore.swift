import EventLoop
import Metadata
import MetadataLog
import MetadataWire
import Raft
import Replica

/// `kunlog meta restore`: data directories for a new group of meta nodes, from a backup. Blocks: for commands only.
///
/// The new group is another cluster: it has a new id, so that it rejects nodes of the old one, and its first record
/// names its origin (`ClusterRestored`). Only `kunlog meta rebuild` keeps the id. The history continues: that record names the backup's last one and its hash.
@LoopActor
package struct MetaRestore {
  /// The first record of the new group's log.
  package let record: Record
  /// The state after it.
  package let image: Image
  private let body: [UInt8]
  private let contents: MetadataBackup.Contents
  private let members: [Member]

  /// - Parameters:
  ///   - contents: of the verified backup.
  ///   - clusterID: the new cluster's, random.
  ///   - members: the new group; their ids must not be those of other nodes, or of removed ones.
  ///   - further: more events for the first record.
  ///   - index: of that record; nil: the next one.
  package init(
    _ contents: MetadataBackup.Contents, clusterID: ClusterID, clusterName: String? = nil,
    members: [MetaNodeConfiguration.Member], principal: String, further: [Event] = [], index: UInt64? = nil
  ) throws(MetaNodeError) {
    self.contents = contents
    guard !FeatureLevel.isBetweenReleases(contents.image.featureLevel) else {
      throw MetaNodeError(
        description: "restore this backup with release 11a5c3b, because "
          + FeatureLevel.betweenReleasesText(contents.image.featureLevel))
    }
    for member in members {
      if contents.image.removedNodes.contains(member.nodeID) {
        throw MetaNodeError(
          description: "node \(member.nodeID) was removed from the cluster, and its id is never used again: "
            + "use another id for the new node")
      }
      if let node = contents.image.nodes[member.nodeID], node.role != .meta {
        throw MetaNodeError(
          description:
            "id \(member.nodeID) belongs to \(node.role) node \(node.name): use another id for the new meta node")
      }
    }
    self.members = members.map { member in
      let host = member.host.contains(":") ? "[\(member.host)]" : member.host
      return Member(id: member.nodeID.rawValue, address: "\(host):\(member.port)")
    }
    let header = contents.header
    var events: [Event] = []
    if contents.image.featureLevel < FeatureLevel.restoration {
      events.append(.featureLevelRaised(FeatureLevel.restoration))
    }
    events.append(
      .clusterRestored(
        RestoredCluster(
          clusterID: clusterID, name: clusterName ?? header.clusterName, originID: header.clusterID,
          originIndex: header.index, originHash: header.hash)))
    if clusterID != header.clusterID { events.append(.settingChanged(name: BackgroundWork.pausedName, value: "on")) }
    if contents.image.permanent.firstIndex > 0, header.historyAfter == nil || contents.lacksPermanentRecords {
      events.append(
        .settingChanged(name: PermanentTree.restartSetting, value: "restored without the records up to \(header.index)")
      )
    }
    do throws(WireError) {
      body = try RecordBody(
        after: header.index, header.hash, timeMicroseconds: Loop.wallClockMicroseconds(), principal: principal,
        requestID: nil, cause: nil, events: events + further
      ).encoded()
      record = try Record(body: body, index: index ?? header.index + 1, term: header.term + 1)
    } catch { throw MetaNodeError(description: "\(error)") }
    image = contents.image.applying(record)
  }

  /// Writes a member's data directory.
  /// - Parameter records: returns the backup's records, in order, then nil.
  package func write(
    _ directory: String, node: Metadata.NodeID, records: () throws -> MetadataBackup.SealedRecord?
  ) throws {
    guard let clusterID = image.clusterID else { return }
    try FileSystem.createDirectory(directory + "/metadata")
    let configuration = ReplicaConfiguration(
      clusterID: clusterID.rawValue, groupID: "metadata", nodeID: node.rawValue, members: members,
      dataDirectory: directory + "/metadata")
    var snapshot = ImageSnapshot.Writer(contents.image)
    var next = (contents.header.historyAfter ?? 0) + 1
    var gap = contents.header.index + 1
    var following = [
      NewReplicaDirectory.withoutGaps(
        [CommittedEntry(index: record.index, term: record.term, payload: body)], next: &gap)
    ]
    try NewReplicaDirectory.create(
      configuration, at: LogPosition(index: contents.header.index, term: contents.header.term),
      pieces: { try snapshot.next() },
      history: {
        guard contents.header.historyAfter != nil else { return nil }
        var entries: [CommittedEntry] = []
        var bytes = 0
        while bytes < 1 << 20, let sealed = try records() {
          entries.append(CommittedEntry(index: sealed.record.index, term: sealed.record.term, payload: sealed.body))
          bytes += sealed.body.count
        }
        return entries.isEmpty ? nil : NewReplicaDirectory.withoutGaps(entries, next: &next)
      }, following: { following.popLast() })
    try Chronicle(in: configuration.dataDirectory).replace(with: contents.chronicle)
  }
}
