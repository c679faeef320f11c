import SQLTypes

/// The shards' name for a transaction. A compute node's names consist of its id, its start time and a counter, 8 bytes
/// each, and are never reused. Others are local to a shard, for reads outside of transactions.
@usableFromInline package struct TransactionName: Hashable, Comparable, Sendable, CustomStringConvertible {
  package let bytes: [UInt8]
  /// The hash of the bytes. Each request looks its transaction up about ten times.
  private let digest: UInt64

  package init(_ bytes: [UInt8]) {
    self.bytes = bytes
    digest = bytes.isEmpty ? 0 : UInt64(truncatingIfNeeded: bytes.withUnsafeBytes { QuickHash.of($0, seed: 0) })
  }

  /// Whether it is a compute node's, and thus valid on all shards.
  package var isComputeNodes: Bool { bytes.count >= 24 }

  /// The same for all transactions of a session that has advisory locks: their names begin alike. Such a session waits
  /// and is waited for as one.
  package var session: TransactionName { bytes.count > 24 ? TransactionName(Array(bytes.prefix(24))) : self }

  /// Whether the same loop has chosen both names.
  package func hasLoop(of other: TransactionName) -> Bool { bytes.prefix(16) == other.bytes.prefix(16) }

  /// For a compute node's: `node:start:number`.
  @usableFromInline package var description: String {
    guard isComputeNodes else { return String(decoding: bytes, as: UTF8.self) }
    return stride(from: 0, to: 24, by: 8).map { start in
      "\(bytes[start..<(start + 8)].reduce(UInt64(0)) { $0 << 8 | UInt64($1) })"
    }.joined(separator: ":")
  }

  @usableFromInline package func hash(into hasher: inout Hasher) { hasher.combine(digest) }

  @usableFromInline package func _rawHashValue(seed: Int) -> Int { QuickHash.of(digest, seed: seed) }

  /// Arrays would compare byte by byte.
  @usableFromInline package static func == (left: Self, right: Self) -> Bool {
    guard left.digest == right.digest else { return false }
    let count = left.bytes.count
    guard count == right.bytes.count, count.isMultiple(of: 8) else { return left.bytes == right.bytes }
    for place in 0..<count / 8 where left.word(place) != right.word(place) { return false }
    return true
  }

  private func word(_ place: Int) -> UInt64 {
    bytes.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: place &* 8, as: UInt64.self) }
  }

  @usableFromInline package static func < (left: Self, right: Self) -> Bool {
    left.bytes.lexicographicallyPrecedes(right.bytes)
  }
}
