import EventLoop
import Metadata
import SQLPlan
import SQLRoutines
import SQLTypes

/// What a transaction does at its end, besides the checks of foreign keys.
struct PendingWork {
  var triggers: [Firing] = []
  var notifications: [Notification] = []
  /// The channels that the session listens to after the commit; nil if they stay.
  var channels: Set<ExactText>?

  var isSilent: Bool { notifications.isEmpty && channels == nil }
}

/// Finds the triggers for an event, and runs them now or at the end of the transaction.
@LoopActor
package struct Triggers {
  package let session: ComputeSession

  /// - Parameter columns: those that an UPDATE assigns.
  package func armed(
    _ moment: Trigger.Kind, _ event: Trigger.Kind, on relation: ObjectID, columns: Set<ExactText> = [],
    rowType: SQLType = .record
  )
    -> [ArmedTrigger]
  {
    guard !session.isAltering else { return [] }
    let (image, firing) = (session.image, ["A", session.isReplica ? "R" : "O"])
    return image.triggers(of: relation).filter {
      guard let trigger = $0.trigger, trigger.kind.moment == moment, firing.contains(trigger.firing) else {
        return false
      }
      if session.routines.isKeyAction, image.mysqlOrder(of: $0) != nil { return false }
      return event != .update || trigger.columns.isEmpty || trigger.columns.contains { columns.contains($0) }
    }.compactMap { ArmedTrigger($0, on: relation, event, rowType: rowType, image) }
  }

  /// For each firing, the row to go on with.
  @discardableResult
  package func fire(_ firings: [Firing]) async throws(SQLError) -> [[StoredValue]?] {
    guard firings.contains(where: { !$0.triggers.isEmpty }) else { return firings.map { $0.new ?? $0.old } }
    session.routines.triggerDepth += 1
    defer { session.routines.triggerDepth -= 1 }
    return try await session.interpreting { try firings.map($0.fire) }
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
  func fireDue() async throws(SQLError) {
    guard let transaction = session.transaction else { return }
    try await fireOrDefer(exchange(&transaction.pending.triggers, with: []))
  }
}

extension ComputeSession {
  package var triggers: Triggers { Triggers(session: self) }
  /// ALTER TABLE reads and rewrites all rows, without policies and triggers.
  var isAltering: Bool { definitionStatement != nil && definitionName == "ALTER TABLE" }
  /// Runs a write in PostgreSQL's SQL as a part of ALTER TABLE, in the running transaction block.
  package func rewriteRows(_ sql: String) async throws(SQLError) {
    let outer = (definitionName, definitionStatement)
    (definitionName, definitionStatement) = (
      "ALTER TABLE", SchemaStatement(text: sql, principal: user, startedMicroseconds: services.clock())
    )
    defer { (definitionName, definitionStatement) = outer }
    try await inScope { (scope) throws(SQLError) in _ = try await runner.write(InternalStatement(sql), scope) }
  }

  var isReplica: Bool { statementSettings.isReplica }
}
