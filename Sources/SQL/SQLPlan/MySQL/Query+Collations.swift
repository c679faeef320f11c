import SQLTypes

extension Query {
  /// In MySQL's dialect, all branches of a chain of set operations are compared in one collation, which a later branch can decide.
  func collated(like types: [SQLType]) -> Query {
    var query = self
    let changed = types.indices.filter {
      types[$0].collation != nil && columns[$0].type.category == .string
        && columns[$0].type.folding != types[$0].folding
    }
    guard !changed.isEmpty else { return self }
    switch body {
    case .setOperation(let operation, let isAll, let left, let right) where orderBy.isEmpty && limit == nil:
      query.body = .setOperation(
        operation, isAll: isAll, left: left.collated(like: types), right: right.collated(like: types))
    case .select(var select) where select.distinct == .no:
      for index in changed { select.targets[index] = .collate(select.targets[index], types[index].folding ?? .binary) }
      query.body = .select(select)
    default: return self
    }
    for index in changed { query.columns[index].type = columns[index].type.with(collation: types[index].collation) }
    return query
  }
}
