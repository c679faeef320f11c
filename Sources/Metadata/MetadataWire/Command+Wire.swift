import Metadata
import ProtocolMetadata

extension Command {
  /// Converts to protobuf.
  package var wire: Kunlog_Metadata_V1_Command { .with { $0.kind = wireKind } }

  // Long function: one switch, so that the compiler names a missing case.
  private var wireKind: Kunlog_Metadata_V1_Command.OneOf_Kind {
    switch self {
    case .createCluster(let draft): .createCluster(draft.wire)
    case .setSetting(let name, let value):
      .setSetting(
        .with {
          $0.name = name
          if let value { $0.value = value }
        })
    case .registerNode(let node): .registerNode(node.wire)
    case .updateNodeAddress(let id, let host, let port, let postgresPort):
      .updateNodeAddress(
        .with {
          $0.nodeID = id.rawValue
          $0.host = host
          $0.port = UInt32(clamping: port)
          $0.postgresPort = UInt32(clamping: postgresPort ?? 0)
        })
    case .removeNode(let id): .removeNode(.with { $0.nodeID = id.rawValue })
    case .recordNote(let topic, let content):
      .recordNote(
        .with {
          $0.topic = topic
          $0.content = .init(content)
        })
    case .raiseFeatureLevel(let level): .raiseFeatureLevel(.with { $0.level = level ?? 0 })
    case .createShard(let draft):
      .createShard(
        .with {
          $0.id = draft.id?.rawValue ?? 0
          $0.name = draft.name ?? ""
          $0.replicas = draft.replicas.map(\.rawValue)
          // No class and hot differ only if the shard already exists.
          $0.shardClass = draft.shardClass ?? ""
        })
    case .addReplica(let shard, let node):
      .addReplica(
        .with {
          $0.shardID = shard.rawValue
          $0.nodeID = node.rawValue
        })
    case .createRole(let draft): .createRole(draft.wire)
    case .alterRole(let id, let change): .alterRole(change.wire(of: id))
    case .dropRole(let id): .dropRole(.with { $0.id = id.rawValue })
    case .transaction(let command): command.wireKind
    case .manager(let command): command.wireKind
    case .stream(let command): command.wireKind
    case .migration(let command): command.wireKind
    case .privilege(let command): command.wireKind
    case .materializedView(let command): command.wireKind
    case .function(let command): command.wireKind
    case .attachment(let change): change.commandKind
    case .type(let command): command.wireKind
    case .schemaChange(let command): command.wireKind
    case .shard(let command): command.wireKind
    case .mysqlShard(let command): command.wireKind
    case .node(let command): command.wireKind
    case .createSchema(let name, let owner, let database):
      .createSchema(
        .with {
          $0.name = name
          $0.ownerID = owner.rawValue
          $0.databaseID = database?.rawValue ?? 0
        })
    case .createDatabase(let name, let owner):
      .createDatabase(
        .with {
          $0.name = name
          $0.ownerID = owner.rawValue
        })
    case .dropDatabase(let id): .dropDatabase(.with { $0.databaseID = id.rawValue })
    case .createTemporarySchema(let session, let owner, let database):
      .createTemporarySchema(
        .with {
          $0.session = session.wire
          $0.ownerID = owner.rawValue
          $0.databaseID = database.rawValue
        })
    case .setComment(let comment): .setComment(comment.wire)
    case .dropSchema(let id, let isCascade):
      .dropSchema(
        .with {
          $0.schemaID = id.rawValue
          $0.cascade = isCascade
        })
    case .createTable(let draft): .createTable(draft.wire)
    case .dropTables(let ids, let isCascade): .dropTables(Command.drop(ids, isCascade))
    case .truncateTables(let ids, let restarts):
      .truncateTables(
        .with {
          $0.ids = ids.map(\.rawValue)
          $0.restartSequences = restarts
        })
    case .setTableOptions(let id, let set, let reset):
      .setTableOptions(
        .with {
          $0.tableID = id.rawValue
          $0.set = wireOptions(set)
          $0.reset = reset.sorted()
        })
    case .alterTable(let id, let actions):
      .alterTable(
        .with {
          $0.tableID = id.rawValue
          $0.actions = actions.map(\.wire)
        })
    case .alterObject(let id, let change): .alterObject(change.wire(of: id))
    case .createIndex(let draft): .createIndex(draft.wire)
    case .dropIndexes(let ids, let isCascade): .dropIndexes(Command.drop(ids, isCascade))
    case .createSequence(let draft): .createSequence(draft.wire)
    case .alterSequence(let id, let options):
      .alterSequence(
        .with {
          $0.id = id.rawValue
          $0.options = options.wire
        })
    case .dropSequences(let ids, let isCascade): .dropSequences(Command.drop(ids, isCascade))
    case .reserveSequence(let id, let count):
      .reserveSequence(
        .with {
          $0.id = id.rawValue
          $0.count = count
        })
    case .setSequenceValue(let id, let value, let isCalled):
      .setSequenceValue(
        .with {
          $0.id = id.rawValue
          $0.value = value
          $0.isCalled = isCalled
        })
    case .createView(let draft, let orReplace): .createView(draft.wire(orReplace: orReplace))
    case .dropViews(let ids, let isCascade): .dropViews(Command.drop(ids, isCascade))
    }
  }

  private static func drop(_ ids: [ObjectID], _ isCascade: Bool) -> Kunlog_Metadata_V1_DropObjects {
    .with {
      $0.ids = ids.map(\.rawValue)
      $0.cascade = isCascade
    }
  }

}
