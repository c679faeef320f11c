import Metadata
import MySQLParser
import MySQLValues
import SQLPlanner
import SQLTree

// Stored aggregates, and functions with OUT parameters. The planner's `StoredFunctions` describes their arguments.

/// The rows that a stored aggregate fetches.
struct Group {
  enum State { case atFirstRow, fetching, exhausted }

  /// The current row comes first.
  var rows: ArraySlice<[Value]>
  var state = State.atFirstRow
}

extension Interpreter {
  /// nil if the routine is called in the usual way.
  ///
  /// - Parameter types: of the result and the arguments.
  func callExtended(_ routine: Routine, _ types: [SQLType], _ arguments: ArraySlice<StoredValue>) throws(SQLError)
    -> StoredValue?
  {
    guard let head = routine.definition,
      head.isAggregate || head.assignsArguments
        || head.parameters.contains(where: { $0.anchor != nil && $0.mode != "in" })
    else { return nil }
    let extra = arguments.dropFirst(head.parameters.count)
    guard let first = extra.first else {
      throw SQLError(
        .featureNotSupported, "\(head.kind.rawValue) \(routine.function.name) can only be called in MySQL's dialect")
    }
    if head.isAggregate { return try aggregate(routine, types, rows: first.textValue ?? "") }
    let values = zip(head.parameters, zip(arguments, types.dropFirst())).map {
      $0.mode == "out" ? .null : Value($1.0, $1.1)
    }
    let call = Call(routine, values, result: types[0], self)
    let result = try call.run()
    for (slot, receiver) in zip(head.parameters.indices.filter { head.parameters[$0].mode != "in" }, extra) {
      try pass(call.variables[slot], call.fit(slot)?.type, to: receiver)
    }
    return result.stored
  }

  private func pass(_ value: Value, _ declared: MySQLType?, to receiver: StoredValue) throws(SQLError) {
    let output = FunctionOutput(place: Int(receiver.integerValue ?? 0), value: value, declared: declared)
    if let name = receiver.textValue {
      try host.ask(.setVariable(name, MySQLValue(value.stored, value.type).forVariable(declaredAs: declared)))
    } else if let caller = calls.last {
      try caller.receive(output)
    } else {
      try host.ask(.passOutput(output))
    }
  }

  /// As in MariaDB, no rows give NULL, and a function that returns early starts again with the next row.
  private func aggregate(_ routine: Routine, _ types: [SQLType], rows text: String) throws(SQLError) -> StoredValue {
    var rows = try GroupRows.rows(text, types: types.dropFirst()).map {
      zip($0, types.dropFirst()).map { Value($0, $1) }
    }[...]
    var result = StoredValue.null
    while let first = rows.first {
      let call = Call(routine, first, result: types[0], self)
      call.mysql.group = Group(rows: rows)
      result = try call.run().stored
      rows = call.mysql.group?.rows.dropFirst() ?? []
    }
    return result
  }
}

extension Call {
  func receive(_ output: FunctionOutput) throws(SQLError) {
    let (slot, field) = scope([], variables).places[output.place]
    let isNewRow = slot == 0 && routine.definition?.trigger?.isBefore == true
    guard isNewRow || routine.program.variables[slot].declaration != nil else {
      throw SQLError(mysql: 1414, "An OUT or INOUT argument is not a variable, or NEW in a BEFORE trigger")
    }
    try store(
      output.value, from: output.declared, in: .init(slot, field: field.map { variables[slot].attributes[$0].name }))
  }

  func fetchGroupRow() throws(SQLError) -> Jump? {
    guard var group = mysql.group, group.state != .exhausted else { return .return }
    defer { mysql.group = group }
    // The parameters have the first row from the start.
    guard exchange(&group.state, with: .fetching) == .fetching else { return nil }
    if group.rows.count > 1 { group.rows.removeFirst() } else { group.state = .exhausted }
    do {
      for (slot, value) in (group.rows.first ?? []).enumerated() { try store(value, in: .init(slot)) }
    } catch {
      // The function's own handlers do not see an error in its arguments.
      mysql.isFailing = true
      throw error
    }
    guard group.state == .fetching else { throw Self.noData }
    return nil
  }
}
