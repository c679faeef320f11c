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

    /// The same for a page. Each sum is the next word plus the two sums before it, so a word's share of the result is a Fibonacci
    /// number. As products, the words can be added side by side.
    mutating func add(page: UnsafeRawPointer) {
      let weights = Self.weights
      let sums = kunlog_weighted_sums(page, weights, weights.count - 1)
      (first, second) = (
        UInt32(truncatingIfNeeded: sums) &+ weights[1] &* first &+ weights[0] &* second,
        UInt32(sums >> 32) &+ weights[0] &* first &+ (weights[0] &+ weights[1]) &* second
      )
    }

    /// Fibonacci's numbers modulo 2^32, from that of a page's count of words down to 0.
    private static let weights: [UInt32] = {
      var numbers: [UInt32] = [0, 1]
      while numbers.count <= PageStore.pageBytes / 4 {
        numbers.append(numbers[numbers.count - 1] &+ numbers[numbers.count - 2])
      }
      return numbers.reversed()
    }()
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
