import SQLTypes

/// A request to the metadata log: `decide` turns it into events or a rejection, once.
/// The decision allocates the ids of new objects; existing objects are referred to by id.
package indirect enum Command: Sendable, Hashable {
  // Cluster and nodes.
  /// The first command; changes nothing if the same cluster exists.
  case createCluster(ClusterDraft)
  /// nil: reset to the default.
  case setSetting(name: String, value: String?)
  /// Changes nothing if the node is registered with the same values; updates a different address.
  case registerNode(NodeDefinition)
  case updateNodeAddress(NodeID, host: String, port: Int, postgresPort: Int?)
  /// Refused while it is a replica of a shard.
  case removeNode(NodeID)
  /// A note for the history, at most `NoteTopic.maximumContentBytes`.
  case recordNote(topic: String, content: [UInt8])
  /// Allows events of newer levels in the log; nil: all that this program supports. Changes nothing if the cluster is
  /// at that level or above.
  case raiseFeatureLevel(UInt32?)

  // Shards.
  /// Changes nothing if the same shard exists.
  case createShard(ShardDraft)
  case addReplica(ShardID, NodeID)

  // Schemas.
  /// `databaseID` nil: the first database.
  case createSchema(name: String, ownerID: ObjectID, databaseID: ObjectID? = nil)
  case dropSchema(ObjectID, isCascade: Bool)

  // Databases, temporary schemas and comments. Since feature level 7.
  case createDatabase(name: String, ownerID: ObjectID)
  /// With its schemas and all that they contain.
  case dropDatabase(ObjectID)
  /// Changes nothing if the session has one.
  case createTemporarySchema(SessionReference, ownerID: ObjectID, databaseID: ObjectID)
  case setComment(Comment)
  case attachment(AttachmentChange)

  // Tables.
  case createTable(TableDraft)
  /// Tables that are dropped together, with partitions, indexes and owned sequences.
  case dropTables([ObjectID], isCascade: Bool)
  case truncateTables([ObjectID], restartsSequences: Bool)
  /// ALTER TABLE … SET (…), RESET (…). Shard class options change for the whole table group. Since feature level 3.
  case setTableOptions(ObjectID, set: [String: String], reset: Set<String>)
  /// ALTER TABLE: all of it, in order, or nothing. Since feature level 7, as the next one.
  case alterTable(ObjectID, [TableAction])
  /// RENAME TO, SET SCHEMA, OWNER TO of a relation or a schema.
  case alterObject(ObjectID, ObjectChange)

  // Indexes.
  case createIndex(IndexDraft)
  case dropIndexes([ObjectID], isCascade: Bool)

  // Sequences.
  case createSequence(SequenceDraft)
  case alterSequence(ObjectID, SequenceOptions)
  case dropSequences([ObjectID], isCascade: Bool)
  /// Up to `count` values, fewer at the sequence's end; the event contains them.
  case reserveSequence(ObjectID, count: Int64)
  /// setval(sequence, value, isCalled).
  case setSequenceValue(ObjectID, value: Int64, isCalled: Bool)

  // Views.
  case createView(ViewDraft, orReplace: Bool)
  case dropViews([ObjectID], isCascade: Bool)

  // Roles.
  case createRole(RoleDraft)
  case alterRole(ObjectID, RoleChange)
  case dropRole(ObjectID)

  // Since feature level 3.
  case transaction(TransactionCommand)
  case manager(ManagerCommand)
  case migration(MigrationCommand)
  case privilege(PrivilegeCommand)
  case materializedView(MaterializedViewCommand)
  case function(FunctionCommand)
  /// Since feature level 7.
  case type(TypeCommand)
  case schemaChange(SchemaChangeCommand)
  case shard(ShardCommand)
  case node(NodeCommand)
  /// Since feature level 17.
  case stream(StreamCommand)
  /// Since feature level 29.
  case mysqlShard(MySQLShardCommand)
}

