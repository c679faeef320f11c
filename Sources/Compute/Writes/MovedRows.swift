import Coordination
import Metadata
import SQLPlan
import SQLTypes

// A statement fails if a row that it wants has gone to another tablet meanwhile. PostgreSQL's partitions do the same. Pieces must
// not show, so the statement is undone and runs again.
extension AnalyzedStatement {
  /// Whether it, or a foreign key on its behalf, changes or locks rows that can go to another piece.
  package func followsMovedRows(in image: Image) -> Bool {
    guard image.tablets.count > image.tabletsOfTable.count else { return false }
    var tables = (writes + PlannedWrite.actions(following: writes, in: image)).map(\.table)
    tables += tables.flatMap {
      image.foreignKeys(of: $0).map(\.key.referencedTableID) + image.references(to: $0).map(\.table.id)
    }
    for statement in [self] + parts.map(\.statement) {
      var locks = statement.subqueryLocks
      if case .query(let query) = statement.plan, let own = query.locks { locks.append(own) }
      tables += locks.flatMap(\.relations).map(\.tableID)
    }
    // In a partition whose split key is part of its row key, the row has more likely changed its partition.
    return tables.flatMap(image.leaves).contains { leaf in
      image.pieceKey(of: leaf.id) != nil
        && (leaf.partition == nil || image.rowKey(of: leaf.id).map(image.spansPieces) != false)
    }
  }
}

extension SQLError {
  package var isAboutMovedRow: Bool { cause == .rowMoved }
}
