import Coordination
import FoundationEssentials
import EventLoop
import Metadata
import ProtocolStorage
import SQLTypes
import StorageWire

/// Converts requests to shards and their results to and from protobuf.
enum StorageMessages {
  @LoopActor static func execute(_ request: ShardRequest, _ clusterID: ClusterID) -> Kunlog_Storage_V1_ExecuteRequest {
    .with {
      $0.clusterID = Data(clusterID.rawValue)
      $0.shardID = request.shardID.rawValue
      $0.metadataIndex = request.metadataIndex
      $0.transactionID = Data(request.transactionID)
      $0.continues = request.isContinuation
      $0.fragments = request.fragments.map(\.wire)
      if let parameters = request.parameters { $0.fragments[0].parameters = Data(parameters) }
      $0.commit = request.commits
      ($0.slot, $0.sequence) = (request.slot, request.sequence)
      if let preparation = request.preparation { $0.prepare = preparation.wire }
      $0.readOnly = request.isReadOnly
      $0.repeatableRead = request.isRepeatableRead
      $0.serializable = request.isSerializable
      $0.session = request.session.wire
      $0.lockTimeoutMilliseconds = UInt32(clamping: request.lockTimeoutMilliseconds)
      $0.savepoints = request.savepoints
      $0.rollbackToSavepoint = request.rollbackToSavepoint
      $0.beforeSavepoint = request.beforeSavepoint
      if let readAt = request.readAt { $0.readAt = readAt.wire }
      if let point = request.replicaPoint {
        $0.replicaPoint = .with {
          ($0.firstIndex, $0.lastIndex) = (point.firstIndex, point.lastIndex)
          $0.timeMicroseconds = Int64(clamping: point.timeMicroseconds ?? 0)
          if point.timeMicroseconds != nil { $0.sentMicroseconds = Loop.wallClockMicroseconds() }
        }
      }
      $0.isUnasked = request.isUnasked
      $0.askedTerm = request.askedTerm ?? 0
      $0.givesWay = request.givesWay
      $0.readsNewest = request.readsNewest
      if let question = request.clockQuestion {
        $0.clockQuestion.tabletIds = question.tablets.map(\.rawValue)
        if let oldest = question.oldestSnapshot { $0.clockQuestion.oldestSnapshot = oldest.wire }
        $0.clockQuestion.longSnapshots = question.longSnapshots.map(\.wire)
        if let closes = question.closes { $0.clockQuestion.closes = closes.wire }
        $0.clockQuestion.proposes = question.purpose == .proposes
        $0.clockQuestion.onlyTells = question.purpose == .onlyTells
      }
      if let clock = request.clock { $0.clock = clock.wire }
    }
  }

  /// Adds the rows and counts of a response, and leaves room for the transaction's end.
  static func add(_ response: ShardResponse, to answers: inout [ShardAnswer]) {
    if answers.isEmpty { answers.reserveCapacity(response.rows.count + response.done.count + 2) }
    if let count = response.allRowCount {
      if count > 0 { answers.append(.rows(fragment: 0, rowCount: Int(count), values: response.allValues)) }
      return answers.append(.done(fragment: 0, affected: 0))
    }
    for rows in response.rows {
      answers.append(
        rows.isReport
          ? .changes(fragment: rows.fragment, rowCount: rows.count, values: rows.values)
          : .rows(fragment: rows.fragment, rowCount: rows.count, values: rows.values))
    }
    for done in response.done { answers.append(.done(fragment: done.fragment, affected: Int(clamping: done.affected))) }
  }

  /// Why the shard has not run the request; nil if it has, or does not lead.
  static func refusal(_ response: ShardResponse) -> ShardFailure? {
    switch response.refusal {
    case .failure(let message): failure(message)
    case .staleRoute(_, let index): .staleRoute(requiredIndex: index)
    case .notLeader, nil: nil
    }
  }

  /// The shard's error with its own wording.
  static func error(_ failure: Kunlog_Storage_V1_SQLFailure) -> SQLError {
    SQLError(
      SQLState(rawValue: failure.sqlState), failure.message, detail: failure.detail.isEmpty ? nil : failure.detail,
      hint: failure.hint.isEmpty ? nil : failure.hint
    ).caused(by: cause(of: failure))
  }

  private static func cause(of failure: Kunlog_Storage_V1_SQLFailure) -> SQLError.Cause? {
    SQLError.Cause(rawValue: failure.constraintKind) ?? failure.causeOnOlderShards
  }

  static func failure(_ failure: Kunlog_Storage_V1_SQLFailure) -> ShardFailure {
    // 25P01: the shard rolled the transaction back, because it had heard nothing of its session for too long.
    if failure.transactionLost || failure.sqlState == SQLState.noActiveSQLTransaction.rawValue {
      return .transactionLost
    }
    let kind: ConstraintViolation.Kind
    switch failure.constraintKind {
    case "primary_key", "unique", "index": kind = .unique
    case "not_null": kind = .notNull
    case "check": kind = .check
    default: return .statement(error(failure), nil)
    }
    let isIndex = failure.constraintKind == "index"
    return .statement(
      error(failure),
      ConstraintViolation(
        kind: kind, tabletID: TabletID(rawValue: failure.tabletID), columns: failure.columns,
        name: failure.constraintName.isEmpty || isIndex ? nil : failure.constraintName,
        indexID: isIndex ? UInt32(failure.constraintName).map { ObjectID(rawValue: $0) } : nil,
        failingRow: (try? RowCodec.decode(Array(failure.failingRow))) ?? [], fragment: Int(failure.fragment),
        parameterRow: Int(failure.parameterRow)))
  }
}

extension ShardRequest.Preparation {
  var wire: Kunlog_Storage_V1_PrepareRequest {
    .with {
      $0.globalTransaction = id.storageWire
      $0.participants = participants.map(\.rawValue)
      $0.timeMicroseconds = timeMicroseconds
    }
  }
}
