import Metadata
import SQLPlanner
import SQLTypes

/// The rows of `information_schema`, defined by the SQL standard and filled as in PostgreSQL.
struct InformationSchema: CatalogPart {
  let objects: CatalogView
  init(_ objects: CatalogView) { self.objects = objects }

  func isWritable(_ view: ViewDefinition) -> Bool { objects.planner.writableColumns(of: view)?.contains(true) == true }

  func hasInsteadTrigger(_ view: ViewDefinition, _ event: Trigger.Kind) -> Bool {
    image.triggers(of: view.id).contains { $0.trigger?.kind.contains([.instead, event]) == true }
  }

  var database: StoredValue { .name(session.database) }

  /// The three columns that name an object, such as `table_catalog`, `table_schema` and `table_name`.
  func naming(_ prefix: String, _ schema: ObjectID, _ name: String) -> CatalogRow {
    [prefix + "_catalog": database, prefix + "_schema": .name(names.schemaName(schema)), prefix + "_name": .name(name)]
  }

  func naming(_ table: TableDefinition) -> CatalogRow { naming("table", table.schemaID, table.name) }

  /// Without materialized views, which the standard does not have.
  var tablesAndViews: [TableDefinition] {
    objects.tables.filter { image.materializedViews[$0.id] == nil } + objects.views.compactMap { image.asTable($0.id) }
  }

  func schemata() -> [CatalogRow] {
    names.schemas.filter { objects.isShown($0.id) }.map {
      [
        "catalog_name": database, "schema_name": .name($0.name),
        "schema_owner": .name(names.roleName(objects.shownOwner(of: $0))),
      ]
    }
  }

  func tables() -> [CatalogRow] {
    func row(_ schema: String, _ name: String, _ type: String, isWritable: Bool) -> CatalogRow {
      [
        "table_catalog": database, "table_schema": .name(schema), "table_name": .name(name), "table_type": .text(type),
        "is_insertable_into": .yes(isWritable), "is_typed": .text("NO"),
      ]
    }
    return objects.systemRelations.map {
      row($0.schema, $0.name, $0.oid >= 12000 ? "VIEW" : "BASE TABLE", isWritable: false)
    }
      + objects.tables.filter { image.materializedViews[$0.id] == nil }.map {
        let type = image.schemas[$0.schemaID]?.session == nil ? "BASE TABLE" : "LOCAL TEMPORARY"
        return row(names.schemaName($0.schemaID), $0.name, type, isWritable: true)
      }
      + objects.views.map { row(names.schemaName($0.schemaID), $0.name, "VIEW", isWritable: isWritable($0)) }
  }

  func columns() -> [CatalogRow] {
    var rows: [CatalogRow] = []
    for relation in objects.systemRelations {
      for (position, column) in relation.columns.enumerated() {
        rows.append(columnRow(relation.schema, relation.name, position + 1, column.name, column.type, isNullable: true))
      }
    }
    for table in objects.tables where image.materializedViews[table.id] == nil && !table.hasPlaceholder {
      for (position, column) in zip(table.declaredOrder, table.declaredColumns)
      where objects.isShown(column.name, of: table.id) {
        var row = columnRow(
          names.schemaName(table.schemaID), table.name, table.attributeNumber(ofColumn: position + 1), column.name,
          column.type,
          isNullable: !column.isNotNull)
        if column.identity == nil {
          let place = column.isGenerated ? "generation_expression" : "column_default"
          row[place] =
            column.defaultExpression.map {
              .text(DefinitionText(objects).expression($0, of: column.isGenerated ? nil : table.id.rawValue))
            }
            ?? .null
        }
        if column.isGenerated { row["is_generated"] = .text("ALWAYS") }
        row["is_identity"] = .yes(column.identity != nil)
        row["identity_generation"] = column.identity.map { .text($0 == .always ? "ALWAYS" : "BY DEFAULT") } ?? .null
        row["is_updatable"] = .text("YES")
        row["identity_cycle"] = .text("NO")
        if column.identity != nil, let sequence = column.sequenceID.flatMap({ image.sequences[$0] }) {
          row["identity_start"] = .text("\(sequence.start)")
          row["identity_increment"] = .text("\(sequence.increment)")
          row["identity_maximum"] = .text("\(sequence.maximum)")
          row["identity_minimum"] = .text("\(sequence.minimum)")
          row["identity_cycle"] = .yes(sequence.isCycle)
        }
        rows.append(row)
      }
    }
    for view in objects.views {
      let writable = objects.planner.writableColumns(of: view)
      for (position, column) in view.columns.enumerated() where objects.isShown(column.name, of: view.id) {
        rows.append(
          columnRow(
            names.schemaName(view.schemaID), view.name, position + 1, column.name, column.type, isNullable: true))
        rows[rows.count - 1]["is_updatable"] = .yes(writable?[position] == true)
      }
    }
    return rows
  }

