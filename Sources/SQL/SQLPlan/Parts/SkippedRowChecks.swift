import Metadata
import SQLTypes

/// The constraints for rows that an UPDATE skips because an earlier part of its statement has updated or deleted them.
///
/// PostgreSQL computes and checks the new row before it notices that. No tablet gets such a row, so the compute node checks it.
package struct SkippedRowChecks: Sendable {
  package let generated: [ComputedValues.Generated]
  /// The CHECK constraints of the table and its partitions, by their texts. $1, $2 … stand for the columns.
  package private(set) var conditions: [ExactText: PlanParameter] = [:]

  init(_ table: TableDefinition, assigned: [Int], _ analyzer: Analyzer) throws(SQLError) {
    generated = try ComputedValues.generated(from: assigned, of: table, analyzer)
    let stored = TableExpressions(table, analyzer.planner)
    for check in ([table] + analyzer.planner.image.leaves(of: table.id)).flatMap(\.checks) {
      guard case let text = ExactText(check.expression), conditions[text] == nil else { continue }
      // Only a tablet can evaluate a check that reads a system column.
      conditions[text] = try? stored.parameter(stored.analyze(check.expression))
    }
  }
}
