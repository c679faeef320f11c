import Metadata
import SQLTypes

/// Finds rows of one INSERT that meet a row which ON CONFLICT DO UPDATE has already inserted or updated.
package struct InsertArbiter {
  /// The key by which ON CONFLICT finds rows. No update of the statement changes it.
  package struct Key: Sendable {
    /// With $1, $2 … for the columns of the proposed row. A part is null if the row is not in the index.
    package var parts: [PlanParameter]
    package var types: [SQLType]
    /// Whether DO UPDATE has a WHERE, so that only the tablet knows which rows are written.
    package var isConditional: Bool

    package init(parts: [PlanParameter], types: [SQLType], isConditional: Bool) {
      (self.parts, self.types, self.isConditional) = (parts, types, isConditional)
    }
  }

  private let types: [SQLType]
  private var written: Set<[StoredValue]> = []

  package init(_ plan: InsertPlan) { types = plan.arbiter?.types ?? [] }

  /// Notes the keys of proposed rows, in their order. Throws 21000 if one is that of a row that was written before.
  ///
  /// - Parameter isWritten: whether the row at this index is inserted or updated.
  package mutating func check(_ keys: [[StoredValue]], isWritten: (Int) -> Bool = { _ in true }) throws(SQLError) {
    for (index, values) in keys.enumerated() where !values.contains(.null) {
      let key = zip(values, types).map { KeyOrder.normalized($0, $1) }
      guard !written.contains(key) else {
        throw SQLError(
          .cardinalityViolation, "ON CONFLICT DO UPDATE command cannot affect row a second time",
          hint: "Ensure that no rows proposed for insertion within the same command have duplicate constrained values.")
      }
      if isWritten(index) { written.insert(key) }
    }
  }
}
