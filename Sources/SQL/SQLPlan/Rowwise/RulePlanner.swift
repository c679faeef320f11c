import Metadata
import SQLTree
import SQLTypes

/// Builds a `RulePlan`.
struct RulePlanner {
  private let rows: RowwisePlanner
  private let rules: [Attachment]
  private var analyzer: Analyzer { rows.analyzer }
  private var table: TableDefinition { rows.table }

  /// nil if the event has no rules. A child table follows those of the table that the statement names.
  init?(_ rows: RowwisePlanner, _ event: Trigger.Kind) {
    let id = rows.isHeir ? rows.target.named.id : rows.table.id
    let all = rows.analyzer.planner.image.attachments[id] ?? []
    self.rows = rows
    rules = all.filter { $0.rule.map { $0.kind.contains(event) && $0.firing != "D" } == true }.sorted {
      $0.name < $1.name
    }
    if rules.isEmpty { return nil }
  }

  func plan(_ source: InsertPlan.Source, of inserter: InsertPlanner) throws(SQLError) -> RulePlan {
    var volatile: [Int] = []
    switch source {
    case _ where analyzer.mysql != nil: break
    case .values(let values): volatile = inserter.columnsOutsideOfList.filter { values[0][$0].isVolatile }
    case .query(_, let slots), .rows(let slots):
      for case (let column, .value(let value)) in slots.enumerated() where value.isVolatile { volatile.append(column) }
    }
    var plan = try plan(volatileColumns: Set(volatile)) { _, _ in .inserted }
    plan.keepsRows = analyzer.mysql != nil
    return plan
  }

  /// For an UPDATE or DELETE.
  ///
  /// - Parameters:
  ///   - others: its FROM or USING.
  ///   - search: plans its search for an action.
  func plan(
    _ action: RowwisePlanner.Action, from others: [FromNode], where condition: TypedExpression?,
    search: (RowwisePlanner.Action) throws(SQLError) -> RowwisePlan.Search
  ) throws(SQLError) -> RulePlan {
    // A command gets all its rows at once.
    let wasStepwise = exchange(&analyzer.isStepwise, with: false)
    defer { analyzer.isStepwise = wasStepwise }
    let tests = rows.target.conditions.map(\.test) + [condition ?? .constant(.boolean(true), .bool)]
    let readsTable =
      analyzer.mysql != nil || !analyzer.rangeTable.columns(in: tests, of: [rows.target.relation]).isEmpty
    let volatile = Set(action.values.filter(\.value.isVolatile).keys)
    var plan = try plan(volatileColumns: volatile) { (read, namesRow) throws(SQLError) in
      guard readsTable || namesRow else {
        let one = TypedExpression.constant(.integer(1), .int4)
        var query = Query(Select(targets: [one], from: others, condition: analyzer.typing.conjunction(tests)))
        query.commonTables = rows.commonTables
        return .withoutTable(
          try QueryPlanner(rangeTable: analyzer.rangeTable, planner: analyzer.planner, query: query).plan())
      }
      var own = action
      for column in volatile.subtracting(read) { own.values[column] = rows.row[column] }
      return .found(try search(own))
    }
    // The statement does not search a view that has rules.
    plan.repeatsSearch =
      plan.commands.count > (rows.target.isView ? 1 : 0)
      && !rules.contains { attachment in
        attachment.rule.map { analyzer.planner.image.isFormerRule(attachment.id, $0) } == true
      }
    return plan
  }

  private func plan(
    volatileColumns: Set<Int>, source: (_ read: Set<Int>, _ namesRow: Bool) throws(SQLError) -> RulePlan.Rows
  ) throws(SQLError) -> RulePlan {
    var plan = RulePlan(volatileColumns: volatileColumns)
    let all = RowMentions(rules.compactMap(\.rule).flatMap { [$0.condition] + $0.arguments }.joined(separator: "\n;"))
    if table.columns.contains(where: { $0.isGenerated && all.count(ofNew: $0.name) > 0 }) {
      plan.generated = try ComputedValues.generated(from: Array(table.columns.indices), of: table, analyzer).filter {
        all.count(ofNew: table.columns[$0.column].name) > 0
      }
    }
    func reads(_ mentions: RowMentions) -> [Int: Int] {
      var counts: [Int: Int] = [:]
      for column in volatileColumns {
        let readers = [column] + plan.generated.filter { $0.sources.contains(column) }.map(\.column)
        counts[column] = readers.reduce(0) { $0 + mentions.count(ofNew: table.columns[$1].name) }
      }
      return counts.filter { $0.value > 0 }
    }
    for attachment in rules {
      guard let rule = attachment.rule else { continue }
      plan.conditionReads[attachment.id] = reads(RowMentions(rule.condition))
      for text in rule.arguments {
        let both = RowMentions(rule.condition + "\n;" + text)
        let rows = try source(Set(reads(both).keys), both.namesRow)
        plan.commands.append(.init(ruleID: attachment.id, text: text, reads: reads(RowMentions(text)), rows: rows))
      }
    }
    return plan
  }
}

/// Where the text of a rule names NEW and OLD. An analysis cannot tell, because it would plan the rules of further tables without end.
private struct RowMentions {
  private(set) var namesRow = false
  /// The words after `new.`, with `*`.
  private var fields: [String] = []
  /// NEW alone may also be the name of a column, so it never counts as a further read.
  private var namesWholeRow = false

  init(_ text: String) {
    let words: [String] = Array(text.utf8).withUnsafeBufferPointer { bytes in
      sequence(state: SQLScanner(bytes)) { $0.next() }.map { token in
        let word = String(decoding: bytes[token.start..<token.end], as: UTF8.self).lowercased()
        return token.kind == .quotedName ? String(word.dropFirst().dropLast()).replacing("\"\"", with: "\"") : word
      }
    }
    for (place, word) in words.enumerated()
    where (word == "new" || word == "old") && (place == 0 || words[place - 1] != ".") {
      namesRow = true
      guard word == "new" else { continue }
      if place + 2 < words.count, words[place + 1] == "." {
        fields.append(words[place + 2])
      } else {
        namesWholeRow = true
      }
    }
  }

  func count(ofNew column: String) -> Int {
    max(fields.count { $0 == "*" || $0 == column.lowercased() }, namesWholeRow ? 1 : 0)
  }
}

extension PlanParameter {
  fileprivate var isVolatile: Bool {
    switch self {
    case .nextValue: true
    case .expression(let expression): !expression.isStable
    default: false
    }
  }
}
