import Metadata
import RowStreams
import SQLTypes
import SessionModel

// Updated rows that are removed and inserted again: in another partition or piece, or because unique keys shift. Foreign keys see an
// UPDATE. For a row that changes its partition, PostgreSQL's triggers see a DELETE and an INSERT too.
extension RowwiseWrite {
  /// Returns the changes that are complete. `reinsert` completes the others.
  func move(_ given: [Change]) async throws -> [Change] {
    guard !given.isEmpty else { return [] }
    guard !plan.returnsRowNumbers else { throw SQLError.unknownRowNumber }
    let changes = numbered(given)
    guard plan.conflict == nil || !changes.contains(where: \.leavesPartition) else {
      throw SQLError(.featureNotSupported, "ON CONFLICT DO UPDATE cannot move a row to another partition")
    }
    if changes.contains(where: { $0.leavesTablet && !$0.leavesPartition }) { try checkMayChangePiece() }
    guard !changes.contains(where: meetsTriggers) else {
      var moved: [Change] = []
      for change in changes { moved += try await moveThroughTriggers(change) }
      return moved
    }
    let gone = try await sendChanges(changes, removes: true)
    guard plan.reinsertsRows else { return try await arrive(gone) }
    let rows = gone.map { change -> [StoredValue] in
      let head: [StoredValue] = [change.leaf?.storedID ?? .null, .integer(Int64(change.moveNumber))]
      return [head, change.old ?? [], change.new ?? [], change.others].flatMap(\.self)
    }
    guard let width = rows.first?.count else { return [] }
    removed = removed ?? RowStore(columnCount: width, session)
    try await removed?.append(RowBatch(columnCount: width, rows: rows))
    return []
  }

  func reinsert() async throws {
    guard let removed = removed.take() else { return }
    let (slices, leaves, width) = (removed.slices(scope.cancellation), leaves, plan.table.columns.count)
    while let rows = try await slices.next() {
      let changes = rows.map { row in
        var rest = row
        let (leaf, number) = (leaves[rest.removeFirst()], rest.removeFirst().integerValue ?? 0)
        return Change(
          event: .update, leaf: leaf, old: Array(rest.take(width)), new: Array(rest.take(width)),
          others: Array(rest), moveNumber: UInt64(number))
      }
      try await countingEarlierRows(of: changes) { try await record(arrive($0)) }
    }
  }

  /// As in PostgreSQL, a row that changes its partition is published as a delete and an insert.
  private func numbered(_ given: [Change]) -> [Change] {
    guard !Publications(of: session.databaseID, session.image).all.isEmpty,
      let first = session.transaction?.takeChangeNumbers(given.count)
    else { return given }
    var changes = given
    for place in changes.indices where !changes[place].leavesPartition {
      changes[place].moveNumber = first + UInt64(place)
    }
    return changes
  }

  private func meetsTriggers(_ change: Change) -> Bool {
    showsMove(change) && [change.departure, change.arrival].contains { !firing(rowMoment, $0).triggers.isEmpty }
  }

  private func showsMove(_ change: Change) -> Bool { change.leavesPartition && !hasMySQLTriggers }

  private func moveThroughTriggers(_ given: Change) async throws -> [Change] {
    guard given.leavesTablet else { return try await write([given]) }
    guard given.leavesPartition else { return try await arrive(sendChanges([given], removes: true)) }
    guard try await writes.triggers.fire([firing(rowMoment, given.departure)])[0] != nil,
      var change = try await sendChanges([given], removes: true).first
    else { return [] }
    change.new = try await writes.triggers.fire([firing(rowMoment, change.arrival)])[0]
    guard change.new == nil else {
      var arrivals = [change.arrival]
      try await computeColumns(of: &arrivals)
      try await testComputedChecks(on: arrivals)
      change.new = arrivals[0].new
      return try await arrive([change])
    }
    noteKeys(of: change.departure)
    try await noteTriggers(of: change.departure)
    return []
  }

  private func arrive(_ moved: [Change]) async throws -> [Change] {
    var changes = moved
    let indexValues = try await computeIndexValues(ofMoved: &changes)
    let inserted = try await sendInserts(changes, indexValues: indexValues, isChecked: plan.table.partitioning != nil)
    // The insertion of an upsert skips rows in conflict.
    guard inserted.count == changes.count else {
      throw SQLError(.uniqueViolation, "duplicate key value violates a unique constraint of \"\(plan.table.name)\"")
    }
    var arrived: [Change] = []
    for (given, written) in zip(changes, inserted) {
      var change = given
      (change.new, change.destination) = (written.new, written.leaf)
      noteKeys(of: change)
      if plan.skipping != nil { try await checkAtOnce([change]) }
      if showsMove(change) {
        try await noteTriggers(of: change.departure, step: .departure, movedTo: change.new)
        try await noteTriggers(of: change.arrival, step: .arrival)
      }
      try await noteTriggers(of: change, step: showsMove(change) ? .keyChange : nil)
      change.leaf = change.destination
      arrived.append(change)
    }
    return arrived
  }
}

extension RowwiseWrite.Change {
  var leavesTablet: Bool { destination?.tabletID != leaf?.tabletID }
  var leavesPartition: Bool { destination?.tableID != leaf?.tableID }
  fileprivate var departure: Self { Self(event: .delete, leaf: leaf, key: key, old: old, position: position) }
  fileprivate var arrival: Self { Self(event: .insert, leaf: destination, new: new, position: position) }
}
