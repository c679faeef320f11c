import Metadata
import MySQLValues
import SQLPlanner
import SQLTypes

/// The rows of `MySQLSchema`'s relations.
struct MySQLCatalog: CatalogPart {
  let objects: CatalogView
  init(_ objects: CatalogView) { self.objects = objects }

  func relationRows(_ relation: String) -> [CatalogRow] {
    switch relation {
    case "schemata": schemata
    case "tables":
      rows { [tableRow($0)] }
        + allViews.map { named($0.schemaID, $0.name, ["table_type": .text("VIEW"), "table_comment": .text("VIEW")]) }
        + objects.sequences.filter { $0.ownerTableID == nil && isListed($0.schemaID) }.map {
          named($0.schemaID, $0.name, ["table_type": .text("SEQUENCE"), "engine": .text("InnoDB")])
        } + systemViews
    case "columns":
      rows(columnRows)
        + mysqlViews.flatMap { view in
          columnRows(MySQLTable(objects.planner.mysqlTable(for: view), image)).map {
            named(view.schemaID, view.name, $0)
          }
        }
    case "statistics": rows(statistics)
    case "table_constraints", "referential_constraints", "check_constraints":
      rows { held(on: $0.table.id).isEmpty ? [] : constraintRows($0, relation) }
    case "key_column_usage": rows(keyColumns)
    case "partitions": rows { MySQLPartitions($0)?.rows ?? [[:]] }
    case "views": viewRows
    case "routines", "proc", "parameters", "triggers", "events": programRows(relation)
    case "engines":
      [
        [
          "engine": .text("InnoDB"), "support": .text("DEFAULT"), "comment": .text("Kunlog's replicated tablets"),
          "transactions": .yes(true), "xa": .yes(false), "savepoints": .yes(true),
        ]
      ]
    case "collations", "collation_character_set_applicability": MySQLCollation.all.map(collationRow)
    case "character_sets": MySQLCollation.all.filter(\.isDefault).map(collationRow)
    case "table_stats", "innodb_table_stats": rows(analyzedRows)
    case "user", "db", "tables_priv", "columns_priv", "procs_priv", "roles_mapping":
      visibleUsers.flatMap { MySQLGrantTables(objects: objects, role: $0).rows(of: relation) }
    case "user_privileges", "schema_privileges", "table_privileges", "column_privileges": privilegeRows(relation)
    default: []
    }
  }

  /// The reader's privileges on a relation, or on one of its columns.
  private func held(on id: ObjectID, column: String? = nil) -> Privileges {
    guard let reader = objects.reader else { return [.select, .insert, .update, .references] }
    return image.privileges(
      of: reader, on: id, scope: column.flatMap { image.scope(ofColumn: $0, of: id) } ?? .object)
  }

  /// Whether the reader has a privilege on the table, or on all these columns.
  private func areShown(_ columns: [Int], of table: TableDefinition) -> Bool {
    !held(on: table.id).isEmpty || table.names(of: columns).allSatisfy { !held(on: table.id, column: $0).isEmpty }
  }

  /// Temporary objects are listed only if they are asked for by name.
  private func isListed(_ schema: ObjectID) -> Bool { image.schemas[schema]?.session == nil || objects.only != nil }

  private var mysqlViews: [ViewDefinition] { objects.views.filter { isListed($0.schemaID) } }

  /// They are listed so that a dump reports them instead of losing them.
  private var postponedViews: [PostponedView] {
    names.schemas.flatMap { PostponedView.all(in: $0.id, image) }.filter { view in
      objects.reader.map { view.isShown(to: $0, image) } != false
    }
  }

  private var allViews: [ViewDefinition] { mysqlViews + postponedViews.map(\.definition) }

  private func rows(_ each: (MySQLTable) -> [CatalogRow]) -> [CatalogRow] {
    objects.tables.filter { $0.partition == nil && isListed($0.schemaID) }.flatMap { table in
      each(MySQLTable(table, image)).map { named(table.schemaID, table.name, $0) }
    }
  }

  private func named(_ schema: ObjectID, _ name: String, _ row: CatalogRow) -> CatalogRow {
    let schema = StoredValue.text(names.schemaName(schema))
    var whole = row
    whole.add(["table_schema": schema, "constraint_schema": schema, "index_schema": schema, "table_name": .text(name)])
    return whole
  }

  private var systemViews: [CatalogRow] {
    MySQLSchema.names(in: "information_schema").map {
      ["table_schema": .text("information_schema"), "table_name": .text($0), "table_type": .text("SYSTEM VIEW")]
    }
  }

  private var schemata: [CatalogRow] {
    names.schemas.filter { $0.session == nil && $0.name != "pg_catalog" && objects.isShown($0.id) }.map { schema in
      let collation = image.mysqlCollation(ofSchema: schema.id)
      return [
        "schema_name": .text(schema.name), "default_character_set_name": .text(collation.characterSet),
        "default_collation_name": .text(collation.name),
        "schema_comment": .text(image.mysqlComment(ofSchema: schema.id)),
      ]
    }
  }

