import ArgumentParser
import CommandSupport
import Deployment
import EventLoop
import Metadata
import MetadataClient

/// `kunlog pod`: what the containers of an orchestrator run.
struct PodCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "pod", abstract: "Run nodes under an orchestrator, such as Kubernetes.",
    subcommands: [PodRun.self, PodCredentialsCommand.self, PodCheckShards.self])
}

/// What every pod knows of its cluster.
struct PodOptions: ParsableArguments {
  @Option(name: .long, help: "The pod's volume.")
  var data: String

  @Option(name: .long, help: "The cluster's CA certificate (PEM).")
  var authority: String

  @Option(name: .long, help: "Private key of the CA (PEM), with which the pod issues its own certificates.")
  var authorityKey: String

  @Option(name: .long, help: "Advertised addresses of all meta pods, in the same order everywhere: host:port,…")
  var metadata: String

  func credentials() throws -> PodCredentials {
    PodCredentials(
      directory: data, metadata: try Endpoint.list(metadata),
      authority: CertificateAuthority(certificateFile: authority, keyFile: authorityKey))
  }
}

/// `kunlog pod credentials`.
struct PodCredentialsCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "credentials",
    abstract: "Put an admin's certificate into a directory, which other commands then accept as --data.")

  @OptionGroup var pod: PodOptions

  func run() async throws { try pod.credentials().prepare() }
}

/// `kunlog pod check-shards`.
struct PodCheckShards: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "check-shards", abstract: "Fail if the cluster still needs the pods of a shard above --shards.")

  @OptionGroup var pod: PodOptions

  @Option(name: .long, help: "How many shards are to keep their pods.")
  var shards: UInt16

  @LoopActor
  func run() async throws {
    let tls = try pod.credentials().prepare()
    let client = MetadataClient(
      .init(endpoints: try MetadataEndpoint.list(pod.metadata), tls: tls, principal: "operator"))
    client.start()
    defer { client.stop() }
    do { try await client.catchUp(timeoutMilliseconds: 20_000) } catch {
      throw CommandFailure(description: "The shards are unknown, because no meta leader answers: \(error)")
    }
    let kept = Set((0..<UInt32(shards)).map { Pod.shardName($0 + 1) })
    // An empty shard counts too: a table could be placed there at any moment.
    let needed = client.image.shards.values.sorted { $0.id < $1.id }.map(\.name).filter { !kept.contains($0) }
    guard needed.isEmpty else {
      throw CommandFailure(
        description: "The cluster still uses \(needed.joined(separator: ", ")). First move the data away:"
          + needed.map { "\n  kunlog shard drain \($0) && kunlog shard remove \($0)" }.joined())
    }
    print("The cluster uses no shard above \(shards).")
  }
}
