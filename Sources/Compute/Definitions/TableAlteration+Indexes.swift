import Execution
import Metadata
import Planning
import SQLPlanner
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
      return try planner.keepingFunctions(of: index, on: before.tables[index.tableID] ?? table).forStoredText
        .indexExpression(StoredExpression(text).tree(), place, of: table, replacing: old)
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
      noteReplacement(of: index, named: index.name)
    }
  }

  /// Notes that the new index with this name takes the place of a dropped one.
  func noteReplacement(of old: IndexDefinition, named name: String) {
    guard let new = after.relation(named: name, in: old.schemaID) else { return }
    replacedIndexes[new.id] = replacedIndexes[old.id] ?? before.indexes[old.id]
  }

  /// Runs after the alteration is recorded, because only the log decides the ids of the new indexes.
  func keepFactsOfReplacedIndexes() async throws(SQLError) {
    let replacement = IndexReplacement(
      before: before, after: session.image, keepsPartitionNames: retypedColumns.isEmpty)
    var facts: [Command] = []
    for (foreseen, old) in replacedIndexes.sorted(by: { $0.key < $1.key }) {
      guard let name = after.indexes[foreseen]?.name,
        let new = session.image.indexes(of: old.tableID).first(where: { $0.name == name })
      else { continue }
      facts += replacement.commands(from: old, to: new)
    }
    guard !facts.isEmpty else { return }
    do {
      try await session.append(facts)
    } catch {
      if session.catalogWriter.definesInBlock { throw error }
      // The alteration has taken effect, so the statement must not fail or run again.
      session.report(
        .warning(error.sqlState, "could not keep the comments and names of rebuilt indexes: \(error.message)"))
    }
  }
}
