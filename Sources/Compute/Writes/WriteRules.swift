import EventLoop
import Metadata
import Queries
import RowStreams
import SQLAnalysis
import SQLRoutines
import SQLTypes
import SessionCore
import SessionModel

/// The rules that a write fires, also for the rows of its child tables. As in PostgreSQL, each command runs once for all rows:
/// before an UPDATE or DELETE, and after an INSERT.
@LoopActor
final class WriteRules {
  typealias Change = RowwiseWrite.Change

  /// By name.
  let armed: [ArmedTrigger]
  let session: SessionState
  let plan: RowwisePlan
  private let isKeyAction: Bool
  /// See `runForEachRow`.
  private let areFormer: Bool
  /// See `RulePlan.keepsRows`.
  private(set) var keptRows: RowStore?
  /// Set if the write is itself the command of a rule.
  let outer: NestedRuleSource?
  /// The tablet and key of the last row that no rule has replaced.
  private var lastUnreplaced: [StoredValue] = []

  private init?(_ write: RowwiseWrite) {
    guard write.hasTriggers, let event = write.plan.events.first else { return nil }
    let (image, isKeyAction) = (write.session.image, write.session.routines.isKeyAction)
    (session, plan, self.isKeyAction) = (write.session, write.plan, isKeyAction)
    armed = [[.row, .rule], [.row, .rule, .instead]].flatMap { write.triggers($0, event, on: nil) }
      .filter { !isKeyAction || !image.isFormerRule($0.id, $0.trigger) }.sorted { $0.name < $1.name }
    if armed.isEmpty { return nil }
    outer =
      isKeyAction
      ? nil
      : write.session.routines.ruleSource.flatMap { $0 as? NestedRuleSource }.flatMap {
        $0.isOfRunningStatement ? $0 : nil
      }
    areFormer = armed.contains { image.isFormerRule($0.id, $0.trigger) }
    if plan.rules.keepsRows { keptRows = emptyRows() }
  }

  private var replacing: [ArmedTrigger] { armed.filter { $0.trigger.kind.contains(.instead) } }
  private var isInsert: Bool { plan.search == nil }
  /// Whether the rules take the place of the whole statement.
  var replacesAll: Bool { !isKeyAction && replacing.contains { $0.trigger.condition.isEmpty } }
  /// Whether the commands compute their own rows. If not, they get those of the write.
  private var repeatsSource: Bool { !areFormer && keptRows == nil }

  /// A join may find a row several times, of which the first that no rule replaces counts.
  var choosesAmongMatches: Bool { plan.events == [.update] && !areFormer && !plan.isView && !replacing.isEmpty }

  /// How often the write itself reads each column of NEW.
  private var ownReads: [Int: Int] {
    replacing.reduce(Dictionary(uniqueKeysWithValues: plan.table.columns.indices.map { ($0, 1) })) {
      $0.merging(plan.rules.conditionReads[$1.id] ?? [:], uniquingKeysWith: +)
    }
  }

  /// Runs the rules of a statement's writes, and the body with the writes that they do not replace.
  static func run(around all: [RowwiseWrite], _ body: ([RowwiseWrite]) async throws -> Void) async throws {
    for write in all { write.rules = write.plan.isHeir ? all[0].rules : WriteRules(write) }
    guard let first = all.first(where: { $0.rules?.areFormer == false }) else { return try await body(all) }
    let isInsert = first.plan.search == nil
    // An earlier attempt may have left results.
    if first.session.routines.depth == 0, !first.session.routines.isKeyAction {
      first.session.routines.ruleResults?.removeAll()
    }
    if !isInsert { try await runCommands(of: all) }
    if case .rows(.query, _) = first.plan.source { _ = first.scope.sharedSnapshot(isNeeded: true) }
    let remaining = all.filter { write in write.rules.map { !$0.replacesAll || !$0.repeatsSource } ?? true }
    if !remaining.isEmpty {
      if let rules = first.rules { try await rules.outer?.computeRows(reading: rules.ownReads, of: rules.plan.table) }
      try await first.seeingEarlierSteps { try await body(remaining) }
    }
    guard isInsert else { return }
    if !first.scope.hasParts { try await first.end.run() }
    try await runCommands(of: all)
  }

  private static func runCommands(of all: [RowwiseWrite]) async throws {
    for write in all where !write.plan.isHeir {
      guard let rules = write.rules, !rules.areFormer else { continue }
      for (place, command) in write.plan.rules.commands.enumerated() {
        guard let rule = rules.armed.first(where: { $0.id == command.ruleID }) else { continue }
        try await RuleCommand(rules: rules, rule: rule, place: place, writes: all.filter { $0.rules === rules }).run()
      }
    }
  }

