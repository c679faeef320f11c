import Metadata
import SQLTypes

/// A write that the tablets cannot do on their own. The compute node finds and locks the rows, passes them through triggers and
/// policies, and changes them by key.
package struct RowwisePlan: Sendable {
  /// A query for the rows to change. Its columns: tablet, key, number of the action, `oldColumns`, `newColumns`, what RETURNING
  /// and `LateValues` need besides the row, and what their locks need. If a join finds a row several times, these come one after another,
  /// unless it `keepsSourceOrder`.
  package struct Search: Sendable {
    package var query: QueryPlan
    /// nil for a view.
    package var relation: RelationAccess?
    package var keyCount: Int
    /// The columns whose values somebody needs. The compute node has NULL for the others.
    package var oldColumns: [Int]
    /// Those that an action gives a value.
    package var newColumns: [Int]
    package var otherCount: Int
    /// With the names of the columns that it assigns.
    package var actions: [(event: Trigger.Kind, columns: Set<ExactText>, late: LateValues?)]
    /// A row that is found twice is an error then.
    package var isMerge = false
    /// Set for a MERGE whose triggers or functions may tell the order of its rows.
    package var keepsSourceOrder = false
    /// The VOLATILE routines that the conditions of a stepwise MERGE call before the first row is written.
    package var earlyRoutines: Set<ObjectID> = []
    /// The rows to lock; nil: whole tablets are locked before.
    package var rowLocks: RowLocks?
    /// Set for MySQL's DELETE if the cascade of one row may remove or change another one that it has found.
    package var cascadesToItself = false
    /// The AUTO_INCREMENT column, if MySQL's UPDATE assigns it.
    package var counter: (column: Int, sequence: ObjectID)?
    /// For such a DELETE: the foreign keys whose SET NULL may change its rows.
    package var nullingKeys: [ForeignKeyDefinition] = []
    /// Their columns that WHERE reads between the deletes. If there are any, LIMIT is the first of a row's other values.
    package var retestedColumns: [Int] = []
    /// The generated columns that read the columns of `nullingKeys`.
    package var regenerated: [ComputedValues.Generated] = []
    package var isLimited = false
    /// Set if LIMIT counts the rows that pass `LateValues`: its index among a row's other values.
    package var lateLimit: Int?
    package var skippedRowChecks: SkippedRowChecks?

    package init(
      query: QueryPlan, relation: RelationAccess? = nil, keyCount: Int, oldColumns: [Int], newColumns: [Int],
      otherCount: Int, actions: [(event: Trigger.Kind, columns: Set<ExactText>, late: LateValues?)],
      rowLocks: RowLocks? = nil
    ) {
      (self.query, self.relation, self.keyCount) = (query, relation, keyCount)
      (self.oldColumns, self.newColumns, self.otherCount) = (oldColumns, newColumns, otherCount)
      (self.actions, self.rowLocks) = (actions, rowLocks)
    }
  }

  /// New values that the search leaves NULL. The query computes them from a given row.
  package struct LateValues: Sendable {
    package var columns: [Int]
    package var query: QueryPlan
    /// Whether the query also has a part of the statement's condition, and so may return no row.
    package var isFilter: Bool

    package init(columns: [Int], query: QueryPlan, isFilter: Bool) {
      (self.columns, self.query, self.isFilter) = (columns, query, isFilter)
    }
  }

  /// UPDATE or DELETE of one row. Its parameters: the key, old values, new values, index values, and a number.
  package struct KeyedChange: Sendable {
    /// It changes nothing unless the row still has these old values.
    package var oldColumns: [Int] = []
    package var newColumns: [Int] = []
    /// It returns these values as they are written, and then the number. nil: it returns nothing.
    package var returnedColumns: [Int]?
    package var checks: ReferenceChecks?
    package var computed: ComputedValues
    package var template: SQLTemplate

    package init(
      oldColumns: [Int] = [], newColumns: [Int] = [], returnedColumns: [Int]? = nil, checks: ReferenceChecks? = nil,
      computed: ComputedValues, template: SQLTemplate
    ) {
      (self.oldColumns, self.newColumns, self.returnedColumns) = (oldColumns, newColumns, returnedColumns)
      (self.checks, self.computed, self.template) = (checks, computed, template)
    }

    /// For a mirror table, that of its first copy.
    package func fragment(_ tablet: TabletTarget, _ parameters: [StoredValue]) -> Fragment {
      template.fragment([tablet], parameters, isWrite: true)
    }
  }

  package enum Source: Sendable {
    case rows(InsertPlan.Source, InsertPlan.AutoIncrement?)
    case search(Search)
  }

  package struct Check: Sendable {
    package enum Moment: Sendable { case old, new, written }
    package var event: Trigger.Kind
    package var moment: Moment
    /// Returns one of the given rows that fails.
    package var query: QueryPlan
    package var error: SQLError

    package init(event: Trigger.Kind, moment: Moment, query: QueryPlan, error: SQLError) {
      (self.event, self.moment, self.query) = (event, moment, query)
      self.error = error
    }
  }

  /// The value that MySQL's dialect stores if BEFORE triggers leave NULL in a NOT NULL column.
  package struct NullReplacement: Sendable {
    package var event: Trigger.Kind
    package var column: Int
    package var value: PlanParameter
    package var warning: SQLError?
    /// For an omitted column: the error if a trigger has assigned the NULL.
    package var refusal: SQLError?

    package init(
      event: Trigger.Kind, column: Int, value: PlanParameter, warning: SQLError? = nil, refusal: SQLError? = nil
    ) {
      (self.event, self.column, self.value) = (event, column, value)
      (self.warning, self.refusal) = (warning, refusal)
    }
  }

  /// How MySQL's IGNORE finds the rows that violate a constraint.
  package enum Skipping: Sendable {
    /// It halves each batch that fails.
    case inBatches
    /// A batch could pass although its rows fail one by one.
    case byRow
  }

  package enum Returning: Sendable {
    case values([InsertSlot])
    case query(QueryPlan)
  }

  package enum HiddenColumn: Sendable {
    /// What `tableoid` and `ctid` are computed from. Only a table without a primary key has row numbers.
    case partition, tablet, rowNumber
    /// For RETURNING: INSERT, UPDATE or DELETE, and the former value of a column.
    case event, old(Int)
  }

  /// The name under which the queries of checks and RETURNING are given rows: the table's columns, the `hidden` ones, then
  /// the values of other tables.
  package static let givenName = "written rows"

  /// A view with INSTEAD OF triggers looks like a table here.
  package var table: TableDefinition
  package var isView: Bool
  package var source: Source
  package var hidden: [HiddenColumn]
  /// ON CONFLICT DO UPDATE. The values of the proposed row follow the statement's parameters.
  package var conflict: (search: Search, parameterCount: Int)?
  /// It returns the rows as they are written. An UPDATE has one if rows can move.
  package var insertion: InsertPlan?
  /// Set if tablets can run the whole upsert once each row is sent to the right piece. It returns whole rows too.
  package var upsert: InsertPlan?
  package var changes: [Trigger.Kind: KeyedChange] = [:]
  /// A row may get a unique key that another one is about to lose. So all are removed before any comes back.
  package var reinsertsRows = false
  package var checks: [Check] = []
  /// nil: a violated constraint fails the statement.
  package var skipping: Skipping?
  package var returning: Returning?
  /// Whether it returns the `ctid` of a table without a primary key. No row may be inserted again then.
  package var returnsRowNumbers = false
  /// Whether the statement reads `xmin`, and so warns if an updated row keeps its values.
  package var watchesXmin = false
  /// How updated rows count; nil: once.
  package var counting: RowCounting?
  /// The columns with ON UPDATE CURRENT_TIMESTAMP that the statement does not assign, and their value if the row changes.
  package var updateTimes: [(column: Int, value: PlanParameter)] = []
  package var nullReplacements: [NullReplacement] = []
  package var rules = RulePlan()
  /// Each row is written before the next one is computed.
  package var isStepwise = false
  /// See `Attachment.conditionMayRead`.
  package var hasReadingCondition = false
  /// Several parts of the statement write the table. As in PostgreSQL, each leaves the rows alone that earlier ones have written.
  package var tracksRows = false
  /// The statement names a table from which this one inherits, so its rules and statement triggers do not run.
  package var isHeir = false
  /// The other tables of MySQL's UPDATE or DELETE, those that inherit from this one, or the later rows of `separatingRows`.
  package var companions: [RowwisePlan] = []
  /// For an UPDATE of an AUTO_INCREMENT column: one plan that computes each row just before its write. It runs if a value of
  /// the search fails, because in MySQL the rows before the failing one still advance the counter.
  package var replay: [RowwisePlan] = []
  /// An UPDATE with LIMIT has a replay too, because its search also computes the values of some rows beyond the limit.
  package var replayMaySucceed = false
  /// Such a statement can name a row twice. If the first change is in the way of the second, that one is skipped.
  package var isOneOfSeveral = false
  /// It does nothing but change the rows that it locks, so a try can be undone without a trace.
  package var isRepeatable = false

  package init(
    table: TableDefinition, isView: Bool, source: Source, hidden: [HiddenColumn],
    conflict: (search: Search, parameterCount: Int)? = nil
  ) {
    (self.table, self.isView, self.source) = (table, isView, source)
    (self.hidden, self.conflict) = (hidden, conflict)
  }

  package var search: Search? { if case .search(let search) = source { search } else { conflict?.search } }
  package var events: [Trigger.Kind] {
    let inserts = if case .rows = source { true } else { false }
    return [.insert, .update, .delete].filter { event in
      event == .insert && inserts || search?.actions.contains { $0.event == event } == true
    }
  }
}

