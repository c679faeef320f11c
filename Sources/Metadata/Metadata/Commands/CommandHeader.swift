/// A command's kind, and the roles that may append it.
package struct CommandHeader: Sendable {
  package let kind: CommandKind
  /// For any object.
  package let always: AccessRoles
  /// Only for the caller's own node.
  package let own: AccessRoles

  init(_ kind: CommandKind, always: AccessRoles, own: AccessRoles = []) {
    (self.kind, self.always, self.own) = (kind, always, own)
  }
}

extension Command {
  package var kind: CommandKind { header.kind }

  package var header: CommandHeader {
    switch self {
    case .setSetting(let name, _) where name.hasPrefix(AccessToken.settingsPrefix):
      CommandHeader(.setAccessSetting, always: .admin)
    case .setSetting: CommandHeader(.setSetting, always: [.admin, .operator], own: .manager)
    case .createCluster: CommandHeader(.createCluster, always: .admin)
    case .registerNode: CommandHeader(.registerNode, always: [.admin, .operator], own: .nodes)
    case .updateNodeAddress: CommandHeader(.updateNodeAddress, always: [.admin, .operator], own: .nodes)
    case .removeNode: CommandHeader(.removeNode, always: [.admin, .operator])
    case .recordNote: CommandHeader(.recordNote, always: [.meta, .storage, .compute, .manager, .admin, .operator])
    case .raiseFeatureLevel: CommandHeader(.raiseFeatureLevel, always: [.admin, .operator])
    case .createShard: CommandHeader(.createShard, always: [.manager, .admin, .operator])
    // A shard's leader reports its members.
    case .addReplica: CommandHeader(.addReplica, always: [.storage, .manager, .admin, .operator])
    case .createSchema: CommandHeader(.createSchema, always: [.compute, .admin])
    case .dropSchema: CommandHeader(.dropSchema, always: [.compute, .admin])
    case .createDatabase: CommandHeader(.createDatabase, always: [.compute, .admin])
    case .dropDatabase: CommandHeader(.dropDatabase, always: [.compute, .admin])
    case .createTemporarySchema: CommandHeader(.createTemporarySchema, always: [.compute, .admin])
    case .setComment: CommandHeader(.setComment, always: [.compute, .admin])
    case .createTable: CommandHeader(.createTable, always: [.compute, .admin])
    case .dropTables: CommandHeader(.dropTables, always: [.compute, .admin])
    case .truncateTables: CommandHeader(.truncateTables, always: [.compute, .admin])
    case .setTableOptions: CommandHeader(.setTableOptions, always: [.compute, .admin])
    case .alterTable: CommandHeader(.alterTable, always: [.compute, .admin])
    case .alterObject: CommandHeader(.alterObject, always: [.compute, .admin])
    case .createIndex: CommandHeader(.createIndex, always: [.compute, .admin])
    case .dropIndexes: CommandHeader(.dropIndexes, always: [.compute, .admin])
    case .createSequence: CommandHeader(.createSequence, always: [.compute, .admin])
    case .alterSequence: CommandHeader(.alterSequence, always: [.compute, .admin])
    case .dropSequences: CommandHeader(.dropSequences, always: [.compute, .admin])
    case .reserveSequence: CommandHeader(.reserveSequence, always: [.compute, .admin])
    case .setSequenceValue: CommandHeader(.setSequenceValue, always: [.compute, .admin])
    case .createView: CommandHeader(.createView, always: [.compute, .admin])
    case .dropViews: CommandHeader(.dropViews, always: [.compute, .admin])
    case .createRole: CommandHeader(.createRole, always: [.compute, .admin])
    case .alterRole: CommandHeader(.alterRole, always: [.compute, .admin])
    case .dropRole: CommandHeader(.dropRole, always: [.compute, .admin])
    case .attachment(.set): CommandHeader(.setAttachment, always: [.compute, .admin])
    case .attachment(.drop), .attachment(.dropped): CommandHeader(.dropAttachment, always: [.compute, .admin])
    case .function(let command): command.header
    case .transaction(let command): command.header
    case .manager(let command): command.header
    case .migration(let command): command.header
    case .privilege(let command): command.header
    case .materializedView(let command): command.header
    case .type(let command): command.header
    case .schemaChange(let command): command.header
    case .shard(let command): command.header
    case .mysqlShard(let command): command.header
    case .node(let command): command.header
    case .stream(let command): command.header
    }
  }
}
