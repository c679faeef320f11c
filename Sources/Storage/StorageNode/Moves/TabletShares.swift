import EventLoop
import Metadata
import SQLTypes
import StorageEngine

/// Changes of several tablets in one array of bytes, for a split or merge. Two such arrays can be joined as they are.
///
///     shares := (tablet (UInt64 LE) length (UInt32 LE) changeset)*
package enum TabletShares {
  private static let headBytes = 12

  package static func append(_ changes: [UInt8], for tablet: TabletID, to shares: inout [UInt8]) {
    withUnsafeBytes(of: tablet.rawValue.littleEndian) { shares += $0 }
    withUnsafeBytes(of: UInt32(changes.count).littleEndian) { shares += $0 }
    shares += changes
  }

  /// One changeset for each tablet, by ascending id.
  package static func changes(_ shares: [UInt8]) throws -> [(tablet: TabletID, changes: [UInt8])] {
    var parts: [TabletID: [[UInt8]]] = [:]
    try shares.withUnsafeBytes { bytes in
      var offset = 0
      while offset < bytes.count {
        guard offset + headBytes <= bytes.count,
          case let length = UInt32(littleEndian: bytes.loadUnaligned(fromByteOffset: offset + 8, as: UInt32.self)),
          case let end = offset + headBytes + Int(length), end <= bytes.count
        else { throw DamagedEntry(reason: "the shares of its tablets are cut short") }
        let tablet = UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self))
        parts[TabletID(rawValue: tablet), default: []].append(Array(bytes[(offset + headBytes)..<end]))
        offset = end
      }
    }
    return parts.sorted { $0.key < $1.key }.map { ($0.key, ChangeFormat.join($0.value)) }
  }
}

/// A checksum of rows and their tablets that does not depend on their order.
package struct SharesDigest: Equatable, Sendable {
  private var sum: UInt64 = 0
  package private(set) var lengthBytes: UInt64 = 0

  package init() {}

  var checksum: [UInt8] { withUnsafeBytes(of: sum.bigEndian, Array.init) }

  /// - Parameter shares: of inserts.
  package mutating func add(_ shares: [UInt8]) throws {
    for (tablet, changes) in try TabletShares.changes(shares) {
      try changes.withUnsafeBytes { bytes in
        var (reader, row) = (try ChangeReader(bytes), [Range<Int>]())
        while try reader.nextKind() != nil {
          let start = reader.offset
          try reader.nextRow(into: &row)
          sum &+=
            PartitionHash.hash(bytes: UnsafeRawBufferPointer(rebasing: bytes[start..<reader.offset]))
            &* (tablet.rawValue << 1 | 1)
          lengthBytes += UInt64(reader.offset - start)
        }
      }
    }
  }
}

/// The rows of several tablets, one after another, as `TabletShares`.
@LoopActor
final class SharedRows: TabletRows {
  private var parts: [(tablet: TabletID, rows: any TabletRows)] = []
  /// nil: rows stay with their tablets.
  private let router: PieceRouter?
  private var place = 0

  /// No entry may be applied meanwhile.
  init(of tablets: [TabletID], _ engine: any StorageEngine, router: PieceRouter?) async throws(SQLError) {
    self.router = router
    do {
      for tablet in tablets { parts.append((tablet, try await engine.readRows(of: tablet))) }
    } catch {
      close()
      throw error
    }
  }

  var count: UInt64 { parts.reduce(0) { $0 + $1.rows.count } }

  func next(limitBytes: Int) async throws(SQLError) -> [UInt8]? {
    while place < parts.count {
      let (tablet, rows) = parts[place]
      guard let changes = try await rows.next(limitBytes: limitBytes) else {
        place += 1
        continue
      }
      var shares: [UInt8] = []
      guard let router else {
        TabletShares.append(changes, for: tablet, to: &shares)
        return shares
      }
      do { return try router.shares(of: changes, from: tablet) } catch { throw SQLError(.dataCorrupted, "\(error)") }
    }
    return nil
  }

  func rewind() async {
    for part in parts { await part.rows.rewind() }
    place = 0
  }

  func close() { for part in parts { part.rows.close() } }
}
