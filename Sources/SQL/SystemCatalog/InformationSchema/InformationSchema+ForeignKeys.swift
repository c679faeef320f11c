import Metadata
import SQLPlanner
import SQLTypes

// Foreign keys.
extension InformationSchema {
  func foreignKeys() -> [CatalogRow] {
    objects.foreignKeys.map { table, key in
      var row = naming("constraint", table.schemaID, key.name)
      row.add(naming(table))
      row["constraint_type"] = .text("FOREIGN KEY")
      row["is_deferrable"] = .text(key.options.isDeferrable ? "YES" : "NO")
      row["initially_deferred"] = .text(key.options.isInitiallyDeferred ? "YES" : "NO")
      row["enforced"] = .text("YES")
      return row
    }
  }

  func foreignKeyColumns() -> [CatalogRow] {
    objects.foreignKeys.flatMap { table, key in
      let parts = image.index(for: key)?.parts.map(\.column) ?? key.referencedColumns
      return zip(key.columns, key.referencedColumns).enumerated().map { position, columns in
        var row = naming("constraint", table.schemaID, key.name)
        row.add(naming(table))
        row["column_name"] = .name(table.columns[columns.0 - 1].name)
        row["ordinal_position"] = .number(position + 1)
        row["position_in_unique_constraint"] = parts.firstIndex(of: columns.1).map { .number($0 + 1) } ?? .null
        return row
      }
    }
  }

  func referentialConstraints() -> [CatalogRow] {
    objects.foreignKeys.map { table, key in
      var row = naming("constraint", table.schemaID, key.name)
      let unique = image.index(for: key).flatMap { $0.constraint == nil ? nil : $0 }
      row["unique_constraint_catalog"] = unique == nil ? .null : database
      row["unique_constraint_schema"] = unique.map { .name(names.schemaName($0.schemaID)) } ?? .null
      row["unique_constraint_name"] = unique.map { .name($0.name) } ?? .null
      row["match_option"] = .text(key.options.isMatchFull ? "FULL" : "NONE")
      row["update_rule"] = .text(key.options.onUpdate.words)
      row["delete_rule"] = .text(key.options.onDelete.words)
      return row
    }
  }

  /// The columns that constraints use: for a foreign key, those of the referenced table.
  func constraintColumns() -> [CatalogRow] {
    var rows: [CatalogRow] = objects.indexes.flatMap { index -> [CatalogRow] in
      guard index.constraint != nil, let table = image.tables[index.tableID] else { return [] }
      return index.parts.map { part in
        var row = naming(table)
        row["column_name"] = .name(table.columns[part.column - 1].name)
        row["constraint_catalog"] = database
        row["constraint_schema"] = .name(names.schemaName(index.schemaID))
        row["constraint_name"] = .name(index.name)
        return row
      }
    }
    for (table, key) in objects.foreignKeys {
      guard let other = image.tables[key.referencedTableID] else { continue }
      rows += key.referencedColumns.map { column in
        var row = naming(other)
        row.add(naming("constraint", table.schemaID, key.name))
        row["column_name"] = .name(other.columns[column - 1].name)
        return row
      }
    }
    return rows
  }
}
