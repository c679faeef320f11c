import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel
import TabletSQL

extension SQLiteEngine {
  /// Approximate size of a batch of rows.
  nonisolated static let batchBytes = 64 << 10

  package func begin(_ id: TransactionID, options: TransactionOptions) throws(SQLError) {
    guard transactions[id] == nil else {
      throw SQLError(.activeSQLTransaction, "the transaction has begun already")
    }
    transactions[id] = EngineTransaction(id: id, options: options)
  }

  package func execute(
    _ fragment: ShardFragment, in id: TransactionID, session: ShardSession,
    rows: @escaping @LoopActor (EncodedRows) async -> Bool
  ) async throws(EngineFailure) -> UInt64 {
    let transaction = try entered(id)
    defer { transaction.leave() }
    for tablet in fragment.tabletIDs { try checkUsable(tablet) }
    return try await runAsPlanned(fragment, transaction, session, rows)
  }

  package func run(
    _ statements: [EngineStatement], on tablet: TabletID, in id: TransactionID, lockTimeoutMilliseconds: Int
  ) async throws(SQLError) -> [Result<EngineOutcome, EngineFailure>] {
    try begin(id, options: TransactionOptions(lockTimeoutMilliseconds: lockTimeoutMilliseconds))
    do throws(EngineFailure) {
      let transaction = try entered(id)
      defer { transaction.leave() }
      try checkUsable(tablet)
      let connection = try await writer(of: tablet, transaction)
      // The table may have been altered while they waited for the lock.
      let refusals = statements.map { redefinition(of: $0.fragment, transaction) }
      if transaction.doom == nil, refusals.allSatisfy({ $0 == nil }),
        let outcomes = writeBriefly(statements, on: connection)
      {
        transaction.isBrief = true
        return outcomes.map { .success($0) }
      }
      let outcomes: [Result<EngineOutcome, EngineFailure>] = await job(transaction, connection) {
        StatementBatch.run(statements, refusals, on: connection)
      }
      if let doom = transaction.doom { throw EngineFailure(error: doom) }
      guard connection.isInTransaction else {
        // BEGIN failed, or SQLite rolled the transaction back because the disk is full.
        let first = outcomes.lazy.compactMap { if case .failure(let failure) = $0 { failure } else { nil } }.first
        throw first ?? EngineFailure(error: SQLError(.internalError, "the tablet lost its transaction"))
      }
      return outcomes
    } catch {
      await rollback(id)
      throw error.error
    }
  }

  package func changes(of id: TransactionID, isAlone: Bool) async throws(SQLError) -> [TabletChangeset] {
    let transaction = try known(id)
    if let doom = transaction.doom { throw doom }
    // The changes can be taken only once.
    guard !transaction.isSealed else {
      throw SQLError(.invalidTransactionState, "the transaction is being committed")
    }
    let definitions = transaction.definitions.filter { transaction.definitionIndex(of: $0.key) != nil }
    var changed = transaction.writers.compactMap { tablet, connection in
      let bytes = connection.recorder?.takeChangeset() ?? []
      return bytes.isEmpty
        ? nil : TabletChangeset(tabletID: tablet, bytes: bytes, definitions: definitions[tablet] ?? [])
    }
    changed += transaction.overlays.compactMap { tablet, overlay in
      overlay.isEmpty
        ? nil : TabletChangeset(tabletID: tablet, bytes: overlay.changes, definitions: definitions[tablet] ?? [])
    }
    guard changed.reduce(0, { $0 + $1.bytes.count }) <= maximumTransactionBytes else {
      let error = SQLError.transactionTooLarge(maximumBytes: maximumTransactionBytes)
      transaction.doom = error
      throw error
    }
    if transaction.options.isSerializable, !isAlone || !changed.isEmpty {
      try checkSerializable(transaction, written: Set(changed.map(\.tabletID)))
    }
    transaction.isSealed = !changed.isEmpty
    transaction.sealed = Set(changed.map(\.tabletID))
    return changed.sorted { $0.tabletID < $1.tabletID }
  }

  package func adopt(_ id: TransactionID, _ changesets: [TabletChangeset]) async {
    let transaction = EngineTransaction(id: id, options: TransactionOptions())
    transaction.isSealed = true
    transaction.isAdopted = true
    transactions[id] = transaction
    for changeset in changesets.sorted(by: { $0.tabletID < $1.tabletID }) {
      await adopt(changeset, transaction)
      transaction.locked.insert(changeset.tabletID)
    }
  }

