import EventLoop
import PreparedStatements
import SQLAnalysis
import SQLTypes
import SessionCore
import WriteRequests

/// A routine's query that goes to its shard in the request of the writes before it. It reads the newest rows and locks none.
@LoopActor
package struct FollowingQuery {
  let command: PreparedCommand
  let analyzed: AnalyzedStatement
  let columnCount: Int
  private(set) var fragment: WriteFragment

  /// nil if the query needs a request of its own.
  package init?(_ command: PreparedCommand, _ parameters: [StoredValue], _ runner: StatementRunner) {
    let session = runner.session
    guard let transaction = session.transaction, !transaction.isRepeatableRead, transaction.snapshotOfQueries == nil,
      transaction.watches.isEmpty, runner.transactions.needsNoSnapshot, runner.queries.formerRoutes == nil,
      runner.cursors.occupant == nil, session.audit == nil, command.literals == nil,
      let analyzed = runner.plans.shared(command), analyzed.fitsOneRequest, !analyzed.isVolatile,
      case .query(let plan) = analyzed.plan, plan.locks == nil, plan.readLocks.isEmpty,
      case .pushdown(let bound) = plan.bind(parameters), bound.tablets.allSatisfy({ $0.copies.isEmpty }),
      let values = runner.expressions.evaluateAtOnce(bound.parameters)
    else { return nil }
    (self.command, self.analyzed, columnCount) = (command, analyzed, plan.columnCount)
    fragment = WriteFragment(fragment: bound, rows: [values], kind: .query)
    fragment.followsWrites = true
  }

  /// Whether they go to its shard, and return no rows.
  func canFollow(_ writes: [WriteFragment]) -> Bool {
    !writes.isEmpty
      && writes.allSatisfy {
        $0.fragment.shardID == fragment.fragment.shardID && $0.fragment.columnCount == 0 && $0.affectedEntries == nil
          && $0.kind != .query
      }
  }
}
