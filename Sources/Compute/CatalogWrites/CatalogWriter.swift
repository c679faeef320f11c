import EventLoop
import Metadata
import MetadataDecisions
import PlanAdmission
import Plans
import SQLTypes
import SessionCore
import ShardClient
import TableLocking
import TransactionSteps
import WriteRequests

/// Records a session's definitions in the metadata log, under the table locks that they need.
@LoopActor
package final class CatalogWriter {
  package let session: SessionState
  package let transactions: TransactionControl
  let lockCommands: TableLockCommands
  let writer: ShardWriter
  /// The transaction whose definitions were last in the way.
  var holder: GlobalTransactionID?
  /// nil outside of `withoutHolders`.
  var attempt: DefinitionAttempt?
  package var temporaryObjects: TemporaryObjectCommands { TemporaryObjectCommands(catalogWriter: self) }

  package init(
    _ session: SessionState, _ transactions: TransactionControl, _ lockCommands: TableLockCommands,
    _ writer: ShardWriter
  ) {
    self.session = session
    self.transactions = transactions
    self.lockCommands = lockCommands
    self.writer = writer
  }

  /// Whether definitions take effect with the commit of the running block, or of the query of several statements.
  package var definesInBlock: Bool {
    session.isInBlock && session.services.metadata.featureLevel >= FeatureLevel.definitions
  }

  /// Records definitions, in this role's name. In a transaction block they take effect with its commit, except those of
  /// roles and databases.
  @discardableResult
  package func append(_ commands: [Command], preconditions: [Precondition] = []) async throws(SQLError) -> [Event] {
    try await append(preconditions: preconditions) { commands }
  }

  /// The same for commands that depend on other objects. They are derived again after a wait for locks, because the holder may
  /// have changed those objects.
  @discardableResult
  package func append(preconditions: [Precondition] = [], deriving derive: () throws(SQLError) -> [Command])
    async throws(SQLError) -> [Event]
  {
    var (commands, index) = (try derive(), session.services.metadata.catalogIndex)
    func current() throws(SQLError) -> [Command] {
      if index != session.services.metadata.catalogIndex {
        (commands, index) = (try derive(), session.services.metadata.catalogIndex)
      }
      return commands
    }
    if !session.isSuperuser { for command in commands { try session.catalog.checkTypes(in: command) } }
    // It could not be confirmed otherwise.
    try await session.awaitRetirements()
    let events: [Event]
    let before = session.image
    if definesInBlock, let transaction = session.transaction, commands.allSatisfy(\.isDefinition) {
      try await lockTables(for: current, .queued)
      let definitions = transaction.definitions ?? BlockDefinitions(id: session.services.coordinator.beginDefinitions())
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
      if let transaction = session.transaction, transaction.isBlock, !definesInBlock,
        !transaction.shards.written.isEmpty
      {
        throw afterRows()
      }
      // A later BEGIN of the same query may make a block of it.
      session.transaction?.hasDefined = true
      // They take effect at once, so others are kept out only for this moment.
      let mark = session.tableLocks.mark
      try await lockTables(for: current, .polite)
      events = try await appendUnlessHeld(commands, preconditions: preconditions)
      // The next step of the statement must not conflict with this one.
      beginPlanning()
      if !session.isInBlock { await session.tableLocks.release(to: mark) }
    }
    session.transaction?.definitionCount += 1
    for case .indexCreated(let index) in events where index.isUnique && session.image.isFormerKey(index) {
      warnOfNumericRanges(in: index)
    }
    for event in events where before.featureLevel >= FeatureLevel.exactValues {
      switch event {
      case .tableCreated(let table), .tableAltered(let table, _):
        warnOfLostBlanks(in: table, was: before.tables[table.id])
      default: break
      }
    }
    return events
  }

  /// Undoes what a failed statement has recorded, even if the statement was stopped. Returns the error for the client: 08007
  /// if the log has not confirmed the undoing.
  package func undo(with commands: [Command], after failure: SQLError) async -> SQLError {
    let (reason, failed) = (session.scope?.reason(for: failure) ?? failure, session.scope)
    // A scope of its own gives the undoing the full statement_timeout.
    session.scope = nil
    defer { if failed?.cancellation.isOver == false { session.scope = failed } }
    // Concurrent DDL must not stop the undoing.
    let attempt = attempt.take()
    defer { self.attempt = attempt }
    do { try await append(commands) } catch {
      return SQLError(
        .transactionResolutionUnknown, "the statement has failed, and a part of it may remain",
        detail: "It failed with: \(reason.message). Undoing it failed with: \(error.message).",
        hint: "Look at what is there before you repeat it.")
    }
    return failure
  }

  /// Call it after a definition that may have changed nothing. An earlier one may have done its work without being confirmed, so
  /// its commit must also wait until all compute nodes have this node's catalog.
  package func confirmsCatalogAtCommit() {
    if session.transaction?.definitionCount == 0 { session.transaction?.definitionCount = 1 }
  }

  /// Such a key is not refused, so that dumps of existing tables can be restored.
  private func warnOfNumericRanges(in index: IndexDefinition) {
    for (place, column) in (session.image.tables[index.tableID]?.columns ?? []).enumerated()
    where index.parts.contains(where: { $0.expression == nil && $0.column == place + 1 }) {
      let type = column.type.withoutDomain
      guard [SQLType.numrange, .nummultirange].contains((type.elementType ?? type).withoutDomain) else { continue }
      session.report(
        .warning(
          .warning, "unique key \"\(index.name)\" treats ranges such as [1.0,2) and [1.00,2) as different",
          detail: "So do foreign keys that refer to it. Write all bounds with the same number of decimal places."))
    }
  }

  /// A new column must store values as the other columns of its type, or of its parent table, do.
  private func warnOfLostBlanks(in table: TableDefinition, was old: TableDefinition?) {
    for (place, column) in table.columns.enumerated() where !table.isEntryTable {
      guard session.image.described(column.type).hasPart(where: { $0.oid == SQLType.bpchar.oid && $0.modifier == -1 })
      else { continue }
      let known = old?.column(ofAttribute: table.attributeNumber(ofColumn: place + 1))
      guard known.flatMap({ old?.columns[$0 - 1].type.oid }) != column.type.oid else { continue }
      session.report(
        .warning(
          .warning, "column \"\(column.name)\" of table \"\(table.name)\" drops trailing spaces",
          detail: "Its type has a bpchar from before feature level 29. To keep the spaces, declare that type anew."))
    }
  }

  private func lockTables(for commands: () throws(SQLError) -> [Command], _ manner: TableLockCommands.Manner)
    async throws(SQLError)
  {
    try await lockCommands.take(manner) { () throws(SQLError) in
      DefinitionLocks(session.image).locks(for: try commands(), by: session.user).filter {
        session.services.metadata.image.isShared($0.relation)
      }
    }
  }

  private func afterRows() -> SQLError {
    SQLError(
      .featureNotSupported,
      "\(session.definitionName) after changes of rows in the same transaction block is not supported",
      hint: "Once all nodes run this version: kunlog cluster upgrade")
  }

  /// Whether tablets have another definition for the block from now on.
  private func altersTables(_ events: [Event]) -> Bool {
    let image = session.image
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
    guard definesInBlock, let transaction = session.transaction else { return }
    try await lockCommands.take(
      ids.filter(session.services.metadata.image.isShared).map { TableLock($0, .shareRowExclusive) })
    try await session.inScope { (scope) throws(SQLError) in
      try await transactions.withReplanning(scope) { () throws(AttemptFailure) in
        let (known, image) = (session.services.metadata.image, session.image)
        // A lock also proves that the snapshot has all rows. Leading DDL has proved that only for its later snapshot.
        let locked = transaction.leadingSnapshots == nil ? transaction.lockedTablets : []
        let tablets = ids.flatMap { PartitionTree($0, image: image).leaves }.filter {
          known.tablets[$0.tabletID] != nil && !locked.contains($0.tabletID)
        }
        guard !tablets.isEmpty else { return }
        try await writer.lock(tablets, scope, admitsRowLocks: true)
        transaction.lockedTablets.formUnion(tablets.map(\.tabletID))
      }
    }
  }

  /// Whether the table certainly has no rows, because the running block has created it and not written it.
  package func isNew(_ table: ObjectID) -> Bool {
    guard definesInBlock, let transaction = session.transaction, session.services.metadata.image.tables[table] == nil
    else { return false }
    let image = session.image
    return !image.leaves(of: table).contains { leaf in
      image.tabletsOfTable[leaf.id]?.contains(where: transaction.mayHaveWritten) ?? false
    }
  }

  /// Tells the shards what becomes of the altered tables with the commit. They keep writers away until it is decided.
  package func defineTablets(_ transaction: SessionTransaction) async throws(SQLError) {
    guard let definitions = transaction.definitions, definitions.isRecorded else { return }
    // No statement follows. But shards check the reads of a SERIALIZABLE transaction against the snapshot of its last request.
    if let checked = transaction.leadingSnapshots?.checked, transaction.snapshot == nil || !transaction.isSerializable {
      transaction.snapshot = checked
    }
    try await session.inScope { (scope) throws(SQLError) in
      try await transactions.withReplanning(scope) { () throws(AttemptFailure) in
        let (known, image) = (session.services.metadata.image, session.image)
        var tablets: Set<TabletTarget> = []
        var altered: Set<ObjectID> = []
        for step in known.transactions.definitions[definitions.id]?.steps ?? [] {
          for case .tableAltered(let table, true) in step.events { altered.insert(table.id) }
        }
        for (table, record) in known.tablesAltered(by: definitions.id) {
          for var tablet in PartitionTree(table, image: image).leaves where tablet.tableID == table {
            if !TableDefinition.isProvisional(tablet.definitionIndex) {
              // Dropping a non-unique index gives the table no new `definitionIndex`, so its tablets must not get one.
              guard altered.contains(table) || known.tables[table] == nil else { continue }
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
        try await writer.lock(tablets.sorted { $0.tabletID < $1.tabletID }, scope, admitsRowLocks: true)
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
