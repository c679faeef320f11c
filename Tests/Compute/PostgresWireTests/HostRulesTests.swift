import SQLTypes
import SessionModel
import Testing

struct HostRulesTests {
  private static let text = """
    \u{feff}# TYPE DATABASE USER ADDRESS METHOD\r
    host all "all",eve all reject\r
    hostssl shop +staff 10.0.0.0/8 \\
      scram-sha-256
    host sameuser all ::1/128 trust
    """

  @Test("The first line that matches decides")
  func matching() throws {
    func method(_ user: String, _ database: String, _ host: String, isEncrypted: Bool = true) throws -> HostRules
      .Method?
    {
      var login = HostRules.Login(user: user, database: database, host: host, isEncrypted: isEncrypted)
      login.roles = Set(texts: [user, "staff"])
      return try HostRules(Self.text).method(for: login)
    }
    #expect(try method("eve", "shop", "10.1.1.1") == .reject)
    #expect(try method("ada", "shop", "::ffff:10.1.1.1") == .password)
    #expect(try method("ada", "shop", "10.1.1.1", isEncrypted: false) == nil)
    #expect(try method("ada", "shop", "11.1.1.1") == nil)
    #expect(try method("ada", "ada", "::1") == .trust)
  }

  @Test("A damaged file is read, or refused with the number of its line")
  func damaged() {
    for place in Self.text.indices {
      for replacement in ["", "\"", ",", "\n"] {
        do { _ = try HostRules("\(Self.text[..<place])\(replacement)\(Self.text[place...].dropFirst())") } catch {
          #expect(error.message.first?.isNumber == true)
        }
      }
    }
  }
}
