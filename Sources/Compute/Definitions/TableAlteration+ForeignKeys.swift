import EventLoop
import Execution
import KeyConstraints
import Metadata
import SQLTree
import SQLTypes
import TabletSQL

/// Foreign keys in ALTER TABLE.
extension TableAlteration {
  /// ADD FOREIGN KEY. It holds for new rows as soon as it is recorded. It is valid once the others have been checked.
  func addForeignKey(_ key: ForeignKeyDeclaration, _ constraint: ConstraintDeclaration) async throws(SQLError) {
    let draft = try definitions.foreignKey(key, name: constraint.name, columns: key.columns, in: nil)
    if let parent = draft.referencedTableID, !session.catalogWriter.isNew(id) {
      try await session.catalogWriter.lockForDefinition([parent])
    }
    let known = Set(table.foreignKeys.map(\.id))
    try add(.addForeignKey(draft))
    guard !constraint.isNotValid, let added = table.foreignKeys.first(where: { !known.contains($0.id) }) else { return }
    require(.foreignKey(added.name))
    if session.catalogWriter.definesInBlock {
      try add(.validateForeignKey(added.name))
    } else {
      validated.append(added.name)
    }
  }

  func validateForeignKey(_ key: ForeignKeyDefinition) async throws(SQLError) {
    guard !key.options.isValidated else { return }
    require(.foreignKey(key.name), isNew: false)
    try add(.validateForeignKey(key.name))
  }

  /// Throws 23503 if a row has no referenced row.
  func checkForeignKey(_ name: String, in rows: String) async throws(SQLError) {
    guard let key = table.foreignKeys.first(where: { $0.name == name }) else { return }
    try await checkForeignKey(key, of: table, named: table.name, in: rows)
  }

  /// The same for a foreign key that another table may declare.
  func checkForeignKey(
    _ key: ForeignKeyDefinition, of table: TableDefinition, named tableName: String, in rows: String
  ) async throws(SQLError) {
    guard let other = after.tables[key.referencedTableID] else { return }
    let name = key.name
    let detail = ViolationDetail(table: table, image: after, context: session.conversionContext)
    let columns = zip(key.columns, key.collations(in: table, referringTo: other)).map { number, collation in
      let name = TabletSchema.quoted(table.columns[number - 1].name)
      return collation.map { "(\(name) COLLATE \(TabletSchema.quoted($0.name)))" } ?? name
    }
    let places = key.columns.indices
    let list = zip(columns, places).map { "\($0) AS k\($1)" }.joined(separator: ", ")
    let source = "(SELECT \(list) FROM \(rows)) AS referencing"
    let given = places.map { "referencing.k\($0)" }
    let violation = { (text: String) in
      SQLError(
        .foreignKeyViolation,
        "insert or update on table \"\(tableName)\" violates foreign key constraint \"\(name)\"", detail: text,
        schema: self.after.schemas[table.schemaID]?.name, table: tableName, constraint: name)
    }
    if key.options.isMatchFull, given.count > 1 {
      let (some, all) = (
        given.map(NullTest.isNull).joined(separator: " OR "),
        given.map(NullTest.isNull).joined(separator: " AND ")
      )
      guard try await firstRow("SELECT 1 FROM \(source) WHERE (\(some)) AND NOT (\(all)) LIMIT 1") == nil else {
        throw violation("MATCH FULL does not allow mixing of null and nonnull key values.")
      }
    }
    let target = other.id == id && changesRows ? "(SELECT * FROM \(self.rows))" : after.sqlName(of: other)
    let keys = key.referencedColumns.map { "referenced.\(TabletSchema.quoted(other.columns[$0 - 1].name))" }
    let sql =
      "SELECT \(given.joined(separator: ", ")) FROM \(source) LEFT JOIN \(target) "
      + "AS referenced ON \(zip(keys, given).map { "\($0) = \($1)" }.joined(separator: " AND ")) "
      + "WHERE \(given.map(NullTest.isNotNull).joined(separator: " AND ")) "
      + "AND \(NullTest.isNull(keys[0])) LIMIT 1"
    guard let row = try await firstRow(sql) else { return }
    throw violation(
      "\(detail.key(key.columns.map { IndexDefinition.Part(column: $0) }, row)) is not present in table \"\(other.name)\"."
    )
  }

  // MARK: CASCADE

  /// Drops the foreign keys that refer to a column.
  func dropReferences(toColumn name: String) throws(SQLError) {
    guard let position = table.columnNumber(name) else { return }
    let all = after.references(to: id).filter { $1.referencedTableID == id } + after.references(below: id)
    try drop(all.filter { $1.referencedColumns.contains(position) })
  }

  func drop(_ references: [(table: TableDefinition, key: ForeignKeyDefinition)]) throws(SQLError) {
    for (other, key) in references {
      notices.append(
        .skipped(.successfulCompletion, "drop cascades to constraint \(key.name) on table \(other.name)"))
      try add(.alterTable(other.id, [.dropConstraint(key.name)]))
    }
  }
}

extension DefinitionCommands {
  /// The foreign keys that CASCADE drops with an index. Each depends on the oldest unique index over its columns.
  func foreignKeys(dependingOn index: IndexDefinition, in image: Image, isCascade: Bool) throws(SQLError) -> [(
    table: TableDefinition, key: ForeignKeyDefinition
  )] {
    let found = (image.references(to: index.tableID) + image.references(below: index.tableID)).filter { _, key in
      guard let used = image.index(for: key) else { return false }
      return sequence(first: used) { $0.parentID.flatMap { image.indexes[$0] } }.contains { $0.id == index.id }
    }
    guard !isCascade else { return found }
    // The log itself refuses to drop the last such index.
    guard session.state.dialect.bindsForeignKeysToIndexes, let (table, key) = found.first(where: { index.id < $1.id })
    else { return [] }
    let object =
      index.isConstraint
      ? "constraint \(index.name) on table \(image.tables[index.tableID]?.name ?? "")" : "index \(index.name)"
    throw SQLError(
      .dependentObjectsStillExist, "cannot drop \(object) because other objects depend on it",
      detail: "constraint \(key.name) on table \(table.name) depends on index \(index.name)",
      hint: "Use DROP ... CASCADE to drop the dependent objects too.")
  }
}