extension SQLError {
  /// A shard may renumber new rows after their statement has run, so that transactions get different numbers.
  package static var unknownRowNumber: SQLError {
    SQLError(
      .featureNotSupported,
      "RETURNING ctid is not supported for inserted or moved rows of a table without a primary key",
      hint: "Add a primary key.")
  }
}

extension Attachment {
  /// A trigger or rule with another `Trigger.firing`.
  package func with(firing: String) -> Attachment {
    guard case var (attachment, trigger?) = (self, trigger) else { return self }
    trigger.firing = firing
    attachment.content = .trigger(trigger)
    return attachment
  }
}

extension Image {
  /// The triggers of a relation, with the row triggers of the tables of which it is a partition; by name.
  package func triggers(of id: ObjectID) -> [Attachment] {
    let inherited =
      tables[id]?.partition.map {
        triggers(of: $0.parentID).filter { $0.trigger?.kind.contains(.row) == true && $0.rule == nil }.map { part in
          properties(of: id).firing(of: part.id).map(part.with(firing:)) ?? part
        }
      } ?? []
    return ((attachments[id] ?? []).filter { $0.trigger != nil } + inherited).sorted {
      (mysqlOrder(of: $0) ?? -.infinity, $0.name) < (mysqlOrder(of: $1) ?? -.infinity, $1.name)
    }
  }
}
