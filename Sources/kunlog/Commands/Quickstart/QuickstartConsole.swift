import CommandSupport
import Console
import Deployment
import EventLoop
import Metadata
import MetadataClient
import Passwords

/// The console that a quick start's supervisor serves, and the admin's token with which its link logs in.
struct QuickstartConsole {
  private static let tokenName = "console"

  let directory: ClusterDirectory

  private var tokenFile: String { directory.path + "/console.token" }
  private var addressFile: String { directory.path + "/run/console" }

  /// nil if it is not served.
  func link(logsIn: Bool) -> String? {
    guard let address = try? FileSystem.readText(addressFile) else { return nil }
    return logsIn ? address + ((try? FileSystem.readText(tokenFile)).map { "#token=" + $0 } ?? "") : address
  }

  /// - Parameter remoteHost: where to listen with HTTPS; nil: HTTP on loopback.
  /// - Parameter port: nil: the usual one, or any if that is taken. 0: no console.
  @LoopActor
  func start(_ client: MetadataClient, remoteHost: String?, port: Int?) async throws -> ConsoleServer? {
    try FileSystem.remove(addressFile)
    guard port != 0 else { return nil }
    // A token that was revoked stays so, until its file is removed.
    if !FileSystem.exists(tokenFile) {
      let text = AccessToken.text(name: Self.tokenName, secret: SecureRandom.bytes(32))
      let token = AccessToken(name: Self.tokenName, role: .admin, expiresSeconds: nil, token: text)
      _ = try await client.append([.setSetting(name: token.settingName, value: token.settingValue)])
      try FileSystem.atomicReplace(tokenFile, Array(text.utf8))
    }
    let tls = remoteHost.map { _ in
      TLSConfiguration(
        certificateFile: directory.certificateFile("operator"), keyFile: directory.keyFile("operator"),
        authorityFile: nil, requirePeerCertificate: false, alpn: ["http/1.1"])
    }
    let host = remoteHost ?? "127.0.0.1"
    func serve(_ port: Int) throws -> ConsoleServer {
      try ConsoleServer(client, directory: directory.path, at: Endpoint(host: host, port: port), tls: tls)
    }
    let console = try port.map(serve) ?? (try? serve(ConsoleServer.standardPort)) ?? serve(0)
    try FileSystem.atomicReplace(addressFile, Array(console.address.replacing(host, with: "127.0.0.1").utf8))
    return console
  }
}
