import SQLTree
import SQLTypes

/// Runs of one write that a routine has passed already, and that will travel together.
///
/// That is allowed only where nobody can tell. The routine never asks how many rows a statement has written, and none of its
/// handlers could see what it has done after a run that fails. The runs are sent before anything else that has an effect or could see
/// them, and before the routine ends; a query may share their request. A trigger that fires for several rows in a row counts as one routine.
struct HeldWrites {
  fileprivate static let maximumRuns = 500
  fileprivate static let maximumBytes = 1 << 20
  /// A failed try to share a request costs up to two round trips.
  fileprivate static let aloneAfterFailure = 100

  fileprivate let number: Int
  fileprivate let step: Program.Step?
  fileprivate let statement: NestedStatement
  /// Whether each run is the body of a block that ignores `unique_violation`.
  fileprivate let skipsDuplicates: Bool
  fileprivate var runs: [[StoredValue]] = []
  fileprivate var bytes = 0
}

extension Call {
  /// Runs a write whose rows nobody wants, now or later. nil: later.
  func write(_ statement: NestedStatement, number: Int) throws(SQLError) -> RoutineAnswer? {
    guard guardedBlocks.isEmpty, mayHold[number] == true else {
      let answer = try run(statement)
      if answer.runsTogether, routine.ignoresRowCounts, mayHold[number] == nil { mayHold[number] = true }
      return answer
    }
    try hold(statement, number: number, skipsDuplicates: false)
    return nil
  }

  /// Runs `BEGIN INSERT …; EXCEPTION WHEN unique_violation THEN NULL; END` without a savepoint, now or later. False if the block
  /// is another one, or the INSERT cannot be batched.
  func insertSkippingDuplicate(_ body: [Program.Step], _ handlers: [(states: [String], body: [Program.Step])])
    throws(SQLError) -> Bool
  {
    guard guardedBlocks.isEmpty, routine.ignoresRowCounts, body.count == 1, handlers.count == 1,
      handlers[0].body.isEmpty, handlers[0].states == [SQLState.uniqueViolation.rawValue],
      case .run(.query(let sql), nil, _) = body[0].action, case .insert(let insert) = sql.tree,
      insert.onConflict == nil, insert.returning.isEmpty, mayHold[sql.number] != false
    else { return false }
    step = body[0]
    let statement = try statement(sql)
    if mayHold[sql.number] == true {
      try hold(statement, number: sql.number, skipsDuplicates: true)
    } else {
      mayHold[sql.number] = try run(statement.skippingDuplicates, together: [statement.values]).runsTogether
    }
    return mayHold[sql.number] != false
  }

  private func hold(_ statement: NestedStatement, number: Int, skipsDuplicates: Bool) throws(SQLError) {
    if held?.number != number || held?.statement.variables != statement.variables {
      try sendHeldWrites()
      held = HeldWrites(number: number, step: step, statement: statement, skipsDuplicates: skipsDuplicates)
    }
    held!.runs.append(statement.values)
    held!.bytes += statement.values.reduce(0) { $0 + $1.memoryBytes }
    if held!.runs.count == HeldWrites.maximumRuns || held!.bytes >= HeldWrites.maximumBytes { try sendHeldWrites() }
  }

  /// Every request of a call goes through here.
  @discardableResult
  func ask(_ request: RoutineRequest) throws(SQLError) -> RoutineAnswer {
    try prepareForEffects()
    return try host.ask(request)
  }

  /// An error names the write's line.
  func sendHeldWrites() throws(SQLError) {
    guard let writes = held.take() else { return }
    let present = (exchange(&step, with: writes.step), exchange(&isInContext, with: false))
    let batch = writes.skipsDuplicates ? writes.statement.skippingDuplicates : writes.statement
    let isSingle = writes.runs.count == 1 && !writes.skipsDuplicates
    let areDone = isSingle ? false : try run(batch, together: writes.runs).runsTogether
    if !areDone {
      var statement = writes.statement
      for values in writes.runs {
        statement.values = values
        if writes.skipsDuplicates {
          try runIgnoringDuplicate(statement)
          mayHold[writes.number] = nil
        } else if try !run(statement).runsTogether {
          mayHold[writes.number] = nil
        }
      }
    }
    (step, isInContext) = present
  }

  /// Runs the held writes and a query in one request. nil: neither has run.
  func runWithHeldWrites(_ query: NestedStatement) throws(SQLError) -> RoutineAnswer? {
    guard let writes = held, !writes.skipsDuplicates, guardedBlocks.isEmpty, case .select = query.tree,
      case .own = query.sight, [.statement, .firstRows(1), .firstRows(2), .expression].contains(query.purpose)
    else { return nil }
    if let count = sentAlone[writes.number], count > 0 {
      sentAlone[writes.number] = count - 1
      return nil
    }
    held = nil
    let answer = try host.ask(.runTogether(writes.statement, writes.runs, query: query))
    guard !answer.runsTogether else { return answer }
    (held, sentAlone[writes.number]) = (writes, HeldWrites.aloneAfterFailure)
    return nil
  }

  private func runIgnoringDuplicate(_ statement: NestedStatement) throws(SQLError) {
    let savepoint = try ask(.setSavepoint).count
    var isInserted = true
    do { _ = try run(statement) } catch {
      guard error.sqlState == .uniqueViolation else { throw error }
      isInserted = false
    }
    try ask(.endSavepoint(savepoint, keeps: isInserted))
  }

  /// Goes on with the writes that the trigger's firing for the last row has left. Those of another trigger are sent.
  func takeHeldWrites(of earlier: Call?) throws(SQLError) {
    guard let earlier else { return }
    guard earlier.routine === routine, earlier.mysql.table == mysql.table else { return try earlier.sendLeftWrites() }
    (held, mayHold, sentAlone) = (earlier.held.take(), earlier.mayHold, earlier.sentAlone)
  }

  /// After the call has ended.
  func sendLeftWrites() throws(SQLError) {
    do { try sendHeldWrites() } catch { throw inContext(error) }
  }

  /// The error of a held write, which would have come first; otherwise the given one.
  func firstError(_ later: SQLError) -> SQLError {
    do { try sendHeldWrites() } catch { return error }
    return later
  }
}

extension NestedStatement {
  /// An INSERT with ON CONFLICT DO NOTHING.
  fileprivate var skippingDuplicates: NestedStatement {
    guard case .insert(var insert) = tree else { return self }
    var statement = self
    insert.onConflict = OnConflict(target: .none, action: .nothing)
    (statement.tree, statement.purpose) = (.insert(insert), .skippingDuplicates)
    statement.text += "\nON CONFLICT DO NOTHING"
    return statement
  }
}
