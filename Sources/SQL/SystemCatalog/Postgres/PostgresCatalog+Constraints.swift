import Metadata
import SQLPlanner
import SQLTypes

// pg_constraint.
extension PostgresCatalog {
  func constraints() -> [CatalogRow] {
    var rows: [CatalogRow] = objects.indexes.compactMap { index in
      guard index.isConstraint else { return nil }
      var row = constraintRow(
        oid: CatalogOID.constraint(of: index), name: index.name, schema: index.schemaID.rawValue,
        kind: index.options.isExclusion ? "x" : index.constraint == .primaryKey ? "p" : "u",
        table: index.tableID.rawValue,
        columns: index.parts.map {
          $0.expression == nil ? image.tables[index.tableID]?.attributeNumber(ofColumn: $0.column) ?? 0 : 0
        })
      row["conindid"] = .oid(index.id.rawValue)
      row["connoinherit"] = .boolean(true)
      row["condeferrable"] = .boolean(index.options.deferral != nil)
      row["condeferred"] = .boolean(index.options.deferral == .initiallyDeferred)
      if let parent = index.parentID {
        row["conparentid"] = .oid(parent.rawValue + CatalogOID.constraintOffset)
        row["conislocal"] = .boolean(false)
        row["coninhcount"] = .integer(1)
      }
      return row
    }
    for table in objects.tables {
      for (position, check) in table.checks.enumerated() {
        var row = constraintRow(
          oid: CatalogOID.check(table, position), name: check.name, schema: table.schemaID.rawValue, kind: "c",
          table: table.id.rawValue, columns: DefinitionText(objects).columns(in: check.expression, table))
        row["conbin"] = .text(check.expression)
        row["convalidated"] = .boolean(objects.image.isValidated(check, of: table))
        let parents = image.inheritance.inheritanceCount(ofCheck: check.name, in: table.id)
        (row["conislocal"], row["coninhcount"]) = (.boolean(parents == 0), .number(parents))
        row["connoinherit"] = .boolean(image.properties(of: table.id).contains(.inheritance(.ownCheck(check.name))))
        rows.append(row)
      }
    }
    return rows + foreignKeyRows() + domainChecks()
      + (objects.version >= .v18 ? objects.tables.flatMap(notNullRows) : [])
  }

  private func notNullRows(of table: TableDefinition) -> [CatalogRow] {
    table.columns.enumerated().filter { $1.isNotNull && image.materializedViews[table.id] == nil }.map {
      place, column in
      let number = table.attributeNumber(ofColumn: place + 1)
      var row = constraintRow(
        oid: CatalogOID.notNull(table.id, number), name: image.notNullName(column.name, of: table).name,
        schema: table.schemaID.rawValue, kind: "n", table: table.id.rawValue, columns: [number])
      let parents = image.notNullParents(column.name, of: table)
      (row["conislocal"], row["coninhcount"]) = (.boolean(parents == 0), .number(parents))
      return row
    }
  }

  /// The checks of domains; they belong to the relation with the oid 0.
  private func domainChecks() -> [CatalogRow] {
    guard objects.only?.contains(ObjectID(rawValue: 0)) != false else { return [] }
    return objects.definedTypes.flatMap { type in
      type.domainChecks.enumerated().map { position, check in
        var row = constraintRow(
          oid: CatalogOID.check(type.id, position), name: check.name, schema: type.schemaID.rawValue, kind: "c",
          table: 0,
          columns: [])
        row["contypid"] = .oid(type.id.rawValue)
        row["conbin"] = .text(check.expression)
        return row
      }
    }
  }

  private func constraintRow(oid: UInt32, name: String, schema: UInt32, kind: String, table: UInt32, columns: [Int])
    -> CatalogRow
  {
    [
      "oid": .oid(oid), "conname": .name(name), "connamespace": .oid(schema), "contype": .text(kind),
      "convalidated": .boolean(true), "conrelid": .oid(table), "confupdtype": .text(" "), "confdeltype": .text(" "),
      "confmatchtype": .text(" "), "conislocal": .boolean(true), "conenforced": .boolean(true),
      "conkey": columns.isEmpty ? .null : CatalogRow.array(columns.map(String.init)),
    ]
  }

  func foreignKeyRows() -> [CatalogRow] {
    objects.foreignKeys.map { table, key in
      let other = image.tables[key.referencedTableID]
      let numbers = { (columns: [Int], table: TableDefinition?) in
        CatalogRow.array(columns.map { String(table?.attributeNumber(ofColumn: $0) ?? $0) })
      }
      return [
        "oid": .oid(key.id.rawValue), "conname": .name(key.name), "connamespace": .oid(table.schemaID.rawValue),
        "contype": .text("f"), "condeferrable": .boolean(key.options.isDeferrable),
        "condeferred": .boolean(key.options.isInitiallyDeferred), "convalidated": .boolean(key.options.isValidated),
        "conrelid": .oid(table.id.rawValue), "conindid": .oid(image.index(for: key)?.id.rawValue ?? 0),
        "confrelid": .oid(key.referencedTableID.rawValue), "confupdtype": .text(key.options.onUpdate.letter),
        "confdeltype": .text(key.options.onDelete.letter),
        "confmatchtype": .text(key.options.isMatchFull ? "f" : "s"), "conislocal": .boolean(true),
        "connoinherit": .boolean(true), "conenforced": .boolean(true), "conkey": numbers(key.columns, table),
        "confkey": numbers(key.referencedColumns, other),
        "confdelsetcols": key.setColumns.isEmpty ? .null : numbers(key.setColumns, table),
      ]
    }
  }
}

extension TypeDefinition {
  fileprivate var domainChecks: [DomainForm.Constraint] {
    if case .domain(let domain) = kind { domain.constraints } else { [] }
  }
}
