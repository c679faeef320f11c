import Metadata
import SQLPlanner
import SQLTypes

/// The rows of those relations of `kunlog` that need only the image.
struct KunlogSchema: CatalogPart {
  let objects: CatalogView
  init(_ objects: CatalogView) { self.objects = objects }

  /// Whether the table is in the session's database, and its role may see it.
  private func shows(_ id: ObjectID) -> Bool {
    image.tables[id].map { objects.isSeen($0.schemaID) } == true
      && image.showsActivity(of: rootTable(id), to: objects.sessionRole)
  }

  /// kunlog.table_groups: each tablet of each group; tablets placed together are listed together.
  func tableGroups() -> [CatalogRow] {
    image.tablesOfGroup.keys.sorted().flatMap { group in
      image.places(of: group).flatMap { place in
        image.tablets(at: place).filter { shows($0.tableID) }.map { tablet in
          [
            "table_group": .text(group), "partition_bound": groupBoundText(tablet),
            "table_name": image.tableName(of: tablet.id).map { .text($0) } ?? .null,
            "tablet": .integer(Int64(clamping: tablet.id.rawValue)), "shard": .integer(Int64(tablet.shardID.rawValue)),
          ]
        }
      }
    }
  }

  /// kunlog.pieces: the tablets of split tables.
  func pieces() -> [CatalogRow] {
    image.tabletsOfTable.keys.filter { image.isSplit($0) && shows($0) }.sorted().flatMap(image.pieces).map {
      tablet -> CatalogRow in
      [
        "table_name": image.tableName(of: tablet.id).map { .text($0) } ?? .null,
        "tablet": .integer(Int64(clamping: tablet.id.rawValue)), "shard": .integer(Int64(tablet.shardID.rawValue)),
        "bound": image.boundText(of: tablet).map { .text($0) } ?? .null,
        "is_automatic": .boolean(tablet.piece?.isAutomatic == true),
      ]
    }
  }

  /// kunlog.global_indexes: those that exist, are about to be built, or have failed.
  func globalIndexes() -> [CatalogRow] {
    let all = GlobalIndexes(image)
    return objects.indexes.compactMap { index -> CatalogRow? in
      let (global, state) = (all.of(index: index), all.state(of: index) ?? GlobalIndexState(indexID: index.id))
      guard global != nil || all.wanted(index) != nil, let table = image.tables[index.tableID], shows(table.id)
      else { return nil }
      let columns = global.map { global in
        let computed = global.computedKey == nil ? [] : index.parts.map(table.name(of:))
        return (computed + global.columns.map { table.columns[$0 - 1].name }).joined(separator: ", ")
      }
      return [
        "table_name": .text("\(names.schemaName(table.schemaID)).\(table.name)"), "index_name": .text(index.name),
        "state": .text(state.status),
        "rows_done": state.phase == .filling ? .integer(Int64(clamping: state.progress.rowCount)) : .null,
        "pieces": global.map { .integer(Int64(image.tablets(of: $0.entryTable.id).count)) } ?? .null,
        "columns": columns.map { .text($0) } ?? .null,
        "failure": state.failure.map { .text(image.remark($0, about: table.id, for: objects.sessionRole)) } ?? .null,
      ]
    }
  }

  /// kunlog.schema_changes: those under way that copy or check rows, and the last that ended.
  func schemaChanges() -> [CatalogRow] {
    let all = Array(image.schemaChanges.open.values) + Array(image.schemaChanges.ended.values)
    let shown = all.filter { image.showsActivity(of: $0.plan.objectID, to: objects.sessionRole) }
    return shown.sorted { $0.plan.id < $1.plan.id }.map { change -> CatalogRow in
      func remark(_ text: String) -> StoredValue {
        text.isEmpty ? .null : .text(image.remark(text, about: change.plan.objectID, for: objects.sessionRole))
      }
      return [
        "change": .integer(Int64(clamping: change.plan.id.rawValue)),
        "table_name": image.relation(change.plan.objectID).map { .text($0.name) } ?? .null,
        "state": .text(change.state), "percent": .integer(Int64(change.percent)),
        "is_paused": .boolean(change.isPaused), "remark": remark(change.reason),
        "statement": remark(change.plan.text), "started_index": .integer(Int64(clamping: change.startedIndex)),
        "changed_index": .integer(Int64(clamping: change.changedIndex)),
      ]
    }
  }

  private func rootTable(_ id: ObjectID) -> ObjectID {
    image.tables[id]?.partition.map { rootTable($0.parentID) } ?? id
  }

  private func groupBoundText(_ tablet: TabletDefinition) -> StoredValue {
    var bounds: [String] = []
    var table = image.tables[tablet.tableID]
    while let present = table, let bound = PartitioningText(names).partitionBoundText(present) {
      bounds.append(bound)
      table = present.partition.flatMap { image.tables[$0.parentID] }
    }
    return bounds.isEmpty ? .null : .text(bounds.reversed().joined(separator: ", "))
  }
}
