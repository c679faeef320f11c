import Metadata
import MetadataWire
import ProtocolMetadata

/// Proves that a record belongs to the log with this head.
package struct RecordProof: Sendable {
  package var head: LogHead
  package var record: Record
  /// The record's body as logged, over which its hash is computed.
  package var body: [UInt8]
  /// The record's position in the tree, from 0.
  package var leaf: UInt64
  /// From the leaf to the root.
  package var path: [RecordHash]

  /// The record's hash has been checked against its content.
  init(wire: Kunlog_Metadata_V1_RecordProof) throws(WireError) {
    head = try LogHead(wire: wire.head)
    record = try wire.record.opened()
    body = [UInt8](wire.record.body)
    leaf = wire.leaf
    path = try RecordHash.list(wire.path)
  }

  /// Whether the path leads from the record to the head's root.
  package var isValid: Bool {
    TreeProof.root(of: record.hash, leaf: leaf, count: head.count, path: path) == head.root
  }
}

/// Proves that the log at an earlier head is a prefix of that at a later one.
package struct ConsistencyProof: Sendable {
  package var first: LogHead
  package var second: LogHead
  package var path: [RecordHash]

  init(wire: Kunlog_Metadata_V1_ConsistencyProof) throws(WireError) {
    first = try LogHead(wire: wire.first)
    second = try LogHead(wire: wire.second)
    path = try RecordHash.list(wire.path)
  }

  /// Whether the path leads to both roots.
  package var isValid: Bool {
    TreeProof.isConsistent((first.count, first.root), (second.count, second.root), path: path)
  }
}
