import EventLoop
import Metadata
import MetadataAudit
import MetadataClient
import SQLTypes

/// The metadata log as statements need it.
@LoopActor
package protocol MetadataAccess: AnyObject {
  /// The local copy of the metadata.
  var image: Image { get }

  /// `image.index`, without a copy of the image.
  var imageIndex: UInt64 { get }

  /// `image.featureLevel`, without a copy of the image.
  var featureLevel: UInt32 { get }

  /// Index of the last local record that holds more than outcomes of transactions. What follows from the catalog holds until
  /// it changes.
  var catalogIndex: UInt64 { get }

  /// Index of the last local record that affects tables, tablets or routes. Requests to shards carry it. Shards need
  /// not wait for other records, such as reserved sequence values.
  var schemaIndex: UInt64 { get }

  /// Calls the body for each record that voids reserved values of a sequence, once the image includes the record. The
  /// sequence is nil if any may be affected.
  func observeSequences(_ body: @escaping @LoopActor (_ sequence: ObjectID?, _ index: UInt64) -> Void)

  /// Returns once the local image has reached the index.
  ///
  /// - Throws: 57P03 if that takes too long.
  func wait(for index: UInt64) async throws(SQLError)

  /// The metadata as they were at an index, from the log. nil if its history does not reach back so far.
  func pastImage(at index: UInt64) async throws(SQLError) -> Image?

  /// Metadata with the roles, privileges and definitions of a recent time, in microseconds since 1970. Throws 72000 if they are unknown.
  func catalog(at time: Int64) async throws(SQLError) -> Image

  /// The same without asking the meta nodes; nil if this node does not have them.
  func keptCatalog(at time: Int64) -> Image?

  /// Whether this node knows, without the meta nodes, that the role has been a superuser since such a time.
  func isKnownSuperuser(_ role: ObjectID, since time: Int64) -> Bool

  /// Passes on what a search of the history finds, in batches.
  func searchHistory(_ query: HistoryQuery, take: @LoopActor ([FoundRecord]) async throws(SQLError) -> Void)
    async throws(SQLError)

  /// The metadata before the first change of a route after a time, in microseconds since 1970; nil if this node has seen none.
  func imageBeforeMoves(after time: Int64) -> Image?

  /// Returns once the local image has all that was committed before the call.
  func catchUp() async throws(SQLError)

  /// Whether the log has been silent for some seconds.
  var isSilent: Bool { get }

  /// Records the commands as one record. Returns its index and events once the local image includes it.
  ///
  /// - Throws: the reason why the commands were refused; 08006 if the log cannot be reached; 08007 if the outcome is
  ///   unknown.
  func append(_ request: AppendRequest) async throws(SQLError) -> (index: UInt64, events: [Event])

  /// Asks the log to decide a distributed transaction. Returns the decision, which may be an earlier and different one,
  /// and the index of its record, which the local image may not include yet. nil if the log has already forgotten the
  /// decision.
  func decide(
    _ id: GlobalTransactionID, _ outcome: TransactionOutcome, participants: [ShardID], epoch: UInt64
  ) async throws(MetadataError) -> (outcome: TransactionOutcome, index: UInt64)?

  /// The open decisions, which `image` lacks. nil if the log does not answer.
  func allTransactions() async -> TransactionTable?

  /// Tells the log which decisions it can forget.
  func appendTransactions(_ commands: [Command]) async throws(MetadataError)
}

extension MetadataAccess {
  /// Throws 08006 if the log is silent and does not answer now.
  package func checkReachable() async throws(SQLError) { if isSilent { try await catchUp() } }
}
