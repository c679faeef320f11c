import LoopPeers
import Testing

@Suite struct LeaseRenewalsTests {
  /// A character for each tick: `s` for a statement before it, and `r` for a renewal.
  @Test(
    "The lease is renewed between statements that come at a steady pace, and not after a single one",
    arguments: [
      ("sss.....", "rrr....."),
      ("ss......s.......", "rr.............."),
      ("s..s..s..s......", "r.....rrrrrrr..."),
    ])
  func renewals(statements: String, expected: String) {
    var renewals = LeaseRenewals()
    let found = statements.map { tick -> Character in
      if tick == "s" { renewals.isUsed = true }
      return renewals.tick() ? "r" : "."
    }
    #expect(String(found) == expected)
  }
}
