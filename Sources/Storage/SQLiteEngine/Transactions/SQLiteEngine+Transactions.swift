import Coordination
import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel

extension SQLiteEngine {
  package func begin(_ id: TransactionName, options: TransactionOptions) throws(SQLError) {
    guard transactions[id] == nil else {
      throw SQLError(.activeSQLTransaction, "the transaction has begun already")
    }
    transactions[id] = EngineTransaction(id: id, options: options)
  }

  package func start(_ fragment: ShardFragment, in id: TransactionName, session: ShardSession) throws(EngineFailure)
    -> FragmentProgress
  {
    let transaction = try entered(id)
    defer { transaction.leave() }
    return try start(fragment, transaction, session)
  }

  package func start(_ query: ShardFragment, at snapshot: EngineSnapshot?, session: ShardSession) throws(EngineFailure)
    -> FragmentProgress
  {
    let transaction =
      spareQuery.take() ?? EngineTransaction(id: TransactionName([]), options: TransactionOptions(isReadOnly: true))
    if snapshot != nil { setSnapshot(snapshot, readsNewest: false, of: transaction) }
    let progress = try start(query, transaction, session)
    guard case .waits(let rest) = progress else {
      if snapshot == nil, transaction.views.isEmpty, transaction.locked.isEmpty, transaction.formerTablets.isEmpty {
        spareQuery = transaction
      }
      return progress
    }
    return .waits { [self] (rows) async throws(EngineFailure) in
      waitedQueries += 1
      transaction.id = TransactionName(Array("query \(waitedQueries)".utf8))
      transactions[transaction.id] = transaction
      defer { rollbackIdle(transaction.id) }
      return try await rest(rows)
    }
  }

  private func start(_ fragment: ShardFragment, _ transaction: EngineTransaction, _ session: ShardSession)
    throws(EngineFailure) -> FragmentProgress
  {
    var isAsCommitted = transaction.views.isEmpty
    for tablet in fragment.tablets where !tablet.isFormer {
      if try checkUsable(tablet.id) != tablet.definitionIndex { isAsCommitted = false }
    }
    transaction.formerTablets = try formerTablets(of: fragment)
    transaction.takeSnapshotIfNeeded(history)
    if !isAsCommitted { try checkDefinitions(fragment, transaction) }
    let ignored = fragment.ignoresSnapshot ? transaction.snapshot.take() : nil
    defer { if let ignored { transaction.snapshot = ignored } }
    let progress: FragmentProgress
    if let lock = fragment.advisoryLock {
      progress = .waits { [self] (_) async throws(EngineFailure) in
        try await advise(lock, fragment.lockWait, transaction)
      }
    } else if transaction.options.isSerializable, !transaction.readsNewest {
      progress = .waits { [self] (rows) async throws(EngineFailure) in
        try await noting(fragment, transaction, session, rows)
      }
    } else {
      progress = try perform(fragment, transaction, session)
    }
    guard case .waits(let rest) = progress else { return progress }
    return .waits { [self] (rows) async throws(EngineFailure) in
      do throws(SQLError) { try transaction.enter() } catch { throw EngineFailure(error: error) }
      if ignored != nil { transaction.snapshot = nil }
      defer {
        if let ignored { transaction.snapshot = ignored }
        transaction.leave()
      }
      return try await finishAsPlanned(rest, of: fragment, transaction, rows)
    }
  }

  /// Starts a fragment that reads or writes rows.
  func perform(_ fragment: ShardFragment, _ transaction: EngineTransaction, _ session: ShardSession)
    throws(EngineFailure) -> FragmentProgress
  {
    if fragment.isWrite { return try write(fragment, transaction, session) }
    if !fragment.rowLocks.isEmpty { return try readLocking(fragment, transaction, session) }
    guard fragment.locksGaps else { return try readFreeRows(fragment, transaction, session) }
    return .waits { [self] (rows) async throws(EngineFailure) in
      try await GapLocking(engine: self, transaction: transaction).lockBeforeReading(fragment, session)
      return try await readFreeRows(fragment, transaction, session).finish(rows)
    }
  }

  package func changes(of id: TransactionName, isAlone: Bool) async throws(SQLError) -> [TabletChangeset] {
    let transaction = try known(id)
    try transaction.enter()
    defer { transaction.leave() }
    do throws(EngineFailure) { try await storedTablets?.checkAlteredTables(of: transaction) } catch {
      throw error.error
    }
    let changed = transaction.takeChanges()
    let written = Set(changed.map(\.tabletID))
    let isChecked = transaction.options.isSerializable && (!isAlone || !changed.isEmpty)
    if isChecked { await serializing.enter() }
    defer { if isChecked { serializing.leave() } }
    do throws(SQLError) {
      if isChecked { try await checkSerializable(transaction, written: written) }
      if let doom = transaction.doom { throw doom }
    } catch {
      transaction.doom = error
      throw error
    }
    for view in transaction.views.values { view.dropChanges() }
    transaction.isSealed = !changed.isEmpty || transaction.keepsLocks || isChecked && protectsReads(id)
    (transaction.sealed, transaction.commitsAlone) = (written, isAlone)
    return changed
  }

