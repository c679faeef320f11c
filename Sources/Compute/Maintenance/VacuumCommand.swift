import EventLoop
import Execution
import Metadata
import SQLTypes
import SessionModel
import ShardClient

/// VACUUM: has shards copy tablets into smaller files. It locks no table. CREATE INDEX uses its wait for their indexes.
@LoopActor
struct VacuumCommand {
  let session: ComputeSession

  /// The caller has checked the role's rights.
  func run(_ tables: [ObjectID], _ upkeep: TabletUpkeep) async throws(SQLError) {
    let image = session.image
    guard image.featureLevel >= FeatureLevel.compaction else { return }
    var tablets: [ShardID: [TabletID]] = [:]
    let entryTables = tables.flatMap(GlobalIndexes(image).of(table:)).map(\.entryTable.id)
    for tablet in (tables + entryTables).flatMap(image.tablets(of:)) {
      for shard in tablet.holders { tablets[shard, default: []].append(tablet.id) }
    }
    for (shard, ids) in tablets.sorted(by: { $0.key < $1.key }) {
      for (tablet, reason) in try await ask(shard, ids, upkeep).sorted(by: { $0.key < $1.key }) {
        let name = image.tablets[tablet].flatMap { image.tables[$0.tableID] }?.name ?? "\(tablet)"
        session.report(.warning(.warning, "skipping \"\(name)\" --- \(reason)"))
      }
    }
  }

  private func ask(_ shard: ShardID, _ tablets: [TabletID], _ upkeep: TabletUpkeep)
    async throws(SQLError) -> [TabletID: String]
  {
    let (shards, index) = (session.services.shards, session.image.index)
    return try await session.state.inScope { (scope) throws(SQLError) in
      let asking = Task { @LoopActor in
        try await shards.maintain(tablets, upkeep, on: shard, metadataIndex: index)
      }
      let handler = scope.cancellation.onStop { asking.cancel() }
      defer { scope.cancellation.forget(handler) }
      do { return try await asking.value } catch {
        throw scope.reason(for: SQLError(.connectionFailure, "shard \(shard) cannot be reached", detail: "\(error)"))
      }
    }
  }
}
