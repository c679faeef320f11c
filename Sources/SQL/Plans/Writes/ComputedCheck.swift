import Metadata
import SQLTypes

/// A CHECK constraint that tablets cannot evaluate, because it calls a routine or reads the session, as `current_setting` does. The compute
/// node tests it for each written row.
package struct ComputedCheck: Sendable {
  package let name: String
  /// $1, $2 … stand for the columns of the row.
  package let condition: PlanParameter
  /// The partitions that have it, or the table itself.
  package let tables: Set<ObjectID>

  package init(name: String, condition: PlanParameter, tables: Set<ObjectID>) {
    (self.name, self.condition, self.tables) = (name, condition, tables)
  }

  private static let mark = "'computed check "

  /// What tablets get instead. It is always true, and equal only for equal checks.
  package static func placeholder(for expression: String) -> String { "\(mark)\(expression.utf8.fnvHash)' NOTNULL" }

  /// Whether a check with this `storageExpression` is computed.
  package static func isPlaceholder(_ text: String) -> Bool { text.hasPrefix(mark) && text.hasSuffix("' NOTNULL") }
}
