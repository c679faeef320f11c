import SQLTypes
import SessionModel

/// The client's commands.
extension SessionMachine {
  mutating func receiveQuery(_ sql: String) -> Step {
    // A simple query closes the unnamed statement and the unnamed portal.
    let dropped = releasePortal("") + releaseStatement("")
    state = .splitting
    return Step(effect: .split(sql), dropped: dropped)
  }

  mutating func receiveParse(_ message: ParseMessage) -> Step {
    if !message.name.isEmpty {
      guard statements[message.name] == nil else {
        return failPipeline(
          SQLError(
            .duplicatePreparedStatement, "prepared statement \"\(message.name)\" already exists"))
      }
      guard statements.count < limits.statements else {
        return failPipeline(
          SQLError(
            .programLimitExceeded, "too many prepared statements in this session",
            detail: "The limit is \(limits.statements).", hint: "Close or DEALLOCATE some of them."))
      }
    }
    // The unnamed statement is closed even if the new one has an error.
    let replaced = message.name.isEmpty ? releaseStatement("") : []
    let id = takeID()
    state = .parsing(name: message.name, id: id, declaredTypes: message.parameterTypes)
    return Step(
      effect: .parse(id: id, sql: message.sql, parameterTypes: message.parameterTypes),
      dropped: replaced)
  }

  /// The statement was parsed.
  package mutating func parsed(parameterTypes: [SQLType], columns: [ResultColumn]?) -> Step {
    guard case .parsing(let name, let id, _) = state else { preconditionFailure("Parse is not under way") }
    statements[name] = Statement(id: id, parameterTypes: parameterTypes, columns: columns)
    state = .ready
    return Step(replies: [.parseComplete], effect: .awaitMessage)
  }

  mutating func receiveBind(_ message: BindMessage) -> Step {
    do {
      let portal = try makePortal(message)
      return Step(
        replies: Self.bindComplete, effect: .awaitMessage, dropped: replacePortal(message.portal, with: portal))
    } catch {
      return failPipeline(error)
    }
  }

  mutating func receiveRun(_ message: BindMessage, describes: Bool) -> Step {
    do {
      let portal = try makePortal(message)
      state = .executing(portal: message.portal)
      return Step(
        replies: describes
          ? portal.statement.description(portal.resultFormats, clientEncoding, withBind: true) : Self.bindComplete,
        effect: .execute(portal.request(rowLimit: 0)), dropped: replacePortal(message.portal, with: portal))
    } catch {
      // Describe and Execute would be skipped.
      return failPipeline(error)
    }
  }

  /// Returns the numbers to drop.
  private mutating func replacePortal(_ name: String, with portal: consuming Portal) -> [Int] {
    let dropped = releasePortal(name)
    portals[name] = portal
    return dropped
  }

  private mutating func makePortal(_ message: BindMessage) throws(SQLError) -> Portal {
    guard let statement = statements[message.statement] else { throw Self.unknownStatement(message.statement) }
    guard message.portal.isEmpty || portals[message.portal] == nil else {
      throw SQLError(.duplicateCursor, "cursor \"\(message.portal)\" already exists")
    }
    guard portals.count < limits.portals else {
      throw SQLError(
        .programLimitExceeded, "too many portals in this session", detail: "The limit is \(limits.portals).")
    }
    let parameters = try decodeParameters(message, of: statement)
    let columnCount = statement.columns?.count ?? 0
    if message.resultFormats.count > 1, message.resultFormats.count != columnCount {
      throw SQLError(
        .protocolViolation,
        "bind message has \(message.resultFormats.count) result formats but query has \(columnCount) columns")
    }
    return Portal(id: takeID(), statement: statement, parameters: parameters, resultFormats: message.resultFormats)
  }

  mutating func receiveDescribe(_ object: PreparedObject) -> Step {
    switch object {
    case .statement(let name):
      guard let statement = statements[name] else { return failPipeline(Self.unknownStatement(name)) }
      let rows = statement.columns.map { BackendMessage.rowDescription($0, formats: []) } ?? .noData
      return Step(
        replies: [.parameterDescription(statement.parameterTypes.map(\.forClients.oid)), rows], effect: .awaitMessage)
    case .portal(let name):
      guard let portal = portals[name] else {
        // A cursor made by DECLARE is a portal too; psycopg asks for its columns so.
        guard let cursorColumns else { return failPipeline(Self.unknownPortal(name)) }
        return Step(replies: [.rowDescription(cursorColumns, formats: [])], effect: .awaitMessage)
      }
      return Step(replies: portal.statement.description(portal.resultFormats, clientEncoding), effect: .awaitMessage)
    }
  }

