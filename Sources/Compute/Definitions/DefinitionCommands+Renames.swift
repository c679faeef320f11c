import EventLoop
import Execution
import Metadata
import SQLPlan
import SQLTypes

/// Views and stored expressions follow the relations and functions that get another name or schema.
extension DefinitionCommands {
  /// Records a command together with the new texts.
  func append(renaming command: Command) async throws(SQLError) {
    func planner(after commands: [Command]) throws(SQLError) -> Planner {
      session.state.alterationPlanner(try session.image.foreseeing(commands, by: session.user))
    }
    let rename = Rename(before: session.state.alterationPlanner(session.image), after: try planner(after: [command]))
    try rename.checkRules()
    var commands = try rename.views() + rename.expressions()
    let conditions = AttachedConditions(before: rename.before, after: rename.after)
    let attachments = conditions.attachments(using: rename.changes)
    for old in attachments {
      let new = conditions.rewritten(old)
      if new.conditions != old.conditions { commands.append(.attachment(.set(new))) }
    }
    // The rename comes last, because the log then rewrites the constants and casts in the new texts.
    commands.append(command)
    if !attachments.isEmpty {
      let result = AttachedConditions(before: rename.before, after: try planner(after: commands))
      for old in attachments where !result.keepsMeaning(old, as: result.current(old) ?? old) {
        throw result.refusal(old)
      }
    }
    try await session.append(commands)
  }
}

private struct Rename {
  let before: Planner
  let after: Planner

  /// Whether a relation or a function gets another name. The log itself follows the new name of a function's schema.
  func changes(_ id: ObjectID) -> Bool {
    if let function = before.image.functions[id] { return function.key != after.image.functions[id]?.key }
    guard let old = before.image.relation(id), let new = after.image.relation(id) else { return false }
    return old.name != new.name || before.image.schemas[old.schemaID]?.name != after.image.schemas[new.schemaID]?.name
  }

  func checkRules() throws(SQLError) {
    for rule in before.image.allAttachments where rule.rule != nil && rule.dependencies.contains(where: changes) {
      throw SQLError(
        .dependentObjectsStillExist, "cannot rename a relation or function that rule \(rule.name) names",
        hint: "Drop the rule, and create it again afterwards.")
    }
  }

  func views() throws(SQLError) -> [Command] {
    var commands: [Command] = []
    for view in before.image.viewsOfBothKinds where view.dependencies.contains(where: changes) {
      let query = try after.query(of: view, writtenFor: before.image, columns: [:])
      if query != view.query { commands.append(view.replacement(query)) }
    }
    return commands
  }

  /// The commands for the tables and domains that call a renamed function.
  func expressions() throws(SQLError) -> [Command] {
    let functions = before.image.functions.keys.filter(changes)
    guard !functions.isEmpty else { return [] }
    var (commands, domains) = ([Command](), [ObjectID: TypeDefinition]())
    for user in before.expressions(using: functions) {
      guard let references = user.references(before) else { continue }
      var new = user
      new.text = references.text(in: after, rows: [user.table.name], qualifiesColumns: false)
      // Under its new name, the function may compete with overloads.
      guard before.image.featureLevel >= FeatureLevel.replacedExpressions, user.attachment == nil,
        new.references(after)?.objects == references.objects
      else { throw user.refusal(ofType: false) }
      guard let old = before.image.types[user.table.id] else {
        commands.append(.alterTable(user.table.id, [.replaceExpression(user.text, with: new.text)]))
        continue
      }
      domains[old.id, default: old].replaceExpression(user.text, with: new.text)
      domains[old.id]?.version = old.version &+ 1
    }
    return commands + domains.values.sorted { $0.id < $1.id }.map { .type(.replace($0)) }
  }
}

extension TypeDefinition {
  fileprivate mutating func replaceExpression(_ old: String, with new: String) {
    guard case .domain(var domain) = kind else { return }
    if domain.defaultExpression == old { domain.defaultExpression = new }
    for place in domain.constraints.indices where domain.constraints[place].expression == old {
      domain.constraints[place].expression = new
    }
    kind = .domain(domain)
  }
}
