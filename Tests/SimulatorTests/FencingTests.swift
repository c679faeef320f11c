import Simulator
import TestChance
import Testing

@Suite("Simulated fences")
struct FencingTests {
  /// One turmoil and its calm.
  private func run(seed: UInt64, mutant: Mutant? = nil) -> RunResult {
    var options = RunOptions(seed: seed, profile: .fencing)
    (options.seconds, options.mutant) = (150, mutant)
    return options.run()
  }

  @Test func `The same seed gives the same run`() {
    let hashes = [run(seed: 5), run(seed: 5), run(seed: 6)].map(\.traceHash)
    #expect(hashes[0] == hashes[1])
    #expect(hashes[0] != hashes[2])
  }

  @Test func `Answers are true, and locks and definitions hold, while nodes are paused, cut off and fenced`() {
    var total = FencingResult()
    for seed in UInt64(1)...10 {
      let result = run(seed: seed)
      #expect(result.violations == [], "kunlog simulate --seed \(seed) --profile fencing --seconds 150")
      total.add(result.fencing)
    }
    #expect(min(total.commits, total.reads, total.notifications) > 500)
    #expect(min(total.lostAnswers, total.unknownOutcomes, total.fences, total.exclusiveLocks, total.definitions) > 50)
  }

  @Test(
    arguments: Share.cases(
      of: [
        (Mutant.resendsBlindly, "17 answers"), (.takesForgottenForAborted, "17 answers"),
        (.commitsAfterCancellation, "17 answers"), (.retiresWithinLease, "18 definitions"),
        (.retiresWithoutAllShards, "18 definitions"), (.freesAdvisoryLocksWhenFenced, "18 locks"),
        (.freesTableLocksWhenFenced, "18 locks"), (.grantsUnrestored, "18 locks"), (.endsListenersInDoubt, "listeners"),
      ], oneIn: 9))
  func `A bug breaks the invariant that it should`(mutant: Mutant, invariant: String) {
    let isFound = (UInt64(1)...100).contains { run(seed: $0, mutant: mutant).violations.first?.invariant == invariant }
    #expect(isFound)
  }
}
