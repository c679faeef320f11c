import EventLoop
import PreparedStatements
import Running
import SQLTree
import SQLTypes
import SessionCore

/// PREPARE, EXECUTE and DEALLOCATE as statements.
@LoopActor
package struct PreparedStatementCommands {
  let runner: StatementRunner
  var session: SessionState { runner.session }

  package init(_ runner: StatementRunner) { self.runner = runner }

  /// Evaluates the arguments of EXECUTE. Throws 42601 unless there is one for each parameter.
  package func values(of arguments: [Expression], for name: String, text: String) async throws(SQLError)
    -> [StoredValue]
  {
    let types = try runner.plans.command(named: name).parameterTypes
    guard arguments.count == types.count else {
      throw SQLError(
        .syntaxError, "wrong number of parameters for prepared statement \"\(name)\"",
        detail: "Expected \(types.count) parameters but got \(arguments.count).")
    }
    runner.transactions.beginImplicitly()
    return try await runner.expressions.scalarValues(arguments, types, text: text)
  }

  package func run(
    _ tree: Statement, _ command: PreparedCommand, _ scope: StatementScope, endsTransaction: Bool
  ) async throws(SQLError) -> StatementResult {
    switch tree {
    case .prepare(let name, let types, let inner):
      try await prepare(name, types, inner, text: command.text)
      return .done(.command("PREPARE"))
    case .execute(let name, let arguments):
      return try await execute(name, arguments, text: command.text, scope, endsTransaction: endsTransaction)
    case .deallocate(let name):
      return .done(.command(try deallocate(name)))
    default: throw SQLError(.internalError, "not a statement about prepared statements")
    }
  }

  private func prepare(
    _ name: String, _ types: [TypeName], _ inner: Statement, text: String
  ) async throws(SQLError) {
    guard runner.plans.prepared[name] == nil else {
      throw SQLError(.duplicatePreparedStatement, "prepared statement \"\(name)\" already exists")
    }
    switch inner {
    case .select, .insert, .update, .delete, .merge: break
    default:
      throw SQLError(.featureNotSupported, "PREPARE of such a statement is not supported")
    }
    let planner = session.planner()
    var oids: [UInt32] = []
    for type in types {
      let resolved = try planner.resolve(type, text: text)
      oids.append(resolved.oid == SQLType.unknown.oid ? 0 : resolved.oid)
    }
    runner.plans.prepared[name] = try await runner.plans.inner(inner, text: text, declaredTypes: oids)
    runner.plans.prepared[name]?.preparedMicroseconds = session.statementMicroseconds
    runner.plans.prepared[name]?.preparedInTransaction = session.endedTransactions
  }

  private func execute(
    _ name: String, _ arguments: [Expression], text: String, _ scope: StatementScope, endsTransaction: Bool
  ) async throws(SQLError) -> StatementResult {
    let command = try runner.plans.command(named: name)
    let values = try await values(of: arguments, for: name, text: text)
    runner.log.measure(command)
    return try await runner.result(of: command, values, scope, endsTransaction: endsTransaction)
  }

  private func deallocate(_ name: String?) throws(SQLError) -> String {
    guard let name else {
      runner.plans.prepared = [:]
      _ = session.client?.deallocatePreparedStatement(named: nil)
      return "DEALLOCATE ALL"
    }
    guard runner.plans.prepared.removeValue(forKey: name) == nil else { return "DEALLOCATE" }
    guard session.client?.deallocatePreparedStatement(named: name) == true else {
      throw SQLError(.invalidSQLStatementName, "prepared statement \"\(name)\" does not exist")
    }
    return "DEALLOCATE"
  }
}
