import EventLoop
import Metadata
import SQLTypes
import SQLite
import StorageEngine
import StorageModel

/// PostgreSQL's functions and collations on one connection, with the session data that they use.
///
/// Confined like its connection.
final class TabletFunctions {
  let context: SessionContext
  private(set) var session: ShardSession?

  init(_ database: SQLiteDatabase) throws(SQLiteError) {
    var conversion = ConversionContext.standard
    conversion.findTimeZone = { TimeZoneDatabase.zone(named: $0) }
    context = SessionContext(conversion: conversion)
    try PostgresFunctions.register(on: database, context: context)
  }

  /// Sets which rows SKIP LOCKED leaves out.
  func setHeldRows(_ rows: HeldRows?) {
    // An idle connection must not keep them.
    context.isRowHeld = { [weak rows] in rows?.contains(TabletID(rawValue: UInt64(bitPattern: $0)), $1) == true }
  }

  /// Sets what now(), current_user and similar functions return.
  func setSession(_ session: ShardSession) {
    context.leaveRecordedSessions()
    context.conversion.transactionTimestamp = session.transactionTimeMicroseconds
    context.statementTimestamp = session.statementTimeMicroseconds
    self.session?.transactionTimeMicroseconds = session.transactionTimeMicroseconds
    self.session?.statementTimeMicroseconds = session.statementTimeMicroseconds
    guard session != self.session else { return }
    if session.timeZone != self.session?.timeZone {
      context.conversion.timeZone = context.conversion.zone(named: session.timeZone) ?? .utc
    }
    if session.formats != self.session?.formats {
      context.conversion.setFormats(session.formats)
    }
    context.user = session.user
    context.sessionUser = session.sessionUser.isEmpty ? session.user : session.sessionUser
    context.database = session.database
    self.session = session
  }
}
