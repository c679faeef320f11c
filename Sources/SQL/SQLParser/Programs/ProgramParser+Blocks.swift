import SQLTree
import SQLTypes

// Blocks, declarations, conditions and loops.
extension ProgramParser {
  mutating func label() throws(SQLError) -> String? {
    guard accept("<<") else { return nil }
    let label = try name()
    try expect(">>")
    return label
  }

  private mutating func end(_ label: String?) throws(SQLError) {
    guard token()?.isName == true, case let written = try name(), written != label else { return }
    throw SQLError(
      .syntaxError,
      "end label \"\(written)\" "
        + (label.map { "differs from block's label \"\($0)\"" } ?? "specified for unlabeled block"))
  }

  mutating func block(_ label: String?) throws(SQLError) -> Program.Action {
    let outer = (names, labels)
    defer { (names, labels) = outer }
    labels.append((label, false))
    var variables: [Int] = []
    if peek() == "declare" {
      while peek() != "begin" {
        if accept("declare") { continue }
        let name = try name()
        guard !names[outer.0.count...].contains(where: { $0.name == name }) else {
          throw SQLError(.syntaxError, "duplicate declaration at or near \"\(name)\"")
        }
        if names.contains(where: { $0.name == name }) { program.shadowingNames.append(name) }
        variables += try declaration(name, label)
        try expect(";")
      }
    }
    try expect("begin")
    let body = try steps()
    var (handlers, state) = ([(states: [String], body: [Program.Step])](), 0)
    if accept("exception") {
      state = declare(Program.Variable("sqlstate"), label: label)
      _ = declare(Program.Variable("sqlerrm"), label: label)
      while accept("when") {
        var states: [String] = []
        repeat { states += accept("others") ? ["others"] : try condition() } while accept("or")
        try expect("then")
        handlers.append((states, try steps()))
      }
    }
    try expect("end")
    try end(label)
    return .block(label: label, variables: variables, body, handlers: handlers, state: state)
  }

  /// The SQLSTATEs of a condition's name, or the one that is given.
  mutating func condition() throws(SQLError) -> [String] {
    try SQLState.codes(of: accept("sqlstate") ? string() : name())
  }

  private mutating func declaration(_ name: String, _ label: String?) throws(SQLError) -> [Int] {
    if accept("alias", "for") {
      let slot = try variable()
      names.append(Program.Name(name, label: label, slot: slot))
      return []
    }
    let isScroll = scrolling()
    if accept("cursor") {
      var (cursor, parameters, outer) = (Program.Variable(name, type: TypeName(name: ["refcursor"])), [Int](), names)
      if accept("(") {
        repeat { parameters.append(declare(try typed(self.name(), until: [",", ")"]), label: name)) } while accept(",")
        try expect(")")
      }
      try expect("for", "is")
      cursor.cursor = (try query(until: ";"), parameters, isScroll)
      names = outer
      return parameters + [declare(cursor, label: label)]
    }
    let isConstant = accept("constant")
    let ends = [";", ":=", "=", "default", "not"]
    var variable = try typed(name, until: ends + ["collate"])
    if accept("collate") { variable.collation = try run(until: ends).filter(\.isName).map(\.text) }
    (variable.isConstant, variable.isNotNull) = (isConstant, accept("not", "null"))
    if accept(":=") || accept("=") || accept("default") { variable.initial = try expression(until: [";"]) }
    guard variable.initial != nil || !variable.isNotNull else {
      throw SQLError(
        SQLState(rawValue: "22004"), "variable \"\(name)\" must have a default value, since it's declared NOT NULL")
    }
    return [declare(variable, label: label)]
  }

  mutating func scrolling() -> Bool? { accept("no", "scroll") ? false : accept("scroll") ? true : nil }

  private mutating func typed(_ name: String, until ends: [String]) throws(SQLError) -> Program.Variable {
    var (variable, other) = (Program.Variable(name), self)
    let run = try run(until: ends)
    guard run.dropLast().last?.keyword == "%" else {
      guard case .cast(_, let type, _)? = try Self.value("CAST(NULL AS \(text(run)))") else { throw unexpected }
      return Program.Variable(name, type: type)
    }
    if run.last?.keyword == "type", let slot = other.optionalVariable() {
      variable.like = Program.Target(slot, field: other.accept(".") ? try other.name() : nil)
    }
    variable.type = TypeName(name: run.dropLast(2).filter(\.isName).map(\.text))
    variable.type?.isOfColumn = run.last?.keyword == "type"
    return variable
  }

