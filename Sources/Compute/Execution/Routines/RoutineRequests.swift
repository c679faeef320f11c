import EventLoop
import Metadata
import MySQLValues
import PreparedStatements
import RowStreams
import SQLPlan
import SQLRoutines
import SQLTree
import SQLTypes
import SessionModel

/// What a session knows of the routines that it runs.
package struct RoutineState {
  /// The running statement, if a routine has asked for it.
  package var statement: NestedStatement?
  package var depth = 0
  var triggerDepth = 0
  /// Whether the running write is the action of a foreign key, for which MySQL's triggers do not fire.
  var isKeyAction = false
  /// Whether the running query computes the values for SET or DO of a MySQL client.
  package var computesClientValues = false
  /// The user variables that MySQL's triggers and functions have set in a session of PostgreSQL's dialect.
  var variables: [ExactText: MySQLValue] = [:]
  /// Whether a procedure may end the transaction, and whether one has during the client's statement.
  var mayCommit = false
  var hasCommitted = false
  /// Counts what must not happen a second time when a statement is planned again.
  package internal(set) var effects = 0
  var lastCursor = 0
  /// The rows that statements of routines have changed so far.
  package fileprivate(set) var changedRows = 0
  /// The rows that a query of a `RowwisePlan` is about.
  var writtenRows: [[StoredValue]] = []
}

/// Does for the interpreter, whose thread waits meanwhile, what needs the session.
@LoopActor
struct RoutineRequests {
  let session: ComputeSession
  /// Each level holds a thread.
  private static let maximumDepth = 100

  func answer(_ request: RoutineRequest) async throws(SQLError) -> RoutineAnswer {
    guard let scope = session.scope else { throw Self.noDatabase }
    try scope.check()
    if let answer = try await answerWithoutTransaction(request, scope) { return answer }
    guard let transaction = session.transaction else { throw Self.noDatabase }
    switch request {
    case .run(let statement):
      // A trigger of a foreign key's action sees the transaction's snapshot.
      return try await transaction.reading(newest: false) { () throws(SQLError) in
        try await run(statement, within: scope)
      }
    case .runTogether(let statement, let runs):
      return try await transaction.reading(newest: false) { () throws(SQLError) in
        try await run(statement, together: runs, within: scope)
      }
    case .setSavepoint:
      return RoutineAnswer(count: Int(session.transactions.setSavepoint(in: transaction).number))
    case .endSavepoint(let number, let keeps):
      guard let savepoint = transaction.savepoints.last(where: { $0.number == number }) else {
        if keeps { break }
        throw TransactionControl.cannotCommit
      }
      if !keeps { try await session.transactions.rollBack(transaction, to: savepoint) }
      transaction.machine.release(savepoint)
    case .enter(let function):
      try session.settings.enter(
        as: function.isSecurityDefiner ? session.image.roles[function.ownerID]?.name ?? "" : nil, function.settings)
    case .leave: session.settings.leave()
    case .endTransaction(let commits, let isChained): try await end(transaction, commits: commits, isChained: isChained)
    case .cursorNumber:
      session.routines.lastCursor += 1
      return RoutineAnswer(count: session.routines.lastCursor)
    case .notice, .nextRows, .variables, .setVariable, .topLevel: break
    }
    return RoutineAnswer()
  }

  private static let noDatabase = SQLError(.featureNotSupported, "a function cannot use the database here")

  /// nil for the other requests.
  private func answerWithoutTransaction(_ request: RoutineRequest, _ scope: StatementScope) async throws(SQLError)
    -> RoutineAnswer?
  {
    var answer = RoutineAnswer()
    let host = session.dialect.programHost
    switch request {
    case .notice(let level, let fields):
      session.report(SQLNotice(severity: Severity(rawValue: level.uppercased()) ?? .notice, fields: fields))
      if await session.client?.flushAndDrain() == false { scope.cancellation.cancel() }
    case .nextRows(let pending):
      guard let pending = pending as? StoredAnswer, let batch = try await pending.source.next() else { break }
      (answer.rows, answer.rest) = (batch.rows, pending)
    case .variables(let names):
      for name in names {
        guard let value = host == nil ? standInValue(name) : host?.variable(name) else {
          throw SQLError(mysql: 1193, "Unknown system variable '\(name.drop { $0 == "@" })'")
        }
        answer.values.append(value)
      }
    case .setVariable(let name, let value):
      if let host { host.setVariable(name, to: value) } else { session.routines.variables[name] = value }
    case .topLevel(let statement):
      guard let host else { throw Self.noDatabase }
      try? session.services.local.pause(scope.cancellation)
      session.scope = nil
      defer {
        if !scope.cancellation.isOver { session.scope = scope }
        session.noteNewContext()
      }
      let kept = if case .planned(let planned) = statement.content { planned.keptRows } else { 0 }
      let count = try await host.run(statement) { result throws(SQLError) in
        answer = try await collect(result, keeping: kept)
      }
      if answer.columns == nil { answer.count = count }
    default: return nil
    }
    return answer
  }

