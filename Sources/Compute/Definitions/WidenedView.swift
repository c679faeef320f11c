import CatalogWrites
import EventLoop
import Execution
import Metadata
import SQLPlanner
import SQLTypes

/// Keeps the meaning of the SQL that reads a view when CREATE OR REPLACE VIEW adds columns, which could widen a `*` or hide a name.
@LoopActor
struct WidenedView {
  let session: ComputeSession
  let draft: ViewDraft

  /// The commands that rewrite views, conditions and bound functions. They must follow the view's own command.
  func rewrites() throws(SQLError) -> [Command] {
    guard case .view(let old)? = session.image.relation(named: draft.name, in: draft.schemaID),
      old.columns.count < draft.columns.count
    else { return [] }
    let before = session.state.alterationPlanner(session.image)
    var commands = try views(reading: old, before)
    let after = try planner(after: commands)
    let conditions = AttachedConditions(before: before, after: after)
    for attachment in conditions.attachments(using: { $0 == old.id }) {
      guard let new = conditions.withLaterColumns(attachment) else { throw conditions.refusal(attachment) }
      if new.conditions != attachment.conditions { commands.append(.attachment(.set(new))) }
    }
    for function in BoundFunction.all(using: { $0 == old.id }, before) {
      guard let text = function.text(forColumnsIn: after) else { throw function.refusal }
      commands += function.replacement(text, in: after.image)
    }
    return commands
  }

  private func views(reading old: ViewDefinition, _ before: Planner) throws(SQLError) -> [Command] {
    let widened = try planner(after: [])
    var changed: [(view: ViewDefinition, query: String)] = []
    for view in before.image.viewsOfBothKinds
    where view.dependencies.contains(old.id) && before.image.schemas[view.schemaID] != nil {
      guard let former = before.references(of: view) else { continue }
      if let present = widened.references(of: view), present.hasColumns(of: former),
        present.starWidth == former.starWidth
      {
        continue
      }
      let query = try widened.query(
        of: view, writtenFor: before.image, columns: [old.id: old.columns.map { ($0.name, $0.name) }])
      if query != view.query { changed.append((view, query)) }
    }
    let commands = changed.map { $0.replacement($1) }
    let after = try planner(after: commands)
    for (view, query) in changed where after.columns(ofQuery: query) != before.columns(ofQuery: view.query) {
      throw SQLError(
        .dependentObjectsStillExist, "this change would alter the meaning of view \(view.name)",
        hint: "Drop the view, and create it again afterwards.")
    }
    return commands
  }

  private func planner(after commands: [Command]) throws(SQLError) -> Planner {
    session.state.alterationPlanner(
      try session.image.foreseeing([.createView(draft, orReplace: true)] + commands, by: session.user))
  }
}
