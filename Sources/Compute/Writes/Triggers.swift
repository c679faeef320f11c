import EventLoop
import Metadata
import PlanAdmission
import Planning
import SQLAnalysis
import SQLRoutines
import SQLTypes
import SessionCore

/// Finds the triggers for an event, and runs them now or at the end of the transaction.
@LoopActor
package struct Triggers {
  package let session: SessionState

  /// - Parameter columns: those that an UPDATE assigns.
  package func armed(
    _ moment: Trigger.Kind, _ event: Trigger.Kind, on relation: ObjectID, columns: Set<ExactText> = [],
    rowType: SQLType = .record
  )
    -> [ArmedTrigger]
  {
    guard !session.isAltering else { return [] }
    // An import also brings the rows that ENABLE ALWAYS triggers have written at its source.
    if session.isImporting { return [] }
    let (image, firing) = (session.image, ["A", session.statementSettings.isReplica ? "R" : "O"])
    return image.triggers(of: relation).filter {
      guard let trigger = $0.trigger, trigger.kind.moment == moment, firing.contains(trigger.firing) else {
        return false
      }
      if session.routines.isKeyAction, image.mysqlOrder(of: $0) != nil { return false }
      return event != .update || trigger.columns.isEmpty
        || trigger.columns.contains { columns.contains($0) || isRecomputed($0, of: relation, assigning: columns) }
    }.compactMap { ArmedTrigger($0, on: relation, event, rowType: rowType, session.callGraph) }
  }

  /// Whether UPDATE OF counts a generated column as assigned. A BEFORE trigger could change any of its inputs.
  private func isRecomputed(_ name: String, of relation: ObjectID, assigning assigned: Set<ExactText>) -> Bool {
    guard let columns = session.image.tables[relation]?.columns,
      let expression = columns.first(where: { $0.isGenerated && $0.name == name })?.defaultExpression
    else { return false }
    return columns.contains { assigned.contains($0.name) && StoredExpression(expression).reads($0.name) }
      || session.image.triggers(of: relation).contains {
        $0.trigger?.kind.isSuperset(of: [.before, .row, .update]) == true
      }
  }

  /// For each firing, the row to go on with.
  @discardableResult
  package func fire(_ firings: [Firing]) async throws(SQLError) -> [[StoredValue]?] {
    guard firings.contains(where: { !$0.triggers.isEmpty }) else { return firings.map { $0.new ?? $0.old } }
    guard firings.contains(where: { $0.triggers.contains(where: \.isDecidedBeforeCall) }) else {
      return try await call(firings)
    }
    var rows: [[StoredValue]?] = []
    for firing in firings { rows.append(try await fireOneByOne(firing)) }
    return rows
  }

  /// Evaluates each WHEN outside its trigger, so that `pg_trigger_depth()` is that of the statement.
  private func fireOneByOne(_ firing: Firing) async throws(SQLError) -> [StoredValue]? {
    var step = firing
    for armed in firing.triggers {
      step.triggers = [armed]
      if armed.isDecidedBeforeCall,
        try await !session.interpreting({ [step] in try $0.skippedTriggers(of: step) }).isEmpty
      {
        continue
      }
      let row = try await call([step])[0]
      if row == nil, armed.trigger.kind.contains(.row) { return nil }
      if step.new != nil { step.new = row }
    }
    return step.new ?? step.old
  }

  private func call(_ firings: [Firing]) async throws(SQLError) -> [[StoredValue]?] {
    guard let frozen = session.scope?.frozenValues else { return try await interpret(firings) }
    frozen.refresh(session)
    var rows: [[StoredValue]?] = []
    // A later row could restore the value. If triggers may change settings, the write is stepwise already.
    for batch in frozen.hasVariables ? firings.map({ [$0] }) : [firings] {
      rows += try await interpret(batch)
      // The search comes after BEFORE STATEMENT triggers.
      let isForRows = batch.contains { $0.old != nil || $0.new != nil }
      if isForRows { try await frozen.check(session) } else { frozen.refresh(session) }
    }
    return rows
  }

  private func interpret(_ firings: [Firing]) async throws(SQLError) -> [[StoredValue]?] {
    session.routines.triggerDepth += 1
    defer { session.routines.triggerDepth -= 1 }
    return try await session.interpreting { try $0.fire(firings) }
  }

  /// Runs AFTER triggers, except the deferred ones, which it notes.
  func fireOrDefer(_ firings: [Firing]) async throws(SQLError) {
    guard let transaction = session.transaction else { return }
    var now = firings
    for (place, firing) in firings.enumerated() {
      let later = firing.triggers.filter {
        $0.trigger.isDeferrable && transaction.references.defers($0.id, initially: $0.trigger.isDeferred)
      }
      guard !later.isEmpty else { continue }
      transaction.pending.triggers.append(Firing(later, old: firing.old, new: firing.new))
      now[place].triggers.removeAll { armed in later.contains { $0 === armed } }
    }
    try await fire(now)
  }

  /// Runs those of the noted triggers that are not deferred any more.
  package func fireDue() async throws(SQLError) {
    guard let transaction = session.transaction else { return }
    try await fireOrDefer(takePending(of: transaction))
  }

  /// Removes the deferred firings and returns them, without the triggers that have been dropped since.
  package func takePending(of transaction: SessionTransaction) -> [Firing] {
    let image = session.image
    var firings = exchange(&transaction.pending.triggers, with: [])
    for place in firings.indices {
      firings[place].triggers.removeAll { armed in
        !image.triggers(of: armed.relation).contains { $0.id == armed.id }
      }
    }
    return firings
  }
}

extension ArmedTrigger {
  fileprivate var isDecidedBeforeCall: Bool { conditionUsesState && !isDecidedAtWrite }
}
