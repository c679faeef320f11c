import CZstd
import EventLoop

/// The bytes of a `SnapshotFile` on disk: as they are, or compressed by feature levels 17 to 29:
///
///     magic "KLSNAPZ1", number of bytes without compression (8)
///     per frame: its length (4), the length of its content (4), the content as a frame of Zstandard
///
/// Numbers are little-endian. The content has its own checksums.
enum SnapshotBytes {
  static let magic: [UInt8] = Array("KLSNAPZ1".utf8)
  private static let headerBytes = 16
  static let frameBytes = 1 << 20

  /// The size of a compressed file's content; nil for any other file. Blocks.
  static func contentBytes(of path: String) -> Int? {
    guard let header = try? FileSystem.read(path, at: 0, count: headerBytes), header.count == headerBytes,
      header.starts(with: magic)
    else { return nil }
    return Int(clamping: header.number(at: 8, as: UInt64.self))
  }

  /// Reads the content of either kind of file. Blocks.
  struct Reader {
    private let path: String
    private let isCompressed: Bool
    private var offset: Int
    private var unread: ArraySlice<UInt8> = []

    init(path: String) {
      (self.path, isCompressed) = (path, contentBytes(of: path) != nil)
      offset = isCompressed ? headerBytes : 0
    }

    /// Exactly so many bytes.
    mutating func read(_ count: Int) throws(SnapshotFile.Failure) -> [UInt8] {
      guard isCompressed else { return try stored(count) }
      var bytes: [UInt8] = []
      while bytes.count < count {
        if unread.isEmpty { unread = try nextFrame()[...] }
        let part = unread.prefix(count - bytes.count)
        bytes += part
        unread = unread.dropFirst(part.count)
      }
      return bytes
    }

    private mutating func nextFrame() throws(SnapshotFile.Failure) -> [UInt8] {
      let lengths = try stored(8)
      let (length, size) = (Int(lengths.number(at: 0, as: UInt32.self)), Int(lengths.number(at: 4, as: UInt32.self)))
      guard (1...frameBytes).contains(size), length <= ZSTD_compressBound(size) else {
        throw .damaged("a frame's length")
      }
      let frame = try stored(length)
      guard let content = zstd(size, { ZSTD_decompress($0, $1, frame, frame.count) }), content.count == size else {
        throw .damaged("a frame cannot be decompressed")
      }
      return content
    }

    private mutating func stored(_ count: Int) throws(SnapshotFile.Failure) -> [UInt8] {
      let bytes: [UInt8]
      do throws(FileError) { bytes = try FileSystem.read(path, at: offset, count: count) } catch { throw .file(error) }
      guard bytes.count == count else { throw .damaged("it ends early") }
      offset += count
      return bytes
    }
  }

  static func zstd(_ capacity: Int, _ call: (UnsafeMutableRawPointer?, Int) -> Int) -> [UInt8]? {
    var hasFailed = false
    let bytes = [UInt8](unsafeUninitializedCapacity: capacity) { buffer, count in
      let result = call(buffer.baseAddress, capacity)
      hasFailed = ZSTD_isError(result) != 0
      count = hasFailed ? 0 : result
    }
    return hasFailed ? nil : bytes
  }
}

extension [UInt8] {
  /// Little-endian.
  mutating func append(number: some FixedWidthInteger) {
    Swift.withUnsafeBytes(of: number.littleEndian) { append(contentsOf: $0) }
  }

  func number<Number: FixedWidthInteger & BitwiseCopyable>(at offset: Int, as type: Number.Type) -> Number {
    withUnsafeBytes { Number(littleEndian: $0.loadUnaligned(fromByteOffset: offset, as: type)) }
  }
}
