import Metadata
import SQLPlan
import SQLTypes

/// EXPLAIN VERBOSE: how the tablets find rows, which only their engine knows.
extension ExplainCommand {
  /// A line for each step of SQLite's plan, for one tablet of each table.
  func accessPaths(
    _ plan: QueryPlan, _ parameters: [StoredValue], _ scope: StatementScope
  ) async throws(SQLError) -> [String] {
    session.transactions.beginImplicitly()
    let fragments: [Fragment]
    switch plan.bind(parameters) {
    case .pushdown(let fragment): fragments = [fragment]
    case .merge(let all, _): fragments = Array(all.prefix(1))
    case .local(let inputs, _, _):
      fragments = inputs.compactMap { $0.fragments?.first }
    }
    var lines: [String] = []
    for var fragment in fragments {
      fragment.sql = "EXPLAIN QUERY PLAN " + fragment.sql
      fragment.columnCount = 4
      let explained = fragment
      let steps = try await session.withReplanning(scope) { () throws(AttemptFailure) in
        let source = try await session.queries.read([explained], columnCount: 4, scope)
        return try await failingAsync { () throws(SQLError) in
          try await session.queries.drain(source, 4, scope)
        }
      }
      for row in 0..<steps.rowCount { lines.append("Tablet: " + named(steps[row].last?.textValue ?? "")) }
    }
    return lines
  }

  /// The step with the names of indexes instead of their ids: `i123`, and `k123_1` for the keys of a GIN index.
  private func named(_ step: String) -> String {
    step.split(separator: " ", omittingEmptySubsequences: false).map { word in
      guard let kind = word.first, kind == "i" || kind == "k",
        let number = UInt32(word.dropFirst().prefix { $0.isNumber }),
        let index = session.image.indexes[ObjectID(rawValue: number)]
      else { return String(word) }
      return index.name
    }.joined(separator: " ")
  }
}