  package func rollback(_ id: TransactionID) async {
    endReasons[id] = nil
    guard let transaction = transactions[id] else { return }
    await undo(
      transaction, SQLError(.transactionRollback, "the transaction was rolled back while a statement was running"))
  }

  package func rollbackAll() async {
    let error = SQLError(
      .serializationFailure, "the shard changed its leader while the transaction was open",
      hint: "Retry the transaction.")
    let all = Array(transactions.values)
    endReasons = [:]
    for transaction in all { doom(transaction, error) }
    for transaction in all { await undo(transaction, error) }
  }

  package func lockExclusive(_ tablets: [TabletID], graceMilliseconds: Int) async {
    for tablet in tablets.sorted() {
      let timer = LoopTimer(afterMilliseconds: graceMilliseconds, repeatMilliseconds: max(1, graceMilliseconds)) {
        [weak self] in
        guard let self else { return }
        let error = SQLError(
          .serializationFailure, "the transaction held a table that a concurrent statement defines anew",
          hint: "Retry the transaction.")
        for case .transaction(let id) in tabletLocks.table.holders(of: tablet) {
          end(id, error)
        }
      }
      // This wait always ends: schema changes come one at a time and wait for nothing else.
      try? await tabletLocks.acquire(tablet, for: .schemaChange(tablet), timeoutMilliseconds: 0)
      timer.cancel()
    }
  }

  package func releaseExclusive(_ tablets: [TabletID]) {
    for tablet in tablets { tabletLocks.release(tablet, by: .schemaChange(tablet)) }
  }

  /// Rolls back a transaction and keeps the error for its owner, unless its changes are already being logged.
  func end(_ id: TransactionID, _ error: SQLError) {
    guard let transaction = transactions[id], !transaction.isSealed else { return }
    endReasons[id] = error
    doom(transaction, error)
    Task { await self.undo(transaction, error) }
  }

  // MARK: Writing

  func write(
    _ fragment: ShardFragment, _ transaction: EngineTransaction, _ session: ShardSession,
    _ rows: @escaping @LoopActor (EncodedRows) async -> Bool
  ) async throws(EngineFailure) -> UInt64 {
    guard let target = fragment.tablets.first?.id else {
      throw EngineFailure(error: SQLError(.protocolViolation, "a fragment that writes must name the tablet"))
    }
    guard !transaction.options.isReadOnly else {
      throw EngineFailure(
        error: SQLError(.readOnlySQLTransaction, "cannot execute a statement that writes in a read-only transaction"))
    }
    var fragment = fragment
    // A statement that finds no row takes the lock and checks the transaction's snapshot like any other write.
    if fragment.isLockOnly {
      // To give it a definition, the transaction has locked the whole tablet.
      guard transaction.definitionIndex(of: target) == nil else { return 0 }
      fragment.sql = "DELETE FROM \(TabletSchema.quoted(TabletSchema.tableName(target))) WHERE 0"
    }
    let others = unique(fragment.tabletIDs).filter { $0 != target }
    if others.isEmpty, let affected = try await writeRows(fragment, transaction, session, rows) { return affected }
    let connection = try await writer(of: target, transaction)
    try checkDefinitions(fragment, transaction)
    guard !needsOverlay(connection, others, transaction) else {
      return try await runOverlaid(fragment, transaction, session, rows)
    }
    let savepoints = transaction.savepoints
    return try await streamBeside(others, fragment, transaction, connection, session, rows) {
      () throws(EngineFailure) in
      if !connection.isInTransaction { try connection.run("BEGIN IMMEDIATE") }
      try connection.setSavepoints(savepoints)
    }
  }

  /// The transaction's connection for writing the tablet. Locks the whole tablet for the transaction.
  func writer(
    of tablet: TabletID, _ transaction: EngineTransaction
  ) async throws(EngineFailure) -> TabletConnection {
    if let writer = transaction.writers[tablet] { return writer }
    // Fail before waiting: a snapshot conflict is permanent.
    try checkUnchanged(tablet, transaction)
    try await lock(tablet, .exclusive, transaction)
    do throws(EngineFailure) {
      try checkUnchanged(tablet, transaction)
      transaction.beginSnapshot(at: highestIndex)
      let connection = try await pool.take(.writer, [tablet])
      try await carryOver(tablet, to: connection, transaction)
      transaction.writers[tablet] = connection
      return connection
    } catch {
      if !transaction.needsLock(tablet) { unlock(tablet, transaction) }
      throw error
    }
  }

