import Execution
import Metadata
import MySQLParser
import PreparedStatements
import RowStreams
import SQLPlanner
import SQLTree
import SQLTypes
import SessionCore
import SessionModel
import ShardClient

/// EXPLAIN in MariaDB's columns.
extension ExplainCommand {
  /// - Parameter variant: `extended`, `partitions` or empty.
  func table(
    of tree: Statement, _ analyzed: AnalyzedStatement, _ parameters: [StoredValue], variant: String,
    _ scope: StatementScope
  )
    async throws(AttemptFailure) -> any RowSource
  {
    var rows: [TabularPlan.Row] = [
      ["id": "1", "select_type": "INSERT", "table": tree.writtenRelation?.name ?? "", "type": "ALL"]
    ]
    if let found = try await failingAsync({ () throws(SQLError) in try await search(of: tree, analyzed) }) {
      let plan = found.knowing(await session.expressions.sessionValues(of: found.sessionExpressions, parameters))
      let steps = try await steps(of: Self.samples(of: plan, parameters, withLookups: true), scope)
      rows = TabularPlan(relations: plan.relations, parameters: parameters, image: session.image).rows(steps)
    }
    let names: [String?] = [
      "id", "select_type", "table", variant == "partitions" ? variant : nil, "type", "possible_keys", "key", "key_len",
      "ref", "rows",
      variant == "extended" ? "filtered" : nil, "Extra",
    ]
    let columns = names.compactMap(\.self).map { ResultColumn(name: $0, type: $0 == "id" ? .int8 : .text) }
    let values = rows.map { row in
      columns.map { column -> StoredValue in
        row[column.name].map { column.type == .int8 ? .integer(Int64($0) ?? 1) : .text($0) } ?? .null
      }
    }
    return session.runner.rows(columns, StaticSource(RowBatch(columnCount: columns.count, rows: values)), scope) { _ in
      .command("EXPLAIN")
    }
  }

  /// The query that finds the statement's rows; nil for INSERT … VALUES.
  private func search(of tree: Statement, _ analyzed: AnalyzedStatement) async throws(SQLError) -> QueryPlan? {
    // Shards explain only queries.
    func query(
      _ table: RelationName, _ alias: String?, _ condition: Expression?, _ with: WithClause?, _ mode: MySQLMode?
    ) async throws(SQLError) -> QueryPlan? {
      let from = FromItem.table(table, alias: alias.map { TableAlias(name: $0, columnNames: []) })
      var query = SelectStatement(
        [.column([], isStar: true, location: -1)], from: [from], where: condition, mode: mode ?? [])
      query.with = with
      let planned = try await session.plans.inner(.select(query), text: "\0", declaredTypes: [])
      return if case .query(let plan)? = planned.analyzed?.plan { plan } else { nil }
    }
    switch (analyzed.plan, tree) {
    case (.query(let plan), _): return plan
    case (_, .insert(let insert)):
      guard case .query(let source) = insert.source else { return nil }
      if case .values = source.body { return nil }
      if case .write(.insert(let plan)) = analyzed.plan, case .query(let query, _) = plan.source { return query }
      if case .write(.rowwise(let plan)) = analyzed.plan, case .rows(.query(let query, _), _) = plan.source {
        return query
      }
      return nil
    case (.write(.rowwise(let plan)), _): return plan.search?.query
    case (_, .update(let write)):
      return try await query(write.table, write.alias, write.condition, write.with, write.mysql?.mode)
    case (_, .delete(let write)):
      return try await query(write.table, write.alias, write.condition, write.with, write.mysql?.mode)
    default: return nil
    }
  }
}
