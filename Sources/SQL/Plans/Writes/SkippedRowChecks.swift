import Metadata
import SQLTypes

/// The constraints for rows that an UPDATE skips because an earlier part of its statement has updated or deleted them.
///
/// PostgreSQL computes and checks the new row before it notices that. No tablet gets such a row, so the compute node checks it.
package struct SkippedRowChecks: Sendable {
  package let generated: [ComputedValues.Generated]
  /// The CHECK constraints of the table and its partitions, by their texts. $1, $2 … stand for the columns.
  package var conditions: [ExactText: PlanParameter] = [:]

  package init(generated: [ComputedValues.Generated]) { self.generated = generated }
}
