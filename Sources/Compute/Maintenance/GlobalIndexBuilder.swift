import EventLoop
import Execution
import Metadata
import SQLPlanner
import SQLTypes
import SessionCore
import TableLocking

/// Takes the global indexes of one table through their phases. All its state is in the metadata log.
@LoopActor
struct GlobalIndexBuilder {
  private static let progressNanoseconds: UInt64 = 2_000_000_000

  let tableID: ObjectID
  let session: ComputeSession

  /// Returns when nothing is left that can be done now.
  func run() async throws(SQLError) {
    while let step = GlobalIndexStep.next(for: tableID, in: session.image) {
      switch step {
      case .begin(let ids):
        // A transaction that has written without entries, or holds a tablet that is about to be redefined, ends first.
        try await record(ids.map { .migration(.globalIndex($0, .begin)) }, under: .exclusive)
      case .fill(let global): try await fill(global)
      case .drop(let global):
        // Writers must maintain the entries until no node plans with them, and no statement reads them.
        guard await session.state.tableLocks.release(hasDefined: true) else {
          throw SQLError(.connectionFailure, "a compute node does not answer")
        }
        try await session.lockCommands.take([TableLock(tableID, .accessExclusive)], .passive)
        try await record([global.command(.end(entryTableID: global.entryTable.id))], under: .exclusive)
      }
    }
  }

  private func fill(_ global: GlobalIndex) async throws(SQLError) {
    let entries = global.entryTable.id
    let start = GlobalIndexes(session.image).state(of: global.index)?.progress ?? GlobalIndexProgress()
    var (filler, recordedAt) = (EntryFiller(session: session, progress: start), Loop.now)
    var outcome = GlobalIndexCommand.complete(entryTableID: entries)
    do throws(SQLError) {
      while true {
        try session.state.advisoryLocks.check()
        guard let current = GlobalIndexes(session.image).of(entryTable: global.entryTable),
          current.entryTable.id == entries, current.phase == .writeOnly || current.phase == .filling
        else { return }
        guard try await filler.addBatch(to: current) else { break }
        guard Loop.now - recordedAt > Self.progressNanoseconds else { continue }
        // The log never forgets, so it gets no key that could be a name or an address. A successor then repeats the piece.
        var progress = filler.progress
        if progress.lastKey.contains(where: { $0.integerValue == nil }) { progress.lastKey = [] }
        // The log refuses it while a transaction alters the table. A successor then only repeats more.
        _ = try? await session.state.appendAtOnce([global.command(.advance(entryTableID: entries, progress))])
        recordedAt = Loop.now
      }
    } catch {
      guard error.sqlState == .uniqueViolation || error.sqlState == .diskFull else { throw error }
      let reason = error.sqlState == .diskFull ? error.message : "two rows have the same key"
      outcome = .retire(entryTableID: entries, failure: "\(error.sqlState.rawValue) \(reason.prefix(200))")
    }
    try await record([global.command(outcome)], under: .shareUpdateExclusive)
  }

  /// Holds the lock only for the moment of the record, and waits for it outside of the queue. All nodes have the record afterwards.
  private func record(_ commands: [Command], under mode: TableLock.Mode) async throws(SQLError) {
    try await session.lockCommands.take([TableLock(tableID, mode)], .polite)
    do { try await session.state.appendAtOnce(commands) } catch {
      // A migration has begun meanwhile.
      guard error.sqlState == .objectInUse else { throw error }
    }
    await session.state.tableLocks.release()
  }
}
