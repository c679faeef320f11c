import EventLoop
import Execution
import Metadata
import PreparedStatements
import SQLAnalysis
import SQLTypes

/// Evaluates the filters of publications and the keys of indexes for logged rows, as queries of an idle session.
@LoopActor
final class RowExpressions {
  /// Expressions over the columns of a table.
  struct Query: Hashable {
    fileprivate let text: String
    fileprivate let types: [UInt32]
    fileprivate let attributes: [Int]

    /// - Parameter conditions: one of them must hold, if there are any.
    init(_ expressions: [String], of table: TableDefinition, whereAny conditions: [String]) {
      let columns = table.columns.enumerated().map { place, column in
        "$\(place + 1)" + (column.type.collation.map { " COLLATE " + $0.name.quoted(with: "\"") } ?? "") + " AS "
          + column.name.quoted(with: "\"")
      }
      let list = expressions.isEmpty ? "1" : expressions.map(StoredExpression.enclosed).joined(separator: ", ")
      let condition = conditions.isEmpty ? "true" : conditions.map(StoredExpression.enclosed).joined(separator: " OR ")
      text =
        "SELECT \(list) FROM (SELECT \(columns.joined(separator: ", "))) \(table.name.quoted(with: "\"")) WHERE \(condition)"
      types = table.columns.map(\.type.oid)
      attributes = table.columns.indices.map { table.attributeNumber(ofColumn: $0 + 1) }
    }
  }

  private let session: ComputeSession
  private var statements: [Query: any ParsedStatement] = [:]

  init(_ session: ComputeSession) { self.session = session }

  /// nil if the row, which has a value for each attribute number, meets no condition.
  func values(_ query: Query, of row: [StoredValue]) async throws(SQLError) -> [StoredValue]? {
    do throws(SQLError) {
      let statement =
        if let known = statements[query] { known } else {
          try await session.parse(query.text, parameterTypes: query.types)
        }
      statements[query] = statement
      var found: [StoredValue]?
      let parameters = query.attributes.map { row[$0 - 1] }
      if case .rows(let rows) = try await session.execute(statement, parameters: parameters, endsTransaction: true) {
        while let batch = try await rows.nextBatch(maximumRows: 2) { found = found ?? batch.rows.first }
      }
      try await session.commitImplicitTransaction()
      return found
    } catch {
      await session.transactionFailed()
      throw error
    }
  }
}
