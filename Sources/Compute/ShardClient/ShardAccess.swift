import ProtocolStorage
import Coordination
import EventLoop
import Metadata
import SQLTypes
import StorageModel

/// The shards as statements need them. The implementation finds each shard's leader, waits for an election if there is
/// none, and follows redirects.
@LoopActor
package protocol ShardAccess: AnyObject {
  /// Sends a request. The call returns its answers.
  func execute(_ request: ShardRequest) -> any ShardCall

  /// Commits what a transaction wrote on a shard.
  ///
  /// - Throws: 08007 if the outcome is unknown. After any other failure it is not committed.
  func commit(_ transactionID: [UInt8], on shardID: ShardID, by sender: SessionEpoch) async throws(ShardFailure)

  /// The same below feature level 29. Can be repeated with the same result, as long as the shard remembers it.
  ///
  /// - Throws: `.transactionLost` if the shard does not know the transaction, because it was rolled back or the leader
  ///   failed before the commit; `.interrupted` if the outcome is unknown.
  func commit(_ transactionID: [UInt8], on shardID: ShardID) async throws(ShardFailure)

  /// What the shard has reported after the open transaction's last write.
  func unloggedLocks(of transactionID: [UInt8], on shardID: ShardID) -> UnloggedLocks?

  /// First phase of a distributed commit: makes the transaction's writes on the shard durable but undecided. Can be
  /// repeated with the same result. Returns false if the transaction wrote nothing there; it has then ended on that
  /// shard.
  ///
  /// - Parameter keepsLocks: see `PrepareRequest`.
  /// - Throws: as `commit`. After `.interrupted`, the transaction may be prepared.
  func prepare(
    _ transactionID: [UInt8], as preparation: ShardRequest.Preparation, keepsLocks: Bool, on shardID: ShardID
  ) async throws(ShardFailure) -> Bool

  /// The time for a commit over several shards: now, or after all commits that this node has seen.
  func nextCommitMicroseconds() -> Int64

  /// Tells a shard that the transaction's first phase goes on, so that it waits longer if it has prepared. Returns
  /// whether it is still logging the writes; false also if it does not answer soon.
  func keepPreparing(_ transactionID: [UInt8], as id: GlobalTransactionID, on shardID: ShardID) async -> Bool

  /// Second phase: tells a shard the log's decision and returns once it has been applied. If this fails, the shard
  /// learns the decision from the log.
  func finish(
    _ transactionID: [UInt8], as id: GlobalTransactionID, _ outcome: TransactionOutcome, decisionIndex: UInt64,
    on shardID: ShardID
  ) async throws(ShardFailure)

  /// Returns once all that the shard has committed has reached its fullsync level.
  func confirm(on shardID: ShardID) async throws(ShardFailure)

  /// Waits until tablets of a shard have their indexes, then may compact them. Returns why some were left as they were.
  func maintain(_ tablets: [TabletID], _ upkeep: TabletUpkeep, on shardID: ShardID, metadataIndex: UInt64)
    async throws(ShardFailure) -> [TabletID: String]

  /// Not before any commit that an answer of a shard has shown or confirmed. Later commits come after it.
  var clock: Timestamp { get }

  /// The term of the last leader that has answered a `ClockQuestion` of the shard.
  func askedTerm(of shardID: ShardID) -> UInt64?

  /// The clock in the shard's last answer to a `ClockQuestion` for all tablets.
  func askedClock(of shardID: ShardID) -> Timestamp

  /// Makes `clock` at least this.
  func observe(_ timestamp: Timestamp)

  /// Lists the transactions of all shards whose leaders answer.
  ///
  /// - Parameter onlyBlocking: lists only those that wait for a lock or block another one, and only of shards that
  ///   answer quickly.
  func transactions(onlyBlocking: Bool) async -> [ShardID: ShardTransactions]

  /// The same with `onlyBlocking`, for the shards that pass the test.
  ///
  /// - Parameter suspectsDeadlock: the shards first end the waits of requests that give way.
  func waits(on isAsked: (ShardID) -> Bool, suspectsDeadlock: Bool) async -> [ShardID: ShardTransactions]

  /// The sizes of tablets' files in bytes, of all shards whose leaders answer.
  func tabletSizes() async -> [ShardID: [TabletID: UInt64]]

  /// The scans that each storage node has counted; nil for a node that counts none. Nodes that do not answer are left out.
  func scanCounts() async -> [NodeID: [(kind: ScanKind, count: UInt64)]?]

  /// The disk space of those replicas that answer soon.
  func diskSpaces(of replicas: [NodeID]) async -> [NodeID: DiskSpace]

  /// What has changed in the shard's log; nil if no leader answers.
  func touched(_ request: Kunlog_Storage_V1_TouchedRequest, on shard: ShardID) async
    -> Kunlog_Storage_V1_TouchedResponse?

  /// Rolls back a transaction and releases its locks. Does not wait, and retries on failure.
  func rollback(_ transactionID: [UInt8], on shardID: ShardID)
}

