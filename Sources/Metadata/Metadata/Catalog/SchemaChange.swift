/// A change of an object's definition in several steps. Never reused.
package struct SchemaChangeID: RawRepresentable, Sendable, Hashable, Comparable, CustomStringConvertible {
  package var rawValue: UInt64
  package init(rawValue: UInt64) { self.rawValue = rawValue }
  package static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
  package var description: String { String(rawValue) }
}

/// A table with the definition that it is to get. Shards copy its rows for it while others write.
package struct TableCopy: Sendable, Hashable {
  package var table: TableDefinition
  /// All of its indexes.
  package var indexes: [IndexDefinition]
  /// The number of its rows at the time of the plan.
  package var rows: UInt64
  package init(table: TableDefinition, indexes: [IndexDefinition], rows: UInt64) {
    self.table = table
    self.indexes = indexes
    self.rows = rows
  }
}

/// What the log takes back if a schema change fails, by name: as far as it is still there.
package struct SchemaChangeUndo: Sendable, Hashable {
  /// Only once this many steps are done.
  package var fromStep: Int
  package var constraints: [String]
  /// Columns that were made NOT NULL.
  package var notNullColumns: [String]
  package var columns: [String]
  package var indexes: [String]
  package init(
    fromStep: Int = 0, constraints: [String] = [], notNullColumns: [String] = [], columns: [String] = [],
    indexes: [String] = []
  ) {
    self.fromStep = fromStep
    self.constraints = constraints
    self.notNullColumns = notNullColumns
    self.columns = columns
    self.indexes = indexes
  }

  package var isEmpty: Bool {
    constraints.isEmpty && notNullColumns.isEmpty && columns.isEmpty && indexes.isEmpty
  }
}

/// What carries a schema change out, and how it ends if that is gone. Since feature level 7.
package struct SchemaChangeWork: Sendable, Hashable {
  /// The session whose statement it is. Once its compute node is gone, the change fails.
  package var session: SessionReference?
  /// Shards copy the rows of these tables before the change takes effect. The first steps are theirs:
  /// `stepsPerCopy` for each, in this order.
  package var copies: [TableCopy]
  package var undo: SchemaChangeUndo?
  package init(session: SessionReference? = nil, copies: [TableCopy] = [], undo: SchemaChangeUndo? = nil) {
    self.session = session
    self.copies = copies
    self.undo = undo
  }

  package static let none = SchemaChangeWork()

  /// Most tables whose rows are copied.
  package static let maximumCopies = 60

  /// How many steps show the progress of each copy.
  package var stepsPerCopy: Int { max(1, 20 / max(1, copies.count)) }
}

/// The plan of a schema change.
package struct SchemaChangePlan: Sendable, Hashable {
  package var id: SchemaChangeID
  package var objectID: ObjectID
  /// For people: the statement.
  package var text: String
  /// In order; their meaning is defined by the code that carries them out.
  package var steps: [String]
  package var work: SchemaChangeWork
  package init(
    id: SchemaChangeID, objectID: ObjectID, text: String, steps: [String], work: SchemaChangeWork = .none
  ) {
    self.id = id
    self.objectID = objectID
    self.text = text
    self.steps = steps
    self.work = work
  }
}

/// The statement that has led to the other events of its record.
package struct SchemaStatement: Sendable, Hashable {
  /// Longer texts are cut.
  package static let maximumLength = 8_192
  package var text: String
  /// The role that has sent it.
  package var principal: String
  /// The compute node's clock when it began, in microseconds since 1970-01-01 UTC.
  package var startedMicroseconds: Int64
  package init(text: String, principal: String, startedMicroseconds: Int64) {
    self.text = text
    self.principal = principal
    self.startedMicroseconds = startedMicroseconds
  }
}

/// A schema change and its state.
package struct SchemaChange: Sendable, Hashable {
  package enum Outcome: String, Sendable, Hashable { case completed, failed }
  package var plan: SchemaChangePlan
  package var doneSteps = 0
  /// The record with the plan.
  package var startedIndex: UInt64
  /// The record with the last event about it.
  package var changedIndex: UInt64
  /// nil: it is open.
  package var outcome: Outcome?
  package var isPaused = false
  /// Why it failed or was paused.
  package var reason = ""
  package init(plan: SchemaChangePlan, startedIndex: UInt64) {
    self.plan = plan
    self.startedIndex = startedIndex
    changedIndex = startedIndex
  }

  /// Whether all rows are copied, and the copies kept current.
  package var isCopied: Bool { doneSteps >= plan.work.copies.count * plan.work.stepsPerCopy }

  /// 100: it has ended.
  package var percent: Int { outcome != nil ? 100 : doneSteps * 100 / max(1, plan.steps.count) }

  /// For people: the present step.
  package var state: String {
    if let outcome { return outcome.rawValue }
    let step = plan.steps.indices.contains(doneSteps) ? plan.steps[doneSteps] : ""
    return isPaused ? step + ", paused" : step
  }

  /// For people.
  package var text: String {
    "schema change \(plan.id) of object \(plan.objectID), "
      + (outcome?.rawValue ?? "\(doneSteps) of \(plan.steps.count) steps done")
  }
}
