import EventLoop
import Metadata
import Testing

/// A table of docs/reference/access.md, expanded to one cell for each command or method and each role.
struct SecurityTable {
  /// By the command or method, then the role: "yes", "own", "same", or "–" if the row does not name the role.
  let cells: [String: [String: String]]

  /// Reads the table of the title "Command" or "Method". A row is like `| compute (own), admin | Name, Name |`.
  init(_ title: String) throws {
    let path = #filePath.split(separator: "/").dropLast(4).map { "/" + $0 }.joined() + "/docs/reference/access.md"
    let lines = try FileSystem.readText(path).split(separator: "\n", omittingEmptySubsequences: false)
    let header = "| Roles | \(title)s |"
    let start = try #require(lines.firstIndex { $0.hasPrefix(header) }, "no table of \(title) in \(path)")
    var cells: [String: [String: String]] = [:]
    for line in lines[(start + 2)...].prefix(while: { $0.hasPrefix("|") }) {
      let columns = Self.parts(String(line), separator: "|")
      try #require(columns.count == 2, "\(line)")
      var row: [String: String] = [:]
      for role in AccessRole.allCases { row[role.rawValue] = "–" }
      for grant in Self.parts(columns[0], separator: ",") {
        let words = Self.parts(grant, separator: "(")
        let previous = row.updateValue(words.count == 1 ? "yes" : String(words[1].dropLast()), forKey: words[0])
        try #require(previous == "–", "unknown or repeated role: \(grant)")
      }
      for name in Self.parts(columns[1], separator: ",") {
        let previous = cells.updateValue(row, forKey: name)
        try #require(previous == nil, "\(name) is listed twice")
      }
    }
    self.cells = cells
  }

  private static func parts(_ text: String, separator: Character) -> [String] {
    text.split(separator: separator).map { String($0.drop { $0 == " " }.reversed().drop { $0 == " " }.reversed()) }
  }
}

/// A command of each kind, which the cluster of the tests may reject, but which is one.
@LoopActor
func sample(_ kind: CommandKind) -> Command {
  let id = ObjectID(rawValue: 99_999)
  let node = NodeID(rawValue: 77)
  let sequence = SequenceDraft(schemaID: WellKnown.publicSchema, name: "s", ownerID: WellKnown.firstRole)
  let view = ViewDraft(
    schemaID: WellKnown.publicSchema, name: "v", ownerID: WellKnown.firstRole, query: "SELECT 1", columns: [],
    dependencies: [])
  let transaction = GlobalTransactionID(coordinator: node, incarnation: 1, sequence: 1)
  let migration = MigrationID(rawValue: 5)
  return switch kind {
  case .createCluster:
    .createCluster(ClusterDraft(id: MetaCluster.id, name: "test", roleName: "abc", roleVerifier: nil))
  case .setSetting: .setSetting(name: "a", value: "b")
  case .setAccessSetting: .setSetting(name: "access.token.matrix", value: nil)
  case .registerNode:
    .registerNode(NodeDefinition(id: node, role: .storage, name: "n", host: "127.0.0.1", port: 1))
  case .updateNodeAddress: .updateNodeAddress(node, host: "127.0.0.1", port: 2, postgresPort: nil)
  case .removeNode: .removeNode(NodeID(rawValue: 88))
  case .recordNote: .recordNote(topic: "t", content: [1])
  case .raiseFeatureLevel: .raiseFeatureLevel(1)
  case .createShard: .createShard(ShardDraft(replicas: []))
  case .addReplica: .addReplica(ShardID(rawValue: 9), node)
  case .createSchema: .createSchema(name: "s", ownerID: WellKnown.firstRole)
  case .dropSchema: .dropSchema(id, isCascade: false)
  case .createDatabase: .createDatabase(name: "d", ownerID: WellKnown.firstRole)
  case .dropDatabase: .dropDatabase(id)
  case .createTemporarySchema:
    .createTemporarySchema(
      SessionReference(nodeID: node, incarnation: 1, number: 1), ownerID: WellKnown.firstRole,
      databaseID: WellKnown.firstDatabase)
  case .setComment: .setComment(Comment(objectID: id, text: "c"))
  case .createTable: table("matrix")
  case .dropTables: .dropTables([id], isCascade: false)
  case .truncateTables: .truncateTables([id], restartsSequences: false)
  case .createIndex: .createIndex(IndexDraft(tableID: id, parts: []))
  case .dropIndexes: .dropIndexes([id], isCascade: false)
  case .setTableOptions: .setTableOptions(id, set: ["fillfactor": "70"], reset: [])
  case .alterTable: .alterTable(id, [.dropColumn("a")])
  case .alterObject: .alterObject(id, .name("a"))
  case .createSequence: .createSequence(sequence)
  case .alterSequence: .alterSequence(id, SequenceOptions())
  case .dropSequences: .dropSequences([id], isCascade: false)
  case .reserveSequence: .reserveSequence(id, count: 1)
  case .setSequenceValue: .setSequenceValue(id, value: 1, isCalled: true)
  case .createView: .createView(view, orReplace: false)
  case .dropViews: .dropViews([id], isCascade: false)
  case .createRole: .createRole(RoleDraft(name: "r"))
  case .alterRole: .alterRole(id, RoleChange())
  case .dropRole: .dropRole(id)
  case .decideTransaction: .transaction(.decide(transaction, .commit, participants: [ShardID(rawValue: 1)]))
  case .resolveTransaction: .transaction(.resolve(transaction))
  case .settleTransactions: .transaction(.settle(before: transaction))
  case .addDefinitions: .transaction(.addDefinitions(transaction, []))
  case .undoDefinitions: .transaction(.undoDefinitions(transaction, after: 1))
  case .electManager: .manager(.elect(node, after: 0))
  case .resignManager: .manager(.resign(epoch: 1))
  case .planMigration:
    .migration(
      .plan(TabletID(rawValue: 1), target: ShardID(rawValue: 2), epoch: nil, maximumRetries: nil, reason: "test"))
  case .advanceMigration: .migration(.advance(migration, attempt: 0, .transferred))
  case .requestGlobalIndex: .migration(.globalIndex(ObjectID(rawValue: 1), .withdraw))
  case .advanceGlobalIndex: .migration(.globalIndex(ObjectID(rawValue: 1), .begin))
  case .changeMirror: .migration(.mirror(ObjectID(rawValue: 1), .close))
  case .pauseMigration: .migration(.pause(migration, reason: "test"))
  case .resumeMigration: .migration(.resume(migration))
  case .retryMigration: .migration(.retry(migration, attempt: 0, resumesAt: .planned, reason: "test"))
  case .failMigration: .migration(.fail(migration, reason: "test"))
  case .reverseMigration: .migration(.reverse(migration, reason: "test"))
  case .giveUpReverse: .migration(.giveUpReverse(migration, attempt: 0, isLost: false, reason: "test"))
  case .completeMigration: .migration(.complete(migration))
  case .reportMigration: .migration(.report(migration, attempt: 0, MigrationProgress(bytes: 1)))
  case .expireCut: .migration(.expireCut(migration, attempt: 0, reason: "test"))
  default: catalogSample(kind, id)
  }
}

