import EventLoop
import Metadata
import Plans
import SQLTypes

/// Words a shard's report of a violated constraint as PostgreSQL does, with the names from the catalog.
@LoopActor
package final class ConstraintErrors {
  let image: Image

  package init(image: Image) { self.image = image }

  func worded(_ error: SQLError, _ violation: ConstraintViolation, _ request: ShardRequest) -> SQLError {
    guard let tablet = image.tablets[violation.tabletID], let table = image.tables[tablet.tableID] else { return error }
    let schema = image.schemas[table.schemaID]?.name
    switch violation.kind {
    case .notNull:
      guard let column = violation.columns.first else { return error }
      return SQLError(
        .notNullViolation,
        "null value in column \"\(column)\" of relation \"\(table.name)\" violates not-null constraint",
        detail: error.detail, schema: schema, table: table.name, column: column)
    case .check:
      guard let name = violation.name else { return error }
      return SQLError(
        .checkViolation, "new row for relation \"\(table.name)\" violates check constraint \"\(name)\"",
        detail: error.detail, schema: schema, table: table.name, constraint: name)
    case .unique:
      guard let index = index(of: table, violation) else { return error }
      return SQLError(
        .uniqueViolation, "duplicate key value violates unique constraint \"\(index.name)\"",
        detail: error.detail, schema: schema, table: table.name,
        constraint: index.name)
    }
  }

  /// Finds the violated index by name, or by its columns if the engine knows only those.
  private func index(of table: TableDefinition, _ violation: ConstraintViolation) -> IndexDefinition? {
    if let id = violation.indexID { return image.indexes[id] }
    let unique = image.indexes(of: table.id).filter(\.isUnique)
    if let name = violation.name, let index = unique.first(where: { $0.name == name }) { return index }
    let columns = Set(texts: violation.columns)
    guard !columns.isEmpty else { return nil }
    // The engine names an index with expressions.
    return unique.first { index in
      let numbers = index.parts.compactMap { $0.bareColumn(in: table) }
      return numbers.count == index.parts.count && Set(texts: numbers.map { table.columns[$0 - 1].name }) == columns
    }
  }
}
