import Cancellation
import EventLoop
import Metadata
import SQLTypes
import SessionModel

/// Reads the answers to one request and translates failures for clients.
///
/// `prime` fetches the first answer. It detects stale routes and missing leaders before any row is passed on.
@LoopActor
package final class ShardReader: StatementResource {
  /// Encoded rows of one fragment.
  package struct Rows {
    package var fragment: Int
    package var rowCount: Int
    package var values: [UInt8]

    package init(fragment: Int, rowCount: Int, values: [UInt8]) {
      (self.fragment, self.rowCount, self.values) = (fragment, rowCount, values)
    }

    package func batch(columnCount: Int) throws(SQLError) -> RowBatch {
      guard columnCount > 0 else { return RowBatch(columnCount: 0, rowCount: rowCount, values: []) }
      do {
        let decoded = try RowCodec.decode(values)
        guard decoded.count == rowCount * columnCount else { throw RowCodecError.incompleteRow }
        return RowBatch(columnCount: columnCount, rowCount: rowCount, values: decoded)
      } catch {
        throw SQLError(.dataCorrupted, "rows of a shard cannot be read: \(error)")
      }
    }
  }

  package let request: ShardRequest
  private let call: any ShardCall
  package let scope: CancellationScope
  private let errors: ConstraintErrors?
  private var pending: [ShardAnswer] = []
  private var pendingFailure: ShardFailure?
  private var isOver = false
  /// Only for EXPLAIN ANALYZE.
  private let start: UInt64
  private var rowCount = 0
  /// Number of changed rows so far, by fragment.
  package private(set) var affected: [Int: Int] = [:]
  package private(set) var isCommitted = false
  /// What has made `next` throw.
  package private(set) var failure: ShardFailure?

  /// - Parameter errors: only a write needs them.
  package init(
    _ request: ShardRequest, shards: any ShardAccess, scope: CancellationScope,
    errors: ConstraintErrors? = nil
  ) {
    (self.scope, self.errors, start) = (scope, errors, scope.shardWork == nil ? 0 : Loop.now)
    call = shards.execute(request)
    self.request = request
    scope.take(self, .shardRequest)
    scope.count(requests: 1)
  }

  package var sentCommit: SentCommit? { call.sentCommit }

  /// See `ShardCall`. The caller then either goes on with this reader, or calls `takeAnswers`.
  package func whenAnswered(_ then: @escaping @LoopActor (Result<[ShardAnswer], ShardFailure>?) -> Void) -> Bool {
    call.whenAnswered(then)
  }

  /// The answers that `whenAnswered` has passed on are used.
  package func takeAnswers() { end() }

  /// Waits for the first answer.
  package func prime() async throws(ShardFailure) {
    guard pending.isEmpty, !isOver else { return }
    if let answer = try await take() { pending.append(answer) }
  }

  /// Waits for all answers, which `nextAnswer` then returns. Returns the failure that comes after them.
  package func readAhead() async -> ShardFailure? {
    do { while !isOver, let answer = try await take() { pending.append(answer) } } catch { pendingFailure = error }
    return pendingFailure
  }

  /// The same, but drops the answers.
  package func skipAnswers() async -> ShardFailure? {
    pending = []
    do { while !isOver, try await take() != nil {} } catch { pendingFailure = error }
    return pendingFailure
  }

  /// After `readAhead`: whether the shard has prepared the transaction.
  package var isPrepared: Bool { pending.last == .prepared }

  /// The next rows; nil after the last answer.
  package func next() async throws(SQLError) -> Rows? {
    do {
      while let answer = try await answer() {
        switch answer {
        case .rows(let fragment, let rowCount, let values):
          return Rows(fragment: fragment, rowCount: rowCount, values: values)
        case .done(let fragment, let count): affected[fragment, default: 0] += count
        case .committed: isCommitted = true
        case .prepared, .changes: break
        }
      }
      return nil
    } catch {
      failure = error
      throw sqlError(error)
    }
  }

  /// The next answer, for callers that handle failures themselves.
  package func nextAnswer() async throws(ShardFailure) -> ShardAnswer? { try await answer() }

  private func answer() async throws(ShardFailure) -> ShardAnswer? {
    if !pending.isEmpty { return pending.removeFirst() }
    if let failure = pendingFailure.take() { throw failure }
    return isOver ? nil : try await take()
  }

  private func take() async throws(ShardFailure) -> ShardAnswer? {
    do {
      let answer = try await call.next()
      switch answer {
      case nil: end()
      case .rows(_, let count, _)?: rowCount += count
      case .done(let fragment, let count)?: if request.fragments[fragment].resultColumns == 0 { rowCount += count }
      case .committed?, .prepared?, .changes?: break
      }
      return answer
    } catch {
      end()
      throw error
    }
  }

  private func end() {
    isOver = true
    scope.giveBack(self)
    guard let before = scope.shardWork?[request.shardID, default: (0, 0, 0)] else { return }
    scope.shardWork?[request.shardID] = (
      before.requests + 1, before.rows + rowCount, before.nanoseconds + Loop.now - start
    )
  }

  package func interrupt() { call.cancel() }

  package func release() { close() }

  /// Ends the request before its last answer.
  package func close() {
    guard !isOver else { return }
    end()
    call.cancel()
  }

  /// The error that the client sees.
  package func sqlError(_ failure: ShardFailure) -> SQLError {
    if let reason = scope.failure { return reason }
    if case .statement(let error, let violation?) = failure, let errors {
      return errors.worded(error, violation, request)
    }
    return failure.sqlError(on: request.shardID)
  }
}

extension ShardFailure {
  package func sqlError(on shard: ShardID) -> SQLError {
    switch self {
    case .statement(let error, _): return error
    case .staleRoute: return .movedMidway
    case .unavailable(let reason):
      return SQLError(
        .connectionFailure, "shard \(shard) cannot be reached", detail: reason,
        hint: "The statement was not executed there. Repeat it once the shard has a leader again.")
    case .interrupted(let reason):
      return SQLError(.connectionFailure, "the connection to shard \(shard) was lost", detail: reason)
    case .transactionLost:
      return SQLError(
        .serializationFailure, "the transaction was rolled back because the leader of shard \(shard) changed",
        hint: "Repeat the transaction.")
    case .cancelled: return SQLError(.queryCanceled, "canceling statement due to user request")
    }
  }
}
