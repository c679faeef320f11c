import EventLoop
import Metadata
import SQLPlan
import SQLTypes
import SessionModel
import StorageModel

/// A query that one request to one shard answers. Nothing has to be waited for but the answer, so it runs by callbacks,
/// without a task. It passes the same checks as in `QueryExecution`, which runs whatever meets something unusual.
@LoopActor
private final class LookUp: StatementResource {
  let scope: StatementScope
  var cancel: (@LoopActor () -> Void)?

  init(_ scope: StatementScope) { self.scope = scope }

  func interrupt() { cancel?() }

  func release() { cancel?() }
}

extension ComputeSession {
  package func lookUp(
    _ statement: any ParsedStatement, parameters: [StoredValue], then: @escaping @LoopActor (LookUpAnswer) -> Void
  ) -> Bool {
    guard let command = statement as? PreparedCommand, let columns = command.columns, statementsLeft == 0,
      statementSettings.replicaReading == nil,
      transaction?.readsAlone ?? (!settings.belongToTransaction && statementSettings.isolation != "serializable"),
      let analyzed = plans.valid(command), case .query(let plan) = analyzed.plan,
      plan.pushdown != nil, plan.locks == nil, analyzed.subqueryLocks.isEmpty, plan.rowLocks == nil,
      plan.rowCounts.isEmpty, !columns.isEmpty
    else { return false }
    let now = services.now
    guard
      case .pushdown(let fragment) = plan.bind(
        command.literals ?? parameters, reading: .nearest(Int(truncatingIfNeeded: now))),
      let values = fragment.constants, case let fragments = [ShardFragment(fragment, values)],
      transaction.map({ !$0.mustJoin(fragment.shardID) && !$0.hasMoved(fragments) }) ?? true
    else { return false }
    do throws(SQLError) { try catalog.checkAccess(analyzed.dependencies) } catch { return false }
    do throws(SQLError) { try admitStatement() } catch {
      // The caller expects the answer in a later turn of the loop.
      LoopActor.start { then(.failed(error)) }
      return true
    }
    if transaction != nil {
      transactions.beginStatement(canRestart: false, isLast: false)
      lockCommands.hold(analyzed.dependencies)
    }
    let request = queries.request(fragment.shardID, fragments)
    let lookUp = LookUp(newScope())
    lookUp.cancel = services.shards.ask(request) { [self] answers in
      lookUp.cancel = nil
      let answer = self.answer(answers, request, columns, lookUp.scope)
      lookUp.scope.giveBack(lookUp)
      if case .rows(_, let rows) = answer { lookUp.scope.run?.outcome = .selected(rows: rows.rowCount) }
      finish(lookUp.scope)
      then(answer)
    }
    guard lookUp.cancel != nil else {
      lookUp.scope.finish()
      return false
    }
    began(command, parameters, lookUp.scope)
    scope = lookUp.scope
    lookUp.scope.take(lookUp, .shardRequest)
    return true
  }

  private func answer(
    _ answers: Result<[ShardAnswer], ShardFailure>, _ request: ShardRequest, _ columns: [ResultColumn],
    _ scope: StatementScope
  ) -> LookUpAnswer {
    if let reason = scope.failure { return .failed(reason) }
    do {
      var batches: [RowBatch] = []
      for case .rows(let fragment, let rowCount, let values) in try answers.get() {
        let rows = ShardReader.Rows(fragment: fragment, rowCount: rowCount, values: values)
        batches.append(try rows.batch(columnCount: columns.count))
      }
      if batches.count == 1 { return .rows(columns, batches[0]) }
      return .rows(
        columns,
        RowBatch(
          columnCount: columns.count, rowCount: batches.reduce(0) { $0 + $1.rowCount },
          values: batches.flatMap(\.values)))
    } catch let error as SQLError {
      return .failed(error)
    } catch let failure as ShardFailure {
      guard case .statement = failure else { return .again }
      return .failed(ConstraintErrors(image: image).sqlError(failure, request: request))
    } catch {
      return .again
    }
  }
}

extension Fragment {
  /// The values of its parameters; nil if some have to be computed.
  fileprivate var constants: [StoredValue]? {
    var values: [StoredValue] = []
    values.reserveCapacity(parameters.count)
    for parameter in parameters {
      guard case .constant(let value) = parameter else { return nil }
      values.append(value)
    }
    return values
  }
}

extension ShardFragment {
  /// The fragment as it is sent, with the values of its parameters.
  init(_ fragment: Fragment, _ values: [StoredValue]) {
    self.init(
      tablets: fragment.tablets.map(\.reference), sql: fragment.sql, parameters: RowCodec.encode(values),
      parameterColumns: values.count, parameterRows: values.isEmpty ? 0 : 1, isWrite: fragment.isWrite,
      resultColumns: fragment.columnCount)
  }
}
