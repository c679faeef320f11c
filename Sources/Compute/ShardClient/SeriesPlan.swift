import Coordination
import EventLoop
import Metadata
import RPC
import StorageModel

/// What stays the same from one use of a request to the next. A `RequestSeries` sends it once, and then only its number.
@LoopActor
final class SeriesPlan {
  struct Options: Equatable {
    let shardID: ShardID
    let isContinuation, commits, isReadOnly, isRepeatableRead, isSerializable, isUnasked, readsNewest: Bool
    let lockTimeoutMilliseconds: Int
    let rollbackToSavepoint, beforeSavepoint: UInt32
    let replicaPoint: ReplicaPoint?
    let askedTerm: UInt64?
    let clockQuestion: ClockQuestion?
    /// Older storage nodes take them only as a part of the plan.
    let savepoints: [UInt32]
    /// Without its times.
    private(set) var session: ShardSession

    @LoopActor init(_ request: ShardRequest, savepoints: [UInt32]) {
      (shardID, isContinuation, commits) = (request.shardID, request.isContinuation, request.commits)
      (isRepeatableRead, isSerializable) = (request.isRepeatableRead, request.isSerializable)
      (isReadOnly, isUnasked, readsNewest) = (request.isReadOnly, request.isUnasked, request.readsNewest)
      (rollbackToSavepoint, beforeSavepoint) = (request.rollbackToSavepoint, request.beforeSavepoint)
      (replicaPoint, askedTerm, self.savepoints) = (request.replicaPoint, request.askedTerm, savepoints)
      clockQuestion = request.clockQuestion
      (lockTimeoutMilliseconds, session) = (request.lockTimeoutMilliseconds, request.session)
      (session.transactionTimeMicroseconds, session.statementTimeMicroseconds) = (0, 0)
    }
  }

  private let options: Options
  /// Without their parameters and labels.
  private var fragments: [ShardFragment]

  init(_ options: Options, _ fragments: [ShardFragment]) {
    (self.options, self.fragments) = (options, fragments)
    for place in fragments.indices { (self.fragments[place].parameters, self.fragments[place].label) = ([], nil) }
  }

  func matches(_ options: Options, _ others: [ShardFragment]) -> Bool {
    options == self.options && fragments.areLike(others)
  }

  /// The plan as the storage node gets it.
  var request: ShardRequest {
    let request = ShardRequest(
      shardID: options.shardID, metadataIndex: 0, isContinuation: options.isContinuation, fragments: fragments,
      commits: options.commits,
      isReadOnly: options.isReadOnly, isRepeatableRead: options.isRepeatableRead, session: options.session,
      lockTimeoutMilliseconds: options.lockTimeoutMilliseconds)
    (request.isSerializable, request.savepoints) = (options.isSerializable, options.savepoints)
    (request.rollbackToSavepoint, request.beforeSavepoint) = (options.rollbackToSavepoint, options.beforeSavepoint)
    (request.isUnasked, request.readsNewest) = (options.isUnasked, options.readsNewest)
    (request.replicaPoint, request.askedTerm) = (options.replicaPoint, options.askedTerm)
    request.clockQuestion = options.clockQuestion
    return request
  }
}

extension ShardRequest {
  /// The `SeriesRequest` with all that is not in its `SeriesPlan`, except for labels.
  package func use(ofPlan number: Int, definition: [UInt8], withSavepoints: Bool) throws -> FieldWriter {
    var fields = FieldWriter(expectedBytes: 128 + (fragments.isEmpty ? 0 : fragments[0].parameters.count))
    fields.write(1, UInt64(number))
    if !definition.isEmpty { fields.write(2, definition) }
    fields.write(3, metadataIndex)
    if !transactionID.isEmpty { fields.write(4, transactionID) }
    if !fragments.isEmpty, !fragments[0].parameters.isEmpty { fields.write(5, fragments[0].parameters) }
    fields.write(6, UInt64(bitPattern: session.transactionTimeMicroseconds))
    fields.write(7, UInt64(bitPattern: session.statementTimeMicroseconds))
    if let readAt { fields.write(8, pair: readAt.metadataIndex, readAt.microseconds) }
    if let clock { fields.write(9, pair: clock.metadataIndex, clock.microseconds) }
    if withSavepoints { fields.write(10, packed: savepoints) }
    for place in fragments.indices.dropFirst() { fields.write(11, fragments[place].parameters) }
    if let preparation { fields.write(12, try preparation.wire.serializedBytes() as [UInt8]) }
    fields.write(13, UInt64(slot))
    fields.write(14, sequence)
    return fields
  }
}
