import Metadata
import ProtocolMetadata

// Reads the unions `Event` and `Command` of the protocol.

extension Event {
  /// Converts from protobuf; an unknown event is an error, never skipped.
  // Long function: one switch, so that the compiler names a missing case.
  package init(wire: Kunlog_Metadata_V1_Event) throws(WireError) {
    self =
      switch wire.kind {
      case nil: throw .unknownEvent
      case .clusterCreated(let event):
        .clusterCreated(try ClusterID(checking: event.clusterID), name: event.name, featureLevel: event.featureLevel)
      case .featureLevelRaised(let event): .featureLevelRaised(event.level)
      case .settingChanged(let event): .settingChanged(name: event.name, value: event.hasValue ? event.value : nil)
      case .clusterRestored(let event):
        .clusterRestored(try RestoredCluster(wire: event))
      case .nodeRegistered(let node): .nodeRegistered(try NodeDefinition(wire: node))
      case .nodeAddressChanged(let event):
        .nodeAddressChanged(
          NodeID(rawValue: event.nodeID), host: event.host, port: Int(event.port),
          postgresPort: wirePort(event.postgresPort))
      case .nodeRemoved(let event): .nodeRemoved(NodeID(rawValue: event.nodeID))
      case .shardCreated(let shard): .shardCreated(ShardDefinition(wire: shard))
      case .replicaAdded(let event):
        .replicaAdded(ShardID(rawValue: event.shardID), NodeID(rawValue: event.nodeID))
      case .replicaRemoved(let event):
        .replicaRemoved(ShardID(rawValue: event.shardID), NodeID(rawValue: event.nodeID))
      case .roleCreated(let role): .roleCreated(RoleDefinition(wire: role))
      case .roleAltered(let role): .roleAltered(RoleDefinition(wire: role))
      case .roleDropped(let event): .roleDropped(ObjectID(rawValue: event.roleID))
      case .tabletCreated(let tablet): .tabletCreated(try TabletDefinition(wire: tablet))
      case .tabletDropped(let event): .tabletDropped(TabletID(rawValue: event.tabletID))
      case .mirrorChanged(let event):
        .mirrorChanged(TabletID(rawValue: event.tabletID), event.hasMirror ? try .init(wire: event.mirror) : nil)
      case .tabletCleared(let event):
        .tabletCleared(TabletID(rawValue: event.tabletID), generation: event.generation)
      case .noteRecorded(let event): .noteRecorded(topic: event.topic, content: [UInt8](event.content))
      case .databaseCreated(let database): .databaseCreated(DatabaseDefinition(wire: database))
      case .databaseAltered(let database): .databaseAltered(DatabaseDefinition(wire: database))
      case .databaseDropped(let event): .databaseDropped(ObjectID(rawValue: event.databaseID))
      case .commentChanged(let comment): .commentChanged(Comment(wire: comment))
      case .attachmentSet(let given): .attachment(.set(try Attachment(wire: given)))
      case .rowSecuritySet(let given), .roleAttributeSet(let given), .inheritanceSet(let given),
        .statisticsSet(let given), .publicationSet(let given), .publicationMemberSet(let given),
        .propertySet(let given):
        .attachment(.set(try Attachment(wire: given, isTyped: true)))
      case .rowSecurityDropped(let given), .roleAttributeDropped(let given), .inheritanceDropped(let given),
        .statisticsDropped(let given), .publicationDropped(let given), .publicationMemberDropped(let given),
        .propertyDropped(let given):
        .attachment(.dropped(try Attachment(wire: given, isTyped: true)))
      case .attachmentDropped(let change): .attachment(AttachmentChange(wire: change))
      case .schemaCreated(let schema): .schemaCreated(SchemaDefinition(wire: schema))
      case .schemaDropped(let event): .schemaDropped(ObjectID(rawValue: event.schemaID))
      case .tableCreated(let table): .tableCreated(try TableDefinition(wire: table))
      case .tableDropped(let event): .tableDropped(ObjectID(rawValue: event.tableID))
      case .tableOptionsChanged(let event):
        .tableOptionsChanged(ObjectID(rawValue: event.tableID), options: optionTable(event.options))
      case .columnDefaultChanged(let event):
        .columnDefaultChanged(
          ObjectID(rawValue: event.tableID), column: Int(event.column),
          expression: event.hasExpression ? event.expression : nil)
      case .tableAltered(let event):
        .tableAltered(try TableDefinition(wire: event.table), changesTablets: event.changesTablets)
      case .indexAltered(let index): .indexAltered(try IndexDefinition(wire: index))
      case .schemaAltered(let schema): .schemaAltered(SchemaDefinition(wire: schema))
      case .indexCreated(let index): .indexCreated(try IndexDefinition(wire: index))
      case .indexDropped(let event): .indexDropped(ObjectID(rawValue: event.indexID))
      case .sequenceCreated(let sequence): .sequenceCreated(try SequenceDefinition(wire: sequence))
      case .sequenceAltered(let sequence): .sequenceAltered(try SequenceDefinition(wire: sequence))
      case .sequenceDropped(let event): .sequenceDropped(ObjectID(rawValue: event.sequenceID))
      case .sequenceReserved(let event):
        .sequenceReserved(
          ObjectID(rawValue: event.sequenceID), first: event.first, last: event.last,
          count: Int64(clamping: event.count))
      case .sequenceValueSet(let event):
        .sequenceValueSet(
          ObjectID(rawValue: event.sequenceID), last: event.hasLast ? event.last : nil, resumesAt: event.resumesAt)
      case .viewCreated(let view): .viewCreated(ViewDefinition(wire: view))
      case .viewReplaced(let view): .viewReplaced(ViewDefinition(wire: view))
      case .viewDropped(let event): .viewDropped(ObjectID(rawValue: event.viewID))

      case .functionCreated(let function): .function(.created(try FunctionDefinition(wire: function)))
      case .functionReplaced(let function): .function(.replaced(try FunctionDefinition(wire: function)))
      case .functionDropped(let event): .function(.dropped(ObjectID(rawValue: event.functionID)))

      case .materializedViewCreated(let view):
        .materializedView(
          .created(
            MaterializedViewDefinition(
              tableID: ObjectID(rawValue: view.tableID), query: view.query,
              dependencies: view.dependencies.map(ObjectID.init), isPopulated: view.populated,
              refreshedIndex: view.refreshedIndex)))
      case .materializedViewRefreshed(let event):
        .materializedView(
          .refreshed(tableID: ObjectID(rawValue: event.tableID), isPopulated: event.populated, asOf: event.asOf))

      case .privilegesChanged(let event):
        .privilege(
          .changed(
            PrivilegeGrant(
              objectID: ObjectID(rawValue: event.objectID), grantee: wireRole(event.granteeID),
              privileges: Privileges(rawValue: event.privileges),
              grantOptions: Privileges(rawValue: event.grantOptions), scope: PrivilegeScope(event.scope),
              grantor: wireRole(event.grantorID))))
      case .roleGranted(let event):
        .privilege(
          .roleGranted(
            RoleMembership(
              roleID: ObjectID(rawValue: event.roleID), memberID: ObjectID(rawValue: event.memberID),
              isAdmin: event.admin)))
      case .roleRevoked(let event):
        .privilege(.roleRevoked(role: ObjectID(rawValue: event.roleID), member: ObjectID(rawValue: event.memberID)))

      case .schemaChangePlanned(let plan): .schemaChange(.planned(try SchemaChangePlan(wire: plan)))
      case .schemaChangePaused(let event):
        .schemaChange(.paused(SchemaChangeID(rawValue: event.changeID), reason: event.reason))
      case .schemaChangeResumed(let event): .schemaChange(.resumed(SchemaChangeID(rawValue: event.changeID)))
      case .schemaChangeStated(let event):
        .schemaChange(
          .stated(
            SchemaStatement(
              text: event.text, principal: event.principal, startedMicroseconds: event.startedMicroseconds)))
      case .schemaChangeStepDone(let event):
        .schemaChange(.stepDone(SchemaChangeID(rawValue: event.changeID), step: Int(event.step)))
      case .schemaChangeCompleted(let event): .schemaChange(.completed(SchemaChangeID(rawValue: event.changeID)))
      case .schemaChangeFailed(let event):
        .schemaChange(.failed(SchemaChangeID(rawValue: event.changeID), reason: event.reason))

      case .typeCreated(let type): .type(.created(try TypeDefinition(wire: type)))
      case .typeAltered(let type): .type(.altered(try TypeDefinition(wire: type)))
      case .typeDropped(let event): .type(.dropped(ObjectID(rawValue: event.typeID)))
      case .extensionCreated(let installed): .type(.extensionCreated(ExtensionDefinition(wire: installed)))
      case .extensionDropped(let event): .type(.extensionDropped(ObjectID(rawValue: event.extensionID)))

      case .managerElected(let event): .manager(.elected(NodeID(rawValue: event.nodeID), epoch: event.epoch))
      case .managerResigned(let event): .manager(.resigned(epoch: event.epoch))

      case .migrationPlanned(let event): .migration(.planned(try MigrationPlan(wire: event)))
      case .migrationSnapshotTaken(let event):
        .migration(.snapshotTaken(MigrationID(rawValue: event.migrationID), MigrationSnapshot(wire: event)))
      case .migrationTransferred(let event): .migration(.transferred(MigrationID(rawValue: event.migrationID)))
      case .migrationLoaded(let event): .migration(.loaded(MigrationID(rawValue: event.migrationID)))
      case .migrationCaughtUp(let event):
        .migration(.caughtUp(MigrationID(rawValue: event.migrationID), shardIndex: event.shardIndex))
      case .migrationWritesCut(let event): .migration(.writesCut(MigrationID(rawValue: event.migrationID)))
      case .tabletRouted(let event): .migration(.routed(TabletRoute(wire: event)))
      case .migrationFinishing(let event): .migration(.finishing(MigrationID(rawValue: event.migrationID)))
      case .migrationSourceDropped(let event): .migration(.sourceDropped(MigrationID(rawValue: event.migrationID)))
      case .migrationPaused(let event):
        .migration(.paused(MigrationID(rawValue: event.migrationID), reason: event.reason))
      case .migrationResumed(let event): .migration(.resumed(MigrationID(rawValue: event.migrationID)))
      case .migrationRetried(let event):
        .migration(
          .retried(
            MigrationID(rawValue: event.migrationID), attempt: event.attempt,
            resumesAt: try MigrationPhase(wire: event.resumesAt), reason: event.reason))
      case .migrationFailed(let event):
        .migration(.failed(MigrationID(rawValue: event.migrationID), reason: event.reason))
      case .migrationRolledBack(let event): .migration(.rolledBack(MigrationID(rawValue: event.migrationID)))
      case .migrationReversed(let event):
        .migration(.reversed(MigrationID(rawValue: event.migrationID), reason: event.reason))
      case .migrationReverseRequested(let event):
        .migration(.reverseRequested(MigrationID(rawValue: event.migrationID), reason: event.reason))
      case .migrationReverseGivenUp(let event):
        .migration(.reverseGivenUp(MigrationID(rawValue: event.migrationID), isLost: event.lost, reason: event.reason))
      case .migrationProgressed(let event):
        .migration(.progressed(MigrationID(rawValue: event.migrationID), MigrationProgress(wire: event.progress)))
      case .migrationAbandoned(let event): .migration(.abandoned(MigrationID(rawValue: event.migrationID)))

      case .nodeFailed(let event): .node(.failed(NodeID(rawValue: event.nodeID), reason: event.reason))
      case .nodeReturned(let event): .node(.returned(NodeID(rawValue: event.nodeID)))
      case .nodeDrainBegun(let event):
        .node(.drainBegun(NodeID(rawValue: event.nodeID), graceSeconds: event.graceSeconds))
      case .epochBegun(let event): .node(.epochBegun(LoopEpoch(wire: event)))
      case .epochFenced(let event): .node(.epochFenced(LoopEpoch(wire: event), reason: event.reason))
      case .epochRetired(let event): .node(.epochRetired(LoopEpoch(wire: event)))
      case .nodeLoopsSet(let event): .node(.loopsSet(NodeID(rawValue: event.nodeID), count: Int(event.loops)))

      case .shardDrainBegun(let event): .shard(.drainBegun(ShardID(rawValue: event.shardID), reason: event.reason))
      case .shardDrainCancelled(let event): .shard(.drainCancelled(ShardID(rawValue: event.shardID)))
      case .shardRemoved(let event): .shard(.removed(ShardID(rawValue: event.shardID)))
      case .shardClassSet(let event):
        .shard(.classSet(ShardID(rawValue: event.shardID), namedClass(event.shardClass)))
      case .shardFullsyncSet(let event):
        .shard(.fullsyncSet(ShardID(rawValue: event.shardID), Fullsync(wire: event.fullsync)))
      case .shardServersDeclared(let event):
        .shard(.serversDeclared(ShardID(rawValue: event.shardID), namedServers(event.servers)))
      case .primaryElectionBegun(let event):
        .shard(
          .electionBegun(
            ShardID(rawValue: event.shardID), term: event.term, successor: namedNode(event.successorNodeID),
            reason: event.reason))
      case .primaryChosen(let event):
        .shard(.primaryChosen(ShardID(rawValue: event.shardID), term: event.term, NodeID(rawValue: event.nodeID)))

      case .slotSet(let slot): .stream(.slotSet(ReplicationSlot(wire: slot)))
      case .slotAdvanced(let event):
        .stream(.slotAdvanced(event.name, StreamPosition(wire: event.position), confirmedLSN: event.confirmedLsn))
      case .slotDropped(let event): .stream(.slotDropped(event.name))
      case .importSet(let state): .stream(.importSet(try Import(wire: state)))
      case .importProgressed(let progress): .stream(.importProgressed(progress.name, Import.Progress(wire: progress)))

      case .transactionDecided(let event):
        .transaction(
          .decided(
            GlobalTransactionID(wire: event.id), try TransactionOutcome(wire: event.outcome),
            participants: event.participants.map(ShardID.init)))
      case .transactionResolved(let event): .transaction(.resolved(GlobalTransactionID(wire: event.id)))
      case .transactionsSettled(let event): .transaction(.settled(before: GlobalTransactionID(wire: event.before)))
      case .definitionsAdded(let event):
        .transaction(
          .definitionsAdded(GlobalTransactionID(wire: event.id), try mapped(event.events, Event.init(wire:))))
      case .definitionsUndone(let event):
        .transaction(.definitionsUndone(GlobalTransactionID(wire: event.id), after: event.afterIndex))
      }
    guard featureLevel <= FeatureLevel.current else { throw .unknownEvent }
  }
}

