import Metadata
import SegmentedLog
import StorageEngine

/// The tablets as of a checkpoint. It is stored twice in its file, because without it no tablet can be trusted:
///
///     magic "KLMANIF1", index (8), length of the node's state (8), number of tablets (8), the node's state
///     per tablet: id (8), applied index (8), version (4), pages (4), 1 if lost (4), pages in the journal (4),
///       and for each of these: its number (4), the journal's file (4), the slot (4)
///     CRC-32C of all that (4)
///
/// Numbers are little-endian. The same file is the shard's snapshot.
struct Manifest: Sendable, Equatable {
  struct Tablet: Sendable, Equatable {
    var appliedIndex: UInt64 = 0
    /// Of its file, see `EngineDirectory`.
    var version = 0
    var pageCount = 0
    /// The other fields then describe its last good file, if it had one.
    var isLost = false
    /// Pages that the file may still lack, ascending.
    var journaled: [Page] = []
  }

  struct Page: Sendable, Equatable { var number, file, slot: UInt32 }

  static let magic = Array("KLMANIF1".utf8)

  var state = EngineState(index: 0, nodeState: [])
  var tablets: [TabletID: Tablet] = [:]

  var encoded: [UInt8] {
    var bytes = Self.magic
    for number in [state.index, UInt64(state.nodeState.count), UInt64(tablets.count)] { bytes.append(number: number) }
    bytes += state.nodeState
    for (id, tablet) in tablets.sorted(by: { $0.key < $1.key }) {
      for number in [id.rawValue, tablet.appliedIndex] { bytes.append(number: number) }
      for number in [tablet.version, tablet.pageCount, tablet.isLost ? 1 : 0, tablet.journaled.count] {
        bytes.append(number: UInt32(number))
      }
      for page in tablet.journaled {
        bytes.append(number: page.number)
        bytes.append(number: page.file)
        bytes.append(number: page.slot)
      }
    }
    bytes.append(number: bytes.withUnsafeBytes { CRC32C.checksum($0) })
    return bytes + bytes
  }
}

extension Manifest {
  /// nil if both copies are damaged.
  init?(encoded bytes: [UInt8]) {
    let half = bytes.count / 2
    guard let found = Self(copy: Array(bytes[..<half])) ?? Self(copy: Array(bytes[half...])) else { return nil }
    self = found
  }

  private init?(copy bytes: [UInt8]) {
    let end = bytes.count - 4
    guard end >= 32, bytes.starts(with: Self.magic),
      bytes[..<end].withUnsafeBytes({ CRC32C.checksum($0) }) == bytes.number(at: end, as: UInt32.self)
    else { return nil }
    var offset = Self.magic.count
    func next<Number: FixedWidthInteger & BitwiseCopyable>(_ type: Number.Type) -> Number {
      defer { offset += MemoryLayout<Number>.size }
      return bytes.number(at: offset, as: type)
    }
    let (index, length, count) = (next(UInt64.self), next(UInt64.self), next(UInt64.self))
    guard length <= end - offset else { return nil }
    self.init(state: EngineState(index: index, nodeState: Array(bytes[offset...].prefix(Int(length)))))
    offset += Int(length)
    for _ in 0..<count {
      guard offset + 32 <= end else { return nil }
      let id = TabletID(rawValue: next(UInt64.self))
      var tablet = Tablet(
        appliedIndex: next(UInt64.self), version: Int(next(UInt32.self)), pageCount: Int(next(UInt32.self)),
        isLost: next(UInt32.self) != 0)
      guard case let pages = Int(next(UInt32.self)), offset + pages * 12 <= end else { return nil }
      tablet.journaled = (0..<pages).map { _ in
        Page(number: next(UInt32.self), file: next(UInt32.self), slot: next(UInt32.self))
      }
      tablets[id] = tablet
    }
  }
}
