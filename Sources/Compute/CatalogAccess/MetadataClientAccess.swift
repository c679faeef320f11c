import EventLoop
import Metadata
import MetadataAudit
import MetadataClient
import MetadataDecisions
import SQLTypes
import StorageModel

/// `MetadataAccess` through the node's metadata client.
@LoopActor
package final class MetadataClientAccess: MetadataAccess {
  /// Heartbeats come much more often.
  private static let silenceMilliseconds: UInt64 = 3000

  private let client: MetadataClient
  private let pastCatalogs: PastCatalogs
  package private(set) var schemaIndex: UInt64 = 0
  package private(set) var catalogIndex: UInt64 = 0
  /// The images before the recent changes of routes, with the times of their records in microseconds on the loop's clock.
  private var beforeMoves: [(time: Int64, image: Image)] = []
  private var sequenceObservers: [@LoopActor (ObjectID?, UInt64) -> Void] = []

  package init(_ client: MetadataClient) {
    self.client = client
    pastCatalogs = PastCatalogs(client)
    (schemaIndex, catalogIndex) = (client.image.index, client.image.index)
    // It lives as long as the node. A weak reference would slow down every retain of it.
    client.observe(withOutcomes: false) { self.changed($0) }
  }

  package var image: Image { client.image }
  package var imageIndex: UInt64 { client.image.index }
  package var featureLevel: UInt32 { client.image.featureLevel }

  private func changed(_ change: MetadataClient.Change) {
    catalogIndex = change.after.index
    if change.record == nil || change.events.contains(where: \.header.concernsTablets) {
      schemaIndex = change.after.index
    }
    pastCatalogs.note(change)
    guard let record = change.record else {
      // Compaction keeps only the result, not which sequences were reset.
      for observer in sequenceObservers { observer(nil, change.after.index) }
      return
    }
    let now = Int64(Loop.now / 1000)
    beforeMoves.removeAll { $0.time < now - Int64(Retention.departedSeconds) * 1_000_000 }
    if record.events.contains(where: { if case .migration(.routed) = $0 { true } else { false } }) {
      // If in doubt, the move was earlier: the new shard refuses a moment before it, but the old one would lack later commits.
      let age = Loop.wallClockMicroseconds() - record.timeMicroseconds
      beforeMoves.append((now - abs(age), change.before))
    }
    for event in record.events {
      guard let sequence = event.resetSequence else { continue }
      for observer in sequenceObservers { observer(sequence, record.index) }
    }
  }

  package func observeSequences(_ body: @escaping @LoopActor (ObjectID?, UInt64) -> Void) {
    sequenceObservers.append(body)
  }

  package func wait(for index: UInt64) async throws(SQLError) {
    do {
      try await client.wait(for: index)
    } catch {
      throw error.sqlError
    }
  }

  package func pastImage(at index: UInt64) async throws(SQLError) -> Image? {
    do {
      return try await client.image(at: .index(index), timeoutMilliseconds: 10_000)
    } catch {
      if case .compacted = error { return nil }
      throw error.sqlError
    }
  }

  package func catalog(at time: Int64) async throws(SQLError) -> Image { try await pastCatalogs.catalog(at: time) }

  package func keptCatalog(at time: Int64) -> Image? { pastCatalogs.kept(at: time) }

  package func isKnownSuperuser(_ role: ObjectID, since time: Int64) -> Bool {
    pastCatalogs.isKnownSuperuser(role, since: time)
  }

  package func imageBeforeMoves(after time: Int64) -> Image? {
    let moment = time - Loop.wallClockMicroseconds() + Int64(Loop.now / 1000)
    return beforeMoves.first { $0.time > moment }?.image
  }

  package func searchHistory(_ query: HistoryQuery, take: @LoopActor ([FoundRecord]) async throws(SQLError) -> Void)
    async throws(SQLError)
  {
    do { try await client.search(query) { try await take($0) } } catch {
      throw error as? SQLError ?? (error as? MetadataError)?.sqlError ?? SQLError(.internalError, "\(error)")
    }
  }

  package var isSilent: Bool { client.silenceMilliseconds > Self.silenceMilliseconds }

  package func catchUp() async throws(SQLError) {
    do { try await client.catchUp() } catch { throw error.sqlError }
  }

  package func append(_ request: AppendRequest) async throws(SQLError) -> (index: UInt64, events: [Event]) {
    do throws(MetadataError) {
      let result = try await client.append(request)
      // Callers would take the missing events to mean that nothing had to change.
      guard !result.areEventsCompacted else { throw .outcomeUnknown("its record, \(result.index), has been compacted") }
      return (result.index, result.events)
    } catch {
      switch error {
      // These also come after the append, while this node waits for the record.
      case .timedOut, .stopped, .outdated: throw MetadataError.outcomeUnknown(error.description).sqlError
      case .rejected(let rejection): throw await withCause(rejection, of: request).sqlError
      default: throw error.sqlError
      }
    }
  }

  /// The leader sends neither cause nor subject. Decisions are pure, so the same rejection from this node's image has them.
  private func withCause(_ rejection: Rejection, of request: AppendRequest) async -> Rejection {
    func repeated() -> Rejection? {
      guard case .failure(let own) = MetadataDecisions.decide(request, client.image) else { return nil }
      return own == rejection ? own : nil
    }
    guard rejection.sqlError.cause == nil else { return rejection }
    if let own = repeated() { return own }
    _ = try? await client.catchUp()
    return repeated() ?? rejection
  }

  package func decide(
    _ id: GlobalTransactionID, _ outcome: TransactionOutcome, participants: [ShardID], epoch: UInt64
  ) async throws(MetadataError) -> (outcome: TransactionOutcome, index: UInt64)? {
    try await client.decide(id, outcome, participants: participants, loopEpoch: epoch)
  }

  package func allTransactions() async -> TransactionTable? {
    try? await client.allTransactions()
  }

  package func appendTransactions(_ commands: [Command]) async throws(MetadataError) {
    _ = try await client.append(commands)
  }
}

extension Event {
  /// The sequence whose next value this event sets, or which it drops.
  package var resetSequence: ObjectID? {
    switch self {
    case .sequenceValueSet(let id, _, _), .sequenceDropped(let id): id
    case .sequenceAltered(let sequence): sequence.id
    default: nil
    }
  }

}

extension MetadataError {
  /// The error that a SQL client sees.
  package var sqlError: SQLError {
    switch self {
    case .rejected(let rejection): rejection.sqlError
    case .unavailable(let reason), .compacted(let reason), .inFuture(let reason), .refused(let reason),
      .malformed(let reason):
      SQLError(
        .connectionFailure, "the metadata log cannot be reached", detail: reason,
        hint: "Nothing was changed. Repeat the statement once a majority of the meta nodes runs.")
    case .outcomeUnknown(let reason):
      SQLError(
        SQLState(rawValue: "08007"), "it is unknown whether the change was recorded", detail: reason,
        hint: "Look whether it is there before you repeat it.")
    case .overloaded: SQLError(.insufficientResources, "too many changes wait for the metadata log")
    case .outdated(let reason): SQLError(.adminShutdown, "the compute node is older than its cluster", detail: reason)
    case .timedOut: SQLError(.cannotConnectNow, description, hint: "Repeat the statement.")
    case .stopped: SQLError(.adminShutdown, "the compute node is shutting down")
    }
  }
}
