import EventLoop
import Metadata
import SQLTypes
import SQLite
import StorageEngine
import TabletSQL

/// Applies the shard's log for an engine whose committed rows are in a `RowStore`. The tablets' files get only the definitions.
@LoopActor
package struct StoredTablets {
  private let engine: SQLiteEngine
  let store: any RowStore

  /// Replaces all tablets of the engine by those of the store. The engine must be configured with `hasRowStore`.
  package static func load(_ store: any RowStore, into engine: SQLiteEngine) async throws(SQLError) {
    try await engine.discard()
    engine.lanes.forgetFailure()
    engine.rowStore = store
    let stored = StoredTablets(engine, store)
    for tablet in store.tablets {
      let (table, indexes) = (tablet.definition.table, tablet.definition.indexes)
      try await stored.applyToFile(
        .create(tablet.id, table, indexes: indexes, generation: tablet.generation), at: tablet.appliedIndex)
      stored.publishVersion(of: tablet.id)
    }
  }

  /// Keeps writers away from a tablet while the body runs. Does nothing if the tablet has any.
  package static func ifUnlocked(_ tablet: TabletID, in engine: SQLiteEngine, _ body: () async throws -> Void)
    async rethrows
  {
    // Such tablets have no shadows.
    guard engine.tabletLocks.tryTablet(tablet, .exclusive, for: .shadow(tablet)) else { return }
    defer { engine.tabletLocks.release(tablet, by: .shadow(tablet)) }
    try await body()
  }

  init(_ engine: SQLiteEngine, _ store: any RowStore) { (self.engine, self.store) = (engine, store) }

  /// Publishes the leading entries whose rows the store has already, and returns their number.
  func applyAtOnce(_ entries: ArraySlice<EngineEntry>) -> Int {
    let written = entries.prefix { entry in
      if case .schema = entry { return false }
      return entry.changesets.allSatisfy { $0.definitions.isEmpty && !$0.isArriving }
    }
    for entry in written { publish(entry) }
    return written.count
  }

  func apply(_ entry: EngineEntry) async throws(SQLError) {
    if case .schema(let changes, let index) = entry {
      for change in changes where engine.tablets[change.tabletID]?.appliedIndex ?? 0 < index {
        try await apply(change, at: index)
        publishVersion(of: change.tabletID)
      }
      return
    }
    let index = entry.index
    var alterations: [TabletID: ShardHistory.Alteration] = [:]
    for changeset in entry.changesets where engine.tablets[changeset.tabletID]?.appliedIndex ?? .max < index {
      if !changeset.definitions.isEmpty {
        alterations[changeset.tabletID] = try await commitDefinitions(changeset, at: index)
      } else if changeset.isArriving, store.tablet(changeset.tabletID)?.refusal == nil {
        let refusal = try await attempt { (store) throws(RowStoreFailure) in
          try store.write(arriving: changeset, at: index)
        }
        if let refusal { try await refuse(changeset.tabletID, refusal, at: index) }
      }
    }
    publish(entry, alterations)
  }

  private func publish(_ entry: EngineEntry, _ alterations: [TabletID: ShardHistory.Alteration] = [:]) {
    let index = entry.index
    for changeset in entry.changesets where engine.tablets[changeset.tabletID]?.appliedIndex ?? .max < index {
      engine.tablets[changeset.tabletID]?.appliedIndex = index
    }
    engine.publish([entry], alterations: [index: alterations])
    for changeset in entry.changesets { publishVersion(of: changeset.tabletID) }
    guard case .commit(let id, _, _) = entry, let transaction = engine.transactions[id], transaction.claimEnd() else {
      return
    }
    engine.transactions[id] = nil
    engine.free(transaction)
  }

  /// Must follow the history's news in the same turn.
  private func publishVersion(of tablet: TabletID) {
    guard let history = try? engine.history(of: tablet) else { return }
    history.version = store.version(of: tablet, at: history.index)
    if let refusal = store.tablet(tablet)?.refusal { engine.tablets[tablet]?.refusals[.table] = refusal }
  }

  // MARK: Definitions

  private func apply(_ change: TabletChange, at index: UInt64) async throws(SQLError) {
    let id = change.tabletID
    var refusals: [TabletPart: String] = [:]
    var effect = SchemaEffect.keepsRows
    var tablet = store.tablet(id)
    tablet?.appliedIndex = index
    switch change {
    case .create(_, let table, let indexes, let generation):
      let definition = TabletRedefinition(table: table, indexes: indexes)
      refusals[.table] = try await empty(
        StoredTablet(id: id, definition: definition, generation: generation, appliedIndex: index))
    case .clear(_, let generation):
      tablet?.generation = generation
      tablet?.refusal = nil
      if let tablet { refusals[.table] = try await empty(tablet) }
    case .drop:
      if let reason = try await attempt({ (store) throws(RowStoreFailure) in try store.drop(id) }) {
        throw SQLError(.systemError, "tablet \(id) cannot be dropped: \(reason)")
      }
    case .createIndex(_, _, let definition):
      tablet?.definition.indexes.append(definition)
      (effect, refusals) = try await redefine(tablet, .alter, blaming: .index(definition.id))
    case .dropIndex(_, let definition):
      tablet?.definition.indexes.removeAll { $0.id == definition }
      (effect, refusals) = try await redefine(tablet, .alter, blaming: .table)
    case .alter(_, let table, let indexes):
      tablet?.definition = TabletRedefinition(table: table, indexes: indexes)
      (effect, refusals) = try await redefine(tablet, .alter, blaming: .table)
    case .beginShadow, .endShadow, .compact, .dropConflicts: break
    }
    try await applyToFile(change, at: index, effect)
    engine.tablets[id]?.refusals.merge(refusals) { $1 }
  }

  private func applyToFile(_ change: TabletChange, at index: UInt64, _ effect: SchemaEffect = .keepsRows)
    async throws(SQLError)
  {
    let own = try await engine.apply(change, at: index, engine.acceptance)
    engine.history.publish(change, max(own, effect), at: engine.tablets[change.tabletID]?.appliedIndex)
  }

  private func empty(_ tablet: StoredTablet) async throws(SQLError) -> String? {
    try await attempt { (store) throws(RowStoreFailure) in try store.replace(tablet) { nil } }
  }

  /// Gives the store's table its new definition. Returns what was refused.
  ///
  /// - Parameter part: counts as refused if the store refuses the whole change.
  private func redefine(_ tablet: StoredTablet?, _ work: CopiedAlteration.Work, blaming part: TabletPart)
    async throws(SQLError) -> (SchemaEffect, [TabletPart: String])
  {
    guard let tablet, let former = store.tablet(tablet.id), former.refusal == nil,
      let version = engine.history[tablet.id]?.version
    else { return (.keepsRows, [:]) }
    // Present readers then plan again (see SQLiteEngine+Definitions).
    engine.tablets[tablet.id]?.definitionIndex = tablet.definition.table.definitionIndex
    var definitions = [tablet.definition]
    if case .commit(let changeset) = work { definitions = changeset.definitions }
    let copy =
      definitions.allSatisfy(version.keepsRows)
      ? nil
      : CopiedAlteration(
        former: former, version: version, tablet: tablet, work: work,
        path: "\(engine.directory.path)/altered-\(tablet.id)")
    let result = await engine.workers.run { [store, maker = engine.maker] in
      Result { () throws(RowStoreFailure) -> [TabletPart: String] in
        if let copy { return try copy.run(store, maker) }
        // No transaction has tested an index that a move brings from another shard.
        if case .alter = work, tablet.definition.gainsIndex(over: former) {
          try store.check(version, under: tablet.definition)
        }
        try store.redefine(tablet)
        return [:]
      }
    }
    switch result {
    case .success(let refusals): return (copy == nil ? .keepsRows : .rewritesRows, refusals)
    case .failure(.refused(let error)): return (.rewritesRows, [part: error.message])
    case .failure(.lost(let error)): throw error
    }
  }

  /// Applies what the log has not written of a transaction that has altered the table.
  private func commitDefinitions(_ changeset: TabletChangeset, at index: UInt64) async throws(SQLError)
    -> ShardHistory.Alteration?
  {
    let steps = try await engine.work { () throws(EngineFailure) in
      do throws(SQLError) { return try changeset.steps() } catch { throw EngineFailure(error: error) }
    }
    let definitions = steps.compactMap { if case .definition(let definition) = $0 { definition } else { nil } }
    guard var tablet = store.tablet(changeset.tabletID), let last = definitions.last else { return nil }
    (tablet.definition, tablet.appliedIndex) = (last, index)
    let (effect, refusals) = try await redefine(tablet, .commit(changeset), blaming: .table)
    let own = try await engine.apply(.alter(tablet.id, last.table, indexes: last.indexes), at: index, engine.acceptance)
    if let reason = refusals.values.min() { try await refuse(tablet.id, reason, at: index) }
    return ShardHistory.Alteration(
      effect: max(own, effect), rows: steps.compactMap { if case .rows(let rows) = $0 { rows } else { nil } })
  }

  private func refuse(_ tablet: TabletID, _ reason: String, at index: UInt64) async throws(SQLError) {
    let failure = try await attempt { (store) throws(RowStoreFailure) in
      try store.refuse(tablet, reason: reason, at: index)
    }
    if let failure { throw SQLError(.systemError, failure) }
  }

  /// Runs work with the store on a worker. Returns why the store has refused it.
  private func attempt(_ work: @escaping @Sendable (any RowStore) throws(RowStoreFailure) -> Void)
    async throws(SQLError)
    -> String?
  {
    switch await engine.workers.run({ [store] in Result { () throws(RowStoreFailure) in try work(store) } }) {
    case .success: return nil
    case .failure(.refused(let error)): return error.message
    case .failure(.lost(let error)): throw error
    }
  }

  // MARK: Transactions

  /// Throws if the store could not hold the tables that the transaction has altered. After its commit it would be too late.
  func checkAlteredTables(of transaction: EngineTransaction) async throws(EngineFailure) {
    for (tablet, view) in transaction.views.sorted(by: { $0.key < $1.key }) {
      guard let definition = view.own.definition else { continue }
      let readsNewest = exchange(&transaction.readsNewest, with: true)
      defer { transaction.readsNewest = readsNewest }
      let connection = try await engine.pool.take(.merger, engine.forks(of: [tablet], transaction).value())
      defer { engine.pool.give(connection) }
      try await engine.job(transaction, connection) { [store] () throws(EngineFailure) in
        let check = try connection.overlaying { () throws(SQLError) in try store.rowCheck(for: definition) }
        // An index can make a row too large, even if the table is not copied for it.
        guard definition.gainsIndex(over: store.tablet(tablet)) || connection.overlays?.main.isComplete == true else {
          return
        }
        let statement = try connection.prepare("SELECT * FROM \(TabletSchema.tableName(tablet))")
        defer { statement.release() }
        while try connection.checked({ () throws(SQLiteError) in try statement.step() }) {
          try connection.overlaying { () throws(SQLError) in try check(statement.row()) }
        }
      }
    }
  }

  func checkpoint(_ state: EngineState) async throws(SQLError) {
    let failure = try await attempt { (store) throws(RowStoreFailure) in try store.writeCheckpoint(state) }
    if let failure { throw SQLError(.systemError, failure) }
  }

  /// A connection that reads the tablet's present rows for a copy. No entry may be applied meanwhile.
  func connection(to tablet: TabletID) async throws(EngineFailure) -> TabletConnection {
    try engine.checkUsable(tablet)
    let history = try await engine.opened([tablet])[0]
    guard var fork = history.fileFork, let version = store.versionToCopy(of: tablet, at: history.index) else {
      throw engine.missing(tablet)
    }
    fork.version = version
    return try await engine.pool.take(.merger, [fork])
  }
}

extension TabletRedefinition {
  fileprivate func gainsIndex(over present: StoredTablet?) -> Bool {
    let known = present?.definition.indexes.map(\.id) ?? []
    return indexes.contains { !known.contains($0.id) }
  }
}

extension RowStore {
  /// Throws unless a table with this definition can hold all rows. Blocks.
  fileprivate func check(_ version: any TableVersion, under definition: TabletRedefinition) throws(RowStoreFailure) {
    do throws(SQLError) {
      let (check, rows) = (try rowCheck(for: definition), version.rows(RowSearch()))
      while let row = try rows.next() { try check(row) }
    } catch {
      throw error.sqlState == .featureNotSupported ? .refused(error) : .lost(error)
    }
  }
}

extension TabletChangeset {
  /// Whether its rows come from another shard. All commits have timestamps.
  fileprivate var isArriving: Bool { timestamp == .zero }
}
