import CatalogWrites
import EventLoop
import Execution
import Metadata
import SQLPlanner
import SQLTypes

/// Views and stored expressions follow the relations, functions and types that get another name or schema.
extension DefinitionCommands {
  /// Records a command together with the new texts.
  ///
  /// - Parameter name: the former name of a function or a type, after which views may have named columns.
  func append(renaming command: Command, from name: String? = nil) async throws(SQLError) {
    try await session.catalogWriter.append(deriving: { () throws(SQLError) in
      try commands(renaming: [command], from: name)
    })
  }

  fileprivate func commands(renaming renames: [Command], from name: String?) throws(SQLError) -> [Command] {
    func planner(after commands: [Command]) throws(SQLError) -> Planner {
      session.state.alterationPlanner(try session.image.foreseeing(commands, by: session.user))
    }
    let rename = Rename(before: session.state.alterationPlanner(session.image), after: try planner(after: renames))
    try rename.checkRules()
    var commands = try rename.views(keeping: name) + rename.expressions() + rename.wholeRows()
    let conditions = AttachedConditions(before: rename.before, after: rename.after)
    let attachments = conditions.attachments(using: rename.changes)
    for old in attachments {
      let new = conditions.rewritten(old)
      if new.conditions != old.conditions { commands.append(.attachment(.set(new))) }
    }
    let functions = try rename.boundFunctions()
    if !functions.isEmpty {
      let image = commands.isEmpty ? session.image : try planner(after: commands).image
      commands += functions.flatMap { $0.replacement($0.body.text(in: rename.after), in: image) }
    }
    // The rename comes last, because the log then rewrites the constants and casts in the new texts.
    commands += renames
    if !attachments.isEmpty || !functions.isEmpty {
      let result = AttachedConditions(before: rename.before, after: try planner(after: commands))
      for old in attachments where !result.keepsMeaning(old, as: result.current(old) ?? old) {
        throw result.refusal(old)
      }
      for function in functions where !function.keepsMeaning(in: result.after) { throw function.refusal }
    }
    return commands
  }
}

extension CatalogDefinitions {
  /// Records several renames in one step of the running block. The caller has locked the tables and checked their owners.
  @LoopActor
  package static func append(renames: [Command], text: String, in session: ComputeSession) async throws(SQLError) {
    try session.transactions.checkWritable("ALTER TABLE")
    try await session.state.stating(text) { () throws(SQLError) in
      try await session.state.inScope { (scope) throws(SQLError) in
        try await session.catalogWriter.withoutHolders(scope) { () throws(SQLError) in
          session.catalogWriter.beginPlanning()
          try await session.catalogWriter.append(deriving: { () throws(SQLError) in
            try session.definitions.commands(renaming: renames, from: nil)
          })
        }
      }
    }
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

  /// Throws if a body cannot follow because it has an error, such as ON CONFLICT without its index.
  func boundFunctions() throws(SQLError) -> [BoundFunction] {
    let all = BoundFunction.all(using: changes, before)
    let resolved = Set(all.map(\.function.id))
    let broken = before.image.functions.values.filter {
      $0.bodyObjects.contains(where: changes) && !resolved.contains($0.id)
    }
    guard let function = broken.min(by: { $0.id < $1.id }) else { return all }
    throw SQLError(
      .dependentObjectsStillExist, "cannot rename an object that \(function.kind) \(function.signature) names",
      hint: "Its body has an error. Replace or drop it first.")
  }

  func views(keeping name: String?) throws(SQLError) -> [Command] {
    var commands: [Command] = []
    for old in before.image.viewsOfBothKinds where before.image.schemas[old.schemaID] != nil {
      var view = old
      if let name, old.query.contains(name), let query = before.references(of: old)?.addingAliases(name),
        before.meaning(ofQuery: query) == before.meaning(ofQuery: old.query)
      {
        view.query = query
      }
      let changed = view.dependencies.filter(changes)
      if !changed.isEmpty { view.query = try after.query(of: view, writtenFor: before.image, columns: [:]) }
      if changed.contains(where: { before.image.functions[$0] != nil }),
        before.references(of: old)?.calls != after.references(of: view)?.calls
      {
        throw SQLError(
          .dependentObjectsStillExist, "this change would alter the meaning of view \(view.name)",
          hint: "Drop the view, and create it again afterwards.")
      }
      if view.query != old.query { commands.append(old.replacement(view.query)) }
    }
    return commands
  }

  /// The commands for the expressions that call a renamed function.
  func expressions() throws(SQLError) -> [Command] {
    let functions = before.image.functions.keys.filter(changes)
    guard !functions.isEmpty else { return [] }
    var replacements = ExpressionReplacements(before.image)
    for user in before.expressions(using: functions) {
      guard let references = user.references(before), !references.objects.isDisjoint(with: functions) else { continue }
      var new = user
      new.text = references.text(in: after, rows: [user.table.name], qualifiesColumns: false)
      // Under its new name, the function may compete with overloads.
      guard user.attachment == nil, new.references(after)?.objects == references.objects,
        replacements.replace(user, with: new.text)
      else { throw user.renameRefusal }
    }
    return replacements.commands
  }

  /// The commands for the checks and indexes of a renamed table that read its whole row.
  func wholeRows() throws(SQLError) -> [Command] {
    guard before.image.featureLevel >= FeatureLevel.replacedExpressions else { return [] }
    var replacements = ExpressionReplacements(before.image)
    for user in ExpressionUser.all(in: before.image) where user.attachment == nil {
      guard let table = after.image.tables[user.table.id], table.name != user.table.name,
        let references = user.references(before), references.namesOwnRow
      else { continue }
      let text = references.text(in: after, rows: [table.name], qualifiesColumns: false)
      guard after.references(of: text, on: table, rows: [table.name])?.hasColumns(of: references) != false,
        replacements.replace(user, with: text)
      else {
        throw SQLError(
          .dependentObjectsStillExist, "the new name would alter the meaning of \(user.text) in \(user.owner)",
          hint: "Drop that check or index, and create it again afterwards.")
      }
    }
    return replacements.commands
  }
}
