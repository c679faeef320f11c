import Metadata
import SQLParser
import SQLPlanner
import SQLTree
import SQLTypes

// A row of a rule has the columns of `RuleRows`.
extension Interpreter {
  /// Whether the rule's condition holds for the row.
  package func applies(rule: ArmedTrigger, to row: [StoredValue]) throws(SQLError) -> Bool {
    try applies(rule, values(of: row, rule))
  }

  /// One of the rule's commands, with NEW and OLD as variables.
  package func command(_ text: String, of rule: ArmedTrigger) throws(SQLError) -> NestedStatement? {
    guard let tree = try SQLParser.parse(text).first?.statement else { return nil }
    if case .notify = tree { return NestedStatement(text: text, tree: tree) }
    var variables = RoutineVariables([.init("new", slot: 0), .init("old", slot: 1)], [rule.rowType, rule.rowType])
    variables.ruleOwner = planner.image.asTable(rule.relation)?.ownerID
    return NestedStatement(text: text, tree: tree, variables: variables, keptRows: 0)
  }

  /// Runs a command for one row. Returns the number of rows that it has changed.
  package func run(_ command: NestedStatement, of rule: ArmedTrigger, for row: [StoredValue]) throws(SQLError) -> Int {
    var statement = command
    let values = values(of: row, rule)
    statement.values = command.variables?.places.map { values[$0.slot][$0.field] } ?? []
    return try host.ask(.run(statement)).count
  }

  /// Runs a command once for the session's `RuleRows`. nil if it cannot join them, for example because its WITH reads NEW.
  package func runJoined(_ command: NestedStatement) throws(SQLError) -> Int? {
    guard var variables = command.variables else { return try host.ask(.run(command)).count }
    guard let tree = RuleRows.joined(with: command.tree, planner(variables)) else { return nil }
    variables.names = []
    // Plans are cached by their text, and no client's text has a zero byte.
    let joined = NestedStatement(
      text: command.text + "\n-- all rows\0", tree: tree, variables: variables,
      values: variables.places.map { _ in .null }, keptRows: 0, purpose: .joinedCommand)
    let answer = try host.ask(.run(joined))
    return answer.cannotJoin ? nil : answer.count
  }

  private func values(of row: [StoredValue], _ rule: ArmedTrigger) -> [Value] {
    [row.prefix(row.count / 2), row.suffix(row.count / 2)].map { Value(row: Array($0), rule.rowType) }
  }
}

extension ArmedTrigger {
  /// Whether the rule's command replaces a statement of the same kind, which reports the row count of the last such command.
  package func takesRowCount(from command: NestedStatement) -> Bool {
    switch command.tree {
    case .insert: trigger.kind.contains([.instead, .insert])
    case .update: trigger.kind.contains([.instead, .update])
    case .delete: trigger.kind.contains([.instead, .delete])
    default: false
    }
  }
}
