/// The type of a command, without its details. Raw values are the names of the protocol's messages, or of variants that
/// need other permissions.
package enum CommandKind: String, Sendable, Hashable, CaseIterable {
  case createCluster = "CreateCluster"
  case setSetting = "SetSetting"
  /// For a setting that controls access.
  case setAccessSetting = "SetSetting access.*"
  case registerNode = "RegisterNode"
  case updateNodeAddress = "UpdateNodeAddress"
  case removeNode = "RemoveNode"
  case recordNote = "RecordNote"
  case raiseFeatureLevel = "RaiseFeatureLevel"
  case createShard = "CreateShard"
  case addReplica = "AddReplica"
  case createSchema = "CreateSchema"
  case dropSchema = "DropSchema"
  case createDatabase = "CreateDatabase"
  case dropDatabase = "DropDatabase"
  case createTemporarySchema = "CreateTemporarySchema"
  case setComment = "SetComment"
  case setAttachment = "SetAttachment"
  case dropAttachment = "DropAttachment"
  case alterFunction = "AlterFunction"
  case createTable = "CreateTable"
  case dropTables = "DropTables"
  case truncateTables = "TruncateTables"
  case setTableOptions = "SetTableOptions"
  case alterTable = "AlterTable"
  case alterObject = "AlterObject"
  case createIndex = "CreateIndex"
  case dropIndexes = "DropIndexes"
  case createSequence = "CreateSequence"
  case alterSequence = "AlterSequence"
  case dropSequences = "DropSequences"
  case reserveSequence = "ReserveSequence"
  case setSequenceValue = "SetSequenceValue"
  case createView = "CreateView"
  case dropViews = "DropViews"
  case createRole = "CreateRole"
  case alterRole = "AlterRole"
  case dropRole = "DropRole"
  case decideTransaction = "DecideTransaction"
  case resolveTransaction = "ResolveTransaction"
  case settleTransactions = "SettleTransactions"
  case addDefinitions = "AddDefinitions"
  case undoDefinitions = "UndoDefinitions"
  case electManager = "ElectManager"
  case resignManager = "ResignManager"
  case planMigration = "PlanMigration"
  case advanceMigration = "AdvanceMigration"
  case pauseMigration = "PauseMigration"
  case resumeMigration = "ResumeMigration"
  case retryMigration = "RetryMigration"
  case failMigration = "FailMigration"
  case reverseMigration = "ReverseMigration"
  case giveUpReverse = "GiveUpReverse"
  case completeMigration = "CompleteMigration"
  case reportMigration = "ReportMigration"
  case expireCut = "ExpireCut"
  case grantPrivileges = "GrantPrivileges"
  case revokePrivileges = "RevokePrivileges"
  case grantRoles = "GrantRoles"
  case revokeRoles = "RevokeRoles"
  case createMaterializedView = "CreateMaterializedView"
  case refreshMaterializedView = "RefreshMaterializedView"
  case dropMaterializedViews = "DropMaterializedViews"
  case createFunction = "CreateFunction"
  case dropFunctions = "DropFunctions"
  case createType = "CreateType"
  case replaceType = "ReplaceType"
  case dropTypes = "DropTypes"
  case createExtension = "CreateExtension"
  case dropExtensions = "DropExtensions"
  case planSchemaChange = "PlanSchemaChange"
  case completeSchemaChangeStep = "CompleteSchemaChangeStep"
  case failSchemaChange = "FailSchemaChange"
  case pauseSchemaChange = "PauseSchemaChange"
  case resumeSchemaChange = "ResumeSchemaChange"
  case stateSchemaChange = "StateSchemaChange"
  case drainShard = "DrainShard"
  case undrainShard = "UndrainShard"
  case removeShard = "RemoveShard"
  case removeReplica = "RemoveReplica"
  case setShardClass = "SetShardClass"
  case setShardFullsync = "SetShardFullsync"
  case markNodeFailed = "MarkNodeFailed"
  case markNodeWell = "MarkNodeWell"
  case drainNode = "DrainNode"
  case setNodeLoops = "SetNodeLoops"
  case beginEpoch = "BeginEpoch"
  case fenceEpoch = "FenceEpoch"
  case retireEpoch = "RetireEpoch"
  case createSlot = "CreateSlot"
  case holdSlot = "HoldSlot"
  case advanceSlot = "AdvanceSlot"
  case invalidateSlot = "InvalidateSlot"
  case dropSlot = "DropSlot"
  case planImport = "PlanImport"
  case requestImport = "RequestImport"
  case reportImport = "ReportImport"
}

