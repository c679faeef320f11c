/// Who may append a command or call a method. A test compares the rules with docs/reference/access.md.
package enum AccessPolicy {

  /// Whether the caller may append the command.
  package static func allows(_ command: Command, _ caller: AccessIdentity) -> Bool {
    if case .transaction(.addDefinitions(_, let commands)) = command {
      guard commands.allSatisfy({ allows($0, caller) }) else { return false }
    }
    let rule = command.header
    if !rule.always.isDisjoint(with: caller.roles) { return true }
    return !rule.own.isDisjoint(with: caller.roles) && isOwn(command, caller)
  }

  /// Whether the command concerns the caller's own node, in its role. A transaction belongs to its coordinator; a
  /// participant may request the abort of any one, since it could otherwise wait forever.
  private static func isOwn(_ command: Command, _ caller: AccessIdentity) -> Bool {
    switch command {
    case .registerNode(let node): node.id == caller.nodeID && node.role == caller.role.nodeRole
    case .updateNodeAddress(let id, _, _, _), .node(.setLoops(let id, _)): id == caller.nodeID
    case .node(.beginEpoch(let loop)): loop.belongs(to: caller.nodeID)
    case .transaction(.decide(let id, let outcome, _)):
      caller.role == .storage ? outcome == .abort : id.coordinator.belongs(to: caller.nodeID)
    case .transaction(.resolve(let id)), .transaction(.settle(before: let id)),
      .transaction(.addDefinitions(let id, _)), .transaction(.undoDefinitions(let id, _)):
      id.coordinator.belongs(to: caller.nodeID)
    case .setSetting(let name, _): name == RebalanceSettings.crowdedName
    case .manager(.elect(let id, _)): id == caller.nodeID
    default: false
    }
  }

  /// The message for a refused command: who, what, and what to do.
  package static func refusal(_ command: Command, _ caller: AccessIdentity) -> String {
    let rule = command.header
    let own = rule.own.isEmpty ? "" : " (and, for its own node, \(rule.own.text))"
    return "\(caller.text) may not append \(command.kind.rawValue): that is for \(rule.always.text)\(own). \(hint)"
  }

  /// The message for a refused call.
  package static func refusal(method: String, _ caller: AccessIdentity, allowed: AccessRoles) -> String {
    "\(caller.text) may not call \(method): that is for \(allowed.text). \(hint)"
  }

  private static var hint: String {
    "Use a certificate or token of another role (docs/guides/security.md; kunlog cert show FILE tells the role of one)."
  }
}

extension AccessIdentity {
  /// Name and role: `compute-1 (compute node 101)`.
  package var text: String {
    guard let nodeID else { return "\(name) (\(role.rawValue))" }
    return "\(name) (\(role.rawValue) node \(nodeID))"
  }
}

