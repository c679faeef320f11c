import EventLoop
import Metadata
import SQLTypes
import StorageEngine

// Copies of tablets, for schema changes or to compact them, and builds of indexes.
extension SQLiteEngine {
  package func lockShared(_ tablet: TabletID) async {
    try? await tabletLocks.acquire(tablet, .shared, for: .shadow(tablet), timeoutMilliseconds: 0)
  }

  package func releaseShared(_ tablet: TabletID) { tabletLocks.release(tablet, by: .shadow(tablet)) }

  package func shadow(of tablet: TabletID) -> TabletShadow? { shadows[tablet]?.state }

  package var shadowedTablets: Set<TabletID> { notingChanges.union(shadows.keys) }

  package func pauseShadow(of tablet: TabletID, _ isPaused: Bool) { shadows[tablet]?.isPaused = isPaused }

  func beginShadow(
    _ id: TabletID, _ table: TableDefinition, _ indexes: [IndexDefinition], at index: UInt64
  ) async throws(SQLError) {
    let compacts = tablets[id]?.isDefined(as: table, indexes) == true
    if let present = shadows[id], present.state.failure == nil, present.compacts == compacts,
      present.work.isFor(table, indexes)
    {
      return
    }
    await abandonShadow(of: id)
    let mayBuildInPlace = isDurable && !compacts
    let (former, planned) = try await alter(id, at: index) { (connection) throws(EngineFailure) in
      let former = try ChangeList.create(connection)
      let isInPlace = mayBuildInPlace && IndexBuild.suffices(id, former, table, indexes)
      let planned = Result { () throws(EngineFailure) in
        isInPlace ? try IndexTree.plan(table, indexes, former, connection) : []
      }
      try IndexBuild.createTrees((try? planned.get()) ?? [], connection)
      return (former, planned)
    }
    if case .failure(let failure) = planned { log?("tablet \(id) is copied for an index: \(failure.error.message)") }
    notingChanges.insert(id)
    let (path, next, isDurable) = (directory.tabletPath(id), directory.nextPath(id), isDurable)
    let prepared = try await work { [sources = history.sources, spill] () throws(EngineFailure) -> any ShadowWork in
      guard let trees = try? planned.get(), !trees.isEmpty else {
        return ShadowFile(
          id: id, former, table: table, indexes: indexes, path: next, presentPath: path, allowsHeap: isDurable)
      }
      return IndexBuild(
        id, trees, try FixedTablet(id, sources), former, table: table, indexes: indexes, path: path, spill: spill)
    }
    shadows[id] = ShadowBuilder(prepared, maker, compacts: compacts) { [self] in
      checkpoints?.changed.insert(id)
      await takeCheckpoint?()
    }
  }

  func endShadow(of id: TabletID, at index: UInt64) async throws(SQLError) {
    await abandonShadow(of: id)
    try await alter(id, at: index) { (connection) throws(EngineFailure) in try ChangeList.drop(connection) }
    notingChanges.remove(id)
  }

  func abandonShadow(of id: TabletID) async { await shadows.removeValue(forKey: id)?.abandon() }

  func abandonShadows() async { for id in shadows.keys.sorted() { await abandonShadow(of: id) } }

  /// Completes the tablet's build if it is for one of these indexes. nil: there are no complete trees.
  func takeIndexBuild(of id: TabletID, for indexes: [IndexDefinition], _ table: TableDefinition) async -> IndexBuild? {
    let added = indexes.filter { tablets[id]?.indexes.contains($0.id) == false || !$0.languages(in: table).isEmpty }
    if shadows[id] == nil, notingChanges.contains(id) {
      let resumed = await workers.run { [path = directory.tabletPath(id), maker, spill] in
        Result { () throws(EngineFailure) -> IndexBuild? in
          let build = try IndexBuild.resumed(id, table: table, indexes: added, path: path, spill: spill)
          guard let build, build.serves(added, of: table) else { return nil }
          defer { build.remove() }
          try build.open(maker)
          try build.complete()
          return build
        }
      }
      if case .failure(let failure) = resumed {
        log?("an index of tablet \(id) is built anew: \(failure.error.message)")
      }
      return try? resumed.get()
    }
    guard let build = shadows[id]?.work as? IndexBuild, build.serves(added, of: table),
      let builder = shadows.removeValue(forKey: id)
    else { return nil }
    return await builder.complete { () throws(EngineFailure) in try build.complete() } ? build : nil
  }

  /// Puts the copy in the tablet's place if it was made for this definition. False: the tablet is as it was.
  func takeShadow(
    of id: TabletID, _ table: TableDefinition, _ indexes: [IndexDefinition], at index: UInt64
  ) async throws(SQLError) -> Bool {
    guard let builder = shadows.removeValue(forKey: id), let summary = tablets[id] else { return false }
    // A copy that only compacts may be far from complete, and the change is then quicker in place.
    guard summary.isUsable, !builder.compacts, let recorded = builder.file?.fits(table, indexes)
    else {
      await builder.abandon()
      return false
    }
    return try await replace(id, by: builder, indexes: recorded, definitionIndex: table.definitionIndex, at: index)
  }

  func compact(_ id: TabletID, _ summary: TabletSummary, at index: UInt64) async throws(SQLError) {
    guard let builder = shadows[id], let file = builder.file, summary.isUsable,
      summary.isDefined(as: file.table, file.indexes)
    else {
      return try await endShadow(of: id, at: index)
    }
    shadows[id] = nil
    let indexes = file.indexes
    if try await !replace(id, by: builder, indexes: indexes, definitionIndex: summary.definitionIndex, at: index) {
      try await endShadow(of: id, at: index)
    }
  }

  private func replace(
    _ id: TabletID, by builder: ShadowBuilder, indexes: [IndexDefinition], definitionIndex: UInt64,
    at index: UInt64
  ) async throws(SQLError) -> Bool {
    guard var summary = tablets[id], let file = builder.file else { return false }
    (summary.appliedIndex, summary.definitionIndex) = (index, definitionIndex)
    guard await builder.complete({ [summary] () throws(EngineFailure) in try file.complete(indexes: indexes, summary) })
    else { return false }
    try await replaceFile(of: id, by: file.path)
    notingChanges.remove(id)
    contains(id, through: index)
    return true
  }

  /// All indexes with which the copy was made, the new one among them; nil: there is no copy with it.
  func shadowIndexes(of id: TabletID, with new: IndexDefinition) -> [IndexDefinition]? {
    guard let file = shadows[id]?.file, let present = tablets[id]?.indexes else { return nil }
    let known = file.indexes.filter { $0.isRowKey || present.contains($0.id) }
    guard known.count == file.indexes.count - 1 else { return nil }
    return known + [new]
  }
}
