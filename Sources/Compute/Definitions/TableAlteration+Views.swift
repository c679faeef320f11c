import EventLoop
import Execution
import Metadata
import SQLPlanner
import SQLTypes

/// Views keep their meaning, also materialized ones. Those that read the table get texts that do not depend on what has
/// changed, or stand in the way.
extension TableAlteration {
  func keepViews() throws(SQLError) {
    for old in before.family(of: id) {
      guard let new = after.tables[old.id] else { continue }
      let losesKey = before.rowKey(of: old.id).map { after.indexes[$0.id] == nil } ?? false
      guard
        losesKey
          || !old.declaredColumns.elementsEqual(new.declaredColumns, by: { $0.name == $1.name && $0.type == $1.type })
      else { continue }
      // A view that was dropped has taken those with it that read it.
      for view in before.viewsOfBothKinds where view.dependencies.contains(old.id) && after.relation(view.id) != nil {
        try keep(view, reading: old, now: new)
      }
    }
  }

  private func keep(
    _ view: ViewDefinition, reading table: TableDefinition, now new: TableDefinition
  ) throws(SQLError) {
    guard let meaning = session.state.alterationPlanner(before).meaning(ofQuery: view.query),
      planner.meaning(ofQuery: view.query) != meaning
    else { return }
    let isMaterialized = before.materializedViews[view.id] != nil
    // Only these columns get into the text, so the others can still be dropped.
    let names = MySQLTable.order(of: table, in: view, before).compactMap { place -> (old: String, new: String)? in
      let attribute = table.attributeNumber(ofColumn: place + 1)
      guard meaning.needs(attribute, of: table.id), let position = new.column(ofAttribute: attribute) else {
        return nil
      }
      return (table.columns[place].name, new.columns[position - 1].name)
    }
    let query = try planner.query(of: view, writtenFor: before, columns: [table.id: names])
    guard planner.columns(ofQuery: query) == meaning.columns else {
      guard isCascade else { throw blocked(by: "\(isMaterialized ? "materialized " : "")view \(view.name)", table) }
      return try add(
        isMaterialized ? .materializedView(.drop([view.id], isCascade: true)) : .dropViews([view.id], isCascade: true))
    }
    guard before.tables[view.id]?.options[ContinuousPlan.option] == nil || query == view.query else {
      throw SQLError(
        .dependentObjectsStillExist, "this change would alter the meaning of the continuous view \(view.name)",
        hint: "Drop the view, and create it again afterwards.")
    }
    if query != view.query { try add(view.replacement(query)) }
  }

  private func blocked(by view: String, _ table: TableDefinition) -> SQLError {
    if droppedColumns.isEmpty, retypedColumns.isEmpty, let key = before.rowKey(of: table.id),
      after.indexes[key.id] == nil
    {
      let subject = "constraint \(key.name) on table \(table.name)"
      return SQLError(
        .dependentObjectsStillExist, "cannot drop \(subject) because other objects depend on it",
        detail: "\(view) depends on \(subject)", hint: "Use DROP ... CASCADE to drop the dependent objects too.")
    }
    if droppedColumns.isEmpty, retypedColumns.isEmpty {
      return SQLError(
        .featureNotSupported, "this change would alter the columns of \(view)", hint: "List its columns in place of *.")
    }
    guard let column = droppedColumns.first else {
      return SQLError(
        .featureNotSupported, "cannot alter type of a column used by a view or rule",
        detail: "rule _RETURN on \(view) depends on column \"\(retypedColumns.keys.min() ?? "")\"")
    }
    return SQLError(
      .dependentObjectsStillExist,
      "cannot drop column \(column) of table \(table.name) because other objects depend on it",
      detail: "\(view) depends on column \(column) of table \(table.name)",
      hint: "Use DROP ... CASCADE to drop the dependent objects too.")
  }
}

extension Image {
  /// Views and materialized views, the oldest first. The latter are without their columns.
  var viewsOfBothKinds: [ViewDefinition] {
    let materialized = materializedViews.values.compactMap { view in
      tables[view.tableID].map {
        ViewDefinition(
          id: $0.id, schemaID: $0.schemaID, name: $0.name, ownerID: $0.ownerID, query: view.query, columns: [],
          dependencies: view.dependencies)
      }
    }
    return (Array(views.values) + materialized).sorted { $0.id < $1.id }
  }
}

extension ViewDefinition {
  /// The command that gives it another text with the same meaning.
  package func replacement(_ query: String) -> Command {
    .createView(
      ViewDraft(
        schemaID: schemaID, name: name, ownerID: ownerID, query: query, columns: columns, dependencies: dependencies),
      orReplace: true)
  }
}
