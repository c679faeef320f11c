import Raft

/// A random stream for one purpose. Separate streams keep a run without one kind of fault as similar as possible to the
/// run with it, which makes shrinking work.
package struct Chance: Sendable {
  private var generator: SplitMix64

  /// Makes the stream for a seed and a purpose.
  package init(seed: UInt64, purpose: UInt64) {
    var mixer = SplitMix64(seed: seed ^ (purpose &* 0xD1B5_4A32_D192_ED03))
    _ = mixer.next()
    generator = SplitMix64(seed: mixer.next())
  }

  mutating func next() -> UInt64 { generator.next() }

  /// From 0 up to, but not including, the bound.
  mutating func below(_ bound: UInt64) -> UInt64 { generator.next(below: bound) }

  mutating func below(_ bound: Int) -> Int { Int(generator.next(below: UInt64(max(1, bound)))) }

  /// From `low` to `high`, inclusive.
  mutating func between(_ low: UInt64, _ high: UInt64) -> UInt64 { low + below(high - low + 1) }

  /// True with the given probability, in millionths.
  mutating func happens(perMillion: UInt32) -> Bool {
    perMillion > 0 && generator.next() >> 44 < UInt64(perMillion) * 1_048_576 / 1_000_000
  }

  /// A random wait with the given mean: geometric, by halves, and at most ten times the mean.
  mutating func wait(mean: UInt64) -> UInt64 {
    // -ln(u) from the number of leading zeros, with an interpolated fraction: floating-point results could differ.
    let bits = generator.next()
    let zeros = UInt64(min(bits.leadingZeroBitCount, 12))
    let fraction = (bits << (zeros + 1)) >> 48
    let logarithm = zeros << 16 + (65_536 - fraction)
    // ln 2 = 45426 / 65536.
    let wait = ((mean >> 4) &* ((logarithm &* 45_426) >> 16)) >> 12
    return max(1, min(wait, mean &* 10))
  }
}
