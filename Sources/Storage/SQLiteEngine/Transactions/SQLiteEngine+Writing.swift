import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel

extension SQLiteEngine {
  /// Starts a write by locking its tablet.
  func write(_ fragment: ShardFragment, _ transaction: EngineTransaction, _ session: ShardSession) throws(EngineFailure)
    -> FragmentProgress
  {
    guard let tablet = fragment.tablets.first?.id else {
      throw EngineFailure(error: SQLError(.protocolViolation, "a fragment that writes must name the tablet"))
    }
    guard !transaction.options.isReadOnly else {
      throw EngineFailure(
        error: SQLError(.readOnlySQLTransaction, "cannot execute a statement that writes in a read-only transaction"))
    }
    let held = tabletLocks.mode(of: .transaction(transaction.id), on: tablet)
    let mode = fragment.lockMode(whileHolding: held)
    if mode <= .shared, fragment.kind != .valueLocks, transaction.memoryBytes <= spill.thresholdBytes,
      held == mode && !transaction.isInterrupted || tryLock(tablet, mode, transaction)
    {
      return try TabletWrite(to: tablet, transaction, self).start(fragment, session)
    }
    return .waits { [self] (rows) async throws(EngineFailure) in
      defer { unlockIfUnused(tablet, transaction) }
      if mode > .shared {
        try await lockWhole(tablet, mode, transaction)
      } else {
        try await lock(tablet, mode, transaction)
      }
      // No schema change comes while it may change rows.
      try checkDefinitions(fragment, transaction)
      if fragment.kind == .tabletLock { transaction.hasUnloggedLocks = true }
      guard !fragment.kind.locksTablet else { return 0 }
      if transaction.memoryBytes > spill.thresholdBytes { try await spillChanges(of: transaction) }
      guard fragment.kind == .valueLocks else {
        return try await TabletWrite(to: tablet, transaction, self).start(fragment, session).finish(rows)
      }
      try await lockValues(fragment.parameters, in: history(of: tablet), transaction)
      return 0
    }
  }

  private func lockValues(_ values: [UInt8], in history: TabletHistory, _ transaction: EngineTransaction)
    async throws(EngineFailure)
  {
    history.watchers += 1
    defer { history.watchers -= 1 }
    transaction.view(of: history.tablet).holdsLocks = true
    let names = ((try? RowCodec.decode(values)) ?? []).map { UniqueIndex.noValue + RowCodec.encode([$0]) }
    _ = try await claim(names.map { .init($0, .update) }, history, seen: history.last, transaction, waitsForAll: true)
  }

  /// Runs a write once, on the transaction's views, and locks nothing.
  func run(_ fragment: ShardFragment, _ transaction: EngineTransaction, _ session: ShardSession)
    async throws(EngineFailure) -> ForkWriter.Outcome
  {
    try await ForkWriter(self, transaction, transaction.view(of: fragment.tablets[0].id)).run(fragment, session).value()
  }

  /// Moves the transaction's changes to the disk.
  private func spillChanges(of transaction: EngineTransaction) async throws(EngineFailure) {
    for view in transaction.views.values where view.own.memoryBytes > 0 {
      let result = await workers.run { [changes = view.own.all, spill] in
        Result { () throws(SQLError) in try changes.spilled(to: spill) }
      }
      view.spilled(try result.mapError { EngineFailure(error: $0) }.get())
    }
  }
}

extension ShardFragment {
  /// How a write locks its tablet.
  fileprivate func lockMode(whileHolding held: TabletLocks.Mode?) -> TabletLocks.Mode {
    if kind == .lockAgainstWrites { return .againstWrites }
    // Who has altered the tablet may name its rows in another way than others do.
    if locking == .tablet || kind == .tabletLock || held == .againstWrites { return .exclusive }
    return kind.changesNothing ? .locksRows : .shared
  }
}
