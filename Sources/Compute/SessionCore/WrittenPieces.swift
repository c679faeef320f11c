import Metadata

/// The pieces that a transaction has written since InnoDB's snapshot, of tables in which a row can change its piece and keep its key.
package struct WrittenPieces {
  /// By written piece. `displaced` has the keys of its written rows that the snapshot has in each other piece, once that is checked.
  package var pieces: [TabletID: (tableID: ObjectID, displaced: [TabletID: [[UInt8]]])] = [:]

  package mutating func noteWrite(to id: TabletID, _ image: Image) {
    guard let tableID = image.tablets[id]?.tableID, image.isSplit(tableID), let table = image.tables[tableID],
      !table.isEntryTable, image.featureLevel >= FeatureLevel.displacedRows
    else { return }
    // Without a primary key, InnoDB identifies rows by the first unique index whose columns are all NOT NULL.
    let key =
      image.rowKey(of: tableID)
      ?? image.indexes(of: tableID).filter { $0.keyColumns?.allSatisfy { table.columns[$0 - 1].isNotNull } == true }
      .min { $0.id < $1.id }
    if key.map(image.spansPieces) ?? (image.pieceKey(of: tableID) != nil) { pieces[id] = (tableID, [:]) }
  }

  /// Some writes are undone.
  mutating func forgetChecks() { pieces = pieces.mapValues { ($0.tableID, [:]) } }
}
