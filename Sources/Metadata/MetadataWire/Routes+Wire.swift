import Metadata
import ProtocolMetadata
import SQLTypes

/// The messages of routes.proto.
extension Image {
  /// nil if there is no such table, or it only holds the entries of an index.
  package func routes(of id: ObjectID) -> Kunlog_Metadata_V1_TableRoutes? {
    guard let table = tables[id], !table.isEntryTable, let schema = schemas[table.schemaID] else { return nil }
    var routes = Kunlog_Metadata_V1_TableRoutes()
    (routes.id, routes.schema, routes.name) = (id.rawValue, schema.name, table.name)
    routes.database = databases[schema.databaseID ?? WellKnown.firstDatabase]?.name ?? ""
    if let key = pieceKey(of: id) { routes.key = key.wire(of: table) }
    routes.pieces = pieces(of: id).map { $0.route(withBound: routes.hasKey) }
    if let partition = table.partition { routes.partition = partition.wire }
    routes.partitionKey = table.partitionKey.map(\.text)
    return routes
  }

  package func route(of shard: ShardDefinition, leader: NodeID?) -> Kunlog_Metadata_V1_ShardRoute {
    .with { route in
      (route.id, route.name, route.isDraining) = (shard.id.rawValue, shard.name, shard.isDraining)
      route.leaderNodeID = leader?.rawValue ?? 0
      route.replicas = shard.replicas.compactMap { nodes[$0] }.map { node in
        .with { ($0.nodeID, $0.host, $0.port) = (node.id.rawValue, node.host, UInt32(clamping: node.port)) }
      }
    }
  }
}

extension TabletDefinition {
  package func route(withBound: Bool) -> Kunlog_Metadata_V1_TableRoutes.Piece {
    .with {
      ($0.tabletID, $0.shardID, $0.epoch, $0.generation) = (id.rawValue, shardID.rawValue, epoch, generation)
      if withBound, let piece { $0.bound = piece.bound.wire }
      let automatic = automaticMirror?.phase == .serving ? automaticMirror?.copies ?? [] : []
      $0.mirrorShardIds = (copies + automatic).filter { $0 != shardID }.map(\.rawValue)
    }
  }
}

extension SplitKey {
  fileprivate func wire(of table: TableDefinition) -> Kunlog_Metadata_V1_TableRoutes.Key {
    .with { key in
      (key.column, key.type, key.form) = (table.columns[column - 1].name, type.displayName, form)
      key.hashing = .init(rawValue: hashing.rawValue) ?? .scattered
      key.labels = (type.definition?.enumeration?.labels ?? []).map { label in
        .with { ($0.name, $0.value) = (label.name, label.position) }
      }
    }
  }

  private var form: Kunlog_Metadata_V1_TableRoutes.Key.Form {
    func isAny(_ types: SQLType...) -> Bool { types.contains { $0.oid == type.oid } }
    if let folding = type.folding { return folding == .general ? .trimmedUpperCase : .other }
    if type.isCitext { return .lowerCase }
    if isAny(.text, .varchar) { return .text }
    if isAny(.bpchar) { return .trimmedText }
    if isAny(.numeric) { return .decimal }
    if isAny(.bytea, .uuid) { return .bytes }
    let isInteger = isAny(.bool, .int2, .int4, .int8, .oid, .date, .time, .timestamp, .timestamptz)
    return isInteger || type.category == .enumeration ? .integer : .other
  }
}
