import EventLoop
import Metadata
import SQLTypes
import SessionCore
import TableLocking

/// Undoes automatic mirrors for a session's writes. No step needs a shard that has a copy.
///
/// A foreign key's check locks no row at a copy, because the copy may be dropped at any time. Its transaction holds weak table
/// locks instead: one for each key (`MirrorKeys`), and one on the primary key's index, which tells whether anybody holds keys.
@LoopActor
package struct AutomaticMirrors {
  /// A transaction that needs more table locks checks its keys at the table itself.
  private static let maximumLocks = 1000
  /// Keeps the messages to other loops small.
  private static let namesPerRequest = 10_000

  private let session: SessionState

  package init(_ session: SessionState) { self.session = session }

  /// Keeps the keys until the transaction ends, so that it may look for them at a copy. False if that is not possible now.
  package func hold(_ keys: MirrorKeys) -> Bool {
    guard keys.coversKey, tablet(of: keys.table)?.automaticMirror?.phase == .serving,
      let index = session.image.primaryKey(of: keys.table),
      session.tableLocks.held.count + keys.names.count <= Self.maximumLocks,
      [keys.table, index.id].allSatisfy({ TableLockCommands(session).takesAtOnce(TableLock($0, .rowShare)) })
    else { return false }
    for (name, key) in zip(keys.names, keys.values) {
      session.tableLocks.hold(TableLock(name, .rowShare), forKey: key, of: keys.table)
    }
    return true
  }

  /// Returns when no compute node can read a copy of the table any more.
  package func undoForWrite(_ table: ObjectID) async throws(SQLError) {
    guard let route = tablet(of: table), let phase = route.automaticMirror?.phase else { return }
    let migration = session.image.migrations.open(of: route.id)
    if phase == .serving || migration?.plan.options.addsCopy == true && migration?.phase.isForward == true {
      try await record(.close, table)
    }
    guard let mirror = tablet(of: table)?.automaticMirror, mirror.phase == .closing else { return }
    // As after a definition, every other loop learns the record, or its epoch is retired.
    guard await session.tableLocks.release(to: session.tableLocks.mark, hasDefined: true) else {
      throw session.services.loop.fences.unconfirmed
    }
    try await record(.lower(to: .referenced, sinceIndex: mirror.sinceIndex), table)
  }

  /// The same. Returns whether other transactions still hold keys. For all that conflicts with FOR KEY SHARE.
  package func undoForKeyChange(_ table: ObjectID) async throws(SQLError) -> Bool {
    try await undoForWrite(table)
    guard let mirror = tablet(of: table)?.automaticMirror, mirror.phase == .referenced,
      let key = session.image.primaryKey(of: table)
    else { return false }
    if try await areHeld([key.id]) { return true }
    // Others must still wait for this transaction. With its own definitions, it may know the key by another id.
    guard !session.tableLocks.holds(TableLock(key.id, .rowShare)), !session.hasOwnCatalog else { return false }
    // Without the record, the next statement only asks again.
    guard !session.services.metadata.isSilent else { return false }
    try? await record(.lower(to: .undone, sinceIndex: mirror.sinceIndex), table)
    return false
  }

  /// Undoes the mirror, and waits for the other transactions that hold one of the keys.
  ///
  /// - Parameter keys: nil for all of the table.
  package func wait(for keys: @autoclosure () -> [MirrorKeys]?, of table: ObjectID, isNoWait: Bool = false)
    async throws(SQLError)
  {
    guard try await undoForKeyChange(table), let index = session.image.primaryKey(of: table) else { return }
    try await wait(for: keys()?.flatMap(\.names) ?? [index.id], isNoWait: isNoWait)
  }

  /// Whether another transaction holds one of the keys.
  package func areHeld(_ keys: [MirrorKeys]) async throws(SQLError) -> Bool { try await areHeld(keys.flatMap(\.names)) }

  /// Waits until that is no longer so.
  package func wait(for keys: [MirrorKeys], isNoWait: Bool) async throws(SQLError) {
    try await wait(for: keys.flatMap(\.names), isNoWait: isNoWait)
  }

  private func areHeld(_ names: [ObjectID]) async throws(SQLError) -> Bool {
    do { try await wait(for: names, isNoWait: true) } catch {
      guard error.sqlState == .lockNotAvailable else { throw error }
      return true
    }
    return false
  }

  private func wait(for names: [ObjectID], isNoWait: Bool) async throws(SQLError) {
    // These locks stand for row locks.
    let timeout = isNoWait ? 1 : session.statementSettings.lockTimeoutMilliseconds
    for start in stride(from: 0, to: names.count, by: Self.namesPerRequest) {
      let locks = names[start...].prefix(Self.namesPerRequest).map { TableLock($0, .exclusive) }
      try await TableLockCommands(session).take(locks, .passive, timeoutMilliseconds: timeout)
    }
  }

  private func tablet(of table: ObjectID) -> TabletDefinition? {
    let image = session.image
    return image.mirrors.isEmpty ? nil : image.tabletsOfTable[table]?.first.flatMap { image.tablets[$0] }
  }

  /// Waits for the log as long as DDL does, unless the statement is stopped. A record that comes later does no harm.
  private func record(_ command: MirrorCommand, _ table: ObjectID) async throws(SQLError) {
    let metadata = session.services.metadata
    let request = AppendRequest(
      principal: ClusterTask.cleanup.principal, commands: [.migration(.mirror(table, command))])
    let failure = try await session.inScope { scope throws(SQLError) -> SQLError? in
      let answer = await scope.cancellation.answer { () -> SQLError? in
        do throws(SQLError) { _ = try await metadata.append(request) } catch { return error }
        return nil
      }
      try scope.cancellation.check()
      return answer ?? nil
    }
    guard let failure else { return }
    // Even if the record's outcome is unknown, that of the statement is not.
    throw SQLError(
      .connectionFailure, "could not undo the automatic mirror of table \"\(session.catalog.name(of: table))\"",
      detail: failure.errorClass == .connection ? "The metadata log cannot be reached." : failure.message,
      hint: "The statement has changed no row. Try again once the metadata log has a leader.")
  }
}