  /// What a stored program of MySQL's dialect sees of a session of PostgreSQL's.
  private func standInValue(_ name: String) -> MySQLValue? {
    switch name {
    case "current_user()": .text(session.user + "@%")
    case "user()", "session_user()", "system_user()": .text(session.login.name + "@%")
    case "database()", "schema()": .text(session.settings.searchPath.first)
    case "connection_id()": .integer(session.info.processID)
    case "last_insert_id()": .integer(session.sequences.last.flatMap { session.sequences.values[$0] } ?? 0)
    case "row_count()", "found_rows()": .integer(0)
    default: name.hasPrefix("@@") || !name.hasPrefix("@") ? nil : session.routines.variables[name] ?? .null
    }
  }

  private func end(_ transaction: SessionTransaction, commits: Bool, isChained: Bool) async throws(SQLError) {
    guard session.routines.mayCommit, transaction.savepoints.isEmpty, !session.settings.isInFunction else {
      throw SQLError(
        SQLState(rawValue: "2D000"), "invalid transaction termination",
        hint: "A procedure can do this only outside of transaction blocks and of blocks with EXCEPTION.")
    }
    if session.cursorCommands.hasUnfinishedHolds, let scope = session.scope {
      // Their queries may need the slot.
      try? session.services.local.pause(scope.cancellation)
      try await session.cursorCommands.finishHolds(onlyLoops: true)
    }
    session.routines.hasCommitted = true
    if commits { try await session.commitImplicitTransaction() } else { await session.transactionFailed() }
    session.transactions.beginImplicitly()
    if isChained { session.transaction?.machine.chain(after: transaction.machine.modes) }
  }

  private func run(_ statement: NestedStatement, together runs: [[StoredValue]]? = nil, within parent: StatementScope)
    async throws(SQLError) -> RoutineAnswer
  {
    guard session.routines.depth < Self.maximumDepth else { throw Interpreter.tooDeep }
    try Self.checkIsAllowed(statement.tree)
    // It may wait for a session that needs the slot.
    try? session.services.local.pause(parent.cancellation)
    if let query = parent.fetchedQuery { try? session.services.local.pause(query) }
    let (outer, scope) = (session.routines, StatementScope(within: parent, sees: statement.sight))
    let around = (
      session.definitionName, session.definitionStatement.take(), session.filledView.take(),
      session.sequences.firstOfStatement
    )
    (session.scope, session.routines.statement, session.routines.depth) = (scope, statement, outer.depth + 1)
    session.routines.mayCommit = outer.mayCommit && statement.mayCommit && statement.tree.runsProcedure
    session.transaction?.machine.expectSeveralSteps()
    (session.routines.isKeyAction, session.sequences.firstOfStatement) = (false, nil)
    let given = session.sequences.givenInStatement
    defer {
      scope.finish()
      if !parent.cancellation.isOver { session.scope = parent }
      (session.routines.isKeyAction, session.sequences.givenInStatement) = (outer.isKeyAction, given)
      (session.routines.statement, session.routines.depth, session.routines.mayCommit) = (
        outer.statement, outer.depth, outer.mayCommit
      )
      (
        session.definitionName, session.definitionStatement, session.filledView, session.sequences.firstOfStatement
      ) = around
    }
    do {
      var command = try await prepared(statement.tree, text: statement.text)
      if statement.purpose == .firstRow { command = try await limitedToFirstRow(command) }
      guard let tree = command.tree else { return RoutineAnswer() }
      if command.kind != .select && statement.purpose != .loopStep || command.analyzed?.parts.isEmpty == false {
        session.routines.effects += 1
      }
      var answer = RoutineAnswer()
      if case .loop(let mayPrefetch) = statement.purpose {
        // PostgreSQL does not prefetch where the routine could commit.
        let mayCommit = outer.mayCommit && statement.mayCommit && !session.settings.isInFunction
        let (first, later) = mayPrefetch && !mayCommit ? (10, 50) : (1, 1)
        if let name = try await session.cursorCommands.openLoop(
          over: command, statement.values, firstRows: first, scope, within: parent)
        {
          answer.cursor = (name, first, later)
          return answer
        }
      }
      let writes = PipelinedWrites(command, session).flatMap { $0.suitsRoutines ? $0 : nil }
      if let runs {
        answer.runsTogether = try await writes?.run(runs, scope) != nil
      } else {
        answer = try await collect(
          session.run(command, tree, statement.values, scope, endsTransaction: false), keeping: statement.keptRows)
        answer.runsTogether = writes != nil
      }
      return answer
    } catch { throw scope.reason(for: error) }
  }

