import EventLoop
import Metadata
import Plans
import SQLTypes

/// Counts a loop's statements, also those of routines, by the way in which they use tables. Equal texts may mean other tables, so
/// the figures of `pg_stat_statements` would not do.
@LoopActor
package final class WorkloadTallies {
  @LoopActor
  package final class Tally {
    fileprivate var figures: MeasuredStatement
    fileprivate var leastMilliseconds = Double.infinity
    /// Plans keep their tallies, and must notice this.
    package fileprivate(set) var isForgotten = false
    package let writtenTable: ObjectID?

    fileprivate init(_ uses: [TableUse]) {
      (figures, writtenTable) = (MeasuredStatement(uses, calls: 0), uses.first(where: \.writes)?.tableID)
    }

    /// - Parameter firstWritten: for a write, the table that its transaction has written before.
    package func add(calls: Int, rows: Int, milliseconds: Double, after firstWritten: ObjectID?) {
      figures.calls += Double(calls)
      figures.rows += Double(rows)
      leastMilliseconds = min(leastMilliseconds, milliseconds)
      guard let firstWritten else { return }
      figures.laterWrites += Double(calls)
      figures.firstWritten = firstWritten
    }
  }

  private static let maximum = 2000
  private var tallies: [[TableUse]: Tally] = [:]

  package var all: [MeasuredStatement] {
    tallies.values.filter { !$0.figures.uses.isEmpty }.map { tally in
      var figures = tally.figures
      figures.leastMilliseconds = tally.leastMilliseconds.isFinite ? tally.leastMilliseconds * figures.calls : 0
      return figures
    }
  }

  /// nil for a statement without a plan.
  package func tally(of command: PreparedCommand, query: () -> String) -> Tally? {
    guard let analyzed = command.replanned?.analyzed ?? command.analyzed else { return nil }
    let routes = command.routes(of: analyzed)
    defer { command.workload = routes.workload }
    if let known = routes.workload, !known.isForgotten { return known }
    let uses = analyzed.dependencies.uses
    if tallies.count >= Self.maximum { forget(Self.maximum / 10) }
    let tally = tallies[uses] ?? Tally(uses)
    if tally.figures.calls == 0 { (tallies[uses], tally.figures.queryID) = (tally, query().utf8.fnvHash) }
    routes.workload = tally
    return tally
  }

  /// Forgets the rarest ones.
  package func forget(_ count: Int = .max) {
    for (uses, tally) in tallies.sorted(by: { $0.value.figures.calls < $1.value.figures.calls }).prefix(count) {
      tally.isForgotten = true
      tallies[uses] = nil
    }
  }
}
