import Metadata
import SQLTypes

/// CREATE, REFRESH and DROP MATERIALIZED VIEW.
extension ViewDecider {
  func decide(_ command: MaterializedViewCommand) throws(Rejection) {
    switch command {
    case .create(let draft, let query, let dependencies): try createMaterializedView(draft, query, dependencies)
    case .refresh(let id, let isPopulated, let index):
      let view = try materializedView(id)
      guard view.isPopulated != isPopulated || view.refreshedIndex != index else { return }
      decision.emit(.materializedView(.refreshed(tableID: id, isPopulated: isPopulated, asOf: index)))
    case .drop(let ids, let isCascade):
      for id in ids { _ = try materializedView(id) }
      try DropDecider(decision).drop(ids, isCascade)
    }
  }

  private func createMaterializedView(
    _ draft: TableDraft, _ query: String, _ dependencies: [ObjectID]
  ) throws(Rejection) {
    guard draft.partitioning == nil, draft.partition == nil else {
      throw Rejection(.featureNotSupported, "materialized view \"\(draft.name)\" cannot be partitioned")
    }
    for id in dependencies where decision.image.relation(id) == nil && decision.image.functions[id] == nil {
      throw Rejection(
        .undefinedTable, "relation with OID \(id) does not exist",
        detail: "It was dropped while materialized view \"\(draft.name)\" was created.")
    }
    let id = decision.nextID
    try TableDecider(decision).createTable(draft)
    decision.emit(
      .materializedView(
        .created(
          MaterializedViewDefinition(tableID: id, query: query, dependencies: Set(dependencies).sorted()))))
  }

  private func materializedView(_ id: ObjectID) throws(Rejection) -> MaterializedViewDefinition {
    if let view = decision.image.materializedViews[id] { return view }
    guard let relation = decision.image.relation(id) else {
      throw Rejection(.undefinedTable, "relation with OID \(id) does not exist")
    }
    throw Rejection(.wrongObjectType, "\"\(relation.name)\" is not a materialized view")
  }
}
