import EventLoop
import Metadata
import SegmentedLog
import StorageEngine

/// Writes the tablets of a `SnapshotFile` into the directory `restoring` as its bytes come. Blocks.
///
/// Unchecked: one job at a time uses it.
final class SnapshotUnpacker: @unchecked Sendable {
  private enum Part {
    case header
    case nodeState(length: Int)
    case tabletHeader
    case content(TabletID, offset: Int, length: Int)
    /// Of the header or of a tablet, which the text names.
    case checksum(String)
    case end
  }

  private static let chunkBytes = 256 << 10

  private let directory: EngineDirectory
  private var part = Part.header
  private var waiting: ArraySlice<UInt8> = []
  private var checksum = CRC32C()
  private var state = EngineState(index: 0, nodeState: [])
  private var tabletsLeft: UInt64 = 0
  private var hasPageChecksums = false

  init(into directory: EngineDirectory) throws(FileError) {
    self.directory = directory
    try FileSystem.createDirectory(directory.restoring)
  }

  /// The length of the next part; 0 after the last.
  var neededBytes: Int {
    switch part {
    case .header: 32
    case .nodeState(let length): length
    case .tabletHeader: 16
    case .content(_, let offset, let length): min(Self.chunkBytes, length - offset)
    case .checksum: 4
    case .end: 0
    }
  }

  func add(_ bytes: [UInt8]) throws(SnapshotFile.Failure) {
    waiting = waiting.isEmpty ? bytes[...] : (Array(waiting) + bytes)[...]
    while case let count = neededBytes, count > 0, count <= waiting.count {
      var bytes = Array(waiting.prefix(count))
      waiting = waiting.dropFirst(count)
      part = try take(&bytes)
    }
  }

  func finish() throws(SnapshotFile.Failure) -> EngineState {
    guard case .end = part else { throw .damaged("it ends early") }
    return state
  }

  /// Returns what follows.
  private func take(_ bytes: inout [UInt8]) throws(SnapshotFile.Failure) -> Part {
    let expected = checksum.value
    bytes.withUnsafeBytes { checksum.update($0) }
    switch part {
    case .header:
      guard bytes.starts(with: SnapshotFile.magic) else { throw .damaged("it does not begin as one") }
      let length = bytes.number(at: 16, as: UInt64.self)
      (state.index, tabletsLeft) = (bytes.number(at: 8, as: UInt64.self), bytes.number(at: 24, as: UInt64.self))
      guard length <= 1 << 30 else { throw .damaged("its header") }
      return length > 0 ? .nodeState(length: Int(length)) : .checksum("its header")
    case .nodeState:
      state.nodeState = bytes
      return .checksum("its header")
    case .tabletHeader:
      let id = TabletID(rawValue: bytes.number(at: 0, as: UInt64.self))
      guard let length = Int(exactly: bytes.number(at: 8, as: UInt64.self)), length > 0 else {
        throw .damaged("tablet \(id)")
      }
      tabletsLeft -= 1
      return .content(id, offset: 0, length: length)
    case .content(let id, let offset, let length):
      if offset == 0 { hasPageChecksums = PageChecksum.isReserved(in: bytes) }
      if hasPageChecksums { PageChecksum.set(inPages: &bytes, first: offset / PageStore.pageBytes + 1) }
      do throws(FileError) { try FileSystem.writeSteadily(directory.restoringPath(id), bytes, at: offset) } catch {
        throw .file(error)
      }
      let end = offset + bytes.count
      return end < length ? .content(id, offset: end, length: length) : .checksum("tablet \(id)")
    case .checksum(let what):
      guard bytes.number(at: 0, as: UInt32.self) == expected else { throw .damaged(what) }
      checksum = CRC32C()
      return tabletsLeft > 0 ? .tabletHeader : .end
    case .end: return .end
    }
  }
}
