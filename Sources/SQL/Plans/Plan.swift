import Metadata
import SQLTypes

// The planner's output for the executor. A plan is made once per statement text and parameter types, and cached; `bind`
// turns it and the parameter values into the fragments to send. These are all values: no I/O happens here.

/// A statement with resolved names and types, and its plan. A class, because each execution passes it on many times.
package final class AnalyzedStatement: Sendable {
  /// The command in the CommandComplete tag; for INSERT, the tag also has the oid 0.
  package enum Command: Sendable, Hashable { case select, insert, update, delete, merge, call }
  package let command: Command
  /// Types of $1, $2 …, given or inferred.
  package let parameterTypes: [SQLType]
  /// Columns of the result; empty for writes without RETURNING.
  package let columns: [OutputColumn]
  package let plan: Plan
  /// What runs before and after `plan`, in this order.
  package let parts: [StatementPart]
  /// What the parts and the plan change.
  package let writes: [PlannedWrite]
  /// What to run in place of `plan` if one of `PlanDependencies.volatileRoutines` can see the rows that it writes.
  package let stepwise: WritePlan?
  package let writtenOrder: WrittenOrder?
  /// The metadata index that the plan was made at; 0 if it was made for a former image, and so is never current.
  package let plannedAtIndex: UInt64
  /// The objects that the plan depends on; see `isCurrent(in:)`.
  package let dependencies: PlanDependencies
  /// FOR UPDATE in subqueries and views locks whole tablets, before the statement runs.
  package let subqueryLocks: [TabletLocks]
  /// Whether a query's own expressions give other values each time.
  package let isVolatile: Bool
  /// Of MySQL's dialect: what each execution warns of.
  package let warnings: [SQLError]
  /// nil if `plan` has none.
  package let frozenReads: FrozenReads?

  package init(
    command: Command, parameterTypes: [SQLType], columns: [OutputColumn], plan: Plan, parts: [StatementPart] = [],
    stepwise: WritePlan? = nil, plannedAtIndex: UInt64, dependencies: PlanDependencies,
    subqueryLocks: [TabletLocks] = [], isVolatile: Bool = false, warnings: [SQLError] = [],
    frozenReads: FrozenReads? = nil, writtenOrder: WrittenOrder? = nil
  ) {
    self.writtenOrder = writtenOrder
    (self.command, self.parameterTypes, self.columns, self.plan) = (command, parameterTypes, columns, plan)
    (self.parts, self.stepwise, writes) = (parts, stepwise, parts.flatMap(\.statement.writes) + plan.writes)
    (self.plannedAtIndex, self.dependencies, self.subqueryLocks) = (plannedAtIndex, dependencies, subqueryLocks)
    (self.isVolatile, self.warnings, self.frozenReads) = (isVolatile, warnings, frozenReads)
  }

  /// The same plan, with another `plannedAtIndex`.
  package func planned(at index: UInt64) -> AnalyzedStatement {
    AnalyzedStatement(
      command: command, parameterTypes: parameterTypes, columns: columns, plan: plan, parts: parts, stepwise: stepwise,
      plannedAtIndex: index, dependencies: dependencies, subqueryLocks: subqueryLocks, isVolatile: isVolatile,
      warnings: warnings, frozenReads: frozenReads, writtenOrder: writtenOrder)
  }

  package func with(_ writtenOrder: WrittenOrder?) -> AnalyzedStatement {
    AnalyzedStatement(
      command: command, parameterTypes: parameterTypes, columns: columns, plan: plan, parts: parts, stepwise: stepwise,
      plannedAtIndex: plannedAtIndex, dependencies: dependencies, subqueryLocks: subqueryLocks, isVolatile: isVolatile,
      warnings: warnings, frozenReads: frozenReads, writtenOrder: writtenOrder)
  }

  /// The same plan after these parts, with the parameters and dependencies of all.
  package func following(_ parts: [StatementPart], parameterTypes: [SQLType], dependencies: PlanDependencies)
    -> AnalyzedStatement
  {
    AnalyzedStatement(
      command: command, parameterTypes: parameterTypes, columns: columns, plan: plan, parts: parts, stepwise: stepwise,
      plannedAtIndex: plannedAtIndex, dependencies: dependencies, subqueryLocks: subqueryLocks,
      isVolatile: isVolatile || parts.contains(where: \.statement.isVolatile),
      warnings: parts.flatMap(\.statement.warnings) + warnings, frozenReads: frozenReads)
  }

  /// Whether the plan is still valid in this image. If so, requests may carry the image's index.
  package func isCurrent(in image: Image) -> Bool {
    image.index == plannedAtIndex || dependencies.hold(in: image)
  }
}

