import MetadataRPC
import EventLoop
import Metadata
import MetadataWire
import ProtocolMetadata
import RPC
import WireFormat

/// The result of an append.
package struct AppendResult: Sendable, Hashable {
  /// The record's index; if nothing had to change, that of the state checked.
  package var index: UInt64
  /// Empty if nothing had to change, or if `areEventsCompacted`.
  package var events: [Event]
  /// A retry found its first result, but the events have been compacted meanwhile.
  package var areEventsCompacted: Bool
  package init(index: UInt64, events: [Event], areEventsCompacted: Bool = false) {
    self.index = index
    self.events = events
    self.areEventsCompacted = areEventsCompacted
  }
}

/// Appends and linearizable reads.
extension MetadataClient {
  /// Appends commands as one record; returns once the local image contains it. Retries under the same request id until
  /// the timeout. After any error but `outcomeUnknown`, nothing was or will be recorded.
  package func append(
    _ commands: [Command], principal: String? = nil, cause: UInt64? = nil, preconditions: [Precondition] = [],
    timeoutMilliseconds: Int? = nil
  ) async throws(MetadataError) -> AppendResult {
    let request = AppendRequest(
      principal: principal ?? configuration.principal, cause: cause, preconditions: preconditions, commands: commands)
    return try await append(request, timeoutMilliseconds: timeoutMilliseconds)
  }

  /// The same; a request without an id gets one.
  package func append(
    _ request: AppendRequest, timeoutMilliseconds: Int? = nil
  ) async throws(MetadataError) -> AppendResult {
    let deadline = Deadline(milliseconds: timeoutMilliseconds ?? configuration.appendTimeoutMilliseconds)
    let result = try await appendUnfollowed(request, deadline)
    do {
      try await follow(to: result.index, timeoutMilliseconds: max(deadline.remainingMilliseconds, 5_000))
    } catch {
      throw .outcomeUnknown("the log has accepted it, but \(error)")
    }
    return result
  }

  /// Requests the decision on a transaction over several shards. Returns the valid one and its record's index at once:
  /// the local image may not contain it yet. nil: the log has forgotten it, because all participants had finished.
  package func decide(
    _ id: GlobalTransactionID, _ outcome: TransactionOutcome, participants: [ShardID], loopEpoch: UInt64 = 0,
    timeoutMilliseconds: Int? = nil
  ) async throws(MetadataError) -> (outcome: TransactionOutcome, index: UInt64)? {
    let request = AppendRequest(
      principal: configuration.principal, loopEpoch: loopEpoch,
      commands: [.transaction(.decide(id, outcome, participants: participants))])
    let deadline = Deadline(milliseconds: timeoutMilliseconds ?? configuration.appendTimeoutMilliseconds)
    do throws(MetadataError) {
      let result = try await appendUnfollowed(request, deadline, isFrequent: outcome == .commit)
      for case .transaction(.decided(id, let outcome, _)) in result.events { return (outcome, result.index) }
      throw MetadataError.malformed("a response without the requested decision")
    } catch {
      if case .rejected(let rejection) = error, rejection.sqlState == .transactionResolutionUnknown { return nil }
      throw error
    }
  }

  /// Appends; the local image may not contain the record yet.
  private func appendUnfollowed(
    _ request: AppendRequest, _ deadline: Deadline, isFrequent: Bool = false
  ) async throws(MetadataError) -> AppendResult {
    try await appends.enter(featureLevel: image.featureLevel)
    defer { appends.leave() }
    var request = request
    if request.requestID == nil {
      lastSequence += 1
      request.requestID = RequestID(client: requestClient, sequence: lastSequence)
      if !request.decidesTransactions { request.knownIndex = image.index }
    }
    guard let bytes = try? AppendMessage(request, clusterID: configuration.clusterID).encoded() else {
      throw .refused("the request is too large to be encoded")
    }
    var attempts = AppendAttempts()
    do throws(MetadataError) {
      let response = try await askLeader(deadline) {
        (endpoint, milliseconds) async throws(RPCError) -> LeaderAnswer<OpenAppends.Response> in
        do throws(RPCError) {
          let response: OpenAppends.Response =
            isFrequent
            ? try await openAppends.send(bytes, to: endpoint, timeoutMilliseconds: milliseconds)
            : try await unary(at: endpoint) { channel, then in
              channel.unary(
                MetadataMethods.append, fields: { $0.append(bytes) }, timeoutMilliseconds: milliseconds,
                decode: AppendResponse.decode, then: then)
            }
          if case .success(.notLeader(_, let address)) = response { return .elsewhere(address) }
          return .answer(response)
        } catch {
          attempts.failed(error)
          throw error
        }
      }
      switch response {
      case .success(.appended(let index, let events, let areCompacted)):
        return AppendResult(index: index, events: events, areEventsCompacted: areCompacted)
      case .success(.rejected(let rejection)): throw .rejected(rejection)
      case .success(.notLeader): preconditionFailure("a redirect is followed")
      case .failure(let error):
        throw error.isOutdated ? .outdated("a meta node sent \(error)") : .malformed(error.description)
      }
    } catch {
      // The sender of a decision learns the outcome by asking again, and needs to know why this request has failed.
      guard request.decidesTransactions else { throw attempts.outcome(after: error) }
      if case .unavailable = error { throw attempts.outcome(after: error) }
      throw error
    }
  }

