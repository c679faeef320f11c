import EventLoop
import Metadata
import SQLTypes
import SegmentedLog
import StorageEngine

/// A snapshot with the bytes of tablets, as backups and other replicas get it:
///
///     magic "KLSNAP01", index (8), length of the node's state (8), number of tablets (8), the node's state,
///     CRC-32C of all that (4)
///     per tablet: id (8), length (8), the SQLite file, CRC-32C of all that (4)
///
/// Numbers are little-endian, and pages lack their `PageChecksum`. A stored one may be compressed (`SnapshotBytes`).
enum SnapshotFile {
  static let magic: [UInt8] = Array("KLSNAP01".utf8)

  static func header(_ state: EngineState, tablets: Int) -> [UInt8] {
    var bytes = magic
    for number in [state.index, UInt64(state.nodeState.count), UInt64(tablets)] { bytes.append(number: number) }
    bytes += state.nodeState
    bytes.append(number: bytes.withUnsafeBytes { CRC32C.checksum($0) })
    return bytes
  }

  /// One tablet's part, while it is written.
  struct Part {
    private let id: TabletID
    let length: Int
    private(set) var offset = 0
    private var checksum = CRC32C()

    init(_ id: TabletID, length: Int) { (self.id, self.length) = (id, length) }

    /// The next bytes of its file, with what comes before the first and after the last.
    mutating func framed(_ content: [UInt8]) -> [UInt8] {
      var bytes = content
      if offset == 0 {
        bytes = []
        for number in [id.rawValue, UInt64(length)] { bytes.append(number: number) }
        bytes += content
      }
      bytes.withUnsafeBytes { checksum.update($0) }
      offset += content.count
      if offset == length { bytes.append(number: checksum.value) }
      return bytes
    }
  }

  /// Why a snapshot cannot be used.
  enum Failure: Error {
    case file(FileError)
    case damaged(String)

    var sqlError: SQLError {
      switch self {
      case .file(let error): SQLError(error)
      case .damaged(let what): SQLError(.dataCorrupted, "the shard's snapshot is damaged: \(what)")
      }
    }
  }

  /// Unpacks a stored snapshot into the directory `restoring`. Blocks.
  static func unpack(_ path: String, into directory: EngineDirectory) -> Result<EngineState, SQLError> {
    do throws(Failure) {
      let unpacker: SnapshotUnpacker
      do throws(FileError) {
        try FileSystem.remove(directory.restoring)
        unpacker = try SnapshotUnpacker(into: directory)
      } catch { throw .file(error) }
      var source = SnapshotBytes.Reader(path: path)
      while unpacker.neededBytes > 0 { try unpacker.add(source.read(unpacker.neededBytes)) }
      return .success(try unpacker.finish())
    } catch {
      // The disk may be full: free what was unpacked so far.
      try? FileSystem.remove(directory.restoring)
      return .failure(error.sqlError)
    }
  }
}