  mutating func receiveExecute(_ name: String, _ rowLimit: Int) -> Step {
    guard let portal = portals[name] else { return failPipeline(Self.unknownPortal(name)) }
    switch portal.progress {
    case .new:
      state = .executing(portal: name)
      return Step(
        effect: .execute(
          portal.request(rowLimit: rowLimit)))
    case .suspended where status == .failed, .done where status == .failed:
      return failPipeline(
        SQLError(
          .inFailedSQLTransaction,
          "current transaction is aborted, commands ignored until end of transaction block"))
    case .suspended:
      state = .executing(portal: name)
      return Step(effect: .resume(portal: portal.id, rowLimit: rowLimit))
    case .outdated:
      return failPipeline(
        SQLError(
          .featureNotSupported,
          "a write between Bind and Execute of a query that locks rows or calls volatile functions is not supported",
          hint: "Bind the portal after the write."))
    case .exhausted: return Step(replies: [.commandComplete(tag: "SELECT 0")], effect: .awaitMessage)
    case .done:
      return failPipeline(SQLError(.objectNotInPrerequisiteState, "portal \"\(name)\" cannot be run"))
    }
  }

  /// Lets MOVE skip rows of a portal. Returns what continues the portal, `.execute` or `.resume`; it counts as suspended
  /// from then on. nil if there is no portal of that name with rows left.
  package mutating func suspendPortal(_ name: String) -> Effect? {
    guard let portal = portals[name], portal.statement.columns != nil, status == .inTransaction else { return nil }
    switch portal.progress {
    case .new:
      portals.set(.suspended, of: name)
      return .execute(portal.request(rowLimit: 0))
    case .suspended: return .resume(portal: portal.id, rowLimit: 0)
    case .outdated, .exhausted, .done: return nil
    }
  }

  /// The portals that have not run, except the one that is executed now; in the order of their Bind.
  package var waitingPortals: [(name: String, request: ExecuteRequest)] {
    // The unnamed portal waits only while a named one runs.
    guard !portals.named.isEmpty else { return [] }
    let running: Int? = if case .executing(let name) = state { portals[name]?.id } else { nil }
    return (portals.named.keys.map(\.text) + [""]).compactMap { name -> (name: String, request: ExecuteRequest)? in
      guard let portal = portals[name], portal.progress == .new, portal.id != running else { return nil }
      return (name, portal.request(rowLimit: 0))
    }.sorted { $0.request.portal < $1.request.portal }
  }

  /// Mutating, like `rowsBegin`, so that a class which holds the machine need not copy it for the call.
  package mutating func hasWaitingPortals() -> Bool { !portals.named.isEmpty && !waitingPortals.isEmpty }

  /// The caller has started a waiting portal, so Execute resumes it.
  package mutating func portalOpened(_ name: String) { portals.set(.suspended, of: name) }

  /// Execute of this waiting portal fails from now on.
  package mutating func portalOutdated(_ name: String) { portals.set(.outdated, of: name) }

  /// The work of `suspendPortal` has reached the portal's last row.
  package mutating func portalEnded(_ name: String) { portals.set(.exhausted, of: name) }

  mutating func receiveClose(_ object: PreparedObject) -> Step {
    // Closing something that does not exist is not an error.
    let dropped =
      switch object {
      case .statement(let name): releaseStatement(name)
      case .portal(let name): releasePortal(name)
      }
    return Step(replies: [.closeComplete], effect: .awaitMessage, dropped: dropped)
  }

  private func decodeParameters(
    _ message: BindMessage, of statement: Statement
  ) throws(SQLError) -> [StoredValue] {
    let types = statement.parameterTypes
    guard message.parameters.count == types.count else {
      throw SQLError(
        .protocolViolation,
        "bind message supplies \(message.parameters.count) parameters, but prepared statement "
          + "\"\(message.statement)\" requires \(types.count)")
    }
    guard !types.isEmpty else { return [] }
    var values: [StoredValue] = []
    values.reserveCapacity(types.count)
    var offset = 0
    for (index, type) in types.enumerated() {
      guard let bytes = message.parameters.next(at: &offset) else {
        values.append(.null)
        continue
      }
      do {
        values.append(
          try WireValue.decode(
            bytes, as: type, format: message.parameterFormats.code(at: index),
            conversionContext, encoding: clientEncoding))
      } catch {
        // Adds the parameter's number, which the type's own error does not know.
        var error = error
        if error.cause == .malformedBinary { error.message += " in bind parameter \(index + 1)" }
        throw error
      }
    }
    return values
  }

  private static func unknownStatement(_ name: String) -> SQLError {
    SQLError(
      .invalidSQLStatementName,
      name.isEmpty ? "unnamed prepared statement does not exist" : "prepared statement \"\(name)\" does not exist")
  }

  private static func unknownPortal(_ name: String) -> SQLError {
    SQLError(.invalidCursorName, "portal \"\(name)\" does not exist")
  }
}
