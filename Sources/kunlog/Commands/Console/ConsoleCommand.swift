import ArgumentParser
import CommandSupport
import Console
import EventLoop
import Glibc

/// `kunlog console`.
struct ConsoleCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "console", abstract: "Serve the web console of a cluster, until Ctrl-C.",
    discussion: """
      The console itself needs a certificate or token with the reader role, or with the admin role to record which \
      statements ran when. Users log in with their own tokens (kunlog access token create), and get the permissions \
      of the token's role.
      """)

  @OptionGroup var cluster: ClusterOptions

  @Option(
    name: .long, help: "The address for browsers. Any address but loopback needs --tls-certificate and --tls-key.")
  var listen = "127.0.0.1:\(ConsoleServer.standardPort)"

  @Option(name: .long, help: "The console's HTTPS server certificate (PEM).")
  var tlsCertificate: String?

  @Option(name: .long, help: "The private key of --tls-certificate (PEM).")
  var tlsKey: String?

  @Option(
    name: .long,
    help: "The --config file of kunlog backup, with which admins take backups (default: backup.toml in --data).")
  var backupConfig: String?

  func validate() throws {
    if let backupConfig, !FileSystem.exists(backupConfig) {
      throw ValidationError("--backup-config: there is no file \(backupConfig).")
    }
    guard (tlsCertificate == nil) == (tlsKey == nil) else {
      throw ValidationError("--tls-certificate and --tls-key go together.")
    }
    let host = try Endpoint(listen).host
    guard tlsKey != nil || ["localhost", "::1"].contains(host) || host.wholeMatch(of: /127(\.\d+){3}/) != nil else {
      throw ValidationError(
        "Tokens would travel to \(host) in plain text. Add --tls-certificate and --tls-key, or listen on 127.0.0.1.")
    }
  }

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "console", readsOlderVerifiers: false)
    defer { client.stop() }
    let tls = tlsKey.map {
      TLSConfiguration(
        certificateFile: tlsCertificate, keyFile: $0, authorityFile: nil, requirePeerCertificate: false,
        alpn: ["http/1.1"])
    }
    let console = try ConsoleServer(
      client, directory: cluster.data, backupFile: backupConfig, at: Endpoint(listen), tls: tls)
    defer { console.close() }
    StandardStream.output.write(
      "The console is at \(console.address)\nTo log in: kunlog access token create --name YOU --role admin\n")
    let (ends, end) = AsyncStream.makeStream(of: String?.self)
    let signals = [SIGINT, SIGTERM].map { SignalHandler($0) { end.yield(nil) } }
    defer { for signal in signals { signal.cancel() } }
    client.onOutdated = { end.yield($0) }
    for await reason in ends {
      guard let reason else { return }
      throw CommandFailure(description: "This program does not match the cluster: \(reason)")
    }
  }
}
