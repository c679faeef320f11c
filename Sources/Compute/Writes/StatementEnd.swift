import EventLoop
import KeyConstraints
import Metadata
import Planning
import PlanAdmission
import SQLAnalysis
import SQLRoutines
import SQLTypes
import SessionCore

/// What waits until all parts of a statement have written their rows: the actions of foreign keys, the checks of keys and the AFTER
/// triggers. As in PostgreSQL they form one queue, and the writes of actions join it at the back.
///
/// If no trigger can tell (`ActionObservers`), all actions run first, in batches and depth first.
@LoopActor
package final class StatementEnd {
  struct TableEvent: Hashable {
    var table: ObjectID
    var event: Trigger.Kind
  }

  typealias Transition = (old: [[StoredValue]], new: [[StoredValue]])

  /// Writes of one `TableEvent` that share their transition tables, and fire the statement triggers once.
  final class WriteGroup {
    var lastWrite: ObjectIdentifier?
    var rows: Transition = ([], [])
    /// Set once a trigger has seen the transition tables. Later writes then begin a new group.
    var isClosed = false
  }

  private enum Work {
    case rows(WrittenRows)
    case batch(ActionBatch)
    case statementTriggers(RowwiseWrite)
  }

  private let writes: WriteExecution
  private var session: SessionState { writes.session }
  package let scope: StatementScope
  private var queue: [Work] = []
  private var groups: [TableEvent: WriteGroup] = [:]
  /// The foreign keys whose actions wait for their place in the queue; empty if all actions run first.
  private var queuedActions: Set<ObjectID> = []
  private var isBreadthFirst: Bool { !queuedActions.isEmpty }
  /// Checks that have failed for rows which an action may still change.
  private var repeatedChecks: [CheckedKeys] = []
  private var newReferences: NewReferences?
  /// The tables that the running chain of actions has updated since a delete: see `Dialect.restrictsReturningActions`.
  private var updatedSinceDelete: Set<ObjectID> = []
  /// By table: the statement triggers of its last UPDATE.
  var updateTriggers: [ObjectID: [ObjectID]] = [:]
  var tracked = TrackedRows()

  package init(_ writes: WriteExecution, _ scope: StatementScope) { (self.writes, self.scope) = (writes, scope) }

  package func add(_ keys: CheckedKeys) { add(WrittenRows(keys: [keys])) }

  func add(_ rows: WrittenRows) { if !rows.keys.isEmpty || rows.write != nil { queue.append(.rows(rows)) } }

  func hasBegun(_ event: TableEvent) -> Bool { groups[event]?.isClosed == false }

  func addStatementTriggers(of write: RowwiseWrite) {
    for key in write.tableEvents {
      let group = (hasBegun(key) ? groups[key] : nil) ?? WriteGroup()
      (groups[key], write.groups[key.event], group.lastWrite) = (group, group, ObjectIdentifier(write))
      guard let rows = write.transitions?.removeValue(forKey: key.event) else { continue }
      group.rows.old += rows.old
      group.rows.new += rows.new
    }
    queue.append(.statementTriggers(write))
  }

  package func run() async throws(SQLError) {
    guard !queue.isEmpty else { return }
    if !session.image.attachments.isEmpty { try await chooseOrder() }
    newReferences = findNewReferences()
    if !isBreadthFirst { try await carryOutActions(from: 0) }
    while !queue.isEmpty {
      for work in exchange(&queue, with: []) {
        switch work {
        case .rows(let rows): try await finish(rows)
        case .batch(let batch): for rows in try await batch.sortedByParent(session) { try await finish(rows) }
        case .statementTriggers(let write): try await write.fireStatementTriggers()
        }
      }
    }
    queuedActions = []
    try await checkReferences(exchange(&repeatedChecks, with: []))
    try await newReferences.take()?.check()
  }

  private func findNewReferences() -> NewReferences? {
    var keys: [CheckedKeys] = []
    for case .rows(let rows) in queue where rows.keys.contains(where: { !$0.newReferences.isEmpty }) {
      keys += rows.keys
    }
    return keys.isEmpty ? nil : NewReferences(of: keys, writes.keyAccess(scope))
  }

  private func chooseOrder() async throws(SQLError) {
    var (keys, waiting) = ([CheckedKeys](), [ArmedTrigger]())
    for case .rows(let rows) in queue { keys += rows.keys.filter(\.hasChanges) }
    guard !keys.isEmpty else { return }
    for work in queue {
      switch work {
      case .rows(let rows): waiting += rows.triggers
      case .batch: break
      case .statementTriggers(let write): waiting += write.plan.events.flatMap { write.triggers([], $0, on: nil) }
      }
    }
    let observers = try await ActionObservers(of: keys, writes, scope)
    if try await observers.needBreadthFirst(waiting) { queuedActions = Set(observers.actions.map(\.reference.key.id)) }
  }

  // MARK: The rows of one write

  private func finish(_ rows: WrittenRows) async throws(SQLError) {
    var alternates = false
    if isBreadthFirst {
      let observers = try await ActionObservers(of: rows.keys, writes, scope)
      if try await !observers.needTurns(rows.triggers) {
        for keys in rows.keys { try await carryOutActions(for: keys) }
      } else if try await observers.allowSortedBatches(rows.triggers) {
        try await carryOutInBatches(observers.actions.filter(\.isDirect), for: rows.keys[0])
      } else if rows.triggers.isEmpty {
        try await takeTurns(rows, withActions: true, withChecks: false)
      } else {
        alternates = true
      }
    }
    for keys in rows.keys { try await UniqueKeyChecks(writes.keyAccess(scope)).check(keys) }
    // Later writes have their own checks. So a row needs a check in its turn only if a key is violated now.
    var isViolated = false
    do { try await checkReferences(rows.keys) } catch {
      guard error.sqlState == .foreignKeyViolation else { throw error }
      if !alternates, try await !triggersMayResolveViolation(rows) { throw error }
      isViolated = true
    }
    if alternates || isViolated {
      try await takeTurns(rows, withActions: alternates, withChecks: isViolated)
      if isViolated { try await checkReferences(rows.keys) }
    } else {
      try await rows.forEachBatch { (batch) throws(SQLError) in try await rows.write?.fireAfter(.row, batch) }
    }
  }

  private func takeTurns(_ rows: WrittenRows, withActions: Bool, withChecks: Bool) async throws(SQLError) {
    try await rows.forEachTurn(in: session.image) { (turn) throws(SQLError) in
      if let row = turn.row { try await rows.write?.fireTriggers(of: row, beforeKeys: true) }
      if let keys = turn.keys {
        if withActions, turn.swapsKeys { try await KeyActions(writes.keyAccess(scope)).refuseSwap(of: keys) }
        if withActions { try await carryOutActions(for: keys) }
        if withChecks { try await checkReferences([keys]) }
      }
      if let row = turn.row { try await rows.write?.fireTriggers(of: row, beforeKeys: false) }
    }
  }

  private func triggersMayResolveViolation(_ rows: WrittenRows) async throws(SQLError) -> Bool {
    let references = rows.keys.flatMap {
      $0.checks.referencing.map(\.reference) + $0.checks.referenced.map(\.reference)
    }
    return try await writes.triggers.mayUse(
      references.flatMap { [$0.tableID, $0.key.referencedTableID] }, rows.triggers)
  }

  private func checkReferences(_ all: [CheckedKeys]) async throws(SQLError) {
    for keys in all {
      if isBreadthFirst, keys.hasChanges {
        try await AutomaticMirrors(session).wait(for: keys.mirrorKeys(in: session.image), of: keys.checks.tableID)
      }
      do { try await ForeignKeyChecks(writes.keyAccess(scope)).check(keys) } catch {
        // The row may have kept a key whose action is still queued. PostgreSQL does not check unchanged keys.
        guard error.sqlState == .foreignKeyViolation, error.cause != .stillReferenced,
          let key = keys.checks.referencing.map(\.reference.key).first(where: { $0.name == error.constraint }),
          queuedActions.contains(key.id)
        else { throw error }
        repeatedChecks.append(keys)
      }
    }
  }

  // MARK: Actions

  /// Runs the writes of a foreign key's action. Depth first, it also runs the actions that follow from each, because two ways can
  /// lead to the same rows: see `CascadeOrder`.
  private func cascade(_ statements: [BoundKeyStatement], on table: TableDefinition) async throws(SQLError) {
    let owner = table.ownerID == session.roleID ? nil : session.image.roles[table.ownerID]?.name
    if let owner { try session.settings.enter(as: owner) }
    let outer = exchange(&session.routines.isKeyAction, with: true)
    // PostgreSQL's actions are triggers, which all run at one depth.
    let depth = session.routines.triggerDepth
    if !outer { session.routines.triggerDepth += 1 }
    let updated = updatedSinceDelete
    if session.dialect.restrictsReturningActions,
      !updated.isEmpty || statements.contains(where: \.statement.resetsAfterDelete)
    {
      updatedSinceDelete.insert(table.id)
    }
    defer {
      updatedSinceDelete = updated
      (session.routines.isKeyAction, session.routines.triggerDepth) = (outer, depth)
      if owner != nil { session.settings.leave() }
    }
    let writes = [PlannedWrite(table: table.id, events: [.update, .delete])]
    let marksStart = scope.startSavepoint != nil && TriggersOfWrites(writes, in: session.image).includeStable
    for statement in statements {
      let first = queue.count
      try await write(statement, marksStart: marksStart)
      if !isBreadthFirst { try await carryOutActions(from: first) }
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

  private func carryOutInBatches(_ actions: [PossibleAction], for keys: CheckedKeys) async throws(SQLError) {
    for parents in keys.batches(ofRows: session.services.batches.keys) {
      let first = queue.count
      try await carryOutActions(for: parents)
      var (batch, rest) = (ActionBatch(parents: parents, references: actions.map(\.reference)), [Work]())
      for work in queue[first...] {
        if case .rows(let rows) = work { batch.written.append(rows) } else { rest.append(work) }
      }
      queue.replaceSubrange(first..., with: [.batch(batch)] + rest)
    }
  }

  private func carryOutActions(from first: Int) async throws(SQLError) {
    for place in first..<queue.count {
      guard case .rows(let rows) = queue[place] else { continue }
      for keys in rows.keys { try await carryOutActions(for: keys) }
    }
  }

  private func carryOutActions(for keys: CheckedKeys) async throws(SQLError) {
    // From now on, the row locks keep new copies from being made.
    if keys.hasChanges {
      try await AutomaticMirrors(session).wait(for: keys.mirrorKeys(in: session.image), of: keys.checks.tableID)
    }
    try await newReferences?.noteActions(for: keys)
    let actions = KeyActions(writes.keyAccess(scope), restricted: updatedSinceDelete)
    try await actions.run(keys, oldestFirst: isBreadthFirst) {
      (statements, table) throws(SQLError) in
      try await cascade(statements, on: table)
    }
  }
}
