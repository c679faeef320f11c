extension RoutineEffects {
  /// - Parameter parse: reads the constant parts of dynamic SQL; nil if they are no SQL.
  package init(_ program: Program, parse: (String) -> [Statement]? = { _ in nil }) {
    self.init()
    var parts = ProgramParts()
    switch program.body {
    case .statements(let all): parts.sql = all
    case .procedural(let root, _):
      var pending = [root]
      while let step = pending.popLast() { pending += parts.add(step.action) }
    }
    for variable in program.variables { parts.sql += [variable.initial, variable.cursor?.query] }
    for case let sql? in parts.sql { add(sql) }
    for name in parts.procedures { add(function: name) }
    for text in parts.dynamic {
      let template = text.tree.onlyExpression.map(DynamicText.init)
      let statements = template.flatMap { parse($0.text) } ?? []
      if statements.isEmpty || template?.hasComputedSQL == true { addHiddenCalls() }
      for statement in statements { add(.statement(statement)) }
    }
    if !parts.dynamic.isEmpty { generalizeComputedNames() }
    if !parts.dynamic.isEmpty || parts.runsText { runsUnknownSQL = true }
    if !parts.procedures.isEmpty { callsProcedure = true }
    if parts.raises { sendsMessages = true }
    readsDiagnostics = parts.readsDiagnostics
    guard program.mysql != nil else { return }
    // MySQL's parser turns the session's values into variables without a declaration.
    let ofSession = program.variables.filter { $0.declaration == nil }.map(\.name)
    for name in ofSession where name.hasSuffix("()") { add(function: [String(name.dropLast(2))]) }
    assignedVariables.formUnion(parts.targets.map { program.variables[$0.slot].name }.filter { $0.hasPrefix("@") })
    variables = assignedVariables.union(ofSession.filter { $0.hasPrefix("@") })
  }

  package init(_ statements: [Program.SQL]) {
    self.init()
    for sql in statements { add(sql) }
  }

  private mutating func add(_ sql: Program.SQL) {
    // The UPDATE that stands for `a[1] := …` writes no table.
    let isAssignment = sql.names.contains { $0.name == Program.assignedName }
    for node in isAssignment ? SyntaxNode.statement(sql.tree).children : [.statement(sql.tree)] { add(node) }
  }
}

/// What the steps of a program contain.
private struct ProgramParts {
  var sql: [Program.SQL?] = []
  /// The expressions that compute dynamic SQL.
  var dynamic: [Program.SQL] = []
  var targets: [Program.Target] = []
  var procedures: [QualifiedName] = []
  var (raises, readsDiagnostics, runsText) = (false, false, false)

  /// Returns the nested steps.
  mutating func add(_ action: Program.Action) -> [Program.Step] {
    switch action {
    case .block(_, _, let body, let handlers, _): return body + handlers.flatMap(\.body)
    case .choice(let branches, let otherwise):
      sql += branches.map(\.condition)
      return branches.flatMap(\.body) + (otherwise ?? [])
    case .loop(_, let loop, let body):
      switch loop {
      case .while(let condition): sql.append(condition)
      case .range(_, let from, let to, let step, _): sql += [from, to, step]
      case .rows(_, let source): add(source)
      case .elements(_, let array, _): sql.append(array)
      }
      return body
    case .assign(_, let value), .call(let value): sql.append(value)
    case .leave(_, _, let value), .return(let value), .returnNext(let value), .fetch(_, _, let value, _):
      sql.append(value)
    case .returnQuery(let source), .run(let source, _, _), .open(_, let source, _): add(source)
    case .raise(_, _, _, let values, let options):
      sql += values + options.map(\.value)
      raises = true
    case .assert(let condition, let message): sql += [condition, message]
    case .diagnostics: readsDiagnostics = true
    case .close, .endTransaction: break
    case .mysql(let action): return add(action)
    }
    return []
  }

  private mutating func add(_ source: Program.Source) {
    switch source {
    case .query(let query): sql.append(query)
    case .cursor(_, let arguments): sql += arguments
    case .dynamic(let text, let values):
      sql += [text] + values
      dynamic.append(text)
    }
  }

  private mutating func add(_ action: Program.MySQLAction) -> [Program.Step] {
    switch action {
    case .guarded(let handlers, _, let body): return handlers.map(\.body) + body
    case .set(let target, let value):
      sql.append(value)
      targets.append(target)
    case .return(let value), .open(_, let value), .describe(_, let value): sql.append(value)
    case .run(let statement, let into):
      sql.append(statement)
      targets += into ?? []
    case .call(let name, let arguments):
      procedures.append(name)
      sql += arguments.map(\.value)
      targets += arguments.compactMap(\.target)
    case .other: runsText = true
    case .fetch(_, let into): targets += into
    case .signal(_, _, let items): sql += items.map(\.value)
    case .diagnostics(let number, _, let items):
      sql.append(number)
      targets += items.map(\.target)
      readsDiagnostics = true
    case .close, .advance, .fetchGroupRow: break
    }
    return []
  }
}

/// The text that an expression builds with `||`, `concat` and `format`, with a stand-in for each computed part.
private struct DynamicText {
  private(set) var text = ""
  /// Whether a computed part may be more than a quoted name or value.
  private(set) var hasComputedSQL = false

  init(_ expression: Expression) {
    var pending = [expression]
    while let part = pending.popLast() {
      switch part {
      case .binary(["||"], let left?, let right, _): pending += [right, left]
      case .function(let call) where call.name.last == "concat": pending += call.arguments.reversed()
      case .function(let call) where call.name.last == "format": add(format: call.arguments.first?.constantText ?? "%s")
      case .function(let call) where ["quote_ident", "quote_literal", "quote_nullable"].contains(call.name.last):
        text += RoutineEffects.Name.computed.name
      default: if let constant = part.constantText { text += constant } else { add(format: "%s") }
      }
    }
  }

  private mutating func add(format: String) {
    var isInSpecifier = false
    for character in format {
      if !isInSpecifier, character != "%" {
        text.append(character)
      } else if isInSpecifier, "%sIL".contains(character) {
        text += character == "%" ? "%" : RoutineEffects.Name.computed.name
        (isInSpecifier, hasComputedSQL) = (false, hasComputedSQL || character == "s")
      } else {
        isInSpecifier = true
      }
    }
  }
}
