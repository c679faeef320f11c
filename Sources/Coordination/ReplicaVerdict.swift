import Metadata

/// What a replica holds of a tablet at one entry of the shard's log.
package enum TabletChecksum: Sendable, Hashable {
  /// Covers the rows, the definition and the conflicts.
  case rows(count: UInt64, crc32c: UInt32)
  /// The file cannot be read, or its indexes do not match its rows.
  case damaged(String)
  case missing
}

/// Decides which replicas of a tablet are rebuilt. Only what a majority of the shard's voters holds counts as right.
package enum ReplicaVerdict: Sendable, Equatable {
  /// A majority has answered, and all answers are equal.
  case agree
  /// Some differ from the majority. Both lists are in ascending order.
  case rebuild([NodeID], from: [NodeID])
  /// No majority holds the same intact rows. Nothing may be overwritten.
  case noMajority

  /// - Parameters:
  ///   - checksums: of the replicas that have answered, learners too.
  ///   - voters: all voters of the shard.
  package init(_ checksums: [NodeID: TabletChecksum], voters: Set<NodeID>) {
    let groups = Dictionary(grouping: checksums.keys.sorted()) { checksums[$0]! }
    guard let (checksum, agreeing) = groups.first(where: { $0.value.count(where: voters.contains) * 2 > voters.count })
    else {
      self = .noMajority
      return
    }
    let others = checksums.keys.sorted().filter { !agreeing.contains($0) }
    switch checksum {
    case .rows: self = others.isEmpty ? .agree : .rebuild(others, from: agreeing)
    // It was dropped or has moved. If one replica still has rows, they may be the last copy.
    case .missing: self = others.isEmpty ? .agree : .noMajority
    case .damaged: self = .noMajority
    }
  }
}
