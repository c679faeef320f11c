import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import TabletSQL

extension SQLiteEngine {
  package func applyAtOnce(_ entries: ArraySlice<EngineEntry>) -> Int {
    if let storedTablets { return lanes.isEmpty && lanes.failure == nil ? storedTablets.applyAtOnce(entries) : 0 }
    var place = entries.startIndex
    while place < entries.endIndex, lanes.failure == nil,
      let end = BriefCommits(engine: self).apply(entries[place...])
    {
      place = end
    }
    return place - entries.startIndex
  }

  /// Applies entries in order.
  ///
  /// - Parameter acceptance: the number of the call that brought them, see `SQLiteEngine.acceptance`.
  func applyAll(_ entries: [EngineEntry], _ acceptance: UInt64) async throws(SQLError) {
    if let storedTablets {
      for entry in entries { try await storedTablets.apply(entry) }
      return
    }
    var place = 0
    while place < entries.count {
      place += applyAtOnce(entries[place...])
      guard place < entries.count else { return }
      if case .schema(let changes, let index) = entries[place] {
        for change in changes {
          let effect = try await apply(change, at: index, acceptance)
          guard tablets[change.tabletID]?.isLost != true else { continue }
          history.publish(change, effect, at: tablets[change.tabletID]?.appliedIndex)
        }
        highestIndex = max(highestIndex, index)
        place += 1
        continue
      }
      let end = entries[place...].firstIndex { if case .schema = $0 { true } else { false } } ?? entries.count
      try await applyRows(Array(entries[place..<end]), acceptance)
      place = end
    }
  }

  // MARK: Rows

  /// Applies entries without schema changes as one batch.
  private func applyRows(_ entries: [EngineEntry], _ acceptance: UInt64) async throws(SQLError) {
    var steps: [ApplyStep] = []
    steps.reserveCapacity(entries.count)
    var ended: [EngineTransaction] = []
    var appliers: [TabletID: TabletConnection] = [:]
    var indexes: [TabletID: UInt64] = [:]
    let outcome: ApplyStep.Outcome
    var redefined: Set<TabletID> = []
    for entry in entries {
      for changeset in entry.changesets where !changeset.definitions.isEmpty { redefined.insert(changeset.tabletID) }
    }
    do throws(SQLError) {
      for entry in entries {
        if case .commit(let id, _, _) = entry, let transaction = transactions[id],
          transaction.claimEnd() || resumed.contains(id)
        {
          ended.append(transaction)
        }
        try await addSteps(for: entry, to: &steps, &appliers, &indexes)
        if case .commit(let id, _, _) = entry, let views = transactions[id]?.views {
          for view in views.values { view.dropFork() }
        }
      }
      // A copy was made for another definition.
      for tablet in redefined where indexes[tablet] != nil {
        await abandonShadow(of: tablet)
        notingChanges.remove(tablet)
      }
      await fixForSnapshots(indexes.keys, acceptance)
      outcome = try await perform(exchange(&steps, with: []))
    } catch {
      pool.close(Array(appliers.values))
      resumed.formUnion(ended.map(\.id))
      throw error
    }
    for (tablet, index) in indexes { contains(tablet, through: index) }
    publish(entries[...], alterations: outcome.alterations)
    for tablet in redefined where indexes[tablet] != nil {
      try await readDefinition(of: tablet)
    }
    highestIndex = max(highestIndex, indexes.values.max() ?? 0)
    for transaction in ended {
      transactions[transaction.id] = nil
      free(transaction)
    }
    // Only now, or the version before the commit would get a copy of each page. If it fails, the next commit tries again.
    for applier in outcome.toCheckpoint {
      _ = try? await work(writing: [applier.tablet]) { () throws(EngineFailure) in try applier.checkpointWhole() }
    }
    for connection in appliers.values { pool.give(connection) }
  }

  private func addSteps(
    for entry: EngineEntry, to steps: inout [ApplyStep], _ appliers: inout [TabletID: TabletConnection],
    _ indexes: inout [TabletID: UInt64]
  ) async throws(SQLError) {
    let index = entry.index
    for changeset in entry.changesets {
      // A tablet that has taken an earlier entry of the batch awaits the later ones too.
      guard indexes[changeset.tabletID].map({ $0 < index }) ?? (tablets[changeset.tabletID]?.awaits(index) == true)
      else {
        continue
      }
      let applier: TabletConnection
      if let known = appliers[changeset.tabletID] {
        applier = known
      } else {
        applier = try await self.applier(of: changeset.tabletID, &appliers)
      }
      let isFirst = indexes.updateValue(index, forKey: changeset.tabletID) == nil
      if !changeset.definitions.isEmpty {
        // Set this before the file changes, so that present readers plan again (see SQLiteEngine+Definitions).
        tablets[changeset.tabletID]!.definitionIndex = changeset.definitionIndex
      }
      steps.append(
        ApplyStep(
          applier: applier, changeset: changeset, index: index,
          fork: isFirst ? ForkCommit(entry, changeset.tabletID, self) : nil))
    }
  }

