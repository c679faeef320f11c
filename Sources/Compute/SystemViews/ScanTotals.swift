import EventLoop
import Execution
import Metadata
import SQLTypes
import StorageModel

/// The scans of each table and index, added up over tablets and storage nodes.
@LoopActor
struct ScanTotals {
  private let image: Image
  /// Sequential scans by the table's id, and index scans by the index's.
  private var counts: [ObjectID: UInt64] = [:]
  /// In the others, a replica has not answered or is too old, or MySQL stores their rows.
  private var countingShards: Set<ShardID> = []

  init(_ session: ComputeSession) async {
    let nodes = await session.services.shards.scanCounts()
    image = session.image
    for shard in image.shards.values.sorted(by: { $0.id < $1.id }) where shard.mysql == nil {
      let answers = shard.replicas.compactMap { nodes[$0] }
      if answers.count < shard.replicas.count {
        session.report(.warning(.warning, "a replica of shard \(shard.id) does not answer, so its scans are unknown"))
      } else if answers.allSatisfy({ $0 != nil }) {
        countingShards.insert(shard.id)
      }
    }
    for (kind, count) in nodes.values.flatMap({ $0 ?? [] }) {
      if let id = owner(of: kind) { counts[id, default: 0] &+= count }
    }
  }

  private func owner(of kind: ScanKind) -> ObjectID? {
    guard let table = image.tablets[kind.tablet].flatMap({ image.tables[$0.tableID] }) else { return nil }
    // Writes only maintain a global index.
    if let index = table.indexOfEntries { return kind.isWrite ? nil : index }
    return switch kind.path {
    case .table: table.id
    case .rowKey: image.indexes(of: table.id).first(where: \.isRowKey)?.id
    case .index(let id): id
    }
  }

  /// NULL if the table has a tablet whose scans are unknown.
  private func total(_ ids: [ObjectID], of table: ObjectID) -> StoredValue {
    let shards = (image.tabletsOfTable[table] ?? []).compactMap { image.tablets[$0]?.shardID }
    guard shards.allSatisfy(countingShards.contains) else { return .null }
    return .integer(Int64(clamping: ids.reduce(0) { $0 &+ counts[$1, default: 0] }))
  }

  func sequentialScans(of table: ObjectID) -> StoredValue { total([table], of: table) }

  /// NULL for a table without indexes, as in PostgreSQL.
  func indexScans(of table: ObjectID) -> StoredValue {
    let indexes = image.indexes(of: table).map(\.id)
    return indexes.isEmpty ? .null : total(indexes, of: table)
  }

  func scans(of index: IndexDefinition) -> StoredValue { total([index.id], of: index.tableID) }
}
