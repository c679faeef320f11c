import EventLoop
import Execution
import Metadata
import SQLTypes
import SessionCore
import StorageModel

/// A change of a table that the log knows while it is carried out (`SchemaChange`), because rows are copied before it
/// takes effect, or checked afterwards, while others write. If this compute node ends before, a manager has the log take
/// back what was recorded.
@LoopActor
final class SchemaChangeRun {
  private static let lookMilliseconds = 5

  private let session: ComputeSession
  private let table: ObjectID
  private let text: String
  private let scope: StatementScope
  /// nil: the log does not know it.
  private var id: SchemaChangeID?
  private var copySteps = 0
  /// What a failure takes back.
  private var undo = SchemaChangeUndo()

  init(_ session: ComputeSession, _ table: ObjectID, text: String, _ scope: StatementScope) {
    self.session = session
    self.table = table
    self.text = text
    self.scope = scope
    session.services.changingSessions.insert(session.state.reference)
  }

  /// Call it at the end of the statement, however it ends.
  func end() { session.services.changingSessions.remove(session.state.reference) }

  private var image: Image { session.services.metadata.image }

  /// Has the shards copy the rows of tables for the definitions that they are to get. Returns once that is done, and the
  /// copies are kept current.
  ///
  /// - Parameter undo: what the change will record that must hold for all rows, and is checked afterwards.
  func prepare(_ copies: [TableCopy], undo: SchemaChangeUndo) async throws(SQLError) {
    self.undo = undo
    guard !copies.isEmpty else { return }
    try await begin(copies, undo: undo)
    do {
      try await untilCopied()
    } catch {
      await fail(error)
      throw error
    }
  }

  /// The same without waiting for the copies.
  ///
  /// - Parameter check: one that the table has until the change takes effect or fails. Then `undo` must be empty.
  func begin(
    _ copies: [TableCopy], undo: SchemaChangeUndo, holding check: CheckDraft? = nil, preconditions: [Precondition] = []
  ) async throws(SQLError) {
    var work = SchemaChangeWork(session: session.state.reference, copies: copies)
    copySteps = copies.count * work.stepsPerCopy
    var steps = copies.flatMap { copy in
      (0..<work.stepsPerCopy).map { "copying the rows of \(copy.table.name), \($0 * 100 / work.stepsPerCopy) %" }
    }
    steps.append("taking the new definition")
    if !undo.isEmpty {
      steps.append("checking the rows")
      work.undo = undo
      work.undo?.fromStep = copySteps + 1
    }
    if let name = check?.name { work.undo = SchemaChangeUndo(constraints: [name]) }
    let plan = Command.schemaChange(.plan(table, text: statement, steps: steps, work: work))
    let checks = check.map { [Command.alterTable(table, [.addCheck($0)])] } ?? []
    learn(try await session.state.appendAtOnce([plan] + checks, preconditions: preconditions))
  }

  /// The statement, as far as it is kept.
  private var statement: String {
    guard text.utf8.count > SchemaStatement.maximumLength else { return text }
    return String(decoding: text.utf8.prefix(SchemaStatement.maximumLength - 4), as: UTF8.self) + " …"
  }

  /// Returns once the rows are copied, and the copies are kept current.
  func untilCopied() async throws(SQLError) {
    guard let id else { return }
    while true {
      try scope.check()
      guard let change = image.schemaChanges.open[id] else { throw failure(image.schemaChanges.ended[id]) }
      if change.isCopied, !change.isPaused { return }
      try? await loopSleep(milliseconds: Self.lookMilliseconds)
    }
  }

  /// Shards say `23505 duplicate key …`.
  private func failure(_ change: SchemaChange?) -> SQLError {
    let reason = change?.reason ?? ""
    let code = reason.prefix(5)
    if code.count == 5, code.allSatisfy({ $0.isASCII && ($0.isNumber || $0.isUppercase) }),
      reason.dropFirst(5).first == " "
    {
      return SQLError(SQLState(rawValue: String(code)), String(reason.dropFirst(6)))
    }
    return SQLError(.queryCanceled, "canceling statement: the schema change was ended", detail: reason)
  }

  /// The commands with which the change takes effect.
  func recording(_ commands: [Command]) -> [Command] {
    if let id { return commands + [.schemaChange(.completeStep(id, step: copySteps + 1))] }
    guard !undo.isEmpty else { return commands }
    let work = SchemaChangeWork(session: session.state.reference, undo: undo)
    return [.schemaChange(.plan(table, text: statement, steps: ["checking the rows"], work: work))] + commands
  }

  /// Takes the answer of the record with them.
  func learn(_ events: [Event]) {
    for case .schemaChange(.planned(let plan)) in events { id = plan.id }
  }

  /// The rows have been checked.
  ///
  /// - Parameter commands: what else is recorded with that.
  func complete(_ commands: [Command]) async throws(SQLError) {
    guard let id, let change = image.schemaChanges.open[id] else {
      try checkNotFailed()
      if !commands.isEmpty { try await session.append(commands) }
      return
    }
    do {
      try await session.state.appendAtOnce(commands + [.schemaChange(.completeStep(id, step: change.plan.steps.count))])
    } catch {
      try checkNotFailed()
      throw error
    }
  }

  /// A shard or a manager may have ended it.
  private func checkNotFailed() throws(SQLError) {
    guard let id, image.schemaChanges.open[id] == nil else { return }
    guard let change = image.schemaChanges.ended[id] else {
      throw SQLError(
        .transactionResolutionUnknown, "it is unknown whether the schema change was completed",
        detail: "It has ended, and the metadata log keeps only the last \(SchemaChangeTable.maximumEnded) outcomes.",
        hint: "Look whether it is there before you repeat it.")
    }
    if change.outcome == .failed { throw failure(change) }
  }

  /// The log takes back what was recorded. Returns once it has, or after a first failure; then the attempts continue.
  func fail(_ error: SQLError) async {
    guard let id else { return }
    self.id = nil
    // RAISE can put a row's value anywhere in a message, and the client gets the error itself.
    await session.services.fail(id, "the statement has failed with SQLSTATE \(error.sqlState.rawValue)").value
  }
}

extension ComputeSession {
  /// Waits until no other session changes the table in steps.
  func awaitSchemaChange(of table: ObjectID, _ scope: StatementScope) async throws(SQLError) {
    while services.metadata.image.schemaChanges.ofObject[table] != nil {
      try scope.check()
      try? await loopSleep(milliseconds: 10)
    }
    try scope.check()
  }
}