  /// Reads what a tablet is after a transaction has altered it.
  private func readDefinition(of tablet: TabletID) async throws(SQLError) {
    forgetSchema(of: tablet)
    let path = directory.tabletPath(tablet)
    if case .tablet(let summary) = await workers.run({ TabletFile.summary(path, tablet) }) { tablets[tablet] = summary }
  }

  func applier(
    of tablet: TabletID, _ appliers: inout [TabletID: TabletConnection]
  ) async throws(SQLError) -> TabletConnection {
    do throws(EngineFailure) {
      let applier = try await pool.take(.applier, tablet)
      appliers[tablet] = applier
      return applier
    } catch {
      throw await givingUp(after: error)
    }
  }

  private func perform(_ steps: [ApplyStep]) async throws(SQLError) -> ApplyStep.Outcome {
    guard !steps.isEmpty else { return ApplyStep.Outcome() }
    let outcome = try await work(writing: steps.lazy.map(\.changeset.tabletID)) { () throws(EngineFailure) in
      try ApplyStep.run(steps)
    }
    for (tablet, count) in outcome.conflicts.sorted(by: { $0.key < $1.key }) {
      if tablets[tablet]?.conflicts == 0 { onSetAside?(tablet) }
      tablets[tablet]?.conflicts += count
    }
    return outcome
  }

  // MARK: Schema

  func apply(
    _ change: TabletChange, at index: UInt64, _ acceptance: UInt64
  ) async throws(SQLError) -> SchemaEffect {
    let id = change.tabletID
    let summary = tablets[id].flatMap { $0.isLost ? nil : $0 }
    if let summary, summary.appliedIndex >= index { return .rewritesRows }
    await fixForSnapshots([id], acceptance)
    switch change {
    case .create(_, let table, let indexes, let generation):
      // A move that begins anew replaces its tablet.
      await abandonShadow(of: id)
      notingChanges.remove(id)
      pool.retire(id)
      tablets[id] = try await work { [maker, directory, isDurable] () throws(EngineFailure) in
        let summary = try maker.create(id, table, indexes: indexes, generation: generation, index: index)
        if !isDurable { directory.register.add(id) }
        return summary
      }
      wantedTablets.remove(id)
      contains(id, through: index)
    case .drop: if tablets[id] != nil { try await drop(id) }
    case .createIndex(_, let table, let definition):
      guard summary != nil else { break }
      let build = await takeIndexBuild(of: id, for: [definition], table)
      if let indexes = shadowIndexes(of: id, with: definition), try await takeShadow(of: id, table, indexes, at: index)
      {
        tablets[id]?.indexes.insert(definition.id)
        return SchemaEffect(adding: [definition])
      }
      await abandonShadow(of: id)
      let refusal = try await alter(id, at: index) { (connection) throws(EngineFailure) in
        try build?.attach(to: [definition], of: table, connection)
        try ChangeList.drop(connection)
        return try TabletFile.createIndex(connection, id, table, definition)
      }
      notingChanges.remove(id)
      forgetSchema(of: id)
      tablets[id]?.indexes.insert(definition.id)
      tablets[id]?.refusals[.index(definition.id)] = refusal
      return SchemaEffect(adding: [definition])
    case .dropIndex(_, let definition):
      guard summary != nil else { break }
      try await alter(id, at: index) { (connection) throws(EngineFailure) in
        try connection.dropIndex(definition)
        try connection.forgetRefusal(of: .index(definition))
      }
      forgetSchema(of: id)
      tablets[id]?.indexes.remove(definition)
      tablets[id]?.refusals[.index(definition)] = nil
    case .alter(_, let table, let indexes):
      if let summary { return try await alter(id, summary, to: table, indexes, at: index) }
    case .clear(_, let generation):
      if let summary { try await clear(id, summary, generation: generation, at: index) }
      return .rewritesRows
    case .beginShadow(_, let table, let indexes):
      if summary != nil { try await beginShadow(id, table, indexes, at: index) }
    case .endShadow: if summary != nil { try await endShadow(of: id, at: index) }
    case .compact: if let summary { try await compact(id, summary, at: index) }
    case .dropConflicts(_, let count):
      guard let summary, summary.conflicts > 0 else { break }
      let left = try await alter(id, at: index) { (connection) throws(EngineFailure) in
        try ConflictTable(connection).drop(count)
      }
      tablets[id]?.conflicts = left
    }
    return .keepsRows
  }

  private func drop(_ id: TabletID) async throws(SQLError) {
    await abandonShadow(of: id)
    notingChanges.remove(id)
    wantedTablets.remove(id)
    tablets[id] = nil
    checkpoints?.changed.insert(id)
    pool.retire(id)
    if !isDurable { await workers.run { [directory] in directory.register.remove(id) } }
    // If the last checkpoint still has the tablet, a start finds it lost, and replays this entry.
    try await remove(directory.tabletFiles(id))
  }

