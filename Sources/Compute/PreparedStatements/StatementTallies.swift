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
    /// The figures at the end of the last ranked period.
    fileprivate var ranked = Counts()
    fileprivate var plan = ""
    fileprivate var planDueMilliseconds = StatementTallies.planMilliseconds
    fileprivate var countsFailures = false
    /// Its `StatementShape`, user and database.
    fileprivate var shapeKey: [ExactText] = []
    fileprivate var shape = ""

    package init() {}

    package var needsPlan: Bool { figures.total >= planDueMilliseconds }

    /// - Parameter plan: nil if this call has none; a later call is then asked.
    package func keep(plan: String?) {
      planDueMilliseconds = plan == nil ? figures.total * 2 : .infinity
      guard let plan else { return }
      self.plan = plan.utf8.count > 4096 ? String(decoding: plan.utf8.prefix(4096), as: UTF8.self) + "…" : plan
    }

    fileprivate func counts(since base: Counts = Counts()) -> Counts {
      Counts(
        calls: figures.calls - base.calls, rows: figures.rows - base.rows,
        shardRequests: figures.shardRequests - base.shardRequests, milliseconds: figures.total - base.milliseconds)
    }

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

  fileprivate struct Counts {
    var calls: UInt64 = 0
    var rows: UInt64 = 0
    var shardRequests: UInt64 = 0
    var milliseconds = 0.0
  }

  /// Tallies added up by shape.
  @LoopActor
  private struct Sums {
    private static let maximum = 1000
    private var entries: [[ExactText]: StatementRanking.Entry] = [:]
    private(set) var milliseconds = 0.0

    mutating func add(_ tally: Tally, _ counts: Counts) {
      if entries.count >= Self.maximum { entries = Dictionary(uniqueKeysWithValues: longest(Self.maximum / 2)) }
      var entry = entries[tally.shapeKey] ?? StatementRanking.Entry()
      (entry.query, entry.user, entry.database) = (tally.shape, tally.figures.user, tally.figures.database)
      entry.calls += counts.calls
      entry.failures += tally.countsFailures ? counts.calls : 0
      entry.rows += counts.rows
      entry.shardRequests += counts.shardRequests
      entry.milliseconds += counts.milliseconds
      if !tally.plan.isEmpty { entry.plan = tally.plan }
      entries[tally.shapeKey] = entry
      milliseconds += counts.milliseconds
    }

    func longest(_ count: Int) -> [([ExactText], StatementRanking.Entry)] {
      entries.sorted { $0.value.milliseconds > $1.value.milliseconds }.prefix(count).map { ($0.key, $0.value) }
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

  /// A statement's plan is kept once its calls have taken this long together, which bounds the cost of writing plans.
  private nonisolated static let planMilliseconds = 10.0
  package nonisolated static let shownLength = 1024
  private static let maximumRanked = 30
  private static let maximumFailed = 200
  /// Several consoles may ask, and an answer may get lost.
  private static let maximumPeriods = 8
  /// The failed statements of the current period. `pg_stat_statements` omits them, but a timeout may be what took the time.
  private var failed: [[ExactText]: Tally] = [:]
  private var periods: [(beganAt: UInt64, ranking: StatementRanking)] = []
  /// Of the current period. Tallies are added at its end, or when they are forgotten.
  private var sums = Sums()
  /// The ranked shapes whose next new text saves its plan, because their texts may never repeat.
  private var wantedPlans: Set<[ExactText]> = []
  private var periodBeganAt = Loop.now
  package let forOlderConsoles = OlderConsoleStatements()

  package init() {}

  /// nil if too many different statements have failed in this period.
  package func tally(ofFailedShape query: String, user: String, database: String) -> Tally? {
    let key = [query, user, database].map(ExactText.init)
    guard failed[key] == nil, failed.count < Self.maximumFailed else { return failed[key] }
    let tally = Tally()
    (tally.figures.query, tally.figures.user, tally.figures.database) = (query, user, database)
    (tally.countsFailures, failed[key]) = (true, tally)
    (tally.shape, tally.shapeKey) = (query, key)
    return tally
  }

  /// Ends the current period. Returns the periods after the one with this id, or all if that one is not kept.
  package func rankings(after id: UInt64) -> [StatementRanking] {
    let changed = statements.values.filter { $0.figures.calls > $0.ranked.calls } + failed.values
    for tally in changed { collect(tally) }
    var ranking = rank(exchange(&sums, with: Sums()), of: changed)
    let now = Loop.now
    ranking.id = now
    periods = periods.suffix(Self.maximumPeriods - 1) + [(periodBeganAt, ranking)]
    (failed, periodBeganAt) = ([:], now)
    return periods.dropFirst(periods.firstIndex { $0.ranking.id == id }.map { $0 + 1 } ?? 0).map { period in
      var ranking = period.ranking
      ranking.ageMilliseconds = (now - period.beganAt) / 1_000_000
      return ranking
    }
  }

  package func rankingOfTotals() -> StatementRanking {
    var totals = Sums()
    for tally in statements.values { totals.add(tally, tally.counts()) }
    return rank(totals, of: Array(statements.values))
  }

  private func collect(_ tally: Tally) {
    guard tally.figures.calls > tally.ranked.calls else { return }
    sums.add(tally, tally.counts(since: tally.ranked))
    tally.ranked = tally.counts()
  }

  private func rank(_ sums: Sums, of tallies: [Tally]) -> StatementRanking {
    let longest = sums.longest(Self.maximumRanked)
    // Plans change, so one text of each ranked shape saves its plan again.
    wantedPlans = Set(longest.map(\.0))
    var wanted = wantedPlans
    for tally in tallies where wanted.remove(tally.shapeKey) != nil { tally.planDueMilliseconds = 0 }
    return .with { ($0.entries, $0.milliseconds) = (longest.map(\.1), sums.milliseconds) }
  }

  package var all: [NodeActivity.Statement] { statements.values.map(\.figures) }

  /// A simple query has its semicolon only if its plan was known.
  package static func trimmed(_ query: String) -> String {
    query.hasSuffix(";") ? String(Substring(query.utf8.dropLast())) : query
  }

  package func tally(_ query: String, user: String, database: String, shape: (String) -> String, table: () -> ObjectID?)
    -> Tally
  {
    let query = Self.trimmed(query)
    let isLong = query.utf8.count > Self.shownLength
    let key = [isLong ? String(ExactText(query).hashValue) : query, user, database].map(ExactText.init)
    if let known = statements[key] { return known }
    if statements.count >= Self.maximum { forget(Self.maximum / 10) }
    let tally = Tally()
    tally.figures.query = isLong ? String(query.unicodeScalars.prefix(Self.shownLength)) : query
    (tally.figures.user, tally.figures.database, tally.table) = (user, database, table())
    tally.shape = shape(query)
    tally.shapeKey = [tally.shape, user, database].map(ExactText.init)
    if wantedPlans.remove(tally.shapeKey) != nil { tally.planDueMilliseconds = 0 }
    statements[key] = tally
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
      collect(tally)
      tally.isForgotten = true
      statements[key] = nil
    }
  }
}
