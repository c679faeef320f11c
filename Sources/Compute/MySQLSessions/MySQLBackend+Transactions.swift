import ClientConnections
import EventLoop
import Execution
import Metadata
import MySQLParser
import MySQLValues
import MySQLWire
import PreparedStatements
import Running
import SQLPlanner
import SQLTree
import SQLTypes
import SessionCore
import SessionModel

// Running plans. In MySQL's transactions an error undoes only its statement, and without autocommit the first statement
// on a table begins one.
extension MySQLBackend {
  /// A statement that has begun, and has its savepoint if it is part of a block.
  struct OpenStatement {
    let block: SessionTransaction?
    /// How far the short path has come with it.
    var shortAnswer = ShortAnswer.unfinished
  }

  /// No client can name it: theirs are in lower case.
  private static let savepoint = "STATEMENT"
  /// How often a statement is repeated because rows have the values that AUTO_INCREMENT generates.
  private static let maximumRepeats = 8

  /// The error that tells clients that the whole transaction is gone.
  private static let rolledBackNumber = 1213

  package func run(_ bound: Bound) async throws(SQLError) {
    kind = bound.command.kind
    if case .transaction(let statement)? = bound.command.tree {
      guard session.runner.hasUnfinishedStatement else { return try await run(statement, takesSnapshot: false) }
      return try await endTransaction { () throws(SQLError) in
        _ = try await session.execute(bound.command, parameters: [], endsTransaction: true)
      }
    }
    try await execute(bound) { rows, columns throws(SQLError) in
      do throws(SQLError) { try await client?.send(rows, columns, self) } catch {
        throw session.commitProgress.resultError(error)
      }
    }
  }

  /// - Parameter deliver: called at least once if the statement has a result.
  package func execute(_ bound: Bound, deliver: (RowBatch, [ResultColumn]) async throws(SQLError) -> Void = { _, _ in })
    async throws(SQLError)
  {
    try await execute(bound) { (result: StatementResult) throws(SQLError) in
      switch result {
      case .done(let outcome): note(outcome)
      case .rows(let source):
        defer { source.close() }
        var count = 0
        while let rows = try await source.nextBatch(maximumRows: ClientLimits.batchRows) {
          count += rows.rowCount
          try await deliver(rows, source.columns)
        }
        if count == 0 { try await deliver(RowBatch(columnCount: source.columns.count), source.columns) }
        note(source.outcome(rowCount: count))
      case .empty, .copyIn, .copyOut: break
      }
    }
  }

  /// - Parameter consume: reads the result before the statement ends.
  func execute(_ bound: Bound, consume: (StatementResult) async throws(SQLError) -> Void) async throws(SQLError) {
    let start = AttemptStart(session.state)
    var bound = bound
    for repeats in 0... {
      defer { (generatedKeys.unsent, generatedKeys.acrossPieces) = ([], [:]) }
      defer { if bound.command.kind == .insert { session.writes.forgetNumbering() } }
      do { return try await executeOnce(bound, consume: consume) } catch {
        if error.sqlState == .valueNeedsWarning, case .update(var update)? = bound.command.tree,
          update.mysql?.mode.insert(.warns).inserted == true
        {
          bound.command = try await command(.update(update), text: "\0", types: bound.command.parameterTypes.map(\.oid))
        } else if repeats < Self.maximumRepeats,
          let sequence = error.sqlState == .generatedValueTaken
            ? generatedKeys.sequence : generatedKeys.sequence(takenIn: error, session.image)
        {
          // The statement is undone. Its next values come from a new range above all rows.
          session.services.sequences.discard(sequence)
        } else {
          if bound.command.kind == .insert { session.writes.giveBackValues(after: error) }
          throw error
        }
        try await endTransactionUnless(start.restore)
      }
    }
  }

  /// After an UPDATE of an AUTO_INCREMENT column, the next generated value is above those that it has set.
  func noteUpdatedCounters(_ command: PreparedCommand) {
    guard command.kind == .update else { return }
    for access in command.analyzed?.dependencies.access ?? [] where access.privileges.contains(.update) {
      guard let table = session.image.tables[access.relation],
        let column = table.columns.firstIndex(where: { $0.sequenceID != nil }),
        access.updates(attribute: table.attributeNumber(ofColumn: column + 1)),
        let sequence = table.columns[column].sequenceID
      else { continue }
      session.services.sequences.caughtUp.remove(sequence)
    }
  }

