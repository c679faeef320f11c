import Coordination
import SQLTypes
import Testing

struct RecentRowsTests {
  /// With few places, all names collide. With many, the tables grow and spread.
  @Test(arguments: [(40, 0x3_0000), (100_000, -1)]) func `It holds what a dictionary holds`(count: Int, mask: Int) {
    let names = (0..<count).map { QuickHash.of(UInt64($0), seed: 1) & (mask | -1 << 32) }
    var (rows, expected) = (RecentRows(), [Int: RowLockStrength]())
    var state: UInt64 = 7
    for _ in 0..<max(5000, 3 * count) {
      state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      let (name, strength) = (names[Int(state >> 33) % count], RowLockStrength(rawValue: Int(state >> 20) % 5))
      (rows[name], expected[name]) = (strength, strength)
    }
    #expect(names.allSatisfy { rows[$0] == expected[$0] })
    #expect(rows.count == expected.count)
    #expect(rows.numbers.sorted() == expected.map { RecentRows.key($0) | UInt64($1.rawValue) }.sorted())
  }
}
