import SQLPlanner
import SQLTree
import SQLTypes

// The control structures of PL/pgSQL.
extension Call {
  /// Why steps have ended before the last.
  enum Jump {
    case leave(label: String?, continues: Bool)
    case `return`
  }

  func run(_ steps: [Program.Step]) throws(SQLError) -> Jump? {
    interpreter.depth += 1
    defer { interpreter.depth -= 1 }
    try host.check()
    for (place, written) in steps.enumerated() {
      let step = mysql.changedMode == nil ? written : routine.program.steps[written.line]
      self.step = step
      if case .assign(let target, let sql) = step.action, target.field == nil, !isOpen[target.slot],
        let number = quickInteger(sql)
      {
        variables[target.slot].scalar = .integer(number)
      } else if let jump = try mysql.isGuarded
        ? runGuarded(watchedByCaller(step.action, before: steps[(place + 1)...])) : run(step.action)
      {
        return jump
      }
    }
    return nil
  }

  func run(_ action: Program.Action) throws(SQLError) -> Jump? {
    switch action {
    case .block(let label, let slots, let body, let handlers, let state):
      for slot in slots { try declare(slot) }
      let jump = try handlers.isEmpty ? run(body) : run(body, handlers, state: state)
      if case .leave(let left?, _)? = jump, left == label { return nil }
      return jump
    case .assign(let target, let sql):
      if try !changeElement(of: target, sql) { try assign(value(sql, as: place(of: target).type), to: target) }
    case .choice(let branches, let otherwise):
      for branch in branches where try isTrue(branch.condition) { return try run(branch.body) }
      if otherwise == nil, routine.program.mysql != nil {
        throw SQLError(mysql: 1339, "Case not found for CASE statement")
      }
      guard let otherwise else {
        throw SQLError(SQLState(rawValue: "20000"), "case not found", hint: "CASE statement is missing ELSE part.")
      }
      return try run(otherwise)
    case .loop(let label, let loop, let body): return try run(loop, label, body)
    case .leave(let label, let continues, let condition):
      if try condition.map(isTrue) != false { return .leave(label: label, continues: continues) }
    case .return(let sql):
      if let sql { returned = try value(sql, as: result, isExact: true) }
      return .return
    case .returnNext(let sql): try add(sql == nil ? outputs : value(sql!, as: result, isExact: true))
    case .returnQuery(let source):
      let answer = try run(source)
      try add(answer)
      counted(answer.count)
    case .raise(let level, let state, let format, let arguments, let options):
      try raise(level, state, format, arguments, options)
    case .assert(let condition, let message):
      guard interpreter.planner.session.settings["plpgsql.check_asserts"] != "off", try !isTrue(condition) else {
        break
      }
      throw SQLError(SQLState(rawValue: "P0004"), try message.flatMap(text) ?? "assertion failed")
    case .diagnostics(let items, let isStacked):
      for (target, item) in items { try assign(diagnostic(item, isStacked: isStacked), to: target) }
    case .run(let source, let targets, let isStrict): try run(source, into: targets, isStrict: isStrict)
    case .call(let sql): try callProcedure(sql)
    case .mysql(let action): return try run(action)
    case .open(let slot, let source, let isScroll): try open(slot, source, isScroll: isScroll)
    case .fetch(let slot, let direction, let count, let targets):
      try fetch(slot, direction, count: count, into: targets)
    case .close(let slot):
      try ask(.run(NestedStatement(text: "CLOSE", tree: .cursor(.close(name: cursorName(slot))))))
    case .endTransaction(let commits, let isChained):
      guard routine.function.isProcedure else {
        throw SQLError(SQLState(rawValue: "2D000"), "invalid transaction termination")
      }
      try ask(.endTransaction(commits: commits, isChained: isChained))
    }
    return nil
  }

