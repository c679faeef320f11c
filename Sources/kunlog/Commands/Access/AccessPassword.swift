import ArgumentParser
import CommandSupport
import EventLoop
import Glibc
import Metadata
import Passwords

/// `kunlog access password`.
struct AccessPassword: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "password", abstract: "Set a SQL role's password and allow it to log in. No SQL connection is needed.",
    discussion:
      """
      The command prompts for the password, or reads it as one line of standard input. You need a certificate or token \
      with the admin role.
      """)

  @OptionGroup var cluster: ClusterOptions
  @Argument(help: "The name of the SQL role.")
  var role: String

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    try await client.catchUp()
    guard let found = client.image.role(named: role) else {
      throw CommandFailure(
        description:
          "There is no role \(role).\(Spelling.suggestion(role, among: client.image.roles.values.map(\.name)))")
    }
    guard let password = isatty(0) == 1 ? getpass("New password: ").map({ String(cString: $0) }) : readLine(),
      !password.isEmpty
    else {
      throw CommandFailure(description: "The password is empty. Nothing was changed.")
    }
    _ = try await client.append([
      .alterRole(
        found.id,
        RoleChange(canLogin: true, password: .verifier(RoleVerifier.make(password: password, for: client.image))))
    ])
    print("\(role) has the new password")
  }
}
