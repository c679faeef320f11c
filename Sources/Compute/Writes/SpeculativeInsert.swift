import EventLoop
import KeyConstraints
import Metadata
import SQLAnalysis
import SQLTypes
import SessionCore
import ShardClient
import WriteRequests

/// Runs ON CONFLICT or REPLACE with `guardedKeys`. It looks for the rows in the way, and writes under a savepoint. If others have
/// come between, or its rows disturb each other, it undoes that and tries again with fewer rows.
@LoopActor
struct SpeculativeInsert {
  let plan: InsertPlan
  let parameters: [StoredValue]
  let writes: WriteExecution
  let scope: StatementScope

  private var session: SessionState { writes.session }
  var checks: UniqueKeyChecks { UniqueKeyChecks(writes.keyAccess(scope)) }

  /// Offers the body parts of so many rows, in order, until it has taken them all.
  ///
  /// - Parameter body: also learns whether this is a single row that it has refused before.
  func inParts(of count: Int, _ body: (Range<Int>, _ isRepeated: Bool) async throws -> Bool) async throws {
    var (rest, size, tries) = (0..<count, count, ConflictTries())
    while !rest.isEmpty {
      let part = rest.prefix(size)
      try await tries.begin(scope)
      if try await body(part, !tries.isFirst) {
        (rest, size, tries) = (rest.dropFirst(part.count), 2 * part.count, ConflictTries())
      } else if part.count > 1 {
        (size, tries) = (part.count / 2, ConflictTries())
      }
    }
  }

  /// ON CONFLICT. The tablets return whole rows. nil: nothing was done.
  func insert(_ rows: [[StoredValue]], isRepeated: Bool) async throws -> WriteOutcome? {
    guard let guests = try await checks.guests(among: rows, plan) else { return nil }
    return try await attempt(isRepeated: isRepeated) {
      var sent = WriteOutcome(columnCount: plan.columnTypes.count, checks: plan.checks)
      try await writes.writer.shards(scope).send(writes.routed(plan, rows, parameters, guests: guests), &sent)
      session.routines.effects += 1
      return sent
    }
  }

  /// - Parameter isFirst: see `ShardWrites.send`.
  func replace(_ all: [[StoredValue]], _ outcome: inout WriteOutcome, isFirst: Bool) async throws {
    let columnCount = outcome.rows?.columnCount ?? 0
    try await inParts(of: all.count) { part, isRepeated in
      let sent = try await attempt(isRepeated: isRepeated) {
        let (rows, generated) = (Array(all[part]), session.dialect.generatedKeys?.unsent ?? [])
        let fragments = try await writes.routed(plan, rows, parameters)
        guard let removed = try await checks.removeRows(inTheWayOf: rows, plan, generated: generated) else {
          return nil
        }
        var sent = WriteOutcome(columnCount: columnCount, checks: plan.checks)
        try await writes.writer.shards(scope).send(fragments, &sent, isFirst: isFirst && part.lowerBound == 0)
        sent.affected += removed
        return sent
      }
      guard let sent else { return false }
      try await outcome.add(sent)
      if let keys = sent.keys { outcome.keys?.add(inserted: keys) }
      return true
    }
  }

  /// - Parameter body: returns nil if it has sent nothing.
  private func attempt(isRepeated: Bool, _ body: () async throws -> WriteOutcome?) async throws -> WriteOutcome? {
    guard session.transaction != nil else { return try await body() }
    var failure: AttemptFailure?
    let tried = try await writes.transactions.attempt { () -> WriteOutcome? in
      do {
        guard var sent = try await body() else { return nil }
        guard var keys = sent.keys.take() else { return sent }
        guard try await checks.confirm(&keys, plan) else { return nil }
        sent.keys = keys
        return sent
      } catch {
        if case .failed(let cause) = AttemptFailure(error) {
          try checkCanRetry(after: cause, isRepeated: isRepeated)
        } else {
          failure = AttemptFailure(error)
        }
        return nil
      }
    }
    if let failure { throw failure }
    return tried.value
  }

  private func checkCanRetry(after error: SQLError, isRepeated: Bool) throws(SQLError) {
    if error.sqlState == .misplacedRow {
      guard isRepeated, session.transaction?.isRepeatableRead == true else { return }
      // The row in the way is younger than the snapshot.
      throw SQLError.concurrentUpdate
    }
    // A row that has just come may be met in another of its keys first.
    guard error.sqlState == .uniqueViolation,
      !isRepeated || plan.guardedKeys.contains(where: { session.image.indexes[$0.indexID]?.name == error.constraint })
    else { throw error }
  }
}
