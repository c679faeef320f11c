import EventLoop
import Execution
import MySQLParser
import PreparedStatements
import RowStreams
import SQLPlanner
import SQLTree
import SQLTypes
import SessionCore
import SessionModel
import Settings
import ShardClient
import StorageModel
import StorageWire

/// EXPLAIN.
@LoopActor
struct ExplainCommand {
  let session: ComputeSession

  /// Returns the plan as text, one row per line. ANALYZE also runs the statement and reports rows and time.
  func run(
    _ inner: Statement, _ options: [DefinitionOption], _ command: PreparedCommand, _ parameters: [StoredValue],
    _ scope: StatementScope, endsTransaction: Bool
  ) async throws(SQLError) -> StatementResult {
    var (isAnalyze, isVerbose, hasSummary) = (false, false, Bool?.none)
    var (format, findings) = (Explanation.Format.text, Explanation.Findings())
    findings.showsCosts = true
    for option in options {
      switch option.name {
      case "analyze": isAnalyze = try flag(option)
      case "format": format = try self.format(option, text: command.text)
      case "verbose": isVerbose = try flag(option)
      case "costs": findings.showsCosts = try flag(option)
      case "timing": findings.showsTimes = try flag(option)
      case "summary": hasSummary = try flag(option)
      case "settings", "buffers", "wal", MySQLParser.tabularOption: break
      default:
        throw SQLError(
          .syntaxError, "unrecognized EXPLAIN option \"\(option.name)\"",
          position: command.text.characterPosition(of: option.location))
      }
    }
    let start = Loop.now
    session.transactions.beginImplicitly()
    session.transaction?.machine.beginStatement(isLast: endsTransaction)
    guard let (explained, values) = try await explained(inner, command, parameters), let tree = explained.tree else {
      return .rows(explanation([format.utilityStatement], format, scope))
    }
    if let option = options.first, option.name == MySQLParser.tabularOption {
      return try await session.transactions.withReplanning(scope) { () throws(AttemptFailure) in
        let (analyzed, parameters) = try await plan(explained, tree, values)
        return .rows(try await table(of: tree, analyzed, parameters, variant: option.value.text, scope))
      }
    }
    var summary: [(name: String, value: String)] = []
    var paths: [(fragment: Fragment, lines: [TabletSteps.Line])] = []
    let (analyzed, parameters) = try await session.transactions.withReplanning(scope) { () throws(AttemptFailure) in
      let (analyzed, parameters) = try await plan(explained, tree, values)
      summary = [(name: "Planning Time", value: Self.milliseconds(Int(Loop.now - start) / 1000))]
      let expressions = (analyzed.parts.map(\.statement) + [analyzed]).flatMap(\.plan.sessionExpressions)
      findings.sessionValues = await session.expressions.sessionValues(of: expressions, parameters)
      if case .query(let plan) = analyzed.plan {
        paths = try await accessPaths(plan.knowing(findings.sessionValues), parameters, scope)
      }
      return (analyzed, parameters)
    }
    for (fragment, lines) in paths {
      let tablets = fragment.tablets.map { ($0.tabletID, $0.tableID) }
      findings.steps[fragment.sql] = TabletSteps(lines, tablets: tablets, session.image)
    }
    var costs: [(name: String, value: String)] = []
    if isAnalyze {
      let earlierRequests = scope.cancellation.requestCount
      let work = try await measure(scope, into: &findings) { () throws(SQLError) in
        guard case .createTableAs = inner else {
          let outcome = try await session.runner.run(explained, values, scope, .init(isLast: endsTransaction))
          return (outcome.rows, outcome.affected)
        }
        let definition = PreparedCommand(text: command.text, tree: inner)
        let tag = try await session.host.definitions.run(inner, definition, scope, in: session)
        return (nil, tag.split(separator: " ").last.flatMap { Int($0) } ?? 0)
      }
      costs = [("Shard Requests", "\(scope.cancellation.requestCount - earlierRequests)")]
      if case .twoPhases(let shards)? = session.transaction?.machine.commit() {
        costs.append(("Shards in Two-Phase Commit", "\(shards.count)"))
      }
      summary.append(("Execution Time", Self.milliseconds(work.lastMicroseconds)))
    }
    if !(hasSummary ?? isAnalyze) { (summary, costs) = ([], []) }
    let explanation = Explanation(analyzed, parameters: parameters, findings)
    guard format == .text else {
      let rows = findings.work.map { [(name: "Actual Rows", value: "\($0.rows)")] } ?? []
      return .rows(self.explanation([explanation.text(format, rows + costs + summary)], format, scope))
    }
    var lines = explanation.lines + (isVerbose ? paths.flatMap(\.lines).map { "Tablet: " + $0.text } : [])
    if let work = findings.work, !summary.isEmpty {
      lines += (scope.cancellation.shardWork ?? [:]).sorted { $0.key < $1.key }.map {
        "Shard \($0): requests=\($1.requests) rows=\($1.rows) time=\(Self.milliseconds(Int($1.nanoseconds / 1000))) ms"
      }
      lines += costs.map { "\($0.name): \($0.value)" } + ["Rows: \(work.rows)"]
    }
    return .rows(self.explanation(lines + summary.map { "\($0.name): \($0.value) ms" }, .text, scope))
  }

