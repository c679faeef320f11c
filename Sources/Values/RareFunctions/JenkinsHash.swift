/// Bob Jenkins' lookup3 with the start values of PostgreSQL's `hashtextextended`, whose results applications store and share.
package struct JenkinsHash {
  private var words: [UInt32]

  package static func of(_ bytes: [UInt8], seed: UInt64) -> UInt64 {
    var hash = JenkinsHash(words: .init(repeating: 0x9e37_79b9 &+ 3_923_095 &+ UInt32(bytes.count), count: 3))
    if seed != 0 {
      hash.words[0] &+= UInt32(seed >> 32)
      hash.words[1] &+= UInt32(truncatingIfNeeded: seed)
      hash.mix()
    }
    let whole = bytes.count / 12 * 12
    for (place, byte) in bytes.enumerated() {
      // The last, incomplete block leaves the lowest byte of its third word free.
      let offset = place % 12 + (place >= whole + 8 ? 1 : 0)
      hash.words[offset / 4] &+= UInt32(byte) << (offset % 4 * 8)
      if place % 12 == 11 { hash.mix() }
    }
    for (step, bits) in [14, 11, 25, 16, 4, 14, 24].enumerated() {
      let (target, source) = ((step + 2) % 3, (step + 1) % 3)
      hash.words[target] = (hash.words[target] ^ hash.words[source]) &- hash.rotated(source, bits)
    }
    return UInt64(hash.words[1]) << 32 | UInt64(hash.words[2])
  }

  private mutating func mix() {
    for (step, bits) in [4, 6, 8, 16, 19, 4].enumerated() {
      let (target, next, last) = (step % 3, (step + 1) % 3, (step + 2) % 3)
      words[target] = (words[target] &- words[last]) ^ rotated(last, bits)
      words[last] &+= words[next]
    }
  }

  private func rotated(_ index: Int, _ bits: Int) -> UInt32 { words[index] << bits | words[index] >> (32 - bits) }
}
