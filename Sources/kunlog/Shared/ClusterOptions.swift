import ArgumentParser
import CommandSupport
import Deployment
import EventLoop
import FoundationEssentials
import Metadata
import MetadataClient

/// How a command finds the cluster: the data directory of a quick start, or addresses and a credential.
struct ClusterOptions: ParsableArguments {
  @Option(
    name: .long,
    help: """
      The directory that kunlog quickstart or kunlog cluster create made (default: KUNLOG_DATA, or \
      ~/.kunlog/cluster).
      """)
  var data: String?

  @Option(name: .long, help: "Addresses of meta nodes: host:port,host:port,…")
  var endpoints: String?

  @Option(name: .long, help: "Certificate that proves who you are (PEM).")
  var certificate: String?

  @Option(name: .long, help: "Private key of the certificate (PEM).")
  var key: String?

  @Option(name: .long, help: "The cluster's CA certificate (PEM).")
  var authority: String?

  @Option(
    name: .long,
    help: "File with an access token, to use instead of a certificate. You can also put the token in KUNLOG_TOKEN.")
  var tokenFile: String?

  mutating func validate() throws {
    if data == nil, endpoints == nil, FileSystem.exists(ClusterDirectory.operatorPath) {
      data = ClusterDirectory.operatorPath
    }
    guard data != nil || endpoints != nil else {
      throw ValidationError(
        "Specify the cluster: --data DIR of a quick start, or --endpoints HOST:PORT,… with --certificate, --key and --authority."
      )
    }
    if endpoints != nil, data == nil, authority == nil || (!hasToken && (certificate == nil || key == nil)) {
      throw ValidationError(
        "--endpoints requires --authority, and either --certificate with --key or a token (--token-file, KUNLOG_TOKEN)."
      )
    }
  }

  private static var environmentToken: String? {
    ProcessInfo.processInfo.environment["KUNLOG_TOKEN"].flatMap { $0.isEmpty ? nil : $0 }
  }

  private var hasToken: Bool { tokenFile != nil || Self.environmentToken != nil }

  /// A token file takes precedence over a certificate, and a certificate over the environment's token.
  private func token() throws -> String? {
    if let tokenFile {
      let text = try FileSystem.readText(tokenFile).filter { !$0.isWhitespace }
      guard !text.isEmpty else { throw ValidationError("\(tokenFile) contains no token.") }
      return text
    }
    return certificate == nil ? Self.environmentToken : nil
  }

  /// Initial addresses of meta nodes: the last known ones, then those of the quick start's layout.
  func metaEndpoints() throws -> [MetadataEndpoint] {
    if let endpoints { return try MetadataEndpoint.list(endpoints) }
    return try ClusterDirectory(path: data!).metaEndpoints()
  }

  /// File that remembers known meta nodes for the next command; nil without a quick start.
  private var endpointsFile: String? {
    endpoints == nil ? data.map { ClusterDirectory(path: $0).metaEndpointsFile } : nil
  }

  /// Saves the meta nodes for the next command.
  func remember(_ endpoints: [MetadataEndpoint]) {
    guard let endpointsFile else { return }
    EndpointFile.write(endpoints, to: endpointsFile)
  }

  /// The credential of this command.
  func tls() throws -> TLSConfiguration {
    if let token = try token() {
      var result = TLSConfiguration(
        authorityFile: authority ?? data.map { ClusterDirectory(path: $0).authorityFile },
        requirePeerCertificate: true, alpn: ["h2"])
      result.token = token
      return result
    }
    if let certificate, let key, let authority {
      return TLSConfiguration.node(certificateFile: certificate, keyFile: key, authorityFile: authority)
    }
    return ClusterDirectory(path: data!).tls("operator")
  }

  /// A client that does not follow the log.
  @LoopActor
  func client(principal: String, readsSecrets: Bool = false, readsOlderVerifiers: Bool = true) throws -> MetadataClient
  {
    var configuration = MetadataClient.Configuration(
      endpoints: try metaEndpoints(), tls: try tls(), principal: principal)
    (configuration.endpointsFile, configuration.readsSecrets) = (endpointsFile, readsSecrets)
    configuration.readsOlderVerifiers = readsOlderVerifiers
    return MetadataClient(configuration)
  }

  /// A client that has received its image.
  /// - Throws: if no meta node answers in time.
  @LoopActor
  func connect(
    principal: String, readsSecrets: Bool = false, readsOlderVerifiers: Bool = true, timeoutMilliseconds: Int = 5000
  ) async throws
    -> MetadataClient
  {
    let client = try client(principal: principal, readsSecrets: readsSecrets, readsOlderVerifiers: readsOlderVerifiers)
    client.start()
    let limit = LoopTimer(afterMilliseconds: timeoutMilliseconds) { client.stop() }
    await client.ready()
    limit.cancel()
    if let reason = client.outdated { throw ValidationError("This program does not match the cluster: \(reason)") }
    guard client.isReady else {
      let names = client.configuration.endpoints.map(\.description).joined(separator: ", ")
      throw ValidationError(
        "No meta node answers at \(names) within \(timeoutMilliseconds / 1000) s. Is the cluster running? "
          + "(kunlog quickstart status --data DIR)")
    }
    return client
  }
}

extension MetadataEndpoint {
  /// `host:port,host:port,…`
  static func list(_ text: String) throws -> [MetadataEndpoint] {
    try Endpoint.list(text).map { MetadataEndpoint(host: $0.host, port: $0.port) }
  }
}
