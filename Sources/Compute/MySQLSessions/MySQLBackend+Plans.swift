import EventLoop
import Execution
import Metadata
import MySQLParser
import MySQLValues
import Planning
import PreparedStatements
import SQLPlanner
import SQLTree
import SQLTypes
import SessionModel

// From a text to a plan. Literals and the values of prepared statements are parameters of a plan that all sessions share.
// If that would change the statement's meaning, or if it fails, the statement is planned with its values.
extension MySQLBackend {
  package struct Bound: Sendable {
    package var command: PreparedCommand
    var parameters: [StoredValue] = []
    /// Whether the statement may commit before its result is read.
    var commitsEarly = true
  }

  /// Saves a prepared statement the look into the plan cache.
  @LoopActor
  final class LastPlan {
    fileprivate var entry: (mode: MySQLMode, types: [UInt32], command: PreparedCommand)?
  }

  func script(_ bytes: [UInt8]) -> MySQLScript {
    MySQLScript(variables.clientEncoding.isConverted ? Array(MySQLLatin1.text(bytes).utf8) : bytes)
  }

  /// The script's next statement, and the script if more follow.
  func next(of script: MySQLScript, mayHaveMore: Bool) async throws(SQLError) -> (text: MySQLText, rest: MySQLScript?) {
    let mode = variables.mode
    return try await session.plans.apart(bytes: script.remainingBytes) { () throws(SQLError) in
      var rest = script
      let text = try rest.next(mode)
      guard rest.hasMore else { return (text, nil) }
      guard mayHaveMore else {
        throw SQLError(
          mysql: 1064,
          "You have an error in your SQL syntax (only one statement is expected) near '\(try rest.next(mode).text.prefix(80))'"
        )
      }
      return (text, rest)
    }
  }

  func parse(_ text: String, arguments: [MySQLValue]?) async throws(SQLError) -> ParsedMySQL {
    let (variables, isInBlock, levels, locals) = (variables, session.state.isInBlock, warnings.map(\.level), locals)
    let parsed = try await session.plans.apart(bytes: text.utf8.count) { () throws(SQLError) in
      try MySQLParser.parse(text, mode: variables.mode, arguments: arguments, locals: locals) { name in
        Self.value(name, variables, isInBlock: isInBlock, levels: levels)
      }
    }
    try WholeNames(backend: self, parsed: parsed).check()
    return parsed
  }

  /// - Parameter levels: those of the last statement's warnings.
  nonisolated static func value(_ name: String, _ variables: MySQLVariables, isInBlock: Bool, levels: [String])
    -> MySQLValue?
  {
    switch name {
    case "@@in_transaction": .integer(isInBlock ? 1 : 0)
    case "@@warning_count": .integer(levels.count)
    case "@@error_count": .integer(levels.count { $0 == "Error" })
    default: variables.value(name)
    }
  }

  /// The plan cache knows statements by their texts. None of PostgreSQL's dialect begins with a zero.
  private func cacheText(_ text: MySQLText) -> String { "\0\(variables.mode.rawValue) \(text.template)" }

  private func mayShare(_ text: MySQLText) -> Bool {
    guard variables.selectLimit == nil else { return false }
    return !variables.convertsLiterals
      || ([text.template] + text.values.compactMap(\.value.textValue)).allSatisfy { $0.utf8.allSatisfy { $0 < 0x80 } }
  }

  /// The statement with a plan that is there already.
  func sharedPlan(_ text: MySQLText, last: LastPlan?) -> Bound? {
    guard mayShare(text) else { return nil }
    let types = text.values.map(\.type.oid)
    if let entry = last?.entry, entry.mode == variables.mode, entry.types == types,
      session.plans.valid(entry.command) != nil
    {
      return bind(entry.command, text.values)
    }
    guard text.template.utf8.count <= StatementPlans.largeTextBytes,
      let command = session.plans.cachedCommand(cacheText(text), declaredTypes: types)
    else { return nil }
    last?.entry = (variables.mode, types, command)
    return bind(command, text.values)
  }

