import Metadata
import MySQLParser
import MySQLValues
import SQLPlanner
import SQLTypes

/// Definitions in MySQL's syntax, as SHOW CREATE TABLE prints them.
package struct MySQLDefinitionText: CatalogPart {
  let objects: CatalogView
  package init(_ objects: CatalogView) { self.objects = objects }

  /// - Parameter context: defaults of TIMESTAMP columns are shown in its time zone, in which the session would read them.
  package func createTable(of table: TableDefinition, context: ConversionContext) -> String {
    let seen = MySQLTable(table, image)
    func list(_ names: [String]) -> String { "(" + names.map { MySQLQuoting.name($0) }.joined(separator: ", ") + ")" }
    var lines = seen.order.map { columnLine($0, seen, context) }
    for index in seen.plainIndexes {
      let parts = index.definition.parts.enumerated().map { place, part in
        MySQLQuoting.name(table.name(of: part)) + (index.length(place).map { "(\($0))" } ?? "")
          + (part.isDescending ? " DESC" : "")
      }
      let kind = index.isFulltext ? "FULLTEXT " : index.definition.isUnique ? "UNIQUE " : ""
      lines.append(
        (index.name == "PRIMARY" ? "PRIMARY KEY" : "\(kind)KEY \(MySQLQuoting.name(index.name))")
          + " (\(parts.joined(separator: ",")))")
    }
    for key in mysqlForeignKeys(of: seen).sorted(by: { $0.name < $1.name }) {
      let schema =
        key.parent.schema == names.schemaName(table.schemaID) ? "" : MySQLQuoting.name(key.parent.schema) + "."
      let columns = key.referencedColumns.isEmpty ? "" : " " + list(key.referencedColumns)
      let parent = schema + MySQLQuoting.name(key.parent.name) + columns
      let actions = [("DELETE", key.options.onDelete), ("UPDATE", key.options.onUpdate)].filter {
        $1.mysqlText != "RESTRICT"
      }.map { " ON \($0) \($1.mysqlText)" }
      lines.append(
        "CONSTRAINT \(MySQLQuoting.name(key.name)) FOREIGN KEY \(list(table.names(of: key.columns))) REFERENCES \(parent)"
          + actions.joined())
    }
    lines += table.checks.filter { !seen.isColumnCheck($0.name) }.map {
      "CONSTRAINT \(MySQLQuoting.name(seen.wholeName(ofConstraint: $0.name))) CHECK (\(objects.planner.mysqlText($0.expression)))"
    }
    let kind = image.schemas[table.schemaID]?.session == nil ? "" : "TEMPORARY "
    return "CREATE \(kind)TABLE \(MySQLQuoting.name(table.name)) (\n  \(lines.joined(separator: ",\n  "))\n) "
      + tableOptions(seen)
  }

  private func tableOptions(_ seen: MySQLTable) -> String {
    var text = "ENGINE=InnoDB"
    if let next = seen.autoIncrement?.sequence.nextUnreserved, next > 1 { text += " AUTO_INCREMENT=\(next)" }
    text +=
      " DEFAULT CHARSET=\(seen.collation.characterSet)"
      + (seen.collation == .binary ? "" : " COLLATE=\(seen.collation.name)")
    if let comment = image.comment(on: seen.table.id) { text += " COMMENT=" + MySQLQuoting.text(comment) }
    return text + (MySQLPartitions(seen)?.clause ?? "")
  }

  private func columnLine(_ index: Int, _ seen: MySQLTable, _ context: ConversionContext) -> String {
    let (column, type) = (seen.table.columns[index], seen.type(index))
    var words = [MySQLQuoting.name(column.name), type.text]
    if let collation = type.collation, collation != seen.collation {
      words.append("CHARACTER SET \(collation.characterSet) COLLATE \(collation.name)")
    }
    let visibility = seen.invisibleColumns.contains(index) ? "INVISIBLE" : ""
    if column.isGenerated {
      words.append("GENERATED ALWAYS AS (\(objects.planner.mysqlText(column.defaultExpression ?? ""))) \(type.storage)")
      words.append(visibility)
    } else {
      words += [column.isNotNull ? "NOT NULL" : type.name == .timestamp ? "NULL" : "", visibility]
      if let value = objects.planner.mysqlDefault(column, type, context)?.sql ?? (column.isNotNull ? nil : "NULL") {
        words += ["DEFAULT", value]
      }
    }
    words += [type.updateClause, column.sequenceID == nil ? "" : "AUTO_INCREMENT"]
    if let comment = image.comment(on: seen.table.id, .column(seen.table.attributeNumber(ofColumn: index + 1))) {
      words += ["COMMENT", MySQLQuoting.text(comment)]
    }
    if let check = seen.table.checks.first(where: { $0.name == column.name }), seen.isColumnCheck(check.name) {
      words.append("CHECK (\(objects.planner.mysqlText(check.expression)))")
    }
    let isBytewise =
      type.collation?.order.isFoldedWithCase == true && column.type.category == .string && !column.type.isFolded
    if isBytewise || type.name == .uuid && !type.hasUUIDOrder {
      words.append(MySQLDefinition.Column.OlderOrder.bytewise.mark)
    } else if let order = type.collation.map({ image.available($0.order) }), order != order.former,
      column.type.folding == order.former
    {
      words.append(MySQLDefinition.Column.OlderOrder.unrevised.mark)
    } else if seen.declared(index)?.name == .timestamp, !type.isLimited,
      image.featureLevel >= FeatureLevel.mysqlFunctions
    {
      words.append(MySQLDefinition.Column.OlderOrder.unrevised.mark)
    }
    return words.filter { !$0.isEmpty }.joined(separator: " ")
  }
}

extension MySQLTable {
  /// Those that MySQL's syntax can tell.
  var plainIndexes: [Index] {
    indexes.filter {
      $0.definition.parts.allSatisfy { $0.column > 0 } && ($0.isFulltext || $0.definition.options.condition == nil)
    }
  }

}

extension MySQLTable.Index {
  func length(_ part: Int) -> Int? { part < lengths.count ? lengths[part] : nil }
}

extension MySQLType {
  var storage: String { isVirtual ? "VIRTUAL" : "STORED" }

  var updateClause: String {
    followsUpdates ? "ON UPDATE current_timestamp(\(length.flatMap { $0 > 0 ? String($0) : nil } ?? ""))" : ""
  }
}

extension ForeignKeyDefinition.Action {
  var mysqlText: String {
    self == .cascade ? "CASCADE" : self == .setNull ? "SET NULL" : self == .setDefault ? "SET DEFAULT" : "RESTRICT"
  }
}
