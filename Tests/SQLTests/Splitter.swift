import Coordination
import EventLoop
import Metadata
import MetadataClient
import SQLTypes
import TestCluster

/// Splits the tables of a file for `Layout.pieces`.
@LoopActor
final class Splitter {
  private static let patienceNanoseconds: UInt64 = 30_000_000_000

  private let client: MetadataClient
  private var tried: Set<ObjectID> = []

  init(_ cluster: TestCluster) async throws {
    try await cluster.addManager()
    client = cluster.client(named: "splitter")
  }

  /// The newest metadata. Blocks; not for the loop.
  nonisolated var image: Image {
    onLoop {
      _ = try? await self.client.catchUp()
      return self.client.image
    }
  }

  /// Splits each new table into three pieces, of which one goes to the other shard. Blocks; not for the loop.
  nonisolated func splitNewTables() throws(ClientFailure) {
    let failure: String? = onLoop {
      do { try await self.split() } catch { return "\(error)" }
      return nil
    }
    if let failure { throw ClientFailure("cannot split: \(failure)") }
  }

  private func split() async throws {
    try await client.catchUp()
    let whole = client.image.tablets.values.filter {
      $0.piece == nil && client.image.tables[$0.tableID]?.isEntryTable != true && tried.insert($0.tableID).inserted
    }
    let (image, planner) = (client.image, LayoutPlanner(client.image))
    let members = whole.map { image.tables[$0.tableID].map { planner.layout(of: $0, pieces: 3).members[0] } }
    try await migrate(zip(whole, members).map { ($0, $0.shardID, $1?.reshapings(into: 3, image)?.first) })
    let last = whole.compactMap { client.image.tablets(of: $0.tableID).dropFirst(2).first }
    try await migrate(last.map { ($0, ShardID(rawValue: 3 - $0.shardID.rawValue), nil) })
    for case let member? in members where client.image.isSplit(member.table.id) {
      for request in member.indexRequests(client.image) { _ = try await client.append([request]) }
    }
    try await awaitGlobalIndexes()
  }

  /// Includes those that a statement has added or outdated.
  private func awaitGlobalIndexes() async throws {
    let deadline = Loop.now + Self.patienceNanoseconds
    while let build = GlobalIndexBuild.unfinished(in: client.image).first {
      guard build.state.failure == nil, Loop.now < deadline else {
        throw ClientFailure("global index \(build.index.name) is not readable: \(build.state.text)")
      }
      try await loopSleep(milliseconds: 2)
    }
  }

  /// Tables that the log refuses stay as they are.
  private func migrate(_ plans: [(tablet: TabletDefinition, target: ShardID, reshaping: Reshaping?)]) async throws {
    for (tablet, target, reshaping) in plans {
      var options = MigrationOptions()
      (options.reshaping, options.isAutomatic) = (reshaping, true)
      _ = try? await client.append([
        .migration(.plan(tablet.id, target: target, epoch: nil, maximumRetries: 0, reason: "", options: options))
      ])
    }
    for _ in 0..<2000 where !client.image.migrations.open.isEmpty { try await loopSleep(milliseconds: 2) }
  }
}
