import Metadata

/// The clock of a shard's leader. Each timestamp that it gives out is later than all that it has given out or seen. The wall
/// clock only makes the order of unrelated commits agree with real time; nothing depends on it.
///
/// Values in, values out. `now` is the last record of the metadata log that the shard knows of, with the wall clock.
package struct CommitClock: Sendable {
  package private(set) var last = Timestamp.zero
  private var leadingSince = Timestamp.never
  /// The commits that are being logged, with their tablets.
  private var underWay: [Timestamp: [TabletID]] = [:]
  private let mutants: CoordinationMutants

  /// - Parameter mutants: deliberate bugs for the simulator to find; none in production.
  package init(mutants: CoordinationMutants = []) { self.mutants = mutants }

  /// Later commits come after this timestamp.
  package mutating func observe(_ timestamp: Timestamp) { last = max(last, timestamp) }

  package mutating func advance(to now: Timestamp) -> Timestamp {
    observe(Timestamp(metadataIndex: now.metadataIndex))
    last.microseconds = max(min(last.microseconds, .max - 1) + 1, now.microseconds)
    if mutants.contains(.followsClockBack) { last = now }
    return last
  }

  package mutating func beginLeading(at now: Timestamp) { leadingSince = advance(to: now) }

  /// Whether the snapshot can be read here. Timestamps are not logged, so a leader knows only those of its own time.
  package func serves(_ snapshot: Timestamp) -> Bool {
    snapshot >= leadingSince || mutants.contains(.servesOlderSnapshots)
  }

  /// The timestamp of a commit on this shard alone, which is about to be logged.
  package mutating func beginCommit(_ tablets: [TabletID], at now: Timestamp) -> Timestamp {
    let timestamp = advance(to: now)
    underWay[timestamp] = tablets
    return timestamp
  }

  /// The commit is applied, or has failed.
  package mutating func endCommit(_ timestamp: Timestamp) { underWay[timestamp] = nil }

  /// Makes sure that no new commit falls within a snapshot. Returns a commit to the tablets that does and is still being
  /// logged: the snapshot must wait for its end, and ask again.
  package mutating func close(_ tablets: [TabletID], at snapshot: Timestamp) -> Timestamp? {
    if !mutants.contains(.stampsWithinSnapshot) { observe(snapshot) }
    guard !mutants.contains(.readsPastStamped) else { return nil }
    return underWay.filter { $0.key <= snapshot && $0.value.contains(where: tablets.contains) }.keys.min()
  }
}