  // MARK: The write's own rows

  /// The rows of an INSERT that no rule takes the place of. The others draw no serial keys.
  func unreplaced(_ proposed: [[PlanParameter]], of write: RowwiseWrite) async throws -> [[PlanParameter]] {
    guard repeatsSource, !replacing.isEmpty else { return proposed }
    var kept: [[PlanParameter]] = []
    for var rows in try await groups(of: fixingValues(of: proposed, write)) {
      for rule in replacing { rows = try await filter(rows, where: rule, applies: false, write) }
      kept += try await write.writes.completed(rows).map { $0.map(PlanParameter.constant) }
    }
    return kept
  }

  /// The changes that no rule takes the place of.
  func unreplaced(_ changes: [Change], of write: RowwiseWrite) async throws -> [Change] {
    if isInsert, replacing.isEmpty || repeatsSource { return changes }
    if areFormer { return try await runForEachRow(changes, of: write) }
    try await keep(changes, of: write)
    // PostgreSQL fails too if a rule replaces the whole action.
    if isKeyAction, !changes.isEmpty, let rule = replacing.first(where: \.trigger.condition.isEmpty) {
      throw SQLError(
        .featureNotSupported, "replacing the action of a foreign key by rule \"\(rule.name)\" is not supported",
        detail: "Rows of \"\(plan.table.name)\" would be left without a parent.")
    }
    var kept: [Change] = []
    for var group in groups(of: changes) {
      for rule in replacing { group = try await filter(group, where: rule, applies: false, write) }
      kept += try await write.computing(write.plan.rules.ownValues, for: group)
    }
    return choosesAmongMatches ? kept.filter { exchange(&lastUnreplaced, with: $0.identity) != $0.identity } : kept
  }

  /// ALSO rules that get the rows of an INSERT see them as they are written.
  func note(written changes: [Change], of write: RowwiseWrite) async throws {
    guard isInsert, replacing.isEmpty else { return }
    if areFormer { _ = try await runForEachRow(changes, of: write) } else { try await keep(changes, of: write) }
  }

  private func keep(_ changes: [Change], of write: RowwiseWrite) async throws {
    guard let keptRows else { return }
    try await keptRows.append(RowBatch(columnCount: keptRows.columnCount, rows: rows(changes, of: write)))
  }

  // MARK: Rows with the columns of `RuleRows`

  func emptyRows() -> RowStore { RowStore(columnCount: 2 * plan.table.columns.count, session) }

  func rows(_ changes: [Change], of write: RowwiseWrite) async throws -> [[StoredValue]] {
    var new = changes.map(\.new)
    for generated in write.plan.rules.generated {
      let values = try await write.writes.expressions.evaluate(new.compactMap { $0.map(generated.value.bound) })
      for (place, value) in values.enumerated() { new[place]?[generated.column] = value }
    }
    let numbers = plan.table.declaredColumns.compactMap { write.plan.table.columnNumber($0.name) }
    return zip(new, changes).map { [$0, $1.old].flatMap { row in numbers.map { row?[$0 - 1] ?? .null } } }
  }

  /// Computes all values of proposed rows except those of `RulePlan.volatileColumns`.
  func fixingValues(of proposed: [[PlanParameter]], _ write: RowwiseWrite) async throws -> [[PlanParameter]] {
    try await zip(proposed, values(of: proposed, reading: [:], write)).map { row, values in
      row.indices.map { plan.rules.volatileColumns.contains($0) ? row[$0] : .constant(values[$0]) }
    }
  }

  func rows(_ proposed: [[PlanParameter]], reading reads: [Int: Int], _ write: RowwiseWrite) async throws
    -> [[StoredValue]]
  {
    try await rows(values(of: proposed, reading: reads, write).map { Change(event: .insert, new: $0) }, of: write)
  }

  private func values(of proposed: [[PlanParameter]], reading reads: [Int: Int], _ write: RowwiseWrite) async throws
    -> [[StoredValue]]
  {
    let unread = plan.rules.volatileColumns.subtracting(reads.keys)
    return try await write.writes.completed(
      proposed.map { row in row.indices.map { unread.contains($0) ? .constant(.null) : row[$0] } })
  }

  // MARK: Conditions

  func applies(_ rule: ArmedTrigger, to rows: [[StoredValue]]) async throws -> [Bool] {
    if rule.trigger.condition.isEmpty { return rows.map { _ in true } }
    return try await session.interpreting { interpreter in try rows.map { try interpreter.applies(rule: rule, to: $0) }
    }
  }

