import Glibc
import Metadata
import SQLTypes
import StorageEngine
import StorageModel

/// What a statement has done in a fork.
struct ForkWrite: Sendable {
  /// The fork is as it was.
  struct Failure: Error {
    let cause: EngineFailure
    /// The row that violates a constraint and its unique values, if it is known.
    let rows: [TabletLocks.Row]
  }

  let affected: UInt64
  let rows: [EncodedRows]
  /// Empty if it changed nothing.
  private(set) var changes = LargeBytes()
  private(set) var columnCount = 0
  /// It locks rows that its changes lack.
  private(set) var locksUnchangedRows = false
  private(set) var footprint = WriteFootprint()
  /// What it must lock: the rows that it has written, including those that an update left unchanged, and unique values.
  private(set) var locks: [TabletLocks.Row] = []
  /// The same for a large statement, whose locks are found a piece at a time. A strength replaces that of the piece's rows.
  private(set) var pieces: [(changes: LargeBytes, strength: RowLockStrength?)] = []
  /// The keys and unique values of rows that ON CONFLICT has kept out, and of other rows of that statement.
  private(set) var obstacles: [TabletLocks.Row] = []
  /// The hidden keys of new rows, in a table without a primary key.
  private(set) var newHiddenKeys: ClosedRange<Int64>?
  /// The locks that do not follow from the bytes of the changes.
  private var otherLocks: [TabletLocks.Row] = []
  private var locking: RowLocking?

  var hasLocks: Bool { !locks.isEmpty || !pieces.isEmpty }

  private init(_ outcome: (UInt64, [EncodedRows])) { (affected, rows) = outcome }

  /// What a `BulkLoad` has applied.
  init(inserts: LargeBytes, of fragment: ShardFragment, on connection: TabletConnection, locksRows: Bool)
    throws(EngineFailure)
  {
    (affected, rows) = (UInt64(fragment.parameterRows), [])
    (changes, footprint.inserts, columnCount) = (inserts, true, try connection.tableColumns().names.count)
    if locksRows { try findLocks(fragment, on: connection) }
  }

  /// Blocks.
  ///
  /// - Parameter commits: false: see `OpenFork`.
  static func run(
    _ fragment: ShardFragment, on connection: TabletConnection, _ session: ShardSession, locksRows: Bool,
    maximumRowBytes: Int, commits: Bool = true
  ) -> Result<ForkWrite, Failure> {
    connection.recorder?.notesUnchangedRows = locksRows
    if locksRows, fragment.kind == .upsert || fragment.kind == .insertOrSkip {
      connection.recorder?.noteProposedRows()
    }
    do throws(EngineFailure) {
      return .success(
        try connection.inTransaction(commits: commits) { () throws(EngineFailure) in
          func write() throws(EngineFailure) -> ForkWrite {
            ForkWrite(try connection.write(fragment, session, maximumRowBytes: maximumRowBytes))
          }
          let overlay = connection.overlays?.writer
          var written =
            if let overlay { try overlay.run(fragment, session, on: connection, write: write) } else { try write() }
          written.changes = connection.recorder?.takeChangeset() ?? []
          if let overlay { try connection.overlaying { () throws(SQLError) in try overlay.keep(written.changes) } }
          written.footprint = connection.recorder?.footprint ?? WriteFootprint()
          written.columnCount = connection.recorder?.columnCount ?? 0
          if locksRows { try written.findLocks(fragment, on: connection) }
          return written
        })
    } catch {
      let names = (try? connection.rowLocking().names(of: error.failingRow, on: connection.database())) ?? []
      return .failure(Failure(cause: error, rows: names.map { TabletLocks.Row($0, .keyShare) }))
    }
  }

  /// For rows that an update moves here. Any of their columns may have changed.
  mutating func countInsertsAsUpdates() { if footprint.inserts { footprint.updatedColumns = ColumnMask(bits: .max) } }

  private mutating func findLocks(_ fragment: ShardFragment, on connection: TabletConnection) throws(EngineFailure) {
    let locking = try connection.rowLocking()
    self.locking = locking
    if let proposed = connection.recorder?.proposedRows, affected < max(1, fragment.parameterRows) {
      obstacles = try connection.locks(of: LargeBytes(proposed)).rows
      for place in obstacles.indices { obstacles[place].strength = .keyShare }
      // DO UPDATE also locks the rows that its WHERE leaves alone, and INSERT IGNORE the existing rows.
      if fragment.kind == .upsert ? fragment.counting == nil : fragment.unchangedStrength == .keyShare {
        otherLocks = try locking.rows(inTheWayOf: proposed, fragment.unchangedStrength, on: connection)
        if locking.hasHiddenKey, footprint.inserts {
          // Its own new rows do not have their final keys yet.
          let own = Set(try connection.locks(of: changes).rows.map(\.name))
          otherLocks.removeAll { own.contains($0.name) }
        }
        locks = otherLocks
      }
    }
    let unchanged = connection.recorder?.takeUnchangedRows() ?? []
    locksUnchangedRows = !unchanged.isEmpty || !otherLocks.isEmpty
    guard changes.count + unchanged.count <= ChangeFormat.pieceBytes else {
      return try cut(unchanged, fragment.unchangedStrength, locking, connection.tablet)
    }
    let (changed, unchangedRows) = (try changes.loaded(), try unchanged.loaded())
    otherLocks += try locking.computedValues(of: changed, on: connection)
    do throws(ChangeReader.Failure) {
      for var row in try locking.rows(of: unchangedRows, reusing: connection.places) {
        row.strength = fragment.unchangedStrength
        otherLocks.append(row)
      }
      locks = try locking.rows(of: changed, reusing: connection.places)
      if !otherLocks.isEmpty { locks += otherLocks }
      newHiddenKeys = try locking.newHiddenKeys(in: changed)
    } catch {
      throw .damagedChanges(error, connection.tablet)
    }
  }

