/// How a statement finds and changes the rows of one table. Columns are attribute numbers.
package struct TableUse: Sendable, Hashable {
  package var tableID: ObjectID
  /// Columns that equal one value.
  package var given: Set<Int> = []
  /// Columns that equal one of several values.
  package var listed: Set<Int> = []
  /// Columns of one statement that have the same number here are equal. Numbers begin at 1.
  package var joined: [Int: Int] = [:]
  package var read: Set<Int> = []
  package var updated: Set<Int> = []
  package var inserts = false
  package var deletes = false

  package init(_ tableID: ObjectID) { self.tableID = tableID }

  package var writes: Bool { inserts || deletes || !updated.isEmpty }

  /// The columns by which rows can be looked up.
  package var searched: Set<Int> { given.union(listed).union(joined.keys) }
}

/// The figures of all statements that use tables in the same way. It has no text and no values.
package struct MeasuredStatement: Sendable {
  package var uses: [TableUse]
  /// `pg_stat_statements.queryid` of one of them.
  package var queryID: UInt64 = 0
  package var calls: Double
  package var rows = 0.0
  /// The time of all calls, had each been as quick as the quickest. So it leaves out waits for locks and queues.
  package var leastMilliseconds = 0.0
  /// The calls that wrote after another statement of their transaction.
  package var laterWrites = 0.0
  /// The table that the last such transaction wrote first.
  package var firstWritten: ObjectID?

  package init(_ uses: [TableUse], calls: Double) { (self.uses, self.calls) = (uses, calls) }

  /// Adds a multiple of the other's figures. None falls below 0.
  package func adding(_ other: MeasuredStatement, times factor: Double = 1) -> MeasuredStatement {
    var sum = self
    sum.calls = max(0, calls + factor * other.calls)
    sum.rows = max(0, rows + factor * other.rows)
    sum.leastMilliseconds = max(0, leastMilliseconds + factor * other.leastMilliseconds)
    sum.laterWrites = max(0, laterWrites + factor * other.laterWrites)
    sum.firstWritten = firstWritten ?? other.firstWritten
    return sum
  }

  /// Sums up those with equal uses; the most frequent come first.
  package static func merged(_ all: [MeasuredStatement]) -> [MeasuredStatement] {
    func sorted(_ list: [MeasuredStatement]) -> [MeasuredStatement] {
      list.sorted { ($0.calls, $0.queryID) > ($1.calls, $1.queryID) }
    }
    return sorted(Array(Dictionary(sorted(all).map { ($0.uses, $0) }) { $0.adding($1) }.values))
  }
}
