import Deployment
import Metadata
import MetadataDecisions

/// Fits a backup's metadata to the nodes of the new cluster.
struct RestoredTopology {
  private var image: Image
  /// For the new cluster's first record.
  private(set) var events: [Event] = []
  /// Tells the operator what differs from the original.
  private(set) var notices: [String] = []

  init(_ original: Image, _ layout: ClusterLayout) throws {
    image = original
    try endSessions()
    for shard in original.shards.values.sorted(by: { $0.id < $1.id }) where shard.capabilities.isBackedUp {
      events += shard.replicas.flatMap { [Event.replicaRemoved(shard.id, $0), .nodeRemoved($0)] }
      limitFullsync(of: shard, followers: layout.processes.count { $0.shard == shard.id.rawValue } - 1)
    }
    let leftOut = LeftOutRestoration(image)
    events += leftOut.events
    notices += leftOut.notices
    for process in layout.processes {
      events.append(.nodeRegistered(process.definition))
      if let shard = process.shard { events.append(.replicaAdded(ShardID(rawValue: shard), process.id)) }
    }
    notices += original.streams.sortedImports.filter { !$0.phase.hasEnded }.map {
      "Import \($0.plan.name) has ended in the copy, because its source belongs to the original cluster."
    }
    notices += original.streams.sortedSlots.map { "Replication slot \($0.name) is not restored." }
  }

  /// Takes back what the original's sessions had begun, and removes all nodes but the replicas.
  private mutating func endSessions() throws {
    for id in image.transactions.definitions.keys.sorted() {
      try record(.transaction(.decide(id, .abort, participants: [])))
    }
    for id in image.schemaChanges.open.values.filter({ $0.plan.work.session != nil }).map(\.plan.id).sorted() {
      // This is refused while the table moves. The manager then does it later.
      try? record(.schemaChange(.fail(id, reason: "the cluster was restored from a backup")))
    }
    for id in image.nodes.keys.sorted() where image.shard(of: id) == nil { try record(.removeNode(id)) }
  }

  private mutating func limitFullsync(of shard: ShardDefinition, followers: Int) {
    guard shard.fullsync.level > followers else { return }
    var fullsync = shard.fullsync
    fullsync.level = UInt32(clamping: followers)
    events.append(.shard(.fullsyncSet(shard.id, fullsync)))
    notices.append(
      "Shard \(shard.id) has fewer replicas, so its fullsync level is \(fullsync.level) instead of \(shard.fullsync.level)."
    )
  }

  private mutating func record(_ command: Command) throws {
    let decided = try decide(AppendRequest(principal: "restore", commands: [command]), image).get()
    for event in decided { image.apply(event, at: image.index + 1) }
    events += decided
  }
}
