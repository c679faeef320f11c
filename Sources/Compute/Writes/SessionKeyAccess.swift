import EventLoop
import KeyConstraints
import Metadata
import Planning
import Queries
import PlanAdmission
import SQLAnalysis
import SQLTypes
import SessionCore
import ShardClient
import TableLocking
import WriteRequests

/// Runs the checks of keys as steps of a session's statement.
@LoopActor
struct SessionKeyAccess: KeyAccess {
  let writes: WriteExecution
  var session: SessionState { writes.session }
  let scope: StatementScope

  var image: Image { session.image }
  var batchSize: Int { session.services.batches.keys }
  var isRepeatableRead: Bool { session.transaction?.isRepeatableRead == true }
  var letsKeysChangeRows: Bool { session.dialect.letsKeysChangeRows || session.isAltering }
  var deferred: DeferredReferences? { session.transaction?.references }

  func note(_ refused: RefusedRows) { writes.writer.refusedRows = refused }

  var writesOfMySQLInsert: [PlannedWrite]? {
    guard session.dialect.upsertsRowTwice, let running = scope.running, running.command == .insert else { return nil }
    return running.writes + scope.changedByRoutines
  }

  func changeDeferred(_ change: (inout DeferredReferences) -> Void) {
    if let transaction = session.transaction { change(&transaction.references) }
  }

  func checksReferences(of table: ObjectID) -> Bool { writes.checksReferences(of: table) }

  func detail(for table: TableDefinition) -> ViolationDetail? {
    guard session.catalog.mayShowRows(of: table) else { return nil }
    return ViolationDetail(table: table, image: image, context: session.conversionContext)
  }

  func evaluate(_ rows: [[PlanParameter]]) async throws(SQLError) -> [[StoredValue]] {
    try await writes.completed(rows)
  }

  func rows(of query: BoundKeyStatement) async throws(SQLError) -> [[StoredValue]] {
    do {
      return try await writes.internalStatements.rows(of: InternalStatement(query), scope).rows
    } catch {
      guard error.cause == .droppedConstraint else { throw error }
      return []
    }
  }

  func newestRows(of query: BoundKeyStatement) async throws(SQLError) -> [[StoredValue]] {
    try await writes.transactions.onNewestRows { () throws(SQLError) in try await rows(of: query) }
  }

  func rowsOfOneMoment(of query: BoundKeyStatement) async throws(SQLError) -> [[StoredValue]] {
    guard let transaction = session.transaction else { return try await rows(of: query) }
    return try await writes.transactions.onPresentSnapshot(transaction, scope) { () throws(SQLError) in
      try await rows(of: query)
    }
  }

  func splitKeys(of values: [[StoredValue]], in index: IndexDefinition) async throws(SQLError) -> [[StoredValue]]? {
    guard let global = GlobalIndexes(image).of(index: index), let source = EntrySource(global, image) else {
      return nil
    }
    return try await writes.transactions.onNewestRows { () throws(SQLError) -> [[StoredValue]]? in
      guard writes.queries.trusts(source) else { return nil }
      return try await writes.transactions.withReplanning(scope) { () throws(AttemptFailure) in
        try await PieceFinder(writes.queries, scope).splitKeys(of: values, source)
      }
    }
  }

  func write(_ statement: BoundKeyStatement) async throws(SQLError) -> Int {
    try await writes.internalStatements.write(InternalStatement(statement), scope)
  }

  func lockReferenced(_ keys: [[StoredValue]], by key: ForeignKeyDefinition) async throws(SQLError) -> Set<
    [StoredValue]
  > {
    try await writes.lockCommands.take([TableLock(key.referencedTableID, .rowShare)])
    return try await writes.transactions.withReplanning(scope) { () throws(AttemptFailure) in
      guard let lookup = writes.keyLookup(key, .find) else { return Set<[StoredValue]>() }
      if let query = writes.queryAtCopy(
        lookup, for: keys, by: key, among: Set(session.transaction?.shards.written ?? []))
      {
        var outcome = WriteOutcome(columnCount: key.columns.count)
        do throws(AttemptFailure) {
          try await writes.writer.shards(scope).send(
            [WriteFragment(fragment: query, rows: keys, kind: .query)], &outcome)
        } catch {
          guard case .movedMidway(let index) = error else { throw error }
          throw .replan(atLeast: index)
        }
        return Set(outcome.rows?.rows ?? [])
      }
      if isRepeatableRead, let parent = image.tables[key.referencedTableID],
        image.movesRows(of: parent, keeping: key.referencedColumns), let query = writes.keyLookup(key, .see)
      {
        return try await lockInAnyPiece(keys, lookup, seenBy: query)
      }
      let pieces = try await PieceFinder(writes.queries, scope).likelyPieces(of: keys, lookup)
      var found = try await send(fragments(for: keys, in: pieces, lookup))
      let missed = pieces.keys.sorted().map { keys[$0] }.filter { !found.contains($0) }
      if !missed.isEmpty { found.formUnion(try await send(fragments(for: missed, lookup))) }
      // A tablet waits only while it finds none of the keys.
      while session.dialect.waitsForUncommittedParents, !isRepeatableRead, found.count < keys.count,
        case let arrived = try await awaitWriters(of: keys.filter { !found.contains($0) }, lookup), !arrived.isEmpty
      {
        found.formUnion(try await send(fragments(for: arrived, lookup)))
      }
      return found
    }
  }