  private func alter(
    _ id: TabletID, _ summary: TabletSummary, to table: TableDefinition, _ indexes: [IndexDefinition], at index: UInt64
  ) async throws(SQLError) -> SchemaEffect {
    // Set this before the file changes, so that present readers plan again (see SQLiteEngine+Definitions).
    tablets[id]?.definitionIndex = table.definitionIndex
    let (build, secondary) = (await takeIndexBuild(of: id, for: indexes, table), indexes.filter { !$0.isRowKey })
    if try await takeShadow(of: id, table, indexes, at: index) {
      tablets[id]?.indexes = Set(secondary.map(\.id))
      return .rewritesRows
    }
    let (effect, refusals) = try await alter(id, at: index) { (connection) throws(EngineFailure) in
      try build?.attach(to: indexes, of: table, connection)
      return try TabletAlteration(id: id, table: table, indexes: indexes).perform(connection)
    }
    notingChanges.remove(id)
    forgetSchema(of: id)
    tablets[id]?.indexes = Set(secondary.map(\.id))
    tablets[id]?.refusals = refusals
    return max(effect, SchemaEffect(adding: secondary.filter { !summary.indexes.contains($0.id) }))
  }

  private func clear(_ id: TabletID, _ summary: TabletSummary, generation: UInt64, at index: UInt64)
    async throws(SQLError)
  {
    await abandonShadow(of: id)
    try await alter(id, at: index) { (connection) throws(EngineFailure) in
      try ChangeList.drop(connection)
      if summary.refusals[.table] == nil { try connection.deleteAllRows(of: id) }
      try ConflictTable(connection).drop(.max)
      try connection.integer("UPDATE _kunlog_tablet SET generation = ?1", Int64(generation))
    }
    tablets[id]?.conflicts = 0
    notingChanges.remove(id)
    tablets[id]?.generation = generation
  }

  /// Retires the tablet's open connections. SQLite resolves ON CONFLICT against the indexes that a connection has
  /// cached, which would miss a new one.
  private func forgetSchema(of tablet: TabletID) { pool.retire(tablet) }

  /// Changes an existing tablet in one SQLite transaction and records the entry's index there.
  func alter<T: Sendable>(
    _ id: TabletID, at index: UInt64, _ body: @escaping @Sendable (TabletConnection) throws(EngineFailure) -> T
  ) async throws(SQLError) -> T {
    let path = directory.tabletPath(id)
    let result = try await work(writing: [id]) { () throws(EngineFailure) in
      let connection = try TabletConnection(path: path, tablet: id, purpose: .applier, functions: .asNeeded)
      defer { connection.close() }
      // SQLite also sorts the keys of a new index within this memory.
      try connection.setCache(bytes: 32 << 20)
      try connection.run("BEGIN IMMEDIATE")
      let result = try body(connection)
      try connection.commit(through: index)
      return result
    }
    contains(id, through: index)
    return result
  }

  /// - Parameter written: tablets whose index builds must wait meanwhile.
  func work<T: Sendable>(
    writing written: some Sequence<TabletID> = EmptyCollection<TabletID>(),
    _ body: @escaping @Sendable () throws(EngineFailure) -> T
  ) async throws(SQLError) -> T {
    let gates = shadows.isEmpty ? [] : Set(written).compactMap { shadows[$0]?.writing }
    for gate in gates { await gate.enter() }
    let result = await workers.run { Result(catching: body) }
    for gate in gates { gate.leave() }
    do throws(EngineFailure) { return try result.get() } catch { throw await givingUp(after: error) }
  }
}

extension TabletFile {
  /// Creates an index. If SQLite refuses the definition, or rows violate its uniqueness, which is the same on every
  /// replica, the refusal is stored in the file.
  ///
  /// - Returns: SQLite's message if it refused the index.
  static func createIndex(
    _ connection: TabletConnection, _ id: TabletID, _ table: TableDefinition, _ definition: IndexDefinition
  ) throws(EngineFailure) -> String? {
    let former = try FormerTable(connection, id)
    // Files of versions without key tables have an index that is only a name.
    if !definition.options.isOrdered, !former.indexes.contains(definition.id) {
      try connection.dropIndex(definition.id)
    }
    try connection.noteLanguageVersion()
    let statements = TabletSchema.indexStatements(
      id, table, definition, key: former.keyInTableOrder, former.layout, except: Set(try connection.names("table")))
    guard let refusal = try connection.attempt(statements + [TabletSchema.trialStatement(id)]) else { return nil }
    try connection.note(refusal.error.message, .index(definition.id))
    return refusal.error.message
  }
}

extension EngineEntry {
  /// The rows that it changes.
  var changesets: [TabletChangeset] {
    switch self {
    case .commit(_, let changesets, _), .changes(let changesets, _): changesets
    case .schema: []
    }
  }
}
