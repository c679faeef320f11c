import Metadata
import SQLTree
import SQLPlanner
import SQLTypes

/// A trigger for one event on one relation.
package final class ArmedTrigger: Sendable {
  package let id: ObjectID
  package let name: String
  package let trigger: Trigger
  package let relation: ObjectID
  let rowType: SQLType
  /// Set if NEW and OLD have another order of columns than the rows of plans.
  private let reordered: TableDefinition?
  /// TG_NAME and the variables after it.
  let facts: [Value]
  package let conditionMayRead: Bool
  /// Whether its WHEN depends on more than the row. `Interpreter.fire` then leaves WHEN to `Interpreter.skippedTriggers`.
  package let conditionUsesState: Bool

  /// Whether it is an AFTER trigger whose WHEN could have another result by the time that the trigger runs.
  package var isDecidedAtWrite: Bool { conditionUsesState && trigger.kind.moment == .row }

  package init?(_ attachment: Attachment, on id: ObjectID, _ event: Trigger.Kind, rowType: SQLType, _ calls: CallGraph)
  {
    let image = calls.image
    guard let trigger = attachment.trigger, trigger.kind.contains(event), let relation = image.relation(id)
    else { return nil }
    (self.id, self.trigger, self.relation) = (attachment.id, trigger, id)
    // MySQL's triggers cannot use a whole row.
    let isReordered = image.tables[id]?.declaredPositions.isEmpty == false && image.mysqlOrder(of: attachment) == nil
    reordered = isReordered ? image.tables[id] : nil
    self.rowType = (isReordered ? image.rowType(of: id) : nil) ?? rowType
    (name, conditionMayRead) = (attachment.name, attachment.conditionMayRead(in: image))
    conditionUsesState = conditionMayRead || !calls.effects(ofExpression: trigger.condition).onSession.isEmpty
    let names = [relation.name, relation.name, image.schemas[relation.schemaID]?.name ?? ""].map {
      Value(.text($0), .name)
    }
    let arguments: StoredValue =
      trigger.arguments.isEmpty ? .null : .text(ArrayText.text(ArrayText.Elements(trigger.arguments, lowerBound: 0)))
    facts = [
      [
        Value(.text(attachment.name), .name), Value(trigger.kind.timing), Value(trigger.kind.level),
        Value(event.events[0]),
      ],
      [Value(.integer(Int64(id.rawValue)), .oid)], names,
      [Value(.integer(Int64(trigger.arguments.count)), .int4), Value(arguments, .textArray)],
    ].flatMap { $0 }
  }

  /// NEW or OLD for a row of a plan.
  fileprivate func value(of row: [StoredValue]?) -> Value {
    Value(row: row.map { reordered?.inDeclaredOrder($0) ?? $0 }, rowType)
  }

  /// The inverse of `value(of:)`.
  fileprivate func row(of value: Value) -> [StoredValue]? { value.fields.map { reordered?.inColumnOrder($0) ?? $0 } }
}

/// The triggers to run for a row or a statement, in their order.
package struct Firing: Sendable {
  package var triggers: [ArmedTrigger]
  package var old: [StoredValue]?
  package var new: [StoredValue]?
  /// All rows of the statement, for transition tables.
  package var oldRows: [[StoredValue]] = []
  package var newRows: [[StoredValue]] = []
  package var nullReplacements: [RowwisePlan.NullReplacement] = []

  package init(_ triggers: [ArmedTrigger], old: [StoredValue]? = nil, new: [StoredValue]? = nil) {
    (self.triggers, self.old, self.new) = (triggers, old, new)
  }
}

extension Interpreter {
  /// Returns the rows to go on with; nil for one that a BEFORE or INSTEAD OF trigger has dropped.
  package func fire(_ firings: [Firing]) throws(SQLError) -> [[StoredValue]?] {
    var (rows, last) = ([[StoredValue]?](), Call?.none)
    do { for firing in firings { rows.append(try fire(firing, after: &last)) } } catch {
      // An error of these would have come first.
      try last?.sendLeftWrites()
      throw error
    }
    try last?.sendLeftWrites()
    return rows
  }

  private func fire(_ firing: Firing, after last: inout Call?) throws(SQLError) -> [StoredValue]? {
    var new = firing.new
    var nulled: Set<Int> = []
    for armed in firing.triggers {
      let (trigger, rows) = (armed.trigger, [armed.value(of: new), armed.value(of: firing.old)])
      if !armed.conditionUsesState, try !applies(armed, rows) { continue }
      let decides = trigger.kind.contains(.row) && trigger.kind.moment != .row
      let routine = try routine(of: armed)
      let call = Call(
        routine, rows + (routine.function.isMySQL ? [] : armed.facts), result: decides ? armed.rowType : .record, self)
      call.mysql.table = armed.relation
      if !trigger.oldTable.isEmpty { call.tables[trigger.oldTable] = (armed.relation, firing.oldRows) }
      if !trigger.newTable.isEmpty { call.tables[trigger.newTable] = (armed.relation, firing.newRows) }
      let result: Value
      try call.takeHeldWrites(of: exchange(&last, with: call))
      do { result = try call.run(leavesHeldWrites: !routine.changesSession && call.tables.isEmpty) } catch {
        if routine.function.isMySQL, !decides { _ = try? host.ask(.countChangedRow) }
        throw error
      }
      guard decides else { continue }
      guard let row = armed.row(of: result) else { return nil }
      if new != nil { new = row }
      nulled.formUnion(call.mysql.nulledColumns)
    }
    // Once MariaDB has warned of an omitted column, it only warns of the later ones.
    if let first = firing.nullReplacements.first(where: { $0.refusal != nil && new?[$0.column].isNull == true }),
      nulled.contains(first.column), let refusal = first.refusal
    {
      throw refusal
    }
    return new ?? firing.old
  }

  /// The triggers whose WHEN depends on more than the row, and does not hold now.
  package func skippedTriggers(of firing: Firing) throws(SQLError) -> [ObjectID] {
    var skipped: [ObjectID] = []
    for armed in firing.triggers where armed.conditionUsesState {
      if try !applies(armed, [firing.new, firing.old].map(armed.value)) {
        skipped.append(armed.id)
      }
    }
    return skipped
  }

  func routine(of armed: ArmedTrigger) throws(SQLError) -> Routine {
    guard armed.trigger.builtInName != nil else { return try routine(armed.trigger.functionID) }
    // The trigger's own id is that of its WHEN.
    let function = try armed.trigger.vectorFunction(id: ObjectID(rawValue: ~armed.id.rawValue))
    return try routine(function.id) { function }
  }

  func applies(_ armed: ArmedTrigger, _ rows: [Value]) throws(SQLError) -> Bool {
    guard let condition = try condition(of: armed) else { return true }
    return try Call(condition, rows, result: .bool, self).run().scalar == .boolean(true)
  }

  /// WHEN, as a function in SQL. The STABLE functions that it calls must not see the rows of the statement.
  private func condition(of armed: ArmedTrigger) throws(SQLError) -> Routine? {
    guard !armed.trigger.condition.isEmpty else { return nil }
    return try routine(armed.id) {
      var function = FunctionDefinition(
        id: armed.id, schemaID: armed.id, name: "WHEN", ownerID: armed.id,
        arguments: ["new", "old"].map { .init(name: $0, type: .record) }, result: .bool,
        volatility: armed.conditionMayRead || !armed.trigger.kind.contains(.row) ? .stable : .volatile,
        body: "SELECT " + StoredExpression.enclosed(armed.trigger.condition))
      // It is bound, so its names need no USAGE on their schemas.
      function.bodyObjects = []
      return function
    }
  }
}
