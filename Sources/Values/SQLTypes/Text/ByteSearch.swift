extension UnsafeRawBufferPointer {
  private static var ones: UInt64 { 0x0101_0101_0101_0101 }
  private static var highBits: UInt64 { 0x8080_8080_8080_8080 }

  /// Whether all bytes are ASCII, and none is zero.
  package var isPlainASCII: Bool {
    firstPlace(from: 0) { ($0 | ($0 &- Self.ones)) & Self.highBits } == count
  }

  /// The first place from `start` on with one of the three bytes; `count` if there is none.
  package func firstPlace(from start: Int, of first: UInt8, _ second: UInt8, _ third: UInt8) -> Int {
    func marks(_ word: UInt64, _ byte: UInt8) -> UInt64 {
      let differences = word ^ Self.ones &* UInt64(byte)
      return (differences &- Self.ones) & ~differences & Self.highBits
    }
    return firstPlace(from: start) { marks($0, first) | marks($0, second) | marks($0, third) }
  }

  /// The number of characters, if the bytes are UTF-8.
  package var characterCount: Int {
    var (place, continuing) = (0, 0)
    while place < count {
      let word = word(at: place)
      continuing += (word & ~(word << 1) & Self.highBits).nonzeroBitCount
      place += 8
    }
    return count - continuing
  }

  /// Looks at eight bytes at a time. `marks` sets the high bit of the first byte that is wanted, and of none before it.
  @inline(__always) private func firstPlace(from start: Int, _ marks: (UInt64) -> UInt64) -> Int {
    var place = start
    while place < count {
      let found = marks(word(at: place))
      if found != 0 { return Swift.min(count, place + found.trailingZeroBitCount / 8) }
      place += 8
    }
    return count
  }

  /// The next eight bytes, the first one lowest. Zeros follow the end.
  @inline(__always) private func word(at place: Int) -> UInt64 {
    if place + 8 <= count { return UInt64(littleEndian: loadUnaligned(fromByteOffset: place, as: UInt64.self)) }
    var (word, next) = (UInt64(0), count)
    while next > place {
      next -= 1
      word = word << 8 | UInt64(self[next])
    }
    return word
  }
}