  private func executeOnce(_ bound: Bound, consume: (StatementResult) async throws(SQLError) -> Void)
    async throws(SQLError)
  {
    defer { noteUpdatedCounters(bound.command) }
    let statement = if let begun = shortStatement.take() { begun } else { try open(bound.command) }
    try await finish(statement) { () throws(SQLError) in
      switch statement.shortAnswer {
      case .done(let outcome, _): try await consume(.done(outcome))
      case .failed(let error): throw error
      case .unfinished:
        try await consume(
          session.execute(bound.command, parameters: bound.parameters, endsTransaction: bound.commitsEarly))
      }
    }
    warnOfChanges(by: bound.command)
  }

  /// Checks that the statement may run, and begins it.
  func open(_ command: PreparedCommand) throws(SQLError) -> OpenStatement {
    if command.kind == .insert { session.writes.forgetNumbering() }
    let dependencies = command.analyzed?.dependencies
    let usesTables = dependencies?.tables.isEmpty != true || dependencies?.runsRoutines == true
    if usesTables || dependencies?.readsMySQLSystemViews == true, completion.warnings == 0 { warnings = [] }
    try checkTableLocks(command)
    try checkSystemTables(command)
    if variables.refusesUnsafeUpdates { try checkIsSafe(command) }
    if let limit = variables.joinLimit { try checkSize(of: command, limit: limit) }
    _ = session.state.valueWarnings?.take()
    return try openStatement(usesTables: usesTables)
  }

  func note(_ outcome: StatementOutcome) {
    switch outcome {
    case .selected(let rows): variables.foundRows = rows
    case .updated(let rows), .deleted(let rows), .merged(let rows), .copied(let rows): completion.affectedRows += rows
    case .inserted(let rows, let first):
      completion.affectedRows += rows
      if completion.insertID == 0, let first { variables.lastInsertID = first }
      if completion.insertID == 0 { completion.insertID = first ?? session.state.sequences.givenInStatement ?? 0 }
    case .command: break
    }
  }

  /// All of the body takes effect or nothing. Outside of a transaction it may run only one statement of the session.
  package func asStatement(usesTables: Bool = true, _ body: () async throws(SQLError) -> Void) async throws(SQLError) {
    try await finish(openStatement(usesTables: usesTables), body)
  }

  private func openStatement(usesTables: Bool) throws(SQLError) -> OpenStatement {
    if usesTables, !variables.isAutocommit, session.transaction == nil { try begin([]) }
    if usesTables, !nextOptions.isEmpty, session.transaction == nil {
      // In autocommit mode, this statement is the next transaction.
      session.transactions.beginImplicitly()
      if let own = session.transaction { try session.transactions.apply(exchange(&nextOptions, with: []), to: own) }
      return OpenStatement(block: nil)
    }
    if session.transaction != nil { _ = try session.transactions.setSavepoint(Self.savepoint) }
    return OpenStatement(block: session.transaction)
  }

  func close(_ statement: OpenStatement) {
    if statement.block != nil { _ = try? session.transactions.releaseSavepoint(Self.savepoint) }
  }

  private func finish(_ statement: OpenStatement, _ body: () async throws(SQLError) -> Void) async throws(SQLError) {
    let block = statement.block
    defer { close(statement) }
    do {
      try await body()
      try await session.commitImplicitTransaction()
    } catch {
      await session.transactionFailed()
      guard block != nil, session.transaction === block else { throw error }
      // A SIGNAL with the number or SQLSTATE of a deadlock undoes only its statement.
      if error.signalNumber == nil && MySQLError(error).number == Self.rolledBackNumber || error.endsSession {
        try await end(.rollback)
      } else {
        try await endTransactionUnless(undoStatement, after: error)
      }
      throw error
    }
  }

  /// Makes one statement of all until `endArguments`.
  func beginArguments() throws(SQLError) {
    openArguments = try openStatement(usesTables: true)
    if openArguments?.block == nil { _ = try session.transactions.begin(TransactionStatement(kind: .begin)) }
  }

  func endArguments(keeps: Bool) async throws(SQLError) {
    guard let statement = openArguments.take() else { return }
    guard let block = statement.block else { return try await end(keeps ? .commit : .rollback) }
    guard session.transaction === block else { return }
    defer { close(statement) }
    if !keeps { try await endTransactionUnless(undoStatement) }
  }

