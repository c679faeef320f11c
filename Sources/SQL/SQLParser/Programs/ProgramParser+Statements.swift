import SQLTree
import SQLTypes

extension ProgramParser {
  /// A statement without its semicolon, and its name.
  mutating func step(_ label: String?) throws(SQLError) -> (String, Program.Action) {
    let word = peek()
    if ["declare", "begin"].contains(word) { return ("statement block", try block(label)) }
    if ["loop", "while", "for", "foreach"].contains(word) { return try loop(label) }
    guard label == nil, token() != nil else { throw unexpected }
    if [":=", "=", "[", "."].contains(peek(1)), token(2)?.kind != .number || peek(1) != "." {
      return ("assignment", try assignment())
    }
    if word == "call" { return ("CALL", .call(try query(until: ";"))) }
    place += 1
    let action: Program.Action
    switch word {
    case "if": action = try ifStatement()
    case "case": action = try caseStatement()
    case "exit", "continue": action = try leave(continues: word == "continue")
    case "return": return try returnStatement()
    case "raise": action = try raise()
    case "assert":
      action = .assert(try expression(until: [",", ";"]), message: accept(",") ? try expression(until: [";"]) : nil)
    case "perform":
      action = .run(
        .query(try sql((peek() == "from" ? "SELECT NULL " : "SELECT ") + text(run(until: [";"])))), into: [],
        isStrict: false)
    case "execute": action = try execute()
    case "get": return ("GET DIAGNOSTICS", try diagnostics())
    case "open": action = try open()
    case "fetch", "move": action = try fetch(isMove: word == "move")
    case "close": action = .close(try variable())
    case "commit", "rollback":
      action = .endTransaction(
        commits: word == "commit", isChained: !accept("and", "no", "chain") && accept("and", "chain"))
    default:
      place -= 1
      return ("SQL statement", try plainSQL())
    }
    return (word.uppercased(), action)
  }

