import EventLoop
import Metadata
import Queries
import RowStreams
import SQLAnalysis
import SQLRoutines
import SQLTypes
import SessionCore
import SessionModel

/// Finds the rows of one command of a rule, and runs it.
@LoopActor
struct RuleCommand {
  let rules: WriteRules
  let rule: ArmedTrigger
  /// In `RulePlan.commands`.
  let place: Int
  /// The write of the rule's table, then those of its child tables.
  let writes: [RowwiseWrite]

  private var session: SessionState { rules.session }
  var command: RulePlan.Command { rules.plan.rules.commands[place] }

  func run() async throws {
    let (text, rule) = (command.text, rule)
    guard let statement = try await session.interpreting({ try $0.command(text, of: rule) }) else { return }
    let count = if let nested = try await runThroughRules(statement) { nested } else { try await runAlone(statement) }
    if rules.replacesAll, rule.takesRowCount(from: statement) { writes[0].outcome.affected = count }
  }

  private func runAlone(_ statement: NestedStatement) async throws -> Int {
    let sequences = session.sequences.values
    let rows = try await checkedRows(reading: command.reads)
    let hasDrawn = session.sequences.values != sequences
    guard rows.rowCount > 0 || mayActWithoutRows(statement) else { return 0 }
    let count = try await running(with: rows, from: nil) { try await run(statement, for: rows) }
    if hasDrawn, count < rows.rowCount { warnOfSkippedNumbers() }
    if count > rows.rowCount, drawsValues(reading: command.reads) {
      // A join has read the values of one row several times.
      _ = try await checkedRows(reading: command.reads.mapValues { 2 * $0 })
    }
    return count
  }

  /// Runs a command that fires further rules, each of whose steps computes this command's rows anew; nil for other commands.
  private func runThroughRules(_ statement: NestedStatement) async throws -> Int? {
    let (image, active) = (session.image, session.routines.runningRules + [rule.id])
    guard let name = statement.tree.writtenRelation, let schema = image.schema(named: name.schema ?? "pg_temp"),
      let target = image.relation(named: name.name, in: schema.id)
    else { return nil }
    let event: Trigger.Kind =
      switch statement.tree {
      case .insert: .insert
      case .update: .update
      default: .delete
      }
    let further = [[.row, .rule], [.row, .rule, .instead]].flatMap {
      writes[0].writes.triggers.armed($0, event, on: target.id)
    }
    guard !further.isEmpty,
      !further.contains(where: { active.contains($0.id) || image.isFormerRule($0.id, $0.trigger) })
    else { return nil }
    let source = NestedRuleSource(self, statement)
    let mayLeaveOutRows = event != .insert || further.contains { !$0.trigger.condition.isEmpty }
    let sequences = session.sequences.values
    defer { if mayLeaveOutRows, session.sequences.values != sequences { warnOfSkippedNumbers() } }
    do {
      return try await running(with: rules.emptyRows(), from: source) {
        try await session.interpreting { try $0.runJoined(statement) }
      }
    } catch { throw source.failure ?? error }
  }

  /// A command gets its rows complete. PostgreSQL computes NEW only for those that the command's own conditions leave.
  private func warnOfSkippedNumbers() {
    guard drawsValues(reading: command.reads) else { return }
    session.report(
      .warning(
        .warning, "rule \"\(rule.name)\" may have drawn sequence values for rows that its command leaves out",
        detail: "The sequence can have gaps that it would not have in PostgreSQL.",
        hint: "Use a trigger instead of the rule."))
  }

  private func running<Result>(with rows: RowStore, from source: NestedRuleSource?, _ body: () async throws -> Result)
    async throws -> Result
  {
    let outer = (session.routines.ruleRows, session.routines.ruleSource)
    (session.routines.ruleRows, session.routines.ruleSource) = (rows, source)
    session.routines.runningRules.append(rule.id)
    defer {
      (session.routines.ruleRows, session.routines.ruleSource) = outer
      session.routines.runningRules.removeLast()
    }
    return try await body()
  }

  private func run(_ statement: NestedStatement, for rows: RowStore) async throws -> Int {
    let rule = rule
    if rows.rowCount != 1, let count = try await session.interpreting({ try $0.runJoined(statement) }) { return count }
    var count = 0
    let source = rows.source()
    while let batch = try await source.next()?.rows {
      count += try await session.interpreting { interpreter in
        try batch.reduce(0) { try $0 + interpreter.run(statement, of: rule, for: $1) }
      }
    }
    return count
  }

