import Metadata
import SQLTree
import SQLTypes

/// The relation with all rows that a rule applies to: the columns of NEW, then those of OLD. A rule's command joins it, so
/// that the command runs once for a statement.
package enum RuleRows {
  package static let name = "rule rows"
  static let relation = RelationName(schema: VirtualRelation.given, name: name)

  /// The command joined with the relation; nil if it has no such form.
  package static func joined(with command: Statement, _ planner: Planner) -> Statement? {
    let item = FromItem.table(relation, alias: nil)
    switch command {
    case .select(var query):
      guard case .select(var core) = query.body else { return nil }
      core.from.insert(item, at: 0)
      query.body = .select(core)
      return .select(query)
    case .insert(let given):
      guard var insert = selectingValues(given, planner), case .query(let source) = insert.source,
        case .select(let query)? = joined(with: .select(source), planner)
      else { return nil }
      insert.source = .query(query)
      return .insert(insert)
    case .update(var update):
      update.from.insert(item, at: 0)
      return .update(update)
    case .delete(var delete):
      delete.using.insert(item, at: 0)
      return .delete(delete)
    default: return nil
    }
  }

  /// Turns one row of VALUES into a SELECT, which leaves out the columns with DEFAULT.
  private static func selectingValues(_ given: InsertStatement, _ planner: Planner) -> InsertStatement? {
    guard case .query(var source) = given.source, case .values(let rows) = source.body else { return given }
    let analyzer = Analyzer(planner: planner, text: nil)
    guard rows.count == 1, let found = try? analyzer.findRelation(given.table),
      let table = planner.image.asTable(ObjectID(rawValue: found.oid))
    else { return nil }
    let columns = given.columns.isEmpty ? table.columns.map { AssignmentTarget(column: $0.name) } : given.columns
    let values = rows[0].flatMap(analyzer.expressions.spread)
    let pairs = zip(columns, values).filter { if case .defaultValue = $1 { false } else { true } }
    guard !pairs.isEmpty, values.count <= columns.count else { return nil }
    source.body = .select(SelectCore(targets: pairs.map { SelectTarget(expression: $1) }))
    var insert = given
    (insert.columns, insert.source) = (pairs.map(\.0), .query(source))
    return insert
  }

  /// Throws 0A000 if PostgreSQL would compute a volatile value of an INSERT, such as a serial key, once more for the rule.
  package static func refuseRepeatedValues(of plan: RowwisePlan, by id: ObjectID, in image: Image) throws(SQLError) {
    guard case .rows(let source, nil) = plan.source,
      let rule = image.attachments[plan.table.id]?.first(where: { $0.id == id })
    else { return }
    let allowedReads = rule.rule?.kind.contains(.instead) == true ? 1 : 0
    // Two readings of the clock may well agree.
    for (place, column) in plan.table.columns.enumerated()
    where rule.columns.count(where: { $0 == column.name }) > allowedReads && !column.type.isTemporal
      && source.isVolatile(at: place)
    {
      throw SQLError(
        .featureNotSupported,
        "a volatile value for column \"\(column.name)\" is not supported with rule \"\(rule.name)\"",
        detail: "PostgreSQL would compute another value wherever the rule reads the column.",
        hint: "Use a trigger instead of the rule.")
    }
  }

  /// See `RowwisePlan.ruleValues`.
  static func generatedValues(of plan: RowwisePlan, _ analyzer: Analyzer) throws(SQLError) -> [ComputedValues.Generated]
  {
    let kind: Trigger.Kind? = plan.events == [.update] ? .update : plan.events == [.insert] ? [.insert, .instead] : nil
    guard let kind, let attachments = analyzer.planner.image.attachments[plan.table.id] else { return [] }
    let (columns, read) = (
      plan.table.columns, attachments.filter { $0.rule?.kind.contains(kind) == true }.flatMap(\.columns)
    )
    guard columns.contains(where: { $0.isGenerated && read.contains($0.name) }) else { return [] }
    return try ComputedValues.generated(from: Array(columns.indices), of: plan.table, analyzer).filter {
      read.contains(columns[$0.column].name)
    }
  }

  /// Adds the relation to the range table. As in PostgreSQL, only qualified names find its columns.
  static func add(to analyzer: Analyzer) -> (FromNode, [Scope.Item]) {
    let fields = analyzer.variables?.types.first?.composite?.attributes ?? []
    let columns = (fields + fields).enumerated().map {
      RangeTable.Column(name: "c\($0 + 1)", type: $1.type.withoutDomain)
    }
    for field in fields { analyzer.typing.use(field.type) }
    let id = analyzer.rangeTable.add(
      RangeTable.Entry(name: name, columns: columns, source: .virtual(VirtualRelation(given: name, columns))))
    let items = [("new", 0), ("old", fields.count)].map { row, first in
      let named = zip(fields, first...).map {
        Scope.Column(name: $0.name, expression: analyzer.writes.column($1, of: id))
      }
      return Scope.Item(name: row, columns: named, visibleColumns: [])
    }
    return (.relation(id), items)
  }
}

extension Image {
  /// Whether the rule is from a version that ran it once for each row.
  package func isFormerRule(_ id: ObjectID) -> Bool { isFormer(id, listedIn: "sql.former_rules") }
}

extension InsertPlan.Source {
  fileprivate func isVolatile(at column: Int) -> Bool {
    let slots: [InsertSlot] =
      switch self {
      case .values(let rows): rows.map { .value($0[column]) }
      case .query(_, let slots), .rows(let slots): [slots[column]]
      }
    return slots.contains {
      switch $0 {
      case .value(.nextValue): true
      case .value(.expression(let expression)): !expression.isStable
      default: false
      }
    }
  }
}
