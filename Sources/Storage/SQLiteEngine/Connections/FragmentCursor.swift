import SQLTypes
import SQLite
import StorageEngine
import StorageModel

/// Runs a fragment on a connection, once per parameter row, and returns its rows in batches. A write that fails or is
/// abandoned is undone alone; the transaction goes on.
///
/// Unchecked: confined like its connection.
final class FragmentCursor: @unchecked Sendable {
  /// What it needs of a `ShardFragment`, which is costly to copy.
  private struct Fragment {
    let sql: String
    let parameters: [UInt8]
    let parameterColumns: Int
    let parameterRows: Int
    let resultColumns: Int
    let isWrite: Bool
    /// An insert scans nothing.
    let inserts: Bool
    let counting: RowCounting?
    let lockWait: LockWait
    let heldRows: HeldRows?
  }

  private let connection: TabletConnection
  private let fragment: Fragment
  /// The fragment's SQL as it is, and with the access paths for the present row of parameters.
  private var given: SQLiteStatement?
  private var statement: SQLiteStatement?
  /// Offset of the next run's parameters.
  private var offset = 0
  private var runsLeft: Int
  private var hasSavepoint = false
  private let mark: Int
  /// From the first row until the cursor is done.
  private var budget: MemoryBudget?
  /// For EXPLAIN ANALYZE, as long as `budget`.
  private var meter: FragmentMeter?
  /// Brief work counts its scans at its end, because a worker repeats it if it fails.
  private var uncounted: [ScanCounters.Counter] = []
  /// Rows inserted, updated or deleted.
  private(set) var affected: UInt64 = 0
  private(set) var isDone = false

  init(_ fragment: borrowing ShardFragment, on connection: TabletConnection) {
    self.fragment = Fragment(
      sql: fragment.sql, parameters: fragment.parameters, parameterColumns: fragment.parameterColumns,
      parameterRows: fragment.parameterRows, resultColumns: fragment.resultColumns, isWrite: fragment.isWrite,
      inserts: fragment.kind.inserts, counting: fragment.counting, lockWait: fragment.lockWait,
      heldRows: fragment.heldRows)
    self.connection = connection
    runsLeft = max(1, fragment.parameterRows)
    mark = connection.recorder?.mark ?? 0
  }

  private var presentRow: Int { max(1, fragment.parameterRows) - runsLeft }

  /// The next rows, up to about `limitBytes`. Sets `isDone` after the last row. A failure ends the cursor and undoes
  /// its writes.
  func next(limitBytes: Int) throws(EngineFailure) -> EncodedRows {
    if budget == nil { budget = MemoryBudget(workMemoryBytes: connection.workMemoryBytes) }
    MemoryBudget.current = budget
    meter?.resume()
    defer {
      MemoryBudget.current = nil
      if isDone { (budget, meter) = (nil, nil) } else { meter?.pause() }
    }
    do throws(EngineFailure) {
      var rows = EncodedRows(count: 0, bytes: [])
      while true {
        let statement = try bound()
        if try step(statement) {
          guard fragment.resultColumns > 0 else { continue }
          let start = rows.bytes.count
          statement.appendRow(to: &rows.bytes)
          rows.count += 1
          guard rows.bytes.count >= limitBytes else { continue }
          guard rows.bytes.count - start > MemoryBudget.maximumRowBytes else { return rows }
          throw EngineFailure(error: .rowTooLarge(bytes: rows.bytes.count - start))
        }
        try checkSpace()
        if fragment.isWrite {
          affected +=
            fragment.counting.flatMap { connection.recorder?.affectedRows($0) } ?? UInt64(max(0, connection.changes))
        }
        statement.release()
        self.statement = nil
        runsLeft -= 1
        guard runsLeft == 0 else { continue }
        if hasSavepoint { try connection.run("RELEASE fragment") }
        (isDone, given) = (true, nil)
        for counter in uncounted { counter.increment() }
        meter?.end()
        return rows
      }
    } catch {
      var failure = error
      failure.parameterRow = presentRow
      MemoryBudget.current = nil
      abandon()
      throw failure
    }
  }

  /// Ends the cursor and undoes its writes, unless it is done.
  func abandon() {
    guard !isDone else { return }
    isDone = true
    statement?.release()
    (given, statement, budget, meter) = (nil, nil, nil, nil)
    guard fragment.isWrite else { return }
    // SQLite undoes a failed statement. It does not undo one that was abandoned between rows, nor earlier runs with
    // other parameter rows.
    if hasSavepoint, connection.isInTransaction {
      try? connection.run("ROLLBACK TO fragment")
      try? connection.run("RELEASE fragment")
    }
    connection.recorder?.truncate(to: mark)
  }

