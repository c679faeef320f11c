import EventLoop
import Metadata
import SQLPlan
import SQLTypes

/// Carries out ON DELETE and ON UPDATE, except for NO ACTION. Their writes run as the owner of the referring table.
@LoopActor
struct KeyActions {
  private typealias Reference = ReferenceChecks.Reference
  private typealias Changes = [CheckedKeys.Change]

  let session: ComputeSession
  let end: StatementEnd
  private var checks: ForeignKeyChecks { session.foreignKeyChecks }

  /// Follows the deleted and the changed keys in the rounds of `CascadeOrder`.
  func run(_ keys: CheckedKeys) async throws(SQLError) {
    let groups = checks.groups(of: keys).filter { $0.action(for: $1) != .noAction }
    guard !groups.isEmpty, checks.areMade(for: keys.checks) else { return }
    var order = CascadeOrder()
    for (reference, changes) in groups where changes.count > 1 && cascades(changes, reference) {
      guard let parent = session.image.tables[reference.key.referencedTableID] else { continue }
      order.add(changes, types: reference.key.referencedColumns.map { parent.columns[$0 - 1].type })
    }
    let rounds = order.rounds()
    let byRound = groups.map { reference, changes in
      (reference, Dictionary(grouping: changes) { $0.new == nil ? 0 : rounds[$0.row] ?? 0 })
    }
    for round in [0] + Set(rounds.values).sorted() {
      for (reference, all) in byRound {
        guard let changes = all[round] else { continue }
        if round == CascadeOrder.cyclic, cascades(changes, reference) {
          try await refuseCycle(changes, reference)
        } else {
          try await act(on: changes, reference)
        }
      }
    }
  }

  private func cascades(_ changes: Changes, _ reference: Reference) -> Bool {
    changes[0].new != nil && reference.key.options.onUpdate == .cascade
  }

  /// Throws 0A000 if rows refer to keys that were swapped. PostgreSQL and MySQL refuse every swap, as a duplicate key.
  private func refuseCycle(_ changes: Changes, _ reference: Reference) async throws(SQLError) {
    guard try await !checks.used(changes.map(\.old), reference, end.scope).isEmpty else { return }
    throw SQLError(
      .featureNotSupported,
      "swapping keys is not supported with ON UPDATE CASCADE of foreign key \"\(reference.key.name)\"",
      hint: "First give one of the rows an unused key, in a statement of its own.", constraint: reference.key.name)
  }

  private func act(on changes: Changes, _ reference: Reference) async throws(SQLError) {
    guard let table = session.image.tables[reference.tableID] else { return }
    guard reference.action(for: changes) != .restrict else {
      return try await checks.refuse(checks.used(changes.map(\.old), reference, end.scope), reference, end.scope)
    }
    let owner = table.ownerID == session.roleID ? nil : session.image.roles[table.ownerID]?.name
    if let owner { try session.settings.enter(as: owner) }
    let outer = exchange(&session.routines.isKeyAction, with: true)
    // PostgreSQL's actions are triggers, which all run at one depth.
    let depth = session.routines.triggerDepth
    if !outer { session.routines.triggerDepth += 1 }
    defer {
      (session.routines.isKeyAction, session.routines.triggerDepth) = (outer, depth)
      if owner != nil { session.settings.leave() }
    }
    for statement in statements(for: changes, reference, table) { try await end.cascade(statement) }
  }

  private func statements(for changes: Changes, _ reference: Reference, _ table: TableDefinition) -> [InternalStatement]
  {
    let (key, isDelete, action) = (reference.key, changes[0].new == nil, reference.action(for: changes))
    guard isDelete || action != .cascade else { return updates(following: changes, key, table) }
    let columns = isDelete && !key.setColumns.isEmpty ? key.setColumns : key.columns
    let assignments = checks.names(columns, of: table).map { "\($0) = \(action == .setNull ? "NULL" : "DEFAULT")" }
    let write =
      action == .cascade
      ? "DELETE FROM \(checks.text(of: table))"
      : "UPDATE \(checks.text(of: table)) SET \(assignments.joined(separator: ", "))"
    return KeyCondition.parts(changes.map(\.old), of: session.services.batches.keys).map { part in
      let condition = checks.condition(key, of: table, keys: part)
      return .keys("\(write) WHERE \(condition.sql)", condition.values)
    }
  }

  /// One for each key, as each has its own new value.
  private func updates(following changes: Changes, _ key: ForeignKeyDefinition, _ table: TableDefinition)
    -> [InternalStatement]
  {
    guard let other = session.image.tables[key.referencedTableID] else { return [] }
    let names = checks.names(key.columns, of: table)
    let assignments = names.enumerated().map { "\($1) = $\(names.count + $0 + 1)" }.joined(separator: ", ")
    // New values have the types of the referenced columns, whose range may be larger.
    let types = names.map { _ in UInt32(0) } + key.referencedColumns.map { other.columns[$0 - 1].type.oid }
    return changes.map { change in
      let condition = checks.condition(key, of: table, keys: [change.old])
      return .keys(
        "UPDATE \(checks.text(of: table)) SET \(assignments) WHERE \(condition.sql)",
        condition.values + (change.new ?? []), types: types)
    }
  }
}