  private func columnRow(
    _ schema: String, _ table: String, _ position: Int, _ name: String, _ type: SQLType, isNullable: Bool
  ) -> CatalogRow {
    let row: CatalogRow = [
      "table_catalog": database, "table_schema": .name(schema), "table_name": .name(table), "column_name": .name(name),
      "ordinal_position": .number(position), "is_nullable": .yes(isNullable), "is_identity": .text("NO"),
      "is_generated": .text("NEVER"), "is_updatable": .text("NO"), "is_self_referencing": .text("NO"),
      "dtd_identifier": .name(String(position)),
    ]
    guard let base = base(of: type) else { return row + dataType(type) + modifiers(type) }
    return row + dataType(base) + modifiers(base) + naming("domain", type)
  }

  func views() -> [CatalogRow] {
    objects.views.map {
      [
        "table_catalog": database, "table_schema": .name(names.schemaName($0.schemaID)), "table_name": .name($0.name),
        "view_definition": image.acts(objects.sessionRole, as: $0.ownerID)
          ? .text(DefinitionText(objects).definition(of: $0)) : .null,
        "check_option": .text(image.properties(of: $0.id).option("check_option")?.uppercased() ?? "NONE"),
        "is_updatable": .yes(isWritable($0)),
        "is_insertable_into": .yes(isWritable($0)),
        "is_trigger_updatable": .yes(hasInsteadTrigger($0, .update)),
        "is_trigger_deletable": .yes(hasInsteadTrigger($0, .delete)),
        "is_trigger_insertable_into": .yes(hasInsteadTrigger($0, .insert)),
      ]
    }
  }

  func sequences() -> [CatalogRow] {
    // Sequences of identity columns belong to their columns.
    let identities = Set(objects.tables.flatMap(\.columns).filter { $0.identity != nil }.compactMap(\.sequenceID))
    return objects.sequences.filter { !identities.contains($0.id) }.map {
      [
        "sequence_catalog": database, "sequence_schema": .name(names.schemaName($0.schemaID)),
        "sequence_name": .name($0.name),
        "data_type": .text(TypeTable.entry(oid: $0.type.oid)?.displayName ?? ""), "start_value": .text("\($0.start)"),
        "minimum_value": .text("\($0.minimum)"), "maximum_value": .text("\($0.maximum)"),
        "increment": .text("\($0.increment)"),
        "cycle_option": .yes($0.isCycle),
      ] + modifiers($0.type)
    }
  }

  func tableConstraints() -> [CatalogRow] {
    func row(_ schema: ObjectID, _ name: String, _ table: TableDefinition, _ type: String) -> CatalogRow {
      [
        "constraint_catalog": database, "constraint_schema": .name(names.schemaName(schema)),
        "constraint_name": .name(name),
        "table_catalog": database, "table_schema": .name(names.schemaName(table.schemaID)),
        "table_name": .name(table.name),
        "constraint_type": .text(type), "is_deferrable": .text("NO"), "initially_deferred": .text("NO"),
        "enforced": .text("YES"),
      ]
    }
    var rows: [CatalogRow] = objects.indexes.compactMap { index in
      guard let constraint = index.constraint, let table = image.tables[index.tableID] else { return nil }
      var row = row(index.schemaID, index.name, table, constraint == .primaryKey ? "PRIMARY KEY" : "UNIQUE")
      if index.options.deferral != nil { row["is_deferrable"] = .text("YES") }
      if index.options.deferral == .initiallyDeferred { row["initially_deferred"] = .text("YES") }
      return row
    }
    for table in objects.tables { rows += table.checks.map { row(table.schemaID, $0.name, table, "CHECK") } }
    return rows + foreignKeys()
  }

  func keyColumns() -> [CatalogRow] {
    foreignKeyColumns()
      + objects.indexes.flatMap { index -> [CatalogRow] in
        guard index.constraint != nil, let table = image.tables[index.tableID] else { return [] }
        return index.parts.enumerated().map { position, part in
          [
            "constraint_catalog": database, "constraint_schema": .name(names.schemaName(index.schemaID)),
            "constraint_name": .name(index.name),
            "table_catalog": database, "table_schema": .name(names.schemaName(table.schemaID)),
            "table_name": .name(table.name),
            "column_name": .name(table.columns[part.column - 1].name), "ordinal_position": .number(position + 1),
            "position_in_unique_constraint": .null,
          ]
        }
      }
  }

  func checks() -> [CatalogRow] {
    (objects.tables + definedDomains.compactMap(\.type.domainAsTable)).flatMap { table in
      table.checks.map {
        let text = DefinitionText(objects).condition($0.expression, of: table)
        let clause = image.types[table.id] == nil ? text : DefinitionText.withValueKeyword(text)
        return naming("constraint", table.schemaID, $0.name) + ["check_clause": .text(clause)]
      }
    }
  }
}
