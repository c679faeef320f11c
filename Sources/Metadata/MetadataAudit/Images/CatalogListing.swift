import Metadata

/// A table's line in `kunlog table list`.
package struct TableSummary: Sendable, Equatable, Codable {
  package var id: UInt32
  /// With its schema.
  package var name: String
  /// table, partitioned table, partition.
  package var kind: String
  package var owner: String
  package var columns: Int
  package var indexes: Int
  /// Including those of all partitions below it.
  package var tablets: [UInt64]
  package var shards: [UInt32]
  /// The table group.
  package var group: String?
  /// The class of shards for the table, set by itself or by a table of which it is a partition; nil: none is set.
  package var shardClass: String?
  /// nil: the first database.
  package var database: String?

  enum CodingKeys: String, CodingKey {
    case id, name, kind, owner, columns, indexes, tablets, shards, group, database
    case shardClass = "shard_class"
  }
}

/// A table and everything that belongs to it, for `kunlog table show`.
package struct TableDetails: Sendable, Equatable, Codable {
  package struct Tablet: Sendable, Equatable, Codable {
    package var id: UInt64
    package var table: String
    package var shard: UInt32
    package var epoch: UInt64
    package var generation: UInt64
    /// Of a mirror table or an automatic mirror.
    package var copies: [UInt32]?
    /// Of a piece: which rows it holds.
    package var bound: String?

    package init(
      id: UInt64, table: String, shard: UInt32, epoch: UInt64, generation: UInt64, copies: [UInt32]? = nil,
      bound: String? = nil
    ) {
      self.bound = bound
      self.id = id
      self.table = table
      self.shard = shard
      self.epoch = epoch
      self.generation = generation
      self.copies = copies
    }

    /// For people: `shard 2`, `shards 1, 2`.
    package var places: String {
      guard let copies else { return "shard \(shard)" }
      return "shards " + copies.map(String.init).joined(separator: ", ")
    }
  }
  package var table: ObjectDescription
  package var indexes: [ObjectDescription]
  package var sequences: [ObjectDescription]
  package var partitions: [ObjectDescription]
  package var tablets: [Tablet]
  /// The index of the record that last changed the table's own definition.
  package var changedAt: UInt64

  enum CodingKeys: String, CodingKey {
    case table, indexes, sequences, partitions, tablets
    case changedAt = "changed_at"
  }
}

/// A shard's line in `kunlog shard list`.
package struct ShardSummary: Sendable, Equatable, Codable {
  package var id: UInt32
  package var name: String
  package var replicas: [String]
  package var tablets: Int
  package var tables: Int
  /// It takes no new tablets.
  package var draining: Bool
  /// The purpose of its storage.
  package var shardClass: String
  /// nil: a majority confirms commits.
  package var fullsyncLevel: UInt32?

  package init(
    id: UInt32, name: String, replicas: [String], tablets: Int, tables: Int, draining: Bool, shardClass: String,
    fullsyncLevel: UInt32? = nil
  ) {
    self.fullsyncLevel = fullsyncLevel
    self.id = id
    self.name = name
    self.replicas = replicas
    self.tablets = tablets
    self.tables = tables
    self.draining = draining
    self.shardClass = shardClass
  }

  enum CodingKeys: String, CodingKey {
    case id, name, replicas, tablets, tables, draining
    case shardClass = "class"
    case fullsyncLevel = "fullsync_level"
  }
}

/// A shard and its contents, for `kunlog shard show`.
package struct ShardDetails: Sendable, Equatable, Codable {
  package struct Replica: Sendable, Equatable, Codable {
    package var id: UInt64
    package var name: String
    package var address: String

    package init(id: UInt64, name: String, address: String) {
      self.id = id
      self.name = name
      self.address = address
    }
  }
  package var shard: ShardSummary
  package var replicas: [Replica]
  package var tablets: [TableDetails.Tablet]
}

extension Image {
  /// All tables, by schema and name.
  package var tableSummaries: [TableSummary] {
    tables.values.filter { !$0.isEntryTable }.map(summary).sorted { ($0.name, $0.id) < ($1.name, $1.id) }
  }

  /// One table; nil if there is none with that name (or id).
  package func tableDetails(_ reference: ObjectReference) -> TableDetails? {
    guard let table = table(reference) else { return nil }
    let describer = Describer(self)
    let owned = sequences(ownedBy: table.id)
    return TableDetails(
      table: describer.describe(.table(table)), indexes: indexes(of: table.id).map { describer.describe(.index($0)) },
      sequences: owned.map { describer.describe(.sequence($0)) },
      partitions: partitions(of: table.id).map { describer.describe(.table($0)) },
      tablets: leaves(of: table.id).flatMap { pieces(of: $0.id) }.map(summary), changedAt: versions[table.id] ?? 0)
  }

