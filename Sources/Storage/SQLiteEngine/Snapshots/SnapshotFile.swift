import EventLoop
import Glibc
import Metadata
import SQLTypes
import SegmentedLog
import StorageEngine

/// A snapshot of all tablets in one file:
///
///     magic "KLSNAP01", index (8), length of the node's state (8), number of tablets (8), the node's state,
///     CRC-32C of all that (4)
///     per tablet: id (8), length (8), the SQLite file, CRC-32C of all that (4)
///
/// Numbers are little-endian. The file may be compressed (`SnapshotBytes`).
enum SnapshotFile {
  static let magic: [UInt8] = Array("KLSNAP01".utf8)
  private static let chunkBytes = 1 << 20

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

  /// Unpacks a snapshot into a directory, which must be empty. Blocks.
  static func unpack(_ path: String, into directory: EngineDirectory) throws(Failure) -> EngineState {
    do throws(FileError) {
      try FileSystem.remove(directory.restoring)
      try FileSystem.createDirectory(directory.restoring)
    } catch {
      throw .file(error)
    }
    var source = SnapshotBytes.Reader(path: path)
    let fixed = try source.read(32)
    guard Array(fixed.prefix(8)) == magic else { throw .damaged("it does not begin as one") }
    let (index, stateLength, count) = (
      fixed.number(at: 8, as: UInt64.self), fixed.number(at: 16, as: UInt64.self), fixed.number(at: 24, as: UInt64.self)
    )
    guard stateLength <= 1 << 30, count <= 1 << 32 else { throw .damaged("its header") }
    let state = try source.read(Int(stateLength))
    var checksum = CRC32C()
    fixed.withUnsafeBytes { checksum.update($0) }
    state.withUnsafeBytes { checksum.update($0) }
    try verify(checksum, &source, "its header")
    for _ in 0..<count {
      let start = try source.read(16)
      let id = TabletID(rawValue: start.number(at: 0, as: UInt64.self))
      var checksum = CRC32C()
      start.withUnsafeBytes { checksum.update($0) }
      let target = directory.restoringPath(id)
      try copy(start.number(at: 8, as: UInt64.self), from: &source, to: target, &checksum)
      try verify(checksum, &source, "tablet \(id)")
    }
    return EngineState(index: index, nodeState: state)
  }

  private static func copy(
    _ length: UInt64, from source: inout SnapshotBytes.Reader, to target: String, _ checksum: inout CRC32C
  ) throws(Failure) {
    let descriptor = open(target, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { throw .file(FileError("create", target)) }
    defer { Glibc.close(descriptor) }
    var left = length
    while left > 0 {
      let chunk = try source.read(Int(min(left, UInt64(chunkBytes))))
      chunk.withUnsafeBytes { checksum.update($0) }
      var offset = 0
      while offset < chunk.count {
        let count = chunk.withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress! + offset, $0.count - offset) }
        if count < 0, errno == EINTR { continue }
        guard count > 0 else { throw .file(FileError("write", target)) }
        offset += count
      }
      left -= UInt64(chunk.count)
    }
  }

  private static func verify(
    _ checksum: CRC32C, _ source: inout SnapshotBytes.Reader, _ what: String
  ) throws(Failure) {
    guard try source.read(4).number(at: 0, as: UInt32.self) == checksum.value else { throw .damaged(what) }
  }
}
