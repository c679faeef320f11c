import CSQLite

/// The layout of SQLite's write-ahead log: sqlite.org/fileformat2.html#walformat.
enum WALFormat {
  /// The running checksum of the frames, and that of the index's header, in the machine's byte order.
  struct Checksum {
    var first: UInt32 = 0
    var second: UInt32 = 0

    /// - Parameter count: a multiple of 8.
    @inline(__always)
    mutating func add(_ bytes: UnsafeRawPointer, count: Int) {
      var (first, second) = (first, second)
      for pair in 0..<(count / 8) {
        first &+= bytes.load(fromByteOffset: pair &* 8, as: UInt32.self) &+ second
        second &+= bytes.load(fromByteOffset: pair &* 8 &+ 4, as: UInt32.self) &+ first
      }
      (self.first, self.second) = (first, second)
    }

    /// The same for a page, but quicker.
    mutating func add(page: UnsafeRawPointer) {
      let sums = kunlog_wal_checksum(UInt64(second) << 32 | UInt64(first), page, PageStore.pageBytes / 4)
      (first, second) = (UInt32(truncatingIfNeeded: sums), UInt32(sums >> 32))
    }
  }

  static let headerBytes = 32
  static let frameHeaderBytes = 24
  static var frameBytes: Int { frameHeaderBytes + PageStore.pageBytes }

  /// Frames are numbered from 1.
  static func offset(ofFrame frame: Int) -> Int { headerBytes + (frame - 1) * frameBytes }
  static func offset(ofPageIn frame: Int) -> Int { offset(ofFrame: frame) + frameHeaderBytes }

  /// The frame with this byte; the first one for the log's header.
  static func frame(at offset: Int) -> Int { max(0, offset - headerBytes) / frameBytes + 1 }
}
