import Metadata

/// The clock of a shard's replica. Each timestamp that it gives out as leader is later than all that it has given out or seen. The wall
/// clock only makes the order of unrelated commits agree with real time; nothing depends on it.
///
/// Values in, values out. `now` is the last record of the metadata log that the shard knows of, with the wall clock.
package struct CommitClock: Sendable {
  private static let maximumTerms = 64
  /// A wall clock that is further ahead is wrong, and is not followed beyond the next record.
  private static let toleratedMicroseconds = UInt64(SteadyClock.toleratedMicroseconds)

  package private(set) var last = Timestamp.zero
  /// The timestamps that leaders have given, as far as this replica has seen, by ascending term.
  private var terms: [(term: UInt64, first: Timestamp, last: Timestamp)] = []
  /// The first term in which it knows the timestamps of all commits after one; nil: none.
  private var known: (term: UInt64, since: Timestamp)?
  private var leading = (term: UInt64(0), since: Timestamp.never)
  /// The commits that are being logged, with their tablets.
  private var underWay: [Timestamp: [TabletID]] = [:]
  /// The latest wall clock in a timestamp that it has seen.
  private var highestMicroseconds: UInt64 = 0
  private let mutants: CoordinationMutants

  /// - Parameter mutants: deliberate bugs for the simulator to find; none in production.
  package init(mutants: CoordinationMutants = []) { self.mutants = mutants }

  /// Later commits come after this timestamp.
  package mutating func observe(_ timestamp: Timestamp) {
    last = max(last, timestamp)
    highestMicroseconds = max(highestMicroseconds, timestamp.microseconds)
  }

  /// Not before any timestamp that it has seen, also by the microseconds alone. So a commit never has an earlier time than one on
  /// which it depends, and the commits up to a time are a consistent state.
  package mutating func reading(at now: Timestamp) -> Timestamp {
    observe(Timestamp(metadataIndex: now.metadataIndex))
    if highestMicroseconds - min(highestMicroseconds, now.microseconds) > Self.toleratedMicroseconds {
      highestMicroseconds = 0
    }
    last.microseconds = max(last.microseconds, highestMicroseconds)
    return last
  }

  package mutating func advance(to now: Timestamp) -> Timestamp {
    last = reading(at: now)
    last.microseconds = max(min(last.microseconds, .max - 1) + 1, now.microseconds)
    highestMicroseconds = last.microseconds
    if mutants.contains(.followsClockBack) { last = now }
    return last
  }

  /// The term in which it has led last.
  package var term: UInt64 { leading.term }

  /// What the leader writes into each entry: the timestamp of its last commit, or else when it began to lead.
  package var lastGiven: Timestamp? { terms.last?.term == leading.term ? terms.last?.last : nil }

  package mutating func beginLeading(in term: UInt64, at now: Timestamp) {
    leading = (term, advance(to: now))
    note(leading.since, in: term, decisionIndex: 0)
  }

  /// An entry of a leader was applied.
  ///
  /// - Parameters:
  ///   - timestamp: that leader's `lastGiven`.
  ///   - decisionIndex: of the last transaction over several shards that has committed here before.
  package mutating func note(_ timestamp: Timestamp, in term: UInt64, decisionIndex: UInt64) {
    observe(timestamp)
    if known == nil { known = (term, max(timestamp, Timestamp(metadataIndex: decisionIndex))) }
    guard terms.last?.term != term else { return terms[terms.count - 1].last = max(timestamp, terms.last!.last) }
    terms.append((term, timestamp, timestamp))
    guard terms.count > Self.maximumTerms, case let oldest = terms.removeFirst(), let since = known?.since else {
      return
    }
    known = (terms[0].term, max(since, oldest.last))
  }

  /// Commits have come without timestamps: from an older version, or in a copy of the shard's state.
  package mutating func forget() { (known, terms) = (nil, []) }

  /// Whether the leader can serve a snapshot.
  ///
  /// Former leaders have not logged which snapshots they served. So a later one, whose clock is behind, may have put commits
  /// into this snapshot; it is refused then.
  ///
  /// - Parameter asked: the term of the leader whose clock the snapshot covers; nil: unknown.
  package func serves(_ snapshot: Timestamp, askedIn asked: UInt64?) -> Bool {
    guard !mutants.contains(.servesOlderSnapshots) else { return true }
    guard let asked, asked != leading.term else { return snapshot >= leading.since }
    guard let known, asked >= known.term, snapshot >= known.since else { return false }
    return terms.allSatisfy { $0.term == asked || ($0.term < asked ? $0.last <= snapshot : $0.first > snapshot) }
  }

  /// The timestamp of a commit on this shard alone, which is about to be logged.
  package mutating func beginCommit(_ tablets: [TabletID], at now: Timestamp) -> Timestamp {
    let timestamp = advance(to: now)
    note(timestamp, in: leading.term, decisionIndex: 0)
    underWay[timestamp] = tablets
    return timestamp
  }

  /// The commit is applied, or has failed.
  package mutating func endCommit(_ timestamp: Timestamp) { underWay[timestamp] = nil }

  /// Makes sure that no new commit falls within a snapshot. Returns a commit to the tablets that does and is still being
  /// logged: the snapshot must wait for its end, and ask again.
  ///
  /// - Parameter tablets: nil: all.
  package mutating func close(_ tablets: [TabletID]?, at snapshot: Timestamp) -> Timestamp? {
    if !mutants.contains(.stampsWithinSnapshot) { observe(snapshot) }
    guard !mutants.contains(.readsPastStamped) else { return nil }
    return underWay.filter { $0.key <= snapshot && $0.value.contains { tablets?.contains($0) ?? true } }.keys.min()
  }
}
