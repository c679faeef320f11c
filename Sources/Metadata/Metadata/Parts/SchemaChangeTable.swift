/// Open schema changes, and the last ended ones.
package struct SchemaChangeTable: Sendable, Equatable {
  package static let maximumOpen = 1_024
  package static let maximumEnded = 256
  package static let maximumSteps = 64

  package private(set) var open: PersistentMap<SchemaChangeID, SchemaChange> = [:]
  package private(set) var ended: PersistentMap<SchemaChangeID, SchemaChange> = [:]
  package var nextID = SchemaChangeID(rawValue: 1)
  /// Derived from `open`.
  package private(set) var ofObject: PersistentMap<ObjectID, SchemaChangeID> = [:]

  package init() {}

  /// Adds a schema change from an image.
  package mutating func add(_ change: SchemaChange) {
    nextID = max(nextID, SchemaChangeID(rawValue: change.plan.id.rawValue &+ 1))
    guard change.outcome == nil else {
      ended[change.plan.id] = change
      return
    }
    open[change.plan.id] = change
    ofObject[change.plan.objectID] = change.plan.id
  }

  mutating func apply(_ event: SchemaChangeEvent, at recordIndex: UInt64) {
    if case .planned(let plan) = event {
      guard open[plan.id] == nil, ended[plan.id] == nil, ofObject[plan.objectID] == nil else { return }
      return add(SchemaChange(plan: plan, startedIndex: recordIndex))
    }
    guard let id = event.changeID, var change = open[id] else { return }
    change.changedIndex = recordIndex
    switch event {
    case .planned, .stated: break
    case .stepDone(_, let step): change.doneSteps = step
    case .paused(_, let reason):
      change.isPaused = true
      change.reason = reason
    case .resumed:
      change.isPaused = false
      change.reason = ""
    case .completed: change.outcome = .completed
    case .failed(_, let reason):
      change.outcome = .failed
      change.reason = reason
    }
    guard change.outcome != nil else {
      open[change.plan.id] = change
      return
    }
    open[change.plan.id] = nil
    ofObject[change.plan.objectID] = nil
    ended[change.plan.id] = change
    if ended.count > SchemaChangeTable.maximumEnded,
      let oldest = ended.values.min(by: { ($0.changedIndex, $0.plan.id) < ($1.changedIndex, $1.plan.id) })
    {
      ended[oldest.plan.id] = nil
    }
  }
}

extension SchemaChangeTable {
  /// The events that lead from an older table to this one.
  func events(since older: Self) -> [Event] {
    var events: [Event] = []
    for change in ended.keys(differingFrom: older.ended).compactMap({ ended[$0] }) {
      if older.open[change.plan.id] == nil { events.append(.schemaChange(.planned(change.plan))) }
      events.append(
        .schemaChange(
          change.outcome == .completed ? .completed(change.plan.id) : .failed(change.plan.id, reason: change.reason)))
    }
    for change in open.keys(differingFrom: older.open).compactMap({ open[$0] }) {
      if older.open[change.plan.id] == nil { events.append(.schemaChange(.planned(change.plan))) }
      if change.doneSteps > 0 { events.append(.schemaChange(.stepDone(change.plan.id, step: change.doneSteps))) }
      let old = older.open[change.plan.id]
      if change.isPaused, old?.isPaused != true || old?.reason != change.reason {
        events.append(.schemaChange(.paused(change.plan.id, reason: change.reason)))
      } else if !change.isPaused, old?.isPaused == true {
        events.append(.schemaChange(.resumed(change.plan.id)))
      }
    }
    return events
  }
}

/// Events of a schema change (schema_change.proto). Since feature level 3.
package enum SchemaChangeEvent: Sendable, Hashable {
  case planned(SchemaChangePlan)
  /// Steps count from 1.
  case stepDone(SchemaChangeID, step: Int)
  /// It has ended.
  case completed(SchemaChangeID)
  /// It has ended, and its steps have been undone.
  case failed(SchemaChangeID, reason: String)
  /// Shards copy no rows until it is resumed.
  case paused(SchemaChangeID, reason: String)
  case resumed(SchemaChangeID)
  /// Of any definition, also one in a single step.
  case stated(SchemaStatement)

  /// nil: it belongs to none.
  package var changeID: SchemaChangeID? {
    switch self {
    case .planned(let plan): plan.id
    case .stepDone(let id, _), .completed(let id), .failed(let id, _), .paused(let id, _), .resumed(let id): id
    case .stated: nil
    }
  }

  var header: EventHeader {
    switch self {
    case .planned: EventHeader(.schemaChangePlanned, since: FeatureLevel.coordination)
    case .stepDone: EventHeader(.schemaChangeStepDone, since: FeatureLevel.coordination)
    case .completed: EventHeader(.schemaChangeCompleted, since: FeatureLevel.coordination)
    case .failed: EventHeader(.schemaChangeFailed, since: FeatureLevel.coordination)
    case .paused: EventHeader(.schemaChangePaused, since: FeatureLevel.coordination)
    case .resumed: EventHeader(.schemaChangeResumed, since: FeatureLevel.coordination)
    case .stated: EventHeader(.schemaChangeStated, since: FeatureLevel.coordination)
    }
  }

  var effect: EventEffect {
    switch self {
    case .planned(let plan): .concerns([.object(plan.objectID)])
    case .stepDone, .completed, .failed, .paused, .resumed, .stated: .concerns([])
    }
  }

  /// One line for people.
  package func text(_ names: some EventNames) -> String {
    switch self {
    case .planned(let plan):
      "\(plan.id) of \(names[plan.objectID]): \(plan.text); steps: \(plan.steps.joined(separator: ", "))"
    case .stepDone(let id, let step): "\(id) step \(step)"
    case .completed(let id): "\(id)"
    case .failed(let id, let reason), .paused(let id, let reason): "\(id)" + because(reason)
    case .resumed(let id): "\(id)"
    case .stated(let statement): "\(statement.text), by \(statement.principal)"
    }
  }
}

/// Commands about schema changes (schema_change.proto).
package enum SchemaChangeCommand: Sendable, Hashable {
  case plan(ObjectID, text: String, steps: [String], work: SchemaChangeWork = .none)
  /// Steps count from 1, and are completed in order; the last one completes the change.
  case completeStep(SchemaChangeID, step: Int)
  /// Takes back what it has recorded (`SchemaChangeUndo`).
  case fail(SchemaChangeID, reason: String)
  case pause(SchemaChangeID, reason: String)
  case resume(SchemaChangeID)
  /// Follows the commands that the statement has led to. Records nothing if they change nothing.
  case state(SchemaStatement)

  var header: CommandHeader {
    switch self {
    case .plan: CommandHeader(.planSchemaChange, always: [.compute, .manager, .admin])
    // Shards copy rows for it. Compute nodes carry the statement out.
    case .completeStep: CommandHeader(.completeSchemaChangeStep, always: [.storage, .compute, .manager, .admin])
    case .fail: CommandHeader(.failSchemaChange, always: [.storage, .compute, .manager, .admin, .operator])
    case .pause: CommandHeader(.pauseSchemaChange, always: [.manager, .admin, .operator])
    case .resume: CommandHeader(.resumeSchemaChange, always: [.manager, .admin, .operator])
    case .state: CommandHeader(.stateSchemaChange, always: [.compute, .admin])
    }
  }
}