  private mutating func cut(
    _ unchanged: LargeBytes, _ strength: RowLockStrength, _ locking: RowLocking, _ tablet: TabletID
  ) throws(EngineFailure) {
    if !changes.isEmpty { pieces = try changes.pieces().map { ($0, nil) } }
    for (piece, _) in pieces where locking.hasHiddenKey && footprint.inserts {
      let bytes = try piece.loaded()
      do throws(ChangeReader.Failure) {
        guard let keys = try locking.newHiddenKeys(in: bytes) else { continue }
        let known = newHiddenKeys ?? keys
        newHiddenKeys = min(known.lowerBound, keys.lowerBound)...max(known.upperBound, keys.upperBound)
      } catch {
        throw .damagedChanges(error, tablet)
      }
    }
    if !unchanged.isEmpty { pieces += try unchanged.pieces().map { ($0, strength) } }
  }

  /// With a number added to the new hidden keys. Blocks, unless the changes are small.
  func renumbered(by distance: Int64, _ tablet: TabletID, _ spill: SpillStore) throws(EngineFailure) -> ForkWrite {
    guard let newHiddenKeys, let locking else { return self }
    var written = self
    written.changes = []
    for (place, piece) in (pieces.isEmpty ? [(changes, nil)] : pieces).enumerated() where piece.strength == nil {
      var bytes = try piece.changes.loaded()
      do throws(ChangeReader.Failure) {
        bytes = try RowLocking.renumbered(bytes, newHiddenKeys, by: distance)
        if pieces.isEmpty { written.locks = try locking.rows(of: bytes) + otherLocks }
      } catch {
        throw .damagedChanges(error, tablet)
      }
      var numbered = LargeBytes(bytes)
      if changes.inMemory == nil {
        do throws(SQLError) { numbered = try numbered.spilled(to: spill) } catch { throw EngineFailure(error: error) }
      }
      if !pieces.isEmpty { written.pieces[place].changes = numbered }
      written.changes.append(place == 0 ? numbered : numbered[ChangeFormat.headerBytes..<numbered.count])
    }
    return written
  }
}

extension TabletConnection {
  /// Runs a write in the open transaction. Throws 54000 if it returns too many rows.
  fileprivate func write(_ fragment: ShardFragment, _ session: ShardSession, maximumRowBytes: Int) throws(EngineFailure)
    -> (affected: UInt64, rows: [EncodedRows])
  {
    guard isInTransaction else {
      throw EngineFailure(error: SQLError(.internalError, "the tablet lost its transaction"))
    }
    setSession(session)
    recorder?.logsWholeRows = session.logsWholeRows || overlays != nil
    guard fragment.indexedColumns.allSatisfy({ $0 < recorder?.columnCount ?? 0 }) else {
      throw EngineFailure(error: SQLError(.protocolViolation, "the tablet lacks an indexed column"))
    }
    recorder?.indexedColumns = fragment.indexedColumns
    recorder?.reportsChanges = fragment.reportsChanges
    // InnoDB does not write such rows either. Older compute nodes mark the locks of foreign keys only by their strength.
    recorder?.logsUnchangedRows =
      !fragment.kind.changesNothing && fragment.counting == nil && fragment.unchangedStrength == .noKeyUpdate
    let cursor = FragmentCursor(fragment, on: self)
    var batches: [EncodedRows] = []
    var size = 0
    while !cursor.isDone {
      let rows = try cursor.next(limitBytes: SQLiteEngine.batchBytes)
      if rows.count > 0 { batches.append(rows) }
      size += rows.bytes.count
      if size > maximumRowBytes {
        cursor.abandon()
        throw EngineFailure(error: .tooManyRows(maximumBytes: maximumRowBytes))
      }
    }
    return (cursor.affected, batches)
  }
}

extension SQLError {
  /// 54000. The rows are kept in memory until they are locked.
  static func tooManyRows(maximumBytes: Int) -> SQLError {
    SQLError(
      .programLimitExceeded,
      "a statement that writes or locks rows returns more than \(maximumBytes >> 20) MiB on one shard",
      hint: "Return fewer rows or columns.")
  }
}
