import Cancellation
import EventLoop
import Metadata
import SQLTypes
import SessionModel
import Settings
import ShardClient
import StorageModel

/// What `AdvisoryLocks` needs of its session.
@LoopActor
package protocol AdvisoryLockUser: AnyObject, Sendable {
  var advisoryLocks: AdvisoryLocks { get }
  var epoch: SessionEpoch { get }
  var databaseID: ObjectID { get }
  var isClosed: Bool { get }
  var shardSession: ShardSession { get }
  var statementSettings: StatementSettings { get }
  /// The number of the innermost savepoint; 0 if there is none.
  var savepointNumber: UInt32 { get }

  /// That of the running transaction, or else a new one.
  func currentTransactionName() -> [UInt8]
  func report(_ notice: SQLNotice)
  /// Runs the body so that a timeout or a cancel request stops it.
  func cancellably<Result>(_ body: (CancellationScope) async throws(SQLError) -> Result) async throws(SQLError)
    -> Result
}
