import EventLoop
import Metadata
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
  /// Whether a procedure may end the transaction, and whether one has during the client's statement.
  var mayCommit = false
  var hasCommitted = false
  /// Counts what must not happen a second time when a statement is planned again.
  var effects = 0
  var lastCursor = 0
  /// The rows that a query of a `RowwisePlan` is about.
  var writtenRows: [[StoredValue]] = []
  /// The large results of parts of WITH that have run, by the names that `WritesInWith` gave them.
  var storedParts: [String: (columns: [OutputColumn], rows: RowStore)] = [:]
}

/// Does for the interpreter, whose thread waits meanwhile, what needs the session.
@LoopActor
struct RoutineRequests {
  let session: ComputeSession
  /// Each level holds a thread.
  private static let maximumDepth = 100
  /// No client can name such a savepoint.
  static let savepointPrefix = "\0"

  func answer(_ request: RoutineRequest) async throws(SQLError) -> RoutineAnswer {
    guard let scope = session.scope, let transaction = session.transaction else {
      throw SQLError(.featureNotSupported, "a function cannot use the database here")
    }
    try scope.check()
    switch request {
    case .run(let statement):
      // A trigger of a foreign key's action sees the transaction's snapshot.
      return try await transaction.reading(newest: false) { () throws(SQLError) in
        try await run(statement, within: scope)
      }
    case .notice(let level, let fields):
      session.report(SQLNotice(severity: Severity(rawValue: level.uppercased()) ?? .notice, fields: fields))
      if await session.client?.flushAndDrain() == false { scope.cancel() }
    case .setSavepoint:
      transaction.canRestart = false
      session.transactions.setHiddenSavepoint(in: transaction)
      return RoutineAnswer(count: transaction.savepoints.count)
    case .endSavepoint(let number, let keeps):
      if !keeps { _ = try await session.transactions.rollBack(toSavepoint: "\(Self.savepointPrefix)\(number)") }
      transaction.savepoints.removeLast(max(0, transaction.savepoints.count - number + 1))
    case .enter(let function):
      try session.settings.enter(
        as: function.isSecurityDefiner ? session.image.roles[function.ownerID]?.name ?? "" : nil, function.settings)
    case .leave: session.settings.leave()
    case .endTransaction(let commits, let isChained): try await end(transaction, commits: commits, isChained: isChained)
    case .cursorNumber:
      session.routines.lastCursor += 1
      return RoutineAnswer(count: session.routines.lastCursor)
    case .nextRows(let pending):
      guard let pending = pending as? StoredAnswer, let batch = try await pending.source.next() else { break }
      var answer = RoutineAnswer()
      (answer.rows, answer.rest) = (batch.rows, pending)
      return answer
    }
    return RoutineAnswer()
  }

  private func end(_ transaction: SessionTransaction, commits: Bool, isChained: Bool) async throws(SQLError) {
    guard session.routines.mayCommit, transaction.savepoints.isEmpty, !session.settings.isInFunction else {
      throw SQLError(
        SQLState(rawValue: "2D000"), "invalid transaction termination",
        hint: "A procedure can do this only outside of transaction blocks and of blocks with EXCEPTION.")
    }
    session.routines.hasCommitted = true
    if commits { try await session.commitImplicitTransaction() } else { await session.transactionFailed() }
    session.transactions.beginImplicitly()
    if isChained { session.transaction?.takeModes(of: transaction) }
  }

  private func run(_ statement: NestedStatement, within parent: StatementScope) async throws(SQLError) -> RoutineAnswer
  {
    guard session.routines.depth < Self.maximumDepth else { throw Interpreter.tooDeep }
    try Self.checkIsAllowed(statement.tree)
    // It may wait for a session that needs the slot.
    try? session.services.local.pause(parent)
    let (outer, scope) = (session.routines, StatementScope(within: parent, sees: statement.sight))
    let around = (
      session.definitionName, session.definitionStatement.take(), session.filledView.take(),
      session.sequences.firstOfStatement, session.hidesRows
    )
    (session.scope, session.routines.statement, session.routines.depth) = (scope, statement, outer.depth + 1)
    session.routines.mayCommit = outer.mayCommit && statement.mayCommit && statement.tree.runsProcedure
    session.transaction?.hasNestedStatements = true
    session.transaction?.canRestart = false
    defer {
      scope.finish()
      if !parent.isOver { session.scope = parent }
      (session.routines.statement, session.routines.depth, session.routines.mayCommit) = (
        outer.statement, outer.depth, outer.mayCommit
      )
      (
        session.definitionName, session.definitionStatement, session.filledView, session.sequences.firstOfStatement,
        session.hidesRows
      ) = around
    }
    do {
      var command = session.plans.cachedCommand(statement.text, declaredTypes: [])
      // Several statements of one EXECUTE have the same text.
      if command?.tree != statement.tree {
        command = try await session.plans.command(statement.tree, text: statement.text, declaredTypes: [])
      }
      guard let command, let tree = command.tree else { return RoutineAnswer() }
      if command.kind != .select || tree.writesInWith { session.routines.effects += 1 }
      return try await collect(
        session.run(command, tree, statement.values, scope, endsTransaction: false), keeping: statement.keptRows)
    } catch { throw session.shown(error, scope) }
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
    if case .done(let outcome) = result { return RoutineAnswer(count: outcome.rowCount) }
    guard case .rows(let source) = result else { return RoutineAnswer() }
    defer { source.close() }
    var (answer, rest) = (RoutineAnswer(), RowStore?.none)
    answer.columns = source.columns.map { .init(name: $0.name, type: $0.type) }
    while let batch = try await source.nextBatch(maximumRows: WriteExecution.sliceRows) {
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
  var rows: [[StoredValue]] { (0..<rowCount).map { Array(self[$0]) } }
}

extension ComputeSession {
  /// Runs the body on a thread of the local engine.
  func interpreting<Result: Sendable>(_ body: @escaping @Sendable (Interpreter) throws -> Result) async throws(SQLError)
    -> Result
  {
    try await inScope { (scope) throws(SQLError) in
      try await services.local.interpret(body, context: localContext, scope: scope)
    }
  }
}
