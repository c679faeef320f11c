import MySQLValues
import SQLTree

// DECLARE CURSOR, OPEN, FETCH, and FOR loops over cursors.
extension BodyParser {
  var isAtCursor: Bool { parser.peek().key != "." && scope.cursor(nextName) != nil }

  func cursor(besides outer: Int) throws(SQLError) {
    let name = try parser.name().lowercased()
    guard !scope.declared.cursors[outer...].contains(where: { $0.name == name }) else {
      throw SQLError(mysql: 1333, "Duplicate cursor: \(name)")
    }
    try parser.expect("cursor")
    let variables = scope.declared.variables
    defer { scope.declared.variables = variables }
    if key == "(" { scope.program.isExtended = true }
    let parameters = try optionalList {
      parser.take("in")
      let (name, type) = (try parser.name(), try declaration())
      return scope.declare(name, type)
    }
    try parser.expect("for")
    let (query, slot) = (try cursorQuery(), scope.slot(name))
    scope.declared.cursors.append((name, slot, query, parameters))
  }

  private func cursorQuery() throws(SQLError) -> Program.SQL {
    let (start, select) = (beginSQL(), try parser.query())
    guard exchange(&parser.intoVariables, with: []).isEmpty else {
      throw SQLError(mysql: 1323, "Cursor SELECT must not have INTO")
    }
    return sql(from: start, .select(select))
  }

  func declaredCursor() throws(SQLError) -> ProgramScope.Cursor {
    let name = try parser.name().lowercased()
    guard let cursor = scope.cursor(name) else { throw SQLError(mysql: 1324, "Undefined CURSOR: \(name)") }
    return cursor
  }

  /// Reads the cursor's arguments.
  func opening(_ cursor: ProgramScope.Cursor) throws(SQLError) -> [Program.Step] {
    let arguments = try optionalList { try sqlExpression() }
    guard arguments.count == cursor.parameters.count else {
      throw SQLError(mysql: 4080, "Incorrect parameter count to cursor '\(cursor.name)'")
    }
    let actions = zip(cursor.parameters, arguments).map { Program.MySQLAction.set(.init($0), $1) }
    return (actions + [.open(cursor.slot, cursor.query)]).map { step("open", .mysql($0)) }
  }

  func fetch() throws(SQLError) -> Program.MySQLAction {
    if parser.take("group", "next", "row") {
      guard scope.definition?.isAggregate == true else {
        throw SQLError(mysql: 4105, "FETCH GROUP NEXT ROW is only allowed in an aggregate function")
      }
      (scope.fetchesGroupRows, scope.program.isExtended) = (true, true)
      return .fetchGroupRow
    }
    if !parser.take("next", "from") { parser.take("from") }
    let slot = try declaredCursor().slot
    try parser.expect("into")
    return .fetch(slot, into: try list { try variableTarget() })
  }

  /// `FOR r IN cursor DO` or `FOR r IN (SELECT …) DO`.
  func cursorLoop(_ label: String?) throws(SQLError) -> Program.Action {
    let name = try parser.name()
    try parser.expect("in")
    let isQuery = parser.take("(")
    let cursor: ProgramScope.Cursor = isQuery ? ("", scope.slot("cursor"), try cursorQuery(), []) : try declaredCursor()
    if isQuery { try parser.expect(")") }
    let (start, row) = (try opening(cursor), scope.declare(name, .rowOfCursor(cursor.query)))
    try parser.expect("do")
    let body = [step("for", .mysql(.advance(cursor.slot, into: row)))] + (try steps(until: "end"))
    try parser.expect("end", "for")
    let rest = [.mysql(.describe(row, cursor.query)), .loop(label: label, .while(nil), body)].map { step("for", $0) }
    return .mysql(.guarded([], cursors: [cursor.slot], start + rest))
  }
}
