import EventLoop
import Metadata
import StorageEngine

extension ForkWrite {
  /// Gives new rows without a primary key numbers that no other transaction has given to its own. False if that has
  /// changed them.
  @LoopActor
  mutating func number(
    _ history: TabletHistory, _ transaction: EngineTransaction, _ engine: SQLiteEngine
  ) async throws(EngineFailure) -> Bool {
    guard newHiddenKeys != nil else { return true }
    let tablet = history.tablet
    // Writes that lock the whole tablet take their numbers from the file.
    let committed = try await engine.changedAfterSnapshot(history, transaction)?.highestHiddenKey ?? 0
    let distance = reserveHiddenKeys(in: tablet, above: committed, engine)
    guard distance > 0 else { return true }
    let renumber: @Sendable () -> Result<ForkWrite, EngineFailure> = { [written = self, spill = engine.spill] in
      Result { () throws(EngineFailure) in try written.renumbered(by: distance, tablet, spill) }
    }
    self = try (changes.count <= SQLiteEngine.briefChangeBytes ? renumber() : await engine.workers.run(renumber)).get()
    return false
  }

  /// Takes numbers for the new rows. Returns how much higher they are than the rows' present ones.
  @LoopActor
  func reserveHiddenKeys(in tablet: TabletID, above committed: Int64, _ engine: SQLiteEngine) -> Int64 {
    guard let keys = newHiddenKeys else { return 0 }
    let last = max(engine.hiddenKeys[tablet] ?? 0, committed)
    let distance = max(0, last + 1 - keys.lowerBound)
    engine.hiddenKeys[tablet] = max(last, keys.upperBound + distance)
    return distance
  }
}
