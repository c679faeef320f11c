import Execution
import Metadata
import SQLPlanner
import SQLTypes
import SessionCore
import SessionModel
import ShardClient
import StorageModel
import TabletSQL

/// EXPLAIN: how the tablets find rows, which only their engine knows.
extension ExplainCommand {
  /// A line of SQLite's plan (sqlite.org/eqp.html).
  typealias Step = (id: Int64, parent: Int64, text: String)

  /// The steps of SQLite's plan for the first fragment of each input.
  func accessPaths(
    _ plan: QueryPlan, _ parameters: [StoredValue], _ scope: StatementScope
  ) async throws(AttemptFailure) -> [(fragment: Fragment, lines: [TabletSteps.Line])] {
    let fragments = Self.samples(of: plan.covered(for: parameters)?.plan ?? plan, parameters, withLookups: false)
    return zip(fragments, try await steps(of: fragments, scope)).map {
      ($0, $1.map { TabletSteps.Line(named($0.text), isNested: $0.parent != 0) })
    }
  }

  /// A shard's figures, with the names of tables and indexes.
  func runs(_ work: FragmentWork, _ scope: StatementScope) -> ShardRuns? {
    guard let shard = work.shard else { return nil }
    let lines = work.steps.map { step in
      var line = TabletSteps.Line(named(step.text), isNested: step.isNested)
      line.tablet = step.tablet
      guard let rows = step.rows else { return line }
      var actual = Explanation.Work()
      (actual.loops, actual.rows) = (1, rows.kept)
      (actual.firstMicroseconds, actual.lastMicroseconds) = (rows.firstNanoseconds / 1000, rows.lastNanoseconds / 1000)
      (line.actual, line.readRows) = (actual, rows.read)
      return line
    }
    let image = session.image
    let tablets = work.tablets.compactMap { id in image.tablets[id].map { (id, $0.tableID) } }
    var runs = ShardRuns(on: shard, sql: work.sql, TabletSteps(lines, tablets: tablets, image))
    (runs.name, runs.writtenTablet) = (scope.fragmentNames[work.sql], work.isWrite ? work.tablets.first : nil)
    (runs.count, runs.microseconds, runs.indexedRows) = (work.runs, work.nanoseconds / 1000, work.indexedRows)
    return runs
  }

  /// The first fragment of each input.
  static func samples(of plan: QueryPlan, _ parameters: [StoredValue], withLookups: Bool) -> [Fragment] {
    switch plan.bind(parameters) {
    case .pushdown(let fragment): [fragment]
    case .merge(let all, _): Array(all.prefix(1))
    case .local(_, _, _, let lookups?, _) where withLookups: lookups.samples
    case .local(let inputs, _, _, _, _): inputs.compactMap { $0.fragments?.first }
    }
  }

  /// For each fragment, up to the first whose shard does not answer.
  func steps(of fragments: [Fragment], _ scope: StatementScope) async throws(AttemptFailure) -> [[Step]] {
    var paths: [[Step]] = []
    for var fragment in fragments {
      fragment.sql = "EXPLAIN QUERY PLAN " + fragment.sql
      (fragment.columnCount, fragment.rowLocks, fragment.lockWait) = (4, [], .block)
      let explained = fragment
      let steps: RowBatch
      do throws(AttemptFailure) { steps = try await read(explained, scope) } catch let failure {
        // The rest of the plan is known without the shard.
        guard case .failed(let error) = failure,
          error.errorClass == .connection || error.sqlState == .cannotConnectNow
        else { throw failure }
        session.report(
          .warning(.warning, "shard \(fragment.shardID) did not tell how it finds rows", detail: error.message))
        return paths
      }
      let rows = (0..<steps.rowCount).map { Array(steps[$0]) }
      paths.append(
        rows.map {
          ($0[0].integerValue ?? 0, $0[1].integerValue ?? 0, TabletSchema.clustered(planLine: $0[3].textValue ?? ""))
        })
    }
    return paths
  }

  private func read(_ fragment: Fragment, _ scope: StatementScope) async throws(AttemptFailure) -> RowBatch {
    try await session.transactions.takeSnapshot(scope)
    let source = try await session.queries.read([fragment], columnCount: fragment.columnCount, scope)
    return try await failingAsync { () throws(SQLError) in
      try await session.queries.drain(source, fragment.columnCount, scope)
    }
  }

  /// The step with the names of indexes instead of their ids: `i123`, and `k123_1` for the keys of a GIN index.
  private func named(_ step: String) -> String {
    step.split(separator: " ", omittingEmptySubsequences: false).map { word in
      guard let kind = word.first, kind == "i" || kind == "k",
        let number = UInt32(word.dropFirst().prefix { $0.isNumber }),
        let index = session.image.indexes[ObjectID(rawValue: number)]
      else { return String(word) }
      return index.name
    }.joined(separator: " ")
  }
}
