import EventLoop
import Metadata
import SQLPlan
import SQLTree
import SQLTypes
import ShardClient
import TableLocking

/// What a transaction block has defined. The log keeps it (`TransactionDefinitions`), and only the block's own session
/// sees it until the commit.
@LoopActor
package final class BlockDefinitions {
  /// The transaction's name in the log.
  let id: GlobalTransactionID
  /// Whether the log has recorded any.
  var isRecorded = false
  private var cached: Image?

  init(id: GlobalTransactionID) { self.id = id }

  /// The catalog as the block sees it.
  func image(_ log: Image) -> Image {
    if let cached, cached.index == log.index { return cached }
    let image = log.including(id)
    cached = image
    return image
  }
}

extension ComputeSession {
  /// Whether definitions take effect with the commit of the running block, or of the query of several statements.
  package var definesInBlock: Bool {
    isInBlock && services.metadata.image.featureLevel >= FeatureLevel.transactionalDefinitions
  }

  /// Records definitions, in this role's name. In a transaction block they take effect with its commit, except those of
  /// roles and databases.
  @discardableResult
  package func append(_ commands: [Command], preconditions: [Precondition] = []) async throws(SQLError) -> [Event] {
    if !isSuperuser { for command in commands { try catalog.checkTypes(in: command) } }
    // It could not be confirmed otherwise.
    try await awaitRetirements()
    let events: [Event]
    if definesInBlock, let transaction, commands.allSatisfy(\.isDefinition) {
      try await lockTables(for: commands, .queued)
      let definitions = transaction.definitions ?? BlockDefinitions(id: services.coordinator.beginDefinitions())
      transaction.definitions = definitions
      let command = Command.transaction(.addDefinitions(definitions.id, commands))
      do { events = try await appendUnlessHeld([command]).flatMap(\.parts) } catch {
        // The record may still come, after a ROLLBACK TO that is meant to undo it. So the whole transaction must end.
        if error.sqlState == .transactionResolutionUnknown, let first = transaction.savepoints.first {
          transaction.machine.release(first)
        }
        throw error
      }
      if !events.isEmpty { definitions.isRecorded = true }
      if !transaction.altersTables { transaction.altersTables = altersTables(events) }
    } else {
      if let transaction, transaction.isBlock, !definesInBlock, !transaction.shards.written.isEmpty {
        throw afterRows()
      }
      // A later BEGIN of the same query may make a block of it.
      transaction?.hasDefined = true
      // They take effect at once, so others are kept out only for this moment.
      let mark = tableLocks.mark
      try await lockTables(for: commands, .polite)
      events = try await appendUnlessHeld(commands, preconditions: preconditions)
      if !isInBlock { await tableLocks.release(to: mark) }
    }
    transaction?.definitionCount += 1
    for case .indexCreated(let index) in events where index.isUnique { warnOfNumericRanges(in: index) }
    return events
  }

  /// Call it after a definition that may have changed nothing. An earlier one may have done its work without being confirmed, so
  /// its commit must also wait until all compute nodes have this node's catalog.
  package func confirmsCatalogAtCommit() {
    if transaction?.definitionCount == 0 { transaction?.definitionCount = 1 }
  }

  /// Such a key is not refused, so that dumps of existing tables can be restored.
  private func warnOfNumericRanges(in index: IndexDefinition) {
    for (place, column) in (image.tables[index.tableID]?.columns ?? []).enumerated()
    where index.parts.contains(where: { $0.expression == nil && $0.column == place + 1 }) {
      let type = column.type.withoutDomain
      guard [SQLType.numrange, .nummultirange].contains((type.elementType ?? type).withoutDomain) else { continue }
      report(
        .warning(
          .warning, "unique key \"\(index.name)\" treats ranges such as [1.0,2) and [1.00,2) as different",
          detail: "So do foreign keys that refer to it. Write all bounds with the same number of decimal places."))
    }
  }

  private func lockTables(for commands: [Command], _ manner: TableLockCommands.Manner) async throws(SQLError) {
    try await lockCommands.take(manner) {
      DefinitionLocks(image).locks(for: commands, by: user).filter { services.metadata.image.isShared($0.relation) }
    }
  }

  private func afterRows() -> SQLError {
    SQLError(
      .featureNotSupported,
      "\(definitionName) after changes of rows in the same transaction block is not supported",
      hint: "Once all nodes run this version: kunlog cluster upgrade")
  }