/// A result column, as described by RowDescription.
package struct OutputColumn: Sendable, Hashable {
  package var name: String
  package var type: SQLType
  /// The oid of the column's table, 0 if the column is computed.
  package var tableOID: UInt32
  /// The column's number in that table from 1, 0 if computed.
  package var columnNumber: Int
  /// An encoded `MySQLType`, for a computed column whose `type` does not say everything.
  package var mysqlType: String?
  /// The type with its domain; nil unless the planner is `markingDomains`.
  package var declared: SQLType?
  package init(name: String, type: SQLType, tableOID: UInt32 = 0, columnNumber: Int = 0) {
    self.name = name
    self.type = type
    self.tableOID = tableOID
    self.columnNumber = columnNumber
  }
}

/// Indirect, because each execution copies it.
package indirect enum Plan: Sendable {
  case query(QueryPlan)
  case write(WritePlan)
}

/// A value for one of the SQL text's parameters ?1, ?2 …
package indirect enum PlanParameter: Sendable, Hashable {
  case constant(StoredValue)
  /// $n, numbered from 1. `bind` replaces it with its value.
  case parameter(Int)
  /// Evaluated by the compute node's SQLite once per execution; in inserted rows, once per row.
  case expression(LocalExpression)
  /// The next value of a sequence, once per row.
  case nextValue(ObjectID)
  /// The result of a `MySQLFunction`.
  case mysqlCall(String, [PlanParameter])
}

/// A scalar that only the compute node can evaluate: `SELECT sql` with these parameters returns one value.
package struct LocalExpression: Sendable, Hashable {
  package var sql: String
  package var parameters: [PlanParameter]
  /// False if it calls a volatile function: it is then evaluated separately for each place and row.
  package var isStable: Bool
  /// Whether it must be evaluated before a later `nextval` of its statement.
  package var mayUseSequence = false
  /// Set for one of the `SessionValues`.
  package var needsSession = false
  package init(sql: String, parameters: [PlanParameter], isStable: Bool) {
    self.sql = sql
    self.parameters = parameters
    self.isStable = isStable
  }
}

/// A tablet and its route at planning time.
package struct TabletTarget: Sendable, Hashable {
  package var tableID: ObjectID
  package var tabletID: TabletID
  package var shardID: ShardID
  package var epoch: UInt64
  /// `TableDefinition.definitionIndex`: the plan is valid only for this definition of the table.
  package var definitionIndex: UInt64
  /// For a mirror table: all shards with a copy, in the order they are written. Else empty.
  package var copies: [ShardID]
  package var automaticMirror: AutomaticMirror?
  /// This was its route at the snapshot that is read. It has moved since.
  package var isFormer = false
  /// nil if its table has no global index.
  package var entries: EntryLayout?
  /// The bits of `ShardFragment.Tablet.searchedColumns`.
  package var searchedColumns: UInt64 = 0
  package var isSearchedByUniqueKey = false
  package var isAntiJoined = false
  package init(
    tableID: ObjectID, tabletID: TabletID, shardID: ShardID, epoch: UInt64, definitionIndex: UInt64 = 0,
    copies: [ShardID] = []
  ) {
    self.definitionIndex = definitionIndex
    self.copies = copies
    self.tableID = tableID
    self.tabletID = tabletID
    self.shardID = shardID
    self.epoch = epoch
  }
}

