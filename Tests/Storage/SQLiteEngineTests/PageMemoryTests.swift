import SQLiteEngine
import TestChance
import Testing

struct PageMemoryTests {
  @Test("Trimming spares the pages in use, and loses none of the others", arguments: 0..<UInt64(4))
  func trimming(seed: UInt64) {
    var chance = Chance(seed: seed)
    let (memory, words) = (PageMemory(bytes: 300 * 4096), 4096 / 8)
    var used: [(page: UnsafeMutablePointer<Int>, mark: Int)] = []
    for mark in 1...200 {
      for _ in 0..<chance.pick(0..<100) {
        guard let page = memory.take() else {
          #expect(used.count == 300)
          break
        }
        used.append((page.initializeMemory(as: Int.self, repeating: mark, count: words), mark))
      }
      for _ in 0..<min(used.count, chance.pick(0..<100)) {
        memory.free(used.remove(at: chance.pick(used.indices)).page)
      }
      for _ in 0..<chance.pick(0..<3) { memory.trim() }
      #expect(used.allSatisfy { $0.page[0] == $0.mark && $0.page[words - 1] == $0.mark })
    }
    #expect(Set(used.map(\.page)).count == used.count)
  }
}
