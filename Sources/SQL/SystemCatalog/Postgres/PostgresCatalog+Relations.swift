import Metadata
import SQLPlanner
import SQLTypes

// pg_namespace, pg_class, pg_attribute, pg_attrdef, pg_inherits, pg_partitioned_table, pg_rewrite, pg_sequence.
extension PostgresCatalog {
  func namespaces() -> [CatalogRow] {
    names.schemas.map { schema in
      let owner = objects.shownOwner(of: schema)
      // What PostgreSQL grants from the start; dumps leave it out.
      let privileges = "{pg_database_owner=UC/pg_database_owner,=U/pg_database_owner}"
      return [
        "oid": .oid(schema.id.rawValue), "nspname": .name(schema.name), "nspowner": .oid(owner),
        "nspacl": owner == CatalogOID.databaseOwner && image.isOpen(schema.id)
          ? .text(privileges) : CatalogGrants(objects).accessList(schema.id),
      ]
    }
  }

  func classes() -> [CatalogRow] {
    var rows: [CatalogRow] = objects.systemRelations.map { relation in
      let isView = relation.schema == "information_schema" || relation.oid >= 12000
      return relationRow(
        oid: relation.oid, name: relation.name, schema: names.schemaOID(named: relation.schema),
        owner: CatalogOID.bootstrapOwner,
        kind: isView ? "v" : "r", columns: relation.columns.count)
    }
    rows += objects.tables.map(classRow)
    rows += objects.views.map { view in
      var row = relationRow(
        oid: view.id.rawValue, name: view.name, schema: view.schemaID.rawValue, owner: view.ownerID.rawValue, kind: "v",
        columns: view.columns.count)
      row["relhasrules"] = .boolean(true)
      row["relhastriggers"] = .boolean(image.triggers(of: view.id).contains { $0.rule == nil })
      row["reloptions"] = CatalogRow.list(image.properties(of: view.id).options)
      return row
    }
    rows += objects.compositeTypes.map { type, attributes in
      relationRow(
        oid: type.id.rawValue, name: type.name, schema: type.schemaID.rawValue, owner: type.ownerID.rawValue, kind: "c",
        columns: attributes.count)
    }
    rows += objects.sequences.map {
      var row = relationRow(
        oid: $0.id.rawValue, name: $0.name, schema: $0.schemaID.rawValue, owner: $0.ownerID.rawValue, kind: "S",
        columns: 3)
      row["reltype"] = .oid(0)
      return row
    }
    rows += objects.indexes.map(classRow)
    return rows
  }

  /// Indexes and owned sequences follow their table.
  private func isUnlogged(_ id: ObjectID) -> Bool {
    image.properties(of: image.indexes[id]?.tableID ?? image.sequences[id]?.ownerTableID ?? id).contains(.unlogged)
  }

  private func relationRow(oid: UInt32, name: String, schema: UInt32, owner: UInt32, kind: String, columns: Int)
    -> CatalogRow
  {
    [
      "oid": .oid(oid), "relname": .name(name), "relnamespace": .oid(schema),
      "reltype": .oid(oid < ObjectID.firstUser.rawValue ? 0 : oid),
      "relowner": .oid(owner), "relacl": CatalogGrants(objects).accessList(ObjectID(rawValue: oid)),
      "relfilenode": .oid(kind == "v" || kind == "p" || kind == "I" ? 0 : oid), "reltuples": .real(-1),
      "relpersistence": .text(
        image.schemas[ObjectID(rawValue: schema)]?.session != nil
          ? "t" : isUnlogged(ObjectID(rawValue: oid)) ? "u" : "p"),
      "relkind": .text(kind), "relnatts": .number(columns),
      "relispopulated": .boolean(true),
      "relreplident": .text(
        kind == "r" || kind == "p" || kind == "m"
          ? objects.publications.identity(of: ObjectID(rawValue: oid)).letter : "n"),
    ]
  }

