import Metadata

/// The pieces that a transaction has written since InnoDB's snapshot, of tables in which a row can change its piece and keep its key.
/// A row without any key also loses its identity within one tablet, if an UPDATE reinserts it to shift a unique value.
package struct WrittenPieces {
  /// By written piece. `displaced` has the keys of its written rows that the snapshot has in each other piece, once that is checked.
  package var pieces: [TabletID: (tableID: ObjectID, displaced: [TabletID: [[UInt8]]])] = [:]

  package mutating func noteWrite(to id: TabletID, _ image: Image) {
    guard let tableID = image.tablets[id]?.tableID, image.isSplit(tableID) || image.rowKey(of: tableID) == nil,
      let table = image.tables[tableID], !table.isEntryTable, image.featureLevel >= FeatureLevel.scaling
    else { return }
    let mayDisplace =
      image.identifyingKey(of: table).map { image.isSplit(tableID) && image.spansPieces($0) }
      ?? (image.pieceKey(of: tableID) != nil || image.indexes(of: tableID).contains(where: \.isUnique))
    if mayDisplace { pieces[id] = (tableID, [:]) }
  }

  /// Some writes are undone.
  mutating func forgetChecks() { pieces = pieces.mapValues { ($0.tableID, [:]) } }
}

extension Image {
  /// Without a primary key, InnoDB identifies rows by the first unique index whose columns are all NOT NULL.
  /// The engine has no image, and finds the same index in a tablet's own schema (`identifyingIndex`).
  package func identifyingKey(of table: TableDefinition) -> IndexDefinition? {
    rowKey(of: table.id)
      ?? indexes(of: table.id).filter { $0.keyColumns?.allSatisfy { table.columns[$0 - 1].isNotNull } == true }
      .min { $0.id < $1.id }
  }
}
