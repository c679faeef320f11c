import SQLTypes

/// `pg_leave_session(pg_enter_session('…'), value)` computes the value in a `RecordedSession`. SQLite evaluates arguments
/// from left to right, and never moves a call of a function that is not deterministic. The calls may be nested.
enum RecordedSessionFunctions {
  static let all: [ScalarFunction] = [
    ScalarFunction("pg_enter_session", 1, isDeterministic: false) { a, context throws(SQLError) in
      try context.enter(recorded: a.text(0))
      return .null
    },
    ScalarFunction("pg_leave_session", 2, isStrict: false, isDeterministic: false) { a, context throws(SQLError) in
      if let outer = context.outerSessions.popLast() { context.state = outer }
      return a[1]
    },
  ]
}

extension SessionContext {
  /// What a recorded session replaces.
  struct State {
    var conversion: ConversionContext
    var statementTimestamp: Int64
    var names: (user: String, sessionUser: String, database: String)
  }

  fileprivate var state: State {
    get { State(conversion: conversion, statementTimestamp: statementTimestamp, names: (user, sessionUser, database)) }
    set {
      (conversion, statementTimestamp) = (newValue.conversion, newValue.statementTimestamp)
      (user, sessionUser, database) = newValue.names
    }
  }

  /// Returns to the connection's own session, which a statement that failed within a recorded one has not done.
  package func leaveRecordedSessions() {
    guard let own = outerSessions.first else { return }
    state = own
    outerSessions = []
  }

  fileprivate func enter(recorded text: String) throws(SQLError) {
    if lastRecorded?.text.utf8.elementsEqual(text.utf8) != true { lastRecorded = (text, try read(text)) }
    outerSessions.append(state)
    if let recorded = lastRecorded?.state { state = recorded }
  }

  private func read(_ text: String) throws(SQLError) -> State {
    guard let session = RecordedSession(text: text) else {
      throw SQLError(.internalError, "the session of a conversion cannot be read")
    }
    var context = conversion
    guard let zone = context.zone(named: session.timeZone) else {
      throw SQLError(
        .invalidParameterValue, "time zone \"\(session.timeZone)\" not recognized",
        hint: "Install the same version of tzdata on all machines.")
    }
    (context.timeZone, context.transactionTimestamp) = (zone, session.transactionMicroseconds)
    context.setFormats(session.formats)
    return State(
      conversion: context, statementTimestamp: session.transactionMicroseconds,
      names: (session.user, session.sessionUser, session.database))
  }
}