  private func classRow(_ table: TableDefinition) -> CatalogRow {
    let isPartitioned = table.partitioning != nil
    let materialized = image.materializedViews[table.id]
    var row = relationRow(
      oid: table.id.rawValue, name: table.name, schema: table.schemaID.rawValue, owner: table.ownerID.rawValue,
      kind: materialized != nil ? "m" : isPartitioned ? "p" : "r", columns: table.attributeCount)
    row["relispopulated"] = .boolean(materialized?.isPopulated ?? true)
    if let statistics = image.statistics(of: table.id) { row["reltuples"] = .real(Double(Float(statistics.rowCount))) }
    row["relhasrules"] = .boolean(materialized != nil || image.triggers(of: table.id).contains { $0.rule != nil })
    row["relam"] = .oid(isPartitioned ? 0 : CatalogOID.heap)
    row["relhasindex"] = .boolean(!(image.indexesOfTable[table.id] ?? []).isEmpty)
    row["relchecks"] = .number(table.checks.count)
    // PostgreSQL enforces foreign keys by triggers; psql shows them only for tables that have some.
    row["relhastriggers"] = .boolean(
      !table.foreignKeys.isEmpty || image.referencingTables[table.id] != nil
        || image.triggers(of: table.id).contains { $0.rule == nil })
    row["relrowsecurity"] = .boolean(image.properties(of: table.id).contains(.rowSecurity(.enabled)))
    row["relforcerowsecurity"] = .boolean(image.properties(of: table.id).contains(.rowSecurity(.forced)))
    row["relhassubclass"] = .boolean(isPartitioned || !image.inheritance.children(of: table.id).isEmpty)
    row["relispartition"] = .boolean(table.partition != nil)
    row["relpartbound"] = PartitioningText(names).partitionBoundText(table).map { .text($0) } ?? .null
    row["relshardid"] = shardNumber(of: table.id)
    let options = table.options.filter {
      !$0.key.hasPrefix(TableDefinition.mysqlOptionPrefix) && !$0.key.hasPrefix("toast.")
        && $0.key != TableDefinition.orderOption
        // Without it, a dump's rows with a NULL key would fit no partition.
        || $0.key == MySQLTable.nullsOption && table.mayHaveNullPartitionKey
    }
    if !options.isEmpty {
      row["reloptions"] = CatalogRow.array(table.ordered(options).map { "\($0.key)=\($0.value)" })
    }
    return row
  }

  private func classRow(_ index: IndexDefinition) -> CatalogRow {
    let table = image.tables[index.tableID]
    var row = relationRow(
      oid: index.id.rawValue, name: index.name, schema: index.schemaID.rawValue, owner: table?.ownerID.rawValue ?? 0,
      kind: table?.partitioning != nil ? "I" : "i",
      columns: index.parts.count + index.options.includedColumns.count)
    row["reltype"] = .oid(0)
    row["relam"] = .oid(Self.accessMethod(of: index))
    row["relispartition"] = .boolean(index.parentID != nil)
    if !index.options.parameters.isEmpty { row["reloptions"] = CatalogRow.array(index.options.parameters) }
    row["relshardid"] = shardNumber(of: index.tableID)
    return row
  }

  /// 0 for a table without rows of its own, -1 for one that is on several shards.
  private func shardNumber(of table: ObjectID) -> StoredValue {
    let tablets = image.tablets(of: table)
    guard let tablet = tablets.first else { return .number(0) }
    return .number(
      tablet.isMirror || tablets.contains { $0.shardID != tablet.shardID } ? -1 : Int(tablet.shardID.rawValue))
  }

