import Metadata
import SQLParser
import SQLPlanner
import SQLTree
import SQLTypes

// The statements of SQL and the cursors within a routine.
extension Call {
  private var sight: NestedStatement.Sight {
    guard let place = interpreter.calls.lastIndex(where: { $0.routine.function.volatility == .volatile }) else {
      return .statement
    }
    return place + 1 < interpreter.calls.count ? .call(interpreter.calls[place + 1].number) : .own
  }

  private func statement(_ text: String, _ tree: Statement, _ names: [Program.Name], _ values: [Value]) throws(SQLError)
    -> NestedStatement
  {
    var statement = NestedStatement(
      text: text, tree: tree, tables: tables.mapValues(\.rows), mayCommit: routine.function.isProcedure, sight: sight)
    switch tree {
    case .select, .show, .explain, .call, .cursor: break
    default:
      guard routine.function.volatility != .volatile else { break }
      throw SQLError(
        .featureNotSupported,
        "\(text.split(whereSeparator: \.isWhitespace)[0].uppercased()) is not allowed in a non-volatile function")
    }
    switch tree {
    case .select, .insert, .update, .delete, .merge, .explain, .call, .cursor:
      statement.variables = scope(names, values)
    case .createTableAs(let creation) where creation.viewQuery == nil: statement.variables = scope(names, values)
    default: break
    }
    statement.values = statement.variables?.places.map { values[$0.slot][$0.field] } ?? []
    return statement
  }

  func statement(_ sql: Program.SQL) throws(SQLError) -> NestedStatement {
    var statement = try statement(sql.text, sql.tree, sql.names, variables)
    statement.variables?.literalSettings = literalSettings(of: sql)
    if routine.isProcedural { statement.plannedFor = routine.function.id }
    return statement
  }

  func statements(_ source: Program.Source) throws(SQLError) -> [NestedStatement] {
    switch source {
    case .query(let sql):
      try readSession(for: sql)
      return [try statement(sql)]
    case .cursor(let slot, let arguments):
      guard let cursor = routine.program.variables[slot].cursor else { return [] }
      for (slot, sql) in zip(cursor.parameters, arguments) {
        variables[slot] = try value(sql, as: variables[slot].type)
      }
      return try statements(.query(cursor.query))
    case .dynamic(let sql, let using):
      guard let text = try text(sql) else {
        throw SQLError(.nullValueNotAllowed, "query string argument of EXECUTE is null")
      }
      try SQLParser.checkStrings(in: text) { interpreter.planner.session.settings[$0] }
      let values = try using.map { (sql) throws(SQLError) in try value(sql) }
      return try SQLParser.parse(text).map { (parsed) throws(SQLError) in
        var statement = try statement(
          text, parsed.statement, values.indices.map { .init("$\($0 + 1)", slot: $0) }, values)
        // The values of USING bring no collations along.
        statement.variables?.callCollation = nil
        statement.variables?.declaredCollations = [:]
        statement.variables?.types = values.map { $0.type.with(collation: nil) }
        return statement
      }
    }
  }

  func run(
    _ source: Program.Source, keeping rows: Int = .max, purpose: NestedStatement.Purpose = .statement,
    loopBody: LoopBody? = nil
  )
    throws(SQLError)
    -> RoutineAnswer
  {
    var answer = RoutineAnswer()
    for var statement in try statements(source) {
      (statement.keptRows, statement.purpose, statement.loopBody) = (rows, purpose, loopBody)
      answer = try run(statement)
    }
    return answer
  }

  /// - Parameter runs: the values of several runs, in place of the statement's own.
  func run(_ statement: NestedStatement, together runs: [[StoredValue]]? = nil) throws(SQLError) -> RoutineAnswer {
    if let answer = try runWithHeldWrites(statement) { return answer }
    // Their error is not this statement's.
    try sendHeldWrites()
    do {
      if let runs { return try ask(.runTogether(statement, runs)) }
      let answer = try ask(mysql.isTopLevel ? topLevel(.planned(statement)) : .run(statement))
      for output in answer.outputs { try receive(output) }
      return answer
    } catch {
      throw routine.function.isProcedural && routine.program.mysql == nil
        ? error.within("SQL statement \"\(statement.text)\"") : error
    }
  }