  private mutating func assignment() throws(SQLError) -> Program.Action {
    let target = try target()
    if accept(":=") || accept("=") { return .assign(target, try expression(until: [";"])) }
    if target.field != nil { place -= 2 }
    let parts = try run(until: [":=", "="])
    place += 1
    let (value, outer, line) = (try run(until: [";"]), names, line)
    defer { names = outer }
    // A query is run first, into a variable of its own.
    var found = Program.Variable("assigned value")
    if value.contains(where: { $0.keyword == "select" }) { found.initial = try sql("SELECT " + text(value)) }
    let slot = declare(found, label: nil)
    let update = try sql(
      "UPDATE a SET a\(text(parts)) = \(found.initial == nil ? text(value) : "\"assigned value\"")",
      with: [Program.Name(Program.assignedName, slot: target.slot)])
    return .block(
      label: nil, variables: [slot],
      [Program.Step(line: line, "assignment", .assign(Program.Target(target.slot), update))], handlers: [], state: 0)
  }

  private mutating func returnStatement() throws(SQLError) -> (String, Program.Action) {
    let isForSet = peek() == "next" || peek() == "query"
    guard head.returnsSet || !isForSet else {
      throw SQLError(.datatypeMismatch, "cannot use RETURN \(peek().uppercased()) in a non-SETOF function")
    }
    if accept("query") { return ("RETURN QUERY", .returnQuery(try source(until: ";"))) }
    _ = accept("next")
    let value = head.returnsValue && head.returnsSet == isForSet ? try expression(until: [";"]) : nil
    guard peek() == ";" else {
      throw SQLError(
        .datatypeMismatch, "RETURN cannot have a parameter in a function that returns a set, void or OUT parameters")
    }
    return isForSet ? ("RETURN NEXT", .returnNext(value)) : ("RETURN", .return(value))
  }

  private mutating func raise() throws(SQLError) -> Program.Action {
    let level = ["debug", "log", "info", "notice", "warning", "exception"].contains(peek()) ? try name() : "exception"
    var (state, format, arguments, options) = (
      String?.none, String?.none, [Program.SQL](), [(name: String, value: Program.SQL)]()
    )
    if token()?.kind == .string {
      let text = try string()
      if accept(",") { arguments = try list(until: [";", "using"]) }
      let places = text.replacing("%%", with: "").unicodeScalars.count { $0 == "%" }
      guard places == arguments.count else {
        throw SQLError(.syntaxError, "too \(places > arguments.count ? "few" : "many") parameters specified for RAISE")
      }
      format = text
    } else if peek() != ";", peek() != "using" {
      let written = try accept("sqlstate") ? string() : name()
      _ = try SQLState.codes(of: written)
      state = written
    }
    while accept(options.isEmpty ? "using" : ",") {
      guard
        ["errcode", "message", "detail", "hint", "column", "constraint", "datatype", "table", "schema"].contains(peek())
      else { throw unexpected }
      let name = try name()
      try expect("=", ":=")
      options.append((name, try expression(until: [",", ";"])))
    }
    return .raise(level: level, state: state, format: format, arguments, options: options)
  }

  mutating func source(until end: String) throws(SQLError) -> Program.Source {
    guard accept("execute") else { return .query(try query(until: end)) }
    return .dynamic(try expression(until: ["using", end]), accept("using") ? try list(until: [end]) : [])
  }

  private mutating func execute() throws(SQLError) -> Program.Action {
    let text = try expression(until: ["into", "using", ";"])
    var (values, into, isStrict) = ([Program.SQL](), [Program.Target](), false)
    if accept("using") { values = try list(until: ["into", ";"]) }
    if accept("into") { (isStrict, into) = (accept("strict"), try targets()) }
    if values.isEmpty, accept("using") { values = try list(until: [";"]) }
    return .run(.dynamic(text, values), into: into, isStrict: isStrict)
  }

  /// INTO may be anywhere in it.
  private mutating func plainSQL() throws(SQLError) -> Program.Action {
    let run = try run(until: [";"])
    guard
      let into = run.indices.dropFirst().first(where: {
        run[$0].keyword == "into" && !["insert", "merge"].contains(run[$0 - 1].keyword)
      })
    else {
      return .run(.query(try sql(text(run))), into: nil, isStrict: false)
    }
    place = into + 1
    defer { place = run.endIndex }
    let (isStrict, targets) = (accept("strict"), try targets())
    return .run(
      .query(try sql(text(run[..<into]) + " " + text(run[min(place, run.endIndex)...]))), into: targets,
      isStrict: isStrict)
  }

  private mutating func diagnostics() throws(SQLError) -> Program.Action {
    let isStacked = !accept("current") && accept("stacked")
    let stacked = [
      "returned_sqlstate", "message_text", "pg_exception_detail", "pg_exception_hint", "pg_exception_context",
      "column_name", "constraint_name",
      "pg_datatype_name", "table_name", "schema_name",
    ]
    try expect("diagnostics")
    var items: [(target: Program.Target, item: String)] = []
    repeat {
      let target = try target()
      try expect("=", ":=")
      guard (isStacked ? stacked : ["row_count"]).contains(peek()) || peek() == "pg_context" else { throw unexpected }
      items.append((target, try name()))
    } while accept(",")
    return .diagnostics(items, isStacked: isStacked)
  }

  // MARK: Cursors

  private mutating func open() throws(SQLError) -> Program.Action {
    let slot = try variable()
    if let cursor = program.variables[slot].cursor {
      return .open(slot, try boundCursor(slot), isScroll: cursor.isScroll)
    }
    let isScroll = scrolling()
    try expect("for")
    return .open(slot, try source(until: ";"), isScroll: isScroll)
  }

  mutating func boundCursor(_ slot: Int) throws(SQLError) -> Program.Source {
    let parameters = (program.variables[slot].cursor?.parameters ?? []).map { program.variables[$0].name }
    var given: [(place: Int?, value: Program.SQL)] = []
    if accept("(") {
      repeat {
        let isNamed = peek(1) == ":=" || peek(1) == "=>"
        let position = isNamed ? parameters.firstIndex(of: try name()) : given.count
        if isNamed { place += 1 }
        given.append((position, try expression(until: [",", ")"])))
      } while accept(",")
      try expect(")")
    }
    given.sort { $0.place ?? -1 < $1.place ?? -1 }
    guard given.map(\.place) == Array(parameters.indices) else {
      throw SQLError(
        .syntaxError,
        "cursor \"\(program.variables[slot].name)\" needs one value for each of its \(parameters.count) arguments")
    }
    return .cursor(slot, given.map(\.value))
  }

  private mutating func fetch(isMove: Bool) throws(SQLError) -> Program.Action {
    let directions: [String: CursorStatement.Direction] = [
      "next": .forward(1), "prior": .backward(1), "first": .absolute(1), "last": .absolute(-1),
      "absolute": .absolute(1), "relative": .relative(1),
      "forward": .forward(1), "backward": .backward(1),
    ]
    var (direction, count) = (CursorStatement.Direction.forward(1), Program.SQL?.none)
    if let named = directions[peek()] { (direction, place) = (named, place + 1) }
    var ahead = self
    if accept("all") {
      direction = direction == .backward(1) ? .backward(.max) : .forward(.max)
    } else if !["from", "in"].contains(peek()), (try? ahead.run(until: ["from", "in"])) != nil {
      count = try expression(until: ["from", "in"])
    }
    _ = accept("from") || accept("in")
    let slot = try variable()
    if !isMove { try expect("into") }
    return .fetch(slot, direction, count: count, into: isMove ? [] : try targets())
  }
}
