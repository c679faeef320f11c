import Metadata
import SQLTree
import SQLTypes

// ON CONFLICT for keys that span the pieces of a table. A row that meets another piece's row is sent there as a guest, and that
// tablet resolves the conflict as usual.
extension InsertPlanner {
  /// The columns that unique indexes may read, as indexes from 0.
  var uniqueColumns: Set<Int> {
    let parts = analyzer.planner.image.indexes(of: table.id).filter(\.isUnique).flatMap(\.parts)
    return parts.contains { $0.expression != nil } ? Set(table.columns.indices) : Set(parts.map { $0.column - 1 })
  }

  var indexedColumns: Set<Int> { EntryLayout.columns(below: table, analyzer.planner.image) }

  var hasGuardedKeys: Bool {
    analyzer.planner.image.indexes(ofFamily: table.id).contains(where: analyzer.planner.image.needsGuard)
  }

  /// See `InsertPlan.guardedKeys`.
  func guardedKeys(_ scope: Scope) throws(SQLError) -> [UniqueKey] {
    guard statement.onConflict != nil || statement.replaces, hasGuardedKeys else { return [] }
    let index =
      if let conflict = statement.onConflict { try inference.arbiter(conflict, scope) } else { IndexDefinition?.none }
    let keys = try UniqueKey.guarded(of: table, arbiter: index, isWritten: false, analyzer.planner)
    guard keys.isEmpty || isRowwise || statement.onConflict == nil else {
      throw analyzer.unsupported(
        "ON CONFLICT in this place, for an exclusion constraint, NULLS NOT DISTINCT or a key by which the table is not split"
      )
    }
    return keys
  }

  /// See `RowwisePlan.upsert`.
  func upsertOnPieces(of plan: RowwisePlan, _ source: InsertPlan.Source) -> InsertPlan? {
    guard let insertion = plan.insertion, !insertion.guardedKeys.isEmpty,
      insertion.guardedKeys.allSatisfy({ $0.pieceColumn != nil }), !plan.isStepwise, !plan.tracksRows,
      (try? analyzer.writes.isRowwise(statement.table, [.insert, .update, .delete])) == false
    else { return nil }
    var planner = self
    planner.isForPieces = true
    guard var upsert = try? planner.finish(source).0, let keys = try? duplicateKeys() else { return nil }
    upsert.localKeys = keys.filter { !insertion.guardedKeys.contains($0) }
    return upsert
  }

  /// The keys of ON DUPLICATE KEY UPDATE.
  private func duplicateKeys() throws(SQLError) -> [UniqueKey] {
    var keys: [UniqueKey] = []
    for leaf in analyzer.planner.image.leaves(of: table.id) where statement.mysql != nil {
      for index in analyzer.planner.image.indexes(of: leaf.id) where index.isAlwaysUnique {
        keys.append(try UniqueKey(index, leaf, isWritten: false, analyzer.planner))
      }
    }
    return keys
  }

  /// The columns that DO UPDATE must not change, because the row could then belong to another tablet.
  func fixedColumns(
    under values: [(column: Int, value: TypedExpression)], _ id: Int, excluded: Int, hasSeveralRows: Bool
  ) throws(SQLError) -> Set<Int> {
    let columns = analyzer.writes.partitionColumns(table)
    guard isForPieces else { return columns }
    var (changed, proposed) = (Set<Int>(), Set<Int>())
    for (column, value) in values {
      if case .column(id, column, _) = value.unwrapped { continue }
      changed.insert(column)
      if case .column(excluded, column, _) = value.unwrapped { proposed.insert(column) }
    }
    // The pieces of later rows are chosen before the updates run, so those must not make up values of a key.
    for key in try duplicateKeys()
    where hasSeveralRows && !changed.isDisjoint(with: key.columns) && !proposed.isSuperset(of: key.columns) {
      throw analyzer.unsupported("ON DUPLICATE KEY UPDATE of several rows that computes a key")
    }
    // The proposed value belongs to the piece, except for a guest: see `rowNumber`.
    return table.partitioning == nil && table.partition == nil ? columns.subtracting(proposed) : columns
  }

  /// What RETURNING gives for `InsertPlan.numbersRows`. A guest has the complement of its number. The statement fails if the
  /// written row has the guest's split key: the row in its way has gone, or would have to move.
  func rowNumber(parameter: Int) -> SQLText {
    let (image, number) = (analyzer.planner.image, SQLText(parameter: parameter))
    let cases = image.leaves(of: table.id).compactMap { leaf -> SQLText? in
      guard isRowwise, statement.onConflict != nil, let column = image.pieceKey(of: leaf.id)?.column else { return nil }
      return
        " WHEN \(leaf.id.rawValue) THEN ifnull(\(name: table.columns[column - 1].name), NULL) IS \(parameter: column)"
    }
    guard !cases.isEmpty else { return number }
    let isMisplaced: SQLText = "CASE \(slot: .tableOID(0))\(cases.joined(separator: "")) END"
    let refusal: SQLText = "pg_raise('\(trusted: SQLState.misplacedRow.rawValue)', 'the row belongs to another piece')"
    return "CASE WHEN \(number) >= 0 THEN \(number) WHEN \(isMisplaced) THEN \(refusal) ELSE ~\(number) END"
  }
}

extension SQLState {
  /// A guest would stay in a piece that is not its own. Clients never see it.
  package static let misplacedRow = SQLState(rawValue: "23K02")
}
