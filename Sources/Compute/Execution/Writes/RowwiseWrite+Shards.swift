import Metadata
import SQLPlan
import SQLTypes
import SessionModel

// How a rowwise write finds and changes the rows on the shards.
extension RowwiseWrite {
  /// The rows to change, locked. Those that no action takes have no event.
  func find(_ search: RowwisePlan.Search, _ values: [StoredValue]) async throws -> [Change] {
    let rows = try await session.writes.rowsToChange(search.query, search.rowLocks, of: search.relation, values, scope)
    let leaves = Dictionary(
      (search.relation?.tablets ?? []).map { (StoredValue.integer(Int64($0.tabletID.rawValue)), $0) }
    ) { first, _ in first }
    var (changes, seen) = ([Change](), Set<[StoredValue]>())
    for place in 0..<rows.rowCount {
      if place % WriteExecution.sliceRows == WriteExecution.sliceRows - 1 { await session.writes.nextTurn() }
      var rest = rows[place]
      func take(_ count: Int) -> [StoredValue] {
        defer { rest = rest.dropFirst(count) }
        return Array(rest.prefix(count))
      }
      let (identity, event) = (
        take(1 + search.keyCount), take(1)[0].integerValue.map { search.actions[Int($0)].event } ?? []
      )
      let (old, new) = (take(plan.table.columns.count), take(search.hasNewRows ? plan.table.columns.count : 0))
      if event == .insert {
        changes.append(Change(event: event, leaf: try leaf(for: new), new: new))
      } else if plan.isView || event.isEmpty || seen.insert(identity).inserted {
        changes.append(
          Change(
            event: event, leaf: leaves[identity[0]], key: Array(identity.dropFirst()), old: old,
            new: event == .update ? new : nil, others: Array(rest)))
      } else if search.isMerge {
        throw SQLError(
          .cardinalityViolation, "MERGE command cannot affect row a second time",
          hint: "Make sure that at most one row of the source matches each row of the target.")
      }
    }
    return changes
  }

  func leaf(for row: [StoredValue]) throws -> TabletTarget? {
    try plan.insertion.map { $0.router.tree.leaves[try $0.router.leaf(for: row)] }
  }

  func sendInserts(_ changes: [Change]) async throws -> [Change] {
    guard let insertion = plan.insertion else { return [] }
    let fragments = try await session.writes.routed(insertion, changes.compactMap(\.new), parameters)
    return try await send(fragments, .insert, insertion.checks, width: plan.table.columns.count).map {
      Change(event: .insert, leaf: try leaf(for: $0), new: $0)
    }
  }

  func sendChanges(_ given: [Change]) async throws -> [Change] {
    var (changes, event, fragments) = (given, given[0].event, [WriteFragment]())
    guard let keyed = plan.changes[event] else { return [] }
    for (leaf, places) in Dictionary(
      grouping: changes.indices, by: { changes[$0].leaf?.tabletID ?? TabletID(rawValue: 0) }
    ).sorted(by: { $0.key < $1.key }) {
      guard let fragment = keyed.fragment(tabletID: leaf, parameters: parameters) else {
        throw SQLError.heldMovingTable
      }
      let common = try await session.expressions.evaluate(fragment.parameters)
      let rows = places.map { place in
        let old = changes[place].old ?? []
        return [changes[place].key, old, changes[place].new ?? old, [.integer(Int64(place))], common].flatMap { $0 }
      }
      fragments += fragment.forAllCopies.map { WriteFragment(fragment: $0, rows: rows) }
    }
    let written = try await send(fragments, event, keyed.checks, width: plan.table.columns.count + 1)
    guard written.count == changes.count else {
      throw SQLError(
        SQLState(rawValue: "27000"),
        "tuple to be \(event == .update ? "updated" : "deleted") was already modified by an operation triggered by the current command",
        hint: "Change other rows in an AFTER trigger.")
    }
    for row in written where event == .update { changes[Int(row.last?.integerValue ?? 0)].new = row.dropLast() }
    return changes
  }

  private func send(_ fragments: [WriteFragment], _ event: Trigger.Kind, _ checks: ReferenceChecks?, width: Int)
    async throws -> [[StoredValue]]
  {
    var sent = WriteOutcome(columnCount: width, checks: checks)
    if let known = keys.removeValue(forKey: event) { sent.keys = known }
    try await session.writes.send(fragments, &sent, scope, mayCommit: false)
    keys[event] = sent.keys
    return sent.rows?.rows ?? []
  }

  /// Updates that lead to another partition: triggers see a DELETE and an INSERT too.
  func move(_ changes: [Change]) async throws -> [Change] {
    guard changes.isEmpty || plan.conflict == nil && plan.changes[.delete]?.checks == nil else {
      throw SQLError(
        .featureNotSupported, "this statement cannot move a row to another partition",
        detail: "It has ON CONFLICT, or it runs row by row on a table that foreign keys refer to.")
    }
    var moved: [Change] = []
    for var change in changes {
      guard
        try await !write(passTriggers([Change(event: .delete, leaf: change.leaf, key: change.key, old: change.old)]))
          .isEmpty,
        let arrived = try await write(
          passTriggers([Change(event: .insert, leaf: change.new.flatMap(leaf), new: change.new)])
        ).first
      else { continue }
      (change.leaf, change.new) = (arrived.leaf, arrived.new)
      moved.append(change)
    }
    return moved
  }

  /// ON CONFLICT DO UPDATE. Others may delete the row in the way before it is locked.
  func upsert(_ proposed: Change) async throws {
    guard let (search, count) = plan.conflict, let new = proposed.new else { return }
    for _ in 0..<20 {
      let inserted = try await write([proposed])
      guard inserted.isEmpty else { return try await record(inserted) }
      guard let found = try await find(search, parameters.prefix(count) + new).first else { continue }
      guard session.dialect.upsertsRowTwice || found.old.map(upserted.contains) != true else {
        throw SQLError(.cardinalityViolation, "ON CONFLICT DO UPDATE command cannot affect row a second time")
      }
      return try await apply(found.event.isEmpty ? [] : [found])
    }
    throw SQLError(.serializationFailure, "could not serialize access due to concurrent update")
  }
}