  /// Throws 40001 if others have changed the tablet since the transaction's snapshot.
  func checkUnchanged(_ tablet: TabletID, _ transaction: EngineTransaction) throws(EngineFailure) {
    guard let summary = tablets[tablet] else { throw missing(tablet) }
    try transaction.snapshot?.check([tablet: summary.appliedIndex])
  }

  /// Takes a tablet's lock for the transaction, waiting if necessary.
  ///
  /// - Parameter timeoutMilliseconds: nil: the transaction's.
  func lock(
    _ tablet: TabletID, _ mode: TabletLocks.Mode, _ transaction: EngineTransaction, timeoutMilliseconds: Int? = nil
  ) async throws(EngineFailure) {
    do throws(SQLError) {
      try await tabletLocks.acquire(
        tablet, mode, for: .transaction(transaction.id),
        timeoutMilliseconds: timeoutMilliseconds ?? transaction.options.lockTimeoutMilliseconds)
    } catch {
      throw EngineFailure(error: error, tabletID: tablet)
    }
    transaction.locked.insert(tablet)
    guard let stop = transaction.stop else { return }
    if !transaction.needsLock(tablet) { unlock(tablet, transaction) }
    throw EngineFailure(error: stop)
  }

  /// Releases a tablet's lock before the transaction ends, because it has changed nothing there.
  func unlock(_ tablet: TabletID, _ transaction: EngineTransaction) {
    transaction.locked.remove(tablet)
    transaction.overlays[tablet] = nil
    tabletLocks.release(tablet, by: .transaction(transaction.id))
  }

  // MARK: Running

  /// Runs the fragment and sends its rows in batches. Between batches the worker is free for other work.
  func stream(
    _ fragment: ShardFragment, _ transaction: EngineTransaction, _ connection: TabletConnection,
    _ session: ShardSession, _ rows: @escaping @LoopActor (EncodedRows) async -> Bool,
    prepare: @escaping @Sendable () throws(EngineFailure) -> Void
  ) async throws(EngineFailure) -> UInt64 {
    var cursor: FragmentCursor?
    while true {
      let present = cursor
      let step: Result<(FragmentCursor, EncodedRows), EngineFailure> = await job(transaction, connection) {
        do throws(EngineFailure) {
          connection.setSession(session)
          if present == nil { try prepare() }
          let cursor = present ?? FragmentCursor(fragment, on: connection)
          return .success((cursor, try cursor.next(limitBytes: Self.batchBytes)))
        } catch {
          return .failure(error)
        }
      }
      let batch: EncodedRows
      switch step {
      case .success(let (running, rows)):
        cursor = running
        batch = rows
      case .failure(let failure):
        if fragment.isWrite { keepRecorded(connection, transaction) }
        throw transaction.stop.map { EngineFailure(error: $0) } ?? failure
      }
      let isWanted = batch.count == 0 ? true : await rows(batch)
      if cursor!.isDone { return cursor!.affected }
      if !isWanted || transaction.stop != nil || Task.isCancelled {
        let abandoned = cursor!
        await workers.run { abandoned.abandon() }
        throw EngineFailure(error: transaction.stop ?? .canceled)
      }
    }
  }

  /// Runs work with a transaction's connection on a worker. It is interrupted if the task is cancelled or the
  /// transaction ends.
  func job<T: Sendable>(
    _ transaction: EngineTransaction, _ connection: TabletConnection, _ work: @escaping @Sendable () -> T
  ) async -> T {
    transaction.running = connection
    defer { transaction.running = nil }
    return await withTaskCancellationHandler {
      await workers.run(work)
    } onCancel: {
      connection.interrupt()
    }
  }

  // MARK: Ending

  /// Marks the transaction as failed and interrupts what waits or runs for it.
  private func doom(_ transaction: EngineTransaction, _ error: SQLError) {
    if transaction.doom == nil { transaction.doom = error }
    tabletLocks.cancel(.transaction(transaction.id), error: error)
    transaction.running?.interrupt()
  }

  private func undo(_ transaction: EngineTransaction, _ error: SQLError) async {
    doom(transaction, error)
    guard await transaction.beginEnd() else { return }
    await transaction.left()
    transactions[transaction.id] = nil
    let connections = Array(transaction.writers.values) + Array(transaction.snapshots.values)
    if !connections.isEmpty {
      await workers.run {
        for connection in connections { connection.endTransaction("ROLLBACK") }
      }
    }
    free(transaction)
  }

