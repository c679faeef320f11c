import Metadata
import SQLPlanner
import SQLTypes

// The views whose names end in `_usage`. A row is shown to the owner of the object that is used.
extension InformationSchema {
  /// The same with the objects on which the reader has no privilege.
  private var unlimited: InformationSchema {
    var all = objects
    all.reader = nil
    return InformationSchema(all)
  }

  func owns(_ id: ObjectID) -> Bool {
    guard let reader = objects.reader else { return true }
    return image.owner(of: id).map { image.acts(reader, as: $0) } == true
  }

  private func owns(_ type: SQLType) -> Bool { owns(ObjectID(rawValue: (type.elementType ?? type).catalogOID)) }

  private func owned(_ ids: some Sequence<ObjectID>) -> [ObjectID] { Set(ids).filter { owns($0) }.sorted() }

  private func tables(among ids: some Sequence<ObjectID>) -> [TableDefinition] {
    owned(ids).filter { image.materializedViews[$0] == nil }.compactMap { image.asTable($0) }
  }

  private func routines(among ids: some Sequence<ObjectID>, as prefix: String) -> [CatalogRow] {
    owned(ids).compactMap { image.functions[$0] }.filter(\.isRoutine).map {
      naming(prefix, $0.schemaID, $0.specificName)
    }
  }

  private func columns(of ids: some Sequence<ObjectID>, where isUsed: (_ attribute: Int, ObjectID) -> Bool)
    -> [CatalogRow]
  {
    tables(among: ids).flatMap { table in
      zip(1..., table.columns).filter { isUsed(table.attributeNumber(ofColumn: $0.0), table.id) }.map {
        naming($1, of: table)
      }
    }
  }

  private func naming(_ column: ColumnDefinition, of table: TableDefinition) -> CatalogRow {
    naming(table) + ["column_name": .name(column.name)]
  }

  /// A view's `dependencies` include those of the views that it reads, so its own uses come from its query.
  private func eachView(as prefix: String, _ rows: (StoredReferences) -> [CatalogRow]) -> [CatalogRow] {
    unlimited.objects.views.flatMap { view in
      (objects.planner.references(of: view).map(rows) ?? []).map { $0 + naming(prefix, view.schemaID, view.name) }
    }
  }

  func tablesOfViews() -> [CatalogRow] { eachView(as: "view") { tables(among: $0.usedObjects).map { naming($0) } } }

  func routinesOfViews() -> [CatalogRow] { eachView(as: "table") { routines(among: $0.usedObjects, as: "specific") } }

  func columnsOfViews() -> [CatalogRow] { eachView(as: "view") { columns(of: $0.usedObjects, where: $0.needs) } }

  /// As in PostgreSQL, only the uses of bodies with RETURN or BEGIN ATOMIC are known.
  private func eachBody(_ rows: (FunctionDefinition) -> [CatalogRow]) -> [CatalogRow] {
    objects.routines.filter(\.isBound).flatMap { function in rows(function).map { $0 + naming(function) } }
  }

  func tablesOfRoutines() -> [CatalogRow] { eachBody { tables(among: $0.bodyObjects).map { naming($0) } } }

  /// Here, `routine_name` is the routine that is called.
  func routinesOfRoutines() -> [CatalogRow] { eachBody { routines(among: $0.bodyObjects, as: "routine") } }

  func sequencesOfRoutines() -> [CatalogRow] {
    eachBody {
      owned($0.bodyObjects).compactMap { image.sequences[$0] }.map { naming("sequence", $0.schemaID, $0.name) }
    }
  }

  func columnsOfRoutines() -> [CatalogRow] {
    eachBody { function in
      (try? StoredBody(function, objects.planner)).map { columns(of: function.bodyObjects, where: $0.needs) } ?? []
    }
  }

  func routinesOfChecks() -> [CatalogRow] {
    let all = unlimited
    return (all.objects.tables + all.definedDomains.compactMap(\.type.domainAsTable)).flatMap { table in
      table.checks.flatMap { check in
        let calls = objects.planner.references(of: check.expression, on: table, rows: [table.name])?.calls ?? []
        return routines(among: calls, as: "specific").map { $0 + naming("constraint", table.schemaID, check.name) }
      }
    }
  }

  func tablesOfConstraints() -> [CatalogRow] {
    let keys = objects.indexes.filter { $0.constraint != nil }.map { ($0.schemaID, $0.name, $0.tableID) }
    let references = objects.foreignKeys.map { ($0.schemaID, $1.name, $1.referencedTableID) }
    return (keys + references).flatMap { schema, name, table in
      tables(among: [table]).map { naming($0) + naming("constraint", schema, name) }
    }
  }

  func columnsOfGeneratedColumns() -> [CatalogRow] {
    objects.tables.flatMap { table in
      table.columns.filter(\.isGenerated).flatMap { column in
        let used = DefinitionText(objects).columns(in: column.defaultExpression ?? "", table)
        let rows = columns(of: [table.id]) { attribute, _ in used.contains(attribute) }
        return rows.map { $0 + ["dependent_column": .name(column.name)] }
      }
    }
  }

  private func typesOfColumns(as prefix: String, _ shown: (SQLType) -> SQLType?) -> [CatalogRow] {
    unlimited.tablesAndViews.flatMap { table in
      table.columns.compactMap { column in
        guard let type = shown(column.type), owns(type) else { return nil }
        return naming(column, of: table) + naming(prefix, type)
      }
    }
  }

  func domainsOfColumns() -> [CatalogRow] { typesOfColumns(as: "domain") { base(of: $0) == nil ? nil : $0 } }

  func baseTypesOfColumns() -> [CatalogRow] { typesOfColumns(as: "udt") { base(of: $0) ?? $0 } }

  func baseTypesOfDomains() -> [CatalogRow] {
    unlimited.definedDomains.compactMap { type, domain in
      let base = image.described(domain.base)
      return owns(base) ? naming("domain", type.schemaID, type.name) + naming("udt", base) : nil
    }
  }
}
