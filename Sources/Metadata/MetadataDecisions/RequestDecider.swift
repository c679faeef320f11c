import Metadata
import SQLTypes

/// Decides a request on an image: the resulting events, or why it is refused. Pure: the same request and image give the
/// same answer everywhere. No events: nothing has to change, and nothing is recorded.
///
/// Retries are not detected here (see `RequestTable.lookup`): they get no new decision.
/// - Parameter level: the feature level that the leader's program supports.
package func decide(
  _ request: AppendRequest, _ image: Image, understanding level: UInt32 = FeatureLevel.current
) -> Result<[Event], Rejection> {
  do throws(Rejection) {
    try request.validate(in: image, understanding: level)
    if let notes = try request.independentNotes(in: image) { return .success(notes) }
    let decision = Decision(image: image, understood: level)
    let decider = RequestDecider(decision)
    try decider.check(request)
    try decider.decide(all: request.commands)
    // The most frequent records change nothing that the rest looks at.
    if decision.hasOnlyNotesAndOutcomes { return .success(decision.events) }
    for event in decision.events.flatMap(\.parts) where event.featureLevel > decision.image.featureLevel {
      try decision.require(event.featureLevel, "events such as this \(event.kind)")
    }
    if request.definingTransaction == nil {
      try IndexDecider(decision).settleValueColumns(since: image)
      TableFactDecider(decision).removeOrphans(since: image)
      try GlobalIndexDecider(decision).settle(since: image)
    }
    try PlacementDecider(decision).checkGroups()
    // With a transaction's commit, its tablets have their definitions already.
    if request.definingTransaction == nil { try PieceDecider(decision).redefineForNewIndexes() }
    PieceDecider(decision).giveWay(since: image)
    AutomaticMirrorDecider(decision).giveWay(since: image)
    if case let tables = decision.events.alteredTables, !tables.isEmpty {
      let after = request.definingTransaction.map(decision.image.including) ?? decision.image
      for table in tables { try AttachmentDecider(decision).checkAttachments(of: table, in: after) }
    }
    AlterTableDecider(decision).joinAlterations(since: image)
    try PlacementDecider(decision).checkKindsOfClasses()
    try CapabilityDecider.check(decision, since: image, in: request.definingTransaction)
    try TransactionDecider(decision).checkDefinitions(ofOthersThan: request.definingTransaction, since: image)
    return .success(decision.events)
  } catch {
    return .failure(error)
  }
}

/// Checks a request, and passes each of its commands to the decider for its kind.
///
/// Every two-phase commit passes here, and this target is not optimized. So it avoids generic algorithms, which cost more than the decision.
struct RequestDecider {
  let decision: Decision

  init(_ decision: Decision) { self.decision = decision }

  func decide(all commands: [Command]) throws(Rejection) {
    var place = 0
    while place < commands.count {
      let count = place + 1 < commands.count ? try ObjectDecider(decision).renameTables(leading: commands[place...]) : 0
      if count == 0 { try decide(commands[place]) }
      place += count == 0 ? 1 : count
    }
  }

  func check(_ request: AppendRequest) throws(Rejection) {
    try TransactionDecider(decision).checkTransactions(request)
    if let epoch = request.managerEpoch { try ClusterDecider(decision).checkManagerEpoch(epoch) }
    try EpochDecider(decision).check(request.loopEpoch)
    guard request.preconditions.count > 0 else { return }
    for precondition in request.preconditions {
      let version = decision.image.versions[precondition.objectID] ?? 0
      guard version == precondition.version else {
        throw Rejection(
          .serializationFailure, "object \(precondition.objectID) has changed since the request was prepared",
          detail: "Expected version \(precondition.version), found \(version).")
      }
    }
  }

