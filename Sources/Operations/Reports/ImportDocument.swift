import Coordination
import Metadata

/// An import as JSON, in tables and in the console.
package struct ImportDocument: Encodable {
  package var name: String
  package var source: String
  package var database: String
  var state: String
  var isPaused: Bool
  var hasEnded: Bool
  var keepsSource: Bool
  var problem: String
  var percent: Int
  var bytes: UInt64
  var rows: UInt64
  var bytesPerSecond: UInt64
  var secondsLeft: UInt64?
  var lagMilliseconds: UInt64
  var stopMilliseconds: UInt64
  /// Of the last cutover.
  var proof: String?
  /// The progress in words.
  var summary: String

  enum CodingKeys: String, CodingKey {
    case name, source, database, state, problem, percent, bytes, rows, proof, summary
    case isPaused = "is_paused"
    case hasEnded = "has_ended"
    case keepsSource = "keeps_source"
    case bytesPerSecond = "bytes_per_second"
    case secondsLeft = "seconds_left"
    case lagMilliseconds = "lag_milliseconds"
    case stopMilliseconds = "stop_milliseconds"
  }

  package init(_ state: Import) {
    let progress = state.progress
    (name, source, database, keepsSource) = (
      state.plan.name, state.plan.source, state.plan.database, state.plan.keepsSource
    )
    (self.state, isPaused, hasEnded, problem) = (
      state.phase.rawValue, state.isPaused, state.phase.hasEnded, state.problem
    )
    (percent, bytes, rows, bytesPerSecond) = (state.percent, progress.bytes, progress.rows, progress.bytesPerSecond)
    (secondsLeft, lagMilliseconds, stopMilliseconds) = (
      state.secondsLeft, progress.lagMilliseconds, progress.stopMilliseconds
    )
    proof = state.proof?.text
    summary =
      switch state.phase {
      case _ where !state.tablesToResync.isEmpty: "copying \(state.tablesToResync.joined(separator: ", ")) again"
      case _ where progress.tablesToCompare > 0:
        "\(progress.comparedRows) rows compared, tables left: \(progress.tablesToCompare)"
      case .copying:
        "\(state.percent) %, \(progress.rows) rows, \(ByteText.size(progress.bytesPerSecond))/s"
          + (state.secondsLeft.map { ", about \($0) s left" } ?? "")
      case .catchingUp, .ready, .cut: "\(progress.lagMilliseconds) ms behind"
      case .completed, .reversed: "writes stood for \(progress.stopMilliseconds) ms"
      case .planned, .comparing, .cutting, .reversing, .aborted: ""
      }
  }

  package var line: String {
    [state + (isPaused ? " (paused)" : ""), summary, problem].filter { !$0.isEmpty }.joined(separator: ": ")
  }
}
