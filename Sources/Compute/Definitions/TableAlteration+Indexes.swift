import Execution
import Metadata
import Planning
import SQLPlan
import SQLTypes

/// Indexes whose expressions or condition read a column that changes.
extension TableAlteration {
  /// Drops them. Their counterparts on partitions go with them.
  ///
  /// - Returns: what they were.
  func dropIndexes(reading column: String) throws(SQLError) -> [IndexDefinition] {
    let readers = after.indexes(ofFamily: id).filter { index in
      index.parentID == nil
        && (index.parts.map(\.expression) + [index.options.condition]).contains { expression in
          expression.map { StoredExpression($0.expression).reads(column) } ?? false
        }
    }
    for index in readers {
      try add(
        index.isConstraint
          ? .alterTable(index.tableID, [.dropConstraint(index.name)]) : .dropIndexes([index.id], isCascade: false))
    }
    return readers
  }

  /// Makes dropped indexes anew for the table as it will be.
  func restore(_ indexes: [IndexDefinition], renaming column: String, to newName: String) throws(SQLError) {
    func translated(
      _ old: IndexExpression, _ place: Planner.IndexPlace, of index: IndexDefinition
    ) throws(SQLError) -> IndexExpression {
      let text =
        column == newName
        ? keepingMeaning(old.expression, in: index.tableID)
        : StoredExpression(old.expression).renaming(column, to: newName)
      return try planner.forStoredText.indexExpression(StoredExpression(text).tree(), place, of: table, replacing: old)
    }
    for index in indexes {
      var parts = index.parts
      for place in parts.indices {
        parts[place].expression = try parts[place].expression.map { (old) throws(SQLError) in
          try translated(old, .key, of: index)
        }
      }
      var options = index.options
      options.condition = try options.condition.map { (old) throws(SQLError) in
        try translated(old, .condition, of: index)
      }
      try add(
        .createIndex(
          IndexDraft(name: index.name, tableID: index.tableID, parts: parts, isUnique: index.isUnique, options: options)
        ))
    }
  }
}