/// One SQL text for one shard: the contents of `kunlog.storage.v1.Fragment`.
package struct Fragment: Sendable, Hashable {
  package var shardID: ShardID
  /// Tablets that it reads or writes; a writing fragment lists the tablet that it writes first.
  package var tablets: [TabletTarget]
  package var sql: String
  /// Parameters of each run; after `bind` none is `.parameter`.
  package var parameters: [PlanParameter]
  /// The number of result columns; 0: no rows.
  package var columnCount: Int
  package var isWrite: Bool
  /// Each run writes at most one row, by its key.
  package var isKeyed: Bool
  /// See `ShardFragment.keyParameters`.
  package var keyParameters: [Int] = []
  /// The rows that a query locks.
  package var rowLocks: [RowLock] = []
  package var lockWait = LockWait.block
  /// Repeats another fragment's change on a further copy of a mirror table: must change as many rows, not counted.
  package var isCopy = false
  /// The opposite of `ShardFragment.ignoresClock`.
  package var readsClock = false
  package var entryEffect = EntryEffect.unknown
  package var counting: RowCounting?
  package init(
    shardID: ShardID, tablets: [TabletTarget], sql: String, parameters: [PlanParameter], columnCount: Int,
    isWrite: Bool,
    isKeyed: Bool = false
  ) {
    self.shardID = shardID
    self.tablets = tablets
    self.sql = sql
    self.parameters = parameters
    self.columnCount = columnCount
    self.isWrite = isWrite
    self.isKeyed = isKeyed
  }
}

/// A query in three tiers; the tier is chosen when the query is bound, as pruning needs the parameter values.
package struct QueryPlan: Sendable {
  /// Tables that it reads, one entry per reference: the slots of `pushdown`.
  package var relations: [RelationAccess]
  /// Tier 1: the whole statement, used if each relation is one tablet and all are on one shard; nil if the query must
  /// run on the compute node.
  package var pushdown: SQLTemplate?
  /// For all other cases, the best first. In the last one each fragment reads one tablet, and leaves out rows by conditions only.
  package var distributed: [DistributedPlan]
  /// Columns of the result.
  package var columnCount: Int
  /// LIMIT and OFFSET values that the executor must check before it runs the query.
  package var rowCounts: [RowCountCheck]
  /// The tables whose rows it locks.
  package var locks: TabletLocks?
  /// How it locks its rows; nil if it locks none, or if whole tablets must be locked before.
  package var rowLocks: RowLocks?
  /// For MySQL's locking queries with groups or DISTINCT: the query, if any, that locks the rows which they are made from.
  package var examinedRows: [QueryPlan] = []
  /// What to lock first under InnoDB's REPEATABLE READ, if the query is part of a write or computes an expression.
  package var readLocks: [ReadLock] = []
  /// Set if it must not see what earlier parts of its statement have written. It then locks its rows only after it has read them.
  package var hidesWrites = false
  /// What may run in its place: see `covered(for:)`.
  package var covered: CoveredQuery?
  /// Those of its `SessionValues`.
  package var sessionExpressions: [LocalExpression] = []
  package var estimate = RowEstimate()
  /// Whether a LIMIT would spare it no work.
  package var needsNoLimit = false
  package init(
    relations: [RelationAccess], pushdown: SQLTemplate?, distributed: [DistributedPlan], columnCount: Int,
    rowCounts: [RowCountCheck] = []
  ) {
    self.relations = relations
    self.pushdown = pushdown
    self.distributed = distributed
    self.columnCount = columnCount
    self.rowCounts = rowCounts
  }
}

/// LIMIT or OFFSET given by a parameter; it must not be negative.
package struct RowCountCheck: Sendable, Hashable {
  package enum Clause: Sendable, Hashable { case limit, offset }
  package var clause: Clause
  package var value: PlanParameter
  package init(clause: Clause, value: PlanParameter) {
    self.clause = clause
    self.value = value
  }
}

/// A table that a plan reads: its tablets, and how conditions prune them.
package struct RelationAccess: Sendable {
  package var tableID: ObjectID
  /// Name for EXPLAIN.
  package var name: String
  /// All tablets in partition order.
  package var tablets: [TabletTarget]
  /// Partition names for EXPLAIN, parallel to `tablets`.
  package var tabletNames: [String]
  /// nil if nothing can be pruned.
  package var pruning: PartitionPruning?
  /// At most one for the table, or for each of its partitions.
  package var searches: [EntrySearch] = []
  /// For EXPLAIN: its id in the range table, the name of its primary key, and the rows that meet its conditions.
  package var rangeID = 0
  package var keyName: String?
  package var estimate = RowEstimate()
  /// Whether its conditions fix a unique key.
  package var findsOneRow = false
  /// For MySQL's EXPLAIN: its name in the query.
  package var alias: String?
  package init(
    tableID: ObjectID, name: String, tablets: [TabletTarget], tabletNames: [String], pruning: PartitionPruning? = nil
  ) {
    self.tableID = tableID
    self.name = name
    self.tablets = tablets
    self.tabletNames = tabletNames
    self.pruning = pruning
  }
}