/// The gRPC methods of all nodes, by path. Appends are also checked command by command.
package enum AccessMethod: String, Sendable, Hashable, CaseIterable {
  case append = "kunlog.metadata.v1.Metadata/Append"
  case appendStream = "kunlog.metadata.v1.Metadata/AppendStream"
  case readImage = "kunlog.metadata.v1.Metadata/ReadImage"
  case readIndex = "kunlog.metadata.v1.Metadata/ReadIndex"
  case subscribe = "kunlog.metadata.v1.Metadata/Subscribe"
  case metadataStatus = "kunlog.metadata.v1.Metadata/Status"
  case watchRoutes = "kunlog.metadata.v1.Routes/Watch"
  case findPieces = "kunlog.metadata.v1.Routes/Find"
  case imageAt = "kunlog.metadata.v1.Audit/ImageAt"
  case logHead = "kunlog.metadata.v1.Audit/Head"
  case proveRecord = "kunlog.metadata.v1.Audit/ProveRecord"
  case proveConsistency = "kunlog.metadata.v1.Audit/ProveConsistency"
  case chronicle = "kunlog.metadata.v1.Audit/Chronicle"
  case searchHistory = "kunlog.metadata.v1.Audit/Search"
  case logStatus = "kunlog.metadata.v1.Audit/LogStatus"
  case verifyLog = "kunlog.metadata.v1.Audit/Verify"
  case listMembers = "kunlog.metadata.v1.Admin/ListMembers"
  case changeMembers = "kunlog.metadata.v1.Admin/ChangeMembers"
  case transferLeadership = "kunlog.metadata.v1.Admin/TransferLeadership"
  case exchange = "kunlog.raft.v1.Raft/Exchange"
  case installSnapshot = "kunlog.raft.v1.Raft/InstallSnapshot"
  case execute = "kunlog.storage.v1.Storage/Execute"
  case executeSeries = "kunlog.storage.v1.Storage/ExecuteSeries"
  case commit = "kunlog.storage.v1.Storage/Commit"
  case resolve = "kunlog.storage.v1.Storage/Resolve"
  case fence = "kunlog.storage.v1.Storage/Fence"
  case advisoryLocks = "kunlog.storage.v1.Storage/AdvisoryLocks"
  case prepare = "kunlog.storage.v1.Storage/Prepare"
  case finish = "kunlog.storage.v1.Storage/Finish"
  case confirm = "kunlog.storage.v1.Storage/Confirm"
  case vacuum = "kunlog.storage.v1.Storage/Vacuum"
  case hold = "kunlog.storage.v1.Storage/Hold"
  case touched = "kunlog.storage.v1.Changes/Touched"
  case beginStream = "kunlog.storage.v1.Changes/Begin"
  case closeStream = "kunlog.storage.v1.Changes/Close"
  case readStream = "kunlog.storage.v1.Changes/Read"
  case transactions = "kunlog.storage.v1.Storage/Transactions"
  case rollback = "kunlog.storage.v1.Storage/Rollback"
  case keepAlive = "kunlog.storage.v1.Storage/KeepAlive"
  case storageStatus = "kunlog.storage.v1.Storage/Status"
  case moveStep = "kunlog.storage.v1.Moves/Step"
  case readMovedRows = "kunlog.storage.v1.Moves/ReadRows"
  case readMovedChanges = "kunlog.storage.v1.Moves/ReadChanges"
  case keepForBackup = "kunlog.storage.v1.Backups/Keep"
  case readSnapshot = "kunlog.storage.v1.Backups/ReadSnapshot"
  case readShardLog = "kunlog.storage.v1.Backups/ReadLog"
  case readMetadataCopy = "kunlog.storage.v1.Backups/ReadMetadata"
  case readOutcomes = "kunlog.storage.v1.Backups/ReadOutcomes"
  case tabletChecksums = "kunlog.storage.v1.Tablets/Checksums"
  case markShardLog = "kunlog.storage.v1.Tablets/Mark"
  case rebuildTablet = "kunlog.storage.v1.Tablets/Rebuild"
  case readTablet = "kunlog.storage.v1.Tablets/Read"
  case tabletConflicts = "kunlog.storage.v1.Tablets/Conflicts"
  case resumeTablet = "kunlog.storage.v1.Tablets/Resume"
  case describeNode = "kunlog.operations.v1.Node/Describe"
  case sessionActivity = "kunlog.operations.v1.Sessions/Activity"
  case workload = "kunlog.operations.v1.Sessions/Workload"
  case stopSession = "kunlog.operations.v1.Sessions/Stop"
  case notify = "kunlog.operations.v1.Sessions/Notify"
  case lockTables = "kunlog.operations.v1.Sessions/LockTables"
  case deliver = "kunlog.operations.v1.Sessions/Deliver"
  case join = "kunlog.operations.v1.Sessions/Join"
  case admitImport = "kunlog.operations.v1.Sessions/AdmitImport"
  case verifyIndex = "kunlog.operations.v1.Sessions/VerifyIndex"
  case hiddenValues = "kunlog.operations.v1.Imports/HiddenValues"
  case healthCheck = "grpc.health.v1.Health/Check"
  case healthWatch = "grpc.health.v1.Health/Watch"
  case reflection = "grpc.reflection.v1.ServerReflection/ServerReflectionInfo"
  case reflectionAlpha = "grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo"
}

extension AccessPolicy {
  /// Who may call a method at a node of the given role. Raft is only for nodes of the same role: meta nodes with meta
  /// nodes, storage nodes with storage nodes.
  package static func roles(_ method: AccessMethod, at node: AccessRole) -> AccessRoles {
    switch method {
    case .append, .appendStream: [.nodes, .admin, .operator]
    case .readImage, .readIndex, .subscribe, .metadataStatus, .imageAt, .watchRoutes, .findPieces: .everybody
    case .logHead, .proveRecord, .proveConsistency, .searchHistory: .everybody
    case .listMembers, .chronicle, .logStatus, .verifyLog: [.meta, .manager, .admin, .operator, .reader]
    case .changeMembers, .transferLeadership, .workload: [.manager, .admin, .operator]
    case .exchange, .installSnapshot: AccessRoles(node)
    case .execute, .executeSeries, .commit, .prepare, .finish, .hold, .rollback, .keepAlive, .notify, .touched: .compute
    case .confirm, .vacuum, .lockTables, .join, .beginStream, .closeStream, .readStream: .compute
    case .resolve, .fence, .advisoryLocks, .deliver: .compute
    case .moveStep, .admitImport: [.manager, .admin]
    case .readMovedRows, .readMovedChanges, .readTablet: .storage
    case .tabletChecksums, .markShardLog, .rebuildTablet, .verifyIndex: [.manager, .admin, .operator]
    case .transactions: [.compute, .manager, .admin, .operator, .reader]
    case .keepForBackup, .readSnapshot, .readShardLog, .tabletConflicts, .resumeTablet: .admin
    case .readMetadataCopy, .readOutcomes: .admin
    case .hiddenValues: [.admin, .operator]
    case .sessionActivity, .stopSession: [.compute, .admin]
    case .describeNode, .storageStatus, .healthCheck, .healthWatch, .reflection, .reflectionAlpha: .everybody
    }
  }
}
