import ArgumentParser
import CommandSupport
import EventLoop
import Glibc
import Metadata
import MetadataClient
import Passwords

/// `kunlog access`: access without certificates.
struct AccessCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "access", abstract: "Manage access tokens and the passwords of SQL roles.",
    subcommands: [AccessTokenCommand.self, AccessPassword.self, AccessExposed.self])
}

/// `kunlog access token`.
struct AccessTokenCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "token",
    abstract: "Manage tokens, which authenticate in place of certificates. The cluster stores only their hashes.",
    subcommands: [AccessTokenCreate.self, AccessTokenList.self, AccessTokenRevoke.self])
}

/// `kunlog access token create`.
struct AccessTokenCreate: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "create", abstract: "Create a token. Its secret is shown only once.")

  @OptionGroup var cluster: ClusterOptions

  @Option(name: .long, help: "The token's name: letters, digits, '.', '_' and '-', 64 at most.")
  var name: String

  @Option(name: .long, help: "What the token may do: admin, operator or reader; see docs/guides/security.md.")
  var role = "reader"

  @Option(name: .long, help: "The token's lifetime: 90m, 12h, 30d, or never.")
  var expires = "30d"

  @Option(
    name: .long, help: "Write the token's secret to this file, which must not exist, instead of printing the secret.")
  var output: String?

  @LoopActor
  func run() async throws {
    guard let role = AccessRole(rawValue: role), !role.isNode else {
      throw ValidationError("--role must be admin, operator or reader. Nodes need certificates: kunlog cert node.")
    }
    guard AccessIdentity.isName(name) else {
      throw ValidationError("--name must consist of letters, digits, '.', '_' and '-', 64 at most.")
    }
    let end = try Self.seconds(expires).map { Int64(time(nil)) + $0 }
    if let output, FileSystem.exists(output) { throw ValidationError("\(output) already exists.") }
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    guard client.image.accessToken(named: name) == nil else {
      throw ValidationError("There is already a token \(name). Revoke it first: kunlog access token revoke \(name)")
    }
    let text = AccessToken.text(name: name, secret: SecureRandom.bytes(32))
    let token = AccessToken(name: name, role: role, expiresSeconds: end, token: text)
    // Write the file before the log knows the token: a token that nobody has would be useless.
    if let output { try FileSystem.writeDurably(output, Array((text + "\n").utf8)) }
    _ = try await client.append([.setSetting(name: token.settingName, value: token.settingValue)])
    if output == nil { print(text) }
  }

  /// nil: never expires.
  static func seconds(_ text: String) throws -> Int64? {
    if text == "never" { return nil }
    let units: [Character: Int64] = ["m": 60, "h": 3600, "d": 86_400]
    guard let unit = text.last.flatMap({ units[$0] }), let count = Int64(text.dropLast()),
      (1...1_000_000).contains(count)
    else { throw ValidationError("--expires '\(text)' must look like 90m, 12h or 30d, or be never.") }
    return count * unit
  }
}

/// `kunlog access token list`.
struct AccessTokenList: AsyncParsableCommand {
  static let configuration = CommandConfiguration(commandName: "list", abstract: "List the tokens.")

  @OptionGroup var cluster: ClusterOptions

  @Flag(name: .long, help: "As JSON.")
  var json = false

  private struct Listed: Encodable {
    var name: String
    var role: String
    /// Seconds since 1970-01-01 UTC.
    var expires: Int64?
    var isExpired: Bool
  }

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    try await client.catchUp()
    let now = Int64(time(nil))
    let tokens = client.image.accessTokens
    if json {
      return print(
        JSONOutput.textWithFormerNames(
          tokens.map {
            Listed(
              name: $0.name, role: $0.role.rawValue, expires: $0.expiresSeconds, isExpired: $0.isExpired(atSeconds: now)
            )
          }, isIndented: false))
    }
    var table = TextTable(header: ["NAME", "ROLE", "ENDS"])
    for token in tokens {
      let left = token.expiresSeconds.map { $0 - now }
      let end = left.map { $0 <= 0 ? "has ended" : $0 < 86_400 ? "in \($0 / 60) minutes" : "in \($0 / 86_400) days" }
      table.add([token.name, token.role.rawValue, end ?? "never"])
    }
    print(table.text)
  }
}

/// `kunlog access token revoke`.
struct AccessTokenRevoke: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "revoke", abstract: "Revoke a token, and end the streaming requests that were opened with it.")

  @OptionGroup var cluster: ClusterOptions

  @Argument(help: "The token's name.")
  var name: String

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    try await client.catchUp()
    guard let token = client.image.accessToken(named: name) else {
      throw ValidationError("There is no token \(name). To list all tokens: kunlog access token list")
    }
    _ = try await client.append([.setSetting(name: token.settingName, value: nil)])
    print("\(name) is revoked")
  }
}
