import Metadata
import SQLTypes

/// A unique index or exclusion constraint that tablets cannot enforce alone, and how a row's value in it is found.
package struct UniqueKey: Sendable, Hashable {
  package var indexID: ObjectID
  /// The columns on which the value depends, from 0. For written rows, these include hidden ones: see `position(ofValue:)`.
  package var columns: [Int]
  /// The parts of the value, with $1, $2 … for those columns; nil: they are the columns. A part is null if the row is not in
  /// the index.
  package var parts: [PlanParameter]?
  /// Whether values with nulls count. Then `parts` has one more at the end, which is null only if the row is not in the index.
  package var nullsAreEqual: Bool
  /// The column, from 0, that tells the piece of a row with the value; nil if none does, or that piece would not see a conflict.
  package var pieceColumn: Int?
  /// The functions that `parts` calls or has inlined.
  package var functions: [ExactText: [FunctionDefinition]] = [:]

  package init(indexID: ObjectID, columns: [Int], nullsAreEqual: Bool) {
    (self.indexID, self.columns, self.nullsAreEqual) = (indexID, columns, nullsAreEqual)
  }
}

extension PlanDependencies {
  /// Makes the plan invalid when a function of the checked keys is replaced.
  package mutating func useFunctions(of checks: ReferenceChecks?) {
    for check in checks?.distinct ?? [] { functions.merge(check.key.functions) { known, _ in known } }
  }
}
