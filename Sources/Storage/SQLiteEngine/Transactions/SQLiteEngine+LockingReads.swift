import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel

// SELECT … FOR UPDATE and similar clauses. The query runs, then the rows that it returns are locked. If another transaction
// has changed one of them meanwhile, the query runs again; under a snapshot it fails.
extension SQLiteEngine {
  /// NOWAIT and SKIP LOCKED wait this long for who has the whole tablet. Most schema changes take only milliseconds.
  private static let tabletPatienceMilliseconds = 200
  /// A run with more rows keeps their locks, even if the last run does not return them.
  private static let releasedRows = 8192

  /// A run of a locking query, with what others had done before it.
  private struct LockingRun {
    let endedWrites: Int
    /// The commits of each locked tablet.
    let seen: [Moment]
    let query: FragmentProgress
  }

  /// Starts a query that locks the rows it returns.
  func readLocking(_ fragment: ShardFragment, _ transaction: EngineTransaction, _ session: ShardSession)
    throws(EngineFailure) -> FragmentProgress
  {
    guard fragment.hasValidRowLocks
    else { throw EngineFailure(error: SQLError(.protocolViolation, "a row lock names no tablet or column")) }
    var first: LockingRun?
    let tablet = fragment.tablets[fragment.rowLocks[0].tablet].id
    if fragment.rowLocks.count == 1, fragment.beganAt == nil, !fragment.locksGaps,
      tryLock(tablet, .locksRows, transaction)
    {
      defer { if first == nil { unlockIfUnused(tablet, transaction) } }
      let history = try history(of: tablet)
      let run = try startRun(of: fragment, [history], transaction, session)
      if case .done(_, let found) = run.query {
        guard let found, let rows = try FoundRows([found], fragment).locks[tablet] else { return run.query }
        if let unseen = UnseenCommits(afterSnapshotOf: transaction, history, self),
          tryClaim(rows, tablet, transaction, unseen)
        {
          transaction.view(of: tablet).holdsLocks = true
          return run.query
        }
      }
      first = run
    }
    return .waits { [self, first] (rows) async throws(EngineFailure) in
      try await finishLocking(fragment, after: first, transaction, session, rows)
      return 0
    }
  }

  private func startRun(
    of fragment: ShardFragment, _ histories: [TabletHistory], _ transaction: EngineTransaction, _ session: ShardSession
  ) throws(EngineFailure) -> LockingRun {
    LockingRun(
      endedWrites: GapLocking(engine: self, transaction: transaction).endedWrites(fragment),
      seen: histories.map(\.applied),
      query: try readFreeRows(fragment, transaction, session))
  }

  private func finishLocking(
    _ fragment: ShardFragment, after first: LockingRun?, _ transaction: EngineTransaction, _ session: ShardSession,
    _ rows: RowSink
  ) async throws(EngineFailure) {
    let tablets = Set(fragment.rowLocks.map { fragment.tablets[$0.tablet].id }).sorted()
    defer { for tablet in tablets { unlockIfUnused(tablet, transaction) } }
    do throws(EngineFailure) {
      for tablet in tablets {
        try await lock(
          tablet, .locksRows, transaction,
          timeoutMilliseconds: fragment.lockWait == .block ? nil : Self.tabletPatienceMilliseconds)
      }
      try checkDefinitions(fragment, transaction)
      let histories = try tablets.map { (tablet) throws(EngineFailure) in try history(of: tablet) }
      for history in histories { history.watchers += 1 }
      defer { for history in histories { history.watchers -= 1 } }
      let found = try await lockFoundRows(fragment, after: first, histories, transaction, session)
      try await MovedRowCheck(fragment, transaction, self)?.run(on: histories, session)
      for batch in found where await !rows(batch) { throw EngineFailure(error: .canceled) }
    } catch {
      guard error.error.sqlState == .lockNotAvailable else { throw error }
      switch fragment.lockWait {
      case .block: throw error
      case .noWait: throw EngineFailure(error: .rowNotFree, tabletID: error.tabletID)
      // The whole tablet is locked, and so are all of its rows.
      case .skipLocked: return
      }
    }
  }

