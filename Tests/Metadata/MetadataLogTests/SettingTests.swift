import Metadata
import MetadataLog
import Testing

@Suite struct SettingTests {
  @Test(
    "A value that a setting cannot have is refused, and so is a misspelled name",
    arguments: [
      ("rebalance.migrations", "banana", "22023"), ("rebalance.migrations", "65", "22023"),
      ("rebalance.migrations", "64", nil),
      ("rebalance.automatic", "yes", "22023"), ("rebalance.crowded", "1,x", "22023"),
      ("retention.seconds", "-1", "22023"),
      ("failures.mark_seconds", "0", "22023"), ("rebalance.migration", "4", "42704"), ("my.own", "banana", nil),
      ("access.signing-key.2", "AAAA", "22023"), ("access.signing-secret", "secret", "22023"),
    ] as [(String, String, String?)])
  func values(name: String, value: String, state: String?) throws {
    var found: String?
    if case .rejected(let rejection)? = try LogFixture().decide(.setSetting(name: name, value: value)).settled?.0 {
      found = rejection.sqlState.rawValue
    }
    #expect(found == state)
  }
}