  /// Locks the rows of those keys that the snapshot has, even if they have changed their pieces since. Throws 40001 if one is gone.
  private func lockInAnyPiece(_ keys: [[StoredValue]], _ lookup: KeyLookup, seenBy query: KeyLookup)
    async throws(AttemptFailure) -> Set<
      [StoredValue]
    >
  {
    var queries = fragments(for: keys, query)
    for place in queries.indices { queries[place].kind = .query }
    let visible = try await send(queries)
    var locks = fragments(for: keys.filter(visible.contains), lookup)
    for place in locks.indices { locks[place].ignoresSnapshot = true }
    guard try await send(locks) == visible else { throw .failed(.concurrentUpdate) }
    return visible
  }

  /// Waits for open transactions that have written one of the keys, and returns the keys that exist then. It keeps no lock.
  private func awaitWriters(of keys: [[StoredValue]], _ lookup: KeyLookup) async throws(AttemptFailure)
    -> [[StoredValue]]
  {
    var found: Set<[StoredValue]> = []
    for var search in fragments(for: keys, lookup) {
      (search.locksGaps, search.fragment.tablets[0].searchedColumns) = (true, .max)
      try await writes.writer.awaitLocks { () throws(AttemptFailure) in found.formUnion(try await send([search])) }
    }
    return keys.filter(found.contains)
  }

  /// - Parameter pieces: by the index of a key, the only piece to ask for it.
  private func fragments(for keys: [[StoredValue]], in pieces: [Int: TabletID] = [:], _ lookup: KeyLookup)
    -> [WriteFragment]
  {
    lookup.fragments(keys, near: session.transaction?.shards.joined ?? []).map { part in
      let tablet = part.fragment.tablets[0].tabletID
      return WriteFragment(
        fragment: part.fragment, rows: part.rows.compactMap { pieces[$0] ?? tablet == tablet ? keys[$0] : nil },
        kind: .rowLocks)
    }.filter { !$0.rows.isEmpty }
  }

  /// Returns the keys that the lookups have found and locked.
  private func send(_ lookups: [WriteFragment]) async throws(AttemptFailure) -> Set<[StoredValue]> {
    var outcome = WriteOutcome(columnCount: lookups.first?.fragment.columnCount ?? 0)
    try await writes.writer.shards(scope).send(lookups, &outcome)
    return Set(outcome.rows?.rows ?? [])
  }

  func lockValues(_ hashes: [UInt64], in table: TableDefinition) async throws(SQLError) {
    try await writes.transactions.onNewestRows { () throws(SQLError) in
      try await writes.transactions.withReplanning(scope) { () throws(AttemptFailure) in
        var outcome = WriteOutcome(columnCount: 0)
        try await writes.writer.shards(scope).send(homes(of: hashes, in: table), &outcome)
      }
    }
  }

  private func homes(of hashes: [UInt64], in table: TableDefinition) -> [WriteFragment] {
    let image = session.image
    return PartitionTree(table.id, image: image).leaves.map { leaf in
      let piece = image.tablets[leaf.tabletID]?.piece
      return WriteFragment(
        fragment: Fragment(
          shardID: leaf.shardID, tablets: [leaf], sql: "", parameters: [], columnCount: 0, isWrite: true),
        rows: hashes.filter { piece?.holds(hash: $0) ?? true }.map { [.integer(Int64(bitPattern: $0))] },
        kind: .valueLocks)
    }.filter { !$0.rows.isEmpty }
  }
}

extension CheckedKeys {
  /// The deleted and changed keys that others may have checked at the copy of an automatic mirror.
  func mirrorKeys(in image: Image) -> [MirrorKeys] {
    checks.referenced.enumerated().compactMap { place, check in
      MirrorKeys(formerKeys(at: place), columns: check.reference.key.referencedColumns, of: checks.tableID, in: image)
    }
  }
}

extension WriteExecution {
  func keyAccess(_ scope: StatementScope) -> SessionKeyAccess { SessionKeyAccess(writes: self, scope: scope) }

  /// Whether neither the session nor the table has turned off the checks of foreign keys.
  func checksReferences(of table: ObjectID) -> Bool {
    checksForeignKeys && !session.statementSettings.isReplica
      && !session.image.properties(of: table).contains(.uncheckedReferences)
  }

  func keyLookup(_ key: ForeignKeyDefinition, _ purpose: KeyLookup.Purpose) -> KeyLookup? {
    session.services.keyLookups.lookup(
      key, purpose, catalogIndex: session.sharedCatalogIndex, image: session.image)
  }

  /// The lookup at the copy of an automatic mirror, if one of the shards has one that the transaction may use.
  func queryAtCopy(
    _ lookup: KeyLookup, for keys: [[StoredValue]], by key: ForeignKeyDefinition, among shards: Set<ShardID>
  ) -> Fragment? {
    guard let query = lookup.atCopy(among: shards, upTo: session.transaction?.automaticCopiesUpTo ?? 0),
      let named = MirrorKeys(keys, columns: key.referencedColumns, of: key.referencedTableID, in: session.image),
      AutomaticMirrors(session).hold(named)
    else { return nil }
    return query
  }

  /// Runs the deferred checks of these constraints; nil for all.
  package func checkDeferredKeys(_ constraints: [ObjectID]? = nil) async throws(SQLError) {
    guard session.transaction?.references.isEmpty == false else { return }
    try await session.inScope { (scope) throws(SQLError) in
      try await ForeignKeyChecks(keyAccess(scope)).checkDeferred(constraints)
    }
  }
}
