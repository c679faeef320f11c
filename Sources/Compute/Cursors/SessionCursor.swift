import CatalogAccess
import EventLoop
import Metadata
import RowStreams
import Plans
import SQLRoutines
import SQLTree
import SQLTypes
import SessionCore
import SessionModel

/// An open cursor: the rows of a query, and a place among them.
///
/// It reads the query's rows as they are fetched. Those already returned are kept for FETCH BACKWARD: all of them
/// with SCROLL, otherwise until they exceed `work_mem`.
@LoopActor
package final class SessionCursor {
  package let declaration: CursorStatement.Declaration
  package let columns: [ResultColumn]
  /// The text of DECLARE, for `pg_cursors`.
  package let text: String
  /// Microseconds since 2000-01-01 UTC.
  package let createdMicroseconds: Int64
  /// The savepoint in which it was declared; 0 outside of all. ROLLBACK TO an earlier one closes the cursor.
  package let savepoint: UInt32
  /// Whether the transaction that declared it has committed (WITH HOLD).
  var isCommitted = false
  /// For the cursor of a FOR loop: the statement that runs the loop. The cursor outlasts the transactions that the loop ends.
  package var loopStatement: StatementScope?

  /// The VOLATILE functions that DECLARE has had to call for all rows.
  package var earlyRoutines: Set<ObjectID> = []
  /// What the transaction has written since then.
  private var laterWrites: Set<PlannedWrite> = []
  /// What those calls have done, until COMMIT.
  package var earlyEffects: EarlyEffects?
  /// nil if FETCH does not depend on settings, or reads their present values.
  package var settings: CursorSettings?
  /// False while its query runs, so that the query's functions cannot fetch from it, and after the query has failed.
  private var isReady = true

  private weak var session: SessionState?
  /// nil once all rows have been read.
  private var source: (any BatchSource)?
  /// The error that comes after the rows of `source`.
  private var laterFailure: SQLError?
  /// What the query holds; it lasts longer than the statement that declares the cursor.
  private let scope: StatementScope
  /// Only the work that has opened the cursor can give back the values of sequences in its rows: undoing a FETCH keeps the rows.
  private let claims: [SequenceCache.Claim]

  /// 0 before the first row; n on row n; one more than there are rows after the last.
  private var place = 0
  /// The rows read so far.
  private var readCount = 0
  /// The last of them.
  private var kept: RowStore
  /// Returned rows are dropped once this is negative.
  private var roomBytes: Int

  package init(
    _ declaration: CursorStatement.Declaration, columns: [ResultColumn], text: String, source: any BatchSource,
    scope: StatementScope, session: SessionState
  ) {
    self.declaration = declaration
    self.columns = columns
    self.text = text
    self.source = source
    self.scope = scope
    self.session = session
    createdMicroseconds = session.statementMicroseconds
    savepoint = session.savepointNumber
    kept = RowStore(columnCount: columns.count, session)
    roomBytes = declaration.isScroll.map { $0 ? .max : -1 } ?? session.settings.bytes("work_mem")
    claims = session.sequenceClaims
  }

  /// Whether reading it may call volatile functions, or send requests of the transaction.
  package var isComputedByFetch: Bool { scope.isComputedByFetch && source is LocalSource || source is any WatchedRows }

  /// Whether COMMIT must read its remaining rows, because their errors and effects belong to the transaction.
  var isUnfinishedHold: Bool { declaration.isHeld && (source != nil || earlyEffects != nil || settingsFailure != nil) }

  /// Set if its remaining rows were computed with a setting that has changed since.
  var settingsFailure: SQLError? {
    guard let settings, let session, !isCommitted, place <= readCount, loopStatement == nil else { return nil }
    return settings.failure(session)
  }

  private var hasRowsLeft: Bool { place < readCount || (source as? any WatchedRows)?.isAtEnd == false }

  /// Reads the first rows, so that a short result holds nothing between statements.
  package func begin() async throws(SQLError) { try await read(isComputedByFetch ? 0 : 1, from: 0) }

  package func readToEnd() async throws(SQLError) { try await read(.max, from: place) }

  package var occupiesTransaction: Bool { source != nil && scope.occupiesTransaction }

  /// Ends the query's requests. An error waits for the FETCH that gets so far.
  func storeRemainingRows() async {
    guard let rest = source else { return }
    let store = kept.emptyCopy()
    do { try await store.append(all: rest, scope.cancellation) } catch { laterFailure = error }
    if source != nil { source = store.source() }
  }

  package func note(_ statement: AnalyzedStatement) {
    let writes = statement.writes
    if let session { earlyEffects?.note(statement, in: session.callGraph) }
    if !earlyRoutines.isEmpty, !isCommitted { laterWrites.formUnion(writes) }
    if let locked = source as? any WatchedRows, let session { locked.note(writes, in: session.image) }
  }

  /// Throws if FETCH cannot go on, or if `earlyRoutines` might now give other values for the remaining rows.
  package func checkCanFetch() async throws(SQLError) {
    guard isReady else {
      throw SQLError(.objectNotInPrerequisiteState, "portal \"\(declaration.name)\" cannot be run")
    }
    try checkEarlyEffects()
    if let settingsFailure { throw settingsFailure }
    guard !laterWrites.isEmpty, hasRowsLeft, let session else { return }
    let (writes, functions) = (Array(laterWrites), earlyRoutines)
    if try await session.interpreting({ try $0.mayUseTables(of: writes, from: functions) }) {
      throw Self.unsupported("reads a table which has changed since DECLARE")
    }
    laterWrites = []
  }

  /// Throws 0A000 if it matters that the calls for the remaining rows have already been made.
  package func checkEarlyEffects(isClosing: Bool = false) throws(SQLError) {
    // A loop's body has not run before the first fetch, which may take all rows.
    guard place > 0 || loopStatement == nil else { return }
    if let earlyEffects, hasRowsLeft, let session { try earlyEffects.check(isClosing: isClosing, session) }
  }

  package static func unsupported(_ behavior: String) -> SQLError {
    SQLError(
      .featureNotSupported,
      "a cursor or FOR loop with a locking clause or a STABLE function does not support a volatile function that \(behavior)",
      hint: "Call the volatile function after FETCH, or in the loop's body.")
  }

  /// Ends the query and drops its rows.
  package func close() {
    source?.close()
    source = nil
    scope.finish()
    kept = kept.emptyCopy()
  }

  /// Stops the query with the statement that fetches from it.
  package func reading<Value>(for statement: StatementScope, _ body: () async throws(SQLError) -> Value)
    async throws(SQLError)
    -> Value
  {
    let handler = statement.cancellation.onStop { [scope] in
      scope.cancellation.stop(statement.cancellation.failure ?? SQLError(.queryCanceled, "canceling statement"))
    }
    statement.fetchedQuery = scope.cancellation
    defer {
      statement.fetchedQuery = nil
      statement.cancellation.forget(handler)
    }
    return try await body()
  }

  // MARK: Places

  /// The next rows, at most `count`; the cursor is then on the last of them, or behind the last row if there were fewer.
  package func forward(_ count: Int) async throws(SQLError) -> RowBatch {
    let wanted = place.addingReportingOverflow(count)
    try await read(wanted.overflow ? .max : wanted.partialValue, from: place)
    let first = place
    let taken = max(0, min(count, readCount - first))
    place = taken < count ? readCount + 1 : first + taken
    return try await rows(from: first, taken)
  }

  /// The rows before the current one, the nearest first.
  package func backward(_ count: Int) async throws(SQLError) -> RowBatch {
    if count > 0 { try checkScrolls() }
    let first = max(0, place - 1 - min(count, place))
    let taken = max(0, place - 1 - first)
    let batch = try await rows(from: first, taken)
    place = taken < count ? 0 : place - taken
    let reversed = (0..<batch.rowCount).reversed().flatMap { Array(batch[$0]) }
    return RowBatch(columnCount: columns.count, rowCount: batch.rowCount, values: reversed)
  }

  /// One row by its number, from the end if it is negative.
  package func absolute(_ number: Int) async throws(SQLError) -> RowBatch {
    try await read(number < 0 ? .max : number, from: number < 0 ? place : number - 1)
    let target = number < 0 ? readCount + 1 + number : number
    if target < place {
      try checkScrolls()
      try checkKept(max(0, target - 1))
    }
    place = max(0, min(target, readCount + 1))
    return try await current()
  }

  /// One row by its distance from the current one.
  package func relative(_ distance: Int) async throws(SQLError) -> RowBatch {
    let target = place.addingReportingOverflow(distance)
    guard distance != 0 else { return try await current() }
    return try await absolute(target.overflow ? .max : max(0, target.partialValue))
  }

  /// The current row; no row before the first and behind the last.
  package func current() async throws(SQLError) -> RowBatch {
    try await rows(from: place - 1, place > 0 && place <= readCount ? 1 : 0)
  }

  // MARK: Rows

  private var firstKept: Int { readCount - kept.rowCount }

  /// Rows by their index from 0.
  private func rows(from first: Int, _ count: Int) async throws(SQLError) -> RowBatch {
    guard count > 0 else { return RowBatch(columnCount: columns.count) }
    try checkKept(first)
    return try await kept.rows((first - firstKept)..<(first - firstKept + count))
  }

  private func checkKept(_ row: Int) throws(SQLError) {
    if row < firstKept { throw Self.onlyForward }
  }

  /// NO SCROLL forbids steps back, also to rows that are still there.
  private func checkScrolls() throws(SQLError) {
    if declaration.isScroll == false { throw Self.onlyForward }
  }

  private static let onlyForward = SQLError(
    .objectNotInPrerequisiteState, "cursor can only scan forward",
    hint: "Declare it with SCROLL option to enable backward scan.")

  /// Reads until that many rows are known, or all. The caller needs those from index `first` on.
  private func read(_ count: Int, from first: Int) async throws(SQLError) {
    while let source, readCount < count {
      do throws(SQLError) {
        try scope.check()
        guard let batch = try await next(of: source, wanted: count - readCount) else {
          if let laterFailure { throw laterFailure }
          source.close()
          self.source = nil
          scope.finish()
          return
        }
        try await keep(batch, from: first)
      } catch {
        let reason = scope.reason(for: error)
        isReady = false
        close()
        throw reason
      }
    }
    try source?.pause()
  }

  private func next(of source: any BatchSource, wanted: Int) async throws(SQLError) -> RowBatch? {
    let fetching = session?.sequenceClaims ?? []
    if let session {
      session.sequenceClaims = fetching.map { claims.contains($0) ? $0 : session.services.sequences.newClaim() }
    }
    defer { session?.sequenceClaims = fetching }
    if let locked = source as? any WatchedRows { return try await locked.next(atMost: wanted, scope) }
    guard scope.isComputedByFetch, let local = source as? LocalSource, let session else {
      return try await source.next()
    }
    isReady = false
    let batch = try await local.next(atMost: wanted, in: session.localContext)
    guard self.source != nil else {
      throw SQLError(SQLState(rawValue: "24000"), "cannot drop active portal \"\(declaration.name)\"")
    }
    try await scope.frozenValues?.check(session)
    isReady = true
    return batch
  }

  private func keep(_ batch: RowBatch, from first: Int) async throws(SQLError) {
    if roomBytes >= 0 { roomBytes -= batch.values.reduce(0) { $0 + $1.memoryBytes } }
    // The current row stays too.
    let needed = min(readCount, max(first, place) - 1)
    if roomBytes < 0, needed > firstKept {
      let (rest, store) = (try await rows(from: needed, readCount - needed), kept.emptyCopy())
      try await store.append(rest)
      kept = store
    }
    try await kept.append(batch)
    readCount += batch.rowCount
  }
}
