import Coordination
import Metadata
import SQLAnalysis
import SQLTypes

// A statement fails if a row that it wants has gone to another tablet meanwhile. PostgreSQL's partitions do the same. Pieces must
// not show, so the statement is undone and runs again.
extension AnalyzedStatement {
  /// Whether it, or a foreign key on its behalf, changes or locks rows that can go to another piece.
  package func followsMovedRows(in image: Image) -> Bool {
    guard image.tablets.count > image.tabletsOfTable.count else { return false }
    func isSplit(_ table: ObjectID) -> Bool { image.leaves(of: table).contains { image.pieceKey(of: $0.id) != nil } }
    if writes.contains(where: { isSplit($0.table) }) { return true }
    // A plan outlives the splits of the tables that its foreign keys reach, so it cannot hold the answer.
    var tables = (writes + PlannedWrite.actions(following: writes, in: image)).map(\.table)
    tables += tables.flatMap {
      image.foreignKeys(of: $0).map(\.key.referencedTableID) + image.references(to: $0).map(\.table.id)
    }
    for statement in [self] + parts.map(\.statement) {
      var locks = statement.subqueryLocks
      if case .query(let query) = statement.plan, let own = query.locks { locks.append(own) }
      tables += locks.flatMap(\.relations).map(\.tableID)
    }
    return tables.contains(where: isSplit)
  }
}

extension SQLError {
  package var isAboutMovedRow: Bool { cause == .rowMoved }
}