  /// Whether tablets have another definition for the block from now on.
  private func altersTables(_ events: [Event]) -> Bool {
    let image = self.image
    return events.contains { event in
      switch event {
      case .tableAltered(let table, _):
        TableDefinition.isProvisional(image.tables[table.id]?.definitionIndex ?? 0)
      case .indexCreated(let index): TableDefinition.isProvisional(image.tables[index.tableID]?.definitionIndex ?? 0)
      case .indexDropped: true
      default: false
      }
    }
  }

  // MARK: Tables that others use

  /// Keeps others from writing tables whose rows the running block is going to look at, until it ends. It locks the
  /// tablets too, because shards alter them within the transaction; so it must first wait for others who build an index.
  package func lockForDefinition(_ ids: [ObjectID]) async throws(SQLError) {
    guard definesInBlock, let transaction else { return }
    try await lockCommands.take(ids.filter(services.metadata.image.isShared).map { TableLock($0, .shareRowExclusive) })
    try await inScope { (scope) throws(SQLError) in
      try await withReplanning(scope) { () throws(AttemptFailure) in
        let (known, image) = (services.metadata.image, self.image)
        let tablets = ids.flatMap { PartitionTree($0, image: image).leaves }.filter {
          known.tablets[$0.tabletID] != nil && !transaction.lockedTablets.contains($0.tabletID)
        }
        guard !tablets.isEmpty else { return }
        try await writes.lock(tablets, scope, admitsRowLocks: true)
        transaction.lockedTablets.formUnion(tablets.map(\.tabletID))
      }
    }
  }

  /// Whether the table certainly has no rows, because the running block has created it and not written it.
  package func isNew(_ table: ObjectID) -> Bool {
    guard definesInBlock, let transaction, services.metadata.image.tables[table] == nil else { return false }
    let image = self.image
    return !image.leaves(of: table).contains { leaf in
      image.tabletsOfTable[leaf.id]?.contains(where: transaction.mayHaveWritten) ?? false
    }
  }

  /// Tells the shards what becomes of the altered tables with the commit. They keep writers away until it is decided.
  func defineTablets(_ transaction: SessionTransaction) async throws(SQLError) {
    guard let definitions = transaction.definitions, definitions.isRecorded else { return }
    try await inScope { (scope) throws(SQLError) in
      try await withReplanning(scope) { () throws(AttemptFailure) in
        let (known, image) = (services.metadata.image, self.image)
        var tablets: Set<TabletTarget> = []
        for (table, record) in known.tablesAltered(by: definitions.id) {
          for var tablet in PartitionTree(table, image: image).leaves where tablet.tableID == table {
            if !TableDefinition.isProvisional(tablet.definitionIndex) {
              // Nothing differs for the tablet, but what the block has found in its rows must hold until the commit.
              guard transaction.lockedTablets.contains(tablet.tabletID) else { continue }
              tablet.definitionIndex = TableDefinition.provisionalBit | record
            } else if known.tablets[tablet.tabletID] == nil, !transaction.mayHaveWritten(tablet.tabletID),
              !transaction.redefinedTablets.contains(tablet.tabletID)
            {
              continue
            }
            tablets.formUnion(tablet.everyCopy)
          }
        }
        try await writes.lock(tablets.sorted { $0.tabletID < $1.tabletID }, scope, admitsRowLocks: true)
      }
    }
  }
}

extension TabletTarget {
  /// The tablet on each shard that has a copy of it.
  var everyCopy: [TabletTarget] {
    guard !copies.isEmpty else { return [self] }
    return copies.map { shard in
      var copy = self
      copy.shardID = shard
      return copy
    }
  }
}

extension ComputeSession {
  /// Runs definitions as one: in the running transaction block, or in one of their own.
  package func atomically(_ body: () async throws(SQLError) -> Void) async throws(SQLError) {
    guard !isInBlock, services.metadata.image.featureLevel >= FeatureLevel.transactionalDefinitions
    else { return try await body() }
    _ = try await transactions.run(TransactionStatement(kind: .begin))
    do {
      try await body()
    } catch {
      _ = try? await transactions.run(TransactionStatement(kind: .rollback))
      throw error
    }
    _ = try await transactions.run(TransactionStatement(kind: .commit))
  }
}
