import CatalogAccess
import Coordination
import EventLoop
import Execution
import Metadata
import MetadataAudit
import MetadataClient
import SQLTypes

/// Passes everything on to the metadata log and remembers what was asked. A test can step in before a call.
@LoopActor
final class ObservedMetadata: MetadataAccess {
  private let real: any MetadataAccess
  /// The indexes that statements have waited for.
  private(set) var awaited: [UInt64] = []
  private(set) var lastRequest: AppendRequest?
  /// The decisions that the log has answered.
  private(set) var decisions: [TransactionOutcome] = []
  /// How many decisions the log was told to forget.
  private(set) var forgotten = 0
  /// Runs before the next append only.
  var beforeAppend: (@LoopActor () async -> Void)?
  /// Thrown instead of the next append.
  var appendFailure: SQLError?
  /// Runs after the next append only, before its caller goes on.
  var afterAppend: (@LoopActor () -> Void)?
  /// The log gets this decision of each transaction just before the session's.
  var earlierDecision: TransactionOutcome?
  /// How many transactions get it.
  var earlierDecisionCount = Int.max
  /// Thrown instead of asking for a decision.
  var decisionFailure: MetadataError?

  init(_ real: any MetadataAccess) { self.real = real }

  var image: Image { real.image }
  var imageIndex: UInt64 { real.imageIndex }
  var featureLevel: UInt32 { image.featureLevel }
  var catalogIndex: UInt64 { real.catalogIndex }
  var schemaIndex: UInt64 { real.schemaIndex }

  func observeSequences(_ body: @escaping @LoopActor (ObjectID?, UInt64) -> Void) { real.observeSequences(body) }

  func wait(for index: UInt64) async throws(SQLError) {
    awaited.append(index)
    try await real.wait(for: index)
  }

  func catalog(at time: Int64) async throws(SQLError) -> Image { try await real.catalog(at: time) }
  func isKnownSuperuser(_ role: ObjectID, since time: Int64) -> Bool { real.isKnownSuperuser(role, since: time) }
  func pastImage(at index: UInt64) async throws(SQLError) -> Image? { try await real.pastImage(at: index) }

  func keptCatalog(at time: Int64) -> Image? { real.keptCatalog(at: time) }

  func imageBeforeMoves(after time: Int64) -> Image? { real.imageBeforeMoves(after: time) }

  func searchHistory(_ query: HistoryQuery, take: @LoopActor ([FoundRecord]) async throws(SQLError) -> Void)
    async throws(SQLError)
  {
    try await real.searchHistory(query, take: take)
  }

  func catchUp() async throws(SQLError) { try await real.catchUp() }

  var isSilent: Bool { real.isSilent }

  func append(_ request: AppendRequest) async throws(SQLError) -> (index: UInt64, events: [Event]) {
    lastRequest = request
    await beforeAppend.take()?()
    if let failure = appendFailure.take() { throw failure }
    defer { afterAppend.take()?() }
    return try await real.append(request)
  }

  func decide(
    _ id: GlobalTransactionID, _ outcome: TransactionOutcome, participants: [ShardID], epoch: UInt64
  ) async throws(MetadataError) -> (outcome: TransactionOutcome, index: UInt64)? {
    if let decisionFailure { throw decisionFailure }
    if let earlierDecision, earlierDecisionCount > 0 {
      earlierDecisionCount -= 1
      _ = try await real.decide(id, earlierDecision, participants: participants, epoch: 0)
    }
    let decision = try await real.decide(id, outcome, participants: participants, epoch: epoch)
    if let decision { decisions.append(decision.outcome) }
    return decision
  }

  func allTransactions() async -> TransactionTable? { await real.allTransactions() }

  func appendTransactions(_ commands: [Command]) async throws(MetadataError) {
    try await real.appendTransactions(commands)
    forgotten += commands.count { $0.kind.rawValue == "ResolveTransaction" }
  }
}
