import Metadata

/// A table or an index in a tree of partitions.
struct PartitionNode {
  let id: ObjectID
  private let table: TableDefinition
  private let image: Image

  /// nil if it is in no such tree.
  init?(_ id: ObjectID, _ image: Image) {
    guard let table = image.tables[image.indexes[id]?.tableID ?? id] else { return nil }
    (self.id, self.table, self.image) = (id, table, image)
    if parentID == nil, isLeaf { return nil }
  }

  var isLeaf: Bool { table.partitioning == nil }
  var parentID: ObjectID? { table.id == id ? table.partition?.parentID : image.indexes[id]?.parentID }
  var root: PartitionNode { parentID.flatMap { PartitionNode($0, image)?.root } ?? self }

  var children: [PartitionNode] {
    let tables = image.partitions(of: table.id).map(\.id)
    let ids = table.id == id ? tables : tables.flatMap { image.indexes(of: $0) }.filter { $0.parentID == id }.map(\.id)
    return ids.sorted().compactMap { PartitionNode($0, image) }
  }
}
