import OperationsWire
import ProtocolOperations
import SQLTypes

/// The rankings of several loops and periods, added up by text, user and database.
package struct StatementTotals {
  private struct Key: Hashable {
    var query, user, database: ExactText
  }

  private var entries: [Key: StatementRanking.Entry] = [:]
  /// Of all statements, also those that are not listed.
  package private(set) var milliseconds = 0.0
  /// The time that `move` has brought here, less the time that it has taken away.
  private(set) var movedMilliseconds = 0.0

  package init(_ rankings: [StatementRanking] = []) {
    for ranking in rankings {
      entries.merge(ranking.entries.map { (Self.key($0), $0) }, uniquingKeysWith: Self.sum)
      milliseconds += ranking.milliseconds
    }
  }

  /// The longest total time first.
  package var ranked: [StatementRanking.Entry] {
    entries.values.sorted {
      ($1.milliseconds, $0.query, $0.user, $0.database) < ($0.milliseconds, $1.query, $1.user, $1.database)
    }
  }

  mutating func add(_ later: StatementTotals) {
    entries.merge(later.entries, uniquingKeysWith: Self.sum)
    milliseconds += later.milliseconds
    movedMilliseconds += later.movedMilliseconds
  }

  /// Moves a part of an entry's time to other totals, without its calls.
  mutating func move(_ time: Double, of entry: StatementRanking.Entry, to other: inout StatementTotals) {
    var part = entry
    (part.milliseconds, part.calls, part.failures, part.rows, part.shardRequests) = (time, 0, 0, 0, 0)
    other.add(StatementTotals([.with { ($0.entries, $0.milliseconds) = ([part], time) }]))
    entries[Self.key(entry)]?.milliseconds -= time
    milliseconds -= time
    movedMilliseconds -= time
    other.movedMilliseconds += time
  }

  mutating func keepLongest(_ count: Int) {
    guard entries.count > count else { return }
    entries = Dictionary(uniqueKeysWithValues: ranked.prefix(count).map { (Self.key($0), $0) })
  }

  private static func key(_ entry: StatementRanking.Entry) -> Key {
    Key(query: ExactText(entry.query), user: ExactText(entry.user), database: ExactText(entry.database))
  }

  private static func sum(_ earlier: StatementRanking.Entry, _ later: StatementRanking.Entry) -> StatementRanking.Entry
  {
    var sum = earlier
    sum.calls &+= later.calls
    sum.failures &+= later.failures
    sum.rows &+= later.rows
    sum.shardRequests &+= later.shardRequests
    sum.milliseconds += later.milliseconds
    if !later.plan.isEmpty { sum.plan = later.plan }
    return sum
  }
}
