import Simulator
import Testing

@Suite("Simulated global indexes")
struct GlobalIndexTests {
  private func run(seed: UInt64, mutant: Mutant? = nil) -> RunResult {
    var options = RunOptions(seed: seed, profile: .indexes)
    (options.seconds, options.mutant) = (60, mutant)
    return options.run()
  }

  @Test func `Entries match their rows while indexes are built and dropped, and nodes die`() {
    let result = run(seed: 1)
    #expect(result.violations == [])
    #expect(min(result.transactions.distributed, result.transactions.snapshots, result.faultCount) > 20)
    #expect(run(seed: 1).traceHash == result.traceHash)
  }

  /// To save time, each search begins at a seed that has shown the bug.
  @Test(arguments: [
    (Mutant.readableBeforeFilled, 1), (.fillsWithoutLocks, 2), (.fillsAfterLostLocks, 4), (.acceptsOldPlans, 4),
    (.readsYoungerIndex, 1),
  ])
  func `A bug breaks invariant 19`(mutant: Mutant, firstSeed: Int) {
    let isFound = (UInt64(firstSeed)...50).contains {
      run(seed: $0, mutant: mutant).violations.first?.invariant == "19 global indexes"
    }
    #expect(isFound)
  }
}