  package func changesAtOnce(of id: TransactionName) -> [TabletChangeset]? {
    guard let changes = transactions[id]?.sealAtOnce() else { return nil }
    // Whatever is written from now on follows it in the log.
    gapLocks.removeAll(of: id)
    return changes
  }

  package func unloggedLocks(of id: TransactionName) -> UnloggedLocks? {
    guard let transaction = transactions[id], transaction.hasUnloggedLocks else { return nil }
    return transaction.views.keys.contains(where: transaction.hasWritten) ? .withChanges : .withoutChanges
  }

  package func keepLocks(of id: TransactionName) -> Bool {
    guard let transaction = transactions[id], !transaction.isAdopted else { return false }
    transaction.keepsLocks = true
    return true
  }

  package func rollback(_ id: TransactionName) async {
    endReasons[id] = nil
    guard let transaction = transactions[id] else { return }
    await undo(
      transaction, SQLError(.transactionRollback, "the transaction was rolled back while a statement was running"))
  }

  package func rollbackIdle(_ id: TransactionName) {
    endReasons[id] = nil
    guard let transaction = transactions[id], transaction.claimEnd() else { return }
    transactions[id] = nil
    free(transaction)
  }

  package func cancelWait(of id: TransactionName, _ error: SQLError) {
    tabletLocks.cancel(.transaction(id), error: error)
  }

  package func rollbackAll() async {
    let error = SQLError(
      .serializationFailure, "the shard changed its leader while the transaction was open",
      hint: "Retry the transaction.")
    let all = Array(transactions.values)
    endReasons = [:]
    for transaction in all { doom(transaction, error) }
    // The check of a SERIALIZABLE transaction may be waiting for the end of a sealed one.
    for transaction in all.filter(\.isSealed) + all.filter({ !$0.isSealed }) { await undo(transaction, error) }
  }

  package func awaitCommits(on tablets: [TabletID]) async {
    for transaction in transactions.values where transaction.isSealed && !transaction.locked.isDisjoint(with: tablets) {
      await transaction.ended()
    }
  }

