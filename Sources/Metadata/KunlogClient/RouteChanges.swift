import EventLoop
import Metadata
import MetadataClient
import ProtocolMetadata

/// See `LogClient.routes(after:)`. It ends when the client is closed or the task is cancelled.
public struct RouteChanges: AsyncSequence, Sendable {
  let client: MetadataClient
  let index: UInt64
  /// Stays connected while this is used.
  let owner: LogClient

  /// Each iterator begins with a snapshot.
  public func makeAsyncIterator() -> Iterator { Iterator(changes: self) }

  /// Keeps the map that the changes have led to.
  public struct Iterator: AsyncIteratorProtocol {
    let changes: RouteChanges
    private var handle: Handle?
    private var map = RouteMap()

    init(changes: RouteChanges) { self.changes = changes }

    /// Waits for the next change; nil at the end.
    public mutating func next() async throws(LogError) -> RouteMap? { try await next(isolation: nil) }

    /// The same, without leaving the caller's actor.
    public mutating func next(isolation: isolated (any Actor)?) async throws(LogError) -> RouteMap? {
      if handle == nil { handle = Handle(await RouteSubscription(changes.client, after: changes.index)) }
      do throws(MetadataError) {
        while let update = try await handle?.subscription.next() {
          if map.apply(update) { return map }
        }
        return nil
      } catch { throw LogError(error) }
    }
  }

  /// Ends the stream when the last copy of the iterator is released.
  private final class Handle: Sendable {
    let subscription: RouteSubscription
    init(_ subscription: RouteSubscription) { self.subscription = subscription }
    deinit { LoopActor.post { [subscription] in subscription.cancel() } }
  }
}

/// Where all rows are, and who leads each shard.
public struct RouteMap: Sendable {
  /// The record of the metadata log that it stands for.
  public private(set) var index: UInt64 = 0
  /// The pieces of each table and partition, by its id.
  public private(set) var routes: [UInt32: [Route]] = [:]
  /// By id.
  public private(set) var shards: [UInt32: Shard] = [:]
  /// The leading node of each shard that has one.
  public private(set) var leaders: [UInt32: UInt64] = [:]
  /// The ids of the tables that have been created, changed or dropped since the map before.
  public private(set) var changedTables: [UInt32] = []

  /// Returns false if only the index has changed.
  fileprivate mutating func apply(_ update: Kunlog_Metadata_V1_RouteUpdate) -> Bool {
    let before = (routes: routes, shards: shards, leaders: leaders)
    if update.beginsSnapshot { (routes, shards, leaders) = ([:], [:], [:]) }
    index = update.index
    let dropped = update.beginsSnapshot ? Array(before.routes.keys) : update.droppedTableIds
    changedTables = Set(dropped + update.tables.map(\.id)).sorted()
    for id in update.droppedTableIds { routes[id] = nil }
    for table in update.tables { routes[table.id] = table.pieces.map { Route($0, of: table) } }
    for id in update.droppedShardIds { (shards[id], leaders[id]) = (nil, nil) }
    for shard in update.shards {
      let replicas = shard.replicas.map(\.nodeID)
      shards[shard.id] = Shard(id: shard.id, name: shard.name, replicas: replicas, isDraining: shard.isDraining)
      leaders[shard.id] = shard.leaderNodeID == 0 ? nil : shard.leaderNodeID
    }
    return update.beginsSnapshot || !changedTables.isEmpty || shards != before.shards || leaders != before.leaders
  }
}

extension Route {
  fileprivate init(_ piece: Kunlog_Metadata_V1_TableRoutes.Piece, of table: Kunlog_Metadata_V1_TableRoutes) {
    self.init(
      tablet: piece.tabletID, table: table.schema + "." + table.name, shard: piece.shardID,
      copies: piece.mirrorShardIds.isEmpty ? [] : (piece.mirrorShardIds + [piece.shardID]).sorted(), epoch: piece.epoch)
  }
}
