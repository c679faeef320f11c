import EventLoop
import Metadata
import MySQLClient
import MySQLServers
import SQLiteEngine
import StorageNode

/// A storage node in front of one MySQL server. It keeps the server in the role that the metadata log gives it, and serves the
/// shard while that is the primary.
@LoopActor
package final class Wrapper {
  /// They mostly wait for the server.
  private static let workers = 8

  package let node: StorageNode
  private let server: MySQLAddress
  private let engine: SQLiteEngine
  private let feed: any MetadataFeed
  private let catchUp: @LoopActor () async throws -> Void
  private var parts: (log: MySQLLog, keeper: ServerKeeper)?
  private var starting: Task<Void, Never>?

  /// - Parameter catchUp: returns once the feed has caught up with the meta leader.
  package init(
    _ configuration: StorageNodeConfiguration, server: MySQLAddress, engine: SQLiteEngineConfiguration,
    feed: any MetadataFeed,
    catchUp: @escaping @LoopActor () async throws -> Void
  ) {
    var settings = engine
    (settings.hasRowStore, settings.workers) = (true, Self.workers)
    (self.server, self.engine, self.feed, self.catchUp) = (server, SQLiteEngine(settings), feed, catchUp)
    node = StorageNode(configuration, engine: self.engine, feed: feed)
  }

  /// Returns once it answers requests, also if its shard does not exist yet.
  package func start() async throws {
    let configuration = node.configuration
    node.completeStatus = { [weak self] status in if let keeper = self?.parts?.keeper { status.mysql = keeper.status } }
    try await node.start { machine in
      let log = MySQLLog(configuration, server, machine, engine, feed)
      let keeper = ServerKeeper(
        server, cluster: configuration.clusterID, shard: configuration.shardID, node: configuration.nodeID,
        directory: configuration.dataDirectory, service: log,
        definition: { [feed] in feed.image.shards[configuration.shardID] }, catchUp: catchUp)
      parts = (log, keeper)
      return log
    }
    // An earlier process has left only empty tablets.
    try await engine.discard()
    starting = Task {
      // Without its promise, it must not act on metadata that is older than what it may have promised.
      while !ServerKeeper.hasPromise(in: configuration.dataDirectory), !Task.isCancelled, (try? await catchUp()) == nil
      {
        try? await loopSleep(milliseconds: 200)
      }
      guard !Task.isCancelled else { return }
      do { try parts?.keeper.start() } catch { node.onFailure?("\(error)") }
      feed.observe { [weak self] in self?.metadataChanged() }
      metadataChanged()
    }
  }

  private func metadataChanged() {
    let configuration = node.configuration
    guard !feed.image.removedNodes.contains(configuration.nodeID) else {
      guard !node.isRemoved else { return }
      return node.noteRemoval(
        "node \(configuration.nodeID) was removed from shard \(configuration.shardID); \(configuration.dataDirectory) can be deleted"
      )
    }
    parts?.keeper.metadataChanged()
  }

  package func stop() async {
    starting?.cancel()
    if let (log, keeper) = parts.take() {
      await keeper.stop()
      await log.resign()
    }
    await node.stop()
  }
}
