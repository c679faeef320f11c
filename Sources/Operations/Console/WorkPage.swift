import EventLoop
import Metadata
import OperationsWire
import ProtocolOperations

/// Plots of a window of the history, and the statements, nodes and events of a period. Times are milliseconds since 1970.
struct WorkPage: Encodable {
  struct Point: Encodable {
    var time: Int64
    var record: UInt64
    /// By role, or the chosen node alone.
    var loads: [String: Load.Figures]
    var missing: [String]
    var marks: [String]
  }

  struct Node: Encodable {
    var name: String
    var load: Load.Figures?
    var hasGaps: Bool
  }

  struct Statement: Encodable {
    var query, user, database, plan: String
    var calls, failures, rows, requests: UInt64
    var milliseconds: Double
  }

  var window: [Int64]
  var period: [Int64]
  var step: Int64
  var points: [Point]
  var nodes: [Node]
  var marks: [LoadHistory.Mark]
  var markCount: Int
  /// nil unless an admin asks.
  var statements: [Statement]?
  var statementMilliseconds = 0.0
  /// Otherwise the statements are those since the nodes' start.
  var ranksPeriod: Bool

  @LoopActor
  init(_ request: ConsoleRequest, _ recorder: LoadRecorder, _ watch: ClusterWatch, _ image: Image) async throws {
    let (history, node) = (recorder.history, request["node"])
    let (shown, chosen) = try Self.ranges(request, recorded: history.recorded)
    let (plotted, summed) = (history.tier(from: shown.lowerBound), history.tier(from: chosen.lowerBound))
    window = [plotted.aligned(shown).lowerBound, plotted.aligned(shown).upperBound]
    period = [summed.aligned(chosen).lowerBound, summed.aligned(chosen).upperBound]
    (step, ranksPeriod) = (plotted.step, recorder.recordsStatements)
    points = plotted.frames(in: shown).map { frame in
      let loads = node.map { name in frame.nodes[name].map { ["node": $0] } ?? [:] } ?? frame.roles
      var figures = loads.mapValues(\.figures)
      // The metrics count a long statement's time at its end; the ranking has it where it was spent.
      // Only the metrics include planning.
      if let compute = loads["compute"] {
        let measured = compute.figures.busy + frame.statements.movedMilliseconds / 1000 / compute.seconds
        figures["compute"]?.busy = max(measured, frame.statements.milliseconds / 1000 / compute.seconds)
      }
      return Point(
        time: frame.start, record: frame.record, loads: figures,
        missing: Array(frame.missing.filter { $0 == node ?? $0 }.sorted().prefix(20)), marks: frame.marks.map(\.text))
    }
    let total = summed.total(in: chosen)
    nodes = total.missing.union(total.nodes.keys).sorted().map {
      Node(name: $0, load: total.nodes[$0]?.figures, hasGaps: total.missing.contains($0))
    }
    (marks, markCount) = (Array(total.marks.sorted { $0.time > $1.time }.prefix(15)), total.markCount)
    guard request.role == .admin else { return }
    var totals = total.statements
    if !ranksPeriod {
      let answers = await watch.channels(for: request).ask(
        ComputeLoops(image).all, OperationMethods.activity, .with { $0.ranksTotals = true })
      totals = StatementTotals(answers.flatMap(\.answer.rankings))
    }
    statementMilliseconds = totals.milliseconds
    statements = totals.ranked.prefix(15).map {
      Statement(
        query: $0.query, user: $0.user, database: $0.database, plan: $0.plan, calls: $0.calls, failures: $0.failures,
        rows: $0.rows, requests: $0.shardRequests, milliseconds: $0.milliseconds)
    }
  }

  /// The window ends now, unless the chosen period would then lie before it. Without a choice, the period is the window.
  @LoopActor
  private static func ranges(_ request: ConsoleRequest, recorded: Range<Int64>?) throws -> (
    window: Range<Int64>, period: Range<Int64>
  ) {
    let now = recorded?.upperBound ?? Loop.wallClockMicroseconds() / 1000
    let minutes: UInt16 = try request.number("minutes") ?? 30
    let span = max(120_000, min(Int64(minutes) * 60_000, LoadHistory.spanMilliseconds, Int64(recorded?.count ?? 0)))
    let latest = (now - span)..<now
    guard let from: Int64 = try request.number("from") else { return (latest, latest) }
    let to: Int64 = try request.required("to")
    guard from < to, to < now + LoadHistory.spanMilliseconds else {
      throw ConsoleRefusal(400, "A period must end after its start, and not in the future.")
    }
    let end = from >= latest.lowerBound ? now : min(now, (from + to + span) / 2)
    return ((end - span)..<end, from..<to)
  }
}
