import EventLoop
import PlanAdmission
import SQLTree
import SQLTypes
import SessionCore
import TableLocking
import WriteRequests

/// LOCK TABLE.
@LoopActor
package struct LockCommand {
  let session: SessionState
  let lockCommands: TableLockCommands
  let writer: ShardWriter

  package init(_ session: SessionState, _ lockCommands: TableLockCommands, _ writer: ShardWriter) {
    self.session = session
    self.lockCommands = lockCommands
    self.writer = writer
  }

  package func run(_ names: [RelationName], mode: TableLock.Mode, isNoWait: Bool, text: String) async throws(SQLError) {
    guard session.isInBlock else {
      throw SQLError(.noActiveSQLTransaction, "LOCK TABLE can only be used in transaction blocks")
    }
    // Free tables take one request to the other nodes. Otherwise the loop finds the table that the error must name.
    if isNoWait, names.count > 1 {
      do {
        try await lockCommands.take(.noWait) {
          names.flatMap { (try? lockCommands.locks(on: $0, mode)) ?? [] }
        }
      } catch { guard error.sqlState == .lockNotAvailable else { throw error } }
    }
    for name in names {
      var locks: [TableLock] = []
      try await lockCommands.take(isNoWait ? .noWait : .queued) { () throws(SQLError) in
        locks = try lockCommands.locks(on: name, mode, text: text)
        return locks
      }
      let tables = locks.map(\.relation).filter { session.image.tables[$0] != nil }
      guard session.transaction?.isReadOnly != true else {
        session.transaction?.announcedTables.formUnion(tables)
        continue
      }
      // The shards keep out the writers of nodes that may not know of the lock.
      for table in tables where mode >= .share && !session.tableLocks.beforeEpochs.missed.isEmpty {
        try await writer.lock(table: table, isNoWait: isNoWait)
      }
    }
  }
}