  package func lockExclusive(_ tablets: [TabletID], graceMilliseconds: Int) async {
    for tablet in tablets.sorted() {
      let timer = LoopTimer(afterMilliseconds: graceMilliseconds, repeatMilliseconds: max(1, graceMilliseconds)) {
        [self] in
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
  func end(_ id: TransactionName, _ error: SQLError) {
    guard let transaction = transactions[id], !transaction.isSealed else { return }
    endReasons[id] = error
    doom(transaction, error)
    Task { await self.undo(transaction, error) }
  }

  // MARK: Locks of tablets

  /// `lock` if it need not wait or fail. Returns whether the transaction has the lock.
  func tryLock(_ tablet: TabletID, _ mode: TabletLocks.Mode, _ transaction: EngineTransaction) -> Bool {
    guard transaction.doom == nil, !transaction.isInterrupted,
      tabletLocks.tryTablet(tablet, mode, for: .transaction(transaction.id))
    else { return false }
    transaction.noteLock(on: tablet)
    return true
  }

  /// Locks all rows of a tablet. Throws 40001 if one has changed since the transaction's snapshot.
  func lockWhole(_ tablet: TabletID, _ mode: TabletLocks.Mode, _ transaction: EngineTransaction)
    async throws(EngineFailure)
  {
    // Fail before waiting: a snapshot conflict is permanent.
    try checkUnchanged(tablet, transaction)
    try await lock(tablet, mode, transaction)
    try checkUnchanged(tablet, transaction)
    transaction.view(of: tablet).holdsLocks = true
  }

  package func lockMode(of id: TransactionName, on tablet: TabletID) -> LockTable.Mode? {
    tabletLocks.mode(of: .transaction(id), on: tablet)
  }

  func hasLockedWhole(_ tablet: TabletID, _ transaction: EngineTransaction) -> Bool {
    lockMode(of: transaction.id, on: tablet) == .exclusive
      && transaction.snapshot?.covers(history[tablet]?.last ?? .zero) != false
  }

  private func checkUnchanged(_ tablet: TabletID, _ transaction: EngineTransaction) throws(EngineFailure) {
    guard transaction.snapshot?.covers(try history(of: tablet).last) == false else { return }
    throw EngineFailure(
      error: .concurrentChange(detail: "A table has changed since the transaction's first statement."), tabletID: tablet
    )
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
        timeoutMilliseconds: timeoutMilliseconds ?? transaction.options.lockTimeoutMilliseconds,
        givesWay: transaction.options.givesWay)
    } catch {
      throw EngineFailure(error: error, tabletID: tablet)
    }
    transaction.noteLock(on: tablet)
    guard let stop = transaction.stop else { return }
    unlockIfUnused(tablet, transaction)
    throw EngineFailure(error: stop)
  }

  /// Releases a tablet's lock before the transaction ends, if it has neither changed nor locked anything there.
  func unlockIfUnused(_ tablet: TabletID, _ transaction: EngineTransaction) {
    guard transaction.views[tablet]?.holdsLocks != true, transaction.locked.remove(tablet) != nil else { return }
    tabletLocks.release(tablet, by: .transaction(transaction.id))
  }

  // MARK: Running

  /// Runs work with a transaction's connection on a worker. It is interrupted if the task is cancelled or the
  /// transaction ends.
  func job<T: Sendable>(
    _ transaction: EngineTransaction, _ connection: TabletConnection,
    _ work: @escaping @Sendable () throws(EngineFailure) -> T
  ) async throws(EngineFailure) -> T {
    if let stop = transaction.stop { throw EngineFailure(error: stop) }
    connection.forgetInterrupt()
    transaction.running = connection
    defer { transaction.running = nil }
    let result: Result<T, EngineFailure> = await withTaskCancellationHandler {
      await workers.run { connection.interruptibly { Result { () throws(EngineFailure) in try work() } } }
    } onCancel: {
      connection.interrupt()
    }
    if case .failure = result, let stop = transaction.stop { throw EngineFailure(error: stop) }
    return try result.get()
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
    free(transaction)
  }

  /// Releases the forks and locks of an ended transaction.
  func free(_ transaction: EngineTransaction) {
    endViews(of: transaction)
    for tablet in transaction.locked.sorted() {
      tabletLocks.release(tablet, by: .transaction(transaction.id))
    }
    transaction.locked = []
    transaction.finishEnd()
  }

  /// Releases its forks and gaps.
  func endViews(of transaction: EngineTransaction) {
    tabletLocks.forgetMarks(.transaction(transaction.id))
    gapLocks.removeAll(of: transaction.id)
    for (tablet, view) in transaction.views {
      if !view.footprint.isEmpty { history[tablet]?.endedWrites.add(view.footprint) }
      view.openFork?.commit()
    }
    transaction.views = [:]
  }

  /// A transaction for one request, which must end with `leave`.
  func entered(_ id: TransactionName) throws(EngineFailure) -> EngineTransaction {
    do throws(SQLError) {
      let transaction = try known(id)
      try transaction.enter()
      return transaction
    } catch {
      throw EngineFailure(error: error)
    }
  }

  func known(_ id: TransactionName) throws(SQLError) -> EngineTransaction {
    guard let transaction = transactions[id] else {
      throw endReasons[id] ?? SQLError(.noActiveSQLTransaction, "the transaction is not known to the shard")
    }
    return transaction
  }

  /// Returns the tablet's `definitionIndex`.
  @discardableResult
  func checkUsable(_ tablet: TabletID) throws(EngineFailure) -> UInt64 {
    guard let summary = tablets[tablet] else { throw missing(tablet) }
    guard !summary.isUsable, let error = summary.refusal(of: "tablet \(tablet)", index: { _ in nil }) else {
      return summary.definitionIndex
    }
    throw EngineFailure(error: error, tabletID: tablet)
  }

  func missing(_ tablet: TabletID) -> EngineFailure {
    EngineFailure(
      error: SQLError(.undefinedTable, "tablet \(tablet) does not exist on this shard"), tabletID: tablet)
  }
}

extension ShardFragment {
  /// Ascending. A self-join names the same tablet twice.
  var distinctTablets: [TabletID] { tablets.count > 1 ? Set(tabletIDs).sorted() : tabletIDs }

  /// The same for a write.
  var writtenTabletFirst: [TabletID] {
    let written = tablets[0].id
    return tablets.count == 1 ? [written] : [written] + distinctTablets.filter { $0 != written }
  }

  var hasValidRowLocks: Bool {
    rowLocks.allSatisfy { tablets.indices.contains($0.tablet) && $0.keyColumns.allSatisfy { $0 < resultColumns } }
  }
}
