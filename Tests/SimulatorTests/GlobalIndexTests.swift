import Simulator
import Testing

@Suite("Simulated global indexes")
struct GlobalIndexTests {
  private func run(seed: UInt64, mutant: Mutant? = nil) -> RunResult {
    var options = RunOptions(seed: seed, profile: .indexes)
    (options.seconds, options.mutant) = (100, mutant)
    return options.run()
  }

  @Test func `Entries match their rows while indexes are built and dropped, and nodes die`() {
    let result = run(seed: 1)
    #expect(result.violations == [])
    #expect(min(result.transactions.distributed, result.transactions.snapshots, result.faultCount) > 20)
    #expect(run(seed: 1).traceHash == result.traceHash)
  }

  @Test(arguments: [Mutant.readableBeforeFilled, .fillsWithoutLocks, .acceptsOldPlans, .readsYoungerIndex])
  func `A bug breaks invariant 19`(mutant: Mutant) {
    let isFound = (UInt64(1)...30).contains {
      run(seed: $0, mutant: mutant).violations.first?.invariant == "19 global indexes"
    }
    #expect(isFound)
  }
}
