import Metadata

extension AnalyzedStatement {
  /// The table that it writes; nil for a query.
  package var writtenTable: ObjectID? {
    switch plan {
    case .query: nil
    case .write(.insert(let plan)): plan.tableID
    case .write(.rowwise(let plan)): plan.table.id
    case .write(.modify(let plan)): plan.relation.tableID
    }
  }

  /// The tables whose rows it reads. An INSERT does not read its own table.
  package var readTables: [ObjectID] {
    let relations: [RelationAccess]
    switch plan {
    case .query(let plan): relations = plan.relations
    case .write(.rowwise(let plan)):
      relations =
        if case .rows(.query(let query, _), _) = plan.source { query.relations } else {
          plan.search?.query.relations ?? []
        }
    case .write(.insert(let plan)):
      if case .query(let query, _) = plan.source { relations = query.relations } else { relations = [] }
    case .write(.modify(let plan)): relations = [plan.relation]
    }
    return relations.map(\.tableID)
  }
}
