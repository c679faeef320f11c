import EventLoop
import Plans
import SQLTree
import SQLTypes
import SessionModel

/// A parsed statement.
package final class PreparedCommand: ParsedStatement {
  package let text: String
  /// nil if the text has only blanks and comments.
  package let tree: Statement?
  /// Types declared by the client; 0 if it left them open.
  package let declaredTypes: [UInt32]
  package let parameterTypes: [SQLType]
  package let columns: [ResultColumn]?
  /// The first plan of SELECT, INSERT, UPDATE and DELETE.
  package let analyzed: AnalyzedStatement?
  /// The search path that the plan depends on.
  package let searchPath: [String]
  /// The literals of `text`, if `tree` and `analyzed` have parameters in their place.
  package let literals: [StoredValue]?
  /// Whether `text` is that of a statement around it, such as PREPARE. The plan cache must not find it by that text.
  package let isInner: Bool
  /// What has taken the place of both, for instance after new statistics.
  @LoopActor package var replanned: (analyzed: AnalyzedStatement, searchPath: [String])? {
    didSet { workload = nil }
  }
  /// When the client prepared it, in microseconds since 2000-01-01 UTC.
  @LoopActor package var preparedMicroseconds: Int64 = 0
  /// How long its planning has waited for table locks. That time counts for its first run.
  @LoopActor package var lockWaitMilliseconds = 0.0
  /// The session's `endedTransactions` when the client prepared it; nil after the warning of a `ClockLiteral`.
  @LoopActor package var preparedInTransaction: Int?
  /// Of its present plan.
  @LoopActor package internal(set) var workload: WorkloadTallies.Tally?
  /// The catalog and the session's context in which the plan was last found to be valid.
  @LoopActor package var validAt: (catalogIndex: UInt64, contextVersion: UInt64)?
  /// `text` with parameters in place of `literals`.
  @LoopActor package var sharedText: String?
  /// For DECLARE: its query.
  @LoopActor package var cursorQuery: PreparedCommand?
  /// Where its plan came from, if the cache had it.
  @LoopActor package var cacheEntry: PlanCache.Entry?
  @LoopActor private var ownRoutes: PreparedRoutes?
  @LoopActor private var ownTally: StatementTallies.Tally?
  @LoopActor package var tally: StatementTallies.Tally? {
    get { cacheEntry?.tally ?? ownTally }
    set { if let cacheEntry { cacheEntry.tally = newValue } else { ownTally = newValue } }
  }

  /// Statements that have the same plan from the cache share them.
  @LoopActor package func routes(of analyzed: AnalyzedStatement) -> PreparedRoutes {
    if analyzed === self.analyzed, let cacheEntry { return cacheEntry.routes }
    if let ownRoutes, ownRoutes.analyzed === analyzed { return ownRoutes }
    let routes = PreparedRoutes(analyzed)
    ownRoutes = routes
    return routes
  }

  package init(
    text: String, tree: Statement?, declaredTypes: [UInt32] = [], parameterTypes: [SQLType] = [],
    columns: [ResultColumn]? = nil, analyzed: AnalyzedStatement? = nil,
    searchPath: [String] = [], literals: [StoredValue]? = nil, isInner: Bool = false
  ) {
    self.text = text
    self.tree = tree
    self.declaredTypes = declaredTypes
    self.parameterTypes = parameterTypes
    self.columns = columns
    self.analyzed = analyzed
    self.searchPath = searchPath
    self.literals = literals
    self.isInner = isInner
  }
}

extension PreparedCommand {
  package var forwardMove: (cursor: String, rows: Int)? {
    guard case .cursor(.fetch(let name, .forward(let rows), isMove: true))? = tree, rows > 0 else { return nil }
    return (name, Int(rows))
  }

  package var mayWrite: Bool {
    switch tree {
    case .select: analyzed.map { !$0.writes.isEmpty || !$0.dependencies.volatileRoutines.isEmpty } ?? true
    case nil, .transaction, .cursor, .set, .show: false
    default: true
    }
  }

  package var portalStart: PortalStart {
    guard case .select? = tree, let analyzed, analyzed.writes.isEmpty, case .query(let plan) = analyzed.plan,
      case let needs = analyzed.dependencies, !needs.tables.isEmpty || needs.runsStableRoutines
    else { return .atExecute }
    let locks = plan.locks != nil || !analyzed.subqueryLocks.isEmpty || !analyzed.parts.isEmpty
    return locks || !needs.volatileRoutines.isEmpty || !needs.advancedSequences.isEmpty
      ? .refusedAfterWrites : .beforeWrites
  }

  package var kind: StatementKind {
    switch tree {
    case .select: .select
    case .insert: .insert
    case .update, .merge: .update
    case .delete: .delete
    case .copy: .copy
    case .createTable, .alterTable, .alterObject, .createIndex, .createSequence, .alterSequence, .createView,
      .createSchema, .createDatabase, .createTableAs, .refresh, .type, .createExtension, .comment, .drop, .truncate,
      .createRole,
      .alterRole, .dropRole, .grant, .dropOwned, .reassignOwned, .routine, .attachment, .publication, .statistics,
      .storeSetting:
      .definition
    case .transaction: .transaction
    case nil, .call, .block, .listen, .unlisten, .notify, .explain, .set, .reset, .setTransaction, .resetAll, .show,
      .prepare, .execute, .deallocate, .cursor, .discard, .lockTables, .reorganize, .analyze, .vacuum, .maintenance,
      .unsupported:
      .other
    }
  }
}

extension OutputColumn {
  /// The column as clients see it.
  var resultColumn: ResultColumn {
    var column = ResultColumn(name: name, type: type, tableOID: tableOID, columnNumber: Int16(clamping: columnNumber))
    (column.mysqlType, column.declared) = (mysqlType, declared)
    return column
  }
}

extension AnalyzedStatement {
  /// nil for a write without RETURNING.
  package var resultColumns: [ResultColumn]? {
    command == .select || !columns.isEmpty ? columns.map(\.resultColumn) : nil
  }

  package func outcome(rows: Int, firstID: Int64?) -> StatementOutcome {
    switch command {
    case .select: .selected(rows: rows)
    case .insert: .inserted(rows: rows, firstID: firstID)
    case .update: .updated(rows: rows)
    case .delete: .deleted(rows: rows)
    case .merge: .merged(rows: rows)
    case .call: .command("CALL")
    }
  }

  /// The name in errors: `INSERT`.
  package var commandName: String {
    switch command {
    case .select: "SELECT"
    case .insert: "INSERT"
    case .update: "UPDATE"
    case .delete: "DELETE"
    case .merge: "MERGE"
    case .call: "CALL"
    }
  }
}
