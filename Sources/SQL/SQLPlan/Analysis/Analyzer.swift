import Metadata
import MySQLValues
import SQLTree
import SQLTypes

/// Resolves the queries and relations of one statement, like PostgreSQL's parse analysis, and holds what its parts find out.
/// Used once, by one thread.
final class Analyzer: AnalyzerPart {
  let planner: Planner
  /// The text to which locations refer; nil within a view or a default, whose text the user does not see.
  var text: String?
  /// The dialect of what is being analysed; nil: PostgreSQL's. MySQL's rules are in the folder `MySQL`.
  var mysql: MySQLMode?
  /// Within a stored expression of MySQL's dialect, its `StoredGeneration`; 0 if it is older than feature level 29.
  var expressionLevel: UInt32?
  /// Whether that expression follows the session's `MySQLSettings.forTables`, as defaults always do.
  var followsSession = false
  /// `RowDefaults.columns` by table.
  var rowDefaults: [ObjectID: [Int]] = [:]
  var literalWidths = CharacterSets.LiteralWidths()
  var latin1Uses = Latin1Bytes.Uses()
  var isInOlderExpression: Bool { expressionLevel == 0 }
  var hasRevisedColumns: Bool { follows(StoredGeneration.mysqlFunctions) }
  var hasMySQLOrders: Bool { follows(StoredGeneration.mysqlOrders) }
  /// The column whose default is being analysed, and the calls of `RAND(seed)` so far. Together they name a series.
  var randomSeries = (column: "", count: 0)
  /// For each subquery that `drawingForEachRow` has correlated, the query as it was written.
  var writtenQueries: [Query: Query] = [:]
  /// Whether the statement has MySQL's MATCH.
  var hasMatch = false
  /// The types of the user variables that the statement has assigned so far, by their names as literals.
  var variableTypes: [TypedExpression: SQLType] = [:]
  var variableUses = VariableUses()
  /// The arguments of MySQL's SUM, MIN and MAX that have hidden digits, by their unrounded forms: see `GroupTable`.
  var shownArguments: [TypedExpression: TypedExpression] = [:]
  /// Set for an expression that the interpreter computes without a query.
  var isProgramExpression = false
  var checks = ExpressionConditions.State()
  var changing = ChangingValues()
  var frozenReads = FrozenReads()
  /// See `RowwisePlanner.rowCondition`.
  var isInRowCondition = false
  /// What `MySQLTable.declared` says for each column. Every value of an INSERT asks for it.
  var declaredTypes: [ObjectID: [MySQLType?]] = [:]
  var rangeTable = RangeTable()
  /// The types of $1, $2 …: `unknown` until determined by a context.
  var parameterTypes: [SQLType]
  var dependencies = PlanDependencies()
  /// Those of WHERE, of joins and of policies, for `TableUseCollector`.
  var conditions: [TypedExpression] = []
  /// For entries of the range table, their places in `dependencies.access`.
  var accessPlaces: [Int: Int] = [:]
  /// The owner of the view whose query is being analysed.
  var viewOwner: ObjectID?
  /// That view's `SelectStatement.viewCollation`.
  var viewCollation: UInt16?
  /// The `viewOwner` of the nearest view around it that has one.
  var outerViewOwner: ObjectID?
  /// Columns and names of common tables, by id.
  var commonTables: [(name: String, columns: [RangeTable.Column])] = []
  /// The queries of those that are not recursive.
  var commonQueries: [Int: Query] = [:]
  /// The first terms of the recursive ones.
  var firstTerms: [Int: Query] = [:]
  /// For the proposed row of an upsert: the entry of its table.
  var proposedRows: [Int: Int] = [:]
  /// The clause being analysed, which determines messages and the allowed expressions.
  var clause = ClauseKind.select
  /// Whether the query being analysed contains aggregates and window calls.
  var hasAggregates = false
  var hasWindows = false
  /// Whether the result is printed as a definition, and never runs.
  var isForDisplay = false
  /// Whether the text only runs, and no definition stores it.
  var isTransient = false
  /// See `Planner.formerGeneration`; also set within the expressions of an older index.
  lazy var formerGeneration = planner.formerGeneration ?? planner.session.variables?.formerGeneration
  /// The first location of each column in the clause, for messages; not in aggregates' arguments.
  var columnLocations: [TypedExpression: SourceLocation] = [:]
  /// The last location of a quoted literal: it is only parsed as a value when its type is known.
  var literalLocations: [ExactText: SourceLocation] = [:]
  /// The quoted literals that have been read as values; nil unless the caller wants them.
  var readLiterals: [Literal]?
  /// The types of the constants, such as `regclass`, that name users' objects, by oid.
  var registeredTypes: [UInt32: SQLType] = [:]
  /// nil unless the caller wants them.
  var resolvedNames: ResolvedNames?
  /// The `viewDepth` at which a `StoredExpression` is being analysed.
  var storedDepth: Int?
  /// How the session reads literals; nil if its time zone is unknown.
  lazy var conversion = planner.session.conversion
  var modes: SessionModes { dependencies.modes }
  /// Aliases of relations in FROM.
  var aliases: [Int: String] = [:]
  /// For whole rows: the aliases of their columns, which `(t).alias` finds.
  var fieldAliases: [TypedExpression: [String]] = [:]
  /// The oids of tables, views and system relations that FROM names, by their entries of the range table.
  var relations: [Int: UInt32] = [:]
  /// Tables and views that the text names in FROM.
  var references: [Reference] = []
  /// The nesting of views being expanded, to detect loops.
  var viewDepth = 0
  /// Columns that LIMIT and OFFSET of the query could refer to, in order to refuse them.
  var selectScope: Scope?
  /// Set-returning calls found in a select list: relations to add to FROM.
  var setReturningRelations: [Int] = []
  /// The variables that text at this `viewDepth` sees, and their values if it is the body of an inlined function.
  var variables: RoutineVariables?
  var subqueryLocks: [TabletLocks] = []
  var variableDepth = 0
  var inlinedArguments: [TypedExpression]?
  /// The routines that the text calls, by the locations of their names.
  var routineReferences: [SourceLocation: ObjectID] = [:]
  /// Row security is for statements that run, not for definitions.
  var appliesPolicies = false
  /// Tables whose policies are being analysed.
  var policyTables: [ObjectID] = []
  /// Subqueries that keep rows secret.
  var barriers: Set<Int> = []
  /// The entries that read a table with row security, and the `viewOwner` whose policies apply to each.
  var securedReads: [Int: (table: TableDefinition, viewOwner: ObjectID?)] = [:]
  /// Entries for a table with those that inherit from it. Their last column is hidden.
  var unions: Set<Int> = []
  /// See `AnalyzedStatement.warnings`.
  var warnings: [SQLError] = []
  /// Whether a write must be done with each row before it computes the next one.
  var isStepwise = false
  /// Set if one part of an INSERT reads a sequence that another part advances.
  var needsSteps = false
  /// Set if the search of a write may change settings. Its new values must then read them in the search too.
  var searchChangesSettings = false
  /// The sequences whose `currval` a select list or RETURNING reads; nil stands for any sequence.
  var readSequences: Set<ObjectID?> = []
  /// By table: the columns with ON UPDATE CURRENT_TIMESTAMP that the statement does not assign, and their new value.
  var updateTimes: [ObjectID: [(column: Int, value: TypedExpression)]] = [:]
  /// The NOT NULL columns without a default that MySQL's INSERT leaves to its BEFORE triggers.
  var omittedColumns: Set<Int> = []
  /// Whether the rows to insert were stored before, or their statement has fitted them to their columns.
  var hasFittedRows = false
  /// By view: the table that the statement writes through it.
  var baseTables: [ObjectID: ObjectID] = [:]
  /// The casts that users have defined.
  lazy var casts: [FunctionDefinition] = {
    let all = planner.image.functions(named: FunctionDefinition.castName)
    dependencies.functions[FunctionDefinition.castName] = all
    return all.filter { planner.image.schemas[$0.schemaID] != nil }
  }()

