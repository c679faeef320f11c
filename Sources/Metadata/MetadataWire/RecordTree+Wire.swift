import Metadata
import ProtocolMetadata

extension RecordTree {
  /// Converts to protobuf.
  package var wire: Kunlog_Metadata_V1_ImageTree {
    .with {
      $0.firstIndex = firstIndex
      $0.count = count
      $0.peaks = peaks.map { $0.withBytes { .init($0) } }
      ($0.latestTimeMicroseconds, $0.olderCount) = (latestTimeMicroseconds, olderCount)
      $0.bridge = bridge.map { $0.withBytes { .init($0) } }
    }
  }

  /// Converts from protobuf.
  package init(wire: Kunlog_Metadata_V1_ImageTree) throws(WireError) {
    guard
      let tree = RecordTree(
        firstIndex: wire.firstIndex, count: wire.count, peaks: try RecordHash.list(wire.peaks),
        latestTimeMicroseconds: wire.latestTimeMicroseconds, olderCount: wire.olderCount,
        bridge: try RecordHash.list(wire.bridge))
    else { throw .malformed("image: the tree of records") }
    self = tree
  }
}

extension PermanentTree {
  /// Converts to protobuf.
  package var wire: Kunlog_Metadata_V1_ImagePermanentTree {
    .with {
      ($0.tree, $0.firstIndex, $0.olderCount, $0.olderRoot) = (
        tree.wire, firstIndex, olderCount, .init(olderRoot.bytes)
      )
    }
  }

  /// Converts from protobuf.
  package init(wire: Kunlog_Metadata_V1_ImagePermanentTree) throws(WireError) {
    self.init(
      try RecordTree(wire: wire.tree), firstIndex: wire.firstIndex, olderCount: wire.olderCount,
      olderRoot: try RecordHash.list([wire.olderRoot])[0])
  }
}

extension RecordHash {
  /// Converts from protobuf.
  package static func list(_ wire: [some Sequence<UInt8>]) throws(WireError) -> [RecordHash] {
    let hashes = wire.compactMap { RecordHash([UInt8]($0)) }
    guard hashes.count == wire.count else { throw .malformed("hash") }
    return hashes
  }
}
