import Metadata

/// Puts the commits of a shard's log into the order of their timestamps, and says up to which timestamp it has them all. Both
/// depend on the log alone, so every reader finds the same order, after any failover.
///
/// Commits on this shard alone are logged in order. A transaction over several shards gets its timestamp with the decision,
/// which comes after every timestamp that the log had when the transaction was prepared.
package struct CommitOrder<Changes> {
  package typealias Place = StreamPosition.Place

  /// What an entry means for the order.
  package enum Step {
    case other
    case commit(Changes)
    case prepare(GlobalTransactionID)
    /// `nil`: it was rolled back, or its preparation was not read.
    case finish(GlobalTransactionID, decisionIndex: UInt64, Changes?)
  }

  fileprivate struct Held {
    var timestamp: Timestamp
    var changes: Changes
    var start: Place
  }

  /// The highest timestamp in the log so far.
  private var floor: Timestamp
  /// The floor at which each undecided transaction was prepared.
  private var prepared: [GlobalTransactionID: Timestamp] = [:]
  /// In order.
  private var held: [Held] = []
  /// The floors from the entry on before which no open transaction has begun.
  private var places: ArraySlice<Place>

  package init(after place: Place) { (floor, places) = (place.floor, [place]) }

  /// Takes the next entry.
  ///
  /// - Parameters:
  ///   - stamp: the leader's `CommitClock.lastGiven`.
  ///   - safeStart: the entry after which all transactions have begun that are still open.
  package mutating func add(_ step: Step, at index: UInt64, stamp: Timestamp, safeStart: UInt64) {
    let start = places[places.startIndex]
    switch step {
    case .other: floor = max(floor, stamp)
    case .commit(let changes):
      // A new leader's clock may be behind the log after a restart.
      floor =
        stamp > floor ? stamp : Timestamp(metadataIndex: floor.metadataIndex, microseconds: floor.microseconds &+ 1)
      hold(Held(timestamp: floor, changes: changes, start: start))
    case .prepare(let id):
      floor = max(floor, stamp)
      prepared[id] = floor
    case .finish(let id, let decisionIndex, let changes):
      prepared[id] = nil
      floor = max(floor, stamp)
      if let changes { hold(Held(timestamp: Timestamp(metadataIndex: decisionIndex), changes: changes, start: start)) }
      floor = max(floor, Timestamp(metadataIndex: decisionIndex))
    }
    places.append(Place(index: index, floor: floor))
    while places.count > 1, places[places.startIndex + 1].index <= safeStart { places.removeFirst() }
  }

  private mutating func hold(_ commit: Held) {
    held.insert(commit, at: held.lastIndex { $0.timestamp <= commit.timestamp }.map { $0 + 1 } ?? 0)
  }

  /// Removes the commits up to `closed`; no other such commit will come. Later ones begin after `place`.
  package mutating func release() -> (
    commits: [(timestamp: Timestamp, changes: Changes)], closed: Timestamp, place: Place
  ) {
    let closed = prepared.values.reduce(floor, min)
    let commits = held.prefix { $0.timestamp <= closed }.map { ($0.timestamp, $0.changes) }
    held.removeFirst(commits.count)
    let place = held.reduce(places[places.startIndex]) { $1.start.index < $0.index ? $1.start : $0 }
    return (commits, closed, place)
  }
}

extension CommitOrder: Sendable where Changes: Sendable {}
extension CommitOrder.Held: Sendable where Changes: Sendable {}
