import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel

// SELECT … FOR UPDATE and similar clauses. The query runs, then the rows that it returns are locked. If another transaction
// has changed one of them meanwhile, the query runs again; under a snapshot it fails.
extension SQLiteEngine {
  /// NOWAIT and SKIP LOCKED wait this long for who has the whole tablet: usually a batch of single writes, which takes
  /// milliseconds.
  private static let tabletPatienceMilliseconds = 200
  /// A run with more rows keeps their locks, even if the last run does not return them.
  private static let releasedRows = 8192

  /// Runs a query that locks the rows it returns.
  func readLocking(
    _ fragment: ShardFragment, _ transaction: EngineTransaction, _ session: ShardSession, _ rows: RowSink
  ) async throws(EngineFailure) {
    guard fragment.hasValidRowLocks
    else { throw EngineFailure(error: SQLError(.protocolViolation, "a row lock names no tablet or column")) }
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
      let found = try await lockFoundRows(fragment, histories, transaction, session)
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
    _ fragment: ShardFragment, _ histories: [TabletHistory], _ transaction: EngineTransaction, _ session: ShardSession
  ) async throws(EngineFailure) -> [EncodedRows] {
    let owner = TabletLocks.Owner.transaction(transaction.id)
    let gaps = GapLocking(engine: self, transaction: transaction)
    /// Rows that earlier runs have locked. They are released if the last one does not return them.
    var former: [TabletID: Set<TabletLocks.RowKey>] = [:]
    var isRepeated = false
    while true {
      defer { isRepeated = true }
      if let stop = transaction.stop { throw EngineFailure(error: stop) }
      let inserts = gaps.endedInserts(fragment)
      let (found, seen) = try await gather(withHeldRows(fragment, transaction), transaction, session)
      let wanted = try await locks(for: found, fragment)
      var areStable = true
      for history in histories where areStable {
        let (tablet, rows) = (history.tablet, wanted[history.tablet] ?? [])
        if fragment.lockWait != .block,
          rows.contains(where: { tabletLocks.table.isHeld(tablet, $0, againstOwner: owner) })
        {
          if fragment.lockWait == .noWait { throw EngineFailure(error: .rowNotFree, tabletID: tablet) }
          areStable = false
          continue
        }
        let new = rows.count > Self.releasedRows ? [] : rows.filter { !tabletLocks.table.hasLocked(tablet, $0, owner) }
        former[tablet, default: []].formUnion(new.map(\.key))
        areStable = try await claim(
          rows, history, seen: seen[tablet] ?? .zero, transaction, waitsForAll: isRepeated, isInOrder: true)
      }
      guard areStable else { continue }
      if fragment.locksGaps, try await !gaps.lock(fragment, session, readAfter: inserts) { continue }
      for (tablet, rows) in wanted {
        transaction.view(of: tablet).holdsLocks = true
        if isRepeated { for row in rows { former[tablet]?.remove(row.key) } }
      }
      for (tablet, keys) in former where isRepeated { tabletLocks.release(keys, of: tablet, by: owner) }
      return found
    }
  }

  /// Tells SKIP LOCKED which rows to leave out.
  func withHeldRows(_ fragment: ShardFragment, _ transaction: EngineTransaction) -> ShardFragment {
    guard fragment.lockWait == .skipLocked else { return fragment }
    var (fragment, wanted) = (fragment, fragment.rowLocks.map { (fragment.tablets[$0.tablet].id, $0.strength) })
    // The compute node will lock some of the rows.
    if wanted.isEmpty { wanted = fragment.tabletIDs.map { ($0, fragment.unchangedStrength) } }
    let held = wanted.reduce(into: [:]) {
      $0[$1.0] = tabletLocks.table.heldRows(of: $1.0, $1.1, againstOwner: .transaction(transaction.id))
    }
    fragment.heldRows = HeldRows(listed: fragment.heldRows?.listed ?? []) { held[$0]?($1) == true }
    return fragment
  }

  /// All rows of a query, and the commits that each tablet had by then.
  func gather(
    _ fragment: ShardFragment, _ transaction: EngineTransaction, _ session: ShardSession
  ) async throws(EngineFailure) -> (rows: [EncodedRows], seen: [TabletID: Moment]) {
    var (batches, size): ([EncodedRows], Int) = ([], 0)
    do throws(EngineFailure) {
      let seen = try await read(fragment, transaction, session) { batch in
        batches.append(batch)
        size += batch.bytes.count
        return size <= maximumRowBytes
      }
      return (batches, seen)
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