/// The answers to one request.
@LoopActor
package protocol ShardCall: AnyObject {
  /// The next answer; nil after the last. The shard pauses while no answer is requested.
  func next() async throws(ShardFailure) -> ShardAnswer?

  /// Instead of a first `next`: calls `then` once and later, with all answers or the shard's refusal. It gets nil if they are
  /// many, or the request must be sent again. In any case `next` can go on, from the first answer.
  ///
  /// - Returns: false if the request has not been sent; `then` is not called.
  func whenAnswered(_ then: @escaping @LoopActor (Result<[ShardAnswer], ShardFailure>?) -> Void) -> Bool

  /// Ends the call. A waiting `next` throws `.cancelled`. The shard rolls back the statement. Does nothing after the
  /// last answer.
  func cancel()

  /// After the answer to a `ClockQuestion`: the last entry that the leader had applied.
  var appliedIndex: UInt64 { get }

  /// Knows the outcome of a request with a `sender`, whatever becomes of the call.
  var sentCommit: SentCommit? { get }
}

/// After the answer, `ShardAccess.clock` covers all commits of the shard that clients have been told of. The shard keeps
/// what a snapshot at that time needs for some seconds.
package struct ClockQuestion: Sendable, Equatable {
  /// The tablets that will be read; empty: any.
  var tablets: [TabletID] = []
  /// The shard keeps what this snapshot needs too.
  var oldestSnapshot: Timestamp?
  /// Those of the snapshots that may stay open for long.
  package var longSnapshots: [Timestamp] = []
  /// The shard answers once its log has all commits up to this timestamp, and does nothing else.
  var closes: Timestamp?
  /// What `ShardRequest.clock` means.
  var purpose: Purpose?

  package enum Purpose: Sendable {
    /// The shard raises its clock to that timestamp instead of its wall clock. Since feature level 29.
    case proposes
    /// The shard raises its clock, and does nothing else.
    case onlyTells
  }

  /// Whether the same question is likely to come again.
  var recurs: Bool { oldestSnapshot == nil && closes == nil && tablets.count <= 64 }

  package init(_ purpose: Purpose) { self.purpose = purpose }

  package init(tablets: [TabletID] = [], oldestSnapshot: Timestamp? = nil, closes: Timestamp? = nil) {
    (self.tablets, self.oldestSnapshot, self.closes) = (tablets, oldestSnapshot, closes)
  }
}

/// A part of the answer to a request.
package enum ShardAnswer: Sendable, Equatable {
  /// Rows of the fragment at this place in the request, as `RowCodec` encodes them.
  case rows(fragment: Int, rowCount: Int, values: [UInt8])
  /// See `ShardFragment.reportsChanges`.
  case changes(fragment: Int, rowCount: Int, values: [UInt8])
  /// A fragment has finished. `affected` counts the rows that it changed in all its runs.
  case done(fragment: Int, affected: Int)
  /// The transaction is committed. This is the last answer to a request that commits.
  case committed
  /// The same for one with a `preparation`. Older nodes leave it out, and the transaction open.
  case prepared
}

/// Why a request to a shard failed.
package indirect enum ShardFailure: Error, Sendable, Equatable {
  /// A statement failed. The transaction is rolled back on this shard.
  case statement(SQLError, ConstraintViolation?)
  /// A tablet has moved: plan again at this metadata index or later. Nothing was done.
  case staleRoute(requiredIndex: UInt64)
  /// No leader was found in time. Nothing was done.
  case unavailable(String)
  /// The connection broke. It is unknown whether the request was carried out.
  case interrupted(String)
  /// The shard's new leader does not know the transaction, so it is rolled back.
  case transactionLost
  /// The call was cancelled.
  case cancelled
}

package enum TabletUpkeep: Sendable {
  case awaitIndexes
  case vacuum
  /// Also tablets that would gain little.
  case vacuumFull
}

/// Details of a violated constraint, for the error message.
package struct ConstraintViolation: Sendable, Equatable {
  package enum Kind: Sendable, Equatable { case unique, notNull, check }
  package var kind: Kind
  package var tabletID: TabletID
  /// Names of the columns, as far as the engine knows them.
  package var columns: [String]
  /// Name of the constraint or index, if the engine knows it.
  package var name: String?
  /// The violated index, if the engine knows its ID.
  package var indexID: ObjectID?
  /// The violating row as stored, in the order of the table's columns; empty if unknown.
  package var failingRow: [StoredValue]
  /// Place of the fragment in the request.
  package var fragment: Int
  /// Number of the parameter row, from 0.
  package var parameterRow: Int
  package init(
    kind: Kind, tabletID: TabletID, columns: [String] = [], name: String? = nil, indexID: ObjectID? = nil,
    failingRow: [StoredValue] = [], fragment: Int = 0, parameterRow: Int = 0
  ) {
    self.kind = kind
    self.tabletID = tabletID
    self.columns = columns
    self.name = name
    self.indexID = indexID
    self.failingRow = failingRow
    self.fragment = fragment
    self.parameterRow = parameterRow
  }
}
