import EventLoop
import Metadata
import SQLPlan
import SQLTypes
import SessionModel
import TabletSQL

/// CREATE UNIQUE INDEX on a table that has rows.
extension DefinitionCommands {
  /// Looks for rows that violate a new unique index. Misses rows that are written between this check and the creation
  /// of the index.
  ///
  /// - Throws: 23505 if two rows of the index agree in its whole key and no part of it is null.
  func checkUniqueness(
    _ draft: IndexDraft, in table: TableDefinition, _ scope: StatementScope
  ) async throws(SQLError) {
    guard !session.isNew(table.id) else { return }
    let parts = draft.parts
    // An index without the partition key will be refused anyway.
    if let partitioning = table.partitioning, !Set(partitioning.columns).isSubset(of: parts.map(\.column)) { return }
    let search = DuplicateSearch(table: table, parts: parts, condition: draft.options.condition?.expression)
    let found = try await session.queries.rows(ofOwn: search.query(in: session.image.sqlName(of: table)), [], scope)
    guard found.rowCount > 0 else { return }
    let index = draft.name ?? ([table.name] + table.indexColumnNames(parts) + ["idx"]).joined(separator: "_")
    throw search.error(Array(found[0]), index: index, session.image, session.conversionContext)
  }
}

/// Looks for two rows that a unique index would refuse.
struct DuplicateSearch {
  var table: TableDefinition
  var parts: [IndexDefinition.Part]
  /// Of a partial index.
  var condition: String?

  /// Gives the first such key, or no row.
  ///
  /// - Parameter rows: what stands in FROM.
  func query(in rows: String) -> String {
    let names = parts.map { part in
      part.expression.map { "(\($0.expression))" } ?? TabletSchema.quoted(table.columns[part.column - 1].name)
    }
    let list = names.joined(separator: ", ")
    let tests = names.map(NullTest.isNotNull) + (condition.map { ["(\($0))"] } ?? [])
    return
      "SELECT \(list) FROM \(rows) WHERE \(tests.joined(separator: " AND ")) GROUP BY \(list) HAVING count(*) > 1 LIMIT 1"
  }

  func error(_ key: [StoredValue], index: String, _ image: Image, _ context: ConversionContext) -> SQLError {
    SQLError(
      .uniqueViolation, "could not create unique index \"\(index)\"",
      detail: "\(ViolationDetail(table: table, image: image, context: context).key(parts, key)) is duplicated.",
      schema: image.schemas[table.schemaID]?.name, table: table.name, constraint: index)
  }
}