  /// If a condition computes volatile values, each row gets its own values before the next one is tested.
  func groups<Row>(of rows: [Row]) -> [[Row]] {
    plan.rules.conditionReads.values.allSatisfy { varyingColumns($0).isEmpty } ? [rows] : rows.map { [$0] }
  }

  func filter(_ changes: [Change], where rule: ArmedTrigger, applies wanted: Bool, _ write: RowwiseWrite)
    async throws -> [Change]
  {
    let kept = try await filter(changes, where: rule, applies: wanted) { _ in
      try await rows(write.computing(write.plan.rules.conditionValues[rule.id], for: changes), of: write)
    }
    if let effects = plan.rules.earlyEffects, !changes.isEmpty,
      effects == .forEachRow && kept.count < changes.count
        || !varyingColumns(plan.rules.conditionReads[rule.id] ?? [:]).isEmpty
    {
      throw SQLError(
        .featureNotSupported, "a volatile subquery in SET is not supported with the condition of rule \"\(rule.name)\"",
        hint: "Compute its value in a statement of its own.")
    }
    // Another batch may still need the value.
    if plan.rules.earlyEffects == .once, kept.isEmpty, !changes.isEmpty,
      session.routines.warnedObjects.insert(rule.id).inserted
    {
      session.report(
        .warning(
          .warning, "a volatile subquery in SET ran before the condition of rule \"\(rule.name)\"",
          detail: "If no row needs its value, sequences may give other numbers than in PostgreSQL."))
    }
    return kept
  }

  func filter(_ proposed: [[PlanParameter]], where rule: ArmedTrigger, applies wanted: Bool, _ write: RowwiseWrite)
    async throws -> [[PlanParameter]]
  {
    try await filter(proposed, where: rule, applies: wanted) { try await rows(proposed, reading: $0, write) }
  }

  private func filter<Row>(
    _ given: [Row], where rule: ArmedTrigger, applies wanted: Bool,
    compute: (_ reads: [Int: Int]) async throws -> [[StoredValue]]
  ) async throws -> [Row] {
    if rule.trigger.condition.isEmpty { return wanted ? given : [] }
    let reads = plan.rules.conditionReads[rule.id] ?? [:]
    let rows = try await compute(reads)
    if let column = varyingColumns(reads).first(where: { reads[$0] != 1 }), try await rows != compute(reads) {
      throw repeatedValue(of: column, in: rule)
    }
    return try await zip(given, applies(rule, to: rows)).filter { $1 == wanted }.map(\.0)
  }

  /// Leaves out dates and times, because two readings of the clock may well agree.
  func varyingColumns(_ reads: [Int: Int]) -> [Int] {
    reads.keys.filter { plan.rules.volatileColumns.contains($0) && !plan.table.columns[$0].type.isTemporal }.sorted()
  }

  func repeatedValue(of column: Int, in rule: ArmedTrigger) -> SQLError {
    SQLError(
      .featureNotSupported,
      "a volatile value for column \"\(plan.table.columns[column].name)\" is not supported with rule \"\(rule.name)\"",
      detail: "The rule reads the value several times, and PostgreSQL would compute another one each time.",
      hint: "Use a trigger instead of the rule.")
  }
}

extension RowwiseWrite {
  /// See `RulePlan.conditionValues`.
  func computing(_ late: RowwisePlan.LateValues?, for found: [Change]) async throws -> [Change] {
    guard let late, !found.isEmpty else { return found }
    var changes = found
    var (groups, results) = ([found], [[StoredValue]]())
    // Only a plain scan of the given rows is sure to keep their order.
    if plan.rules.hasLateSubquery {
      groups = found.map { [$0] }
      _ = scope.sharedSnapshot(isNeeded: true)
    }
    for group in groups { results += try await rows(late.query, over: given(group, areOld: true)) }
    for (place, values) in results.enumerated() {
      for (column, value) in zip(late.columns, values) { changes[place].new?[column] = value }
    }
    return changes
  }

  /// Runs one step of a statement with rules. Its queries and STABLE functions see what the earlier steps have changed.
  func seeingEarlierSteps(_ body: () async throws -> Void) async throws {
    guard let outer = scope.startSavepoint, !scope.hasParts else { return try await body() }
    let start = writes.transactions.markStart(of: scope)
    defer {
      writes.transactions.forgetStart(start, of: scope)
      scope.startSavepoint = outer
    }
    try await body()
  }
}
