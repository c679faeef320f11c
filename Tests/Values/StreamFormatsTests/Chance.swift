import Foundation

/// Seeded numbers. `KUNLOG_FUZZ=100 tools/test MySQLTests` makes the random tests a hundred times as long.
struct Chance: RandomNumberGenerator {
  static let factor = ProcessInfo.processInfo.environment["KUNLOG_FUZZ"].flatMap { Int($0) } ?? 1
  private var state: UInt64 = 0x9e37_79b9_7f4a_7c15

  mutating func next() -> UInt64 {
    state ^= state << 13
    state ^= state >> 7
    state ^= state << 17
    return state
  }

  mutating func pick<Item>(_ items: some Collection<Item>) -> Item { items.randomElement(using: &self)! }

  mutating func some<Item>(_ items: some Collection<Item>, upTo count: Int) -> [Item] {
    (0..<pick(0...count)).map { _ in pick(items) }
  }
}