  init(planner: Planner, text: String?, parameterTypes: [SQLType] = []) {
    self.planner = planner
    self.text = text
    storedDepth = planner.readsStoredText ? 0 : nil
    variables = planner.session.variables
    viewOwner = variables?.ruleOwner
    self.parameterTypes = parameterTypes
    dependencies.modes = SessionModes(settings: planner.session.settings)
  }

  var analyzer: Analyzer { self }
  var writes: WriteAnalyzer { WriteAnalyzer(analyzer: self) }
}

/// The clause that contains an expression.
enum ClauseKind {
  case select, from, joinOn, whereClause, groupBy, having, filter, windowDefinition, orderBy, limit, offset, values
  case insertTarget, updateSource, returning, check, defaultValue, aggregateArgument, windowArgument, distinctOn
  case indexExpression, indexPredicate, generation

  /// The name in PostgreSQL's messages.
  var name: String {
    switch self {
    case .select: "SELECT"
    case .from: "functions in FROM"
    case .joinOn: "JOIN conditions"
    case .whereClause: "WHERE"
    case .groupBy: "GROUP BY"
    case .having: "HAVING"
    case .filter: "FILTER"
    case .windowDefinition: "window definitions"
    case .orderBy: "ORDER BY"
    case .limit: "LIMIT"
    case .offset: "OFFSET"
    case .values: "VALUES"
    case .insertTarget: "INSERT"
    case .updateSource: "UPDATE"
    case .returning: "RETURNING"
    case .check: "check constraints"
    case .defaultValue: "DEFAULT expressions"
    case .aggregateArgument: "aggregate function calls"
    case .windowArgument: "window function calls"
    case .distinctOn: "DISTINCT ON"
    case .indexExpression: "index expressions"
    case .indexPredicate: "index predicates"
    case .generation: "column generation expressions"
    }
  }

  var allowsAggregates: Bool {
    switch self {
    case .select, .having, .orderBy, .windowDefinition, .distinctOn, .windowArgument: true
    default: false
    }
  }

  var allowsWindows: Bool { self == .select || self == .orderBy || self == .distinctOn }
}
