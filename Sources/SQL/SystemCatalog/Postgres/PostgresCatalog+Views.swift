import Metadata
import SQLPlanner
import SQLTypes

// Views for people rather than clients.
extension PostgresCatalog {
  func tablesView() -> [CatalogRow] {
    objects.tables.filter { image.materializedViews[$0.id] == nil }.map {
      [
        "schemaname": .name(names.schemaName($0.schemaID)), "tablename": .name($0.name),
        "tableowner": .name(names.roleName($0.ownerID.rawValue)),
        "hasindexes": .boolean(!(image.indexesOfTable[$0.id] ?? []).isEmpty),
      ]
    }
  }

  func materializedViewsView() -> [CatalogRow] {
    objects.tables.compactMap { table in
      guard let view = image.materializedViews[table.id] else { return nil }
      return [
        "schemaname": .name(names.schemaName(table.schemaID)), "matviewname": .name(table.name),
        "matviewowner": .name(names.roleName(table.ownerID.rawValue)),
        "hasindexes": .boolean(!(image.indexesOfTable[table.id] ?? []).isEmpty),
        "ispopulated": .boolean(view.isPopulated),
        "definition": .text(DefinitionText(objects).definition(of: view, table)),
      ]
    }
  }

  func viewsView() -> [CatalogRow] {
    objects.views.map {
      [
        "schemaname": .name(names.schemaName($0.schemaID)), "viewname": .name($0.name),
        "viewowner": .name(names.roleName($0.ownerID.rawValue)),
        "definition": .text(DefinitionText(objects).definition(of: $0)),
      ]
    }
  }

  func indexesView() -> [CatalogRow] {
    objects.indexes.compactMap { index in
      guard let table = image.tables[index.tableID] else { return nil }
      return [
        "schemaname": .name(names.schemaName(index.schemaID)), "tablename": .name(table.name),
        "indexname": .name(index.name),
        "indexdef": DefinitionText(objects).indexDefinition(index.id.rawValue).map { .text($0) } ?? .null,
      ]
    }
  }

  func sequencesView() -> [CatalogRow] {
    objects.sequences.map {
      [
        "schemaname": .name(names.schemaName($0.schemaID)), "sequencename": .name($0.name),
        "sequenceowner": .name(names.roleName($0.ownerID.rawValue)), "data_type": .integer(Int64($0.type.oid)),
        "start_value": .integer($0.start), "min_value": .integer($0.minimum), "max_value": .integer($0.maximum),
        "increment_by": .integer($0.increment), "cycle": .boolean($0.isCycle), "cache_size": .integer($0.cache),
        "last_value": lastValue(of: $0),
      ]
    }
  }

  private func lastValue(of sequence: SequenceDefinition) -> StoredValue {
    guard !image.privileges(of: objects.sessionRole, on: sequence.id).isDisjoint(with: [.select, .usage]) else {
      return .null
    }
    return sequence.lastReserved.map { .integer($0) } ?? .null
  }
}