  /// The index that includes everything committed so far; waits until the local image contains it. Later reads of the
  /// image are linearizable.
  @discardableResult
  package func catchUp(timeoutMilliseconds: Int = 5_000) async throws(MetadataError) -> UInt64 {
    let deadline = Deadline(milliseconds: timeoutMilliseconds)
    let request = Kunlog_Metadata_V1_ReadIndexRequest.with {
      $0.clusterID = .init(configuration.clusterID?.rawValue ?? [])
    }
    let response = try await askLeader(deadline) {
      (endpoint, milliseconds) async throws(RPCError) -> LeaderAnswer<Kunlog_Metadata_V1_ReadIndexResponse> in
      .answer(
        try await unary(at: endpoint) {
          $0.unary(MetadataMethods.readIndex, request, timeoutMilliseconds: milliseconds, then: $1)
        })
    }
    try await follow(to: response.index, timeoutMilliseconds: max(deadline.remainingMilliseconds, 1))
    return response.index
  }

  private enum LeaderAnswer<Response> {
    case answer(Response)
    /// The leader's `host:port`; empty if not known.
    case elsewhere(String)
  }

  private static let attemptMilliseconds = 3_000
  private static let longestPauseMilliseconds = 80

  /// Asks the leader, following redirects, until the timeout. Time in which this process is paused or starved does not count: the
  /// answer may be waiting for it.
  private func askLeader<Response>(
    _ deadline: Deadline,
    _ ask: @LoopActor (MetadataEndpoint, Int) async throws(RPCError) -> LeaderAnswer<Response>
  ) async throws(MetadataError) -> Response {
    var reason = "no meta node was asked"
    // A node's lack of resources is more informative than an unknown leader.
    var shortage: String?
    var (attempt, deadline) = (0, deadline)
    while deadline.remainingMilliseconds > 0 {
      let endpoint = channels.nextToAsk(attempt: attempt)
      let patience = min(deadline.remainingMilliseconds, Self.attemptMilliseconds)
      let latestEnd = Deadline(milliseconds: patience + Self.longestPauseMilliseconds)
      defer { deadline.postpone(byDelayOf: latestEnd) }
      attempt += 1
      do throws(RPCError) {
        switch try await ask(endpoint, patience) {
        case .answer(let response):
          channels.leader = endpoint
          return response
        case .elsewhere(let address):
          let leader = MetadataEndpoint(address)
          reason = leader.map { "\(endpoint) says that \($0) leads" } ?? "\(endpoint) knows no leader"
          let isNews = leader != nil && leader != endpoint && leader != channels.leader
          channels.leader = leader == endpoint ? nil : leader
          if isNews { continue }
        }
      } catch {
        let failure = MetadataError(error)
        if case .refused = failure { throw failure }
        reason = "\(endpoint): \(error)"
        if error.code == .resourceExhausted { shortage = reason }
        // The watch or another request may have found another leader meanwhile.
        if let leader = channels.leader, leader != endpoint { continue }
        channels.leader = nil
      }
      try await pause(attempt, deadline)
    }
    throw .unavailable(shortage ?? reason)
  }

  /// One request, watched in case the node stops answering.
  private func unary<Response: Sendable>(
    at endpoint: MetadataEndpoint,
    _ start: (RPCChannel, @escaping @LoopActor (Result<Response, RPCError>) -> Void) -> RPCCall
  ) async throws(RPCError) -> Response {
    var number: UInt64 = 0
    let result: Result<Response, RPCError> = await withUnsafeContinuation { continuation in
      let call = start(channels.channel(endpoint)) { continuation.resume(returning: $0) }
      number = watch.begin(to: endpoint) { call.cancel() }
    }
    watch.end(number)
    return try result.get()
  }

  private func pause(_ attempt: Int, _ deadline: Deadline) async throws(MetadataError) {
    let milliseconds = min(Self.longestPauseMilliseconds >> max(3 - attempt, 0), max(deadline.remainingMilliseconds, 1))
    do { try await loopSleep(milliseconds: milliseconds) } catch { throw .stopped }
  }
}

/// A point in time on the loop's clock.
struct Deadline: Sendable {
  private var time: UInt64

  init(milliseconds: Int) { time = Loop.now + UInt64(max(0, milliseconds)) * 1_000_000 }

  var remainingMilliseconds: Int {
    let now = Loop.now
    return now < time ? Int((time - now) / 1_000_000) : 0
  }

  /// Adds the time since the other one has passed.
  mutating func postpone(byDelayOf other: Deadline) { time += max(Loop.now, other.time) - other.time }
}
