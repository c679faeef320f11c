import EventLoop
import Metadata
import MetadataClient
import ReplicationGroup

/// What a storage node needs from the metadata log.
@LoopActor
package protocol MetadataFeed: AnyObject {
  /// The metadata as of the last record received, with the tablets of transactions that are still open.
  var image: Image { get }
  /// `image.index`, without a copy of the image.
  var index: UInt64 { get }
  /// `image.tablets[tablet]`, likewise.
  func route(of tablet: TabletID) -> TabletDefinition?
  /// What a tablet becomes for the transaction that has defined its table anew; nil if no transaction has. See
  /// `Image.redefinition`.
  func redefinition(of tablet: TabletID, at index: UInt64) -> (table: TableDefinition, indexes: [IndexDefinition])?
  /// Whether the transaction has defined the table anew since, without telling the shard. See `Image.isOutdated`.
  func isOutdated(_ index: UInt64, of tablet: TabletID) -> Bool
  /// Calls the body after each change of `image`, except for the outcomes of transactions and the reservations of sequences.
  func observe(_ body: @escaping @LoopActor () -> Void)
  /// Calls the body after each change, with the tablets that it may affect (`MetadataClient.Change.touchedTablets`); nil: any tablet.
  func observeTablets(_ body: @escaping @LoopActor (Set<TabletID>?) -> Void)
  /// Asks the metadata log to abort a transaction. Returns the decision that stands and its record's index; nil if the
  /// decision was already resolved and forgotten. Throws if there is no answer.
  func decideAbort(
    _ id: GlobalTransactionID, participants: [ShardID]
  ) async throws -> (outcome: TransactionOutcome, index: UInt64)?
  /// Asks the metadata log to end a migration's cut that has lasted too long. The outcome comes with `image`.
  func expireCut(_ id: MigrationID, attempt: UInt32, reason: String) async throws
  /// Records changes of the shard's members. Returns once `image` contains them.
  func record(_ commands: [Command]) async -> RecordingOutcome
}

extension MetadataFeed {
  package var index: UInt64 { image.index }
  package func route(of tablet: TabletID) -> TabletDefinition? { image.tablets[tablet] }
  package func isOutdated(_ index: UInt64, of tablet: TabletID) -> Bool { false }
}

/// The feed of a running node, from a `MetadataClient`.
@LoopActor
package final class FollowedMetadata: MetadataFeed {
  private let client: MetadataClient

  /// The client's owner starts and stops it.
  package init(_ client: MetadataClient) { self.client = client }

  private var catalog = ShardCatalog()
  /// Whether `catalog` keeps an image. Every request asks for the image, and using `catalog` costs it several large copies.
  private var usesCatalog = false
  /// The answers of `route` since the last record. Reading the image costs several large copies.
  private var routes: [TabletID: TabletDefinition] = [:]
  private var routesIndex: UInt64 = 0

  package var index: UInt64 { client.image.index }

  package func route(of tablet: TabletID) -> TabletDefinition? {
    if exchange(&routesIndex, with: index) != index { routes.removeAll(keepingCapacity: routes.capacity <= 64) }
    if let route = routes[tablet] { return route }
    let route = client.image.transactions.definitions.isEmpty ? client.image.tablets[tablet] : image.tablets[tablet]
    routes[tablet] = route
    return route
  }

  package var image: Image {
    let image = client.image
    let hasDefinitions = !image.transactions.definitions.isEmpty
    return exchange(&usesCatalog, with: hasDefinitions) || hasDefinitions ? catalog.image(image) : image
  }

  package func redefinition(of tablet: TabletID, at index: UInt64) -> (
    table: TableDefinition, indexes: [IndexDefinition]
  )? {
    client.image.redefinition(of: tablet, at: index)
  }

  package func isOutdated(_ index: UInt64, of tablet: TabletID) -> Bool { client.image.isOutdated(index, of: tablet) }

  package func observe(_ body: @escaping @LoopActor () -> Void) {
    client.observe(withOutcomes: false) { change in
      let onlyReserves = change.record?.events.allSatisfy { if case .sequenceReserved = $0 { true } else { false } }
      if onlyReserves != true { body() }
    }
  }

  package func observeTablets(_ body: @escaping @LoopActor (Set<TabletID>?) -> Void) {
    client.observe { body($0.touchedTablets) }
  }

  package func decideAbort(
    _ id: GlobalTransactionID, participants: [ShardID]
  ) async throws -> (outcome: TransactionOutcome, index: UInt64)? {
    try await client.decide(id, .abort, participants: participants)
  }

  package func expireCut(_ id: MigrationID, attempt: UInt32, reason: String) async throws {
    _ = try await client.append([.migration(.expireCut(id, attempt: attempt, reason: reason))])
  }

  package func record(_ commands: [Command]) async -> RecordingOutcome { await client.record(commands) }
}
