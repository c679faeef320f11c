import MySQLParser
import MySQLValues
import SQLTree

// Handlers, SIGNAL and GET DIAGNOSTICS of MySQL's stored programs.
extension Call {
  /// Runs a statement whose error a handler may catch. The error undoes only that statement.
  func runGuarded(_ action: Program.Action) throws(SQLError) -> Jump? {
    var savepoint = !mysql.isTopLevel && mayWrite(action) ? try setSavepoint() : nil
    let watchesWarnings = mayHandleWarning(of: action)
    if watchesWarnings { try ask(.valueWarnings(clears: true)) }
    if case .leave = action {} else { mysql.unhandledWarnings = [] }
    let jump: Jump?
    do {
      jump = try insertRowByRow(action, &savepoint) ? nil : run(action)
      if let savepoint { try ask(.endSavepoint(savepoint.number, keeps: true)) }
    } catch {
      if exchange(&mysql.isWarned, with: false) { return try handleWarnings() }
      guard !mysql.isFailing, canHandle(error) else { throw error }
      if let savepoint { try undo(action, to: savepoint, after: error) }
      if case .mysql(.run) = action { rowCount = -1 }
      if let (level, handler) = handler(for: error, isWarning: false) { return try run(handler, at: level, for: error) }
      mysql.isFailing = true
      throw error
    }
    if case .loop = action, jump == nil { mysql.unhandledWarnings = [] }
    let duplicates = exchange(&mysql.duplicateWarnings, with: [])
    guard watchesWarnings, jump == nil else { return jump }
    return try handleWarnings(and: duplicates)
  }

  /// Makes a statement warn about values for a caller's handler. That can slow a query, so it is done only where the procedure may end.
  func watchedByCaller(_ action: Program.Action, before rest: ArraySlice<Program.Step>) -> Program.Action {
    guard mysql.callerHandlers.contains(where: \.takesValueWarnings) else { return action }
    switch rest.first?.action {
    case nil, .leave?: break
    default: return action
    }
    switch action {
    case .mysql(.set(let target, let sql)): return .mysql(.set(target, sql.withValueWarnings))
    case .mysql(.run(let sql, let targets)): return .mysql(.run(sql.withValueWarnings, into: targets))
    default: return action
    }
  }

  /// Computes the condition of IF or of a loop. If a handler takes its warning, the whole statement is skipped.
  func isTrueWithoutWarning(_ sql: Program.SQL) throws(SQLError) -> Bool {
    try ask(.valueWarnings(clears: true))
    let result = try value(sql, as: .bool)
    for warning in try ask(.valueWarnings(clears: false)).conditions where handler(for: warning, isWarning: true) != nil
    {
      mysql.isWarned = true
      throw warning
    }
    return result.scalar == .boolean(true)
  }

  private func handleWarnings(and others: [SQLError] = []) throws(SQLError) -> Jump? {
    try handle(ask(.valueWarnings(clears: false)).conditions + others)
  }

  /// The last warning that has a handler decides.
  func handle(_ warnings: [SQLError]) throws(SQLError) -> Jump? {
    for warning in warnings.reversed() {
      guard let (level, handler) = handler(for: warning, isWarning: true) else { continue }
      try ask(.dropConditions)
      return try run(handler, at: level, for: warning, among: warnings)
    }
    if mysql.isGuarded { mysql.unhandledWarnings += warnings }
    return nil
  }

  /// Whether a handler may be meant for the statement's warnings.
  private func mayHandleWarning(of action: Program.Action) -> Bool {
    switch action {
    case .mysql(.run(let sql, _)) where sql.tree.writtenRelation != nil:
      return (mysql.callerHandlers + mysql.handlers.joined()).flatMap(\.conditions).contains {
        ![.notFound, .exception, .state("02000")].contains($0)
      }
    case .mysql(.run), .mysql(.set), .mysql(.fetch):
      return handlesValueWarnings || mysql.callerHandlers.contains(where: \.takesValueWarnings)
    default: return false
    }
  }

  var handlesValueWarnings: Bool { mysql.handlers.joined().contains(where: \.takesValueWarnings) }

  private func canHandle(_ error: SQLError) -> Bool {
    error.isCatchableWithinStatement || mysql.isTopLevel && error.errorClass != .intervention
  }

  func worded(_ error: SQLError) -> MySQLError {
    MySQLError(error, database: interpreter.planner.image.schemas[routine.function.schemaID]?.name ?? "")
  }

  /// Of the innermost block that has one: for the number, else for the SQLSTATE, else the first for one of its classes.
  func handler(for error: SQLError, isWarning: Bool) -> (level: Int, handler: Program.Handler)? {
    let seen = worded(error)
    var classes: Set<Program.Condition> = seen.sqlState.hasPrefix("02") ? [.notFound] : isWarning ? [] : [.exception]
    if isWarning { classes.insert(.warning) }
    for level in mysql.handlers.indices.reversed() {
      for conditions in [[.number(seen.number)], [.state(seen.sqlState)], classes] {
        if let found = mysql.handlers[level].first(where: { !conditions.isDisjoint(with: $0.conditions) }) {
          return (level, found)
        }
      }
    }
    return nil
  }

  /// Errors within it are for the handlers of the blocks further out.
  private func run(_ handler: Program.Handler, at level: Int, for error: SQLError, among all: [SQLError]? = nil)
    throws(SQLError) -> Jump?
  {
    let outer = (mysql.handlers, caught, caught == nil ? [] : mysql.conditions)
    (mysql.handlers, caught, mysql.conditions, isInContext) = (
      Array(mysql.handlers[..<level]), error, all ?? [error], false
    )
    let stacked = mysql.stackedConditions
    mysql.stackedConditions = mysql.conditions
    defer { ((mysql.handlers, caught, mysql.conditions), mysql.stackedConditions) = (outer, stacked) }
    return try run([handler.body]) ?? handler.exit.map { .leave(label: $0, continues: false) }
  }

