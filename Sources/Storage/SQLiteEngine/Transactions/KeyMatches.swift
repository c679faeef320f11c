import Coordination
import SQLTypes
import StorageEngine
import StorageModel

/// Finds changed rows in the result of a query whose rows the compute node locks.
///
/// That result contains the rows' keys, but the shard does not know in which columns. So a row matches if it has all values of a
/// changed key in any columns. A match by chance causes a needless wait, but hides no row.
struct KeyMatches {
  /// The hashes of each key's values, listed under one of them.
  private var keys: [Int: [[Int]]] = [:]
  /// The hashes of the values of each matching row.
  private var matches: Set<[Int]> = []

  /// - Parameter changed: the locks of the changes. Those of unique values are skipped.
  init(_ changed: [TabletLocks.Row]) {
    for row in changed {
      // A key of one column has only its hash.
      let key = row.key.isEmpty ? [row.name] : Self.hashes(ofValues: row.key)
      guard let rarest = key.min(by: { keys[$0]?.count ?? 0 < keys[$1]?.count ?? 0 }) else { continue }
      keys[rarest, default: []].append(key)
    }
  }

  mutating func add(_ batch: EncodedRows, columnCount: Int) {
    var rest = Self.hashes(ofValues: batch.bytes)[...]
    while case let row = rest.prefix(columnCount), !row.isEmpty {
      rest = rest.dropFirst(columnCount)
      let hasKey = row.contains { value in keys[value, default: []].contains { $0.allSatisfy { row.contains($0) } } }
      if hasKey { matches.insert(Array(row)) }
    }
  }

  /// Whether the other result has all changed rows that this one has, with the same values.
  func isSubset(of other: KeyMatches) -> Bool { matches.isSubset(of: other.matches) }

  private static func hashes(ofValues encoded: [UInt8]) -> [Int] {
    encoded.withUnsafeBytes { bytes in
      var (hashes, offset) = ([Int](), 0)
      while offset < bytes.count, let length = RowCodec.length(at: offset, in: bytes) {
        let value = UnsafeRawBufferPointer(rebasing: bytes[offset..<(offset + length)])
        hashes.append(TabletLocks.Row(naming: value, .update).name)
        offset += length
      }
      return hashes
    }
  }
}