  /// Ends the read transactions of REPEATABLE READ transactions, whose connections would otherwise keep showing old
  /// rows.
  func endSnapshots(of transactions: [EngineTransaction]) async {
    let snapshots = transactions.flatMap { Array($0.snapshots.values) }
    guard !snapshots.isEmpty else { return }
    await workers.run { for snapshot in snapshots { snapshot.endTransaction("ROLLBACK") } }
  }

  /// Releases the connections and locks of an ended transaction.
  func free(_ transaction: EngineTransaction) {
    for connection in transaction.writers.values { pool.give(connection) }
    for snapshot in transaction.snapshots.values { pool.give(snapshot) }
    for tablet in transaction.locked.sorted() {
      tabletLocks.release(tablet, by: .transaction(transaction.id))
    }
    transaction.writers = [:]
    transaction.overlays = [:]
    transaction.locked = []
    transaction.snapshots = [:]
    transaction.finishEnd()
  }

  /// A transaction for one request, which must end with `leave`.
  func entered(_ id: TransactionID) throws(EngineFailure) -> EngineTransaction {
    do throws(SQLError) {
      let transaction = try known(id)
      try transaction.enter()
      return transaction
    } catch {
      throw EngineFailure(error: error)
    }
  }

  func known(_ id: TransactionID) throws(SQLError) -> EngineTransaction {
    guard let transaction = transactions[id] else {
      throw endReasons[id] ?? SQLError(.noActiveSQLTransaction, "the transaction is not known to the shard")
    }
    return transaction
  }

  func unique(_ tablets: [TabletID]) -> [TabletID] { Array(Set(tablets)).sorted() }

  func checkUsable(_ tablet: TabletID) throws(EngineFailure) {
    guard let summary = tablets[tablet] else { throw missing(tablet) }
    guard !summary.isUsable, let error = summary.refusal(of: "tablet \(tablet)", index: { _ in nil }) else {
      return
    }
    throw EngineFailure(error: error, tabletID: tablet)
  }

  func missing(_ tablet: TabletID) -> EngineFailure {
    EngineFailure(
      error: SQLError(.undefinedTable, "tablet \(tablet) does not exist on this shard"), tabletID: tablet)
  }
}

extension TabletConnection {
  /// Rolls back the open SQLite transaction and returns its recorded changes.
  func takeOverlay() -> TabletOverlay {
    var overlay = recorder?.takeOverlay(savepoints) ?? TabletOverlay()
    // The transaction keeps the tablet's lock even if it has changed nothing.
    overlay.holdsRows = true
    endTransaction("ROLLBACK")
    return overlay
  }

  /// Ends the open SQLite transaction, if any, and resets the connection for its next user.
  func endTransaction(_ sql: String) {
    if isInTransaction { try? run(sql) }
    forgetSavepoints()
    recorder?.reset()
    definitions = [:]
    detachAll()
  }
}

/// Runs several statements in one SQLite transaction. A statement that fails is undone alone.
enum StatementBatch {
  /// On a worker.
  ///
  /// - Parameter refusals: for each statement, why it must not run; nil: it runs.
  static func run(
    _ statements: [EngineStatement], _ refusals: [EngineFailure?], on connection: TabletConnection
  ) -> [Result<EngineOutcome, EngineFailure>] {
    do throws(EngineFailure) {
      if !connection.isInTransaction { try connection.run("BEGIN IMMEDIATE") }
    } catch {
      return statements.map { _ in .failure(error) }
    }
    return zip(statements, refusals).map { statement, refusal in
      if let refusal { return .failure(refusal) }
      do throws(EngineFailure) { return .success(try run(statement, on: connection)) } catch { return .failure(error) }
    }
  }

  /// Runs one of them, in the open transaction.
  static func run(
    _ statement: EngineStatement, on connection: TabletConnection
  ) throws(EngineFailure) -> EngineOutcome {
    guard connection.isInTransaction else {
      throw EngineFailure(error: SQLError(.internalError, "the tablet lost its transaction"))
    }
    connection.setSession(statement.session)
    let cursor = FragmentCursor(statement.fragment, on: connection)
    var batches: [EncodedRows] = []
    var size = 0
    while !cursor.isDone {
      let rows = try cursor.next(limitBytes: 64 << 10)
      if rows.count > 0 { batches.append(rows) }
      size += rows.bytes.count
      if size > EngineStatement.maximumRowBytes {
        cursor.abandon()
        throw EngineFailure(error: SQLError(.programLimitExceeded, "the rows that the statement returns are too many"))
      }
    }
    return EngineOutcome(affected: cursor.affected, rows: batches)
  }
}