extension Command {
  /// Converts from protobuf.
  // Long function: one switch, so that the compiler names a missing case.
  package init(wire: Kunlog_Metadata_V1_Command) throws(WireError) {
    self =
      switch wire.kind {
      case nil: throw .unknownCommand
      case .createCluster(let draft): .createCluster(ClusterDraft(wire: draft))
      case .setSetting(let command):
        .setSetting(name: command.name, value: command.hasValue ? command.value : nil)
      case .registerNode(let node): .registerNode(try NodeDefinition(wire: node))
      case .updateNodeAddress(let command):
        .updateNodeAddress(
          NodeID(rawValue: command.nodeID), host: command.host, port: Int(command.port),
          postgresPort: wirePort(command.postgresPort))
      case .removeNode(let command): .removeNode(NodeID(rawValue: command.nodeID))
      case .recordNote(let command): .recordNote(topic: command.topic, content: [UInt8](command.content))
      case .raiseFeatureLevel(let command): .raiseFeatureLevel(command.level == 0 ? nil : command.level)
      case .createShard(let command):
        .createShard(
          ShardDraft(
            id: command.id == 0 ? nil : ShardID(rawValue: command.id), name: command.name.isEmpty ? nil : command.name,
            replicas: command.replicas.map(NodeID.init),
            shardClass: command.shardClass.isEmpty ? nil : command.shardClass))
      case .addReplica(let command):
        .addReplica(ShardID(rawValue: command.shardID), NodeID(rawValue: command.nodeID))
      case .createRole(let draft): .createRole(RoleDraft(wire: draft))
      case .alterRole(let command): .alterRole(ObjectID(rawValue: command.id), RoleChange(wire: command))
      case .dropRole(let command): .dropRole(ObjectID(rawValue: command.id))
      case .createSchema(let command):
        .createSchema(
          name: command.name, ownerID: ObjectID(rawValue: command.ownerID), databaseID: objectID(command.databaseID))
      case .createDatabase(let command):
        .createDatabase(name: command.name, ownerID: ObjectID(rawValue: command.ownerID))
      case .dropDatabase(let command): .dropDatabase(ObjectID(rawValue: command.databaseID))
      case .createTemporarySchema(let command):
        .createTemporarySchema(
          SessionReference(wire: command.session), ownerID: ObjectID(rawValue: command.ownerID),
          databaseID: ObjectID(rawValue: command.databaseID))
      case .setComment(let comment): .setComment(Comment(wire: comment))
      case .setAttachment(let given): .attachment(.set(try Attachment(wire: given)))
      case .dropAttachment(let change): .attachment(AttachmentChange(wire: change))
      case .dropSchema(let command):
        .dropSchema(ObjectID(rawValue: command.schemaID), isCascade: command.cascade)
      case .createTable(let draft): .createTable(try TableDraft(wire: draft))
      case .dropTables(let drop): .dropTables(drop.ids.map(ObjectID.init), isCascade: drop.cascade)
      case .truncateTables(let command):
        .truncateTables(command.ids.map(ObjectID.init), restartsSequences: command.restartSequences)
      case .setTableOptions(let command):
        .setTableOptions(
          ObjectID(rawValue: command.tableID), set: optionTable(command.set), reset: Set(command.reset))
      case .alterTable(let command):
        .alterTable(ObjectID(rawValue: command.tableID), try mapped(command.actions, TableAction.init(wire:)))
      case .alterObject(let command): .alterObject(ObjectID(rawValue: command.id), try ObjectChange(wire: command))
      case .createIndex(let draft): .createIndex(IndexDraft(wire: draft))
      case .dropIndexes(let drop): .dropIndexes(drop.ids.map(ObjectID.init), isCascade: drop.cascade)
      case .createSequence(let draft): .createSequence(SequenceDraft(wire: draft))
      case .alterSequence(let command):
        .alterSequence(ObjectID(rawValue: command.id), SequenceOptions(wire: command.options))
      case .dropSequences(let drop): .dropSequences(drop.ids.map(ObjectID.init), isCascade: drop.cascade)
      case .reserveSequence(let command): .reserveSequence(ObjectID(rawValue: command.id), count: command.count)
      case .setSequenceValue(let command):
        .setSequenceValue(ObjectID(rawValue: command.id), value: command.value, isCalled: command.isCalled)
      case .createView(let draft): .createView(ViewDraft(wire: draft), orReplace: draft.orReplace)
      case .dropViews(let drop): .dropViews(drop.ids.map(ObjectID.init), isCascade: drop.cascade)

      case .createFunction(let command):
        .function(.create(try FunctionDefinition(wire: command.function), orReplace: command.orReplace))
      case .dropFunctions(let command): .function(.drop(command.ids.map(ObjectID.init), isCascade: command.cascade))
      case .alterFunction(let function): .function(.alter(try FunctionDefinition(wire: function)))

      case .createMaterializedView(let command):
        .materializedView(
          .create(
            try TableDraft(wire: command.table), query: command.query,
            dependencies: command.dependencies.map(ObjectID.init)))
      case .refreshMaterializedView(let command):
        .materializedView(
          .refresh(ObjectID(rawValue: command.tableID), isPopulated: command.populated, asOf: command.asOf))
      case .dropMaterializedViews(let drop):
        .materializedView(.drop(drop.ids.map(ObjectID.init), isCascade: drop.cascade))

      case .grantPrivileges(let command):
        .privilege(
          .grant(
            wirePrivileges(command.privileges), on: command.objectIds.map(ObjectID.init),
            to: command.granteeIds.map(wireRole), withGrantOption: command.withGrantOption,
            scope: PrivilegeScope(command.scope), grantor: wireRole(command.grantorID)))
      case .revokePrivileges(let command):
        .privilege(
          .revoke(
            wirePrivileges(command.privileges), on: command.objectIds.map(ObjectID.init),
            from: command.granteeIds.map(wireRole), grantOptionOnly: command.grantOptionOnly,
            scope: PrivilegeScope(command.scope), grantor: wireRole(command.grantorID), isCascade: command.cascade))
      case .grantRoles(let command):
        .privilege(
          .grantRoles(
            command.roleIds.map(ObjectID.init), to: command.memberIds.map(ObjectID.init),
            withAdminOption: command.withAdminOption))
      case .revokeRoles(let command):
        .privilege(
          .revokeRoles(
            command.roleIds.map(ObjectID.init), from: command.memberIds.map(ObjectID.init),
            adminOptionOnly: command.adminOptionOnly))

      case .planSchemaChange(let command):
        .schemaChange(
          .plan(
            ObjectID(rawValue: command.objectID), text: command.text, steps: command.steps,
            work: SchemaChangeWork(
              session: command.hasSession ? SessionReference(wire: command.session) : nil,
              copies: try mapped(command.copies, TableCopy.init(wire:)),
              undo: command.hasUndo ? SchemaChangeUndo(wire: command.undo) : nil)))
      case .pauseSchemaChange(let command):
        .schemaChange(.pause(SchemaChangeID(rawValue: command.changeID), reason: command.reason))
      case .resumeSchemaChange(let command): .schemaChange(.resume(SchemaChangeID(rawValue: command.changeID)))
      case .stateSchemaChange(let command):
        .schemaChange(
          .state(
            SchemaStatement(
              text: command.text, principal: command.principal, startedMicroseconds: command.startedMicroseconds)))
      case .completeSchemaChangeStep(let command):
        .schemaChange(.completeStep(SchemaChangeID(rawValue: command.changeID), step: Int(command.step)))
      case .failSchemaChange(let command):
        .schemaChange(.fail(SchemaChangeID(rawValue: command.changeID), reason: command.reason))

      case .createType(let type): .type(.create(try TypeDefinition(wire: type)))
      case .replaceType(let type): .type(.replace(try TypeDefinition(wire: type)))
      case .dropTypes(let drop): .type(.drop(drop.ids.map(ObjectID.init), isCascade: drop.cascade))
      case .createExtension(let installed): .type(.createExtension(ExtensionDefinition(wire: installed)))
      case .dropExtensions(let drop): .type(.dropExtensions(drop.ids.map(ObjectID.init), isCascade: drop.cascade))

      case .electManager(let command): .manager(.elect(NodeID(rawValue: command.nodeID), after: command.afterEpoch))
      case .resignManager(let command): .manager(.resign(epoch: command.epoch))

      case .planMigration(let command):
        .migration(
          .plan(
            TabletID(rawValue: command.tabletID), target: ShardID(rawValue: command.targetShardID),
            epoch: command.epoch == 0 ? nil : command.epoch,
            maximumRetries: command.hasMaximumRetries ? command.maximumRetries : nil, reason: command.reason,
            options: try MigrationOptions(wire: command.options)))
      case .advanceMigration(let command):
        .migration(
          .advance(
            MigrationID(rawValue: command.migrationID), attempt: command.attempt, try MigrationStep(wire: command.step))
        )
      case .requestGlobalIndex(let command): .migration(MigrationCommand(wire: command))
      case .advanceGlobalIndex(let command): .migration(try MigrationCommand(wire: command))
      case .changeMirror(let command):
        .migration(.mirror(ObjectID(rawValue: command.tableID), try MirrorCommand(wire: command)))
      case .pauseMigration(let command):
        .migration(.pause(MigrationID(rawValue: command.migrationID), reason: command.reason))
      case .resumeMigration(let command): .migration(.resume(MigrationID(rawValue: command.migrationID)))
      case .retryMigration(let command):
        .migration(
          .retry(
            MigrationID(rawValue: command.migrationID), attempt: command.attempt,
            resumesAt: try MigrationPhase(wire: command.resumesAt), reason: command.reason))
      case .failMigration(let command):
        .migration(.fail(MigrationID(rawValue: command.migrationID), reason: command.reason))
      case .reverseMigration(let command):
        .migration(.reverse(MigrationID(rawValue: command.migrationID), reason: command.reason))
      case .giveUpReverse(let command):
        .migration(
          .giveUpReverse(
            MigrationID(rawValue: command.migrationID), attempt: command.attempt, isLost: command.lost,
            reason: command.reason))
      case .expireCut(let command):
        .migration(
          .expireCut(MigrationID(rawValue: command.migrationID), attempt: command.attempt, reason: command.reason))
      case .completeMigration(let command): .migration(.complete(MigrationID(rawValue: command.migrationID)))
      case .reportMigration(let command):
        .migration(
          .report(
            MigrationID(rawValue: command.migrationID), attempt: command.attempt,
            MigrationProgress(wire: command.progress)))

      case .markNodeFailed(let command): .node(.markFailed(NodeID(rawValue: command.nodeID), reason: command.reason))
      case .markNodeWell(let command): .node(.markWell(NodeID(rawValue: command.nodeID)))
      case .drainNode(let command):
        .node(.drain(NodeID(rawValue: command.nodeID), graceSeconds: command.graceSeconds))
      case .beginEpoch(let command): .node(.beginEpoch(loop: NodeID(rawValue: command.loopID)))
      case .fenceEpoch(let command): .node(.fenceEpoch(command.epoch, reason: command.reason))
      case .retireEpoch(let command): .node(.retireEpoch(command.epoch))
      case .setNodeLoops(let command): .node(.setLoops(NodeID(rawValue: command.nodeID), count: Int(command.loops)))

      case .drainShard(let command): .shard(.drain(ShardID(rawValue: command.shardID), reason: command.reason))
      case .undrainShard(let command): .shard(.undrain(ShardID(rawValue: command.shardID)))
      case .removeShard(let command): .shard(.remove(ShardID(rawValue: command.shardID)))
      case .removeReplica(let command):
        .shard(.removeReplica(ShardID(rawValue: command.shardID), NodeID(rawValue: command.nodeID)))
      case .setShardClass(let command):
        .shard(.setClass(ShardID(rawValue: command.shardID), namedClass(command.shardClass)))
      case .setShardFullsync(let command):
        .shard(.setFullsync(ShardID(rawValue: command.shardID), Fullsync(wire: command.fullsync)))
      case .declareShardServers(let command):
        .mysqlShard(.declare(ShardID(rawValue: command.shardID), servers: namedServers(command.servers)))
      case .beginPrimaryElection(let command):
        .mysqlShard(
          .beginElection(
            ShardID(rawValue: command.shardID), term: command.term, successor: namedNode(command.successorNodeID),
            reason: command.reason))
      case .choosePrimary(let command):
        .mysqlShard(
          .choosePrimary(ShardID(rawValue: command.shardID), term: command.term, NodeID(rawValue: command.nodeID)))

      case .createSlot(let slot): .stream(.createSlot(ReplicationSlot(wire: slot)))
      case .holdSlot(let claim):
        .stream(
          .holdSlot(
            claim.name, claim.hasHolder ? ReplicationSlot.Holder(wire: claim.holder) : nil,
            former: claim.hasFormer ? SessionReference(wire: claim.former) : nil))
      case .advanceSlot(let progress):
        .stream(
          .advanceSlot(
            progress.name, StreamPosition(wire: progress.position), confirmedLSN: progress.confirmedLsn,
            by: SessionReference(wire: progress.session)))
      case .invalidateSlot(let command): .stream(.invalidateSlot(command.name, reason: command.reason))
      case .dropSlot(let claim):
        .stream(.dropSlot(claim.name, former: claim.hasFormer ? SessionReference(wire: claim.former) : nil))
      case .planImport(let plan): .stream(.planImport(ImportPlan(wire: plan)))
      case .requestImport(let command):
        .stream(.requestImport(command.name, try wireCase(command.request), tables: command.tables))
      case .reportImport(let report):
        .stream(
          .reportImport(
            report.progress.name, try wireCase(report.phase), Import.Progress(wire: report.progress),
            problem: report.problem, pauses: report.pauses, outcome: Import.Outcome(wire: report)))

      case .decideTransaction(let command):
        .transaction(
          .decide(
            GlobalTransactionID(wire: command.id), try TransactionOutcome(wire: command.outcome),
            participants: command.participants.map(ShardID.init)))
      case .resolveTransaction(let command): .transaction(.resolve(GlobalTransactionID(wire: command.id)))
      case .settleTransactions(let command): .transaction(.settle(before: GlobalTransactionID(wire: command.before)))
      case .addDefinitions(let command):
        .transaction(
          .addDefinitions(GlobalTransactionID(wire: command.id), try mapped(command.commands, Command.init(wire:))))
      case .undoDefinitions(let command):
        .transaction(.undoDefinitions(GlobalTransactionID(wire: command.id), after: command.afterIndex))
      }
  }
}
