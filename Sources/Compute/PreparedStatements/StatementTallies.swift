import Cancellation
import EventLoop
import Metadata
import OperationsWire
import ProtocolOperations

/// How often and how long statements have run on this node, and how many rows they have changed in each table.
@LoopActor
package final class StatementTallies {
  @LoopActor
  package final class Tally {
    package var figures = NodeActivity.Statement()
    /// The table that the statement writes.
    package var table: ObjectID?
    /// Prepared statements keep their tallies, and must notice this.
    package var isForgotten = false

    package func add(milliseconds: Double, rows: Int) {
      figures.minimum = figures.calls == 0 ? milliseconds : min(figures.minimum, milliseconds)
      figures.maximum = max(figures.maximum, milliseconds)
      figures.calls += 1
      figures.rows += UInt64(rows)
      figures.total += milliseconds
      figures.sumOfSquares += milliseconds * milliseconds
    }

    package func addCost(of scope: CancellationScope) {
      figures.shardRequests += UInt64(scope.requestCount)
      figures.twoPhaseCommits += UInt64(scope.twoPhaseCount)
    }
  }

  /// The sessions of a database share it.
  @LoopActor
  package final class DatabaseTally {
    package var figures = NodeActivity.Database()
  }

  private static let maximum = 5000
  private var statements: [[ExactText]: Tally] = [:]
  package let workload = WorkloadTallies()
  package var tables: [UInt32: NodeActivity.Table] = [:]
  private var databaseTallies: [UInt32: DatabaseTally] = [:]
  package var databases: [UInt32: NodeActivity.Database] { databaseTallies.mapValues(\.figures) }

  /// Statements that take so long are kept with their plans: the last few, and at most five in a second.
  package static let slowMilliseconds = 100.0
  package private(set) var slow: [NodeActivity.SlowStatement] = []
  private var slowAt: UInt64 = 0

  package init() {}

  package func addSlow(_ statement: () -> NodeActivity.SlowStatement) {
    guard Loop.now - slowAt > 200_000_000 else { return }
    (slow, slowAt) = (slow.suffix(19) + [statement()], Loop.now)
  }

  package var all: [NodeActivity.Statement] { statements.values.map(\.figures) }

  /// A simple query has its semicolon only if its plan was known.
  package static func trimmed(_ query: String) -> String {
    query.hasSuffix(";") ? String(Substring(query.utf8.dropLast())) : query
  }

  package func tally(_ query: String, user: String, database: String, table: () -> ObjectID?) -> Tally {
    let query = Self.trimmed(query)
    if let known = statements[[query, user, database].map(ExactText.init)] { return known }
    if statements.count >= Self.maximum { forget(Self.maximum / 10) }
    let tally = Tally()
    (tally.figures.query, tally.figures.user, tally.figures.database, tally.table) = (query, user, database, table())
    statements[[query, user, database].map(ExactText.init)] = tally
    return tally
  }

  package func tally(ofDatabase id: ObjectID) -> DatabaseTally {
    let tally = databaseTallies[id.rawValue] ?? DatabaseTally()
    databaseTallies[id.rawValue] = tally
    return tally
  }

  /// Forgets the statements that have taken the least time.
  package func forget(_ count: Int = .max) {
    for (key, tally) in statements.sorted(by: { $0.value.figures.total < $1.value.figures.total }).prefix(count) {
      tally.isForgotten = true
      statements[key] = nil
    }
  }
}