  /// A SELECT of one expression does not need the session, unless the name of its column matters.
  func run(_ sql: Program.SQL, keeping rows: Int, needsNames: Bool, purpose: NestedStatement.Purpose = .statement)
    throws(SQLError)
    -> RoutineAnswer
  {
    guard !needsNames, case .select = sql.tree, try plan(sql, as: nil).expression != nil else {
      return try run(.query(sql), keeping: rows, purpose: purpose)
    }
    var answer = RoutineAnswer(count: 1)
    let value = try value(sql)
    (answer.columns, answer.rows) = ([.init(name: "", type: value.type)], [[value.stored]])
    return answer
  }

  func run(_ source: Program.Source, into targets: [Program.Target]?, isStrict: Bool) throws(SQLError) {
    let answer: RoutineAnswer
    var (isSingle, purpose) = (isStrict, NestedStatement.Purpose.statement)
    if case .query(let sql) = source, targets == nil, sql.tree.writtenRelation != nil, routine.program.mysql == nil {
      var statement = try statement(sql)
      statement.keptRows = 0
      guard let written = try write(statement, number: sql.number) else { return }
      answer = written
      setFound(answer.count > 0)
    } else if case .query(let sql) = source {
      if routine.refusesFurtherRows { isSingle = true }
      if targets?.isEmpty == false, !isSingle || routine.program.mysql == nil { purpose = .firstRows(isSingle ? 2 : 1) }
      answer = try run(sql, keeping: 1, needsNames: takesRow(targets ?? []), purpose: purpose)
      if answer.columns != nil || sql.tree.writtenRelation != nil { setFound(answer.count > 0) }
      isSingle = isSingle || sql.tree.writtenRelation != nil
    } else {
      answer = try run(source, keeping: 1)
    }
    rowCount = purpose == .firstRows(1) ? min(answer.count, 1) : answer.count
    guard targets != nil || answer.columns == nil else {
      throw SQLError(
        .syntaxError, "query has no destination for result data",
        hint: "Add INTO, or drop the rows of a SELECT with PERFORM.")
    }
    guard let targets, !targets.isEmpty else { return }
    if isStrict, answer.count == 0 { throw SQLError(SQLState(rawValue: "P0002"), "query returned no rows") }
    if isSingle, answer.count > 1 { throw SQLError(SQLState(rawValue: "P0003"), "query returned more than one row") }
    try assign(answer, to: targets)
  }

  func rowType(_ answer: RoutineAnswer) throws(SQLError) -> SQLType {
    guard let columns = answer.columns else {
      throw SQLError(.syntaxError, "INTO used with a command that cannot return data")
    }
    return .record(of: columns)
  }

  /// The first row, or nulls.
  func assign(_ answer: RoutineAnswer, to targets: [Program.Target]) throws(SQLError) {
    var answer = answer
    // These nulls are no values of the columns' domains, so a variable's domain must check them.
    if answer.rows.isEmpty, !takesRow(targets) {
      answer.columns = answer.columns?.map { .init(name: $0.name, type: $0.type.withoutDomain) }
    }
    try assign(row: Value(row: answer.rows.first ?? answer.columns?.map { _ in .null }, rowType(answer)), to: targets)
  }

  func counted(_ rows: Int) {
    rowCount = rows
    setFound(rows > 0)
  }

  func callProcedure(_ sql: Program.SQL) throws(SQLError) {
    guard case .call(let call) = sql.tree else { return }
    let slots = try interpreter.planner(scope(sql.names, variables)).outputs(of: call).map {
      (argument) throws(SQLError) in
      guard case .column(let name, false, _)? = argument,
        let slot = sql.names.last(where: { [$0.name] == name || [$0.label, $0.name] == name })?.slot
      else {
        throw SQLError(
          .syntaxError, "the argument for an output parameter of procedure \(call.name.last ?? "") is no variable")
      }
      return slot
    }
    let answer = try run(.query(sql))
    for (slot, value) in zip(slots, Value(row: answer.rows.first, .record(of: answer.columns ?? [])).parts) {
      try assign(value, to: .init(slot))
    }
  }