  private func undoStatement() async throws(SQLError) {
    _ = try await session.transactions.rollBack(toSavepoint: Self.savepoint)
  }

  /// Undoes a part of the transaction. If that fails, rolls back all of it, and says so by `rolledBackNumber`.
  ///
  /// - Parameter cause: the error whose message the client then gets.
  private func endTransactionUnless(_ undo: () async throws(SQLError) -> Void, after cause: SQLError? = nil)
    async throws(SQLError)
  {
    do { try await undo() } catch { throw await abandonTransaction(after: cause ?? error) }
  }

  private func abandonTransaction(after cause: SQLError) async -> SQLError {
    try? await end(.rollback)
    return SQLError(.serializationFailure, cause.message)
  }

  private func begin(_ options: [DefinitionOption]) throws(SQLError) {
    _ = try session.transactions.begin(TransactionStatement(kind: .begin, options: nextOptions + options))
    nextOptions = []
  }

  /// Commits or rolls back, if there is a transaction.
  package func end(_ kind: TransactionStatement.Kind) async throws(SQLError) {
    guard session.transaction != nil else { return }
    try await endTransaction { () throws(SQLError) in
      _ = try await session.transactionCommands.run(TransactionStatement(kind: kind))
    }
  }

  /// Rolls back if the body fails.
  private func endTransaction(_ body: () async throws(SQLError) -> Void) async throws(SQLError) {
    do { try await body() } catch {
      if session.transaction != nil {
        _ = try? await session.transactionCommands.run(TransactionStatement(kind: .rollback))
      }
      await definitions.restoreTemporaryTables(in: self)
      throw error
    }
    await definitions.restoreTemporaryTables(in: self)
  }

  func run(_ statement: TransactionStatement, takesSnapshot: Bool) async throws(SQLError) {
    kind = .transaction
    switch statement.kind {
    case .begin:
      try await lockTables(read: [], write: [])
      try await end(.commit)
      try begin(
        (takesSnapshot ? [DefinitionOption(name: "transaction_isolation", value: .string("repeatable read"))] : [])
          + statement.options)
      if takesSnapshot { try await session.transactions.takeQuerySnapshot() }
    case .commit, .rollback:
      let former = session.transaction
      try await end(statement.kind)
      guard statement.isChained else { break }
      try begin([])
      if let former { session.transaction?.machine.chain(after: former.machine.modes) }
    case .savepoint where session.transaction == nil && variables.isAutocommit: break
    default:
      if case .savepoint(let name) = statement.kind {
        if session.transaction == nil { try begin([]) }
        session.transaction?.machine.forgetSavepoint(named: name)
      }
      // Variables are no part of transactions.
      let settings = session.state.settings
      do { _ = try await session.transactionCommands.run(statement) } catch {
        guard let block = session.transaction, block.machine.commit() == nil else { throw error }
        throw await abandonTransaction(after: error)
      }
      session.state.settings = settings
      await definitions.restoreTemporaryTables(in: self)
    }
  }

  // MARK: Values

  /// The rows of a query that has few.
  ///
  /// - Parameter check: refuses a row. What the query's functions have written is then undone.
  private func rows(of query: SelectStatement, check: ([MySQLValue]) throws(SQLError) -> Void = { _ in })
    async throws(SQLError) -> [[MySQLValue]]
  {
    var all: [[MySQLValue]] = []
    let found = variables.foundRows
    defer { variables.foundRows = found }
    var query = query
    query.mysql?.insert(.assigns)
    var bound = try await plan(.select(query))
    bound.commitsEarly = bound.command.analyzed?.dependencies.runsRoutines != true
    try await execute(bound) { rows, columns throws(SQLError) in
      guard all.count + rows.rowCount <= 1 else { throw SQLError(mysql: 1172, "Result consisted of more than one row") }
      for row in 0..<rows.rowCount {
        all.append(
          zip(rows[row], columns).map { kept(MySQLValue($0, $1.type).forVariable(declaredAs: $1.declaredType)) })
      }
      if let row = all.first { try check(row) }
    }
    return all
  }

