import SQLTypes

extension Image {
  /// The tablets that hold the rows of a table with these split keys, which are SQL's texts; nil is NULL.
  /// - Throws: if no key decides a row's tablet, or a text is no value of the key's type.
  package func tablets(of tableID: ObjectID, holding keys: [String?]) throws(SQLError) -> [TabletDefinition] {
    guard let table = tables[tableID] else { throw SQLError(.undefinedTable, "there is no table \(tableID)") }
    let all = tablets(of: tableID)
    if all.count == 1 { return keys.map { _ in all[0] } }
    guard let key = pieceKey(of: tableID) else {
      throw SQLError(
        .objectNotInPrerequisiteState,
        all.isEmpty
          ? "table \(table.name) is partitioned: ask for one of its partitions"
          : "table \(table.name) has no split key, so a row may be in any piece")
    }
    var found: [TabletDefinition] = []
    for text in keys {
      var value = StoredValue.null
      if let text { value = try TypeInput.parse(text, as: key.type, context: .standard) }
      guard let tablet = all.first(where: { $0.piece?.holds(value, as: key.type) == true }) else {
        throw SQLError(.internalError, "the pieces of table \(table.name) have a gap")
      }
      found.append(tablet)
    }
    return found
  }
}
