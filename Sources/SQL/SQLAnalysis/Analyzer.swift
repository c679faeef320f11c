import Metadata
import MySQLValues
import SQLTree
import SQLTypes

/// Resolves the queries and relations of one statement, like PostgreSQL's parse analysis, and holds what its parts find out.
/// Used once, by one thread.
package final class Analyzer: AnalyzerPart {
  package enum Purpose {
    /// A definition may store the text.
    case stored
    /// The text only runs.
    case transient
    /// The result is printed as a definition, and never runs.
    case display
  }

  /// The variables that text at one `TextContext.depth` sees, and their values if it is the body of an inlined function.
  package struct Routine {
    package var variables: RoutineVariables?
    var arguments: [TypedExpression]?
    var depth = 0
  }

  /// What one query contains, without its subqueries.
  package struct QueryLevel: Equatable {
    var hasAggregates = false
    var hasWindows = false
    /// Whether GROUP BY or DISTINCT looks for equal expressions in the select list.
    var matchesTargets = false
    /// Set-returning calls found in the select list: relations to add to FROM.
    var setReturningRelations: [Int] = []

    package init() {}
  }

  /// A query of WITH.
  package struct CommonEntry {
    package var columns: [RangeTable.Column]
    /// nil if it is recursive; then it has a `firstTerm`.
    var query: Query?
    var firstTerm: Query?
  }

  /// Whether a write must be done with each row before it computes the next one.
  package struct Steps {
    package var isStepwise = false
    /// Set if one part of an INSERT reads a sequence that another part advances.
    package var areNeeded = false
    /// Set if the search of a write may change settings. Its new values must then read them in the search too.
    package var searchChangesSettings = false
    /// The sequences whose `currval` a select list or RETURNING reads; nil stands for any sequence.
    package var readSequences: Set<ObjectID?> = []
  }

  package let planner: Planner
  package var purpose = Purpose.stored
  /// Row security is for statements that run, not for definitions.
  package var appliesPolicies = false
  package var hasInlinedLookup = false
  /// How the session reads literals; nil if its time zone is unknown.
  lazy var conversion = planner.session.conversion
  /// The casts that users have defined.
  lazy var casts: [FunctionDefinition] = {
    let all = planner.image.functions(named: FunctionDefinition.castName)
    dependencies.functions[FunctionDefinition.castName] = all
    return all.filter { planner.image.schemas[$0.schemaID] != nil }
  }()

  // MARK: - The place being analysed

  package var context: TextContext
  package var routine: Routine
  package var level = QueryLevel()
  /// Determines messages and the allowed expressions.
  package var clause = ClauseKind.select
  /// The dialect; nil: PostgreSQL's. MySQL's rules are in the folder `MySQL`.
  package var mysql: MySQLMode?

  // MARK: - Results

  package var rangeTable = RangeTable()
  package var origins = EntryOrigins()
  /// By id.
  package var commonTables: [CommonEntry] = []
  package var notes = ExpressionNotes()
  /// The types of $1, $2 …: `unknown` until determined by a context.
  package var parameterTypes: [SQLType]
  package var dependencies = PlanDependencies()
  /// Those of WHERE, of joins and of policies, for `TableUseCollector`.
  package var conditions: [TypedExpression] = []
  package var subqueryLocks: [TabletLocks] = []
  /// See `AnalyzedStatement.warnings`.
  package var warnings: [SQLError] = []
  /// Only for the text of a definition.
  package var resolvedNames: ResolvedNames?

  // MARK: - The state of single parts

  package var written = WriteAnalyzer.State()
  package var steps = Steps()
  package var frozenReads = FrozenReads()
  package var checks = ExpressionConditions.State()
  package var variableUses = VariableUses()
  package var changing = ChangingValues()
  var latin1Uses = Latin1Bytes.Uses()
  /// The column whose default is being analysed, and the calls of `RAND(seed)` so far. Together they name a series.
  var randomSeries = (column: "", count: 0)

  /// - Parameter notesNames: whether the caller wants `resolvedNames`.
  package init(planner: Planner, text: String?, parameterTypes: [SQLType] = [], notesNames: Bool = false) {
    (self.planner, self.parameterTypes) = (planner, parameterTypes)
    let variables = planner.session.variables
    routine = Routine(variables: variables)
    context = TextContext(
      text: text, storedDepth: planner.readsStoredText ? 0 : nil, checksUsage: planner.checksUsage && text != nil,
      viewOwner: variables?.ruleOwner, formerGeneration: planner.formerGeneration ?? variables?.formerGeneration)
    if notesNames { resolvedNames = ResolvedNames() }
    dependencies.modes = SessionModes(settings: planner.session.settings)
  }

  package var analyzer: Analyzer { self }
  package var writes: WriteAnalyzer { WriteAnalyzer(analyzer: self) }
  var modes: SessionModes { dependencies.modes }
  var isInOlderExpression: Bool { context.expressionLevel == 0 }
  var hasRevisedColumns: Bool { follows(StoredGeneration.mysqlFunctions) }
  var hasMySQLOrders: Bool { follows(StoredGeneration.mysqlOrders) }

  /// nil for a query of WITH that this analyzer has not resolved.
  func commonTable(_ id: Int) -> CommonEntry? { commonTables.indices.contains(id) ? commonTables[id] : nil }

  /// Begins text from the catalog, which has no positions. Returns the argument for `leave`.
  func enterCatalogText(as kind: ClauseKind) -> (TextContext, ClauseKind) {
    defer { (context.text, context.checksUsage, clause) = (nil, false, kind) }
    return (context, clause)
  }

  func leave(_ outer: (TextContext, ClauseKind)) { (context, clause) = outer }
}

extension Analyzer {
  /// 42P18 if a parameter's type could not be inferred. For a part, a later one may still do that.
  package func checkParameters() throws(SQLError) {
    guard planner.earlierRows == nil else { return }
    for (index, type) in parameterTypes.enumerated() where type.oid == SQLType.unknown.oid {
      throw .untypedParameter(at: index)
    }
  }
}
