import EventLoop
import Execution
import Metadata
import PreparedStatements
import SQLPlan
import SQLTypes

/// Evaluates the WHERE clauses of publications, as queries of the stream's session.
@LoopActor
final class RowFilter {
  private let session: ComputeSession
  private var statements: [ObjectID: (table: TableDefinition, filters: [String], statement: any ParsedStatement)] = [:]

  init(_ session: ComputeSession) { self.session = session }

  /// Whether one of the filters holds for the row, which has a value for each attribute number.
  func admits(_ row: [StoredValue], of table: TableDefinition, _ filters: [String]) async throws(SQLError) -> Bool {
    let statement = try await statement(table, filters)
    let values = table.columns.indices.map { row[table.attributeNumber(ofColumn: $0 + 1) - 1] }
    var count = 0
    if case .rows(let rows) = try await session.execute(statement, parameters: values, endsTransaction: true) {
      while let batch = try await rows.nextBatch(maximumRows: 2) { count += batch.rowCount }
    }
    try await session.commitImplicitTransaction()
    return count > 0
  }

  private func statement(_ table: TableDefinition, _ filters: [String]) async throws(SQLError) -> any ParsedStatement {
    if let known = statements[table.id], known.filters == filters, known.table.columns == table.columns {
      return known.statement
    }
    let columns = table.columns.enumerated().map { place, column in
      "$\(place + 1)" + (column.type.collation.map { " COLLATE " + $0.name.quoted(with: "\"") } ?? "") + " AS "
        + column.name.quoted(with: "\"")
    }
    let statement = try await session.parse(
      "SELECT 1 FROM (SELECT \(columns.joined(separator: ", "))) \(table.name.quoted(with: "\"")) WHERE "
        + filters.map(StoredExpression.enclosed).joined(separator: " OR "),
      parameterTypes: table.columns.map(\.type.oid))
    statements[table.id] = (table, filters, statement)
    return statement
  }
}
