import Metadata
import SQLTypes

/// Drops or reorders the columns of a table and its partitions, and renumbers all definitions that name them by position.
struct ColumnArrangement {
  let decision: Decision
  /// The present positions of the columns that stay, in their new order.
  let positions: [Int]

  /// The indexes, foreign keys and sequences of a dropped column go with it.
  func apply(to root: ObjectID) throws(Rejection) {
    let family = decision.family(of: root)
    for id in family { try arrange(id) }
    for var sequence in decision.ownedSequences(of: family) where moved(sequence.ownerColumn) != sequence.ownerColumn {
      sequence.ownerColumn = moved(sequence.ownerColumn)
      decision.emit(sequence.ownerColumn == 0 ? .sequenceDropped(sequence.id) : .sequenceAltered(sequence))
    }
    for id in family {
      for other in decision.image.referencingTables[id] ?? [] where other != id {
        try decision.alter(other, changesTablets: false) { moveReferences(of: &$0, to: id) }
      }
    }
  }

  private func arrange(_ id: ObjectID) throws(Rejection) {
    for index in decision.image.indexes(of: id) where !keeps(index.columns) {
      IndexDecider(decision).dropIndexTree(index.id)
    }
    try decision.alter(id, changesTablets: true) { table in
      table.arrangeColumns(positions)
      table.foreignKeys.removeAll { !keeps($0.columns) || $0.referencedTableID == id && !keeps($0.referencedColumns) }
      for (place, key) in table.foreignKeys.enumerated() {
        table.foreignKeys[place].columns = key.columns.map(moved)
        table.foreignKeys[place].setColumns = key.setColumns.map(moved)
      }
      moveReferences(of: &table, to: id)
      if let key = table.partitioning?.columns { table.partitioning?.columns = key.map(moved) }
    }
    for var index in decision.image.indexes(of: id) where index.columns.contains(where: { moved($0) != $0 }) {
      for place in index.parts.indices { index.parts[place].column = moved(index.parts[place].column) }
      index.options.includedColumns = index.options.includedColumns.map(moved)
      decision.emit(.indexAltered(index))
    }
  }

  private func moveReferences(of table: inout TableDefinition, to id: ObjectID) {
    for (place, key) in table.foreignKeys.enumerated() where key.referencedTableID == id {
      table.foreignKeys[place].referencedColumns = key.referencedColumns.map(moved)
    }
  }

  /// 0 for a dropped column, and for the 0 that stands for an index's expression.
  private func moved(_ position: Int) -> Int { positions.firstIndex(of: position).map { $0 + 1 } ?? 0 }

  private func keeps(_ columns: some Sequence<Int>) -> Bool { columns.allSatisfy { $0 == 0 || positions.contains($0) } }
}
