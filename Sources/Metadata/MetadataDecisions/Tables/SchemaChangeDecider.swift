import Metadata
import SQLTypes

/// Schema changes in several steps.
struct SchemaChangeDecider {
  let decision: Decision

  init(_ decision: Decision) { self.decision = decision }

  func decide(_ command: SchemaChangeCommand) throws(Rejection) {
    switch command {
    case .plan(let object, let text, let steps, let work): try planSchemaChange(object, text, steps, work)
    case .completeStep(let id, let step): try completeStep(id, step)
    case .fail(let id, let reason):
      if decision.image.schemaChanges.ended[id]?.outcome == .failed { return }
      let change = try schemaChange(id)
      try decision.checkRemark(reason)
      if let undo = change.plan.work.undo, change.doneSteps >= undo.fromStep {
        try takeBack(undo, of: change.plan.objectID)
      }
      decision.emit(.schemaChange(.failed(id, reason: reason)))
    case .pause(let id, let reason):
      try decision.checkRemark(reason)
      if try !schemaChange(id).isPaused { decision.emit(.schemaChange(.paused(id, reason: reason))) }
    case .resume(let id):
      if try schemaChange(id).isPaused { decision.emit(.schemaChange(.resumed(id))) }
    case .state(var statement):
      guard !decision.events.isEmpty else { return }
      // A compute node of an older version sends the whole text.
      statement.text = PasswordMask.recorded(statement.text)
      if statement.text.utf8.count > SchemaStatement.maximumLength {
        let cut = statement.text.utf8.prefix(SchemaStatement.maximumLength - 4)
        statement.text = String(decoding: cut, as: UTF8.self) + " …"
      }
      decision.emitLast(.schemaChange(.stated(statement)))
    }
  }

  /// Takes back what a failed change has recorded. What has gone meanwhile, or what others need by now, stays as it is.
  private func takeBack(_ undo: SchemaChangeUndo, of table: ObjectID) throws(Rejection) {
    // Indexes of partitions that are older than the new one were only taken over by it.
    var created = Set(
      decision.image.indexes(of: table).filter { (undo.indexes + undo.constraints).contains($0.name) }.map(\.id))
    for var index in decision.family(of: table).flatMap({ decision.image.indexes(of: $0) }) {
      guard let parent = index.parentID, created.contains(parent) else { continue }
      if index.id > parent {
        created.insert(index.id)
      } else {
        index.parentID = nil
        decision.emit(.indexAltered(index))
      }
    }
    for name in undo.indexes {
      guard let index = decision.image.indexes(of: table).first(where: { $0.name == name }) else { continue }
      try attempt { () throws(Rejection) in try IndexDecider(decision).dropIndexes([index.id]) }
    }
    let actions: [TableAction] =
      undo.constraints.map { .dropConstraint($0) } + undo.notNullColumns.map { .setNotNull($0, false) }
      + undo.columns.map { .dropColumn($0) }
    for action in actions {
      try attempt { () throws(Rejection) in try AlterTableDecider(decision).alterTable(table, [action]) }
    }
  }

  /// Leaves things as they are if they are refused; throws only what a repetition may avoid.
  private func attempt(_ body: () throws(Rejection) -> Void) throws(Rejection) {
    do throws(Rejection) {
      try decision.attempt(body)
    } catch {
      if error.sqlState == .serializationFailure { throw error }
    }
  }

  private func planSchemaChange(
    _ object: ObjectID, _ text: String, _ steps: [String], _ work: SchemaChangeWork
  ) throws(Rejection) {
    guard decision.image.relation(object) != nil || decision.image.schemas[object] != nil else {
      throw Rejection(.undefinedTable, "relation with OID \(object) does not exist")
    }
    guard (1...SchemaChangeTable.maximumSteps).contains(steps.count), text.utf8.count <= 65_536,
      steps.allSatisfy({ !$0.isEmpty && $0.utf8.count <= 4_096 })
    else {
      throw Rejection(
        .invalidParameterValue,
        "a schema change has 1 to \(SchemaChangeTable.maximumSteps) steps of 1 to 4096 bytes, and a text of at most 65536"
      )
    }
    guard work.copies.count <= SchemaChangeWork.maximumCopies,
      work.copies.count * work.stepsPerCopy <= steps.count, work.undo.map({ $0.fromStep < steps.count }) ?? true
    else {
      throw Rejection(.invalidParameterValue, "the steps of a schema change do not fit its work")
    }
    if let known = decision.image.schemaChanges.ofObject[object].flatMap({ decision.image.schemaChanges.open[$0] }) {
      throw Rejection(
        .objectInUse, "object \(object) is being changed", detail: "It is \(known.text).",
        hint: "Wait until that has ended, or let it fail.")
    }
    guard decision.image.schemaChanges.open.count < SchemaChangeTable.maximumOpen else {
      throw Rejection(
        .configurationLimitExceeded, "there are \(SchemaChangeTable.maximumOpen) schema changes under way",
        hint: "Wait until some have ended.")
    }
    decision.emit(
      .schemaChange(
        .planned(
          SchemaChangePlan(
            id: decision.image.schemaChanges.nextID, objectID: object, text: text, steps: steps, work: work))))
  }

  private func completeStep(_ id: SchemaChangeID, _ step: Int) throws(Rejection) {
    if let ended = decision.image.schemaChanges.ended[id], ended.outcome == .completed, step == ended.plan.steps.count {
      return
    }
    let change = try schemaChange(id)
    // A new manager may report the last one again.
    if step == change.doneSteps, step > 0 { return }
    guard step == change.doneSteps + 1, step <= change.plan.steps.count else {
      throw Rejection(
        .objectNotInPrerequisiteState,
        "step \(step) does not come next in schema change \(id), which has done \(change.doneSteps) of "
          + "\(change.plan.steps.count)", hint: "Read its state and continue from there.")
    }
    decision.emit(.schemaChange(.stepDone(id, step: step)))
    if step == change.plan.steps.count { decision.emit(.schemaChange(.completed(id))) }
  }

  private func schemaChange(_ id: SchemaChangeID) throws(Rejection) -> SchemaChange {
    if let change = decision.image.schemaChanges.open[id] { return change }
    if let ended = decision.image.schemaChanges.ended[id], let outcome = ended.outcome {
      throw Rejection(
        .objectNotInPrerequisiteState, "schema change \(id) has ended: \(outcome.rawValue)",
        detail: "It ended with record \(ended.changedIndex).")
    }
    throw Rejection(
      .undefinedObject,
      id < decision.image.schemaChanges.nextID
        ? "schema change \(id) has ended long ago" : "schema change \(id) does not exist")
  }

  /// Ends the schema change of an object that is being dropped.
  func endSchemaChange(of object: ObjectID) {
    guard let id = decision.image.schemaChanges.ofObject[object] else { return }
    decision.emit(.schemaChange(.failed(id, reason: "the object was dropped")))
  }
}