  /// Plans for the routes that are known now.
  private func plan(_ command: PreparedCommand, _ tree: Statement, _ values: [StoredValue])
    async throws(AttemptFailure) -> (AnalyzedStatement, [StoredValue])
  {
    try await failingAsync { () throws(SQLError) in
      let (analyzed, parameters) = try await session.plans.current(command, tree, values)
      try session.catalog.checkAccess(analyzed.dependencies)
      session.lockCommands.hold(analyzed.dependencies)
      return (analyzed, parameters)
    }
  }

  /// The query or write that the statement runs, with its parameters; nil if it has no plan.
  private func explained(_ inner: Statement, _ command: PreparedCommand, _ parameters: [StoredValue])
    async throws(SQLError) -> (PreparedCommand, [StoredValue])?
  {
    switch inner {
    case .select, .insert, .update, .delete, .merge:
      return (
        try await session.plans.inner(inner, text: command.text, declaredTypes: command.declaredTypes), parameters
      )
    case .execute(let name, let arguments):
      let values = try await session.preparedStatements.values(of: arguments, for: name, text: command.text)
      return (try session.plans.command(named: name), values)
    case .cursor(.declare(let declaration)): return try await explained(.select(declaration.query), command, parameters)
    case .createTableAs(let statement):
      switch statement.source {
      case .query(let query): return try await explained(.select(query), command, parameters)
      case .execute(let name, let arguments):
        return try await explained(.execute(name: name, parameters: arguments), command, [])
      }
    default: return nil
    }
  }

  private static func milliseconds(_ microseconds: Int) -> String {
    "\(microseconds / 1000).\(String(microseconds % 1000 + 1000).dropFirst())"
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

  /// - Parameter run: returns the statement's rows, if it has any, and how many it has changed.
  private func measure(
    _ scope: StatementScope, into findings: inout Explanation.Findings,
    _ run: () async throws(SQLError) -> ((any BatchSource)?, Int)
  )
    async throws(SQLError) -> Explanation.Work
  {
    let start = Loop.now
    scope.cancellation.shardWork = [:]
    let collector = NotedWork()
    let outerWatch = exchange(&session.state.scanWatch, with: .measured(collector))
    defer { session.state.scanWatch = outerWatch }
    var work = Explanation.Work()
    let elapsed = { Int(Loop.now - start) / 1000 }
    let (source, affected) = try await run()
    defer { source?.close() }
    while let batch = try await source?.next() {
      try scope.check()
      if work.rows == 0 { work.firstMicroseconds = elapsed() }
      work.rows += batch.rowCount
    }
    if source == nil { work.rows = affected }
    (work.loops, work.lastMicroseconds) = (1, elapsed())
    if work.firstMicroseconds == 0 { work.firstMicroseconds = work.lastMicroseconds }
    (findings.work, findings.fragmentWork) = (work, scope.fragmentWork)
    findings.abandonedLookups = scope.abandonedLookups
    findings.shardRuns = collector.take().compactMap { runs($0, scope) }
    return work
  }

  private func explanation(
    _ lines: [String], _ format: Explanation.Format, _ scope: StatementScope
  ) -> any RowSource {
    session.runner.rows(
      [ResultColumn.queryPlan(isJSON: format == .json)],
      StaticSource(RowBatch(columnCount: 1, rows: lines.map { [.text($0)] })), scope
    ) { _ in .command("EXPLAIN") }
  }
}