  private func tableRow(_ seen: MySQLTable) -> CatalogRow {
    var row: CatalogRow = [
      "table_type": .text("BASE TABLE"), "engine": .text("InnoDB"), "version": .integer(10),
      "row_format": .text("Dynamic"),
      "table_collation": .text(seen.collation.name),
      "create_options": .text(seen.table.partitioning == nil ? "" : "partitioned"),
      "table_comment": .text(image.comment(on: seen.table.id) ?? ""), "temporary": .text("N"),
      "table_rows": image.statistics(of: seen.table.id).map { .integer(Int64($0.rowCount)) } ?? .null,
    ]
    row["auto_increment"] = seen.autoIncrement.map { .integer($0.sequence.nextUnreserved) }
    return row
  }

  private func analyzedRows(_ seen: MySQLTable) -> [CatalogRow] {
    guard let statistics = image.statistics(of: seen.table.id) else { return [] }
    let database = StoredValue.text(names.schemaName(seen.table.schemaID))
    let count = StoredValue.integer(Int64(statistics.rowCount))
    let time = StoredValue.integer(Int64(statistics.timeMicroseconds) / 1_000_000 * 1_000_000)
    return [
      ["db_name": database, "database_name": database, "cardinality": count, "n_rows": count, "last_update": time]
    ]
  }

  private var viewRows: [CatalogRow] {
    mysqlViews.map {
      viewRow($0, security: image.mysqlSecurity(of: $0.id), showsQuery: held(on: $0.id).contains(.select))
    }
      + postponedViews.map { viewRow($0.definition, security: $0.security, showsQuery: true) }
  }

  private func viewRow(_ view: ViewDefinition, security: String, showsQuery: Bool) -> CatalogRow {
    named(
      view.schemaID, view.name,
      [
        "view_definition": .text(showsQuery ? objects.planner.mysqlDefinition(of: view) : ""),
        "check_option": .text(image.properties(of: view.id).option("check_option")?.uppercased() ?? "NONE"),
        "is_updatable": .yes(objects.planner.isUpdatable(view)),
        "definer": .text(names.roleName(view.ownerID.rawValue) + "@%"),
        "security_type": .text(security), "character_set_client": .text("utf8mb4"),
        "collation_connection": .text(view.mysqlCollation.name), "algorithm": .text(view.mysqlAlgorithm),
      ])
  }

  private func columnRows(_ seen: MySQLTable) -> [CatalogRow] {
    seen.order.enumerated().compactMap { place, index in
      let (column, type) = (seen.table.columns[index], seen.type(index))
      let words = held(on: seen.table.id, column: column.name).words.map { $0.lowercased() }
      let privileges = ["select", "insert", "update", "references"].filter { words.contains($0) }
      guard !privileges.isEmpty else { return nil }
      let standard = objects.planner.mysqlDefault(column, type)
      let extras = [
        column.sequenceID != nil
          ? "auto_increment" : column.isGenerated ? "\(type.storage) GENERATED" : type.updateClause.lowercased(),
        seen.invisibleColumns.contains(index) ? "INVISIBLE" : "",
      ]
      var row: CatalogRow = [
        "column_name": .text(column.name), "ordinal_position": .number(place + 1),
        "is_nullable": .yes(!column.isNotNull),
        "column_key": .text(seen.keyKind(index)),
        "extra": .text(extras.filter { !$0.isEmpty }.joined(separator: ", ")),
        "privileges": .text(privileges.joined(separator: ",")),
        "is_generated": .text(column.isGenerated ? "ALWAYS" : "NEVER"),
        "column_comment": .text(
          image.comment(on: seen.table.id, .column(seen.table.attributeNumber(ofColumn: index + 1))) ?? ""),
      ]
      row[column.isGenerated ? "generation_expression" : "column_default"] =
        (standard?.sql ?? (column.isNotNull ? nil : "NULL")).map(StoredValue.text)
      if !column.isGenerated { row["default_value"] = standard.map { .text($0.value) } }
      return row + typeCells(type)
    }
  }

  /// What columns, parameters and results say about their types.
  func typeCells(_ type: MySQLType) -> CatalogRow {
    var row: CatalogRow = [
      "data_type": .text(type.name.rawValue), "column_type": .text(type.text), "dtd_identifier": .text(type.text),
    ]
    row["character_set_name"] = type.collation.map { .text($0.characterSet) }
    row["collation_name"] = type.collation.map { .text($0.name) }
    if let length = type.maximumLength {
      let width = type.name.rawValue.hasSuffix("text") ? 1 : type.collation?.bytesPerCharacter ?? 1
      row.add(["character_maximum_length": .number(length), "character_octet_length": .number(length * width)])
    }
    let precisions: [MySQLType.Name: Int] = [
      .tinyint: 3, .smallint: 5, .mediumint: 7, .int: 10, .bigint: type.isUnsigned ? 20 : 19, .bit: type.length ?? 1,
      .decimal: type.length ?? 10, .float: type.length ?? 12, .double: type.length ?? 22,
    ]
    if let precision = precisions[type.name] {
      row["numeric_precision"] = .number(precision)
      row["numeric_scale"] = (type.scale ?? ([.float, .double, .bit].contains(type.name) ? nil : 0)).map(
        StoredValue.number)
    }
    row["datetime_precision"] = type.stored.fractionalSecondDigits.map(StoredValue.number)
    return row
  }