extension Command {
  package var kind: CommandKind {
    switch self {
    case .createCluster: .createCluster
    case .setSetting(let name, _): name.hasPrefix(AccessToken.settingsPrefix) ? .setAccessSetting : .setSetting
    case .registerNode: .registerNode
    case .updateNodeAddress: .updateNodeAddress
    case .removeNode: .removeNode
    case .recordNote: .recordNote
    case .raiseFeatureLevel: .raiseFeatureLevel
    case .createShard: .createShard
    case .addReplica: .addReplica
    case .createSchema: .createSchema
    case .dropSchema: .dropSchema
    case .createDatabase: .createDatabase
    case .dropDatabase: .dropDatabase
    case .createTemporarySchema: .createTemporarySchema
    case .setComment: .setComment
    case .attachment(.set): .setAttachment
    case .attachment(.drop), .attachment(.dropped): .dropAttachment
    case .function(.alter): .alterFunction
    case .createTable: .createTable
    case .dropTables: .dropTables
    case .truncateTables: .truncateTables
    case .setTableOptions: .setTableOptions
    case .alterTable: .alterTable
    case .alterObject: .alterObject
    case .createIndex: .createIndex
    case .dropIndexes: .dropIndexes
    case .createSequence: .createSequence
    case .alterSequence: .alterSequence
    case .dropSequences: .dropSequences
    case .reserveSequence: .reserveSequence
    case .setSequenceValue: .setSequenceValue
    case .createView: .createView
    case .dropViews: .dropViews
    case .createRole: .createRole
    case .alterRole: .alterRole
    case .dropRole: .dropRole
    case .transaction(.decide): .decideTransaction
    case .transaction(.resolve): .resolveTransaction
    case .transaction(.settle): .settleTransactions
    case .transaction(.addDefinitions): .addDefinitions
    case .transaction(.undoDefinitions): .undoDefinitions
    case .manager(.elect): .electManager
    case .manager(.resign): .resignManager
    case .migration(.plan): .planMigration
    case .migration(.advance): .advanceMigration
    case .migration(.pause): .pauseMigration
    case .migration(.resume): .resumeMigration
    case .migration(.retry): .retryMigration
    case .migration(.fail): .failMigration
    case .migration(.reverse): .reverseMigration
    case .migration(.giveUpReverse): .giveUpReverse
    case .migration(.complete): .completeMigration
    case .migration(.report): .reportMigration
    case .migration(.expireCut): .expireCut
    case .privilege(.grant): .grantPrivileges
    case .privilege(.revoke): .revokePrivileges
    case .privilege(.grantRoles): .grantRoles
    case .privilege(.revokeRoles): .revokeRoles
    case .materializedView(.create): .createMaterializedView
    case .materializedView(.refresh): .refreshMaterializedView
    case .materializedView(.drop): .dropMaterializedViews
    case .function(.create): .createFunction
    case .function(.drop): .dropFunctions
    case .type(.create): .createType
    case .type(.replace): .replaceType
    case .type(.drop): .dropTypes
    case .type(.createExtension): .createExtension
    case .type(.dropExtensions): .dropExtensions
    case .schemaChange(.plan): .planSchemaChange
    case .schemaChange(.completeStep): .completeSchemaChangeStep
    case .schemaChange(.fail): .failSchemaChange
    case .schemaChange(.pause): .pauseSchemaChange
    case .schemaChange(.resume): .resumeSchemaChange
    case .schemaChange(.state): .stateSchemaChange
    case .shard(.drain): .drainShard
    case .shard(.undrain): .undrainShard
    case .shard(.remove): .removeShard
    case .shard(.removeReplica): .removeReplica
    case .shard(.setClass): .setShardClass
    case .shard(.setFullsync): .setShardFullsync
    case .node(.markFailed): .markNodeFailed
    case .node(.markWell): .markNodeWell
    case .node(.drain): .drainNode
    case .node(.setLoops): .setNodeLoops
    case .node(.beginEpoch): .beginEpoch
    case .node(.fenceEpoch): .fenceEpoch
    case .node(.retireEpoch): .retireEpoch
    case .stream(.createSlot): .createSlot
    case .stream(.holdSlot): .holdSlot
    case .stream(.advanceSlot): .advanceSlot
    case .stream(.invalidateSlot): .invalidateSlot
    case .stream(.dropSlot): .dropSlot
    case .stream(.planImport): .planImport
    case .stream(.requestImport): .requestImport
    case .stream(.reportImport): .reportImport
    }
  }
}
