import Metadata

/// A table or an index in a tree of partitions.
package struct PartitionNode {
  package let id: ObjectID
  package let table: TableDefinition
  private let image: Image

  /// nil if it is in no such tree.
  package init?(_ id: ObjectID, _ image: Image) {
    guard let table = image.tables[image.indexes[id]?.tableID ?? id] else { return nil }
    (self.id, self.table, self.image) = (id, table, image)
    if parentID == nil, isLeaf { return nil }
  }

  package var isLeaf: Bool { table.partitioning == nil }
  package var parentID: ObjectID? { table.id == id ? table.partition?.parentID : image.indexes[id]?.parentID }
  /// This one first, the root last.
  package var lineage: [PartitionNode] { [self] + (parentID.flatMap { PartitionNode($0, image)?.lineage } ?? []) }

  package var children: [PartitionNode] {
    let tables = image.partitions(of: table.id).map(\.id)
    let ids = table.id == id ? tables : tables.flatMap { image.indexes(of: $0) }.filter { $0.parentID == id }.map(\.id)
    return ids.sorted().compactMap { PartitionNode($0, image) }
  }
}
