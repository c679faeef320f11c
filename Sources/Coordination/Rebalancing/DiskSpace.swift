import Metadata

/// Space on the file system that holds a replica's data, in bytes. Replicas of several shards may share one.
package struct DiskSpace: Sendable, Hashable {
  package var freeBytes: UInt64
  package var totalBytes: UInt64
  package init(freeBytes: UInt64, totalBytes: UInt64) {
    self.freeBytes = freeBytes
    self.totalBytes = totalBytes
  }

  /// A moved tablet takes about this many times its size: its file, a later copy of it, and the log that a split holds.
  private static let copies: UInt64 = 3

  /// Space that moves leave free, for the shard's log and for entries already accepted: 5 %, between 64 MiB and 1 GiB.
  package var keptBytes: UInt64 { min(max(totalBytes / 20, 64 << 20), 1 << 30) }

  /// Whether a move under way must stop.
  package var isLow: Bool { freeBytes < keptBytes }

  /// How many bytes of tablets still fit.
  package var roomBytes: UInt64 { (freeBytes - min(freeBytes, keptBytes)) / Self.copies }
}

/// Usage reported by a shard's replicas.
package struct ShardUsage: Sendable, Hashable {
  /// From its leader.
  package var tablets: [TabletID: TabletUsage]
  /// From the replicas that answered and know it.
  package var spaces: [NodeID: DiskSpace]
  package var leader: NodeID?
  /// How long the leader has used its event loop, and each of its cores on average.
  package var processorMicroseconds: [UInt64] = []
  package init(tablets: [TabletID: TabletUsage], spaces: [NodeID: DiskSpace] = [:]) {
    self.tablets = tablets
    self.spaces = spaces
  }

  /// The replica with the least room, which limits what the shard can take. nil: none is known.
  package var fullest: (node: NodeID, space: DiskSpace)? {
    spaces.min { ($0.value.roomBytes, $0.value.freeBytes, $0.key) < ($1.value.roomBytes, $1.value.freeBytes, $1.key) }
      .map { (node: $0.key, space: $0.value) }
  }

  /// Whether tablets of this size fit; true if nothing is known.
  package func hasRoom(forBytes bytes: UInt64) -> Bool { fullest.map { $0.space.roomBytes >= bytes } ?? true }

  /// Size of all tablets on the leader, whatever the metadata says.
  package var sizeBytes: UInt64 { tablets.values.reduce(0) { $0 &+ $1.sizeBytes } }
}
