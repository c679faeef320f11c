import Metadata
import SQLPlanner

/// A foreign key as MySQL's catalog shows it. The referenced table may be missing.
struct MySQLForeignKey {
  var name: String
  /// Column numbers from 1.
  var columns: [Int]
  var parent: (schema: String, name: String)
  var referencedColumns: [String]
  var options: ForeignKeyOptions
  /// nil if the referenced table is missing.
  var referencedIndex: String?
}

extension CatalogPart {
  func mysqlForeignKeys(of seen: MySQLTable) -> [MySQLForeignKey] {
    let bound = seen.table.foreignKeys.compactMap { key -> MySQLForeignKey? in
      guard let parent = image.tables[key.referencedTableID] else { return nil }
      let index = MySQLTable(parent, image).indexes.first { $0.definition == image.index(for: key) }
      return MySQLForeignKey(
        name: seen.wholeName(ofConstraint: key.name), columns: key.columns,
        parent: (names.schemaName(parent.schemaID), parent.name),
        referencedColumns: parent.names(of: key.referencedColumns), options: key.options,
        referencedIndex: index?.name ?? "")
    }
    let postponed = PostponedForeignKey.all(of: seen.table.id, image).map { key in
      MySQLForeignKey(
        name: seen.wholeName(ofConstraint: key.name), columns: key.columns(in: seen.table), parent: key.parent,
        referencedColumns: key.draft.referencedColumns, options: key.draft.options)
    }
    return bound + postponed
  }
}
