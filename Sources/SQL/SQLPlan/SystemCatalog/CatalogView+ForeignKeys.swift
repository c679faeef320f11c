import Metadata
import SQLTypes

// Foreign keys in pg_constraint and information_schema.
extension CatalogView {
  private var declared: [(table: TableDefinition, key: ForeignKeyDefinition)] {
    let owners = Set(image.tableOfForeignKey.values)
    return (only.map(owners.intersection) ?? owners).sorted().compactMap { image.tables[$0] }.filter {
      isSeen($0.schemaID)
    }.flatMap { table in
      table.foreignKeys.map { (table, $0) }
    }
  }

  func foreignKeyRows() -> [CatalogRow] {
    declared.map { table, key in
      let other = image.tables[key.referencedTableID]
      let numbers = { (columns: [Int], table: TableDefinition?) in
        Self.array(columns.map { String(table?.attributeNumber(ofColumn: $0) ?? $0) })
      }
      return [
        "oid": .oid(key.id.rawValue), "conname": .name(key.name), "connamespace": .oid(table.schemaID.rawValue),
        "contype": .text("f"), "condeferrable": .boolean(key.options.isDeferrable),
        "condeferred": .boolean(key.options.isInitiallyDeferred), "convalidated": .boolean(key.options.isValidated),
        "conrelid": .oid(table.id.rawValue), "conindid": .oid(image.index(for: key)?.id.rawValue ?? 0),
        "confrelid": .oid(key.referencedTableID.rawValue), "confupdtype": .text(key.options.onUpdate.letter),
        "confdeltype": .text(key.options.onDelete.letter),
        "confmatchtype": .text(key.options.isMatchFull ? "f" : "s"), "conislocal": .boolean(true),
        "connoinherit": .boolean(true), "conkey": numbers(key.columns, table),
        "confkey": numbers(key.referencedColumns, other),
        "confdelsetcols": key.setColumns.isEmpty ? .null : numbers(key.setColumns, table),
      ]
    }
  }

  /// `FOREIGN KEY (a) REFERENCES t(id) ON DELETE CASCADE`.
  func foreignKeyDefinition(_ oid: UInt32) -> String? {
    let id = ObjectID(rawValue: oid)
    guard let table = image.tableOfForeignKey[id].flatMap({ image.tables[$0] }),
      let key = table.foreignKeys.first(where: { $0.id == id }), let other = image.tables[key.referencedTableID]
    else { return nil }
    var text = "FOREIGN KEY \(columnList(key.columns, of: table)) REFERENCES "
    text += (displayName(other.id.rawValue) ?? other.name) + columnList(key.referencedColumns, of: other)
    if key.options.isMatchFull { text += " MATCH FULL" }
    if key.options.onUpdate != .noAction { text += " ON UPDATE \(key.options.onUpdate.words)" }
    if key.options.onDelete != .noAction { text += " ON DELETE \(key.options.onDelete.words)" }
    if !key.setColumns.isEmpty { text += " " + columnList(key.setColumns, of: table) }
    if key.options.isDeferrable { text += " DEFERRABLE" }
    if key.options.isInitiallyDeferred { text += " INITIALLY DEFERRED" }
    if !key.options.isValidated { text += " NOT VALID" }
    return text
  }

  // MARK: information_schema

  private var catalog: StoredValue { .name(session.database) }

  private func constraintColumns(_ table: TableDefinition, _ key: ForeignKeyDefinition) -> CatalogRow {
    [
      "constraint_catalog": catalog, "constraint_schema": .name(schemaName(table.schemaID)),
      "constraint_name": .name(key.name),
    ]
  }

  private func tableColumns(_ table: TableDefinition) -> CatalogRow {
    ["table_catalog": catalog, "table_schema": .name(schemaName(table.schemaID)), "table_name": .name(table.name)]
  }

  func informationForeignKeys() -> [CatalogRow] {
    declared.map { table, key in
      var row = constraintColumns(table, key)
      row.add(tableColumns(table))
      row["constraint_type"] = .text("FOREIGN KEY")
      row["is_deferrable"] = .text(key.options.isDeferrable ? "YES" : "NO")
      row["initially_deferred"] = .text(key.options.isInitiallyDeferred ? "YES" : "NO")
      row["enforced"] = .text("YES")
      return row
    }
  }

  func informationForeignKeyColumns() -> [CatalogRow] {
    declared.flatMap { table, key in
      let parts = image.index(for: key)?.parts.map(\.column) ?? key.referencedColumns
      return zip(key.columns, key.referencedColumns).enumerated().map { position, columns in
        var row = constraintColumns(table, key)
        row.add(tableColumns(table))
        row["column_name"] = .name(table.columns[columns.0 - 1].name)
        row["ordinal_position"] = .number(position + 1)
        row["position_in_unique_constraint"] = parts.firstIndex(of: columns.1).map { .number($0 + 1) } ?? .null
        return row
      }
    }
  }

  func informationReferentialConstraints() -> [CatalogRow] {
    declared.map { table, key in
      var row = constraintColumns(table, key)
      let unique = image.index(for: key).flatMap { $0.constraint == nil ? nil : $0 }
      row["unique_constraint_catalog"] = unique == nil ? .null : catalog
      row["unique_constraint_schema"] = unique.map { .name(schemaName($0.schemaID)) } ?? .null
      row["unique_constraint_name"] = unique.map { .name($0.name) } ?? .null
      row["match_option"] = .text(key.options.isMatchFull ? "FULL" : "NONE")
      row["update_rule"] = .text(key.options.onUpdate.words)
      row["delete_rule"] = .text(key.options.onDelete.words)
      return row
    }
  }

  /// The columns that constraints use: for a foreign key, those of the referenced table.
  func informationConstraintColumns() -> [CatalogRow] {
    var rows: [CatalogRow] = indexes.flatMap { index -> [CatalogRow] in
      guard index.constraint != nil, let table = image.tables[index.tableID] else { return [] }
      return index.parts.map { part in
        var row = tableColumns(table)
        row["column_name"] = .name(table.columns[part.column - 1].name)
        row["constraint_catalog"] = catalog
        row["constraint_schema"] = .name(schemaName(index.schemaID))
        row["constraint_name"] = .name(index.name)
        return row
      }
    }
    for (table, key) in declared {
      guard let other = image.tables[key.referencedTableID] else { continue }
      rows += key.referencedColumns.map { column in
        var row = tableColumns(other)
        row.add(constraintColumns(table, key))
        row["column_name"] = .name(other.columns[column - 1].name)
        return row
      }
    }
    return rows
  }
}

extension ForeignKeyDefinition.Action {
  /// `pg_constraint.confdeltype`.
  fileprivate var letter: String {
    switch self {
    case .noAction: "a"
    case .restrict: "r"
    case .cascade: "c"
    case .setNull: "n"
    case .setDefault: "d"
    }
  }

  fileprivate var words: String {
    switch self {
    case .noAction: "NO ACTION"
    case .restrict: "RESTRICT"
    case .cascade: "CASCADE"
    case .setNull: "SET NULL"
    case .setDefault: "SET DEFAULT"
    }
  }
}