extension Command {
  /// The required feature level, and the feature's name for a refusal. Without one, the levels of its events decide.
  package var requirement: (level: UInt32, what: String)? {
    switch self {
    case .recordNote: (FeatureLevel.notes, "notes")
    case .transaction(.addDefinitions), .transaction(.undoDefinitions):
      (FeatureLevel.definitions, "definitions in transactions")
    case .transaction: (FeatureLevel.coordination, "transactions over several shards")
    case .manager: (FeatureLevel.coordination, "elections of managers")
    case .migration(.plan(_, _, _, _, _, let options)) where options.givesWay: (FeatureLevel.pieces, "splits of tables")
    case .migration(.globalIndex): (FeatureLevel.scaling, "global indexes")
    case .migration: (FeatureLevel.coordination, "migrations")
    case .privilege: (FeatureLevel.coordination, "privileges")
    case .materializedView: (FeatureLevel.coordination, "materialized views")
    case .stream: (FeatureLevel.streams, "replication slots and imports")
    case .attachment(.set(let attachment)) where attachment.kind == "publication":
      (FeatureLevel.streams, "publications")
    case .attachment(.set(let attachment)) where attachment.property == .unlogged:
      (FeatureLevel.orderedChanges, "unlogged tables")
    case .attachment(.set(let attachment)) where attachment.statisticsObject != nil:
      (FeatureLevel.moreDefinitions, "statistics objects")
    case .attachment: (FeatureLevel.routines, "triggers, policies and such options")
    case .function(.create(let function, _)) where !function.traits.isEmpty,
      .function(.alter(let function)) where !function.traits.isEmpty:
      (FeatureLevel.routines, "functions")
    case .function: (FeatureLevel.coordination, "functions")
    case .type: (FeatureLevel.definitions, "types of users")
    case .schemaChange(.plan(_, _, _, work: .none)), .schemaChange(.completeStep), .schemaChange(.fail):
      (FeatureLevel.coordination, "schema changes in steps")
    case .schemaChange: (FeatureLevel.definitions, "schema changes beside writers")
    case .createDatabase, .dropDatabase, .createSchema(_, _, .some): (FeatureLevel.definitions, "databases")
    case .createTemporarySchema: (FeatureLevel.definitions, "temporary objects")
    case .setComment: (FeatureLevel.definitions, "comments")
    case .createIndex(let draft) where !draft.isPlain: (FeatureLevel.definitions, "indexes with such options")
    case .setTableOptions: (FeatureLevel.placement, "changes of a table's options")
    case .alterTable, .alterObject: (FeatureLevel.definitions, "changes of definitions")
    case .mysqlShard: (FeatureLevel.mysqlShards, "MySQL shards")
    case .setSetting(ShardClass.defaultSettingName, .some): (FeatureLevel.mysqlShards, "default shard classes")
    case .shard(.setFullsync): (FeatureLevel.fullsync, "fullsync levels")
    case .shard(.setClass): (FeatureLevel.placement, "shard classes")
    case .shard: (FeatureLevel.coordination, "draining and removing shards and their replicas")
    case .node(.setLoops): (FeatureLevel.loops, "compute nodes with several loops")
    case .node(.beginEpoch), .node(.fenceEpoch), .node(.retireEpoch): (FeatureLevel.epochs, "epochs of compute nodes")
    case .node: (FeatureLevel.coordination, "marking and draining nodes")
    default: nil
    }
  }
}

/// Commands that are accepted or refused together, with the context of the request: one record if accepted.
package struct AppendRequest: Sendable, Hashable {
  /// The requester: a role or a node.
  package var principal: String
  package var requestID: RequestID?
  /// Of the preconditions and commands as they arrived; nil if the record's events will show the whole request.
  package var digest: RecordHash?
  /// An index that the log had reached before the first attempt; 0: unknown. See `RequestTable.lookup`.
  package var knownIndex: UInt64 = 0
  /// The record that caused the request.
  package var cause: UInt64?
  package var preconditions: [Precondition]
  /// nil: the commands hold for any catalog.
  package var basis: PlanBasis?
  /// The epoch of the requesting manager: refused with 40001 once it has ended. nil: not a manager's request.
  package var managerEpoch: UInt64?
  /// The epoch of the requesting loop of a compute node: refused with 40001 once it is fenced. 0: none.
  package var loopEpoch: UInt64
  package var commands: [Command]
  package init(
    principal: String, requestID: RequestID? = nil, cause: UInt64? = nil, preconditions: [Precondition] = [],
    managerEpoch: UInt64? = nil, loopEpoch: UInt64 = 0, commands: [Command]
  ) {
    self.principal = principal
    self.requestID = requestID
    self.cause = cause
    self.preconditions = preconditions
    self.managerEpoch = managerEpoch
    self.loopEpoch = loopEpoch
    self.commands = commands
  }
}

/// The catalog for which DDL was planned. If later DDL conflicts with the plan, the answer is `Rejection.outdatedPlan`.
package struct PlanBasis: Sendable, Hashable {
  package var index: UInt64
  /// When the statement began, since 1970-01-01 UTC, if it has been refused repeatedly. The earliest statement goes first.
  package var waitingSinceMicroseconds: Int64?
  package init(index: UInt64, waitingSinceMicroseconds: Int64? = nil) {
    self.index = index
    self.waitingSinceMicroseconds = waitingSinceMicroseconds
  }
}

/// The expected version of an object: refused with 40001 if it has changed.
package struct Precondition: Sendable, Hashable {
  package var objectID: ObjectID
  /// `Image.versions[objectID]`; 0: it must not exist.
  package var version: UInt64
  package init(objectID: ObjectID, version: UInt64) {
    self.objectID = objectID
    self.version = version
  }
}

extension Command {
  /// Whether it may be part of a transaction.
  package var isDefinition: Bool {
    switch self {
    case .createSchema, .dropSchema, .createTable, .dropTables, .truncateTables, .setTableOptions, .alterTable,
      .alterObject, .createIndex, .dropIndexes, .createSequence, .alterSequence, .dropSequences, .reserveSequence,
      .setSequenceValue, .createView, .dropViews, .materializedView, .setComment, .type, .function, .attachment,
      .schemaChange(.state), .privilege(.grant), .privilege(.revoke):
      true
    default: false
    }
  }
}
