import SQLTypes

/// The id of a catalog object (database, schema, table, index, sequence, view, role), as in `pg_class.oid`.
/// All kinds share one counter; the first object of a user gets `ObjectID.firstUser`.
package struct ObjectID: RawRepresentable, Sendable, Hashable, Comparable, CustomStringConvertible {
  package var rawValue: UInt32
  package init(rawValue: UInt32) { self.rawValue = rawValue }
  package static let firstUser = ObjectID(rawValue: 16384)
  package static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
  package var description: String { String(rawValue) }
  package func _rawHashValue(seed: Int) -> Int { QuickHash.of(UInt64(rawValue), seed: seed) }
}

/// A tablet: the rows of one table or partition, in one file of a storage node. Never reused.
///
/// A commit looks it up some thirty times, so other targets inline that. Clients cannot choose it, so its hash needs no secret.
@usableFromInline package struct TabletID: RawRepresentable, Sendable, Hashable, Comparable, CustomStringConvertible {
  @usableFromInline package var rawValue: UInt64
  @inlinable package init(rawValue: UInt64) { self.rawValue = rawValue }
  @inlinable package static func == (left: Self, right: Self) -> Bool { left.rawValue == right.rawValue }
  @inlinable package static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
  @usableFromInline package var description: String { String(rawValue) }
  @inlinable package func _rawHashValue(seed: Int) -> Int {
    let (high, low) = (rawValue ^ UInt64(truncatingIfNeeded: seed)).multipliedFullWidth(by: 0x9E37_79B9_7F4A_7C15)
    return Int(truncatingIfNeeded: high ^ low)
  }
}

/// A shard, numbered from 1, as in `pg_class.relshardid`.
package struct ShardID: RawRepresentable, Sendable, Hashable, Comparable, CustomStringConvertible {
  package var rawValue: UInt32
  package init(rawValue: UInt32) { self.rawValue = rawValue }
  package static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
  package var description: String { String(rawValue) }
  package func _rawHashValue(seed: Int) -> Int { QuickHash.of(UInt64(rawValue), seed: seed) }
}

/// A process of the cluster, of any role. Never reused, so that an empty disk cannot return under an old id.
package struct NodeID: RawRepresentable, Sendable, Hashable, Comparable, CustomStringConvertible {
  package var rawValue: UInt64
  package init(rawValue: UInt64) { self.rawValue = rawValue }
  package static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
  package var description: String { String(rawValue) }
  package func _rawHashValue(seed: Int) -> Int { QuickHash.of(UInt64(rawValue), seed: seed) }
}

/// The cluster's random id, 16 bytes. It is sent on every connection and stored in every data directory.
package struct ClusterID: RawRepresentable, Sendable, Hashable {
  package var rawValue: [UInt8]
  package init(rawValue: [UInt8]) { self.rawValue = rawValue }
}