private func catalogSample(_ kind: CommandKind, _ id: ObjectID) -> Command {
  let function = FunctionDefinition(
    id: id, schemaID: id, name: "f", ownerID: WellKnown.firstRole, arguments: [], result: nil, body: "SELECT 1")
  let table = TableDraft(schemaID: id, name: "m", ownerID: WellKnown.firstRole, columns: [])
  let change = SchemaChangeID(rawValue: 5)
  let mood = TypeDefinition(id: id, schemaID: id, name: "mood", ownerID: WellKnown.firstRole, kind: .enumeration([]))
  return switch kind {
  case .grantPrivileges: .privilege(.grant(.select, on: [id], to: [nil], withGrantOption: false))
  case .revokePrivileges: .privilege(.revoke(.select, on: [id], from: [nil], grantOptionOnly: false))
  case .grantRoles: .privilege(.grantRoles([id], to: [id], withAdminOption: false))
  case .revokeRoles: .privilege(.revokeRoles([id], from: [id], adminOptionOnly: false))
  case .createMaterializedView: .materializedView(.create(table, query: "SELECT 1", dependencies: []))
  case .refreshMaterializedView: .materializedView(.refresh(id, isPopulated: true, asOf: 1))
  case .dropMaterializedViews: .materializedView(.drop([id], isCascade: false))
  case .createFunction: .function(.create(function, orReplace: false))
  case .alterFunction: .function(.alter(function))
  case .setAttachment: .attachment(.set(.init(of: id, name: "a", .option("b"))))
  case .dropAttachment: .attachment(.drop(id, parentID: id))
  case .dropFunctions: .function(.drop([id]))
  case .createType, .replaceType:
    kind == .createType ? .type(.create(mood)) : .type(.replace(mood))
  case .dropTypes: .type(.drop([id], isCascade: false))
  case .createExtension:
    .type(
      .createExtension(
        ExtensionDefinition(schemaID: id, name: "citext", ownerID: WellKnown.firstRole, version: "1.6")))
  case .dropExtensions: .type(.dropExtensions([id], isCascade: false))
  case .planSchemaChange: .schemaChange(.plan(id, text: "t", steps: ["a"]))
  case .completeSchemaChangeStep: .schemaChange(.completeStep(change, step: 1))
  case .failSchemaChange: .schemaChange(.fail(change, reason: "test"))
  case .pauseSchemaChange: .schemaChange(.pause(change, reason: "test"))
  case .resumeSchemaChange: .schemaChange(.resume(change))
  case .stateSchemaChange: .schemaChange(.state(SchemaStatement(text: "t", principal: "p", startedMicroseconds: 1)))
  case .drainShard: .shard(.drain(ShardID(rawValue: 9), reason: "test"))
  case .undrainShard: .shard(.undrain(ShardID(rawValue: 9)))
  case .removeShard: .shard(.remove(ShardID(rawValue: 9)))
  case .removeReplica: .shard(.removeReplica(ShardID(rawValue: 9), NodeID(rawValue: 88)))
  case .setShardFullsync: .shard(.setFullsync(ShardID(rawValue: 9), Fullsync(level: 1)))
  case .setShardClass: .shard(.setClass(ShardID(rawValue: 9), "cold"))
  case .declareShardServers: .mysqlShard(.declare(ShardID(rawValue: 9), servers: [:]))
  case .beginPrimaryElection: .mysqlShard(.beginElection(ShardID(rawValue: 9), term: 2, successor: nil, reason: "test"))
  case .choosePrimary: .mysqlShard(.choosePrimary(ShardID(rawValue: 9), term: 2, NodeID(rawValue: 88)))
  case .markNodeFailed: .node(.markFailed(NodeID(rawValue: 88), reason: "test"))
  case .markNodeWell: .node(.markWell(NodeID(rawValue: 88)))
  case .beginEpoch: .node(.beginEpoch(loop: NodeID(rawValue: 88)))
  case .fenceEpoch: .node(.fenceEpoch(88_000, reason: "r"))
  case .retireEpoch: .node(.retireEpoch(88_000))
  case .setNodeLoops: .node(.setLoops(NodeID(rawValue: 88), count: 2))
  case .drainNode: .node(.drain(NodeID(rawValue: 88), graceSeconds: 1))
  case .createSlot: .stream(.createSlot(ReplicationSlot(name: "s", databaseID: id, isTemporary: false, holder: nil)))
  case .holdSlot: .stream(.holdSlot("s", nil, former: nil))
  case .advanceSlot:
    .stream(
      .advanceSlot(
        "s", StreamPosition(lsn: 1, timestamp: .zero, places: [:]), confirmedLSN: 1,
        by: SessionReference(nodeID: NodeID(rawValue: 88), incarnation: 1, number: 1)))
  case .invalidateSlot: .stream(.invalidateSlot("s", reason: "test"))
  case .dropSlot: .stream(.dropSlot("s", former: nil))
  case .planImport: .stream(.planImport(ImportPlan(name: "i", source: "mysql://a@b/c", database: "c", owner: "nobody")))
  case .requestImport: .stream(.requestImport("i", .pause))
  case .reportImport: .stream(.reportImport("i", .ready, Import.Progress(), problem: "", pauses: false))
  default: preconditionFailure("no sample of \(kind)")
  }
}

