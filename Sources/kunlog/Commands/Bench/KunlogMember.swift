import MetadataRPC
import EventLoop
import FoundationEssentials
import Metadata
import MetadataWire
import ProtocolMetadata
import RPC

private typealias Answer = Result<AppendResponse, WireError>

/// A client of one meta node.
@LoopActor
final class KunlogMember: BenchMember {
  /// The log remembers the latest 1024 requests per client, so writers are spread over several clients.
  private static let writersPerClient = 256

  let channel: RPCChannel
  private let run = String(UInt64.random(in: 0...UInt64.max), radix: 36)
  private var clients: [String] = []
  private var lastSequence: UInt64 = 0
  private var stream: AppendStreamClient?

  init(_ channel: RPCChannel) { self.channel = channel }

  func append(_ append: BenchAppend, then: @escaping @LoopActor (BenchOutcome) -> Void) {
    guard let request = try? request(append).encoded() else { return then(.refused("the request is too large")) }
    guard append.isStreamed else {
      channel.unary(
        MetadataMethods.append, fields: { $0.append(request) }, timeoutMilliseconds: append.timeoutMilliseconds,
        decode: AppendResponse.decode
      ) {
        then(Self.outcome($0))
      }
      return
    }
    if stream == nil {
      stream = AppendStreamClient(channel.bidirectional(MetadataMethods.appendStream, decode: AppendResponse.decode)) {
        [weak self] in
        self?.stream = nil
      }
    }
    stream?.send(request) { then(Self.outcome($0)) }
  }

  private func request(_ append: BenchAppend) -> AppendMessage {
    lastSequence += 1
    let position = append.writer / Self.writersPerClient
    while clients.count <= position { clients.append("\(run)-\(clients.count)") }
    let content = BenchValue.data(append.valueBytes, lastSequence).withUnsafeBytes { [UInt8]($0) }
    let command = append.sequence.map { Command.reserveSequence(ObjectID(rawValue: $0), count: 1) }
    let request = AppendRequest(
      principal: "bench", requestID: RequestID(client: clients[position], sequence: lastSequence),
      commands: Array(repeating: command ?? .recordNote(topic: "bench", content: content), count: append.events))
    return AppendMessage(request, clusterID: nil, omitsEvents: true)
  }

  private static func outcome(_ result: Result<Answer, RPCError>) -> BenchOutcome {
    switch result {
    case .success(.success(.appended)): return .done
    case .success(.success(.rejected(let rejection))): return .refused(rejection.message)
    case .success(.success(.notLeader)): return .refused("not the leader")
    case .success(.failure(let error)): return .refused("\(error)")
    case .failure(let error): return .refused("\(error)")
    }
  }

  func read(then: @escaping @LoopActor (BenchOutcome) -> Void) {
    channel.unary(MetadataMethods.readIndex, Kunlog_Metadata_V1_ReadIndexRequest(), timeoutMilliseconds: nil) {
      then(BenchOutcome($0))
    }
  }

  func ping(then: @escaping @LoopActor (BenchOutcome) -> Void) {
    channel.unary(MetadataMethods.status, Kunlog_Metadata_V1_StatusRequest(), timeoutMilliseconds: nil) {
      then(BenchOutcome($0))
    }
  }

  func state() async -> BenchMemberState? {
    let status = try? await channel.unary(
      MetadataMethods.status, Kunlog_Metadata_V1_StatusRequest(), timeoutMilliseconds: 1000)
    return status.map {
      BenchMemberState(isLeader: $0.role == "leader", appliedIndex: $0.appliedIndex, term: $0.term)
    }
  }

  func prepare() async throws {
    // Changes nothing if the cluster exists: its id is the one with which the nodes were started.
    let status = try await channel.unary(
      MetadataMethods.status, Kunlog_Metadata_V1_StatusRequest(), timeoutMilliseconds: 5000)
    let draft = ClusterDraft(
      id: ClusterID(rawValue: [UInt8](status.clusterID)), name: "bench", roleName: "abc", roleVerifier: nil)
    try await append([.createCluster(draft)])
  }

  /// Appends commands outside of the measurement.
  func append(_ commands: [Command]) async throws {
    let request = AppendRequest(principal: "bench", commands: commands).wire(clusterID: nil)
    let response = try await channel.unary(MetadataMethods.append, request, timeoutMilliseconds: 5000)
    if case .rejected(let rejected) = response.kind { throw RPCError(.failedPrecondition, rejected.message) }
  }

  func close() { channel.close() }
}

/// A stream of appends, answered in order.
@LoopActor
private final class AppendStreamClient {
  typealias Completion = @LoopActor (Result<Answer, RPCError>) -> Void

  private let writer: RPCWriter<Kunlog_Metadata_V1_AppendRequest>
  private let reader: RPCReader<Answer>
  /// Completions of unanswered appends, the oldest at `first`.
  private var waiting: [Completion] = []
  private var first = 0
  private var end: RPCError?
  private var onEnd: @LoopActor () -> Void
  /// Appends waiting for room in the stream.
  private var unsent: [[UInt8]] = []

  init(
    _ stream: (RPCWriter<Kunlog_Metadata_V1_AppendRequest>, RPCReader<Answer>),
    onEnd: @escaping @LoopActor () -> Void
  ) {
    (writer, reader) = stream
    self.onEnd = onEnd
    reader.onMessage = { [self] in answered($0) }
    reader.onEnd = { [self] in ended($0 ?? RPCError(.unavailable, "the server closed the stream")) }
    writer.onReady = { [self] in sendUnsent() }
  }

  func send(_ request: [UInt8], then: @escaping Completion) {
    if let end { return then(.failure(end)) }
    waiting.append(then)
    if !unsent.isEmpty || !writer.trySend(fields: { $0.append(request) }) { unsent.append(request) }
  }

  private func sendUnsent() {
    var sent = 0
    while sent < unsent.count, writer.trySend(fields: { $0.append(unsent[sent]) }) { sent += 1 }
    unsent.removeFirst(sent)
  }

  private func answered(_ response: Answer) {
    guard first < waiting.count else { return reader.cancel() }
    let then = waiting[first]
    first += 1
    if first >= 1024 {
      waiting.removeFirst(first)
      first = 0
    }
    then(.success(response))
  }

  private func ended(_ error: RPCError) {
    guard end == nil else { return }
    end = error
    onEnd()
    let failed = waiting[first...]
    waiting = []
    first = 0
    for then in failed { then(.failure(error)) }
  }
}