  /// A warning goes to a handler, or else to the client.
  func warn(_ warning: SQLError) throws(SQLError) -> Jump? {
    if let (level, handler) = handler(for: warning, isWarning: true) {
      return try run(handler, at: level, for: warning)
    }
    if !mysql.isTopLevel || caught != nil { mysql.conditions = [warning] }
    mysql.unhandledWarnings = [warning]
    try ask(.notice(level: "warning", warning))
    return nil
  }

  func signal(_ given: String?, isAgain: Bool, _ items: [(name: String, value: Program.SQL)]) throws(SQLError) -> Jump?
  {
    guard !isAgain || caught != nil else { throw SQLError(mysql: 1645, "RESIGNAL when handler not active") }
    if let caught, given == nil, items.isEmpty, !worded(caught).sqlState.hasPrefix("01") { throw caught }
    var texts: [String: String] = [:]
    for (name, sql) in items {
      let value = try value(sql)
      guard !value.isNull else {
        throw SQLError(mysql: 1231, "Variable '\(name.uppercased())' can't be set to the value of 'NULL'")
      }
      texts[name] = MySQLValue(value.stored, value.type).text(interpreter.conversion)
    }
    let former = isAgain ? caught.map(worded) : nil
    let state = given ?? former?.sqlState ?? "45000"
    let (number, kind) =
      state.hasPrefix("01") ? (1642, "warning") : state.hasPrefix("02") ? (1643, "not found") : (1644, "exception")
    guard let code = texts["mysql_errno"].map({ Int($0) ?? 0 }) ?? (given == nil ? former?.number : number),
      (1...65_534).contains(code)
    else {
      throw SQLError(mysql: 1231, "Variable 'MYSQL_ERRNO' can't be set to the value of '\(texts["mysql_errno"] ?? "")'")
    }
    var error = SQLError(
      signal: state, number: code,
      texts["message_text"] ?? former?.message ?? "Unhandled user-defined \(kind) condition")
    (error.schema, error.table) = (texts["schema_name"], texts["table_name"])
    (error.column, error.constraint) = (texts["column_name"], texts["constraint_name"])
    let inherited = isAgain ? caught?.signalItems ?? [:] : [:]
    error.signalItems = inherited.merging(texts) { $1 }
    guard state.hasPrefix("01") else { throw error }
    return try warn(error)
  }

  func diagnostics(_ number: Program.SQL?, _ items: [(target: Program.Target, item: String)], isStacked: Bool)
    throws(SQLError)
  {
    var conditions = isStacked && caught != nil ? mysql.stackedConditions : mysql.conditions
    if caught == nil || conditions.isEmpty {
      conditions += try ask(mysql.isTopLevel ? .conditions : .valueWarnings(clears: false)).conditions
    }
    guard let number else {
      let rows = mysql.isTopLevel ? try ask(.variables(["row_count()"])).values[0].integer() : Int64(rowCount)
      for (target, item) in items {
        try store(Value(.integer(item == "number" ? Int64(conditions.count) : rows), .int8), in: target)
      }
      return
    }
    let given = try value(number)
    guard case let place = Int(MySQLValue(given.stored, given.type).integer()), place >= 1, place <= conditions.count
    else {
      try ask(.notice(level: "error", SQLError(mysql: 1758, "Invalid condition number")))
      return
    }
    for (target, name) in items {
      let value = try item(name, of: conditions[place - 1])
      // A value that does not fit adds a condition, but is no failure.
      do { try store(value, in: target) } catch { try ask(.notice(level: "error", clear(target, after: error))) }
    }
  }

  private func item(_ name: String, of condition: SQLError) throws(SQLError) -> Value {
    let seen = worded(condition)
    switch name {
    case "mysql_errno": return Value(.integer(Int64(seen.number)), .int8)
    case "returned_sqlstate": return Value(seen.sqlState)
    case "message_text": return Value(seen.message)
    case "row_number":
      guard condition.signalNumber != nil || seen.number == 1758 || seen.sqlState.hasPrefix("42") else {
        throw SQLError(.featureNotSupported, "ROW_NUMBER is not recorded for condition \(seen.number)")
      }
      return Value(.integer(MySQLValue.text(condition.signalItems[name]).integer()), .int8)
    default:
      let names = [
        "schema_name": condition.schema, "table_name": condition.table, "column_name": condition.column,
        "constraint_name": condition.constraint,
      ]
      return Value(condition.signalItems[name] ?? names[name, default: nil] ?? "")
    }
  }
}

extension SQLError {
  /// False for a cancellation, and for a conflict that ends or repeats the client's whole statement.
  package var isCatchableWithinStatement: Bool {
    if signalNumber != nil { return true }
    return ![.rollback, .intervention].contains(errorClass) && sqlState != .generatedValueTaken
      && cause.map(MySQLError.hasNumber) != false
  }

  /// The items that SIGNAL has set. They are kept in the subject, which such an error does not need.
  fileprivate var signalItems: [String: String] {
    get {
      let texts = signalNumber == nil ? [] : (try? ArrayText.parse(subject ?? "{}").texts.map { $0 ?? "" }) ?? []
      return Dictionary(zip(texts.prefix(texts.count / 2), texts.suffix(texts.count / 2))) { $1 }
    }
    set { self = about(ArrayText.text(newValue.keys.sorted() + newValue.keys.sorted().map { newValue[$0] })) }
  }
}
