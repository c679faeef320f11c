import Foundation

/// The same numbers for the same seed.
package struct Chance: RandomNumberGenerator {
  /// `KUNLOG_FUZZ=100 tools/test MySQLTests` makes the random tests a hundred times as long.
  package static let factor = ProcessInfo.processInfo.environment["KUNLOG_FUZZ"].flatMap { Int($0) } ?? 1
  private var state: UInt64

  package init(seed: UInt64 = 0) { state = seed }

  /// SplitMix64.
  package mutating func next() -> UInt64 {
    state &+= 0x9e37_79b9_7f4a_7c15
    var value = state
    value = (value ^ (value >> 30)) &* 0xbf58_476d_1ce4_e5b9
    value = (value ^ (value >> 27)) &* 0x94d0_49bb_1331_11eb
    return value ^ (value >> 31)
  }

  package mutating func pick<Item>(_ items: some Collection<Item>) -> Item { items.randomElement(using: &self)! }

  package mutating func some<Item>(_ items: some Collection<Item>, upTo count: Int) -> [Item] {
    (0..<pick(0...count)).map { _ in pick(items) }
  }
}
