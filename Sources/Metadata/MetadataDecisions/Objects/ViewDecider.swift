import Metadata
import SQLTypes

/// CREATE VIEW, and what a view may depend on.
struct ViewDecider {
  let decision: Decision

  init(_ decision: Decision) { self.decision = decision }

  func createView(_ draft: ViewDraft, _ orReplace: Bool) throws(Rejection) {
    let existing = decision.image.relation(named: draft.name, in: draft.schemaID)
    if orReplace, let existing {
      // A draft without columns is the new text of a materialized view, whose tables have changed their names.
      if draft.columns.isEmpty, var view = decision.image.materializedViews[existing.id] {
        view.query = draft.query
        return decision.emit(.materializedView(.created(view)))
      }
      guard case .view(let old) = existing else {
        throw Rejection(.wrongObjectType, "\"\(draft.name)\" is not a view")
      }
      return try replace(old, draft)
    }
    try decision.checkNewRelation(draft.name, in: draft.schemaID)
    try decision.checkRole(draft.ownerID)
    try checkViewColumns(draft)
    try checkDependencies(draft)
    decision.emit(
      .viewCreated(
        ViewDefinition(
          id: decision.nextID, schemaID: draft.schemaID, name: draft.name, ownerID: draft.ownerID, query: draft.query,
          columns: draft.columns, dependencies: dependencies(draft))))
  }

  /// CREATE OR REPLACE VIEW may add columns at the end, but not change existing ones (`checkViewTupleDesc` in
  /// PostgreSQL's view.c).
  private func replace(_ old: ViewDefinition, _ draft: ViewDraft) throws(Rejection) {
    try checkViewColumns(draft)
    try checkDependencies(draft)
    guard draft.columns.count >= old.columns.count else {
      throw Rejection(.invalidTableDefinition, "cannot drop columns from view")
    }
    for (before, after) in zip(old.columns, draft.columns) {
      guard before.name == after.name else {
        throw Rejection(
          .invalidTableDefinition, "cannot change name of view column \"\(before.name)\" to \"\(after.name)\"",
          hint: "Use ALTER VIEW ... RENAME COLUMN ... to change name of view column instead.")
      }
      guard before.type.oid == after.type.oid, before.type.typmod == after.type.typmod else {
        throw Rejection(
          .invalidTableDefinition,
          "cannot change data type of view column \"\(before.name)\" from \(before.type.displayName) "
            + "to \(after.type.displayName)")
      }
    }
    var view = old
    view.query = draft.query
    view.columns = draft.columns
    view.dependencies = dependencies(draft)
    guard !reaches(view.dependencies, old.id) else {
      throw Rejection(
        .invalidObjectDefinition, "infinite recursion detected in rules for relation \"\(old.name)\"")
    }
    if view != old { decision.emit(.viewReplaced(view)) }
  }

  private func checkViewColumns(_ draft: ViewDraft) throws(Rejection) {
    guard draft.columns.count <= 1600 else {
      throw Rejection(.tooManyColumns, "tables can have at most 1600 columns")
    }
    var names: Set<ExactText> = []
    for column in draft.columns {
      guard names.insert(column.name).inserted else {
        throw Rejection(.duplicateColumn, "column \"\(column.name)\" specified more than once", subject: column.name)
      }
    }
  }

  private func checkDependencies(_ draft: ViewDraft) throws(Rejection) {
    for id in draft.dependencies where decision.image.relation(id) == nil && decision.image.functions[id] == nil {
      throw Rejection(
        .undefinedTable, "relation with OID \(id) does not exist",
        detail: "It was dropped while view \"\(draft.name)\" was created.")
    }
  }

  private func dependencies(_ draft: ViewDraft) -> [ObjectID] { Set(draft.dependencies).sorted() }

  /// Whether a view uses the target, directly or through other views.
  private func reaches(_ dependencies: [ObjectID], _ target: ObjectID) -> Bool {
    var pending = dependencies
    var seen: Set<ObjectID> = []
    while let id = pending.popLast() {
      if id == target { return true }
      guard seen.insert(id).inserted, let view = decision.image.views[id] else { continue }
      pending += view.dependencies
    }
    return false
  }
}
