import Metadata
import ProtocolMetadata

extension SchemaChangeEvent {
  var wireKind: Kunlog_Metadata_V1_Event.OneOf_Kind {
    switch self {
    case .planned(let plan): .schemaChangePlanned(plan.wire)
    case .stepDone(let id, let step):
      .schemaChangeStepDone(
        .with {
          $0.changeID = id.rawValue
          $0.step = UInt32(clamping: step)
        })
    case .completed(let id): .schemaChangeCompleted(.with { $0.changeID = id.rawValue })
    case .failed(let id, let reason):
      .schemaChangeFailed(
        .with {
          $0.changeID = id.rawValue
          $0.reason = reason
        })
    case .paused(let id, let reason):
      .schemaChangePaused(
        .with {
          $0.changeID = id.rawValue
          $0.reason = reason
        })
    case .resumed(let id): .schemaChangeResumed(.with { $0.changeID = id.rawValue })
    case .stated(let statement):
      .schemaChangeStated(
        .with {
          $0.text = statement.text
          $0.principal = statement.principal
          $0.startedMicroseconds = statement.startedMicroseconds
        })
    }
  }

}

extension SchemaChangeCommand {
  var wireKind: Kunlog_Metadata_V1_Command.OneOf_Kind {
    switch self {
    case .plan(let object, let text, let steps, let work):
      .planSchemaChange(
        .with {
          $0.objectID = object.rawValue
          $0.text = text
          $0.steps = steps
          if let session = work.session { $0.session = session.wire }
          $0.copies = work.copies.map(\.wire)
          if let undo = work.undo { $0.undo = undo.wire }
        })
    case .completeStep(let id, let step):
      .completeSchemaChangeStep(
        .with {
          $0.changeID = id.rawValue
          $0.step = UInt32(clamping: step)
        })
    case .fail(let id, let reason):
      .failSchemaChange(
        .with {
          $0.changeID = id.rawValue
          $0.reason = reason
        })
    case .pause(let id, let reason):
      .pauseSchemaChange(
        .with {
          $0.changeID = id.rawValue
          $0.reason = reason
        })
    case .resume(let id): .resumeSchemaChange(.with { $0.changeID = id.rawValue })
    case .state(let statement):
      .stateSchemaChange(
        .with {
          $0.text = statement.text
          $0.principal = statement.principal
          $0.startedMicroseconds = statement.startedMicroseconds
        })
    }
  }

}

extension SchemaChangePlan {
  var wire: Kunlog_Metadata_V1_SchemaChangePlanned {
    .with {
      $0.changeID = id.rawValue
      $0.objectID = objectID.rawValue
      $0.text = text
      $0.steps = steps
      if let session = work.session { $0.session = session.wire }
      $0.copies = work.copies.map(\.wire)
      if let undo = work.undo { $0.undo = undo.wire }
    }
  }

  init(wire: Kunlog_Metadata_V1_SchemaChangePlanned) throws(WireError) {
    self.init(
      id: SchemaChangeID(rawValue: wire.changeID), objectID: ObjectID(rawValue: wire.objectID), text: wire.text,
      steps: wire.steps,
      work: SchemaChangeWork(
        session: wire.hasSession ? SessionReference(wire: wire.session) : nil,
        copies: try mapped(wire.copies, TableCopy.init(wire:)),
        undo: wire.hasUndo ? SchemaChangeUndo(wire: wire.undo) : nil))
  }
}

extension TableCopy {
  var wire: Kunlog_Metadata_V1_TableCopy {
    .with {
      $0.table = table.wire
      $0.indexes = indexes.map(\.wire)
      $0.rows = rows
    }
  }

  init(wire: Kunlog_Metadata_V1_TableCopy) throws(WireError) {
    self.init(
      table: try TableDefinition(wire: wire.table), indexes: try mapped(wire.indexes, IndexDefinition.init(wire:)),
      rows: wire.rows)
  }
}

extension SchemaChangeUndo {
  var wire: Kunlog_Metadata_V1_SchemaChangeUndo {
    .with {
      $0.fromStep = UInt32(clamping: fromStep)
      $0.constraints = constraints
      $0.notNullColumns = notNullColumns
      $0.columns = columns
      $0.indexes = indexes
    }
  }

  init(wire: Kunlog_Metadata_V1_SchemaChangeUndo) {
    self.init(
      fromStep: Int(wire.fromStep), constraints: wire.constraints, notNullColumns: wire.notNullColumns,
      columns: wire.columns, indexes: wire.indexes)
  }
}

extension SchemaChange {
  /// Converts for an image.
  var wire: Kunlog_Metadata_V1_ImageSchemaChanges.SchemaChange {
    .with {
      $0.plan = plan.wire
      $0.doneSteps = UInt32(clamping: doneSteps)
      $0.startedIndex = startedIndex
      $0.changedIndex = changedIndex
      $0.paused = isPaused
      switch outcome {
      case nil: $0.outcome = .open
      case .completed: $0.outcome = .completed
      case .failed: $0.outcome = .failed
      }
      $0.reason = reason
    }
  }

  /// Converts from an image.
  init(wire: Kunlog_Metadata_V1_ImageSchemaChanges.SchemaChange) throws(WireError) {
    self.init(plan: try SchemaChangePlan(wire: wire.plan), startedIndex: wire.startedIndex)
    doneSteps = Int(wire.doneSteps)
    changedIndex = wire.changedIndex
    reason = wire.reason
    isPaused = wire.paused
    switch wire.outcome {
    case .open: outcome = nil
    case .completed: outcome = .completed
    case .failed: outcome = .failed
    case .UNRECOGNIZED(let value): throw .malformed("outcome \(value) of a schema change")
    }
  }
}
