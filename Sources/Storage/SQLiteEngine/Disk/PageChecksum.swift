import SegmentedLog

/// The checksum in the last bytes of a page, which the file's header reserves (sqlite.org/fileformat2.html, 1.3.4).
///
/// It exists only on disk: SQLite and forks see zeros there. So the checksums of the write-ahead log's frames, which
/// SQLite computes before it writes a page, hold for what it reads again.
enum PageChecksum {
  /// Two bits are set, so one flipped bit in the header does not switch the checks off.
  static let reservedBytes = 6
  /// Where the header says how many bytes are reserved.
  static let headerOffset = 20
  private static let offset = PageStore.pageBytes - 4

  /// - Parameter place: the number of the page, or of its frame in a write-ahead log. It exposes a misplaced write.
  static func set(in page: UnsafeMutableRawPointer, at place: Int) {
    page.storeBytes(of: value(of: page, at: place), toByteOffset: offset, as: UInt32.self)
  }

  static func clear(in page: UnsafeMutableRawPointer) { page.storeBytes(of: 0, toByteOffset: offset, as: UInt32.self) }

  /// Returns whether it was right.
  static func checkAndClear(in page: UnsafeMutableRawPointer, at place: Int) -> Bool {
    defer { clear(in: page) }
    return page.loadUnaligned(fromByteOffset: offset, as: UInt32.self) == value(of: page, at: place)
  }

  /// Whether a file that begins with these bytes has checksums.
  static func isReserved(in start: [UInt8]) -> Bool { start.count > headerOffset && start[headerOffset] != 0 }

  /// Sets those of consecutive pages of a file.
  static func set(inPages bytes: inout [UInt8], first: Int) {
    bytes.withUnsafeMutableBytes { bytes in
      for page in 0..<bytes.count / PageStore.pageBytes {
        set(in: bytes.baseAddress! + page * PageStore.pageBytes, at: first + page)
      }
    }
  }

  private static func value(of page: UnsafeRawPointer, at place: Int) -> UInt32 {
    var sum = CRC32C(continuing: UInt32(truncatingIfNeeded: place))
    sum.update(UnsafeRawBufferPointer(start: page, count: offset))
    return sum.value.littleEndian
  }
}
