import Metadata
import MetadataWire
import ProtocolMetadata

/// Turns records into the updates for one router (routes.proto).
package struct RouteFeed: Sendable {
  package typealias Update = Kunlog_Metadata_V1_RouteUpdate

  /// Passes all records that can change a route.
  package static let filter = SubscriptionFilter(families: [
    .cluster, .nodes, .shards, .catalog, .placement, .migrations,
  ])
  private static let tablesPerMessage = 64

  /// Exact in all that routes depend on.
  private var image: Image
  private var sentShards: [UInt32: Kunlog_Metadata_V1_ShardRoute] = [:]

  /// For a router that has the tables of this image.
  package init(_ image: Image) { self.image = image }

  package mutating func snapshot(of new: Image, leaders: [ShardID: NodeID]) -> [Update] {
    (image, sentShards) = (new, [:])
    var updates = messages(image.tables.keys.sorted().compactMap(image.routes), dropped: [], leaders)
    updates[0].beginsSnapshot = true
    return updates
  }

  /// Applies the next record that passes the filter. Returns nothing if it changes no route.
  package mutating func updates(for record: Record, leaders: [ShardID: NodeID]) -> [Update] {
    guard !record.isRoutine else { return [] }
    let before = image
    for event in record.events where event.family != .transactions { image.apply(event, at: record.index) }
    image.index = record.index
    var (changed, dropped) = ([Kunlog_Metadata_V1_TableRoutes](), [UInt32]())
    for id in tables(touchedBy: record, before: before) {
      guard case let new = image.routes(of: id), new != before.routes(of: id) else { continue }
      if let new { changed.append(new) } else { dropped.append(id.rawValue) }
    }
    return messages(changed, dropped: dropped, leaders).filter(\.hasChanges)
  }

  /// The update for a router that has all records of the image. It has the shards whose leaders have changed.
  package mutating func update(reaching present: Image, leaders: [ShardID: NodeID]) -> Update {
    // From here on, the feed shares its memory with the node's image again.
    image = present
    return messages([], dropped: [], leaders)[0]
  }

  private func tables(touchedBy record: Record, before: Image) -> [ObjectID] {
    var touched = Set(EventSubject.of(record.events, before).compactMap(\.tableID))
    func add(where concerns: (TableDefinition) -> Bool) {
      touched.formUnion(image.tables.values.filter(concerns).map(\.id))
    }
    for event in record.events {
      switch event {
      case .clusterRestored: add { _ in true }
      case .databaseAltered(let database) where database.name != before.databases[database.id]?.name: add { _ in true }
      case .schemaAltered(let schema) where schema.name != before.schemas[schema.id]?.name:
        add { $0.schemaID == schema.id }
      case .type(.altered): add { image.isSplit($0.id) }
      default: break
      }
    }
    return touched.sorted()
  }

  /// At least one.
  private mutating func messages(
    _ tables: [Kunlog_Metadata_V1_TableRoutes], dropped: [UInt32], _ leaders: [ShardID: NodeID]
  ) -> [Update] {
    var updates = stride(from: 0, to: max(1, tables.count), by: Self.tablesPerMessage).map { start in
      Update.with {
        ($0.index, $0.clusterID) = (image.index, .init(image.clusterID?.rawValue ?? []))
        $0.tables = Array(tables[start...].prefix(Self.tablesPerMessage))
        $0.isContinued = start + Self.tablesPerMessage < tables.count
      }
    }
    let shards = image.shards.values.sorted { $0.id < $1.id }.map {
      image.route(of: $0, leader: $0.mysql == nil ? leaders[$0.id] : $0.mysql?.primary)
    }
    updates[0].shards = shards.filter { sentShards[$0.id] != $0 }
    // A router that resumes may know shards that this feed has not sent.
    let known = sentShards.isEmpty ? image.removedShards.map(\.rawValue) : Array(sentShards.keys)
    updates[0].droppedShardIds = known.filter { image.shards[ShardID(rawValue: $0)] == nil }.sorted()
    updates[0].droppedTableIds = dropped
    sentShards = Dictionary(uniqueKeysWithValues: shards.map { ($0.id, $0) })
    return updates
  }
}

extension RouteFeed.Update {
  package var hasChanges: Bool {
    !tables.isEmpty || !shards.isEmpty || !droppedTableIds.isEmpty || !droppedShardIds.isEmpty
  }
}