  /// SQLite checks for interrupts only now and then. So a short statement may end normally although the recorder has
  /// failed and its changes are incomplete.
  private func checkSpace() throws(EngineFailure) {
    guard let failure = connection.recorderFailure else { return }
    try? connection.run("ROLLBACK")
    throw failure
  }

  /// The statement for the present row of parameters.
  private func bound() throws(EngineFailure) -> SQLiteStatement {
    if let statement { return statement }
    var chosen = try prepared()
    let (notes, watch) = (chosen.notes, fragment.inserts ? .hidden : connection.scanWatch)
    switch watch {
    case .hidden where notes.chooser == nil: break
    case .counted where notes.chooser == nil && notes.scanCounters != nil: count(notes.scanCounters ?? [])
    default: chosen = try choosingPaths(of: chosen, watch)
    }
    statement = chosen
    offset = try bind(chosen)
    connection.recorder?.startCounting()
    return chosen
  }

  /// Also finds the counters of the chosen statement, and starts to measure it.
  @inline(never) private func choosingPaths(of given: SQLiteStatement, _ watch: ScanWatch) throws(EngineFailure)
    -> SQLiteStatement
  {
    if case .measured(let collector) = watch, meter == nil { try startMeter(collector) }
    func bindRow(_ query: SQLiteStatement) throws(EngineFailure) { _ = try bind(query) }
    let chosen = try connection.choosingPaths(of: given, bindRow)
    guard watch != .hidden else { return chosen }
    meter?.pause()
    count(connection.counters(of: chosen, isWrite: fragment.isWrite, bindRow))
    return meter?.start(chosen, bindRow) ?? chosen
  }

  private func count(_ counters: [ScanCounters.Counter]) {
    if connection.isBrief { return uncounted = uncounted.isEmpty ? counters : uncounted + counters }
    for counter in counters { counter.increment() }
  }

  private func startMeter(_ collector: any WorkCollector) throws(EngineFailure) {
    guard !connection.isBrief else {
      throw EngineFailure(error: SQLError(.programLimitExceeded, "a measured fragment needs a worker"))
    }
    meter = FragmentMeter(FragmentWork(sql: fragment.sql, isWrite: fragment.isWrite), collector, on: connection)
  }

  private func prepared() throws(EngineFailure) -> SQLiteStatement {
    if let given { return given }
    if fragment.lockWait == .skipLocked { connection.setHeldRows(fragment.heldRows) }
    let prepared = try connection.prepareFragment(fragment.sql)
    given = prepared
    guard prepared.columnCount == fragment.resultColumns || fragment.resultColumns == 0 else {
      throw EngineFailure(
        error: SQLError(
          .protocolViolation,
          "the fragment returns \(prepared.columnCount) columns, not \(fragment.resultColumns)"))
    }
    guard prepared.parameterCount <= fragment.parameterColumns else {
      throw EngineFailure(
        error: SQLError(
          .protocolViolation,
          "the fragment has \(prepared.parameterCount) parameters, not \(fragment.parameterColumns)"))
    }
    guard fragment.isWrite ? connection.recorder != nil : prepared.isReadOnly else {
      throw EngineFailure(
        error: SQLError(.protocolViolation, "the fragment writes, but is announced as one that reads"))
    }
    if fragment.isWrite, fragment.parameterRows > 1 || fragment.resultColumns > 0 {
      try connection.run("SAVEPOINT fragment")
      hasSavepoint = true
    }
    return prepared
  }

  /// Returns the offset of the next row of parameters.
  private func bind(_ statement: SQLiteStatement) throws(EngineFailure) -> Int {
    guard fragment.parameterColumns > 0 else { return offset }
    var offset = offset
    let used = statement.parameterCount
    let isWhole = fragment.parameters.withUnsafeBytes { bytes in
      for column in 0..<fragment.parameterColumns {
        if column < used {
          guard let length = statement.bind(bytes, at: offset, to: column + 1) else {
            return false
          }
          offset += length
        } else {
          guard let length = RowCodec.length(at: offset, in: bytes) else { return false }
          offset += length
        }
      }
      return true
    }
    guard isWhole else {
      throw EngineFailure(error: SQLError(.protocolViolation, "the fragment's parameters are damaged"))
    }
    return offset
  }

  /// Goes to the next row; false after the last. If a constraint is violated, the error names the row.
  private func step(_ statement: SQLiteStatement) throws(EngineFailure) -> Bool {
    do throws(EngineFailure) {
      return try connection.checked { () throws(SQLiteError) in try statement.step() }
    } catch {
      // A write that fails on the loop runs again on a worker.
      guard fragment.isWrite, error.constraint != nil, connection.isInTransaction, !connection.isBrief
      else { throw error }
      var failure = error
      failure.failingRow = RowDiagnosis.failingRow(of: statement, on: connection)
      throw failure
    }
  }
}
