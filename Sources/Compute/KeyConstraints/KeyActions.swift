import EventLoop
import Metadata
import SQLPlanner
import SQLTypes

/// Carries out ON DELETE and ON UPDATE, except for NO ACTION.
@LoopActor
package struct KeyActions {
  private typealias Reference = ReferenceChecks.Reference
  private typealias Changes = [CheckedKeys.Change]

  /// Runs writes on a referring table as its owner, each with the actions that follow from it.
  package typealias Cascade = @LoopActor ([BoundKeyStatement], TableDefinition) async throws(SQLError) -> Void

  private var checks: ForeignKeyChecks { ForeignKeyChecks(access) }
  private let access: any KeyAccess
  private let restricted: Set<ObjectID>

  /// - Parameter restricted: tables whose foreign keys act as RESTRICT.
  package init(_ access: any KeyAccess, restricted: Set<ObjectID> = []) {
    (self.access, self.restricted) = (access, restricted)
  }

  /// Follows the deleted and the changed keys in the rounds of `CascadeOrder`.
  ///
  /// - Parameter oldestFirst: takes the foreign keys in the order of their creation, as PostgreSQL does.
  package func run(_ keys: CheckedKeys, oldestFirst: Bool, cascade: Cascade) async throws(SQLError) {
    var groups = groups(of: keys)
    guard !groups.isEmpty else { return }
    try keys.refuseMoves()
    if oldestFirst { groups.sort { $0.0.key.id.rawValue < $1.0.key.id.rawValue } }
    let rounds = order(of: groups).rounds()
    let byRound = groups.map { reference, changes in
      (reference, Dictionary(grouping: changes) { $0.new == nil ? 0 : rounds[$0.row] ?? 0 })
    }
    for round in [0] + Set(rounds.values).sorted() {
      for (reference, all) in byRound {
        guard let changes = all[round] else { continue }
        if round == CascadeOrder.cyclic, cascades(changes, reference) {
          try await refuseCycle(changes, reference)
        } else {
          try await act(on: changes, reference, cascade)
        }
      }
    }
  }

  /// For a row that swaps keys with others: throws 0A000 if a cascade would have to follow it.
  package func refuseSwap(of keys: CheckedKeys) async throws(SQLError) {
    for (reference, changes) in groups(of: keys) where cascades(changes, reference) {
      try await refuseCycle(changes, reference)
    }
  }

  /// The actions that may follow from these keys, directly or through other actions.
  package func possible(after keys: [CheckedKeys]) -> [PossibleAction] {
    let direct = keys.flatMap(groups).compactMap { PossibleAction($0, isDelete: $1[0].new == nil, isDirect: true) }
    return PossibleAction.reached(from: direct, in: access.image)
  }

  private func groups(of keys: CheckedKeys) -> [(Reference, Changes)] {
    let groups = checks.groups(of: keys).filter { $0.action(for: $1) != .noAction }
    return groups.isEmpty || access.checksReferences(of: keys.checks.tableID) ? groups : []
  }

  private func order(of groups: [(Reference, Changes)]) -> CascadeOrder {
    var order = CascadeOrder()
    for (reference, changes) in groups where changes.count > 1 && cascades(changes, reference) {
      guard let parent = access.image.tables[reference.key.referencedTableID] else { continue }
      order.add(changes, types: reference.key.referencedColumns.map { parent.columns[$0 - 1].type })
    }
    return order
  }

  private func cascades(_ changes: Changes, _ reference: Reference) -> Bool {
    changes[0].new != nil && reference.key.options.onUpdate == .cascade
  }

  /// Throws 0A000 if rows refer to keys that were swapped. PostgreSQL and MySQL refuse every swap, as a duplicate key.
  private func refuseCycle(_ changes: Changes, _ reference: Reference) async throws(SQLError) {
    guard try await !checks.used(changes.map(\.old), reference).isEmpty else { return }
    throw SQLError(
      .featureNotSupported,
      "swapping keys is not supported with ON UPDATE CASCADE of foreign key \"\(reference.key.name)\"",
      hint: "First give one of the rows an unused key, in a statement of its own.", constraint: reference.key.name)
  }

  private func act(on changes: Changes, _ reference: Reference, _ cascade: Cascade) async throws(SQLError) {
    guard let table = access.image.tables[reference.tableID] else { return }
    guard reference.action(for: changes) != .restrict, !restricted.contains(table.id) else {
      return try await checks.refuse(checks.used(changes.map(\.old), reference), reference)
    }
    try await cascade(statements(for: changes, reference, table), table)
  }

  private func statements(for changes: Changes, _ reference: Reference, _ table: TableDefinition) -> [BoundKeyStatement]
  {
    guard !cascades(changes, reference) else {
      // One statement for each key, as each has its own new value.
      return changes.map { reference.key.statement(.update, on: table, keys: [$0.old], newKey: $0.new ?? []) }
    }
    let action = reference.action(for: changes)
    let purpose: KeyStatement.ReferencePurpose =
      action == .cascade ? .delete : .reset(toNull: action == .setNull, isDelete: changes[0].new == nil)
    let size = hasStableBeforeTriggers(table) ? 1 : access.batchSize
    return BoundKeyStatement.batches(changes.map(\.old), of: size).map {
      reference.key.statement(purpose, on: table, keys: $0)
    }
  }

  /// Such a trigger sees what the action has done for earlier keys, because PostgreSQL runs a statement for each key.
  private func hasStableBeforeTriggers(_ table: TableDefinition) -> Bool {
    let image = access.image
    return image.family(of: table.id).flatMap { image.triggers(of: $0.id) }.compactMap(\.trigger).contains {
      guard $0.kind.contains([.before, .row]), let function = image.functions[$0.functionID] else { return false }
      return function.volatility != .volatile && !function.isMySQL
    }
  }
}
