import EventLoop
import Glibc
import Metadata
import SQLTypes
import StorageEngine

/// Makes the tablets durable as of one entry.
///
/// Each changed tablet is sealed in its lane, which takes no sync. `DurableFiles` does the rest on a worker, while
/// entries are applied.
@LoopActor
final class Checkpoints {
  /// How long a reader may keep a write-ahead log from being checkpointed. Long ones read versions, which hold nothing up.
  private nonisolated static let patienceMilliseconds = 5000

  private unowned let engine: SQLiteEngine
  /// The last one that is durable.
  private(set) var manifest: Manifest
  /// Tablets that differ from it, or that it names although they are gone.
  var changed: Set<TabletID>
  private var isConverted: Bool
  private var isConverting = false
  /// Held from the beginning of a checkpoint to its end.
  let gate = SerialGate()

  /// - Parameter manifest: nil: the directory has none yet.
  init(_ engine: SQLiteEngine, manifest: Manifest?) {
    (self.engine, self.manifest, isConverted) = (engine, manifest ?? Manifest(), manifest != nil)
    // A tablet whose trees `TabletFile.admit` has sorted again is among them.
    changed = Set(
      engine.tablets.filter { id, summary in
        summary.isLost != manifest?.tablets[id]?.isLost
          || engine.directory.durable.isChanged(engine.directory.tabletPath(id))
      }.keys)
  }

  var isDue: Bool { !changed.isEmpty || !isConverted }

  /// All tablets were replaced, and the manifest on disk is empty.
  func beginAnew() { (manifest, changed) = (Manifest(), Set(engine.tablets.keys)) }

  func take(at index: UInt64, nodeState: NodeStateSource, onFixed: @LoopActor () -> Void) async throws(SQLError) {
    await gate.enter()
    defer { gate.leave() }
    let directory = engine.directory
    if !isConverted, !isConverting {
      try await engine.onWorker { () throws(FileError) in try directory.beginConversion() }
      isConverting = true
    }
    await engine.workers.run { directory.durable.journal.beginFile() }
    let ids = changed.union(engine.lanes.last.keys)
    do throws(SQLError) {
      var (next, changes) = try await seal(ids, onFixed: onFixed)
      next.state = EngineState(index: index, nodeState: try await nodeState())
      try await engine.checkWriteBack()
      try await store(next, changes)
    } catch {
      changed.formUnion(ids)
      throw error
    }
  }

  // MARK: Sealing

  @LoopActor
  private final class Draft {
    var manifest: Manifest
    var changes: [TabletID: DurableFiles.Change] = [:]
    var failure: SQLError?
    init(_ manifest: Manifest) { self.manifest = manifest }
  }

  private func seal(_ ids: Set<TabletID>, onFixed: @LoopActor () -> Void) async throws(SQLError)
    -> (Manifest, [TabletID: DurableFiles.Change])
  {
    let draft = Draft(manifest)
    var jobs: [ApplyLanes.Job] = []
    for id in ids {
      // Its lane stands still until the tablet has arrived, which may take hours.
      if engine.tablets[id]?.isLost == true, engine.replacing == id {
        draft.manifest.tablets[id, default: .init()].isLost = true
      } else {
        jobs.append(engine.lanes.add(holding: id) { await self.seal(id, into: draft) })
      }
    }
    onFixed()
    for job in jobs { await job.done() }
    if let failure = engine.lanes.failure ?? draft.failure { throw failure }
    return (draft.manifest, draft.changes)
  }

  private func seal(_ id: TabletID, into draft: Draft) async {
    changed.remove(id)
    guard let summary = engine.tablets[id] else { return draft.manifest.tablets[id] = nil }
    let (directory, former) = (engine.directory, manifest.tablets[id])
    if !summary.isLost {
      let (path, version) = (directory.tabletPath(id), directory.versions[id] ?? 0)
      directory.versions[id] = version
      do throws(SQLError) {
        let sealed = try await engine.work(writing: [id]) { () throws(EngineFailure) in
          try Self.emptyWriteAheadLog(of: id, path)
          do throws(FileError) { return try directory.durable.seal(path) } catch {
            let failure = error.number == ENOENT ? SQLError(.dataCorrupted, "its file is missing") : SQLError(error)
            throw EngineFailure(error: failure, tabletID: id)
          }
        }
        // A reader has kept it. The next checkpoint tries again to free it.
        if sealed.owner.logTail.range != nil { changed.insert(id) }
        draft.changes[id] = .init(
          path: path, sealed: sealed, syncedPages: former?.version == version ? former?.pageCount ?? 0 : 0)
        draft.manifest.tablets[id] = .init(
          appliedIndex: summary.appliedIndex, version: version, pageCount: sealed.pageCount)
        return
      } catch {
        guard engine.tablets[id]?.isLost == true else { return draft.failure = error }
      }
    }
    draft.manifest.tablets[id, default: .init()].isLost = true
  }

  /// Nobody writes the tablet meanwhile. Blocks.
  private nonisolated static func emptyWriteAheadLog(of id: TabletID, _ path: String) throws(EngineFailure) {
    // The last connection deletes the log once the file has all of it.
    guard FileSystem.exists(path + "-wal"), FileSystem.exists(path) else { return }
    let connection = try TabletConnection(path: path, tablet: id, purpose: .reader, functions: .never)
    defer { connection.close() }
    // The query opens the log.
    _ = try connection.appliedIndex()
    for _ in 0..<patienceMilliseconds {
      if try connection.checkpointWhole() { return }
      usleep(1000)
    }
    throw EngineFailure(error: SQLError(.lockNotAvailable, "a reader holds the write-ahead log of tablet \(id)"))
  }

  // MARK: Syncing

  private func store(_ next: Manifest, _ changes: [TabletID: DurableFiles.Change]) async throws(SQLError) {
    let (directory, converts) = (engine.directory, !isConverted)
    try await engine.onWorker { () throws(FileError) in
      directory.durable.journal.beginFile()
      try directory.durable.commit(next, changes, tablets: directory.tablets)
      if converts { try directory.endConversion() }
    }
    (manifest, isConverted) = (next, true)
    try await engine.onWorker { () throws(FileError) in try directory.durable.merge(next, changes) }
  }
}
