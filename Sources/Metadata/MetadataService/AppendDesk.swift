import AccessControl
import EventLoop
import Metadata
import MetadataLog
import MetadataWire
import RPC
import Replica
import SQLTypes

/// Appends: decided on the speculative image and proposed in the same turn, answered once committed. With callbacks,
/// since all changes of a cluster pass through here.
@LoopActor
final class AppendDesk {
  typealias Request = Result<AppendMessage, WireError>
  typealias Response = AppendResponse
  typealias Completion = @LoopActor (Result<Response, RPCError>) -> Void

  /// The requester.
  struct Asker {
    let caller: AccessCaller
    let address: String
  }

  /// Decides who may append what; nil: everyone may append everything.
  var gate: AccessGuard?
  private let clusterID: ClusterID
  private let replica: Replica<MetadataMachine>
  private var machine: MetadataMachine { replica.machine }
  /// Answers that record nothing and are based on records still in flight; their indexes ascend.
  private var settling: [(Settlement, @LoopActor (RPCError?) -> Void)] = []

  init(clusterID: ClusterID, replica: Replica<MetadataMachine>) {
    self.clusterID = clusterID
    self.replica = replica
  }

  /// Decides a request; calls back with the answer or an error.
  /// - Parameter asker: nil for this node itself, and if callers cannot be identified.
  func append(_ received: Request, from asker: Asker?, then: @escaping Completion) {
    let message: AppendMessage
    do throws(RPCError) { message = try admit(received, from: asker) } catch { return then(.failure(error)) }
    let request = message.request
    // The valid decisions are returned even if the client wants no events, unless they equal the requested ones.
    let omission = EventOmission(request, isWanted: message.omitsEvents)
    switch machine.decide(request) {
    case .notLeader: then(refusal)
    case .propose(let proposal):
      replica.propose(
        proposal.body,
        onAppended: { index in
          machine.appended(proposal, at: index)
          if !proposal.events.allSatisfy(\.isOutcome) { replica.hurry(through: index) }
        },
        then: { [self] result in
          switch result {
          case .success(let index): then(.success(Response(proposal.answer(index: index), omission)))
          case .failure(.notLeader): then(.success(notLeader))
          case .failure(let error): then(.failure(RPCError(error)))
          }
        })
    case .settle(let answer, let settlement):
      confirm(settlement) { error in then(error.map(Result.failure) ?? .success(Response(answer, omission))) }
    case .firstResult(let index, let settlement):
      confirm(settlement) { [self] error in
        if let error { return then(.failure(error)) }
        LoopActor.start { then(await self.firstResult(index, request, omission)) }
      }
    }
  }

  private func admit(_ received: Request, from asker: Asker?) throws(RPCError) -> AppendMessage {
    var message: AppendMessage
    do throws(WireError) { message = try received.get() } catch { throw RPCError(.invalidArgument, error.description) }
    guard message.clusterID.isEmpty || clusterID.rawValue == message.clusterID else {
      throw RPCError(.failedPrecondition, "this meta node belongs to another cluster")
    }
    if let asker {
      try gate?.admit(message.request.commands, of: asker.caller, peerAddress: asker.address)
      message.request.principal = asker.caller.identity.principal(claimed: message.request.principal)
    } else if message.request.principal.isEmpty {
      message.request.principal = "unknown"
    }
    guard message.request.principal.utf8.count <= 256 else {
      throw RPCError(.invalidArgument, "the principal's name is longer than 256 bytes")
    }
    return message
  }

  /// The leader, or a full disk if that is why there is none.
  private var refusal: Result<Response, RPCError> {
    let status = replica.status
    guard status.isDiskFull, status.leaderID == nil else { return .success(notLeader) }
    return .failure(RPCError(ReplicaError.diskFull(replica.configuration.dataDirectory)))
  }

  private var notLeader: Response {
    let status = replica.status
    guard status.role != .leader else { return .notLeader(leaderID: 0, address: "") }
    return .notLeader(leaderID: status.leaderID ?? 0, address: status.leaderAddress ?? "")
  }

  /// Calls back once the decision's basis is committed, and this replica is known to have led until after the decision.
  private func confirm(_ settlement: Settlement, then: @escaping @LoopActor (RPCError?) -> Void) {
    replica.readIndex { [self] error in
      if let error { return then(RPCError(error)) }
      settling.append((settlement, then))
      settle()
    }
  }

  /// Sends the answers that are final by now; call it after each change of the image or of the leadership.
  func settle() {
    while let (settlement, then) = settling.first {
      switch machine.state.progress(of: settlement) {
      case .waiting: return
      case .reached:
        settling.removeFirst()
        then(nil)
      case .lost:
        settling.removeFirst()
        then(RPCError(.unavailable, "leadership was lost before the decision was final"))
      }
    }
  }

  /// The result of a request that was sent before.
  private func firstResult(
    _ index: UInt64, _ request: AppendRequest, _ omission: EventOmission
  ) async -> Result<Response, RPCError> {
    func response(_ answer: AppendAnswer) -> Result<Response, RPCError> {
      .success(Response(machine.state.completed(answer, request), omission))
    }
    var record = machine.state.recent.element(at: index)?.record
    do {
      if record == nil,
        let entry = try await replica.entries(from: index, limitBytes: 1, readsArchive: true).first,
        entry.index == index
      {
        record = try MetadataState.decode(index: index, term: entry.term, body: entry.payload)
      }
    } catch ReplicaError.compacted {
      // Only the index is known.
    } catch let error as ReplicaError {
      return .failure(RPCError(error))
    } catch {
      return .failure(RPCError(.dataLoss, "\(error)"))
    }
    guard let record else { return response(AppendAnswer(compactedResultAt: index)) }
    guard request.mayHaveBecome(record) else {
      return .success(Response(.rejected(Self.otherContent(request.requestID, index)), omission))
    }
    return response(AppendAnswer(firstResult: record))
  }

  private static func otherContent(_ id: RequestID?, _ index: UInt64) -> Rejection {
    Rejection(
      SQLState(rawValue: "08P01"),
      "request \(id?.sequence ?? 0) of \(id?.client ?? "") was asked before with other content",
      detail: "It has become record \(index). What is asked for now was not carried out.",
      hint: "A request that is not a repetition needs a sequence number of its own.")
  }
}

/// Which answers omit their events.
struct EventOmission: Sendable {
  private let isWanted: Bool
  /// Set if the request decides transactions.
  private let decisions: AppendRequest?

  init(_ request: AppendRequest, isWanted: Bool) {
    self.isWanted = isWanted
    decisions = isWanted && request.decidesTransactions ? request : nil
  }

  func omits(_ events: [Event]) -> Bool { isWanted && (decisions?.agrees(with: events) ?? true) }
}

extension AppendResponse {
  init(_ answer: AppendAnswer, _ omission: EventOmission) {
    switch answer {
    case .appended(let index, let events, let areEventsCompacted):
      self = .appended(
        index: index, events: omission.omits(events) ? [] : events, areEventsCompacted: areEventsCompacted)
    case .rejected(let rejection): self = .rejected(rejection)
    }
  }
}

extension AppendDesk.Asker {
  /// The caller; nil if the server runs without TLS.
  @LoopActor
  init?(_ context: RPCContext) {
    guard let caller = context.identity as? AccessCaller else { return nil }
    self.init(caller: caller, address: context.peerAddress)
  }
}
