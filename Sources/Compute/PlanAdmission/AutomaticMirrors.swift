import EventLoop
import Metadata
import SQLTypes
import SessionCore
import TableLocking

/// Undoes automatic mirrors for a session's writes. No step needs a shard that has a copy.
///
/// A foreign key's check locks no row at a copy, because the copy may be dropped at any time. Its transaction holds a weak table
/// lock on the primary key's index instead.
@LoopActor
package struct AutomaticMirrors {
  /// NOWAIT waits this long for transactions that probably refer to other rows.
  private static let noWaitMilliseconds = 500

  private let session: SessionState

  package init(_ session: SessionState) { self.session = session }

  /// Keeps the table's keys until the transaction ends, so that it may look for them at a copy. False if that is not possible now.
  package func holdKeys(of table: ObjectID) -> Bool {
    guard tablet(of: table)?.automaticMirror?.phase == .serving, let key = session.image.primaryKey(of: table) else {
      return false
    }
    return [table, key.id].allSatisfy { TableLockCommands(session).takesAtOnce(TableLock($0, .rowShare)) }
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

  /// The same, and waits for the transactions that hold its keys. For all that conflicts with FOR KEY SHARE.
  package func undoForKeyChange(_ table: ObjectID, isNoWait: Bool = false) async throws(SQLError) {
    try await undoForWrite(table)
    guard let mirror = tablet(of: table)?.automaticMirror, mirror.phase == .referenced,
      let key = session.image.primaryKey(of: table)
    else { return }
    try await TableLockCommands(session).take(
      [TableLock(key.id, .exclusive)], .passive, timeoutMilliseconds: isNoWait ? Self.noWaitMilliseconds : nil)
    // Others must still wait for this transaction. With its own definitions, it may know the key by another id.
    guard !session.tableLocks.holds(TableLock(key.id, .rowShare)), !session.hasOwnCatalog else { return }
    // Without the record, the next statement only asks again.
    try? await record(.lower(to: .undone, sinceIndex: mirror.sinceIndex), table)
  }

  private func tablet(of table: ObjectID) -> TabletDefinition? {
    let image = session.image
    return image.mirrors.isEmpty ? nil : image.tabletsOfTable[table]?.first.flatMap { image.tablets[$0] }
  }

  private func record(_ command: MirrorCommand, _ table: ObjectID) async throws(SQLError) {
    let metadata = session.services.metadata
    do throws(SQLError) {
      try await metadata.checkReachable()
      _ = try await metadata.append(
        AppendRequest(principal: ClusterTask.cleanup.principal, commands: [.migration(.mirror(table, command))]))
    } catch {
      // Even if the record's outcome is unknown, that of the statement is not.
      throw SQLError(
        .connectionFailure, "could not undo the automatic mirror of table \"\(session.catalog.name(of: table))\"",
        detail: error.message, hint: "Try again once the metadata log has a leader.")
    }
  }
}
