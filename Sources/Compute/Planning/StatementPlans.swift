import Cursors
import EventLoop
import KeyConstraints
import LocalSQL
import PlanAdmission
import PreparedStatements
import SQLParser
import SQLPlanner
import SQLTree
import SQLTypes
import SessionCore
import SessionModel
import Settings
import TransactionSteps

/// Parses and plans a session's statements, or finds their plans in the node's cache.
///
/// The parser and the planner are pure. Large statements run on a thread of their own, so that they do not delay other
/// sessions.
@LoopActor
package final class StatementPlans {
  package let session: SessionState
  package let transactions: TransactionControl
  let lockCommands: TableLockCommands
  package let cursors: OpenCursors
  /// Statements made by PREPARE.
  package var prepared: [ExactText: PreparedCommand] = [:]
  /// Avoids parsing the same text several times in a row.
  var lastRead = LastRead()
  /// The statements that routines have run last, so that a loop need not search the node's cache for each round.
  private var ofRoutines: [(command: PreparedCommand, variables: RoutineVariables?, contextVersion: UInt64)] = []
  private static let keptOfRoutines = 8

  package init(
    _ session: SessionState, _ transactions: TransactionControl, _ lockCommands: TableLockCommands,
    _ cursors: OpenCursors
  ) {
    self.session = session
    self.transactions = transactions
    self.lockCommands = lockCommands
    self.cursors = cursors
  }

  /// Longer texts are parsed and planned away from the loop.
  package static let largeTextBytes = 16 << 10
  /// A comparison in a `KeyStatement` takes about as long to plan as this much text.
  private static let comparisonBytes = 20

  /// The statements of a simple query.
  package func split(_ sql: String) async throws(SQLError) -> [StatementText] {
    try checkStrings(sql)
    lastRead.statement = nil
    let script = try await read(sql) { () throws(SQLError) in try Script(sql) }
    lastRead.statement = script.single.map { (sql, $0) }
    if let tree = script.first, script.texts.count == 1 { session.services.planCache.note(tree, text: sql) }
    return script.texts
  }

  /// The statement of a simple query, if it has a plan or needs none. Only single statements have plans.
  package func known(_ sql: String) -> PreparedCommand? {
    guard !isLarge(sql), (try? checkStrings(sql)) != nil else { return nil }
    if let tree = session.services.planCache.blockStatements[sql] { return PreparedCommand(text: sql, tree: tree) }
    return cachedCommand(sql, declaredTypes: []).flatMap { $0.parameterTypes.isEmpty ? $0 : nil }
      ?? sharedCommand(sql, plansAnew: false)
  }

  /// Parses one statement and finds the types of its parameters and columns.
  package func command(_ sql: String, declaredTypes: [UInt32]) async throws(SQLError) -> PreparedCommand {
    try checkStrings(sql)
    if !isLarge(sql) {
      if let command = cachedCommand(sql, declaredTypes: declaredTypes)
        ?? (declaredTypes.isEmpty ? sharedCommand(sql) : nil)
      {
        if let tree = command.tree { try transactions.refuseWhereFailed(tree) }
        return command
      }
    }
    guard let tree = try await singleStatement(sql) else { return PreparedCommand(text: sql, tree: nil) }
    try transactions.refuseWhereFailed(tree)
    return try await command(tree, text: sql, declaredTypes: declaredTypes)
  }

  private func checkStrings(_ sql: String) throws(SQLError) {
    try SQLParser.checkStrings(in: sql) { session.settings.value($0) }
  }

  /// The same for a parsed statement.
  package func command(_ tree: Statement, text: String, declaredTypes: [UInt32]) async throws(SQLError)
    -> PreparedCommand
  {
    var waitStart: UInt64?
    do throws(SQLError) {
      let command = try await describe(tree, text: text, declaredTypes) { waitStart = waitStart ?? Loop.now }
      if let waitStart { command.lockWaitMilliseconds = Double(Loop.now - waitStart) / 1e6 }
      return command
    } catch {
      if let waitStart {
        session.countFailure(
          of: PreparedCommand(text: text, tree: tree), milliseconds: Double(Loop.now - waitStart) / 1e6)
      }
      throw error
    }
  }

  private func describe(_ tree: Statement, text: String, _ declaredTypes: [UInt32], onWait: () -> Void)
    async throws(SQLError) -> PreparedCommand
  {
    switch tree {
    case .select, .insert, .update, .delete, .merge, .call:
      let analyzed = try await analyze(tree, text: text, declaredTypes: declaredTypes, onWait: onWait)
      return command(text, tree, declaredTypes, analyzed)
    case .show(let name):
      return PreparedCommand(text: text, tree: tree, columns: try SessionSettings.showColumns(name))
    case .explain(let inner, let options):
      let types: [SQLType] =
        switch inner {
        case .select, .insert, .update, .delete, .merge:
          try await plan(inner, text: text, declaredTypes: declaredTypes, onWait: onWait).parameterTypes
        default: []
        }
      return PreparedCommand(
        text: text, tree: tree, declaredTypes: declaredTypes, parameterTypes: types,
        columns: [
          .queryPlan(isJSON: options.contains { $0.name == "format" && $0.value == .string("json") })
        ])
    case .cursor(.declare(let declaration)):
      let query = try await inner(.select(declaration.query), text: text, declaredTypes: declaredTypes, onWait: onWait)
      let command = PreparedCommand(
        text: text, tree: tree, declaredTypes: declaredTypes, parameterTypes: query.parameterTypes)
      command.cursorQuery = query
      return command
    case .cursor(.fetch(let name, _, isMove: false)):
      return PreparedCommand(text: text, tree: tree, columns: try cursors.cursor(name).columns)
    case .execute(let name, _):
      return PreparedCommand(text: text, tree: tree, columns: try command(named: name).columns)
    default:
      return PreparedCommand(text: text, tree: tree)
    }
  }

  /// A statement that the client has prepared, by message or by PREPARE.
  package func command(named name: String) throws(SQLError) -> PreparedCommand {
    if let command = session.client?.preparedStatement(named: name) as? PreparedCommand, command.analyzed != nil {
      return command
    }
    guard let command = prepared[name] else {
      throw SQLError(.invalidSQLStatementName, "prepared statement \"\(name)\" does not exist")
    }
    return command
  }

  /// Plans a statement that stands within another one, whose text this is.
  package func inner(_ tree: Statement, text: String, declaredTypes: [UInt32] = [], onWait: () -> Void = {})
    async throws(SQLError)
    -> PreparedCommand
  {
    let analyzed = try await plan(tree, text: text, declaredTypes: declaredTypes, onWait: onWait)
    return PreparedCommand(
      text: text, tree: tree, declaredTypes: declaredTypes, parameterTypes: analyzed.parameterTypes,
      columns: analyzed.resultColumns, analyzed: analyzed, searchPath: session.info.searchPath, isInner: true)
  }

  /// The query of DECLARE, which was planned with that statement unless something has changed since.
  package func query(of declaration: CursorStatement.Declaration, in command: PreparedCommand) async throws(SQLError)
    -> PreparedCommand
  {
    if let query = command.cursorQuery, valid(query) === query.analyzed { return query }
    return try await inner(.select(declaration.query), text: command.text, declaredTypes: command.declaredTypes)
  }

  private func command(
    _ text: String, _ tree: Statement, _ declaredTypes: [UInt32], _ analyzed: AnalyzedStatement
  ) -> PreparedCommand {
    PreparedCommand(
      text: text, tree: tree, declaredTypes: declaredTypes, parameterTypes: analyzed.parameterTypes,
      columns: analyzed.resultColumns, analyzed: analyzed, searchPath: session.info.searchPath)
  }

  package func cachedCommand(_ text: String, declaredTypes: [UInt32]) -> PreparedCommand? {
    guard let entry = cached(text, declaredTypes) else { return nil }
    let command = command(text, entry.tree, declaredTypes, entry.analyzed)
    command.cacheEntry = entry
    return command
  }

  /// The same for the running statement of a routine. Several statements of one EXECUTE have the same text.
  package func cachedCommand(_ tree: Statement, text: String) -> PreparedCommand? {
    let variables = session.routines.statement?.variables
    if let place = ofRoutines.lastIndex(where: { $0.command.text == text }) {
      let known = ofRoutines[place]
      if known.contextVersion == session.contextVersion, known.variables == variables, known.command.tree == tree,
        shared(known.command) != nil
      {
        return known.command
      }
      ofRoutines.remove(at: place)
    }
    guard let command = cachedCommand(text, declaredTypes: []), command.tree == tree else { return nil }
    if ofRoutines.count == Self.keptOfRoutines { ofRoutines.removeFirst() }
    ofRoutines.append((command, variables, session.contextVersion))
    return command
  }

  /// Parses a text of at most one statement; nil if it is empty.
  func singleStatement(_ sql: String) async throws(SQLError) -> Statement? {
    if let last = lastRead.statement, last.text == sql {
      lastRead.statement = nil
      return last.tree
    }
    let statements = try await read(sql) { () throws(SQLError) in try SQLParser.parse(sql) }
    guard statements.count <= 1 else {
      throw SQLError(.syntaxError, "cannot insert multiple commands into a prepared statement")
    }
    return statements.first?.statement
  }

  /// Parses a text. In a failed block, the error about the block takes precedence over unsupported syntax.
  private func read<Result: Sendable>(
    _ sql: String, _ parse: @escaping @Sendable () throws(SQLError) -> Result
  ) async throws(SQLError) -> Result {
    do {
      return try await apart(bytes: sql.utf8.count, parse)
    } catch {
      let hasFailed = session.transaction?.hasFailed == true
      throw hasFailed && error.sqlState == .featureNotSupported ? TransactionControl.failedBlock : error
    }
  }

  // MARK: Plans

  /// Plans SELECT, INSERT, UPDATE or DELETE against the current image, once nobody has locked its tables against it.
  ///
  /// - Parameter onWait: called before each wait that is not part of a running statement.
  package func plan(
    _ tree: Statement, text: String, declaredTypes: [UInt32], of own: InternalStatement? = nil, onWait: () -> Void = {}
  )
    async throws(SQLError)
    -> AnalyzedStatement
  {
    try await lockCommands.planning { () throws(SQLError) in
      try await planNow(tree, text: text, bytes: text.utf8.count, declaredTypes, of: own)
    } dependencies: {
      $0.dependencies
    } beforeWaiting: {
      guard session.scope == nil else { return }
      session.waitsToPlan(PreparedCommand(text: text, tree: tree))
      onWait()
    }
  }

  private func planNow(
    _ tree: Statement, text: String, bytes: Int, _ declaredTypes: [UInt32], of own: InternalStatement?
  ) async throws(SQLError) -> AnalyzedStatement {
    var planner = session.planner(for: own)
    let image = session.image
    let types = declaredTypes.map { $0 == 0 ? SQLType.unknown : image.described(SQLType(oid: $0)) }
    func analyze(_ planner: Planner) async throws(SQLError) -> AnalyzedStatement {
      if bytes <= Self.largeTextBytes, let analyzed = try planner.analyzeOnLoop(tree, text: text, parameterTypes: types)
      {
        return analyzed
      }
      return try await apart(bytes: .max) { () throws(SQLError) in
        try planner.analyze(tree, text: text, parameterTypes: types)
      }
    }
    let analyzed = try await analyze(planner)
    guard let former = transactions.formerImage(for: analyzed) else { return analyzed }
    planner.image = former
    return try await analyze(planner).planned(at: 0)
  }

  /// Plans a statement and caches the plan.
  package func analyze(_ tree: Statement, text: String, declaredTypes: [UInt32], onWait: () -> Void = {})
    async throws(SQLError) -> AnalyzedStatement
  {
    let analyzed = try await plan(tree, text: text, declaredTypes: declaredTypes, onWait: onWait)
    if !isLarge(text), !session.hasOwnCatalog {
      session.services.planCache.insert(
        text, PlanCache.Entry(tree: tree, analyzed: analyzed, context: context(declaredTypes)))
    }
    return analyzed
  }

  package func plan(_ statement: InternalStatement) async throws(SQLError) -> AnalyzedStatement {
    var context = context([])
    (context.variables, context.ignoresPolicies) = (nil, true)
    switch statement.source {
    case .key(let key): return try await plan(key, of: statement, in: context)
    case .text(let sql):
      if let entry = cached(sql, in: context) { return entry.analyzed }
      guard let tree = try SQLParser.parse(sql).first?.statement else {
        throw SQLError(.internalError, "the statement is empty")
      }
      let analyzed = try await plan(tree, text: sql, declaredTypes: [], of: statement)
      if !session.hasOwnCatalog {
        session.services.planCache.insert(sql, PlanCache.Entry(tree: tree, analyzed: analyzed, context: context))
      }
      return analyzed
    }
  }

  private func plan(_ key: KeyStatement, of own: InternalStatement, in context: PlanCache.Context)
    async throws(SQLError) -> AnalyzedStatement
  {
    if let entry = try cached(key, in: context) { return entry.analyzed }
    // The tree is built again after a wait for table locks, because names may have changed.
    let entry = try await lockCommands.planning { () throws(SQLError) in
      let index = session.services.metadata.catalogIndex
      let (tree, types) = try key.tree(in: session.image, parse: CatalogText.parse)
      let analyzed = try await planNow(
        tree, text: "", bytes: key.comparisonCount * Self.comparisonBytes, types, of: own)
      let entry = PlanCache.Entry(tree: tree, analyzed: analyzed, context: context)
      entry.built = (types, index)
      return entry
    } dependencies: {
      $0.analyzed.dependencies
    }
    if !session.hasOwnCatalog { session.services.planCache.insert(key, entry) }
    return entry.analyzed
  }

  /// The plan to run now, with its parameter values. If a shared plan is out of date, the statement is planned again
  /// with its literals.
  package func current(
    _ command: PreparedCommand, _ tree: Statement, _ parameters: [StoredValue]
  ) async throws(SQLError) -> (analyzed: AnalyzedStatement, parameters: [StoredValue]) {
    guard let values = command.literals else { return (try await current(command, tree), parameters) }
    if let analyzed = valid(command) { return (analyzed, values) }
    if let new = sharedCommand(command.text), new.literals == values, new.columns == command.columns,
      let analyzed = new.analyzed
    {
      keep(analyzed, for: command)
      if let analyzed = valid(command) { return (analyzed, values) }
    }
    guard let tree = try await singleStatement(command.text) else {
      throw SQLError(.internalError, "the statement is empty")
    }
    return (try await analyze(tree, text: command.text, declaredTypes: []), parameters)
  }

  /// The command's plan; planned again if the catalog or the search path has changed.
  package func current(_ command: PreparedCommand, _ tree: Statement) async throws(SQLError) -> AnalyzedStatement {
    if let analyzed = valid(command) { return analyzed }
    let analyzed: AnalyzedStatement
    if !isLarge(command.text), let entry = cached(command.text, command.declaredTypes), entry.tree == tree {
      analyzed = entry.analyzed
    } else if command.isInner {
      analyzed = try await plan(tree, text: command.text, declaredTypes: command.declaredTypes)
    } else {
      analyzed = try await analyze(tree, text: command.text, declaredTypes: command.declaredTypes)
    }
    let types = analyzed.resultColumns?.map(\.type)
    guard command.analyzed == nil || types == command.columns?.map(\.type) else { throw SQLError.cachedPlanChanged }
    keep(analyzed, for: command)
    return analyzed
  }

  /// Makes a new plan the command's own, unless it holds only for this run.
  private func keep(_ analyzed: AnalyzedStatement, for command: PreparedCommand) {
    guard command.analyzed != nil, !command.isInner, analyzed.plannedAtIndex > 0, !session.hasOwnCatalog,
      !session.isAltering,
      session.routines.depth == 0
    else { return }
    (command.replanned, command.validAt) = ((analyzed, session.info.searchPath), nil)
  }

  /// The command's own plan if it is still valid, and its table locks are free.
  package func valid(_ command: PreparedCommand) -> AnalyzedStatement? {
    guard let analyzed = command.replanned?.analyzed ?? command.analyzed,
      lockCommands.admits(analyzed.dependencies),
      session.transaction?.hasAnySnapshot != true || transactions.formerImage(for: analyzed) == nil
    else { return nil }
    let index = session.sharedCatalogIndex
    if let known = command.validAt, known.catalogIndex == index, known.contextVersion == session.contextVersion {
      return analyzed
    }
    guard command.replanned?.searchPath ?? command.searchPath == session.plannedSearchPath,
      analyzed.dependencies.user ?? session.user == session.user, analyzed.dependencies.modes == session.formats.modes,
      analyzed.dependencies.mysqlSettings ?? session.mysqlSettings == session.mysqlSettings,
      index != nil && index == command.validAt?.catalogIndex || analyzed.isCurrent(in: session.image)
    else { return nil }
    command.validAt = index.map { ($0, session.contextVersion) }
    return analyzed
  }

  /// The same, unless the transaction has a catalog of its own.
  package func shared(_ command: PreparedCommand) -> AnalyzedStatement? { session.hasOwnCatalog ? nil : valid(command) }

  private func cached(_ text: String, _ declaredTypes: [UInt32]) -> PlanCache.Entry? {
    cached(text, in: context(declaredTypes))
  }

  private func cached(_ text: String, in context: @autoclosure () -> PlanCache.Context) -> PlanCache.Entry? {
    guard !session.hasOwnCatalog, let entry = session.services.planCache.plan(text, context(), image: session.image),
      mayRun(entry)
    else { return nil }
    return entry
  }

  private func cached(_ key: KeyStatement, in context: PlanCache.Context) throws(SQLError) -> PlanCache.Entry? {
    guard !session.hasOwnCatalog, let entry = session.services.planCache.plan(key, context, image: session.image),
      mayRun(entry)
    else { return nil }
    let index = session.services.metadata.catalogIndex
    guard entry.built?.catalogIndex != index else { return entry }
    // The plan's dependencies cover neither the constraint nor the referenced table.
    let (tree, types) = try key.tree(in: session.image, parse: CatalogText.parse)
    guard tree == entry.tree, types == entry.built?.types else { return nil }
    entry.built = (types, index)
    return entry
  }

  /// false if the plan needs the routes before a split, or has to wait for table locks, after which it may be out of date.
  private func mayRun(_ entry: PlanCache.Entry) -> Bool {
    transactions.formerImage(for: entry.analyzed) == nil
      && lockCommands.admits(entry.analyzed.dependencies)
  }

  func context(_ declaredTypes: [UInt32]) -> PlanCache.Context {
    PlanCache.Context(
      declaredTypes: declaredTypes, session.info,
      formats: session.formats, variables: session.routines.statement?.variables, ignoresPolicies: session.isAltering,
      plannerSettings: session.statementSettings.plannerSettings)
  }

  // MARK: Threads

  private func isLarge(_ text: String) -> Bool { text.utf8.count > Self.largeTextBytes }

  /// Runs pure work for a text: on the loop if the text is short, else on the planning thread.
  package func apart<Result: Sendable>(
    bytes: Int, _ work: @escaping @Sendable () throws(SQLError) -> Result
  ) async throws(SQLError) -> Result {
    guard bytes > Self.largeTextBytes else { return try work() }
    do {
      return try await session.services.planningThread.run(work)
    } catch {
      throw error as? SQLError ?? SQLError(.adminShutdown, "the compute node is shutting down")
    }
  }
}

/// What the session parsed last, because the same text is split, parsed and looked up in turn.
struct LastRead {
  /// The only statement of the text, for the `parse` call that follows.
  var statement: (text: String, tree: Statement)?
  /// The replaceable literals of the text; `found` is nil if it has none.
  var literals: (sql: String, found: LiteralText?)?
}

extension ResultColumn {
  /// The only column of EXPLAIN.
  package static func queryPlan(isJSON: Bool) -> ResultColumn {
    ResultColumn(name: "QUERY PLAN", type: isJSON ? .json : .text)
  }
}
