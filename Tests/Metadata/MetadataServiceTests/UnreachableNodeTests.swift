import EventLoop
import Glibc
import MetadataClient
import MetadataRPC
import ProtocolMetadata
import RPC
import Testing

@Suite("Clients of meta nodes that hang or are cut off", .timeLimit(.minutes(1)))
@LoopActor
final class UnreachableNodeTests {
  private let servers = [RPCServer(host: "127.0.0.1", port: 0), RPCServer(host: "127.0.0.1", port: 0)]
  private var askedPorts: Set<Int> = []
  private var client: MetadataClient?

  private func start() throws {
    for server in servers { try server.start() }
    client = MetadataClient(
      .init(endpoints: servers.map { MetadataEndpoint(host: $0.host, port: $0.port) }, principal: "test"))
  }

  @Test("A subscription leaves a node that answers but knows no leader")
  func leaderless() async throws {
    for server in servers {
      server.handleStream(MetadataMethods.subscribe) { [self] _, writer, _ in
        askedPorts.insert(server.port)
        while true {
          try await writer.send(Kunlog_Metadata_V1_SealedSubscribeResponse.with { $0.follower.nodeID = 1 })
          try await loopSleep(milliseconds: 50)
        }
      }
    }
    try start()
    client?.start()
    while askedPorts.count < 2 { try await loopSleep(milliseconds: 10) }
    client?.stop()
    for server in servers { await server.shutdown() }
  }

  @Test("A client does not blame the meta nodes for the time in which its own process stood still")
  func stalled() async {
    // In this process, the other tests would stand still too.
    await #expect(processExitsWith: .success) { try await UnreachableNodeTests().askWhileStalled() }
  }

  private func askWhileStalled() async throws {
    var requests = 0
    for server in servers {
      server.handle(MetadataMethods.readIndex) { _, _ in
        requests += 1
        guard requests == 1 else { return .init() }
        usleep(7_000_000)
        throw RPCError(.unavailable, "too late")
      }
    }
    try start()
    #expect(try await client?.catchUp(timeoutMilliseconds: 6_000) == 0)
    for server in servers { await server.shutdown() }
  }

  @Test("A client may be released while it asks another node who leads")
  func released() async throws {
    for server in servers {
      server.handle(MetadataMethods.readIndex) { [self] _, _ in
        while askedPorts.isEmpty { try await loopSleep(milliseconds: 1) }
        throw RPCError(.permissionDenied, "no")
      }
      server.handle(MetadataMethods.status) { [self] _, _ in
        askedPorts.insert(server.port)
        while client != nil { try await loopSleep(milliseconds: 1) }
        return .with { $0.leaderAddress = "127.0.0.1:\(server.port)" }
      }
    }
    try start()
    let index = try? await client?.catchUp(timeoutMilliseconds: 30_000)
    #expect(index == nil)
    client = nil
    for server in servers { await server.shutdown(graceMilliseconds: 10_000) }
  }
}
