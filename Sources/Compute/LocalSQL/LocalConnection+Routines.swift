import Metadata
import SQLPlanner
import SQLRoutines
import SQLTypes

// The interpreter runs on the connection's thread, and computes its expressions on the connection.
extension LocalConnection: RoutineHost {
  func interpreter() throws(SQLError) -> Interpreter {
    if let knownInterpreter, isInterpreterCurrent { return knownInterpreter }
    guard let context else { throw Self.noSession }
    let planner = Planner(
      image: context.image, session: context.session, functions: .planning, parse: CatalogText.parse)
    let interpreter = knownInterpreter ?? Interpreter(host: self, planner)
    interpreter.enter(planner, session.conversion, limitBytes: context.workMemoryBytes)
    (knownInterpreter, isInterpreterCurrent) = (interpreter, true)
    return interpreter
  }

  /// SQLite's `pg_routine`.
  func call(
    _ id: ObjectID, by caller: ObjectID?, asSet: Bool, types: SQLType, collation: TextCollation?,
    _ arguments: ArraySlice<StoredValue>
  ) throws(SQLError)
    -> StoredValue
  {
    let interpreter = try interpreter()
    let checksVariables = interpreter.isIdle && context?.hasFrozenVariables == true
    let settings = interpreter.isIdle && context?.hasFrozenSettings == true ? session.settings : nil
    let result = try interpreter.call(id, by: caller, asSet: asSet, types: types, collation: collation, arguments)
    if checksVariables || settings != nil && settings != session.settings { _ = try ask(.checkFrozenValues) }
    return result
  }

  func evaluate(_ sql: String, _ values: [StoredValue]) throws(SQLError) -> StoredValue {
    try evaluate(LocalScalar(sql: sql, values: values))
  }

  func ask(_ request: RoutineRequest) throws(SQLError) -> RoutineAnswer {
    try check()
    guard let context, let functions = context.functions else { throw Self.noSession }
    let (answer, newer) = try functions.answer(request, stamp: context.stamp)
    if let newer {
      enter(newer)
      _ = try interpreter()
    }
    return answer
  }

  func withFirstReadings(_ body: (inout FirstReadings) -> Void) { context?.functions?.withFirstReadings(body) }

  func check() throws(SQLError) {
    if interruptFlag.isRaised { throw SQLError(.queryCanceled, "canceling statement due to user request") }
  }
}
