/// Cuts bytes into pieces where their content says so (a gear hash, as in FastCDC by Xia and others, 2016). What has not
/// changed since the last backup gives the same pieces, even if it has moved.
package struct PieceCutter {
  private static let gear = (1...UInt64(256)).map { byte in
    let mixed = byte &* 0x9e37_79b9_7f4a_7c15
    return (mixed ^ mixed >> 31) &* 0xbf58_476d_1ce4_e5b9
  }

  /// Pieces have between 1 and 8 times 2^bits bytes, and twice that on average.
  var bits = 20
  package private(set) var rest: [UInt8] = []
  private var scanned = 0
  private var hash: UInt64 = 0

  package init(bits: Int = 20) { self.bits = bits }

  /// Returns the pieces that are complete with these bytes.
  package mutating func add(_ bytes: UnsafeRawBufferPointer) -> [[UInt8]] {
    rest.append(contentsOf: bytes)
    var pieces: [[UInt8]] = []
    while let end = nextEnd() {
      pieces.append(Array(rest[..<end]))
      rest.removeFirst(end)
      (scanned, hash) = (0, 0)
    }
    return pieces
  }

  private mutating func nextEnd() -> Int? {
    let (limit, bound, gear) = (min(rest.count, 8 << bits), UInt64.max >> UInt64(bits), Self.gear)
    var (place, hash) = (max(scanned, 1 << bits), hash)
    defer { (scanned, self.hash) = (place, hash) }
    while place < limit {
      hash = (hash &<< 1) &+ gear[Int(rest[place])]
      place += 1
      if hash < bound { return place }
    }
    return limit == 8 << bits ? limit : nil
  }
}
