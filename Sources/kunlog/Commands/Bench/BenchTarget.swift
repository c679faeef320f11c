import ArgumentParser
import CommandSupport
import Deployment
import EventLoop
import FoundationEssentials
import RPC

/// The servers to measure.
struct BenchTarget: ParsableArguments {
  enum System: String, ExpressibleByArgument, CaseIterable {
    case kunlog, etcd
  }

  @Option(name: .long, help: "What the servers are: kunlog or etcd.")
  var system = System.kunlog

  @Option(name: .long, help: "Addresses of all members: host:port,host:port,…")
  var endpoints: String

  @Option(name: .long, help: "Certificate that proves who you are (PEM).")
  var certificate: String

  @Option(name: .long, help: "Private key of the certificate (PEM).")
  var key: String

  @Option(name: .long, help: "Certificate of the servers' authority (PEM).")
  var authority: String

  var tls: TLSConfiguration {
    TLSConfiguration.node(certificateFile: certificate, keyFile: key, authorityFile: authority)
  }

  /// Makes a client for each member.
  /// - Parameter options: connection limits; normally the defaults.
  @LoopActor
  func members(options: RPCOptions = RPCOptions()) throws -> [any BenchMember] {
    try Endpoint.list(endpoints).map { endpoint in
      let channel = RPCChannel(host: endpoint.host, port: endpoint.port, tls: tls, options: options)
      switch system {
      case .kunlog: return KunlogMember(channel)
      case .etcd: return EtcdMember(channel)
      }
    }
  }

  /// The members, and the position of the leader.
  /// - Throws: if there is no leader in time.
  @LoopActor
  func membersAndLeader(timeoutMilliseconds: Int = 20_000) async throws -> ([any BenchMember], leader: Int) {
    let members = try members()
    let deadline = Loop.now + UInt64(timeoutMilliseconds) * 1_000_000
    while Loop.now < deadline {
      for (position, member) in members.enumerated() where await member.state()?.isLeader == true {
        return (members, position)
      }
      try await loopSleep(milliseconds: 20)
    }
    throw ValidationError("None of \(endpoints) became leader within \(timeoutMilliseconds / 1000) s.")
  }
}

/// The result of an operation.
enum BenchOutcome: Sendable {
  case done
  /// The member cannot do it now: it does not lead, is overloaded or unreachable.
  case refused(String)
}

/// A member's status.
struct BenchMemberState: Sendable {
  var isLeader: Bool
  /// The last applied entry.
  var appliedIndex: UInt64
  var term: UInt64
}

/// Parameters of an append.
struct BenchAppend: Sendable {
  /// Distinguishes concurrent writers.
  var writer: Int
  /// Size of each value.
  var valueBytes: Int
  /// Events per append, applied atomically (Kunlog only).
  var events = 1
  /// Uses one stream for all appends, instead of one call each (Kunlog only).
  var isStreamed = false
  /// Reserves a value of this sequence instead of recording notes (Kunlog only).
  var sequence: UInt32?
  /// nil: no timeout. Not for streamed ones.
  var timeoutMilliseconds: Int?
}

/// A client of one member of either system: the same operations over the same RPC code.
@LoopActor
protocol BenchMember: AnyObject {
  /// Appends unique events, or puts a unique key.
  func append(_ append: BenchAppend, then: @escaping @LoopActor (BenchOutcome) -> Void)
  /// Does a linearizable read.
  func read(then: @escaping @LoopActor (BenchOutcome) -> Void)
  /// Sends the cheapest possible request, which the member answers without using log or state.
  func ping(then: @escaping @LoopActor (BenchOutcome) -> Void)
  /// nil if it does not answer.
  func state() async -> BenchMemberState?
  /// Prepares the system for the other operations.
  func prepare() async throws
  func close()
}

/// Prints a value as one line of JSON.
func printJSON(_ value: some Encodable) throws {
  let encoder = JSONEncoder()
  encoder.outputFormatting = [.sortedKeys]
  StandardStream.output.write(String(decoding: try encoder.encode(value), as: UTF8.self) + "\n")
}