/// Tiers 2 and 3.
package indirect enum DistributedPlan: Sendable {
  /// Rows of all partitions, merged in order on the compute node.
  case merge(MergePlan)
  case local(LocalPlan)
}

/// Tier 2: the same SQL on each tablet; rows are merged as they arrive.
package struct MergePlan: Sendable {
  package var placement: Placement
  package var template: SQLTemplate
  /// If empty, rows are returned in the order they arrive.
  package var order: [MergeKey]
  /// The maximum number of rows; nil or null for all. The tablets get limit + offset as their limit.
  package var limit: PlanParameter?
  package var offset: PlanParameter?
  /// The number of leading columns that belong to the result; the others are merge keys.
  package var visibleColumns: Int
  /// Set by `bind`.
  package var probes: [EntryProbe] = []

  package init(
    placement: Placement, template: SQLTemplate, order: [MergeKey], limit: PlanParameter? = nil,
    offset: PlanParameter? = nil, visibleColumns: Int
  ) {
    (self.placement, self.template, self.order) = (placement, template, order)
    (self.limit, self.offset, self.visibleColumns) = (limit, offset, visibleColumns)
  }
}

/// A column by which sorted rows are merged.
package struct MergeKey: Sendable, Hashable {
  /// Index of the column from 0.
  package var column: Int
  package var isDescending: Bool
  package var nullsFirst: Bool
  package var comparison: KeyOrder.Comparison
  /// If set, it orders the texts.
  package var language: TextCollation?
  package init(column: Int, isDescending: Bool, nullsFirst: Bool, comparison: KeyOrder.Comparison) {
    self.column = column
    self.isDescending = isDescending
    self.nullsFirst = nullsFirst
    self.comparison = comparison
  }
}

/// Compares two texts in the order of a language. That needs ICU, which plans do not link.
package typealias LanguageOrder = @Sendable (String, String, TextCollation) -> Int

/// A query with parameter values: the fragments to send and how to process their rows.
package enum BoundQuery: Sendable {
  /// The fragment's rows are the result.
  case pushdown(Fragment)
  case merge([Fragment], MergePlan)
  /// The lookups are tried first. The fallback takes over if a shard fails for a value.
  indirect case local(
    [BoundInput], sql: String, parameters: [PlanParameter], lookups: BoundLookups?, fallback: BoundQuery?)
}

/// A statement that changes rows.
package indirect enum WritePlan: Sendable {
  case insert(InsertPlan)
  /// UPDATE or DELETE that each tablet runs on its own.
  case modify(ModifyPlan)
  case rowwise(RowwisePlan)
}

