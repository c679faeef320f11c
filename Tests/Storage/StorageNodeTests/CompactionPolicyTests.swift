import Metadata
import StorageEngine
import StorageNode
import Testing

@Suite struct CompactionPolicyTests {
  private let tablet = TabletID(rawValue: 1)

  private func answers(
    _ fills: [Double], megabytes: Int = 100, _ occasion: CompactionPolicy.Occasion = .automatic,
    after best: Double? = nil
  ) -> [Bool] {
    var policy = CompactionPolicy()
    if let best { policy.compacted(tablet, to: TabletOccupancy(fileBytes: megabytes << 20, fill: best)) }
    return fills.map { policy.isDue(tablet, TabletOccupancy(fileBytes: megabytes << 20, fill: $0), occasion) }
  }

  @Test func `A tablet is compacted once it stays half empty`() {
    #expect(answers([0.7, 0.7, 0.5, 0.3, 0.3]) == [false, false, false, false, true])
    #expect(answers([0.1, 0.9, 0.1, 0.9]) == [false, false, false, false])
    #expect(answers([0.1, 0.1], megabytes: 7) == [false, false])
  }

  @Test func `Rows that never fill their pages are not copied again and again`() {
    #expect(answers([0.52, 0.52, 0.3, 0.3], after: 0.52) == [false, false, false, true])
  }

  @Test func `VACUUM needs a quarter and a megabyte to gain, VACUUM FULL nothing`() {
    #expect(answers([0.7, 0.6], .vacuum) == [false, true])
    #expect(answers([0.6, 0.1], megabytes: 2, .vacuum) == [false, true])
    #expect(answers([1], megabytes: 0, .vacuumFull) == [true])
  }
}