  func attributes() -> [CatalogRow] {
    var rows: [CatalogRow] = []
    for relation in objects.systemRelations {
      for (position, column) in relation.columns.enumerated() {
        rows.append(attributeRow(relation.oid, position + 1, column.name, column.type, isNotNull: false))
      }
    }
    for table in objects.tables where !table.hasPlaceholder {
      let commented = objects.session.isDumping ? table.commentedColumn(image) : nil
      for (position, column) in zip(table.declaredOrder, table.declaredColumns) {
        let number = table.attributeNumber(ofColumn: position + 1)
        var row = attributeRow(table.id.rawValue, number, column.name, column.type, isNotNull: column.isNotNull)
        row["attislocal"] = .boolean(
          table.partition == nil && image.inheritance.isLocal(column: column.name, of: table))
        row["attinhcount"] = .number(
          table.partition != nil ? 1 : image.inheritance.inheritanceCount(ofColumn: column.name, in: table.id))
        if position == commented { row["atttypmod"] = .integer(-Int64(table.id.rawValue)) }
        row["atthasmissing"] = .boolean(column.missingValue != nil)
        row["atthasdef"] = .boolean(column.defaultExpression != nil && column.identity == nil)
        let isVirtual = objects.version >= .v18 && column.isGenerated && image.isVirtual(column.name, of: table)
        row["attgenerated"] = .text(isVirtual ? "v" : column.isGenerated ? "s" : "")
        row["attidentity"] = .text(column.identity.map { $0 == .always ? "a" : "d" } ?? "")
        rows.append(row)
      }
      for number in table.droppedAttributes {
        var row = attributeRow(
          table.id.rawValue, number, "........pg.dropped.\(number)........", SQLType(oid: 0), isNotNull: false)
        row["attisdropped"] = .boolean(true)
        rows.append(row)
      }
    }
    for view in objects.views {
      for (position, column) in view.columns.enumerated() {
        rows.append(attributeRow(view.id.rawValue, position + 1, column.name, column.type, isNotNull: false))
      }
    }
    for (type, attributes) in objects.compositeTypes {
      for (position, attribute) in attributes.enumerated() {
        rows.append(
          attributeRow(
            type.id.rawValue, position + 1, attribute.name, image.described(attribute.type), isNotNull: false))
      }
    }
    for index in objects.indexes {
      for (position, column) in columns(of: index).enumerated() {
        rows.append(attributeRow(index.id.rawValue, position + 1, column.name, column.type, isNotNull: false))
      }
    }
    for sequence in objects.sequences {
      for (position, column) in [("last_value", SQLType.int8), ("log_cnt", .int8), ("is_called", .bool)].enumerated() {
        rows.append(attributeRow(sequence.id.rawValue, position + 1, column.0, column.1, isNotNull: true))
      }
    }
    return rows
  }

  private func attributeRow(_ relation: UInt32, _ number: Int, _ name: String, _ type: SQLType, isNotNull: Bool)
    -> CatalogRow
  {
    let type = type == .mysqlUUID && objects.session.isDumping ? .dumpedUUID : type.forClients
    let entry = type.entry
    // PostgreSQL can load a dump only with the user's name for such a collation.
    let special = type.collation?.hasOptions == true ? type.collation : type.folding
    let named = special.flatMap { special in objects.functions.first { $0.collation == special }?.id.rawValue }
    return [
      "attrelid": .oid(relation), "attname": .name(name), "atttypid": .oid(type.oid),
      "attstattarget": objects.version >= .v17 ? .null : .integer(-1),
      "attlen": .number(Int(entry?.lengthBytes ?? -1)), "attnum": .number(number), "attcacheoff": .integer(-1),
      "attacl": CatalogGrants(objects).accessList(ObjectID(rawValue: relation), .column(attribute: number)),
      "atttypmod": .integer(Int64(type.typmod)), "attbyval": .boolean(entry?.isByValue ?? false),
      "attalign": .text(Self.alignment(of: entry)),
      "attstorage": .text(Self.storage(of: type)), "attcompression": .text(""),
      "attndims": .number(entry?.category == .array ? 1 : 0), "attnotnull": .boolean(isNotNull),
      "attidentity": .text(""),
      "attgenerated": .text(""), "attislocal": .boolean(true), "attcollation": .oid(named ?? Self.collation(of: type)),
    ]
  }

  /// PostgreSQL's storage strategy for a type: plain, main (numeric), or extended.
  static func storage(of type: SQLType) -> String {
    if type.oid == SQLType.numeric.oid { return "m" }
    return type.lengthBytes == -1 ? "x" : "p"
  }

