import PreparedStatements
import SQLAnalysis
import SQLTree
import SQLTypes
import SessionCore
import SessionModel

extension StatementRunner {
  /// Begins an insert whose rows the client has yet to send.
  package func copy(
    into name: RelationName, columns names: [String], where filter: Expression?, _ options: CopyOptions, text: String,
    verbatim: VerbatimCopy?, _ scope: StatementScope, endsTransaction: Bool
  ) async throws(SQLError) -> StatementResult {
    transactions.beginStatement(isLast: endsTransaction)
    let (analyzed, columns) = try await lockCommands.planning {
      () throws(SQLError) -> (analyzed: AnalyzedStatement, columns: [OutputColumn]) in
      var planner = session.planner()
      planner.verbatim = verbatim
      return try planner.planCopyFrom(name, columns: names, text: text)
    } dependencies: {
      $0.analyzed.dependencies
    }
    var refusal: SQLError?
    do { try admission.admit(analyzed, of: PreparedCommand(text: text, tree: nil), scope) } catch {
      // As in PostgreSQL, this comes after the rows were asked for. Otherwise psql would run them as statements.
      guard error.sqlState == .wrongObjectType else { throw error }
      refusal = error
    }
    guard case .write(let usual) = analyzed.plan else { throw SQLError(.internalError, "the plan of COPY is no write") }
    let plan = try await writes.choose(usual, of: analyzed)
    let source: InsertPlan.Source? =
      if case .insert(let insert) = plan {
        insert.source
      } else if case .rowwise(let rowwise) = plan, case .rows(let source, _) = rowwise.source { source } else { nil }
    guard case .rows(let slots)? = source else {
      throw SQLError(.internalError, "a plan of COPY without slots")
    }
    let condition = try filter.map { (condition) throws(SQLError) in
      try session.planner().copyCondition(condition, of: name, text: text)
    }
    // If it fails, the savepoint goes with the other hidden ones.
    let start =
      analyzed.readsAfterWriting || hasStableTriggers(analyzed) ? transactions.markStart(of: scope) : nil
    return .copyIn(
      TableCopySink(
        runner: self, scope: scope, plan: plan, slots: slots, condition: condition, options: options,
        tableName: name.name,
        columns: columns.map { CopyColumn(name: $0.name, type: $0.type) }, endsTransaction: endsTransaction,
        refusal: refusal, start: start))
  }
}
