import Metadata
import SQLTypes

/// The metadata at one index of the log. It never changes, and copies cost nothing.
public struct ClusterImage: Sendable {
  let image: Image

  init(_ image: Image) { self.image = image }

  /// The last record that it contains.
  public var index: UInt64 { image.index }

  /// By id.
  public var nodes: [Node] {
    image.nodes.values.sorted { $0.id < $1.id }.map {
      Node(
        id: $0.id.rawValue, name: $0.name, role: "\($0.role)", host: $0.host, port: $0.port,
        postgresPort: $0.postgresPort)
    }
  }

  /// By id.
  public var shards: [Shard] {
    image.shards.values.sorted { $0.id < $1.id }.map {
      Shard(id: $0.id.rawValue, name: $0.name, replicas: $0.replicas.map(\.rawValue), isDraining: $0.isDraining)
    }
  }

  /// Of all databases, by id; partitions too.
  public var tables: [Table] { image.tables.values.filter { !$0.isEntryTable }.map(\.id).sorted().compactMap(table) }

  /// Of all tablets, by id.
  public var routes: [Route] { image.tablets.keys.sorted().compactMap(route) }

  /// Looks up a table by its exact name.
  public func table(_ name: String, schema: String = "public", database: String = "postgres") -> Table? {
    guard let databaseID = image.databases.values.first(where: { $0.name == database })?.id,
      let schemaID = image.schemas.values.first(where: {
        $0.name == schema && $0.databaseID ?? WellKnown.firstDatabase == databaseID
      })?.id
    else { return nil }
    return image.relationNames[RelationKey(schemaID: schemaID, name: name)].flatMap(table)
  }

  /// Of the table itself, or of all its partitions and pieces.
  public func routes(of table: Table) -> [Route] {
    image.leaves(of: ObjectID(rawValue: table.id)).flatMap { image.tabletsOfTable[$0.id] ?? [] }.compactMap(route)
  }

  /// The piece of a table or partition that holds the rows with a split key.
  ///
  /// - Parameter key: as in PostgreSQL's SQL, without quotes; nil is NULL.
  public func route(of table: Table, key: String?) throws(LogError) -> Route? {
    do throws(SQLError) {
      return try image.tablets(of: ObjectID(rawValue: table.id), holding: [key]).first.flatMap { route($0.id) }
    } catch { throw .invalid(error.message) }
  }

  private func table(_ id: ObjectID) -> Table? {
    image.tables[id].map { table in
      Table(
        id: id.rawValue, schema: image.schemas[table.schemaID]?.name ?? "", name: table.name,
        columns: table.columns.map { Table.Column(name: $0.name, type: $0.type.displayName, isNotNull: $0.isNotNull) },
        version: ObjectVersion(objectID: id.rawValue, version: image.versions[id] ?? 0))
    }
  }

  func route(_ id: TabletID) -> Route? {
    image.tablets[id].map {
      Route(
        tablet: id.rawValue, table: image.tableName(of: id) ?? "", shard: $0.shardID.rawValue,
        copies: $0.copies.map(\.rawValue), epoch: $0.epoch)
    }
  }
}

/// A process of the cluster.
public struct Node: Sendable, Hashable {
  /// Never used again for another node.
  public let id: UInt64
  /// As operators call it: `storage-1-2`.
  public let name: String
  /// meta, storage, compute or manager.
  public let role: String
  /// Where other nodes reach it.
  public let host: String
  /// For gRPC.
  public let port: Int
  /// Where a compute node takes PostgreSQL's clients.
  public let postgresPort: Int?
}

/// A group of storage nodes that hold the same rows.
public struct Shard: Sendable, Hashable {
  /// Its number in commands and in `WITH (shard = …)`.
  public let id: UInt32
  /// `shard1`, unless an operator chose another.
  public let name: String
  /// The ids of its nodes.
  public let replicas: [UInt64]
  /// Whether its tables are being moved away.
  public let isDraining: Bool
}

/// A table, a partitioned table or a partition.
public struct Table: Sendable, Hashable {
  /// A column of a table.
  public struct Column: Sendable, Hashable {
    /// Without quotes.
    public let name: String
    /// As in SQL: `character varying(20)`.
    public let type: String
    /// Whether it refuses NULL.
    public let isNotNull: Bool
  }

  /// Its oid in PostgreSQL's catalog.
  public let id: UInt32
  /// The name of its schema.
  public let schema: String
  /// Without its schema and quotes.
  public let name: String
  /// In their order.
  public let columns: [Column]
  /// Changes with its definition.
  public let version: ObjectVersion
}

/// The state of an object that an append can expect.
public struct ObjectVersion: Sendable, Hashable {
  /// The oid of a table, or of another object of SQL.
  public let objectID: UInt32
  /// 0: the object does not exist.
  public let version: UInt64

  /// Usually taken from `Table.version`.
  public init(objectID: UInt32, version: UInt64) { (self.objectID, self.version) = (objectID, version) }
}

/// Where the rows of a table, partition or piece are.
public struct Route: Sendable, Hashable {
  /// Never used again for other rows.
  public let tablet: UInt64
  /// With its schema.
  public let table: String
  /// The shard that serves it.
  public let shard: UInt32
  /// All shards of a mirror table; else empty.
  public let copies: [UInt32]
  /// Rises with each move.
  public let epoch: UInt64
}