/// INSERT: the compute node makes and routes the rows; each tablet gets one fragment with them as parameter rows.
package struct InsertPlan: Sendable {
  package enum Source: Sendable {
    /// Complete rows: one value per column of the table, evaluated from left to right.
    case values([[PlanParameter]])
    /// Rows of a query, completed by `InsertSlot`s.
    case query(QueryPlan, slots: [InsertSlot])
    /// Rows from the executor (COPY), completed by `InsertSlot`s.
    case rows(slots: [InsertSlot])
  }
  package var tableID: ObjectID
  package var source: Source
  package var router: PartitionRouter
  /// `INSERT INTO … VALUES (?1 … ?n)` for the tablet in slot 0: the row's values, then `template.parameters`.
  package var template: SQLTemplate
  /// Types of the table's columns.
  package var columnTypes: [SQLType]
  /// nil unless the statement may propose several rows to ON CONFLICT DO UPDATE.
  package var arbiter: InsertArbiter.Key?
  /// Whether a number follows each row's values. The tablet returns it as the last column if it writes the row.
  package var numbersRows = false
  package var checks: ReferenceChecks?
  /// Whether it is plain, and tablets store the values that `checks` need as they are given.
  package var givesReferences = false
  /// See `withoutChecks`.
  package var partsWithoutChecks: [SQLTemplate.Part]?
  /// What a tablet does about a row that is in the way.
  package enum OnConflict: Sendable { case fail, skip, update, replace }
  package var onConflict = OnConflict.fail
  /// Whether all rows are inserted, or none.
  package var isPlain: Bool { onConflict == .fail }
  /// With those of ON CONFLICT and REPLACE.
  var events: Trigger.Kind {
    onConflict == .update ? [.insert, .update] : onConflict == .replace ? [.insert, .delete] : .insert
  }
  /// The keys to which ON CONFLICT or REPLACE apply although the row in the way may be in another piece.
  package var guardedKeys: [UniqueKey] = []
  /// The other keys to which ON DUPLICATE KEY UPDATE applies, if there are `guardedKeys`.
  package var localKeys: [UniqueKey] = []
  /// Only the insertion of a `RowwisePlan` has any.
  package var computed = ComputedValues()
  package var autoIncrement: AutoIncrement?

  /// In MySQL's dialect, NULL in this column stands for the next value of its sequence, and other values advance it.
  package struct AutoIncrement: Sendable {
    package var column: Int
    package var sequence: ObjectID
    package var replacesZero: Bool
    /// Whether tablets return the column, because a row that is there may be kept in place of the new one.
    package var isReturned: Bool
    /// Whether that row's value becomes LAST_INSERT_ID().
    package var remembersExisting: Bool
    /// If set, tablets refuse a generated value that a row has. Each row is followed by 0 for an explicit value, and otherwise by
    /// the value's rank: that many values up to it are free for the row, unless earlier rows have got them.
    package var check: Check?
    /// Whether no unique key would notice a duplicate in another partition, so that other loops must learn of explicit values.
    package var announcesExplicitValues = false
    /// The number of rows that InnoDB would expect; 0 if they come from a query.
    package var rowCount = 1
    /// Who gives the value of a skipped or updated row to the next row, as InnoDB does; nil if each row keeps its value.
    package var reuse: Reuse?
    package enum Reuse: Sendable { case byTablet, byComputeNode }
    /// Whether reserved values that no row gets are lost. MySQL hands them out again if the table is partitioned.
    package var leavesGaps = true
    /// Whether an explicit value can be the insert id. MySQL reports none for a query if the table has any trigger.
    package var reportsExplicitValue = true
    /// False in PostgreSQL's dialect, where the column's default generates values, and explicit ones only advance the counter.
    package var replacesNull = true

    package init(
      column: Int, sequence: ObjectID, replacesZero: Bool, isReturned: Bool, remembersExisting: Bool,
      replacesNull: Bool = true
    ) {
      (self.column, self.sequence, self.replacesZero) = (column, sequence, replacesZero)
      (self.isReturned, self.remembersExisting, self.replacesNull) = (isReturned, remembersExisting, replacesNull)
    }

    /// Where the values that rows already have are looked for.
    package struct Check: Sendable {
      package var tableID: ObjectID
      /// Whether a row with the same value can be in another partition than the new row.
      package var missesOtherPartitions: Bool

      package init(tableID: ObjectID, missesOtherPartitions: Bool) {
        (self.tableID, self.missesOtherPartitions) = (tableID, missesOtherPartitions)
      }

    }
  }
  package init(
    tableID: ObjectID, source: Source, router: PartitionRouter, template: SQLTemplate, columnTypes: [SQLType],
    arbiter: InsertArbiter.Key? = nil
  ) {
    self.tableID = tableID
    self.source = source
    self.router = router
    self.template = template
    self.columnTypes = columnTypes
    self.arbiter = arbiter
  }
}

/// The source of a value in an inserted row.
package enum InsertSlot: Sendable, Hashable {
  /// Column of the source, from 0.
  case source(Int)
  /// Evaluated for each row.
  case value(PlanParameter)
  /// The same, with the source's row as its parameters.
  case computed(PlanParameter)
}

/// Rows for one tablet. Each row's values are followed by the fragment's `parameters`.
package struct RoutedRows: Sendable {
  package var fragment: Fragment
  /// Indexes of these rows among all routed rows.
  package var rows: [Int]
  package init(fragment: Fragment, rows: [Int]) {
    self.fragment = fragment
    self.rows = rows
  }
}

