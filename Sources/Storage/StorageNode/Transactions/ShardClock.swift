import Coordination
import EventLoop
import Metadata

/// Runs the replica's `CommitClock`, and lets snapshots wait for the commits that they cover.
@LoopActor
final class ShardClock {
  private var clock = CommitClock()
  /// The last record of the metadata log that the shard knows of.
  var metadataIndex: @LoopActor () -> UInt64 = { 0 }
  private var waiters: [Timestamp: [UnsafeContinuation<Void, Never>]] = [:]

  /// The latest snapshot of a transaction, while commits that it may contain are still being logged.
  private var openSnapshot: Timestamp?

  private var now: Timestamp {
    Timestamp(metadataIndex: metadataIndex(), microseconds: UInt64(clamping: Loop.wallClockMicroseconds()))
  }

  /// Not before any commit that is applied here.
  var last: Timestamp { clock.reading(at: now) }

  func observe(_ timestamp: Timestamp) { clock.observe(timestamp) }

  func advance() -> Timestamp { clock.advance(to: now) }

  /// Gives the next entry of the log a later timestamp than this one.
  func pass(_ timestamp: Timestamp) {
    clock.observe(timestamp)
    clock.endCommit(clock.beginCommit([], at: now))
  }

  var term: UInt64 { clock.term }

  var lastGiven: Timestamp? { clock.lastGiven }

  func beginLeading(in term: UInt64) { clock.beginLeading(in: term, at: now) }

  func note(_ timestamp: Timestamp, in term: UInt64, decisionIndex: UInt64) {
    clock.note(timestamp, in: term, decisionIndex: decisionIndex)
  }

  func forget() { clock.forget() }

  func serves(_ snapshot: Timestamp, askedIn term: UInt64?) -> Bool { clock.serves(snapshot, askedIn: term) }

  /// Gives a commit its timestamp; a prepared transaction gets none. Call `end` when it is applied or has failed.
  func begin(_ body: ShardEntry.Body) -> (body: ShardEntry.Body, timestamp: Timestamp?) {
    guard body.preparation == nil else { return (body, nil) }
    let timestamp = clock.beginCommit(body.changesets.map(\.tabletID), at: now)
    return (body.committed(at: timestamp), timestamp)
  }

  func end(_ timestamp: Timestamp?) {
    guard let timestamp else { return }
    clock.endCommit(timestamp)
    if !hasUnsettled(nil) { openSnapshot = nil }
    guard !waiters.isEmpty else { return }
    for waiter in waiters.removeValue(forKey: timestamp) ?? [] { waiter.resume() }
  }

  /// A transaction takes its snapshot. Statements that begin later must not see less, though some of it is still being logged.
  func noteSnapshot() {
    openSnapshot = clock.last
    if !hasUnsettled(nil) { openSnapshot = nil }
  }

  /// Whether such a commit is not applied yet.
  ///
  /// - Parameter tablets: nil: all.
  func hasUnsettled(_ tablets: @autoclosure () -> [TabletID]?) -> Bool {
    guard let openSnapshot else { return false }
    return clock.close(tablets(), at: openSnapshot) != nil
  }

  /// Waits for those commits. False if there were none.
  func settle(_ tablets: [TabletID]?) async -> Bool {
    guard let openSnapshot, hasUnsettled(tablets) else { return false }
    await settle(tablets, at: openSnapshot)
    return true
  }

  /// `settle(_:at:)` without waiting. False if it would have to wait.
  func settleAtOnce(_ tablets: [TabletID], at snapshot: Timestamp) -> Bool { clock.close(tablets, at: snapshot) == nil }

  /// Returns when the tablets have all commits of this shard alone that a snapshot covers, and can get no other.
  ///
  /// - Parameter tablets: nil: all.
  func settle(_ tablets: [TabletID]?, at snapshot: Timestamp) async {
    while let timestamp = clock.close(tablets, at: snapshot) {
      await withUnsafeContinuation { waiters[timestamp, default: []].append($0) }
    }
  }
}
