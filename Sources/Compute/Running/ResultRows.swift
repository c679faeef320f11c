import Cursors
import EventLoop
import PreparedStatements
import RowStreams
import SQLTypes
import SessionCore
import SessionModel

/// A result as the protocol's session fetches it, in batches of the requested size. It always closes its source.
@LoopActor
final class ResultRows: RowSource {
  let columns: [ResultColumn]
  private let source: any BatchSource
  private let outcome: @Sendable (Int) -> StatementOutcome
  private var pending: RowBatch?
  private var offset = 0
  private var given = 0
  private var isOver = false
  private var isPaused = false
  private let scope: StatementScope
  private let runner: StatementRunner
  /// Whether to commit after the last row, before the client is told that the statement succeeded.
  var commitsAtEnd = false

  init(
    columns: [ResultColumn], source: any BatchSource, scope: StatementScope, runner: StatementRunner,
    outcome: @escaping @Sendable (Int) -> StatementOutcome
  ) {
    self.columns = columns
    self.source = source
    self.scope = scope
    self.runner = runner
    self.outcome = outcome
  }

  /// Whether all rows are in memory, so that nothing can fail any more.
  var isInMemory: Bool { source.isInMemory }

  func nextBatch(maximumRows: Int) async throws(SQLError) -> RowBatch? {
    guard !isOver else { return nil }
    let resumes = exchange(&isPaused, with: false)
    if resumes { runner.session.resume(scope) }
    do {
      try scope.check()
      if resumes { try await runner.cursors.makeRoom(for: nil, scope) }
      if pending == nil {
        pending = try await source.next()
        offset = 0
      }
      if pending == nil, commitsAtEnd { try await runner.transactionCommands.commitImplicitTransaction() }
    } catch {
      end()
      // A stopped statement fails with secondary errors; the scope knows the real reason.
      throw scope.reason(for: error)
    }
    guard let batch = pending else {
      scope.run?.outcome = outcome(given)
      end()
      return nil
    }
    let count = min(max(1, maximumRows), batch.rowCount - offset)
    let rows = batch.slice(offset, count)
    offset += count
    given += count
    if offset == batch.rowCount { pending = nil }
    return rows
  }

  func outcome(rowCount: Int) -> StatementOutcome { outcome(rowCount) }

  func pause() throws(SQLError) {
    guard !isOver, !isPaused else { return }
    try source.pause()
    isPaused = true
    runner.session.pause(scope)
  }

  func close() { if !isOver { end() } }

  private func end() {
    isOver = true
    pending = nil
    source.close()
    runner.finish(scope)
  }
}
