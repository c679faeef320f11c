import Coordination
import EventLoop
import FoundationEssentials
import Metadata
import ProtocolStorage
import RPC
import SQLTypes
import StorageWire

// Commits with tickets, fences, and the holders of advisory locks.
extension StorageClient {
  package func commit(_ transactionID: [UInt8], on shardID: ShardID, by sender: SessionEpoch) async throws(ShardFailure)
  {
    defer { forget(transactionID, on: shardID) }
    guard let node = node(of: transactionID, on: shardID),
      let channel = watchedLink(to: node, contact(with: shardID))?.channel
    else {
      throw .transactionLost
    }
    let commit = SentCommit(transactionID, on: shardID, by: sender, at: Loop.now, self)
    guard let ticket = commit.send() else { throw .statement(.fenced, nil) }
    var request = commitRequest(transactionID, on: shardID)
    request.ticket = ticket
    var response: Kunlog_Storage_V1_CommitResponse?
    do throws(RPCError) {
      response = try await channel.unary(
        StorageMethods.commit, request, timeoutMilliseconds: Self.commitPatienceMilliseconds)
    } catch {
      if error.isUnsent { commit.answered(refusal: .transactionLost) }
    }
    guard let response, response.isOutcome else {
      lost(node, shardID)
      return try await commit.confirm()
    }
    let refusal = refusal(in: response)
    commit.answered(refusal: refusal)
    if let refusal { throw refusal }
  }

  func resolve(_ ticket: CommitTicket, of transactionID: [UInt8], on shardID: ShardID) async throws(ShardFailure)
    -> Kunlog_Storage_V1_CommitResponse
  {
    var request = commitRequest(transactionID, on: shardID)
    request.ticket = ticket
    return try await askLeader(of: shardID, StorageMethods.resolve, request) {
      $0.isOutcome ? .answer(.success($0)) : .elsewhere($0.notLeader)
    }
  }

  /// Takes note of an outcome. nil: it is committed.
  func refusal(in response: Kunlog_Storage_V1_CommitResponse) -> ShardFailure? {
    observe(Timestamp(wire: response.clock))
    switch response.kind {
    case .committedIndex: return nil
    case .failure(let failure):
      noteFence(in: failure)
      return .statement(StorageMessages.error(failure), nil)
    case .unknownTransaction, .notLeader, nil: return .transactionLost
    }
  }

  /// Later, because it stops statements, and the caller's is still taking its answer.
  func noteFence(in failure: Kunlog_Storage_V1_SQLFailure) {
    if case let epoch = failure.fencedEpoch, epoch > 0 { LoopActor.post { self.onFenced(epoch) } }
  }

  /// Whether the shard's leader has answered, and has logged the roster if there is one. Calls `onFenced` if the epoch has ended.
  package func fence(_ roster: EpochRoster?, on shardID: ShardID, from epoch: UInt64, withinMilliseconds patience: Int)
    async
    -> Bool
  {
    let request = Kunlog_Storage_V1_FenceRequest.with {
      ($0.clusterID, $0.shardID, $0.epoch) = (Data(clusterID.rawValue), shardID.rawValue, epoch)
      if let roster { $0.roster = roster.wire }
    }
    let isFenced = try? await askLeader(
      of: shardID, StorageMethods.fence, request, patienceMilliseconds: patience, searchMilliseconds: patience
    ) { $0.hasNotLeader ? .elsewhere($0.notLeader) : .answer(.success($0.isFenced)) }
    if isFenced == true { onFenced(epoch) }
    return isFenced != nil
  }

  package func advisoryLocks(_ request: Kunlog_Storage_V1_AdvisoryLocksRequest, on shardID: ShardID)
    async throws(SQLError)
    -> Kunlog_Storage_V1_AdvisoryLocksResponse
  {
    var request = request
    (request.clusterID, request.shardID) = (Data(clusterID.rawValue), shardID.rawValue)
    let response = try? await askLeader(
      of: shardID, StorageMethods.advisoryLocks, request, patienceMilliseconds: 10_000
    ) {
      $0.hasNotLeader ? .elsewhere($0.notLeader) : .answer(.success($0))
    }
    guard let response else {
      throw SQLError(
        .connectionFailure, "shard \(shardID), which keeps the advisory locks, cannot be reached",
        hint: "Repeat the statement once the shard has a leader again.")
    }
    guard response.isFenced else { return response }
    onFenced(request.epoch)
    throw .fenced
  }
}

extension Kunlog_Storage_V1_CommitResponse {
  var isOutcome: Bool { if case .notLeader = kind { false } else { kind != nil } }
}
