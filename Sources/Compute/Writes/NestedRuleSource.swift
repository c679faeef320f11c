import EventLoop
import Metadata
import RowStreams
import SQLAnalysis
import SQLRoutines
import SQLTypes
import SessionCore

/// The rows of a command that fires further rules. PostgreSQL copies the outer statement into their commands too, so each of
/// those computes the rows anew, with the volatile values that it reads.
@LoopActor
final class NestedRuleSource: RuleSource {
  private let outer: RuleCommand
  private let statement: NestedStatement
  /// The session's state in the outer statement.
  private let context: (scope: StatementScope?, statement: NestedStatement?, rows: RowStore?, depth: Int)
  /// It is the outer statement's to handle, for example by planning again.
  private(set) var failure: (any Error)?

  private var session: SessionState { outer.rules.session }

  init(_ outer: RuleCommand, _ statement: NestedStatement) {
    let session = outer.rules.session
    (self.outer, self.statement) = (outer, statement)
    context = (session.scope, session.routines.statement, session.routines.ruleRows, session.routines.depth)
  }

  /// false within the command's triggers and functions.
  var isOfRunningStatement: Bool { session.routines.depth == context.depth + 1 }

  func drawsValues(reading reads: [Int: Int], of target: TableDefinition) -> Bool {
    outer.drawsValues(reading: outerReads(reads, target))
  }

  /// Sets the session's `ruleRows` for a step that reads these columns of the command's target.
  func computeRows(reading reads: [Int: Int], of target: TableDefinition) async throws {
    let inner = (session.scope, session.routines.statement)
    (session.scope, session.routines.statement) = (context.scope, context.statement)
    session.routines.ruleRows = context.rows
    defer { if context.scope?.cancellation.isOver != true { (session.scope, session.routines.statement) = inner } }
    do { session.routines.ruleRows = try await outer.checkedRows(reading: outerReads(reads, target)) } catch {
      failure = error
      throw SQLError(.internalError, "the statement that fired rule \"\(outer.rule.name)\" has failed")
    }
  }

  private func outerReads(_ reads: [Int: Int], _ target: TableDefinition) -> [Int: Int] {
    outer.command.reads(within: reads, statement.tree, target: target, table: outer.rules.plan.table)
  }
}
