import EventLoop
import SQLPlan
import SQLTree
import SQLTypes
import SessionModel

/// EXPLAIN.
@LoopActor
struct ExplainCommand {
  let session: ComputeSession

  /// The types of the explained statement's parameters.
  func parameterTypes(
    _ inner: Statement, text: String, declaredTypes: [UInt32]
  ) async throws(SQLError) -> [SQLType] {
    switch inner {
    case .select, .insert, .update, .delete, .merge:
      return try await session.plans.plan(inner, text: text, declaredTypes: declaredTypes).parameterTypes
    default: return []
    }
  }

  /// The only column of EXPLAIN.
  static func column(isJSON: Bool) -> ResultColumn {
    ResultColumn(name: "QUERY PLAN", type: isJSON ? .json : .text)
  }

  /// Returns the plan as text, one row per line. ANALYZE also runs the statement and reports rows and time.
  func run(
    _ inner: Statement, _ options: [DefinitionOption], _ command: PreparedCommand, _ parameters: [StoredValue],
    _ scope: StatementScope
  ) async throws(SQLError) -> StatementResult {
    var isAnalyze = false
    var isVerbose = false
    var format = Explanation.Format.text
    for option in options {
      switch option.name {
      case "analyze": isAnalyze = try flag(option)
      case "format": format = try self.format(option, text: command.text)
      case "verbose": isVerbose = try flag(option)
      case "costs", "settings", "buffers", "wal", "timing", "summary": break
      default:
        throw SQLError(
          .syntaxError, "unrecognized EXPLAIN option \"\(option.name)\"",
          position: command.text.characterPosition(of: option.location))
      }
    }
    let analyzed: AnalyzedStatement
    switch inner {
    case .select, .insert, .update, .delete, .merge:
      analyzed = try await session.plans.plan(inner, text: command.text, declaredTypes: command.declaredTypes)
    case .execute(let name, _):
      guard let tree = try session.preparedStatements.command(name).tree else { return .empty }
      analyzed = try await session.plans.current(session.preparedStatements.command(name), tree)
    default:
      return .rows(explanation([format.utilityStatement], format, scope))
    }
    try session.admit(analyzed.dependencies)
    var explanation = session.planner().explain(analyzed, parameters: parameters)
    let run = isAnalyze ? try await analyzeRun(analyzed, parameters, scope) : nil
    guard format != .text else {
      var lines = explanation.lines
      if isVerbose, case .query(let plan) = analyzed.plan { lines += try await accessPaths(plan, parameters, scope) }
      lines += (scope.shardWork ?? [:]).sorted { $0.key < $1.key }.map {
        "Shard \($0): requests=\($1.requests) rows=\($1.rows) time=\(Double($1.nanoseconds / 1000) / 1000) ms"
      }
      if let run { lines += ["Rows: \(run.rowCount)", "Execution Time: \(run.milliseconds) ms"] }
      return .rows(self.explanation(lines, .text, scope))
    }
    if let run { explanation.measured(rows: run.rowCount, milliseconds: run.milliseconds) }
    let measured = run.map { [("Actual Rows", "\($0.rowCount)"), ("Execution Time", $0.milliseconds)] } ?? []
    return .rows(self.explanation([explanation.text(format, measured)], format, scope))
  }

  private func format(_ option: DefinitionOption, text: String) throws(SQLError) -> Explanation.Format {
    if case .string(let name) = option.value, let format = Explanation.Format(rawValue: name) { return format }
    throw SQLError(
      .invalidParameterValue, "unrecognized value for EXPLAIN option \"format\": \"\(option.value.text)\"",
      position: text.characterPosition(of: option.location))
  }

  private func flag(_ option: DefinitionOption) throws(SQLError) -> Bool {
    switch option.value {
    case .none: return true
    case .boolean(let flag): return flag
    case .integer(let number): return number != 0
    case .string(let text):
      if let flag = SettingDefinition.boolean(text) { return flag }
      fallthrough
    default: throw SQLError(.syntaxError, "\(option.name) requires a Boolean value")
    }
  }

  private func analyzeRun(
    _ analyzed: AnalyzedStatement, _ parameters: [StoredValue], _ scope: StatementScope
  ) async throws(SQLError) -> (rowCount: Int, milliseconds: String) {
    session.transactions.beginImplicitly()
    let start = Loop.now
    scope.shardWork = [:]
    var rowCount = 0
    switch analyzed.plan {
    case .query(let plan):
      let source = try await session.withReplanning(scope) { () throws(AttemptFailure) in
        try await session.queries.open(plan, of: analyzed, parameters, scope)
      }
      while let batch = try await source.next() {
        try scope.check()
        rowCount += batch.rowCount
      }
    case .write(let plan):
      rowCount = try await session.withReplanning(scope) { () throws(AttemptFailure) in
        try await session.writes.write(analyzed, plan, parameters, scope, mayCommit: false).affected
      }
    }
    let microseconds = (Loop.now - start) / 1000
    let fraction = String(microseconds % 1000 + 1000).dropFirst()
    return (rowCount, "\(microseconds / 1000).\(fraction)")
  }

  private func explanation(
    _ lines: [String], _ format: Explanation.Format, _ scope: StatementScope
  ) -> any RowSource {
    session.rows(
      [Self.column(isJSON: format == .json)],
      StaticSource(RowBatch(columnCount: 1, rows: lines.map { [.text($0)] })), scope
    ) { _ in .command("EXPLAIN") }
  }
}
