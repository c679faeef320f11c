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
    let names = parts.map { part in
      part.expression.map { "(\($0.expression))" } ?? TabletSchema.quoted(table.columns[part.column - 1].name)
    }
    let conditions =
      names.map(NullTest.isNotNull) + [draft.options.condition].compactMap { $0.map { "(\($0.expression))" } }
    let schema = session.image.schemas[table.schemaID]?.name ?? "public"
    let list = names.joined(separator: ", ")
    let sql =
      "SELECT \(list) FROM \(TabletSchema.quoted(schema)).\(TabletSchema.quoted(table.name)) "
      + "WHERE \(conditions.joined(separator: " AND ")) "
      + "GROUP BY \(list) HAVING count(*) > 1 LIMIT 1"
    let found = try await session.queries.rows(ofOwn: sql, [], scope)
    guard found.rowCount > 0 else { return }
    let index = draft.name ?? ([table.name] + table.indexColumnNames(parts) + ["idx"]).joined(separator: "_")
    let detail = ViolationDetail(table: table, image: session.image, context: session.conversionContext)
    throw SQLError(
      .uniqueViolation, "could not create unique index \"\(index)\"",
      detail: "\(detail.key(parts, Array(found[0]))) is duplicated.", schema: schema,
      table: table.name, constraint: index)
  }
}
