import Metadata
import Queries
import SQLAnalysis
import SQLTypes

extension RowwiseWrite {
  /// Computes the generated columns that call routines, for changes of one event that have passed their BEFORE triggers.
  func computeColumns(of changes: inout [Change]) async throws {
    guard let event = changes.first?.event,
      let columns = (event == .insert ? plan.insertion?.computed : plan.changes[event]?.computed)?.columns
    else { return }
    for (column, value) in columns {
      let results = try await writes.expressions.evaluate(changes.map { value.bound($0.new ?? []) })
      for (place, result) in results.enumerated() { changes[place].new?[column] = result }
    }
  }

  /// Tests the CHECK constraints that tablets cannot, for changes of one event.
  func testComputedChecks(on changes: [Change]) async throws {
    guard let event = changes.first?.event else { return }
    for check in (event == .insert ? plan.insertion?.computed : plan.changes[event]?.computed)?.checks ?? [] {
      let rows = try changes.compactMap { change -> (table: ObjectID, values: [StoredValue])? in
        guard let new = change.new, let id = try (leaf(for: new) ?? change.leaf)?.tableID else { return nil }
        return check.tables.contains(id) ? (id, new) : nil
      }
      let results = try await writes.expressions.evaluate(rows.map { check.condition.bound($0.values) })
      if let place = results.firstIndex(of: .boolean(false)) {
        throw violation(ofCheck: check.name, session.image.tables[rows[place].table] ?? plan.table)
      }
    }
  }

  func violation(ofCheck name: String, _ table: TableDefinition) -> SQLError {
    SQLError(
      .checkViolation, "new row for relation \"\(table.name)\" violates check constraint \"\(name)\"",
      schema: session.image.schemas[table.schemaID]?.name, table: table.name, constraint: name)
  }

  /// Computes the index values of updated rows that are about to be inserted again, and keeps them for the key checks.
  func computeIndexValues(ofMoved changes: inout [Change]) async throws -> [[StoredValue]]? {
    guard let computed = plan.insertion?.computed, !computed.indexValues.isEmpty else { return nil }
    let rows = try await writes.indexValues(computed, of: changes.map { $0.new ?? [] })
    for (place, values) in rows.enumerated() {
      changes[place].indexValues = Dictionary(uniqueKeysWithValues: zip(computed.indexPositions, values))
    }
    return rows
  }
}

extension WriteExecution {
  /// The values of the hidden columns for each of these complete rows.
  func indexValues(_ computed: ComputedValues, of rows: [[StoredValue]]) async throws(SQLError) -> [[StoredValue]] {
    var extended = rows
    for value in computed.indexValues {
      let results = try await expressions.evaluate(extended.map { value.bound($0) })
      for (place, result) in results.enumerated() { extended[place].append(result) }
    }
    return extended.map { Array($0.suffix(computed.indexValues.count)) }
  }
}
