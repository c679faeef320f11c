import ClusterTransactions
import EventLoop
import Metadata
import RowStreams
import SQLPlanner
import SQLTypes
import SessionCore
import ShardClient

// Short READ COMMITTED queries that ask no shard for its clock: see `ClusterSnapshots.guess`.
extension QueryExecution {
  /// Each fragment of a guessed merge keeps up to this many rows in memory.
  private static let maximumGuessedRows: Int64 = 100

  /// Runs the body at a guessed snapshot. nil: the caller has to take a snapshot and read again.
  ///
  /// - Parameters:
  ///   - requests: all that the body may send.
  ///   - body: must have received all rows from shards when it returns, and have no other effect.
  func guessing<Value>(
    _ requests: [[Fragment]], _ body: (ClusterSnapshot) async throws(AttemptFailure) -> Value
  ) async throws(AttemptFailure) -> Value? {
    let snapshots = session.services.snapshots
    guard requests.count > 1, takesOwnSnapshot, let tablet = requests[0].first?.tablets.first?.tabletID,
      snapshots.backoff.allows(tablet, now: Loop.now),
      requests.joined().allSatisfy({ $0.rowLocks.isEmpty && $0.parameters.areConstant && !mustJoin($0.shardID) }),
      let snapshot = snapshots.guess(for: requests.map { $0[0].shardID })
    else { return nil }
    var value: Value?
    do { value = try await body(snapshot) } catch {
      switch error {
      case .snapshotLost: break
      case .failed(let failure) where failure.losesSnapshot: break
      default: throw error
      }
    }
    snapshots.backoff.note(tablet, isHit: value != nil, now: Loop.now)
    return value
  }

  /// Whether the query needs a snapshot, and nothing else will use it.
  private var takesOwnSnapshot: Bool {
    guard shared == nil, note == nil, beginning == nil, entrySnapshot == nil else { return false }
    guard let transaction = session.transaction else { return true }
    return transaction.snapshot == nil && !transaction.isRepeatableRead && transaction.replicaReading == nil
      && !transaction.readsNewest
  }

  /// Like `readers`, for the fragments of a merge with these bounds.
  func readers(merging fragments: [Fragment], offset: Int64, limit: Int64, _ scope: StatementScope)
    async throws(AttemptFailure) -> [ShardReader]
  {
    let groups = fragments.map { [$0] }
    guard offset >= 0, limit <= Self.maximumGuessedRows - offset else { return try await readers(groups, scope) }
    let guessed = try await guessing(groups) { (snapshot) throws(AttemptFailure) in
      let all = try await readers(groups, at: snapshot, scope)
      for reader in all {
        guard let failure = await reader.readAhead() else { continue }
        for other in all { other.close() }
        throw .failed(reader.sqlError(failure))
      }
      return all
    }
    if let guessed { return guessed }
    return try await readers(groups, scope)
  }
}

extension [PlanParameter] {
  /// Whether evaluating them calls no function.
  var areConstant: Bool { allSatisfy { if case .constant = $0 { true } else { false } } }
}
