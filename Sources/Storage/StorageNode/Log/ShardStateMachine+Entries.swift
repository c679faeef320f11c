import Coordination
import EventLoop
import Metadata
import StorageEngine

// The entries that a leader proposes.
extension ShardStateMachine {
  /// Makes the entry that commits or prepares the engine's transaction `transaction`. The sequence number is for
  /// `forget`.
  func hold(
    _ transaction: TransactionName, _ body: ShardEntry.Body
  ) throws -> (payload: [UInt8], sequence: UInt64) {
    let payload = try entry(.transactions(body.members, body.changesets, body.preparation))
    held[sequence] = Held(transaction: transaction, body: body)
    return (payload, sequence)
  }

  /// Makes an entry that carries out the decision on a prepared transaction.
  func finish(
    _ id: GlobalTransactionID, _ outcome: TransactionOutcome, decisionIndex: UInt64
  ) throws -> [UInt8] {
    try entry(.finish(id, outcome, decisionIndex: decisionIndex), after: decisionIndex)
  }

  /// Cuts a large transaction into pieces of about 256 KiB, on a worker thread.
  func pieces(_ body: ShardEntry.Body) async throws -> [LargeBytes] {
    try await encoder.run {
      let body = try ShardEntry.encoded(body)
      return stride(from: 0, to: body.count, by: TransactionParts.pieceBytes).map { start in
        body[start..<min(start + TransactionParts.pieceBytes, body.count)]
      }
    }
  }

  func read(_ piece: LargeBytes) async throws -> [UInt8] { try await encoder.run { try piece.read() } }

  /// A new number for the parts of a transaction.
  func newPartsNumber() -> UInt64 {
    sequence += 1
    return sequence
  }

  /// Makes the entry for a part that is not the last.
  func part(_ piece: [UInt8], number: Int, of transaction: UInt64) throws -> [UInt8] {
    try entry(.part(transaction: transaction, number: UInt32(number), piece: piece, isLast: false))
  }

  /// Makes the entry for the last part, which commits the engine's transaction `id`.
  func holdLast(
    _ piece: [UInt8], number: Int, of transaction: UInt64, _ id: TransactionName, _ body: ShardEntry.Body
  ) throws -> (payload: [UInt8], sequence: UInt64) {
    let payload = try entry(.part(transaction: transaction, number: UInt32(number), piece: piece, isLast: true))
    let key = TransactionParts.Key(nodeID: nodeID, life: life, transaction: transaction)
    held[sequence] = Held(transaction: id, body: body, lastPart: (key, UInt32(number)))
    return (payload, sequence)
  }

  /// Makes an entry that drops the parts of an abandoned transaction.
  func abandon(_ transaction: UInt64) throws -> [UInt8] { try entry(.abandoned(transaction: transaction)) }

  private func entry(_ kind: ShardEntry.Kind, after record: UInt64 = 0) throws -> [UInt8] {
    sequence += 1
    var entry = ShardEntry(
      origin: ShardEntry.Origin(nodeID: nodeID, life: life, sequence: sequence), kind: kind,
      timeMicroseconds: labels.label(), metadataIndex: max(record, knownMetadataIndex()))
    (entry.timestamp, entry.oldestSnapshot) = (clock.lastGiven, engine.oldestSnapshot)
    followersKeepHistory = entry.oldestSnapshot != nil
    return try entry.encoded()
  }

  /// Whether replicas keep commits for snapshots that have ended, or parts from a former leader.
  var keepsTooMuch: Bool {
    followersKeepHistory && engine.oldestSnapshot == nil || state.parts.pending.values.contains { $0.term < clock.term }
  }

  /// Forgets a proposal that is certainly not in the log.
  func forget(_ sequence: UInt64) { held[sequence] = nil }

  /// Makes an entry about a tablet that is moving away.
  func fenceEntry(_ tablet: TabletID, _ fence: FenceEntry) throws -> [UInt8] { try entry(.fence(tablet, fence)) }

  /// Makes an entry about a tablet that arrives from another shard.
  func arrivalEntry(_ tablet: TabletID, _ arrival: ArrivalEntry) throws -> [UInt8] {
    try entry(.arrival(tablet, arrival))
  }

  /// Makes an entry that changes the schema.
  func schemaEntry(metadataIndex: UInt64, _ changes: [TabletChange]) throws -> [UInt8] {
    try entry(.schema(metadataIndex: metadataIndex, changes))
  }

  func rosterEntry(_ roster: EpochRoster) throws -> [UInt8] { try entry(.roster(roster), after: roster.metadataIndex) }

  func cancellationEntry(_ ticket: CommitTicket) throws -> [UInt8] { try entry(.cancellation(ticket)) }

  /// Makes an entry at which replicas take checksums.
  func markEntry(_ mark: UInt64) throws -> [UInt8] { try entry(.mark(mark)) }
}