  private func lockFoundRows(
    _ fragment: ShardFragment, after first: LockingRun?, _ histories: [TabletHistory], _ transaction: EngineTransaction,
    _ session: ShardSession
  ) async throws(EngineFailure) -> [EncodedRows] {
    let owner = TabletLocks.Owner.transaction(transaction.id)
    let gaps = GapLocking(engine: self, transaction: transaction)
    /// Rows that earlier runs have locked. They are released if the last one does not return them.
    var former: [TabletID: Set<TabletLocks.RowKey>] = [:]
    var isRepeated = false
    while true {
      defer { isRepeated = true }
      if let stop = transaction.stop { throw EngineFailure(error: stop) }
      let run = if let first, !isRepeated { first } else { try startRun(of: fragment, histories, transaction, session) }
      let found = try await gather(run.query)
      let wanted = try await locks(for: found, fragment)
      var areStable = true
      for (history, seen) in zip(histories, run.seen) where areStable {
        let (tablet, rows) = (history.tablet, wanted[history.tablet] ?? [])
        func isAnyHeld() -> Bool { rows.contains { tabletLocks.table.isHeld(tablet, $0, againstOwner: owner) } }
        if fragment.lockWait != .block, isAnyHeld() {
          if fragment.lockWait == .noWait { throw EngineFailure(error: .rowNotFree, tabletID: tablet) }
          areStable = false
          continue
        }
        if isRepeated, fragment.locksGaps, isAnyHeld() {
          gaps.unlock()
          // Another search may need the rows that no longer match, while the holder waits for that search.
          let stale = former[tablet]?.subtracting(rows.map(\.key)) ?? []
          former[tablet]?.subtract(stale)
          tabletLocks.release(stale, of: tablet, by: owner)
        }
        let new = rows.count > Self.releasedRows ? [] : rows.filter { !tabletLocks.table.hasLocked(tablet, $0, owner) }
        former[tablet, default: []].formUnion(new.map(\.key))
        areStable = try await claim(
          rows, history, seen: seen, transaction, waitsForAll: isRepeated, isInOrder: true)
      }
      guard areStable else { continue }
      let leavesGaps = fragment.locksGaps && (!fragment.searchesByUniqueKey || wanted.values.allSatisfy(\.isEmpty))
      if leavesGaps, try await !gaps.lock(fragment, session, readAfter: run.endedWrites) { continue }
      for (tablet, rows) in wanted {
        transaction.view(of: tablet).holdsLocks = true
        if isRepeated { for row in rows { former[tablet]?.remove(row.key) } }
      }
      for (tablet, keys) in former where isRepeated { tabletLocks.release(keys, of: tablet, by: owner) }
      return found
    }
  }

  /// `read`, without the fragment's `heldRows`.
  func readFreeRows(_ fragment: ShardFragment, _ transaction: EngineTransaction, _ session: ShardSession)
    throws(EngineFailure) -> FragmentProgress
  {
    guard fragment.lockWait == .skipLocked else {
      if let list = fragment.keyList { return try KeyLists(fragment, transaction, self).start(list) }
      if fragment.heldRows != nil || transaction.hasDisplacedRows { transaction.displaceRows(for: fragment) }
      return try read(fragment, transaction, session)
    }
    var (fragment, wanted) = (fragment, fragment.rowLocks.map { (fragment.tablets[$0.tablet].id, $0.strength) })
    // The compute node will lock some of the rows.
    if wanted.isEmpty { wanted = fragment.tabletIDs.map { ($0, fragment.unchangedStrength) } }
    let held = wanted.reduce(into: [:]) {
      $0[$1.0] = tabletLocks.table.heldRows(of: $1.0, $1.1, againstOwner: .transaction(transaction.id))
    }
    fragment.heldRows = HeldRows(listed: fragment.heldRows?.listed ?? []) { held[$0]?($1) == true }
    return try read(fragment, transaction, session)
  }

  /// All rows of a query.
  func gather(_ query: FragmentProgress) async throws(EngineFailure) -> [EncodedRows] {
    var (batches, size): ([EncodedRows], Int) = ([], 0)
    do throws(EngineFailure) {
      try await query.finish { batch in
        batches.append(batch)
        size += batch.bytes.count
        return size <= maximumRowBytes
      }
      return batches
    } catch {
      guard size > maximumRowBytes else { throw error }
      throw EngineFailure(error: .tooManyRows(maximumBytes: maximumRowBytes))
    }
  }

  func locks(
    for rows: [EncodedRows], _ fragment: ShardFragment
  ) async throws(EngineFailure) -> [TabletID: [TabletLocks.Row]] {
    guard rows.count > 1 else { return try FoundRows(rows, fragment).locks }
    return try await workers.run { Result { () throws(EngineFailure) in try FoundRows(rows, fragment).locks } }.get()
  }
}

/// What to lock for the rows of a query.
struct FoundRows {
  private(set) var locks: [TabletID: [TabletLocks.Row]] = [:]

  init(_ batches: [EncodedRows], _ fragment: ShardFragment) throws(EngineFailure) {
    var places = [Range<Int>](repeating: 0..<0, count: fragment.resultColumns)
    let nullTag = RowCodec.encode([.null])[0]
    for batch in batches {
      let isWhole = batch.bytes.withUnsafeBytes { bytes in
        var offset = 0
        for _ in 0..<batch.count {
          for column in places.indices {
            guard let length = RowCodec.length(at: offset, in: bytes) else { return false }
            places[column] = offset..<(offset + length)
            offset += length
          }
          for lock in fragment.rowLocks {
            let key = lock.keyColumns.flatMap { Array(bytes[places[$0]]) }
            // An outer join may have found no row.
            guard key.first != nullTag else { continue }
            locks[fragment.tablets[lock.tablet].id, default: []].append(TabletLocks.Row(key, lock.strength))
          }
        }
        return true
      }
      guard isWhole else {
        throw EngineFailure(error: SQLError(.internalError, "the rows to lock cannot be read"))
      }
    }
  }
}

extension SQLError {
  static let rowNotFree = SQLError(.lockNotAvailable, "could not obtain lock on row")
}
