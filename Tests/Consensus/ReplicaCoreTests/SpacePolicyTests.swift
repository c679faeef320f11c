import ReplicaCore
import Testing

@Suite struct SpacePolicyTests {
  /// Looks every 5 s. Sizes are in MiB: state, log, snapshot, and the state in the snapshot. "S": a snapshot; "t": the log is
  /// trimmed; "B": both.
  private func decisions(_ looks: [[Int]]) -> String {
    var policy = SpacePolicy()
    return looks.enumerated().map { place, sizes in
      let use = SpacePolicy.Use(
        stateBytes: sizes[0] << 20, logBytes: sizes[1] << 20, snapshotBytes: sizes[2] << 20,
        snapshotStateBytes: sizes[3] << 20)
      let decision = policy.look(at: use, atMilliseconds: UInt64(place) * 5000)
      return decision.takesSnapshot ? (decision.trimsLog ? "B" : "S") : decision.trimsLog ? "t" : "-"
    }.joined()
  }

  @Test func `A long log becomes a snapshot after half a minute at rest, and is dropped after another`() {
    let (loaded, saved) = ([1000, 600, 100, 400], [1000, 0, 250, 1000])
    #expect(decisions(Array(repeating: loaded, count: 7) + Array(repeating: saved, count: 8)) == "------B------tt")
  }

  @Test func `A busy replica keeps its log`() {
    #expect(decisions((0..<10).map { [1000, 600 + $0, 100, 400] }) == "----------")
  }

  @Test(arguments: [[1000, 200, 250, 1000], [10, 30, 5, 10]])
  func `A log that is short beside its state is not worth a snapshot`(_ sizes: [Int]) {
    #expect(decisions(Array(repeating: sizes, count: 8)) == "------tt")
  }

  @Test func `A snapshot of dropped tables is replaced at once`() {
    #expect(decisions([[2000, 5, 500, 2000], [1800, 10, 500, 2000], [100, 15, 500, 2000]]) == "--S")
  }
}
