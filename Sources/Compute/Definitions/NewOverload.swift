import CatalogWrites
import EventLoop
import Execution
import Metadata
import SQLPlanner
import SQLTypes

/// Keeps views and stored expressions calling their function when another one gets the same name and would fit better.
@LoopActor
struct NewOverload {
  let session: ComputeSession
  let function: FunctionDefinition

  /// The commands that cast the arguments of such calls. A call that stays ambiguous fails by itself, so it is no obstacle.
  ///
  /// - Parameter command: creates or renames the function.
  func casts(before command: Command) throws(SQLError) -> [Command] {
    let image = session.image
    let others = image.functions(named: function.name).filter { $0.schemaID == function.schemaID }.map(\.id)
    guard function.isRoutine, image.functionNames[function.key] == nil, !others.isEmpty else { return [] }
    let before = session.state.alterationPlanner(image)
    let name = function.name.replacing("\"", with: "\"\"")
    let users = ExpressionUser.all(in: image).filter { $0.text.contains(name) }
    let views = image.viewsOfBothKinds.filter {
      $0.dependencies.contains(where: others.contains) || image.schemas[$0.schemaID] != nil && $0.query.contains(name)
    }
    let callers = BoundFunction.all(using: others.contains, before)
    guard !users.isEmpty || !views.isEmpty || !callers.isEmpty else { return [] }
    let after = session.state.alterationPlanner(try image.foreseeing([command], by: session.user))
    func rewritten(_ text: String, of owner: String, _ resolve: (String, Planner) -> StoredReferences?) throws(SQLError)
      -> String?
    {
      guard let old = resolve(text, before), case let new = resolve(text, after), new?.calls != old.calls else {
        return nil
      }
      let cast = old.castingArguments(of: others)
      if resolve(cast, after)?.calls == old.calls { return cast }
      // No cast can tell a `regproc` constant which overload it means.
      guard new == nil, old.constants.isDisjoint(with: others) else { throw refusal(owner) }
      return nil
    }
    var replacements = ExpressionReplacements(image)
    for user in users {
      let text = try rewritten(user.text, of: user.owner) {
        ExpressionUser(part: user.part, table: user.table, text: $0).references($1)
      }
      guard var text else { continue }
      // The conditions of attachments are stored as they were written.
      if user.attachment == nil { text = try StoredExpression(text).standardText() }
      if case .index = user.part { text = Quoting.withoutParentheses(text) }
      guard replacements.replace(user, with: text) else { throw refusal(user.owner) }
    }
    var commands = replacements.commands
    for view in views {
      let query = try rewritten(view.query, of: "view \(view.name)") { query, planner in
        var changed = view
        changed.query = query
        return planner.references(of: changed)
      }
      if let query { commands.append(view.replacement(query)) }
    }
    // Under a new name, the function's own callers are rewritten and checked by the rename.
    for caller in callers where !caller.function.bodyObjects.contains(function.id) && !caller.keepsMeaning(in: after) {
      let text = caller.body.castingArguments(of: others)
      guard caller.keepsMeaning(in: after, as: text) else { throw refusal("function \(caller.function.name)") }
      commands += caller.replacement(
        text, in: commands.isEmpty ? image : try image.foreseeing(commands, by: session.user))
    }
    return commands
  }

  private func refusal(_ owner: String) -> SQLError {
    SQLError(
      .featureNotSupported, "function \(function.signature) would take the place of a function that \(owner) calls",
      hint: "Choose another name, or drop that definition and create it again afterwards.")
  }
}