/// UPDATE or DELETE pushed down: the same SQL on each tablet that remains after pruning.
package struct ModifyPlan: Sendable {
  package var event: Trigger.Kind
  package var relation: RelationAccess
  package var template: SQLTemplate
  /// The condition fixes the whole primary key, so it matches at most one row.
  package var isKeyed: Bool
  package var checks: ReferenceChecks?
  /// What to run after one of these errors: an UPDATE gives a row the key of another one that it changes later, keeps `xmin`, or
  /// changes a reference.
  package var fallback: (states: [SQLState], plan: WritePlan)?
  /// The value that MySQL's UPDATE assigns to the AUTO_INCREMENT column. The counter must pass it.
  package var counter: (sequence: ObjectID, value: PlanParameter)?
  /// For several rows of a table with several tablets: the query, if any, that finds them in the order in which they are locked.
  package var lockOrder: [QueryPlan] = []
  /// Those of its `SessionValues`.
  package var sessionExpressions: [LocalExpression] = []

  package init(
    event: Trigger.Kind, relation: RelationAccess, template: SQLTemplate, isKeyed: Bool, checks: ReferenceChecks? = nil
  ) {
    (self.event, self.relation, self.template) = (event, relation, template)
    (self.isKeyed, self.checks) = (isKeyed, checks)
  }
}

/// The rows that a query locks: those that it returns. It also returns their tablets and keys.
package struct RowLocks: Sendable {
  package struct Target: Sendable {
    /// Index into `QueryPlan.relations`.
    package var relation: Int
    package var strength: RowLockStrength
    /// Indexes of the result's columns.
    package var tabletColumn: Int
    package var keyColumns: [Int]
    /// Locks rows by their keys.
    package var lookup: SQLTemplate
    /// Reads a row by its key.
    package var read: SQLTemplate
    /// The types of the primary key's columns; empty if there is none.
    package var keyTypes: [SQLType]

    package init(
      relation: Int, strength: RowLockStrength, tabletColumn: Int, keyColumns: [Int], lookup: SQLTemplate,
      read: SQLTemplate, keyTypes: [SQLType]
    ) {
      (self.relation, self.strength, self.tabletColumn) = (relation, strength, tabletColumn)
      (self.keyColumns, self.lookup, self.read) = (keyColumns, lookup, read)
      self.keyTypes = keyTypes
    }

    /// Sorts the query's rows by that key.
    package var keyOrder: [MergeKey] {
      zip(keyTypes, keyColumns).map {
        MergeKey(column: $1, type: $0, isDescending: false, nullsFirst: true)
      }
    }

    /// The query for all columns of one row.
    package func read(_ key: [StoredValue], in tablet: TabletTarget) -> Fragment {
      var fragment = read.fragment([tablet], [])
      fragment.parameters = key.map { .constant($0) }
      return fragment
    }

    /// The fragment that locks rows of a tablet, whose keys are its parameter rows. It returns the keys that it found.
    package func lookup(in tablet: TabletTarget) -> Fragment {
      lookup.fragment([tablet], [], isWrite: true, isKeyed: true)
    }
  }
  package var targets: [Target]
  package var wait: LockWait
  /// The number of leading columns that belong to the result.
  package var visibleColumns: Int
  /// Whether LIMIT or OFFSET chooses among the rows.
  package var isLimited = false
  /// Whether rows are locked in the query's order, rather than by their keys.
  package var isSorted = false

  package init(targets: [Target], wait: LockWait, visibleColumns: Int, isSorted: Bool = false) {
    (self.targets, self.wait, self.visibleColumns) = (targets, wait, visibleColumns)
    self.isSorted = isSorted
  }
}

/// The tables whose rows `SELECT … FOR UPDATE` or a similar clause locks. Where rows cannot be locked one by one,
/// whole tablets are locked before the query runs: those that remain after pruning.
package struct TabletLocks: Sendable {
  /// Such as `FOR UPDATE`.
  package var clause: String
  package var relations: [RelationAccess]
  /// NOWAIT.
  package var isNoWait: Bool
  package init(clause: String, relations: [RelationAccess], isNoWait: Bool) {
    self.clause = clause
    self.relations = relations
    self.isNoWait = isNoWait
  }
}
