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

    /// The same for a page. It skips free space, which is nearly all of the `DescriptionPage`.
    mutating func add(page: UnsafeRawPointer) {
      for number in 0..<PageStore.pageBytes / 256 {
        let block = page + number * 256
        var bits = block.loadUnaligned(as: UInt64.self)
        if bits == 0 { for word in 0..<32 { bits |= block.loadUnaligned(fromByteOffset: word &* 8, as: UInt64.self) } }
        if bits == 0 {
          // Over zeros, the sums follow Fibonacci's rule. These are his numbers 63 to 65, modulo 2^32.
          let (low, middle, high): (UInt32, UInt32, UInt32) = (3_350_226_146, 1_640_636_603, 695_895_453)
          (first, second) = (low &* first &+ middle &* second, middle &* first &+ high &* second)
        } else {
          add(block, count: 256)
        }
      }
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
