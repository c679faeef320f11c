import Coordination
import EventLoop
import Execution
import Metadata
import ProtocolStorage
import SQLTypes
import ShardClient
import StorageModel
import Testing

/// Passes everything on to the shards and remembers what was asked. A test can make a call fail.
@LoopActor
final class ObservedShards: ShardAccess {
  enum RequestFault {
    /// The request fails before it reaches the shard.
    case notSent(ShardFailure)
    /// The shard carries out the request, but the connection breaks before it confirms the commit.
    case confirmationLost
    /// The shard does not know that a request can prepare.
    case preparationIgnored
  }

  private let real: any ShardAccess
  private(set) var requests: [ShardRequest] = []
  private(set) var commits: [ShardID] = []
  private(set) var prepares: [ShardID] = []
  /// The decisions that shards have applied.
  private(set) var finishes: [ShardID: TransactionOutcome] = [:]

  /// Hits the next request only.
  var requestFault: RequestFault?
  /// The next write to this shard is refused, as if its tablet had moved.
  var staleShard: ShardID?
  /// Thrown instead of a commit.
  var commitFailure: ShardFailure?
  /// While this is set, commits wait as on a shard without a majority.
  var delaysCommits = false
  /// This shard loses each transaction before it prepares it.
  var forgetfulShard: ShardID?

  init(_ real: any ShardAccess) { self.real = real }

  func forgetRequests() { (requests, commits, prepares, finishes) = ([], [], [], [:]) }

  func execute(_ request: ShardRequest) -> any ShardCall {
    requests.append(request)
    if request.shardID == staleShard, request.fragments.contains(where: \.isWrite) {
      staleShard = nil
      return FailingCall(nil, .staleRoute(requiredIndex: 0))
    }
    switch requestFault.take() {
    case nil: return real.execute(request)
    case .notSent(let failure): return FailingCall(nil, failure)
    case .confirmationLost: return FailingCall(real.execute(request), .interrupted("broken pipe"))
    case .preparationIgnored:
      request.preparation = nil
      return real.execute(request)
    }
  }

  func commit(_ transactionID: [UInt8], on shardID: ShardID) async throws(ShardFailure) {
    commits.append(shardID)
    if let commitFailure { throw commitFailure }
    await expectEventually { !delaysCommits }
    try await real.commit(transactionID, on: shardID)
  }

  func commit(_ transactionID: [UInt8], on shardID: ShardID, by sender: SessionEpoch) async throws(ShardFailure) {
    commits.append(shardID)
    if let commitFailure { throw commitFailure }
    await expectEventually { !delaysCommits }
    try await real.commit(transactionID, on: shardID, by: sender)
  }

  func unloggedLocks(of transactionID: [UInt8], on shardID: ShardID) -> UnloggedLocks? {
    real.unloggedLocks(of: transactionID, on: shardID)
  }

  func prepare(
    _ transactionID: [UInt8], as preparation: ShardRequest.Preparation, keepsLocks: Bool, on shardID: ShardID
  ) async throws(ShardFailure) -> Bool {
    prepares.append(shardID)
    guard shardID != forgetfulShard else {
      real.rollback(transactionID, on: shardID)
      throw .transactionLost
    }
    return try await real.prepare(
      transactionID, as: preparation, keepsLocks: keepsLocks, on: shardID)
  }

  func keepPreparing(_ transactionID: [UInt8], as id: GlobalTransactionID, on shardID: ShardID) async -> Bool {
    await real.keepPreparing(transactionID, as: id, on: shardID)
  }

  func finish(
    _ transactionID: [UInt8], as id: GlobalTransactionID, _ outcome: TransactionOutcome, decisionIndex: UInt64,
    on shardID: ShardID
  ) async throws(ShardFailure) {
    try await real.finish(transactionID, as: id, outcome, decisionIndex: decisionIndex, on: shardID)
    finishes[shardID] = outcome
  }

  var clock: Timestamp { real.clock }

  func nextCommitMicroseconds() -> Int64 { real.nextCommitMicroseconds() }

  func askedTerm(of shardID: ShardID) -> UInt64? { real.askedTerm(of: shardID) }

  func askedClock(of shardID: ShardID) -> Timestamp { real.askedClock(of: shardID) }

  func observe(_ timestamp: Timestamp) { real.observe(timestamp) }

  func transactions(onlyBlocking: Bool) async -> [ShardID: ShardTransactions] {
    await real.transactions(onlyBlocking: onlyBlocking)
  }

  func waits(on isAsked: (ShardID) -> Bool, suspectsDeadlock: Bool) async -> [ShardID: ShardTransactions] {
    await real.waits(on: isAsked, suspectsDeadlock: suspectsDeadlock)
  }

  func diskSpaces(of replicas: [NodeID]) async -> [NodeID: DiskSpace] { await real.diskSpaces(of: replicas) }
  func tabletSizes() async -> [ShardID: [TabletID: UInt64]] { await real.tabletSizes() }
  func scanCounts() async -> [NodeID: [(kind: ScanKind, count: UInt64)]?] { await real.scanCounts() }

  func touched(_ request: Kunlog_Storage_V1_TouchedRequest, on shard: ShardID) async
    -> Kunlog_Storage_V1_TouchedResponse?
  { await real.touched(request, on: shard) }

  func confirm(on shardID: ShardID) async throws(ShardFailure) { try await real.confirm(on: shardID) }

  func maintain(_ tablets: [TabletID], _ upkeep: TabletUpkeep, on shardID: ShardID, metadataIndex: UInt64)
    async throws(ShardFailure) -> [TabletID: String]
  { try await real.maintain(tablets, upkeep, on: shardID, metadataIndex: metadataIndex) }

  func rollback(_ transactionID: [UInt8], on shardID: ShardID) { real.rollback(transactionID, on: shardID) }
}

/// The answers of a call up to the confirmation of its commit, then a failure.
@LoopActor
private final class FailingCall: ShardCall {
  private let real: (any ShardCall)?
  private let failure: ShardFailure

  init(_ real: (any ShardCall)?, _ failure: ShardFailure) { (self.real, self.failure) = (real, failure) }

  func next() async throws(ShardFailure) -> ShardAnswer? {
    guard let answer = try await real?.next(), answer != .committed, answer != .prepared else { throw failure }
    return answer
  }

  func whenAnswered(_ then: @escaping @LoopActor (Result<[ShardAnswer], ShardFailure>?) -> Void) -> Bool { false }

  func cancel() { real?.cancel() }

  var appliedIndex: UInt64 { 0 }

  var sentCommit: SentCommit? { real?.sentCommit }
}
