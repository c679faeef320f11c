import Coordination
import EventLoop
import Metadata
import MetadataAudit
import Reports

struct MovesPage: Encodable {
  struct Origin: Encodable {
    var timeMilliseconds: Int64
    var principal: String
  }

  private static let endedShown = 30

  var migrations: [MigrationDocument]
  var schemaChanges: [SchemaChangeDocument]
  /// Of the first and the last record of each, by index.
  var origins: [String: Origin] = [:]
  /// So many of each, at the beginning, have not ended.
  var openMigrations: Int
  var openSchemaChanges: Int
  var steps = MigrationPhase.forward.map(\.text)
  var automatic: String

  @LoopActor
  init(_ image: Image, _ timeline: Timeline) {
    let (moves, changes) = (image.migrations, image.schemaChanges)
    (openMigrations, openSchemaChanges, automatic) = (
      moves.open.count, changes.open.count, RebalanceSettings(image).mode.rawValue
    )
    // The migrations that one record has planned are one row.
    let starts = Set(Set(moves.ended.values.map(\.startedIndex)).sorted().suffix(Self.endedShown))
    let endedMoves = moves.ended.values.filter { starts.contains($0.startedIndex) }.sorted { $0.plan.id < $1.plan.id }
    migrations = (moves.open.values.sorted { $0.plan.id < $1.plan.id } + endedMoves).map {
      var move = MigrationDocument($0, image)
      move.table = move.table ?? timeline.step(at: move.startedIndex)?.movedTables[move.id]
      return move
    }
    let endedChanges = changes.ended.values.sorted { $0.changedIndex > $1.changedIndex }.prefix(Self.endedShown)
    schemaChanges = (changes.open.values.sorted { $0.plan.id < $1.plan.id } + endedChanges).map {
      SchemaChangeDocument($0, image)
    }
    let changeIndexes = (Array(changes.open.values) + endedChanges).flatMap { [$0.startedIndex, $0.changedIndex] }
    for index in migrations.flatMap({ [$0.startedIndex, $0.changedIndex] }) + changeIndexes {
      origins["\(index)"] = timeline.step(at: index).map {
        Origin(timeMilliseconds: $0.timeMicroseconds / 1000, principal: $0.principal)
      }
    }
  }
}

/// What `kunlog rebalance` would do.
struct PlanPage: Encodable {
  struct Shard: Encodable {
    var id: UInt32
    /// Before and after.
    var shares: [Double]
    var sizes: [UInt64]
  }

  struct Move: Encodable {
    var table: String
    var source: UInt32
    var target: UInt32
    var sizeBytes: UInt64
  }

  var shards: [Shard]
  var moves: [Move]
  var moveCount: Int

  init(_ cluster: RebalanceCluster, _ image: Image) {
    var options = RebalancePlanner.Options()
    options.maximumMoves = MigrationTable.maximumOpen - image.migrations.open.count
    let plan = RebalancePlanner.plan(cluster, options)
    shards = zip(plan.before, plan.after).map {
      Shard(id: $0.shard.rawValue, shares: [$0.share, $1.share], sizes: [$0.sizeBytes, $1.sizeBytes])
    }
    moveCount = plan.moves.count
    moves = plan.moves.prefix(40).map {
      Move(
        table: image.tableName(of: $0.tablet) ?? "", source: $0.source.rawValue, target: $0.target.rawValue,
        sizeBytes: $0.sizeBytes)
    }
  }
}
