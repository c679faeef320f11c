import EventLoop
import SQLTypes
import ShardClient

/// Counts the tries of work that is repeated under READ COMMITTED, because others have changed its rows.
@LoopActor
package struct ConflictTries {
  /// After so many tries, the next ones come with pauses.
  private static let quickCount = 20
  private static let maximumCount = 200

  private let isEndless: Bool
  private var count = 0

  package init(isEndless: Bool = false) { self.isEndless = isEndless }

  package var isFirst: Bool { count == 1 }

  package var failure: SQLError {
    SQLError(
      .serializationFailure, "could not serialize access due to concurrent update",
      detail: "Others have changed rows of the statement in each of \(count) tries.", hint: "Retry the transaction.")
  }

  package mutating func begin(_ scope: StatementScope) async throws(AttemptFailure) {
    guard count < Self.maximumCount || isEndless else { throw .failed(failure) }
    count += 1
    if count > Self.quickCount { try? await loopSleep(milliseconds: Int.random(in: 1...10)) }
    try failing { () throws(SQLError) in try scope.check() }
  }
}

extension SQLError.Cause {
  /// A part of a statement would see a commit that the earlier parts have not seen. The statement runs again.
  package static let searchLeftSnapshot = Self("search_left_snapshot")
}