  /// All shards, by id.
  package var shardSummaries: [ShardSummary] { shards.values.sorted { $0.id < $1.id }.map(summary) }

  /// One shard, by id or name.
  package func shardDetails(_ name: String) -> ShardDetails? {
    let shard = UInt32(name).flatMap { shards[ShardID(rawValue: $0)] } ?? shards.values.first { $0.name == name }
    guard let shard else { return nil }
    return ShardDetails(
      shard: summary(shard),
      replicas: shard.replicas.map { id in
        let node = nodes[id]
        return .init(id: id.rawValue, name: nodeName(id), address: node.map { "\($0.host):\($0.port)" } ?? "")
      },
      tablets: tablets.values.filter { $0.isHeld(by: shard.id) }.sorted { $0.id < $1.id }.map(summary))
  }

  /// Existing names similar to that of a missing table. The same name in other databases comes first.
  package func tablesLike(_ reference: ObjectReference) -> [String] {
    func typed(_ database: String?, _ schema: String, _ name: String) -> String {
      database.map { "\($0).\(schema).\(name)" } ?? (schema == "public" ? name : "\(schema).\(name)")
    }
    var (same, all) = ([String](), [String]())
    for table in tables.values {
      guard let schema = schemas[table.schemaID]?.name else { continue }
      let name = typed(otherDatabase(of: table), schema, table.name)
      all.append(name)
      if (schema, table.name) == (reference.schema, reference.name) { same.append(name) }
    }
    guard same.isEmpty else { return Array(same.sorted().prefix(3)) }
    return NearNames.of(typed(reference.database, reference.schema, reference.name), in: all)
  }

  private func otherDatabase(of table: TableDefinition) -> String? {
    schemas[table.schemaID]?.databaseID.flatMap { $0 == WellKnown.firstDatabase ? nil : databases[$0]?.name }
  }

  private func table(_ reference: ObjectReference) -> TableDefinition? {
    var schemaNames = schemaNames
    if let name = reference.database {
      guard let database = database(named: name) else { return nil }
      schemaNames = seen(from: database.id, temporarySchema: nil).schemaNames
    }
    if let schema = schemaNames[reference.schema],
      let id = relationNames[RelationKey(schemaID: schema, name: reference.name)], let table = tables[id]
    {
      return table
    }
    return UInt32(reference.name).flatMap { tables[ObjectID(rawValue: $0)] }
  }

  private func summary(_ table: TableDefinition) -> TableSummary {
    let tablets = leaves(of: table.id).flatMap { pieces(of: $0.id) }
    return TableSummary(
      id: table.id.rawValue, name: qualified(table.name, in: table.schemaID),
      kind: table.partitioning != nil ? "partitioned table" : table.partition != nil ? "partition" : "table",
      owner: roleName(table.ownerID), columns: table.columns.count, indexes: indexes(of: table.id).count,
      tablets: tablets.map(\.id.rawValue), shards: Set(tablets.flatMap(\.holders).map(\.rawValue)).sorted(),
      group: tableGroup(of: table), shardClass: namedClass(of: table),
      database: otherDatabase(of: table))
  }

  private func summary(_ tablet: TabletDefinition) -> TableDetails.Tablet {
    .init(
      id: tablet.id.rawValue, table: relationName(tablet.tableID), shard: tablet.shardID.rawValue, epoch: tablet.epoch,
      generation: tablet.generation,
      copies: tablet.isMirror || tablet.automaticMirror?.phase == .serving
        ? (tablet.holders + (tablet.automaticMirror?.copies ?? [])).map(\.rawValue) : nil,
      bound: boundText(of: tablet))
  }

  private func summary(_ shard: ShardDefinition) -> ShardSummary {
    let held = tablets.values.filter { $0.isHeld(by: shard.id) }
    return ShardSummary(
      id: shard.id.rawValue, name: shard.name, replicas: shard.replicas.map(nodeName), tablets: held.count,
      tables: Set(held.map(\.tableID)).count, draining: shard.isDraining, shardClass: shard.shardClass,
      fullsyncLevel: shard.fullsync.level > 0 ? shard.fullsync.level : nil)
  }
}