  func decide(_ command: Command) throws(Rejection) {
    if case .createCluster(let draft) = command { return try ClusterDecider(decision).createCluster(draft) }
    guard decision.image.clusterID != nil else {
      throw Rejection(.objectNotInPrerequisiteState, "the cluster has not been created yet")
    }
    if let requirement = command.requirement { try decision.require(requirement.level, requirement.what) }
    if let sequence = command.countedSequence, decision.image.sequences[sequence] == nil,
      let owner = decision.image.definer(ofSequence: sequence)
    {
      return try TransactionDecider(decision).addDefinitions(owner, [command])
    }
    let first = decision.events.count
    switch command {
    case .createCluster: break
    case .setSetting(let name, let value): try ClusterDecider(decision).setSetting(name, value)
    case .registerNode(let node): try ClusterDecider(decision).registerNode(node)
    case .updateNodeAddress(let id, let host, let port, let postgresPort):
      try ClusterDecider(decision).updateNodeAddress(id, host, port, postgresPort)
    case .removeNode(let id): try ClusterDecider(decision).removeNode(id)
    case .recordNote(let topic, let content): decision.emit(try decision.image.note(content, on: topic))
    case .raiseFeatureLevel(let level): try ClusterDecider(decision).raiseFeatureLevel(level)
    case .createShard(let draft): try ClusterDecider(decision).createShard(draft)
    case .addReplica(let shard, let node): try ClusterDecider(decision).addReplica(shard, node)
    case .createSchema(let name, let owner, let database):
      try DatabaseDecider(decision).createSchema(name, owner, database)
    case .createDatabase(let name, let owner): try DatabaseDecider(decision).createDatabase(name, owner)
    case .dropDatabase(let id): try DatabaseDecider(decision).dropDatabase(id)
    case .createTemporarySchema(let session, let owner, let database):
      try DatabaseDecider(decision).createTemporarySchema(session, owner, database)
    case .setComment(let comment): try ObjectDecider(decision).setComment(comment)
    case .dropSchema(let id, let isCascade): try DropDecider(decision).dropSchema(id, isCascade)
    case .createTable(let draft): try TableDecider(decision).createTable(draft)
    case .dropTables(let ids, let isCascade): try DropDecider(decision).dropTables(ids, isCascade)
    case .truncateTables(let ids, let restarts): try TableDecider(decision).truncateTables(ids, restarts)
    case .setTableOptions(let id, let set, let reset): try PlacementDecider(decision).setTableOptions(id, set, reset)
    case .alterTable(let id, let actions): try AlterTableDecider(decision).alterTable(id, actions)
    case .alterObject(let id, let change): try ObjectDecider(decision).alterObject(id, change)
    case .createIndex(let draft): try IndexDecider(decision).createIndex(draft)
    case .dropIndexes(let ids, _): try IndexDecider(decision).dropIndexes(ids)
    case .createSequence(let draft): try SequenceDecider(decision).createSequence(draft)
    case .alterSequence(let id, let options): try SequenceDecider(decision).alterSequence(id, options)
    case .dropSequences(let ids, let isCascade): try DropDecider(decision).dropSequences(ids, isCascade)
    case .reserveSequence(let id, let count): try SequenceDecider(decision).reserveSequence(id, count)
    case .setSequenceValue(let id, let value, let isCalled):
      try SequenceDecider(decision).setSequenceValue(id, value, isCalled)
    case .createView(let draft, let orReplace): try ViewDecider(decision).createView(draft, orReplace)
    case .dropViews(let ids, let isCascade): try DropDecider(decision).dropViews(ids, isCascade)
    case .createRole(let draft): try RoleDecider(decision).createRole(draft)
    case .alterRole(let id, let change): try RoleDecider(decision).alterRole(id, change)
    case .dropRole(let id): try RoleDecider(decision).dropRole(id)
    case .transaction(let command): try TransactionDecider(decision).decide(command)
    case .manager(let command): try ClusterDecider(decision).decide(command)
    case .migration(let command): try MigrationDecider(decision).decide(command)
    case .privilege(let command): try PrivilegeDecider(decision).decide(command)
    case .materializedView(let command): try ViewDecider(decision).decide(command)
    case .function(let command): try FunctionDecider(decision).decide(command)
    case .attachment(let change): try AttachmentDecider(decision).decide(change)
    case .type(let command): try TypeDecider(decision).decide(command)
    case .schemaChange(let command): try SchemaChangeDecider(decision).decide(command)
    case .shard(let command): try ClusterDecider(decision).decide(command)
    case .mysqlShard(let command): try MySQLShardDecider(decision).decide(command)
    case .node(let command): try ClusterDecider(decision).decide(command)
    case .stream(let command): try StreamDecider(decision).decide(command)
    }
    if command.isDefinition { PrivilegeDecider(decision).grantDefaults(to: decision.events[first...]) }
  }
}