  /// NOTIFY, aggregates and statement triggers need no row. PostgreSQL refuses recursive rules, and NOTIFY with a condition.
  private func mayActWithoutRows(_ statement: NestedStatement) -> Bool {
    guard !session.routines.runningRules.contains(rule.id) else { return false }
    switch statement.tree {
    case .notify: return rule.trigger.condition.isEmpty
    case .select: return true
    case .insert(let insert): if case .query(let query) = insert.source, case .select = query.body { return true }
    default: break
    }
    let image = session.image
    let named = image.attachment("rule", named: rule.name, of: rule.relation)?.dependencies ?? []
    return named.contains { image.views[$0] != nil || !image.triggers(of: $0).isEmpty }
  }

  // MARK: Rows

  private func withCondition(_ reads: [Int: Int]) -> [Int: Int] {
    reads.merging(rules.plan.rules.conditionReads[rule.id] ?? [:], uniquingKeysWith: +)
  }

  /// Whether one of these columns is volatile, here or in an outer statement.
  func drawsValues(reading reads: [Int: Int]) -> Bool {
    !rules.varyingColumns(reads).isEmpty || rules.outer?.drawsValues(reading: reads, of: rules.plan.table) == true
  }

  /// Throws 0A000 if a value that is read several times varies.
  func checkedRows(reading reads: [Int: Int]) async throws -> RowStore {
    try await rules.outer?.computeRows(reading: withCondition(reads), of: rules.plan.table)
    let rows = try await rows(reading: reads)
    // A search may compute one value for both the condition and the command.
    let counts =
      if case .found = command.rows, rules.plan.rules.conditionValues[rule.id] == nil { withCondition(reads) } else {
        reads
      }
    try await refuseVarying(rules.varyingColumns(counts).filter { counts[$0] != 1 }, in: rows, reading: reads)
    return rows
  }

  /// Those that meet the rule's condition.
  private func rows(reading reads: [Int: Int]) async throws -> RowStore {
    let store = rules.emptyRows()
    try await writes[0].seeingEarlierSteps {
      for write in writes { try await addRows(of: write, reading: reads, to: store) }
    }
    return store
  }

  private func addRows(of write: RowwiseWrite, reading reads: [Int: Int], to store: RowStore) async throws {
    func add(_ rows: [[StoredValue]]) async throws {
      try await store.append(RowBatch(columnCount: store.columnCount, rows: rows))
    }
    func addIfApplying(_ rows: [[StoredValue]]) async throws {
      try await add(zip(rows, rules.applies(rule, to: rows)).filter(\.1).map(\.0))
    }
    switch (write.plan.rules.commands[place].rows, rules.keptRows?.source()) {
    case (_, let kept?): while let rows = try await kept.next()?.rows { try await addIfApplying(rows) }
    case (.inserted, nil):
      try await write.forEachProposal {
        for group in try await rules.groups(of: rules.fixingValues(of: $0, write)) {
          try await add(rules.rows(rules.filter(group, where: rule, applies: true, write), reading: reads, write))
        }
      }
    case (.found(let search), nil):
      try await write.forEachSlice(of: write.lockedRows(search, write.parameters), search, keepsRepeated: true) {
        for group in rules.groups(of: $0) {
          let changes = try await rules.filter(group, where: rule, applies: true, write)
          try await add(rules.rows(write.computing(write.plan.rules.commands[place].values, for: changes), of: write))
        }
      }
    case (.withoutTable(let query), nil):
      guard !write.plan.isHeir else { return }
      let source = try await write.writes.queries.openForInsert(query, write.parameters, write.scope)
      defer { source.close() }
      while let count = try await source.next()?.rowCount {
        try await addIfApplying(Array(repeating: Array(repeating: .null, count: store.columnCount), count: count))
      }
    }
  }

  /// Throws 0A000 if the statement gives these columns other values the next time. A VOLATILE function need not do so.
  private func refuseVarying(_ columns: [Int], in rows: RowStore, reading reads: [Int: Int]) async throws {
    guard !columns.isEmpty, rows.rowCount > 0 else { return }
    let others = try await self.rows(reading: reads)
    for column in columns where try await checksum(of: column, in: rows) != checksum(of: column, in: others) {
      throw rules.repeatedValue(of: column, in: rule)
    }
  }

  /// It does not depend on the order of the rows.
  private func checksum(of column: Int, in rows: RowStore) async throws -> Int {
    let (source, place) = (rows.source(), rules.plan.table.declaredOrder.firstIndex(of: column) ?? column)
    var sum = 0
    while let batch = try await source.next()?.rows { for row in batch { sum &+= row[place].hashValue } }
    return sum
  }
}
