import EventLoop
import KeyConstraints
import Metadata
import Planning
import SQLPlan
import SQLRoutines
import SQLTypes
import SessionCore

/// What waits until all parts of a statement have written their rows: first the actions of foreign keys, then the checks of keys
/// and the AFTER triggers, in the order of the writes. The writes of actions join the same queue.
@LoopActor
package final class StatementEnd {
  /// Statement triggers fire once for each of these, however many writes a statement has.
  struct TableEvent: Hashable {
    var table: ObjectID
    var event: Trigger.Kind
  }

  typealias Transition = (old: [[StoredValue]], new: [[StoredValue]])

  private enum Work {
    case keys(CheckedKeys)
    case triggers(RowwiseWrite)
  }

  private let writes: WriteExecution
  private var session: SessionState { writes.session }
  package let scope: StatementScope
  private var queue: [Work] = []
  /// The last write with triggers for each.
  private var lastWrites: [TableEvent: ObjectIdentifier] = [:]
  /// The rows for transition tables.
  var transitions: [TableEvent: Transition] = [:]
  /// By table: the statement triggers of its last UPDATE.
  var updateTriggers: [ObjectID: [ObjectID]] = [:]
  var tracked = TrackedRows()

  package init(_ writes: WriteExecution, _ scope: StatementScope) { (self.writes, self.scope) = (writes, scope) }

  package func add(_ keys: CheckedKeys) { queue.append(.keys(keys)) }

  func hasBegun(_ event: TableEvent) -> Bool { lastWrites[event] != nil }

  func addTriggers(of write: RowwiseWrite) {
    for event in write.tableEvents { lastWrites[event] = ObjectIdentifier(write) }
    queue.append(.triggers(write))
  }

  package func run() async throws(SQLError) {
    guard !queue.isEmpty else { return }
    if queue.count == 2, case .keys(let keys) = queue[0], case .triggers(let write) = queue[1],
      try await write.triggersTakeTurns(withActionsFor: keys)
    {
      try await write.fireRowTriggers(aroundActionsOf: keys.checks)
    } else {
      try await carryOutActions(from: 0)
    }
    for work in exchange(&queue, with: []) {
      switch work {
      case .keys(let keys): try await check(keys)
      case .triggers(let write):
        try await write.fireRowTriggers()
        let events = write.tableEvents.filter { lastWrites[$0] == ObjectIdentifier(write) }
        try await write.fireStatementTriggers(events.map(\.event))
      }
    }
  }

  func check(_ keys: CheckedKeys) async throws(SQLError) {
    try await UniqueKeyChecks(writes.keyAccess(scope)).check(keys)
    try await ForeignKeyChecks(writes.keyAccess(scope)).check(keys)
  }

  /// Runs the writes of a foreign key's action, and the actions that follow from each. Depth first, because two ways can lead to the
  /// same rows: see `CascadeOrder`.
  private func cascade(_ statements: [BoundKeyStatement], on table: TableDefinition) async throws(SQLError) {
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
    let writes = [PlannedWrite(table: table.id, events: [.update, .delete])]
    let marksStart = scope.startSavepoint != nil && TriggersOfWrites(writes, in: session.image).includeStable
    for statement in statements {
      let first = queue.count
      try await write(statement, marksStart: marksStart)
      try await carryOutActions(from: first)
    }
  }

  /// STABLE triggers see the rows from before the action if they fire during it, and from before the statement if they fire later.
  private func write(_ statement: BoundKeyStatement, marksStart: Bool) async throws(SQLError) {
    let outer = scope.startSavepoint
    let start = marksStart ? writes.transactions.markStart(of: scope) : nil
    defer {
      writes.transactions.forgetStart(start, of: scope)
      scope.startSavepoint = outer
    }
    try await writes.internalStatements.write(InternalStatement(statement), before: self)
  }

  private func carryOutActions(from first: Int) async throws(SQLError) {
    for place in first..<queue.count {
      guard case .keys(let keys) = queue[place] else { continue }
      try await carryOutActions(for: keys)
    }
  }

  func carryOutActions(for keys: CheckedKeys) async throws(SQLError) {
    try await KeyActions(writes.keyAccess(scope)).run(keys) { (statements, table) throws(SQLError) in
      try await cascade(statements, on: table)
    }
  }
}
