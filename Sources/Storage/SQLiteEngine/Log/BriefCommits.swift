import EventLoop
import Metadata
import StorageEngine

/// Applies small commits on the loop, so that their locks are free sooner. Each tablet's file is committed once.
@LoopActor
struct BriefCommits {
  /// More are cheaper on a worker.
  private static let maximumChangesets = 32

  let engine: SQLiteEngine

  /// Applies the leading entries that change rows, and returns their end.
  ///
  /// nil: a worker must apply them. Nothing is published then, but some tablets may contain them already.
  func apply(_ waiting: ArraySlice<EngineEntry>) -> Int? {
    guard engine.isQuiet, engine.resumed.isEmpty, let entries = leadingRows(of: waiting) else { return nil }
    for place in entries.indices {
      let index = entries[place].index
      for changeset in entries[place].changesets where engine.tablets[changeset.tabletID]?.awaits(index) == true {
        guard write(entries[place...], to: changeset.tabletID) else { return nil }
      }
    }
    engine.publish(entries)
    for case .commit(let id, _, _) in entries {
      guard let transaction = engine.transactions[id], transaction.claimEnd() else { continue }
      engine.transactions[id] = nil
      engine.free(transaction)
    }
    return entries.endIndex
  }

  private func leadingRows(of waiting: ArraySlice<EngineEntry>) -> ArraySlice<EngineEntry>? {
    var (end, count) = (waiting.startIndex, 0)
    for entry in waiting {
      if case .schema = entry { break }
      // `accept` publishes the earlier entries before a long one, so their files must not get a part of it.
      if entry.isLong { break }
      count += entry.changesets.count
      guard count <= Self.maximumChangesets else { return nil }
      end += 1
    }
    return end > waiting.startIndex ? waiting[..<end] : nil
  }

  /// Commits all that the entries change in the tablet. False: nothing was done.
  private func write(_ entries: ArraySlice<EngineEntry>, to tablet: TabletID) -> Bool {
    guard let applier = engine.pool.takeIdle(.applier, tablet) else { return false }
    defer { engine.pool.give(applier) }
    var (last, sizeBytes, areSmall) = (UInt64(0), 0, true)
    for entry in entries {
      for changeset in entry.changesets where changeset.tabletID == tablet {
        (last, sizeBytes) = (entry.index, sizeBytes + changeset.bytes.count)
        if sizeBytes > 2 * SQLiteEngine.briefChangeBytes || changeset.bytes.inMemory == nil { areSmall = false }
      }
    }
    guard applier.mayCommitBriefly() else { return false }
    let first = entries[entries.startIndex]
    let fork = first.index == last ? ForkCommit(first, tablet, engine) : nil
    let written: Void? = engine.briefly(on: applier) {
      if fork?.writeBriefly(through: last, applier) == true { return () }
      return areSmall ? try? applyRows(entries, through: last, applier) : nil
    }
    guard written != nil else {
      applier.rollBack()
      return false
    }
    engine.contains(tablet, through: last)
    engine.highestIndex = max(engine.highestIndex, last)
    return true
  }

  private func applyRows(_ entries: ArraySlice<EngineEntry>, through index: UInt64, _ connection: TabletConnection)
    throws(EngineFailure)
  {
    try connection.run("BEGIN")
    let applier = try ChangeApplier(connection)
    for entry in entries {
      for changeset in entry.changesets where changeset.tabletID == connection.tablet {
        try applier.apply(changeset.bytes)
      }
    }
    try connection.commit(through: index)
  }
}