  func newSharedPlan(_ text: MySQLText) async throws(SQLError) -> Bound? {
    guard mayShare(text), text.template.utf8.count <= StatementPlans.largeTextBytes,
      let parsed = try? await parse(text.template, arguments: nil), case .planned(let tree) = parsed.statement,
      !parsed.readsSession, !parsed.countsAllRows, parsed.warnings.isEmpty, parsed.parameterCount == text.values.count
    else { return nil }
    do {
      let command = try await command(tree, text: cacheText(text), types: text.values.map(\.type.oid))
      let bound = bind(command, text.values)
      if bound == nil { unsharedWaitMilliseconds = command.lockWaitMilliseconds }
      return bound
    } catch {
      // It has waited for a table lock in vain.
      if [.lockNotAvailable, .deadlockDetected, .queryCanceled, .adminShutdown].contains(error.sqlState) {
        throw error
      }
      return nil
    }
  }

  private func bind(_ command: PreparedCommand, _ values: [MySQLValue]) -> Bound? {
    // A shared plan knows only the oids of its parameters.
    guard !values.contains(where: { $0.type == .latin1Literal }), command.analyzed?.dependencies.needsLiterals != true
    else { return nil }
    if values.contains(where: { $0.type == .unsignedBigint }),
      command.analyzed?.dependencies.needsSignedParameters == true
    {
      return nil
    }
    // A value's scale may follow from that of a decimal parameter, as in `coalesce(price, ?)`.
    if command.analyzed?.dependencies.roundsByParameter == true,
      command.analyzed?.dependencies.needsUnknownScale == true
    {
      return nil
    }
    if values.contains(where: { $0.type.oid == SQLType.numeric.oid }),
      command.analyzed?.dependencies.needsUnknownScale == true
        || command.columns?.contains(where: { $0.type.oid == SQLType.numeric.oid && $0.type.modifier < 0 }) == true
    {
      return nil
    }
    let parameters = zip(values, command.parameterTypes).compactMap {
      $0.type == .unknown ? $0.exactly(as: $1, session.conversionContext) : $0.value
    }
    return parameters.count == values.count ? Bound(command: command, parameters: parameters) : nil
  }

  /// A plan for this one time. All such plans take the same place in the cache, where nobody looks for them.
  ///
  /// - Parameter text: only its length matters.
  package func plan(_ tree: Statement, text: String = "") async throws(SQLError) -> Bound {
    let isLarge = text.utf8.count > StatementPlans.largeTextBytes
    let command = try await command(tree, text: isLarge ? text : "\0", types: [])
    if !isLarge { command.sharedText = unsharedText.map { text.isEmpty ? PasswordMask.shown($0) : $0 } }
    command.lockWaitMilliseconds += exchange(&unsharedWaitMilliseconds, with: 0)
    return Bound(command: command)
  }

  /// Planning waits for table locks. A deadlock there ends the whole transaction, like any other.
  func command(_ tree: Statement, text: String, types: [UInt32]) async throws(SQLError) -> PreparedCommand {
    do {
      return try await session.plans.command(tree, text: text, declaredTypes: types)
    } catch {
      if error.sqlState == .deadlockDetected { try await end(.rollback) }
      throw error
    }
  }

  /// What is known before the values of the parameters. Each execution describes its columns again.
  func describe(_ text: String) async throws(SQLError) -> (parameterCount: Int, columns: [ResultColumn]) {
    defer { session.state.releaseUnusedLocks() }
    let parsed = try await parse(text, arguments: nil)
    let count = parsed.parameterCount
    guard case .planned(let tree) = try await parse(text, arguments: Array(repeating: .null, count: count)).statement
    else { return (count, []) }
    let command = try await plan(tree, text: text).command
    // This command never runs, so its wait counts by itself.
    if command.lockWaitMilliseconds > 0 {
      session.state.countUnplanned(
        PreparedCommand(text: "PREPARE " + text, tree: tree), milliseconds: command.lockWaitMilliseconds, rows: 0)
    }
    try checkSystemTables(command)
    if let dependencies = command.analyzed?.dependencies { try session.catalog.checkAccess(dependencies) }
    return (count, command.columns ?? [])
  }
}