  /// Unless the type has one: `default` for text, `C` for names, none for other types.
  static func collation(of type: SQLType) -> UInt32 {
    let type = type.withoutDomain
    if let collation = type.collation { return UInt32(collation.oid) }
    return switch (type.elementType ?? type).oid {
    case SQLType.name.oid: 950
    case SQLType.text.oid, SQLType.varchar.oid, SQLType.bpchar.oid: 100
    default: 0
    }
  }

  func defaults() -> [CatalogRow] {
    objects.tables.flatMap { table in
      table.columns.enumerated().compactMap { position, column -> CatalogRow? in
        guard let text = column.defaultExpression, column.identity == nil else { return nil }
        return [
          "oid": .oid(CatalogOID.columnDefault(table, position + 1)), "adrelid": .oid(table.id.rawValue),
          "adnum": .number(table.attributeNumber(ofColumn: position + 1)), "adbin": .text(text),
        ]
      }
    }
  }

  func inherits() -> [CatalogRow] {
    var rows: [CatalogRow] = []
    for table in objects.tables {
      rows += (table.partition.map { [$0.parentID] } ?? image.inheritance.parents(of: table.id).map(\.id)).enumerated()
        .map {
          ["inhrelid": .oid(table.id.rawValue), "inhparent": .oid($1.rawValue), "inhseqno": .number($0 + 1)]
        }
    }
    for index in objects.indexes {
      guard let parent = index.parentID else { continue }
      rows.append(["inhrelid": .oid(index.id.rawValue), "inhparent": .oid(parent.rawValue), "inhseqno": .integer(1)])
    }
    return rows
  }

  func partitionedTables() -> [CatalogRow] {
    objects.tables.compactMap { table in
      guard let partitioning = table.partitioning else { return nil }
      let standard = image.partitions(of: table.id).first { $0.partition?.bound == .standard }
      return [
        "partrelid": .oid(table.id.rawValue), "partstrat": .text(partitioning.strategy.letter),
        "partnatts": .number(table.partitionKey.count), "partdefid": .oid(standard?.id.rawValue ?? 0),
        "partattrs": .text(
          table.partitionKey.map { String(table.columnNumber($0.text).map(table.attributeNumber) ?? 0) }.joined(
            separator: " ")),
        // pg_dump takes this class to mean that another server would hash the keys differently, which is so. It then
        // loads the partitions through their table.
        "partclass": .text(
          partitioning.strategy == .hash ? "\(SystemOperatorClass.oid("enum_ops", "hash", of: .oid))" : ""),
        "partcollation": .text(""),
      ]
    }
  }

  func sequenceRows() -> [CatalogRow] {
    objects.sequences.map {
      [
        "seqrelid": .oid($0.id.rawValue), "seqtypid": .oid($0.type.oid), "seqstart": .integer($0.start),
        "seqincrement": .integer($0.increment), "seqmax": .integer($0.maximum), "seqmin": .integer($0.minimum),
        "seqcache": .integer($0.cache), "seqcycle": .boolean($0.isCycle),
      ]
    }
  }

  func rewriteRules() -> [CatalogRow] {
    (objects.views.map(\.id) + objects.tables.map(\.id).filter { image.materializedViews[$0] != nil }).map {
      [
        "oid": .oid($0.rawValue + CatalogOID.constraintOffset), "rulename": .name("_RETURN"),
        "ev_class": .oid($0.rawValue),
        "ev_type": .text("1"), "ev_enabled": .text("O"), "is_instead": .boolean(true),
      ]
    }
  }
}

extension PartitionStrategy {
  /// `pg_partitioned_table.partstrat`.
  var letter: String {
    switch self {
    case .hash: "h"
    case .range: "r"
    case .list: "l"
    }
  }
}

extension TableDefinition {
  fileprivate var mayHaveNullPartitionKey: Bool {
    partitioning?.columns.contains { !columns[$0 - 1].isNotNull } == true
  }
}
