import EventLoop
import Execution
import Metadata
import PreparedStatements
import SQLTypes
import SessionModel
import StreamFormats
import TransactionSteps

/// Runs the commands of a connection with `replication=database`.
@LoopActor
package final class ReplicationSession {
  private let session: ComputeSession
  private let slots: ReplicationSlots
  /// Kept until the next command.
  private var exported: KeptSnapshot?

  package init(_ session: ComputeSession, _ slots: ReplicationSlots) throws(SQLError) {
    try ReplicationSlots.checkMayReplicate(session)
    (self.session, self.slots) = (session, slots)
  }

  /// The result of a command other than START_REPLICATION, which returns when its stream has ended.
  package func run(_ command: ReplicationCommand, _ client: any StreamClient) async throws(SQLError) -> StatementResult
  {
    exported = nil
    guard session.transactionStatus != .failed else {
      throw SQLError(
        .inFailedSQLTransaction, "current transaction is aborted, commands ignored until end of transaction block")
    }
    if !session.state.isServed { try await session.state.awaitEpoch() }
    switch command {
    case .identifySystem:
      let identity = (session.image.clusterID?.rawValue ?? []).prefix(7).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
      let lsn = LSNText.text(try await slots.present(session).lsn)
      return .rows(
        OneRow(
          "IDENTIFY_SYSTEM",
          [
            "systemid": .text("\(identity)"), "timeline": .integer(1), "xlogpos": .text(lsn),
            "dbname": .text(session.state.database),
          ]))
    case .createSlot(let name, let isTemporary, let plugin, let use):
      return try await create(name, isTemporary: isTemporary, plugin: plugin, use)
    case .dropSlot(let name, let waits):
      try await slots.drop(name, waits: waits, in: session)
      return .done(.command("DROP_REPLICATION_SLOT"))
    case .start(let name, let lsn, let options):
      try await stream(name, from: lsn, options, client)
      return .done(.command("START_REPLICATION"))
    }
  }

  private func create(_ name: String, isTemporary: Bool, plugin: String, _ use: ReplicationCommand.Snapshot)
    async throws(SQLError) -> StatementResult
  {
    let isInBlock = session.transactionStatus != .idle
    guard use == .nothing || isInBlock == (use == .use), session.transaction?.hasWritten != true else {
      throw SQLError(
        .activeSQLTransaction,
        "CREATE_REPLICATION_SLOT with this snapshot must be called \(use == .use ? "first in" : "outside of") a transaction"
      )
    }
    let (lsn, snapshot) = try await slots.create(name, isTemporary: isTemporary, plugin: plugin, in: session)
    if use == .export { exported = snapshot }
    if use == .use {
      do throws(SQLError) {
        let statement = try await session.parse("SET TRANSACTION SNAPSHOT '\(snapshot.name)'", parameterTypes: [])
        _ = try await session.execute(statement, parameters: [], endsTransaction: false)
      } catch {
        try? await slots.drop(name, waits: false, in: session)
        throw error
      }
    }
    return .rows(
      OneRow(
        "CREATE_REPLICATION_SLOT",
        [
          "slot_name": .text(name), "consistent_point": .text(LSNText.text(lsn)),
          "snapshot_name": use == .export ? .text(snapshot.name) : .null, "output_plugin": .text(plugin),
        ]))
  }

  private func stream(
    _ name: String, from lsn: UInt64, _ options: ReplicationCommand.Options, _ client: any StreamClient
  )
    async throws(SQLError)
  {
    guard session.transactionStatus == .idle else {
      throw SQLError(.activeSQLTransaction, "START_REPLICATION cannot run inside a transaction block")
    }
    try await slots.reading(name, options, in: session) { (slot, position, image) throws(SQLError) in
      try await ChangeStream(slot, position, image, from: lsn, options, slots, session, client).run()
    }
  }
}

/// The result of a command.
@LoopActor
private final class OneRow: RowSource {
  let columns: [ResultColumn]
  private let command: String
  private var rows: RowBatch?

  init(_ command: String, _ cells: KeyValuePairs<String, StoredValue>) {
    self.command = command
    columns = cells.map { ResultColumn(name: $0.key, type: $0.value.integerValue == nil ? .text : .int4) }
    rows = RowBatch(columnCount: cells.count, rows: [cells.map(\.value)])
  }

  func nextBatch(maximumRows: Int) -> RowBatch? { rows.take() }
  func outcome(rowCount: Int) -> StatementOutcome { .command(command) }
  func close() {}
}
