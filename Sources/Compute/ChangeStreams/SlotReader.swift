import EventLoop
import Execution
import Metadata
import SQLTypes
import SessionModel
import StreamFormats

/// One call of `pg_replication_slot_advance`, or of a function that peeks or gets changes.
@LoopActor
final class SlotReader: MessageReceiver {
  /// The result is kept in memory.
  private static let maximumBytes = 64 << 20

  private let name: String
  private let slots: ReplicationSlots
  private let session: ComputeSession
  /// nil if it only advances.
  private var options: ReplicationCommand.Options?
  private let consumes: Bool
  /// It ends before the first commit from this LSN on, or after the commit that brings it to this many rows.
  private var limit = (lsn: UInt64.max, rows: Int.max)
  private var merger: CommitMerger?
  private var rows: [String] = []
  private var rowBytes = 0
  private var transactionID: UInt32 = 0
  private var lastTurn = Loop.now

  init(_ function: String, _ arguments: [StoredValue], _ slots: ReplicationSlots, _ session: ComputeSession)
    throws(SQLError)
  {
    guard let name = arguments[0].textValue else { throw SQLError(.nullValueNotAllowed, "slot name must not be null") }
    (self.name, self.slots, self.session) = (name, slots, session)
    consumes = !function.hasPrefix("pg_logical_slot_peek_")
    let lsn = arguments[1].integerValue.map { UInt64(bitPattern: $0 ^ .min) } ?? 0
    if lsn > 0 { limit.lsn = lsn }
    guard function != "pg_replication_slot_advance" else {
      guard lsn > 0 else { throw SQLError(.invalidParameterValue, "invalid target WAL LSN") }
      return
    }
    if let count = arguments[2].integerValue, count != 0 { limit.rows = Int(count) }
    options = try Self.options(arguments.dropFirst(4).map(\.textValue), isArray: arguments[3] == .boolean(true))
    guard function.hasSuffix("_binary_changes") else {
      throw SQLError(
        .featureNotSupported,
        "logical decoding output plugin \"pgoutput\" produces binary output, but function \"\(function)(name,pg_lsn,integer,text[])\" expects textual data"
      )
    }
  }

  private static func options(_ given: [String?], isArray: Bool) throws(SQLError) -> ReplicationCommand.Options {
    var all = given
    if isArray, case let array?? = given.first { all = try ArrayText.parse(array).texts }
    let words = all.compactMap(\.self)
    guard words.count == all.count else { throw SQLError(.featureNotSupported, "array must not contain nulls") }
    guard words.count % 2 == 0 else { throw SQLError(.featureNotSupported, "array must have even number of elements") }
    return try ReplicationCommand.Options(stride(from: 0, to: words.count, by: 2).map { (words[$0], words[$0 + 1]) })
  }

  /// The function's rows, with their fields as they are stored.
  func records() async throws(SQLError) -> [String] {
    try await slots.reading(name, options ?? .init(), in: session) { (slot, position, image) throws(SQLError) in
      guard options != nil || limit.lsn >= slot.confirmedLSN else {
        throw SQLError(
          .objectNotInPrerequisiteState,
          "cannot advance replication slot to \(LSNText.text(limit.lsn)), minimum is \(LSNText.text(slot.confirmedLSN))"
        )
      }
      limit.lsn = min(limit.lsn, try await slots.present(session).lsn)
      let merger = CommitMerger(after: position, image, slots.shards)
      defer { merger.stop() }
      self.merger = merger
      try await read(merger, from: slot.confirmedLSN)
      let end = max(limit.lsn, slot.confirmedLSN)
      if options == nil { rows = [RecordText.text([name, Self.stored(end)])] }
      guard consumes, end > slot.confirmedLSN else { return }
      // A second attempt of the statement would miss these changes.
      session.state.routines.effects += 1
      try await slots.append(
        .advanceSlot(name, merger.position, confirmedLSN: end, by: session.state.reference), by: session,
        needsEpoch: true)
    }
    return rows
  }

  private func read(_ merger: CommitMerger, from start: UInt64) async throws(SQLError) {
    let idle = try idleSession()
    defer { idle.close() }
    let encoding = try ClientEncoding(named: session.state.settings.known("client_encoding"))
    let encoder = options.map { ChangeEncoder(idle, $0, encoding: encoding) }
    while merger.nextLSN < limit.lsn {
      guard let commit = try merger.next() else {
        try await serve(waits: merger.nextLSN < limit.lsn)
        continue
      }
      guard commit.lsn < limit.lsn else { return }
      if let encoder, commit.lsn >= start {
        try await CommitDecoder(commit, encoder, session.services.spoolThread, to: self).run(merger)
      } else {
        while try await merger.nextPiece(of: commit, for: self) != nil {}
      }
      merger.finish(commit)
      if rows.count >= limit.rows { limit.lsn = merger.nextLSN }
    }
  }

  /// The caller's session is in the middle of a statement, so another one with its settings evaluates row filters.
  private func idleSession() throws(SQLError) -> ComputeSession {
    guard let role = session.image.roles[session.roleID], let database = session.image.databases[session.databaseID],
      let client = session.state.client
    else { throw SQLError(.adminShutdown, "the session has ended") }
    let idle = ComputeSession(
      host: session.host, dialect: session.state.dialect, role: role, database: database, client: client)
    idle.state.settings = session.state.settings
    return idle
  }

  private static func stored(_ lsn: UInt64) -> String { "\(StoredValue.lsn(lsn).integerValue ?? 0)" }

  func send(_ message: LogicalMessage, at lsn: UInt64) {
    if case .begin(_, _, let id) = message { transactionID = id }
    let row = RecordText.text([Self.stored(lsn), "\(transactionID)", "\\x" + ByteaText.hexadecimal(message.bytes)])
    rowBytes += row.utf8.count / 2
    rows.append(row)
  }

  func serve(waits: Bool) async throws(SQLError) {
    guard rowBytes <= Self.maximumBytes else {
      throw SQLError(
        .programLimitExceeded, "the changes of replication slot \"\(name)\" exceed \(Self.maximumBytes >> 20) MiB",
        hint: "Set upto_nchanges, or read the slot with a replication connection.")
    }
    guard waits || Loop.now - lastTurn > 2_000_000 else { return }
    if waits { await merger?.changed.wait(milliseconds: 50) } else { try? await loopSleep(milliseconds: 0) }
    lastTurn = Loop.now
    try session.state.scope?.check()
    try slots.checkIsHeld(name, by: session)
  }
}
