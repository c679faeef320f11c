import Coordination
import EventLoop
import Metadata

/// Runs the leader's `CommitClock`, and lets snapshots wait for the commits that they cover.
@LoopActor
final class ShardClock {
  private var clock = CommitClock()
  private let metadataIndex: @LoopActor () -> UInt64
  private var waiters: [Timestamp: [UnsafeContinuation<Void, Never>]] = [:]

  /// - Parameter metadataIndex: the last record of the metadata log that the shard knows of.
  init(metadataIndex: @escaping @LoopActor () -> UInt64) { self.metadataIndex = metadataIndex }

  private var now: Timestamp {
    Timestamp(metadataIndex: metadataIndex(), microseconds: UInt64(clamping: Loop.wallClockMicroseconds()))
  }

  /// Not before any commit that is applied here.
  var last: Timestamp { max(clock.last, Timestamp(metadataIndex: metadataIndex())) }

  func observe(_ timestamp: Timestamp) { clock.observe(timestamp) }

  func advance() -> Timestamp { clock.advance(to: now) }

  func beginLeading() { clock.beginLeading(at: now) }

  func serves(_ snapshot: Timestamp) -> Bool { clock.serves(snapshot) }

  /// Gives a commit its timestamp; a prepared transaction gets none. Call `end` when it is applied or has failed.
  func begin(_ body: ShardEntry.Body) -> (body: ShardEntry.Body, timestamp: Timestamp?) {
    guard body.preparation == nil else { return (body, nil) }
    var (body, timestamp) = (body, clock.beginCommit(body.changesets.map(\.tabletID), at: now))
    for place in body.changesets.indices { body.changesets[place].timestamp = timestamp }
    return (body, timestamp)
  }

  func end(_ timestamp: Timestamp?) {
    guard let timestamp else { return }
    clock.endCommit(timestamp)
    for waiter in waiters.removeValue(forKey: timestamp) ?? [] { waiter.resume() }
  }

  /// Returns when the tablets have all commits of this shard alone that a snapshot covers, and can get no other.
  func settle(_ tablets: [TabletID], at snapshot: Timestamp) async {
    while let timestamp = clock.close(tablets, at: snapshot) {
      await withUnsafeContinuation { waiters[timestamp, default: []].append($0) }
    }
  }
}
