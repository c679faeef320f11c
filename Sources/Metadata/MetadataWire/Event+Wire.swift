import Metadata
import ProtocolMetadata
import SwiftProtobuf

extension Event {
  /// Converts to protobuf.
  package var wire: Kunlog_Metadata_V1_Event { .with { $0.kind = wireKind } }

  // Long function: one switch, so that the compiler names a missing case.
  private var wireKind: Kunlog_Metadata_V1_Event.OneOf_Kind {
    switch self {
    case .clusterCreated(let id, let name, let level):
      .clusterCreated(
        .with {
          $0.clusterID = .init(id.rawValue)
          $0.name = name
          $0.featureLevel = level
        })
    case .featureLevelRaised(let level): .featureLevelRaised(.with { $0.level = level })
    case .settingChanged(let name, let value):
      .settingChanged(
        .with {
          $0.name = name
          if let value { $0.value = value }
        })
    case .clusterRestored(let restored):
      .clusterRestored(
        .with {
          $0.clusterID = .init(restored.clusterID.rawValue)
          $0.name = restored.name
          $0.originClusterID = .init(restored.originID.rawValue)
          $0.originIndex = restored.originIndex
          $0.originHash = .init(restored.originHash.bytes)
        })
    case .nodeRegistered(let node): .nodeRegistered(node.wire)
    case .nodeAddressChanged(let id, let host, let port, let postgresPort):
      .nodeAddressChanged(
        .with {
          $0.nodeID = id.rawValue
          $0.host = host
          $0.port = UInt32(clamping: port)
          $0.postgresPort = UInt32(clamping: postgresPort ?? 0)
        })
    case .nodeRemoved(let id): .nodeRemoved(.with { $0.nodeID = id.rawValue })
    case .shardCreated(let shard): .shardCreated(shard.wire)
    case .replicaAdded(let shard, let node):
      .replicaAdded(
        .with {
          $0.shardID = shard.rawValue
          $0.nodeID = node.rawValue
        })
    case .replicaRemoved(let shard, let node):
      .replicaRemoved(
        .with {
          $0.shardID = shard.rawValue
          $0.nodeID = node.rawValue
        })
    case .roleCreated(let role): .roleCreated(role.wire)
    case .roleAltered(let role): .roleAltered(role.wire)
    case .roleDropped(let id): .roleDropped(.with { $0.roleID = id.rawValue })
    case .tabletCreated(let tablet): .tabletCreated(tablet.wire)
    case .tabletDropped(let id): .tabletDropped(.with { $0.tabletID = id.rawValue })
    case .mirrorChanged(let id, let mirror):
      .mirrorChanged(
        .with {
          $0.tabletID = id.rawValue
          if let mirror { $0.mirror = mirror.wire }
        })
    case .tabletCleared(let id, let generation):
      .tabletCleared(
        .with {
          $0.tabletID = id.rawValue
          $0.generation = generation
        })
    case .noteRecorded(let topic, let content):
      .noteRecorded(
        .with {
          $0.topic = topic
          $0.content = .init(content)
        })
    case .transaction(let event): event.wireKind
    case .manager(let event): event.wireKind
    case .stream(let event): event.wireKind
    case .migration(let event): event.wireKind
    case .privilege(let event): event.wireKind
    case .materializedView(let event): event.wireKind
    case .function(let event): event.wireKind
    case .attachment(let change): change.eventKind
    case .type(let event): event.wireKind
    case .schemaChange(let event): event.wireKind
    case .shard(let event): event.wireKind
    case .node(let event): event.wireKind
    case .databaseCreated(let database): .databaseCreated(database.wire)
    case .databaseAltered(let database): .databaseAltered(database.wire)
    case .databaseDropped(let id): .databaseDropped(.with { $0.databaseID = id.rawValue })
    case .commentChanged(let comment): .commentChanged(comment.wire)
    case .schemaCreated(let schema): .schemaCreated(schema.wire)
    case .schemaDropped(let id): .schemaDropped(.with { $0.schemaID = id.rawValue })
    case .tableCreated(let table): .tableCreated(table.wire)
    case .tableDropped(let id): .tableDropped(.with { $0.tableID = id.rawValue })
    case .tableOptionsChanged(let table, let options):
      .tableOptionsChanged(
        .with {
          $0.tableID = table.rawValue
          $0.options = wireOptions(options)
        })
    case .columnDefaultChanged(let table, let column, let expression):
      .columnDefaultChanged(
        .with {
          $0.tableID = table.rawValue
          $0.column = UInt32(column)
          if let expression { $0.expression = expression }
        })
    case .tableAltered(let table, let changesTablets):
      .tableAltered(
        .with {
          $0.table = table.wire
          $0.changesTablets = changesTablets
        })
    case .indexAltered(let index): .indexAltered(index.wire)
    case .schemaAltered(let schema): .schemaAltered(schema.wire)
    case .indexCreated(let index): .indexCreated(index.wire)
    case .indexDropped(let id): .indexDropped(.with { $0.indexID = id.rawValue })
    case .sequenceCreated(let sequence): .sequenceCreated(sequence.wire)
    case .sequenceAltered(let sequence): .sequenceAltered(sequence.wire)
    case .sequenceDropped(let id): .sequenceDropped(.with { $0.sequenceID = id.rawValue })
    case .sequenceReserved(let id, let first, let last, let count):
      .sequenceReserved(
        .with {
          $0.sequenceID = id.rawValue
          $0.first = first
          $0.last = last
          $0.count = UInt64(clamping: count)
        })
    case .sequenceValueSet(let id, let last, let resumesAt):
      .sequenceValueSet(
        .with {
          $0.sequenceID = id.rawValue
          if let last { $0.last = last }
          $0.resumesAt = resumesAt
        })
    case .viewCreated(let view): .viewCreated(view.wire)
    case .viewReplaced(let view): .viewReplaced(view.wire)
    case .viewDropped(let id): .viewDropped(.with { $0.viewID = id.rawValue })
    }
  }

}

extension ClusterID {
  init(checking bytes: some Collection<UInt8>) throws(WireError) {
    guard bytes.count == 16 else { throw .malformed("cluster id") }
    self.init(rawValue: Array(bytes))
  }
}

extension RestoredCluster {
  init(wire: Kunlog_Metadata_V1_ClusterRestored) throws(WireError) {
    guard let hash = RecordHash([UInt8](wire.originHash)) else { throw .malformed("restored cluster") }
    self.init(
      clusterID: try ClusterID(checking: wire.clusterID), name: wire.name,
      originID: try ClusterID(checking: wire.originClusterID), originIndex: wire.originIndex, originHash: hash)
  }
}