  /// Estimates the number of distinct values in an index's first columns, as if they were independent.
  private func cardinality(of columns: [Int], _ table: TableDefinition) -> StoredValue {
    guard let statistics = image.statistics(of: table.id) else { return .integer(0) }
    let counts = table.names(of: columns).map { name in
      Double(max(1, statistics.columns.first { $0.name == name }?.distinctCount ?? 1))
    }
    return .integer(Int64(min(counts.reduce(1, *), Double(statistics.rowCount))))
  }

  private func statistics(_ seen: MySQLTable) -> [CatalogRow] {
    seen.plainIndexes.filter { areShown($0.definition.parts.map(\.column), of: seen.table) }.flatMap { index in
      index.definition.parts.enumerated().map { place, part in
        let column = seen.table.columns[part.column - 1]
        var row: CatalogRow = [
          "non_unique": .boolean(!index.definition.isUnique), "index_name": .text(index.name),
          "seq_in_index": .number(place + 1), "column_name": .text(column.name),
          "nullable": .text(column.isNotNull ? "" : "YES"),
          "index_type": .text(index.isFulltext ? "FULLTEXT" : "BTREE"), "comment": .text(""),
          "index_comment": .text(""), "ignored": .yes(false),
        ]
        if !index.isFulltext {
          row["collation"] = .text(part.isDescending ? "D" : "A")
          row["cardinality"] = cardinality(of: index.definition.parts[...place].map(\.column), seen.table)
        }
        row["sub_part"] = index.length(place).map(StoredValue.number)
        return row
      }
    }
  }

  private func constraintRows(_ seen: MySQLTable, _ relation: String) -> [CatalogRow] {
    let keys = seen.plainIndexes.filter(\.definition.isUnique).map { index -> CatalogRow in
      [
        "constraint_name": .text(index.name),
        "constraint_type": .text(index.name == "PRIMARY" ? "PRIMARY KEY" : "UNIQUE"),
      ]
    }
    let checks = seen.table.checks.map { check -> CatalogRow in
      [
        "constraint_name": .text(seen.wholeName(ofConstraint: check.name)), "constraint_type": .text("CHECK"),
        "level": .text(seen.isColumnCheck(check.name) ? "Column" : "Table"),
        "check_clause": .text(objects.planner.mysqlText(check.expression)),
      ]
    }
    let references = mysqlForeignKeys(of: seen).map { key -> CatalogRow in
      [
        "constraint_name": .text(key.name), "constraint_type": .text("FOREIGN KEY"),
        "unique_constraint_schema": .text(key.parent.schema),
        "unique_constraint_name": key.referencedIndex.map { .text($0) } ?? .null,
        "match_option": .text("NONE"), "update_rule": .text(key.options.onUpdate.mysqlText),
        "delete_rule": .text(key.options.onDelete.mysqlText), "referenced_table_name": .text(key.parent.name),
      ]
    }
    return relation == "check_constraints"
      ? checks : relation == "referential_constraints" ? references : keys + checks + references
  }

  private func keyColumns(_ seen: MySQLTable) -> [CatalogRow] {
    func rows(_ name: String, _ columns: [Int]) -> [CatalogRow] {
      guard areShown(columns, of: seen.table) else { return [] }
      return seen.table.names(of: columns).enumerated().map {
        ["constraint_name": .text(name), "column_name": .text($1), "ordinal_position": .number($0 + 1)]
      }
    }
    var all = seen.indexes.flatMap { rows($0.name, $0.definition.keyColumns ?? []) }
    for key in mysqlForeignKeys(of: seen) {
      for (var row, column) in zip(rows(key.name, key.columns), key.referencedColumns) {
        row["position_in_unique_constraint"] = row["ordinal_position"]
        row.add([
          "referenced_table_schema": .text(key.parent.schema),
          "referenced_table_name": .text(key.parent.name),
          "referenced_column_name": .text(column),
        ])
        all.append(row)
      }
    }
    return all
  }

  private func collationRow(_ collation: MySQLCollation) -> CatalogRow {
    [
      "collation_name": .text(collation.name), "default_collate_name": .text(collation.name),
      "full_collation_name": .text(collation.name),
      "character_set_name": .text(collation.characterSet), "description": .text("Stored as UTF-8"),
      "id": .number(collation.number), "is_default": .text(collation.isDefault ? "Yes" : ""),
      "is_compiled": .text("Yes"), "sortlen": .integer(1), "maxlen": .number(collation.bytesPerCharacter),
    ]
  }
}

extension StoredValue {
  static func yes(_ truth: Bool) -> StoredValue { .text(truth ? "YES" : "NO") }
}

extension Image {
  /// A view's SQL SECURITY.
  package func mysqlSecurity(of view: ObjectID) -> String {
    properties(of: view).option("security_invoker") == "true" ? "INVOKER" : "DEFINER"
  }
}
