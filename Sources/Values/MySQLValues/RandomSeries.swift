/// The values of MySQL's `RAND(seed)`.
package struct RandomSeries: Sendable {
  private static let modulus: UInt64 = 0x3fff_ffff

  private var value: UInt64
  private var increment: UInt64

  package init(seed: Int64) {
    let bits = UInt32(truncatingIfNeeded: seed)
    value = UInt64(bits &* 0x1_0001 &+ 55_555_555) % Self.modulus
    increment = UInt64(bits &* 0x1000_0001) % Self.modulus
  }

  package mutating func next() -> Double {
    value = (value * 3 + increment) % Self.modulus
    increment = (value + increment + 33) % Self.modulus
    return Double(value) / Double(Self.modulus)
  }
}