  /// The statements up to the word that ends their list.
  mutating func steps() throws(SQLError) -> [Program.Step] {
    depth += 1
    defer { depth -= 1 }
    guard depth < 100 else {
      throw SQLError(.statementTooComplex, "blocks, loops and conditions may be nested 100 deep")
    }
    var all: [Program.Step] = []
    while !["end", "else", "elsif", "elseif", "when", "exception"].contains(peek()) {
      if accept("null", ";") { continue }
      let label = try label()
      let line = line
      let (name, action) = try step(label)
      try expect(";")
      all.append(Program.Step(line: line, name, action))
    }
    return all
  }

  mutating func ifStatement() throws(SQLError) -> Program.Action {
    var branches: [(condition: Program.SQL, body: [Program.Step])] = []
    repeat {
      let condition = try expression(until: ["then"])
      place += 1
      branches.append((condition, try steps()))
    } while accept("elsif") || accept("elseif")
    let otherwise = accept("else") ? try steps() : []
    guard accept("end", "if") else { throw unexpected }
    return .choice(branches, otherwise: otherwise)
  }

  /// A CASE with an operand is a block that has it as a variable.
  mutating func caseStatement() throws(SQLError) -> Program.Action {
    let (outer, line) = (names, line)
    defer { names = outer }
    var operand = Program.Variable("case operand")
    if peek() != "when" { operand.initial = try expression(until: ["when"]) }
    let slot = declare(operand, label: nil)
    var branches: [(condition: Program.SQL, body: [Program.Step])] = []
    while accept("when") {
      let run = try run(until: ["then"])
      place += 1
      branches.append(
        (
          try sql(operand.initial == nil ? "SELECT \(text(run))" : "SELECT \"case operand\" IN (\(text(run)))"),
          try steps()
        ))
    }
    let choice = Program.Action.choice(branches, otherwise: accept("else") ? try steps() : nil)
    guard accept("end", "case") else { throw unexpected }
    return .block(label: nil, variables: [slot], [Program.Step(line: line, "CASE", choice)], handlers: [], state: 0)
  }

  mutating func loop(_ label: String?) throws(SQLError) -> (String, Program.Action) {
    let outer = (names, labels)
    defer { (names, labels) = outer }
    labels.append((label, true))
    var (name, loop) = ("LOOP", Program.Loop.while(nil))
    if accept("while") {
      (name, loop) = ("WHILE", .while(try expression(until: ["loop"])))
    } else if accept("for") {
      (name, loop) = try forLoop(label)
    } else if accept("foreach") {
      let targets = try targets()
      guard let slice = accept("slice") ? try run(until: ["in"]).first.flatMap({ Int($0.text) }) : 0,
        accept("in", "array")
      else { throw unexpected }
      (name, loop) = ("FOREACH over array", .elements(targets, of: try expression(until: ["loop"]), slice: slice))
    }
    try expect("loop")
    let body = try steps()
    guard accept("end", "loop") else { throw unexpected }
    try end(label)
    return (name, .loop(label: label, loop, body))
  }

  private mutating func forLoop(_ label: String?) throws(SQLError) -> (String, Program.Loop) {
    var start = self
    let own = Program.Variable(try run(until: ["in"]).first?.text ?? "")
    place += 1
    var ahead = self
    if let slot = ahead.optionalVariable(), program.variables[slot].cursor != nil {
      place = ahead.place
      let source = try boundCursor(slot)
      return ("FOR over cursor", .rows([Program.Target(declare(own, label: label))], source))
    }
    ahead = self
    _ = try ahead.run(until: ["..", "loop"])
    guard ahead.peek() == ".." else {
      return (
        peek() == "execute" ? "FOR over EXECUTE statement" : "FOR over SELECT rows",
        .rows(try start.targets(), try source(until: "loop"))
      )
    }
    let isReverse = accept("reverse")
    let from = try expression(until: [".."])
    place += 1
    let (to, step) = (try expression(until: ["by", "loop"]), accept("by") ? try expression(until: ["loop"]) : nil)
    return (
      "FOR with integer loop variable",
      .range(declare(own, label: label), from: from, to: to, step: step, isReverse: isReverse)
    )
  }

  mutating func leave(continues: Bool) throws(SQLError) -> Program.Action {
    let label = peek() == ";" || peek() == "when" ? nil : try name()
    guard let found = labels.last(where: { label == nil ? $0.isLoop : $0.name == label }) else {
      throw SQLError(
        .syntaxError,
        label.map { "there is no label \"\($0)\" attached to any block or loop enclosing this statement" }
          ?? "\(continues ? "CONTINUE" : "EXIT") cannot be used outside a loop")
    }
    guard found.isLoop || !continues else {
      throw SQLError(.syntaxError, "block label \"\(label ?? "")\" cannot be used in CONTINUE")
    }
    return .leave(label: label, continues: continues, accept("when") ? try expression(until: [";"]) : nil)
  }
}
