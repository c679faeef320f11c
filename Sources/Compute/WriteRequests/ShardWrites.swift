import Coordination
import EventLoop
import KeyConstraints
import Metadata
import PlanAdmission
import RowStreams
import SQLTypes
import SessionCore
import ShardClient

/// Sends writing fragments to their shards. Every change of rows goes this way.
///
/// Rows with `positions` are locked in that order, others in the order of the shards. The first copy of a mirror table comes
/// first: its locks decide. Shards work side by side as long as nobody has to wait. If one must, it and the later ones undo the
/// request, and get it again in their order.
@LoopActor
package struct ShardWrites {
  /// With more RETURNING rows than this, the commit is a request of its own: the rows must be safe before it is final.
  private static let returningRowsWithCommit = 1000
  /// Side by side, a request waits this long for single writes, which hold their locks for milliseconds.
  private static let patienceMilliseconds = 10
  /// After a conflict, a session sends this many writes in order. Its tries would hold up those who wait for the same rows.
  private static let orderedAfterConflict = 100

  let writer: ShardWriter
  package var session: SessionState { writer.session }
  package let scope: StatementScope
  /// nil uses the session's setting.
  package var lockTimeoutMilliseconds: Int?

  /// Adds the results to the outcome.
  ///
  /// - Parameter isFirst: nothing of the statement has been sent yet, so it can be planned again if a tablet has moved.
  package func send(
    _ fragments: [WriteFragment], _ outcome: inout WriteOutcome, mayCommit: Bool = false, isFirst: Bool = true
  ) async throws(AttemptFailure) {
    guard let transaction = session.transaction else { return }
    let fragments = mayCommit || transaction.watches.isEmpty ? fragments : fragments.map(returningWatchedKeys)
    outcome.rowNumbers = []
    if fragments.contains(where: { $0.affectedEntries != nil }) {
      try await sendWithEntries(fragments, transaction, &outcome, mayCommit: mayCommit, isFirst: isFirst)
    } else if needsRowOrder(fragments) {
      try await sendInRowOrder(fragments, &outcome, mayCommit: mayCommit, isFirst: isFirst)
    } else {
      try await transmit(fragments, &outcome, mayCommit: mayCommit, isFirst: isFirst)
    }
    outcome.restoreOrder()
    try failing { () throws(SQLError) in try outcome.checkCopies() }
  }

  /// - Parameter isTrial: does nothing and returns false if a shard would have to wait, or needs more than one request.
  @discardableResult
  func transmit(
    _ fragments: [WriteFragment], _ outcome: inout WriteOutcome, mayCommit: Bool = false, isFirst: Bool,
    isTrial: Bool = false
  ) async throws(AttemptFailure) -> Bool {
    guard let transaction = session.transaction else { return true }
    for write in fragments
    where write.fragment.tablets.first?.automaticMirror != nil && !write.isLookup && !write.kind.locksTablet {
      do { try await AutomaticMirrors(session).undoForWrite(write.fragment.tablets[0].tableID) } catch {
        throw .failed(error)
      }
    }
    let byShard = Dictionary(grouping: fragments, by: \.fragment.shardID)
    let place = { (shard: ShardID) in (byShard[shard]![0].fragment.isCopy ? 1 : 0, shard) }
    var queues = byShard.keys.sorted { place($0) < place($1) }.map { WriteChunks(byShard[$0]!, to: $0) }
    let isSideBySide = queues.count > 1 && (isTrial || canGoSideBySide(fragments, outcome, transaction))
    let early =
      mayCommit && isFirst && writer.transactions.owesNothing(transaction)
      ? transaction.machine.earlyCommit(shardCount: queues.count) : nil
    // A shard that has nothing to prepare would unlock the search before the others have run it.
    if early == .twoPhases, isSideBySide, !fragments[0].locksSearch,
      try await commitWithRequests(queues, transaction, &outcome)
    {
      return true
    }
    let mayCommit =
      early == .onePhase
      && (outcome.rows == nil
        || fragments.allSatisfy { $0.isInsert || $0.isLookup }
          && fragments.rowCount <= Self.returningRowsWithCommit)
    var isFirst = isFirst
    while let first = queues.firstIndex(where: { !$0.isAtEnd }) {
      let round = (first..<(isSideBySide ? queues.count : first + 1)).compactMap { queues[$0].next() }
      var answered: ArraySlice<ShardReader> = []
      if isTrial {
        if queues.allSatisfy(\.isAtEnd) { answered = try await trial(round, transaction, commits: mayCommit)[...] }
        if answered.isEmpty { return false }
      } else if round.count > 1 {
        answered = try await sideBySide(round, transaction)[...]
      }
      for chunk in round {
        let commits = mayCommit && isFirst && queues[first].isAtEnd
        let reader =
          if let known = answered.popFirst() { known } else { try await start(chunk, transaction, commits: commits) }
        try await finish(reader, chunk, isFirst: isFirst, &outcome)
        transaction.used(chunk.fragments)
        for (source, sent) in zip(chunk.sources, chunk.fragments) {
          source.fragment.entryBatch?.writtenCount += sent.parameterRows
        }
        isFirst = false
      }
    }
    return true
  }

  // MARK: Side by side

  private func canGoSideBySide(_ fragments: [WriteFragment], _ outcome: WriteOutcome, _ transaction: SessionTransaction)
    -> Bool
  {
    guard writer.orderedWrites == 0 else {
      writer.orderedWrites -= 1
      return false
    }
    // Answers wait in memory. And a shard frees only some thousand locks at a savepoint, but all when it starts from scratch.
    return lockTimeoutMilliseconds == nil
      && fragments.allSatisfy {
        !$0.kind.locksTablet
          && ($0.isPerRow
            || outcome.rows == nil && $0.affectedEntries == nil && !transaction.isRepeatableRead
              && !transaction.shards.knows($0.fragment.shardID))
      }
  }

  /// Returns the answers for the first chunks, of which the last may be a failure. The others have had no effect.
  ///
  /// - Parameter isTrial: a lock in the way of one chunk undoes all.
  func sideBySide(_ round: [WriteChunk], _ transaction: SessionTransaction, isTrial: Bool = false)
    async throws(AttemptFailure)
    -> [ShardReader]
  {
    try await writer.transactions.takeSnapshot(scope, joins: true)
    let savepoint = writer.transactions.setSavepoint(in: transaction)
    defer { transaction.machine.release(savepoint) }
    let requests = try round.map { (chunk) throws(AttemptFailure) in try impatientRequest(chunk, transaction) }
    let readers = zip(requests, round).map { start($0, $1, transaction) }
    var failures: [ShardFailure?] = []
    for reader in readers { failures.append(await reader.readAhead()) }
    guard var kept = failures.firstIndex(where: { $0 != nil }) else { return readers }
    if failures[kept]?.isRefusal == true, round.contains(where: \.isAccompanied) {
      kept = 0
    } else if failures[kept]?.isLockConflict != true || !writer.waitsForLocks {
      kept += 1
    } else if isTrial {
      kept = 0
    } else {
      writer.orderedWrites = Self.orderedAfterConflict
    }
    for (request, failure) in zip(requests, failures).dropFirst(kept) {
      if case .staleRoute? = failure, !request.isContinuation {
        transaction.refused(request)
        continue
      }
      try await failingAsync { () throws(SQLError) in
        try await writer.transactions.undo(since: savepoint, in: transaction, on: request.shardID, session.settings)
      }
    }
    return Array(readers.prefix(kept))
  }

  /// A request that fails if another transaction has one of its rows.
  func impatientRequest(_ chunk: WriteChunk, _ transaction: SessionTransaction, commits: Bool = false)
    throws(AttemptFailure) -> ShardRequest
  {
    let request = try request(chunk, transaction, commits: commits)
    request.lockTimeoutMilliseconds = Self.patienceMilliseconds
    for place in request.fragments.indices { request.fragments[place].lockWait = .noWait }
    return request
  }

  // MARK: One request

  private func start(_ chunk: WriteChunk, _ transaction: SessionTransaction, commits: Bool) async throws(AttemptFailure)
    -> ShardReader
  {
    if !commits { try await writer.transactions.takeSnapshot(scope, joins: true) }
    guard writer.waitsForLocks else {
      return start(try impatientRequest(chunk, transaction, commits: commits), chunk, transaction)
    }
    return try startAtOnce(chunk, transaction, commits: commits)
  }

  /// The transaction must have the snapshot that it needs.
  package func startAtOnce(_ chunk: WriteChunk, _ transaction: SessionTransaction, commits: Bool) throws(AttemptFailure)
    -> ShardReader
  {
    start(try request(chunk, transaction, commits: commits), chunk, transaction)
  }

  private func request(_ chunk: WriteChunk, _ transaction: SessionTransaction, commits: Bool) throws(AttemptFailure)
    -> ShardRequest
  {
    try transaction.checkNotMoved(chunk.fragments)
    let request = ShardRequest(
      shardID: chunk.shardID, metadataIndex: session.services.metadata.schemaIndex,
      fragments: chunk.fragments, commits: commits,
      session: session.shardSession,
      lockTimeoutMilliseconds: lockTimeoutMilliseconds ?? session.statementSettings.lockTimeoutMilliseconds)
    (request.parameters, request.givesWay) = (chunk.parameters, writer.givesWay && !commits)
    // As in InnoDB, the rows that keep out those of INSERT IGNORE stay until the transaction ends.
    if !commits, session.dialect.writesNewestRows, transaction.mayLockReads, transaction.machine.state != .single {
      for place in chunk.fragments.indices where chunk.fragments[place].kind == .insertOrSkip {
        request.fragments[place].unchangedStrength = .keyShare
      }
    }
    if !commits || chunk.fragments.count > 1 { label(request, chunk, transaction) }
    let header = transaction.machine.header(for: chunk.shardID)
    transaction.address(request, header, featureLevel: session.services.metadata.featureLevel)
    if commits { (request.transactionID, request.sender) = (session.transactionName(), session.epoch) }
    if !chunk.fragments[0].ignoresSnapshot { try transaction.setSnapshot(of: request) }
    return request
  }

  func start(_ request: ShardRequest, _ chunk: WriteChunk, _ transaction: SessionTransaction) -> ShardReader {
    if request.commits {
      session.commitProgress = .sent
    } else {
      var (writes, locksRows) = (transaction.redefines(chunk.fragments), false)
      for place in chunk.fragments.indices where chunk.fragments[place].isWrite {
        let kind = chunk.fragments[place].kind
        if kind.changesNothing {
          locksRows = true
        } else if transaction.hasQuerySnapshot {
          transaction.writtenPieces.noteWrite(to: chunk.fragments[place].tablets[0].id, session.image)
        }
        if !kind.changesNothing || kind.locksTablet { writes = true }
      }
      transaction.send(writes ? .writes : .holds, to: chunk.shardID, locksRows: locksRows)
    }
    return ShardReader(
      request, shards: session.services.shards, scope: scope.cancellation,
      errors: session.catalogFacts.errors)
  }

  /// Adds a request's result to the outcome.
  package func finish(
    _ reader: ShardReader, _ chunk: WriteChunk, isFirst: Bool, _ outcome: inout WriteOutcome
  ) async throws(AttemptFailure) {
    let request = reader.request
    // A request that commits at once holds no locks while it waits, so it cannot be part of a deadlock, unless the
    // session has advisory locks.
    let watched =
      request.commits && session.usedAdvisoryLocks == nil
      ? nil : session.watchForDeadlocks(request.transactionID, scope, givesWay: request.givesWay)
    defer { if let watched { session.services.deadlocks.end(watched) } }
    var finished = 0
    do {
      while let answer = try await reader.nextAnswer() {
        guard let answer = try takingWatchedKeys(from: answer, to: chunk) else { continue }
        try outcome.add(answer, to: chunk)
        switch answer {
        case .rows(let fragment, _, _):
          if !chunk.sources[fragment].fragment.isNumbered, !request.commits { try await outcome.storeRows() }
        case .changes(let place, let rowCount, let values):
          guard case .reports(let changes) = chunk.sources[place].fragment.maintenance else { break }
          try await changes.append(
            ShardReader.Rows(fragment: place, rowCount: rowCount, values: values),
            of: chunk.fragments[place].tablets[0].id)
        case .done: finished += 1
        case .committed, .prepared: return session.settle(scope)
        }
      }
      // Only the confirmation proves that the commit happened.
      if request.commits { throw ShardFailure.interrupted("the answer ended early") }
    } catch let failure as ShardFailure {
      try await failed(failure, request, chunk, reader, isFirst: isFirst)
      do { try outcome.addLostAnswers(of: reader, from: finished, to: chunk) } catch { throw .failed(error) }
      session.settle(scope)
    } catch {
      reader.close()
      throw request.commits ? .failed(.unknownCommit("Its answer could not be read: \(error)")) : AttemptFailure(error)
    }
  }

  /// Decides what a failure means: the commit happened after all, the statement must be planned again, or an error.
  private func failed(
    _ failure: ShardFailure, _ request: ShardRequest, _ chunk: WriteChunk, _ reader: ShardReader, isFirst: Bool
  ) async throws(AttemptFailure) {
    switch failure {
    case .staleRoute(let index):
      session.transaction?.refused(request)
      throw isFirst ? .replan(atLeast: index) : .movedMidway(atLeast: index)
    case .interrupted where request.commits, .cancelled where request.commits:
      do throws(ShardFailure) {
        try await writer.transactions.confirmCommit(
          request.transactionID, on: request.shardID, sent: reader, scope)
      } catch {
        switch (failure, error) {
        case (.cancelled, .transactionLost): throw .failed(reader.sqlError(failure))
        case (_, .transactionLost) where reader.sentCommit != nil: throw .failed(reader.sqlError(error))
        case (.cancelled, _), (_, .statement):
          throw .failed(writer.transactions.commitError(error, shard: request.shardID))
        default: throw .failed(writer.transactions.commitError(failure, shard: request.shardID))
        }
      }
    case .statement(let error, let violation):
      if request.commits { session.services.shards.rollback(request.transactionID, on: request.shardID) }
      throw .failed(explained(error, violation, request, chunk, reader))
    default:
      if request.commits { session.services.shards.rollback(request.transactionID, on: request.shardID) }
      throw .failed(reader.sqlError(failure))
    }
  }

  /// Adds the violating row to the error, if the shard reported it or it was to be inserted.
  private func explained(
    _ error: SQLError, _ violation: ConstraintViolation?, _ request: ShardRequest, _ chunk: WriteChunk,
    _ reader: ShardReader
  ) -> SQLError {
    var worded = reader.sqlError(.statement(error, violation))
    guard let violation, let tablet = session.image.tablets[violation.tabletID],
      let table = session.image.tables[tablet.tableID]
    else {
      return worded
    }
    var row = violation.failingRow
    if row.count == table.columns.count { row = table.inColumnOrder(row) }
    if chunk.sources.indices.contains(violation.fragment) {
      let (source, firstRow) = chunk.sources[violation.fragment]
      let index = firstRow + violation.parameterRow
      var sent = source.isInsert && source.rows.indices.contains(index) ? source.rows[index] : []
      if source.isInsert, let parameters = chunk.parameters { sent = (try? RowCodec.decode(parameters)) ?? [] }
      if row.isEmpty { row = sent }
      // An upsert may have failed in the row that it updates.
      writer.refusedRows = RefusedRows(
        with: [source.kind == .insert ? sent : row], in: table.columns.indices.map { $0 + 1 }, of: table)
    }
    guard violation.kind != .unique else {
      return duplicate(worded, row, in: table, by: chunk.sources.dropFirst(max(0, violation.fragment)).first?.fragment)
    }
    let detail = ViolationDetail(table: table, image: session.image, context: session.conversionContext)
    if let text = detail.failingRow(row) { worded.detail = text }
    return worded
  }
}
