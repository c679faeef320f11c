import SQLTree
import SQLTypes

/// Runs of one write that a routine has passed already, and that will travel together.
///
/// That is allowed only where nobody can tell. The routine never asks how many rows a statement has written, and none of its
/// handlers could see what it has done after a run that fails. The runs are sent before anything else that has an effect or could see
/// them, and before the routine ends. A trigger that fires for several rows in a row counts as one routine.
struct HeldWrites {
  fileprivate static let maximumRuns = 500
  fileprivate static let maximumBytes = 1 << 20

  fileprivate let number: Int
  fileprivate let step: Program.Step?
  fileprivate let statement: NestedStatement
  fileprivate var runs: [[StoredValue]] = []
  fileprivate var bytes = 0
}

extension Call {
  /// Runs a write whose rows nobody wants, now or later. nil: later.
  func write(_ statement: NestedStatement, number: Int) throws(SQLError) -> RoutineAnswer? {
    guard guardedBlocks == 0, repeatableWrites.contains(number) else {
      let answer = try run(statement)
      if answer.runsTogether, routine.ignoresRowCounts { repeatableWrites.insert(number) }
      return answer
    }
    if held?.number != number || held?.statement.variables != statement.variables {
      try sendHeldWrites()
      held = HeldWrites(number: number, step: step, statement: statement)
    }
    held!.runs.append(statement.values)
    held!.bytes += statement.values.reduce(0) { $0 + $1.memoryBytes }
    if held!.runs.count == HeldWrites.maximumRuns || held!.bytes >= HeldWrites.maximumBytes { try sendHeldWrites() }
    return nil
  }

  /// Every request of a call goes through here.
  @discardableResult
  func ask(_ request: RoutineRequest) throws(SQLError) -> RoutineAnswer {
    try sendHeldWrites()
    return try host.ask(request)
  }

  /// An error names the write's line.
  func sendHeldWrites() throws(SQLError) {
    guard let writes = held.take() else { return }
    let present = (exchange(&step, with: writes.step), exchange(&isInContext, with: false))
    let areDone = writes.runs.count == 1 ? false : try run(writes.statement, together: writes.runs).runsTogether
    if !areDone {
      var statement = writes.statement
      for values in writes.runs {
        statement.values = values
        if try !run(statement).runsTogether { repeatableWrites.remove(writes.number) }
      }
    }
    (step, isInContext) = present
  }

  /// Goes on with the writes that the trigger's firing for the last row has left. Those of another trigger are sent.
  func takeHeldWrites(of earlier: Call?) throws(SQLError) {
    guard let earlier else { return }
    guard earlier.routine === routine, earlier.mysql.table == mysql.table else { return try earlier.sendLeftWrites() }
    (held, repeatableWrites) = (earlier.held.take(), earlier.repeatableWrites)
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
