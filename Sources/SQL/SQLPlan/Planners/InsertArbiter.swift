import Metadata
import SQLTypes

/// Finds rows of one INSERT that meet a row which ON CONFLICT DO UPDATE has already inserted or updated.
package struct InsertArbiter {
  /// The key by which ON CONFLICT finds rows. No update of the statement changes it.
  package struct Key: Sendable {
    /// With $1, $2 … for the columns of the proposed row. A part is null if the row is not in the index.
    package var parts: [PlanParameter]
    var types: [SQLType]
    /// Whether DO UPDATE has a WHERE, so that only the tablet knows which rows are written.
    package var isConditional: Bool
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

extension WriteAnalyzer {
  /// The key of an upsert of several rows.
  ///
  /// - Parameter values: what DO UPDATE assigns, over the relations `id` and `excluded`.
  /// - Throws: 0A000 if an update may change the key; the statement then runs row by row.
  func arbiterKey(
    _ index: IndexDefinition, _ table: TableDefinition, id: Int, excluded: Int,
    values: [(column: Int, value: TypedExpression)], isConditional: Bool
  ) throws(SQLError) -> InsertArbiter.Key {
    let (parts, condition) = try key(of: index, table, id: id)
    let assigned = Dictionary(uniqueKeysWithValues: values.map { ($0.column, $0.value.unwrapped) })
    for part in parts + [condition].compactMap({ $0 }) {
      // The part keeps its value if all that it reads is the existing row's, or all is the proposed row's.
      var sources: Set<Int?> = []
      part.visit { read in
        guard case .column(id, let index, _) = read else { return }
        if case .column(let relation, index, _) = assigned[index] ?? read {
          sources.insert(relation)
        } else {
          sources.insert(nil)
        }
      }
      guard sources.isSubset(of: [id]) || sources == [excluded] else {
        throw unsupported("ON CONFLICT of several rows that changes the key of index \"\(index.name)\"")
      }
    }
    let proposed = table.columns.indices.map { TypedExpression.parameter($0 + 1, column($0, of: id).type) }
    return InsertArbiter.Key(
      parts: try keyParameters(parts, condition, id: id, row: proposed), types: parts.map(\.type),
      isConditional: isConditional)
  }
}
