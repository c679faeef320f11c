import Coordination
import EventLoop
import Metadata
import StorageModel
import StorageWire
import WireFormat

/// What stays the same from one use of a request to the next. A `RequestSeries` sends it once, and then only its number.
@LoopActor
final class SeriesPlan {
  struct Options: Equatable {
    let shardID: ShardID
    let isContinuation, commits, isReadOnly, isRepeatableRead, isSerializable, isUnasked, readsNewest, givesWay: Bool
    let lockTimeoutMilliseconds: Int
    let rollbackToSavepoint, beforeSavepoint: UInt32
    let replicaPoint: ReplicaPoint?
    let askedTerm: UInt64?
    /// At most one. Each comparison would copy an optional.
    let clockQuestions: [ClockQuestion]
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
      (clockQuestions, givesWay) = (request.clockQuestion.map { [$0] } ?? [], request.givesWay)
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

  func matches(_ options: Options, _ request: ShardRequest) -> Bool {
    guard options == self.options else { return false }
    let isSameArray = fragments.withUnsafeBufferPointer { own in
      request.fragments.withUnsafeBufferPointer { $0.baseAddress == own.baseAddress }
    }
    if isSameArray { return true }
    guard fragments.areLike(request.fragments) else { return false }
    // The next run of this statement then needs no comparison.
    if request.parameters != nil, !request.hasLabels { fragments = request.fragments }
    return true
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
    (request.clockQuestion, request.givesWay) = (options.clockQuestions.first, options.givesWay)
    return request
  }
}

extension ShardRequest {
  /// Writes the `SeriesRequest` with all that is not in its `SeriesPlan`.
  package func writeUse(ofPlan number: Int, definition: [UInt8], withSavepoints: Bool, to fields: inout FieldWriter) {
    fields.integer(1, UInt64(number))
    fields.array(2, definition)
    fields.integer(3, metadataIndex)
    fields.array(4, transactionID)
    if !fragments.isEmpty { fields.array(5, parameters ?? fragments[0].parameters) }
    fields.integer(6, UInt64(bitPattern: session.transactionTimeMicroseconds))
    fields.integer(7, UInt64(bitPattern: session.statementTimeMicroseconds))
    fields.timestamp(8, readAt)
    fields.timestamp(9, clock)
    if withSavepoints, !savepoints.isEmpty {
      fields.nested(10) { for number in savepoints { $0.varint(UInt64(number)) } }
    }
    for place in fragments.indices.dropFirst() { fields.message(11, fragments[place].parameters) }
    if let preparation {
      let message = PrepareMessage(
        preparation.id, participants: preparation.participants, timeMicroseconds: preparation.timeMicroseconds)
      fields.nested(12) { message.write(to: &$0) }
    }
    fields.integer(13, UInt64(slot))
    fields.integer(14, sequence)
    guard hasLabels else { return }
    for place in fragments.indices { fields.label(30, fragments[place].label ?? ChangeLabel(sequence: 0)) }
  }
}
