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
  private(set) var changes: [UInt8] = []
  /// What it must lock: the rows that it has written, including those that an update left unchanged, and unique values.
  private(set) var locks: [TabletLocks.Row] = []
  /// The keys and unique values of rows that ON CONFLICT has kept out, and of other rows of that statement.
  private(set) var obstacles: [TabletLocks.Row] = []
  /// The hidden keys of new rows, in a table without a primary key.
  private(set) var newHiddenKeys: ClosedRange<Int64>?
  /// The locks that do not follow from the bytes of the changes.
  private var otherLocks: [TabletLocks.Row] = []
  private var locking: RowLocking?

  private init(_ outcome: EngineOutcome) { (affected, rows) = (outcome.affected, outcome.rows) }

  /// Blocks.
  static func run(
    _ fragment: ShardFragment, on connection: TabletConnection, _ session: ShardSession, locksRows: Bool,
    maximumRowBytes: Int
  ) -> Result<ForkWrite, Failure> {
    connection.recorder?.notesUnchangedRows = locksRows
    if locksRows, fragment.isInsert, fragment.sql.contains("ON CONFLICT") { connection.recorder?.noteProposedRows() }
    do throws(EngineFailure) {
      return .success(
        try connection.inTransaction { () throws(EngineFailure) in
          let statement = EngineStatement(fragment: fragment, session: session)
          var written = ForkWrite(try statement.run(on: connection, maximumRowBytes: maximumRowBytes))
          written.changes = connection.recorder?.takeChangeset() ?? []
          if locksRows { try written.findLocks(fragment, on: connection) }
          return written
        })
    } catch {
      let names = (try? connection.rowLocking().names(of: error.failingRow, on: connection.database())) ?? []
      return .failure(Failure(cause: error, rows: names.map { TabletLocks.Row($0, .keyShare) }))
    }
  }

  private mutating func findLocks(_ fragment: ShardFragment, on connection: TabletConnection) throws(EngineFailure) {
    let locking = try connection.rowLocking()
    self.locking = locking
    otherLocks = try locking.computedValues(of: changes, on: connection)
    if let proposed = connection.recorder?.proposedRows, affected < max(1, fragment.parameterRows) {
      obstacles = try connection.locks(of: proposed).rows
      for place in obstacles.indices { obstacles[place].strength = .keyShare }
    }
    do throws(ChangeReader.Failure) {
      for var row in try locking.rows(of: connection.recorder?.takeUnchangedRows() ?? []) {
        row.strength = fragment.unchangedStrength
        otherLocks.append(row)
      }
      locks = try locking.rows(of: changes) + otherLocks
      newHiddenKeys = try locking.newHiddenKeys(in: changes)
    } catch {
      throw .damagedChanges(error, connection.tablet)
    }
  }

  /// With a number added to the new hidden keys.
  func renumbered(by distance: Int64, _ tablet: TabletID) throws(EngineFailure) -> ForkWrite {
    guard let newHiddenKeys, let locking else { return self }
    var written = self
    do throws(ChangeReader.Failure) {
      written.changes = try RowLocking.renumbered(changes, newHiddenKeys, by: distance)
      written.locks = try locking.rows(of: written.changes) + otherLocks
    } catch {
      throw .damagedChanges(error, tablet)
    }
    return written
  }
}

extension ShardFragment {
  var isInsert: Bool { sql.utf8.starts(with: "INSERT".utf8) }
}

extension EngineStatement {
  /// Runs it in the connection's open transaction. Throws 54000 if it returns too many rows.
  func run(on connection: TabletConnection, maximumRowBytes: Int) throws(EngineFailure) -> EngineOutcome {
    guard connection.isInTransaction else {
      throw EngineFailure(error: SQLError(.internalError, "the tablet lost its transaction"))
    }
    connection.setSession(session)
    let cursor = FragmentCursor(fragment, on: connection)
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
    return EngineOutcome(affected: cursor.affected, rows: batches)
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
