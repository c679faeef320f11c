import CommandSupport
import EventLoop
import Metadata
import MySQLServers

/// What precedes a new shard of MySQL servers: the checks, and the commands that record it.
package enum MySQLShardSetup {
  /// Throws unless the cluster's feature level has such shards.
  package static func checkLevel(_ image: Image) throws {
    guard image.featureLevel < FeatureLevel.mysqlShards else { return }
    throw CommandFailure(
      description: "MySQL shards need feature level \(FeatureLevel.mysqlShards), but the cluster is at "
        + "\(image.featureLevel). Upgrade all nodes, then: kunlog cluster upgrade.")
  }

  /// Everything that keeps these servers from becoming a shard. It changes nothing on them.
  @LoopActor
  package static func problems(of urls: [MySQLServerURL], password: String, _ image: Image) async throws -> [String] {
    var problems: [String] = []
    for shard in image.shards.values.sorted(by: { $0.id < $1.id }) {
      problems += urls.filter { shard.mysql?.servers.values.contains($0.server) == true }.map {
        "\($0.server) is a server of shard \(shard.id) already."
      }
    }
    guard problems.isEmpty else { return problems }
    let worker = WorkerThread(name: "server check")
    defer { worker.shutdown() }
    return try await worker.run { ServerCheck.problems(of: urls.map { $0.address(password: password) }) }
  }

  /// The commands that create a shard. They belong in one request, so that no node takes a MySQL shard for an SQLite shard.
  /// - Parameter servers: by wrapper; empty for an SQLite shard.
  package static func creation(_ draft: ShardDraft, id: ShardID, servers: [NodeID: MySQLServerURL]) -> [Command] {
    [.createShard(draft)] + (servers.isEmpty ? [] : [.mysqlShard(.declare(id, servers: servers.mapValues(\.server)))])
  }
}