  private func prepared(_ tree: Statement, text: String) async throws(SQLError) -> PreparedCommand {
    // Several statements of one EXECUTE have the same text.
    if let command = session.plans.cachedCommand(text, declaredTypes: []), command.tree == tree { return command }
    return try await session.plans.command(tree, text: text, declaredTypes: [])
  }

  /// Adds LIMIT 1 to a query whose further rows would have effects: volatile calls, or locks that other workers skip.
  private func limitedToFirstRow(_ command: PreparedCommand) async throws(SQLError) -> PreparedCommand {
    guard case .select(var query)? = command.tree, let analyzed = command.analyzed, analyzed.writes.isEmpty,
      case .query(let plan) = analyzed.plan, analyzed.isVolatile || plan.rowLocks?.wait == .skipLocked
    else { return command }
    let one = Expression.constant(.integer(1), location: -1)
    if case .constant(.integer(1), _)? = query.limit, !query.isWithTies { return command }
    (query.limit, query.isWithTies) = (query.limit.map { .least([$0, one], location: -1) } ?? one, false)
    // Plans are cached by their text, and no client's text has a zero byte.
    return try await prepared(.select(query), text: command.text + "\n-- first row\0")
  }

  private static func checkIsAllowed(_ tree: Statement) throws(SQLError) {
    switch tree {
    case .transaction(let statement): if case .setConstraints = statement.kind { return }
    case .copy, .discard: break
    default: return
    }
    throw SQLError(
      .featureNotSupported, "this statement is not supported within a function",
      hint: "A block with EXCEPTION takes the place of savepoints.")
  }

  private func collect(_ result: StatementResult, keeping limit: Int) async throws(SQLError) -> RoutineAnswer {
    if case .done(let outcome) = result {
      session.routines.changedRows += outcome.rowCount
      var answer = RoutineAnswer(count: outcome.rowCount)
      if case .inserted(_, let first) = outcome { answer.insertID = first }
      return answer
    }
    guard case .rows(let source) = result else { return RoutineAnswer() }
    defer { source.close() }
    var (answer, rest) = (RoutineAnswer(), RowStore?.none)
    answer.columns = source.columns.map { .init(name: $0.name, type: $0.type) }
    while let batch = try await source.nextBatch(maximumRows: session.services.batches.sliceRows) {
      answer.count += batch.rowCount
      guard answer.rows.count < limit else { continue }
      if answer.rows.isEmpty {
        answer.rows = Array(batch.rows.prefix(limit))
      } else {
        if rest == nil { rest = RowStore(columnCount: batch.columnCount, session) }
        try await rest?.append(batch)
      }
    }
    answer.rest = rest.map { StoredAnswer($0.source()) }
    return answer
  }
}

/// The rows of a routine's query behind the first batch.
@LoopActor
private final class StoredAnswer: PendingRows {
  let source: any BatchSource

  init(_ source: any BatchSource) { self.source = source }
}

extension Statement {
  var runsProcedure: Bool {
    switch self {
    case .call, .block: true
    default: false
    }
  }
}

extension RowBatch {
  package var rows: [[StoredValue]] { (0..<rowCount).map { Array(self[$0]) } }
}

extension ComputeSession {
  /// Runs the body on a thread of the local engine.
  package func interpreting<Result: Sendable>(_ body: @escaping @Sendable (Interpreter) throws -> Result)
    async throws(SQLError)
    -> Result
  {
    try await inScope { (scope) throws(SQLError) in
      try await services.local.interpret(body, context: localContext, scope: scope.cancellation)
    }
  }
}
