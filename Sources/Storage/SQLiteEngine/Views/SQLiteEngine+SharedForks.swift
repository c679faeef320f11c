import Coordination
import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel

// Many statements read the same snapshot at a replica. The first one undoes the later commits, and the others use its fork.
extension SQLiteEngine {
  func sharedFork(of tablet: TabletID, at snapshot: Moment, _ point: ReplicaPoint, _ transaction: EngineTransaction)
    async throws(EngineFailure) -> Fork
  {
    let history = try await opened([tablet], former: transaction.formerTablets)[0]
    if let error = history.ambiguity(of: snapshot, point, retention) {
      throw EngineFailure(error: error, tabletID: tablet)
    }
    guard history.beginning.entry <= point.firstIndex, history.beginning.microseconds <= snapshot.microseconds else {
      throw EngineFailure(error: .beforeBeginning, tabletID: tablet)
    }
    if snapshot.covers(history.last), let fork = history.readOnlyFork { return fork }
    if let fork = history.pastFork(at: snapshot) { return fork }
    let (view, schema) = (TabletView(), history.schema)
    let definitionIndex = transaction.formerTablets[tablet]?.definitionIndex ?? tablets[tablet]?.definitionIndex ?? 0
    guard let update = view.update(to: snapshot, history, definitionIndex: definitionIndex, isWritten: false) else {
      throw EngineFailure(error: .beyondRetention(retention), tabletID: tablet)
    }
    if !applyBriefly(update, of: view, transaction) { try await apply(update, of: view, transaction) }
    let fork = view.finish(update)
    if history.schema == schema { history.keep(fork, at: snapshot) }
    return fork
  }
}

extension TabletHistory {
  /// The error if wrong clocks hide which commits a past moment contains.
  fileprivate func ambiguity(of snapshot: Moment, _ point: ReplicaPoint, _ retention: Retention) -> SQLError? {
    guard let time = point.timeMicroseconds else { return nil }
    let (clock, moment) = (ProcessClock.state, Int64(clamping: time))
    // An open transaction keeps its time, which is in the future once the clock has jumped far back.
    let isAhead = moment > Loop.wallClockMicroseconds() + SteadyClock.toleratedMicroseconds
    if let jump = isAhead ? clock.lastJump : clock.jump(affecting: moment, reach: Int64(retention.seconds) * 1_000_000)
    {
      return .ambiguousMoment("the clock of a storage node jumped \(jump.text)")
    }
    guard beginning.microseconds <= snapshot.microseconds,
      let error = labels.error(at: Int64(clamping: snapshot.microseconds))
    else { return nil }
    let seconds = abs(error) / 1_000_000
    return .ambiguousMoment(
      error > 0
        ? "a clock jumped ahead by \(seconds) s" : "a clock jumped back by \(seconds) s, or a commit took that long")
  }
}

extension SQLError {
  fileprivate static let beforeBeginning = SQLError(
    .snapshotTooOld, "snapshot too old",
    detail: "A table was created, truncated, rewritten or moved after that moment, or its replicas have started since.",
    hint: "Read a later moment.")

  fileprivate static func beyondRetention(_ retention: Retention) -> SQLError {
    SQLError(
      .snapshotTooOld, "snapshot too old",
      detail: "A replica keeps the changes of \(retention.seconds) s, up to \(retention.bytes >> 20) MiB, "
        + "and none from before a table moved there.",
      hint: "Read a later moment, or see: kunlog cluster retention")
  }
}
