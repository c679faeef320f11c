import Metadata
import Testing

@Suite struct ICUVersionsTests {
  private func refusal(_ own: UInt32, _ storage: [UInt64: UInt32]) -> String? {
    ICUVersions.refusal(of: own, among: Dictionary(uniqueKeysWithValues: storage.map { (NodeID(rawValue: $0), $1) }))
  }

  @Test func `A node stays if no storage node answers, or if all have its version`() {
    #expect(refusal(76, [:]) == nil)
    #expect(refusal(76, [11: 76, 12: 76]) == nil)
  }

  @Test func `The minority ends, and is told which node differs`() {
    #expect(refusal(72, [11: 76, 12: 72, 13: 72]) == nil)
    #expect(
      refusal(76, [11: 76, 12: 72, 13: 72])?.hasPrefix("this machine has ICU 76, but storage node 12 has ICU 72")
        == true)
  }

  @Test func `In a tie, the version of the lowest id stays`() {
    #expect(refusal(76, [11: 76, 12: 72]) == nil)
    #expect(refusal(72, [11: 76, 12: 72]) != nil)
  }
}
