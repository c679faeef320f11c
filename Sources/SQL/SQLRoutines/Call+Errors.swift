import SQLTree
import SQLTypes

// RAISE, EXCEPTION and GET DIAGNOSTICS.
extension Call {
  func run(_ body: [Program.Step], _ handlers: [(states: [String], body: [Program.Step])], state slot: Int)
    throws(SQLError) -> Jump?
  {
    if try insertSkippingDuplicate(body, handlers) { return nil }
    // The handlers must not catch the errors of earlier writes.
    try sendHeldWrites()
    var savepoint: Int?
    do {
      guardedBlocks.append(nil)
      defer { savepoint = guardedBlocks.removeLast() }
      let jump = try run(body)
      if let set = guardedBlocks[guardedBlocks.count - 1] { try ask(.endSavepoint(set, keeps: true)) }
      return jump
    } catch {
      let (error, code) = (inContext(error), error.sqlState.rawValue)
      let names = [code, code.prefix(2) + "000"] + (code == "57014" || code == "P0004" ? [] : ["others"])
      guard let handler = handlers.first(where: { $0.states.contains(where: names.contains) }) else { throw error }
      if let savepoint { try ask(.endSavepoint(savepoint, keeps: false)) }
      (variables[slot], variables[slot + 1], isInContext) = (Value(code), Value(error.message), false)
      let outer = exchange(&caught, with: error)
      defer { caught = outer }
      return try run(handler.body)
    }
  }

  /// Call it before anything that has an effect or could see one.
  func prepareForEffects() throws(SQLError) {
    try sendHeldWrites()
    for place in guardedBlocks.indices where guardedBlocks[place] == nil {
      guardedBlocks[place] = try host.ask(.setSavepoint).count
    }
  }

  func raise(
    _ level: String, _ state: String?, _ format: String?, _ arguments: [Program.SQL],
    _ options: [(name: String, value: Program.SQL)]
  ) throws(SQLError) {
    if state == nil, format == nil, options.isEmpty {
      isInContext = caught != nil
      throw caught
        ?? SQLError(SQLState(rawValue: "0Z002"), "RAISE without parameters cannot be used outside an exception handler")
    }
    var (texts, given) = (try arguments.map(text)[...], [String: String]())
    given["errcode"] = state
    given["message"] = format?.split(separator: "%%", omittingEmptySubsequences: false).map { part in
      part.unicodeScalars.map { $0 == "%" ? texts.popFirst().flatMap { $0 } ?? "<NULL>" : String($0) }.joined()
    }.joined(separator: "%")
    for (name, sql) in options {
      guard let value = try text(sql) else {
        throw SQLError(.nullValueNotAllowed, "RAISE statement option cannot be null")
      }
      guard given.updateValue(value, forKey: name) == nil else {
        throw SQLError(.syntaxError, "RAISE option already specified: \(name.uppercased())")
      }
    }
    let code = try SQLState.codes(
      of: given["errcode"] ?? ["exception": "P0001", "warning": "01000"][level] ?? "00000")[0]
    let error = SQLError(
      SQLState(rawValue: code), given["message"] ?? given["errcode"] ?? code, detail: given["detail"],
      hint: given["hint"], schema: given["schema"],
      table: given["table"], column: given["column"], constraint: given["constraint"], dataType: given["datatype"])
    guard level != "exception" else { throw error }
    try ask(.notice(level: level, error.within(context)))
  }

  func diagnostic(_ item: String, isStacked: Bool) throws(SQLError) -> Value {
    if item == "pg_context" { return Value(interpreter.calls.reversed().map(\.context).joined(separator: "\n")) }
    guard isStacked else { return Value(.integer(Int64(rowCount)), .int8) }
    guard let error = caught else {
      throw SQLError(SQLState(rawValue: "0Z002"), "GET STACKED DIAGNOSTICS cannot be used outside an exception handler")
    }
    let fields = [
      "returned_sqlstate": error.sqlState.rawValue, "message_text": error.message, "pg_exception_detail": error.detail,
      "pg_exception_hint": error.hint,
      "pg_exception_context": error.context, "column_name": error.column, "constraint_name": error.constraint,
      "pg_datatype_name": error.dataType,
      "table_name": error.table, "schema_name": error.schema,
    ]
    return Value(fields[item, default: nil] ?? "")
  }
}