/// A command about node 50, which is the caller's own where it is of the given role, and the same about another one.
func ownSamples(_ kind: CommandKind, _ role: AccessRole) throws -> (own: Command, other: Command) {
  let node = NodeID(rawValue: 50)
  let stranger = NodeID(rawValue: 51)
  func transaction(_ node: NodeID) -> GlobalTransactionID {
    GlobalTransactionID(coordinator: node, incarnation: 1, sequence: 1)
  }
  func definition(_ id: NodeID) throws -> NodeDefinition {
    NodeDefinition(id: id, role: try #require(role.nodeRole), name: "n", host: "127.0.0.1", port: 1)
  }
  func both(_ command: (NodeID) throws -> Command) rethrows -> (Command, Command) {
    (try command(node), try command(stranger))
  }
  switch kind {
  case .registerNode: return try both { .registerNode(try definition($0)) }
  case .updateNodeAddress: return both { .updateNodeAddress($0, host: "127.0.0.1", port: 2, postgresPort: nil) }
  case .decideTransaction where role == .storage:
    // Its own is to ask for an end, whoever coordinates.
    let shards = [ShardID(rawValue: 1)]
    return (
      .transaction(.decide(transaction(stranger), .abort, participants: shards)),
      .transaction(.decide(transaction(stranger), .commit, participants: shards))
    )
  case .decideTransaction:
    return both { .transaction(.decide(transaction($0), .commit, participants: [ShardID(rawValue: 1)])) }
  case .resolveTransaction: return both { .transaction(.resolve(transaction($0))) }
  case .settleTransactions: return both { .transaction(.settle(before: transaction($0))) }
  case .addDefinitions: return both { .transaction(.addDefinitions(transaction($0), [])) }
  case .undoDefinitions: return both { .transaction(.undoDefinitions(transaction($0), after: 1)) }
  case .setSetting:
    return (.setSetting(name: RebalanceSettings.crowdedName, value: "1"), .setSetting(name: "a", value: "b"))
  case .beginEpoch: return both { .node(.beginEpoch(loop: $0)) }
  case .setNodeLoops: return both { .node(.setLoops($0, count: 2)) }
  case .electManager: return both { .manager(.elect($0, after: 0)) }
  default: throw AccessSampleMissing(kind: kind)
  }
}

/// The table says own of a command that has no node.
struct AccessSampleMissing: Error {
  var kind: CommandKind
}
