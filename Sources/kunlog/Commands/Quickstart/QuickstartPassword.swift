import Deployment
import EventLoop
import FoundationEssentials
import Glibc
import Metadata
import MetadataClient
import Passwords
import PostgresWire
import SQLTypes

/// The password of a quick start's first role. The well-known default is only for clients on the same machine.
struct QuickstartPassword {
  enum Origin: String {
    case standard, generated, chosen
  }

  private static let variable = "KUNLOG_PASSWORD"

  private let given: String?

  init(file: String?) throws {
    let text = try file.map(FileSystem.readText) ?? ProcessInfo.processInfo.environment[Self.variable]
    given = try text.map { try PasswordText.parse($0, from: file ?? Self.variable) }
  }

  /// Passes the password to a supervisor that this process starts. The file may be a pipe, which can be read only once.
  func export() {
    if let given { setenv(Self.variable, given, 1) }
  }

  /// Sets the given password. Without one, replaces the default by a random password if remote clients are accepted.
  @LoopActor
  func apply(_ client: MetadataClient, layout: ClusterLayout, directory: ClusterDirectory) async throws -> Origin {
    try await client.catchUp(timeoutMilliseconds: 30_000)
    // The client also serves the console, so its own image has no secrets.
    let image = try await client.image(at: .index(client.image.index), withSecrets: true)
    let verifier = image.roles[WellKnown.firstRole]?.verifier.flatMap {
      SCRAMVerifier(RoleVerifier.parts($0).scram)
    }
    func isCurrent(_ password: String) -> Bool { verifier?.matches(password, cryptography: .openSSL) == true }
    func change(to password: String) async throws {
      let change = RoleChange(password: .verifier(RoleVerifier.make(password: password, for: client.image)))
      _ = try await client.append([.alterRole(WellKnown.firstRole, change)])
    }
    if let given {
      if !isCurrent(given) { try await change(to: given) }
      return .chosen
    }
    guard isCurrent(Bootstrap.password) else {
      return Self.generated(in: directory).map(isCurrent) == true ? .generated : .chosen
    }
    guard layout.acceptsRemoteClients == true else { return .standard }
    let password = ByteaText.hexadecimal(SecureRandom.bytes(12))
    // The file comes first, so that a crash cannot lock the user out.
    try FileSystem.atomicReplace(directory.passwordFile, Array((password + "\n").utf8))
    try await change(to: password)
    return .generated
  }

  static func generated(in directory: ClusterDirectory) -> String? {
    try? FileSystem.readText(directory.passwordFile).filter { !$0.isNewline }
  }
}
