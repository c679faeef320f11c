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
  private(set) var settings: ShardSession.Settings?

  init(_ database: SQLiteDatabase, asNeeded: Bool) throws(SQLiteError) {
    var conversion = ConversionContext.standard
    conversion.findTimeZone = { TimeZoneDatabase.zone(named: $0) }
    context = SessionContext(conversion: conversion)
    if asNeeded {
      try PostgresFunctions.registerAsNeeded(on: database, context: context)
    } else {
      try PostgresFunctions.register(on: database, context: context)
    }
  }

  /// Checks that repeat a client's fragment take no warnings, and their scans do not count.
  var scanWatch: ScanWatch? { context.noteError == nil ? nil : settings?.scanWatch }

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
    context.noteError = session.noteError
    let new = session.settings
    guard new !== settings else { return }
    // The next comparison is quicker with the same object.
    guard new != settings else { return settings = new }
    if new.timeZone != settings?.timeZone {
      context.conversion.timeZone = context.conversion.zone(named: new.timeZone) ?? .utc
    }
    if new.formats != settings?.formats { context.conversion.setFormats(new.formats) }
    context.user = new.user
    context.sessionUser = new.sessionUser.isEmpty ? new.user : new.sessionUser
    context.database = new.database
    settings = new
  }
}