  // MARK: Cursors

  func cursorName(_ slot: Int) throws(SQLError) -> String {
    guard let name = variables[slot].scalar.textValue else {
      throw SQLError(.nullValueNotAllowed, "cursor variable \"\(routine.program.variables[slot].name)\" is null")
    }
    return name
  }

  func open(_ slot: Int, _ source: Program.Source, isScroll: Bool?) throws(SQLError) {
    let all = try statements(source)
    let refusal = SQLError(SQLState(rawValue: "42P11"), "a cursor needs one SELECT")
    guard all.count == 1, var statement = all.first else { throw refusal }
    func name() throws(SQLError) -> String {
      if variables[slot].isNull {
        try assign(Value("<unnamed portal \(ask(.cursorNumber).count)>"), to: .init(slot))
      }
      return try cursorName(slot)
    }
    switch statement.tree {
    case .select(let query):
      statement.tree = .cursor(.declare(.init(name: try name(), query: query, isScroll: isScroll)))
    case .execute(let prepared, let arguments):
      statement.tree = .cursor(.open(name: try name(), statement: prepared, arguments: arguments, isScroll: isScroll))
    default: throw refusal
    }
    try ask(.run(statement))
  }

  /// Runs a FOR loop over a query or a bound cursor.
  ///
  /// - Parameter body: returns whether the loop goes on. If it throws, the rollback closes the loop's cursor.
  func forEachRow(
    of source: Program.Source, into targets: [Program.Target], steps: [Program.Step],
    _ body: () throws(SQLError) -> Bool
  )
    throws(SQLError)
  {
    var (isFirst, goesOn) = (true, true)
    func iterate(_ answer: RoutineAnswer) throws(SQLError) {
      let type = try rowType(answer)
      if exchange(&isFirst, with: false), answer.rows.isEmpty { try assign(answer, to: targets) }
      try forEachPart(of: answer) { (part) throws(SQLError) in
        for row in part.rows where goesOn {
          try assign(row: Value(row: row, type), to: targets)
          goesOn = try body()
        }
        return goesOn
      }
    }
    let mayPrefetch = if case .cursor = source { false } else { true }
    let whole = targets.allSatisfy { $0.field == nil } ? targets.map(\.slot) : []
    let loopBody = LoopBody(
      program: routine.program, steps: steps,
      targets: whole.map { ($0, isOpen[$0] && whole.count == 1 ? nil : variables[$0].type) },
      isGuarded: interpreter.calls.contains { !$0.guardedBlocks.isEmpty })
    let answer = try run(source, purpose: .loop(mayPrefetch: mayPrefetch), loopBody: loopBody)
    guard let cursor = answer.cursor else { return try iterate(answer) }
    while goesOn {
      let count = isFirst ? cursor.firstRows : cursor.laterRows
      let fetch = CursorStatement.fetch(name: cursor.name, .forward(Int64(count)), isMove: false)
      let rows = try ask(.run(NestedStatement(text: "FETCH", tree: .cursor(fetch), purpose: .loopStep)))
      try iterate(rows)
      if rows.count < count { break }
    }
    try ask(.run(NestedStatement(text: "CLOSE", tree: .cursor(.close(name: cursor.name)), purpose: .loopStep)))
  }

  func fetch(_ slot: Int, _ written: CursorStatement.Direction, count: Program.SQL?, into targets: [Program.Target])
    throws(SQLError)
  {
    var direction = written
    if let count, case let number = try integer(count, "relative or absolute cursor position") {
      direction =
        switch written {
        case .forward: .forward(number)
        case .backward: .backward(number)
        case .absolute: .absolute(number)
        case .relative: .relative(number)
        }
    }
    let answer = try ask(
      .run(
        NestedStatement(
          text: "FETCH", tree: .cursor(.fetch(name: cursorName(slot), direction, isMove: false)), keptRows: 1)))
    counted(answer.count)
    try assign(answer, to: targets)
  }
}
