import EventLoop
import Metadata
import OperationsWire
import ProtocolOperations

/// How often and how long statements have run on this node, and how many rows they have changed in each table.
@LoopActor
final class StatementTallies {
  @LoopActor
  final class Tally {
    var figures = NodeActivity.Statement()
    /// The table that the statement writes.
    var table: ObjectID?
    /// Prepared statements keep their tallies, and must notice this.
    var isForgotten = false

    func add(milliseconds: Double, rows: Int) {
      figures.minimum = figures.calls == 0 ? milliseconds : min(figures.minimum, milliseconds)
      figures.maximum = max(figures.maximum, milliseconds)
      figures.calls += 1
      figures.rows += UInt64(rows)
      figures.total += milliseconds
      figures.sumOfSquares += milliseconds * milliseconds
    }
  }

  private static let maximum = 5000
  private var statements: [[ExactText]: Tally] = [:]
  var tables: [UInt32: NodeActivity.Table] = [:]
  var databases: [UInt32: NodeActivity.Database] = [:]

  /// Statements that take so long are kept with their plans: the last few, and at most five in a second.
  static let slowMilliseconds = 100.0
  private(set) var slow: [NodeActivity.SlowStatement] = []
  private var slowAt: UInt64 = 0

  func addSlow(_ statement: () -> NodeActivity.SlowStatement) {
    guard Loop.now - slowAt > 200_000_000 else { return }
    (slow, slowAt) = (slow.suffix(19) + [statement()], Loop.now)
  }

  var all: [NodeActivity.Statement] { statements.values.map(\.figures) }

  func tally(_ query: String, user: String, database: String, table: () -> ObjectID?) -> Tally {
    if let known = statements[[query, user, database].map(ExactText.init)] { return known }
    if statements.count >= Self.maximum { forget(Self.maximum / 10) }
    let tally = Tally()
    (tally.figures.query, tally.figures.user, tally.figures.database, tally.table) = (query, user, database, table())
    statements[[query, user, database].map(ExactText.init)] = tally
    return tally
  }

  /// Forgets the statements that have taken the least time.
  func forget(_ count: Int = .max) {
    for (key, tally) in statements.sorted(by: { $0.value.figures.total < $1.value.figures.total }).prefix(count) {
      tally.isForgotten = true
      statements[key] = nil
    }
  }
}