  private func declare(_ slot: Int) throws(SQLError) {
    let variable = routine.program.variables[slot]
    guard let name = variable.type else {
      return set(slot, variable.initial == nil ? .null : try value(variable.initial!))
    }
    var type =
      variable.like.flatMap { try? place(of: $0).type }
      ?? (routine.generation == interpreter.generation ? routine.types[slot] : nil)
    if type == nil {
      let (planner, schema) = (interpreter.planner, name.name.dropLast(name.isOfColumn ? 2 : 1).last)
      try planner.names.checkUsage(of: schema.flatMap(planner.image.schema))
      type = planner.image.resolved(try planner.routineType(name))
      routine.types[slot] = type
    }
    if let collation = variable.collation {
      declaredCollations[slot] = try interpreter.planner.collation(collation)
    }
    set(slot, Value(.null, type!))
    isOpen[slot] = type!.isOpenRecord
    let initial =
      if let sql = variable.initial { try value(sql, as: type) } else {
        variable.cursor == nil ? Value.null : Value(variable.name)
      }
    try assign(initial, to: .init(slot))
  }

  private func run(_ loop: Program.Loop, _ label: String?, _ body: [Program.Step]) throws(SQLError) -> Jump? {
    var (jump, rounds) = (Jump?.none, 0)
    let head = step
    /// Returns whether the loop goes on.
    func round() throws(SQLError) -> Bool {
      rounds += 1
      jump = try run(body)
      step = head
      guard case .leave(let left, let continues)? = jump, left == nil || left == label else { return jump == nil }
      jump = nil
      return continues
    }
    switch loop {
    case .while(let condition):
      while try condition.map(isTrue) != false, try round() {}
      return jump
    case .range(let slot, let from, let to, let by, let isReverse):
      let (first, last) = (try integer(from, "lower bound of FOR loop"), try integer(to, "upper bound of FOR loop"))
      let distance = by == nil ? 1 : Int(try integer(by!, "BY value of FOR loop"))
      guard distance > 0 else {
        throw SQLError(.invalidParameterValue, "BY value of FOR loop must be greater than zero")
      }
      set(slot, Value(.null, .int4))
      for number in stride(from: first, through: last, by: isReverse ? -distance : distance) {
        variables[slot].scalar = .integer(number)
        guard try round() else { break }
      }
    case .rows(let targets, let source):
      if case .cursor = source { (isOpen[targets[0].slot], variables[targets[0].slot]) = (true, Value(.null, .record)) }
      try forEachRow(of: source, into: targets, steps: body, round)
    case .elements(let targets, let sql, let slice):
      for element in try elements(of: value(sql), slice: slice) {
        try targets.count == 1 ? assign(element, to: targets[0]) : assign(row: element, to: targets)
        guard try round() else { break }
      }
    }
    setFound(rounds > 0)
    return jump
  }

  private func elements(of array: Value, slice: Int) throws(SQLError) -> [Value] {
    guard !array.isNull else { throw SQLError(.nullValueNotAllowed, "FOREACH expression must not be null") }
    guard let type = array.type.withoutDomain.elementType else {
      throw SQLError(.datatypeMismatch, "FOREACH expression must yield an array, not type \(array.type.displayName)")
    }
    let all = try ArrayText.parse(array.scalar.textValue ?? "")
    guard slice > 0 else {
      return try all.texts.map { (text) throws(SQLError) in
        Value(text == nil ? .null : try TypeInput.parse(text!, as: type, context: Value.storing), type)
      }
    }
    guard slice <= all.dimensions.count else {
      throw SQLError(
        SQLState(rawValue: "2202E"), "slice dimension (\(slice)) is out of the valid range 0..\(all.dimensions.count)")
    }
    let size = max(1, all.dimensions.suffix(slice).reduce(1, *))
    return stride(from: 0, to: all.texts.count, by: size).map {
      let part = ArrayText.Elements(
        dimensions: all.dimensions.suffix(slice), lowerBounds: all.lowerBounds.suffix(slice),
        texts: Array(all.texts[$0..<$0 + size]))
      return Value(.text(ArrayText.text(part)), array.type)
    }
  }
}
