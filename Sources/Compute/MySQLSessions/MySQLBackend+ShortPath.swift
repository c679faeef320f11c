import EventLoop
import Execution
import MySQLParser
import MySQLWire
import PreparedStatements
import Running
import SQLTree
import SQLTypes
import SessionModel

// Statements without a task. They begin and end as in `executeOnce`, which takes over whatever has to wait.
extension MySQLBackend {
  /// Enough for START TRANSACTION READ WRITE.
  private static let blockStatementBytes = 32

  /// BEGIN or COMMIT, if the session has nothing else to do for it; nil for other statements.
  func blockStatement(_ text: MySQLText) -> Bound? {
    guard text.text.utf8.count <= Self.blockStatementBytes, nextOptions.isEmpty, session.state.tableLocks.kept == 0,
      let parsed = try? MySQLParser.parse(text.text, mode: variables.mode, arguments: []),
      case .transaction(let statement, takesSnapshot: false) = parsed.statement,
      statement.kind == .begin || statement.kind == .commit
    else { return nil }
    return Bound(command: PreparedCommand(text: text.text, tree: .transaction(statement)))
  }

  /// See `SessionBackend.runShort`. The answer must be given to `endShort`.
  func runShort(_ bound: Bound, then: @escaping @LoopActor (ShortAnswer) -> Void) -> ShortAnswer? {
    kind = bound.command.kind
    if kind != .transaction {
      // `open` uses them up, so it must not run twice.
      guard nextOptions.isEmpty else { return .unfinished }
      shortStatement = try? open(bound.command)
      guard shortStatement != nil else { return .unfinished }
    }
    return session.runShort(bound.command, parameters: bound.parameters, endsTransaction: true, then: then)
  }

  /// false: the next call must be `run` with the same statement.
  func endShort(_ bound: Bound, _ answer: ShortAnswer) -> Bool {
    if case .unfinished = answer, !session.runner.hasUnfinishedStatement {
      // Nothing was sent. The statement starts again, without the warnings of its values.
      if let statement = shortStatement.take() { close(statement) }
      return false
    }
    guard case .done(let outcome, let rows) = answer, session.commitsAtOnce() else {
      shortStatement?.shortAnswer = answer
      return false
    }
    if let statement = shortStatement.take() {
      note(outcome)
      close(statement)
      noteUpdatedCounters(bound.command)
      warnOfChanges(by: bound.command)
    }
    variables.rowCount = rows == nil ? completion.affectedRows : -1
    session.state.releaseUnusedLocks()
    return true
  }
}