  /// A variable holds a number, bytes or a text.
  func kept(_ value: MySQLValue) -> MySQLValue {
    let kind = MySQLValue.Kind(value.type)
    if value.value.isNull { return .null }
    // These integers are computed as decimals.
    if value.type == .unsignedInteger || value.type == .wholeNumber, let number = Int64(value.text()) {
      return MySQLValue(.integer(number), value.type == .wholeNumber ? .int8 : .unsignedBigint)
    }
    if value.type == .unsignedBigint { return value }
    guard kind == .text else {
      return kind == .integer
        ? .integer(value.integer())
        : kind.isNumber || kind == .bytes
          ? MySQLValue(value.value, value.type.base) : .text(value.text(session.conversionContext))
    }
    let text = value.text(session.conversionContext)
    let isLatin1 = value.type == .latin1Literal || value.type.hasLatin1Bytes && session.image.hasLatin1Bytes
    guard !isLatin1 || Repertoire.latin1.replacingMissing(in: text) == nil else { return .text(text) }
    var result: MySQLValue = isLatin1 ? .latin1(text) : .text(text)
    if session.image.featureLevel >= FeatureLevel.mysqlFunctions {
      result.type = result.type.with(collation: value.type.folding)
    }
    return result
  }

  package func evaluate(_ expressions: [Expression], check: ([MySQLValue]) throws(SQLError) -> Void = { _ in })
    async throws(SQLError) -> [MySQLValue]
  {
    let literals = expressions.compactMap { expression -> MySQLValue? in
      if case .constant(.string(let text), _) = expression {
        let number = session.state.mysqlSettings.collation
        let collation = number.flatMap { number in MySQLCollation.all.first { $0.number == number } } ?? .standard
        return kept(MySQLValue(.text(text), .text.with(collation: collation.order.with(width: collation.width))))
      }
      if case .constant(.integer(let number), _) = expression { return .integer(number) }
      return nil
    }
    return literals.count == expressions.count
      ? literals
      : try await rows(of: SelectStatement(expressions, mode: variables.mode), check: check).first
        ?? expressions.map { _ in .null }
  }

  func select(_ query: SelectStatement, into names: [String]) async throws(SQLError) {
    let outer = exchange(&session.state.routines.computesClientValues, with: names.isEmpty)
    defer { session.state.routines.computesClientValues = outer }
    let found = try await rows(of: query) { row throws(SQLError) in
      guard names.isEmpty || names.count == row.count, !names.contains(where: { $0.hasPrefix("@@") }) else {
        throw SQLError(mysql: 1222, "INTO needs one user variable for each column")
      }
    }
    guard let row = found.first else {
      return warn(SQLError(mysql: 1329, "No data - zero rows fetched, selected, or processed"), level: "Warning")
    }
    guard !names.isEmpty else { return }
    for (name, value) in zip(names, row) { variables.values[name] = value }
    completion.affectedRows = 1
  }

  /// SQL_CALC_FOUND_ROWS. A second query counts the rows.
  func runCountingAllRows(_ query: SelectStatement, _ text: String) async throws(SQLError) {
    let bound = try await plan(.select(query), text: text)
    if bound.command.analyzed?.dependencies.runsRoutines == true {
      // The count comes first, so that nothing is committed if it is refused.
      let count = try await countAllRows(of: query)
      try await run(bound)
      variables.foundRows = count
      return
    }
    try await run(bound)
    if case .constant(.integer(let limit), _)? = query.limit, variables.foundRows < limit,
      query.offset ?? .integer(0) == .integer(0)
    {
      return
    }
    variables.foundRows = try await countAllRows(of: query)
  }

  private func countAllRows(of query: SelectStatement) async throws(SQLError) -> Int {
    var all = query
    (all.limit, all.offset, all.orderBy, all.locking) = (nil, nil, [], [])
    let count = SelectStatement(
      [.call("count", .integer(1))],
      from: [.subquery(all, isLateral: false, alias: TableAlias(name: "found"), location: -1)], mode: variables.mode)
    let (start, effects) = (AttemptStart(session.state), session.state.routines.effects)
    let found = try await rows(of: count) { _ throws(SQLError) in
      guard session.state.routines.effects == effects else {
        throw SQLError(.featureNotSupported, "SQL_CALC_FOUND_ROWS with a function that writes is not supported")
      }
    }
    try await endTransactionUnless(start.restore)
    return Int(found[0][0].integer())
  }
}
