import Metadata
import SQLTypes
import TabletSQL

extension ReferenceChecks {
  /// The checks of INSERT (`assigned` is nil) or of UPDATE; nil if there is nothing to check.
  init?(writing table: TableDefinition, assigned: Set<Int>?, _ planner: Planner) throws(SQLError) {
    let image = planner.image
    let isAssigned = { (columns: [Int]) in assigned.map { !$0.isDisjoint(with: columns.map { $0 - 1 }) } ?? true }
    self.init(tableID: table.id)
    // Keys of single partitions are looked up for all rows. A missing one is an error only if the partition has it.
    let below = image.family(of: table.id).dropFirst().flatMap { member in
      member.foreignKeys.map { (table: member, key: $0) }
    }
    let own = (image.foreignKeys(of: table.id) + below).filter { isAssigned($0.key.columns) }
    let (ofPartitions, routed) = assigned == nil ? ([], []) : Self.references(below: table, image)
    let others =
      assigned == nil
      ? []
      : image.references(to: table.id).filter { isAssigned($0.key.referencedColumns) }
        + ofPartitions.filter { isAssigned($0.key.referencedColumns + routed) }
    let waiting = PostponedForeignKey.all(of: table.id, image).filter { isAssigned($0.columns(in: table)) }
    let waitingColumns = waiting.flatMap { $0.columns(in: table) }
    let changed = others.isEmpty ? [] : others.flatMap(\.key.referencedColumns) + routed
    // A partition's index that belongs to one of the table is checked with that one.
    let deferrable = image.indexes(ofFamily: table.id).filter { $0.options.deferral != nil }
      .filter {
        ($0.tableID == table.id || $0.parentID == nil) && ($0.options.isExclusion || isAssigned($0.parts.map(\.column)))
      }
    // A row that goes to another piece takes its values along.
    var keys = try UniqueKey.guarded(of: table, isWritten: true, planner).filter { key in
      let global = image.indexes[key.indexID].flatMap(GlobalIndexes(image).of(index:))
      if let global, global.refusesDuplicates, !image.comparesByValue(global.index) { return false }
      let pieceKey = image.indexes[key.indexID].flatMap { image.pieceKey(of: $0.tableID) }
      return isAssigned(key.columns.map { $0 + 1 } + [pieceKey?.column].compactMap(\.self))
    }
    for index in deferrable where !keys.contains(where: { $0.indexID == index.id }) {
      keys.append(try UniqueKey(index, image.tables[index.tableID] ?? table, isWritten: true, planner))
    }
    guard !own.isEmpty || !others.isEmpty || !keys.isEmpty || !waiting.isEmpty else { return nil }
    let referring = own.flatMap(\.key.columns) + changed + waitingColumns
    written = Self.columns(referring + keys.flatMap(\.columns).map { $0 + 1 })
    distinct = keys.map { key in
      let isCounted =
        image.indexes[key.indexID]?.options.deferral == nil || deferrable.contains { $0.id == key.indexID }
      return Distinct(key: key, values: places(key.columns.map { $0 + 1 }), isCounted: isCounted)
    }
    former = assigned == nil ? [] : Self.columns(changed + waitingColumns)
    postponed = waiting.map { key in
      let columns = key.columns(in: table)
      return Postponed(key: key, new: places(columns), old: assigned == nil ? [] : formerPlaces(columns))
    }
    referencing = own.map { table, key in
      let converts = zip(key.columns, key.referencedColumns).contains { own, referenced in
        let type = table.columns[own - 1].type.withoutDomain
        return type.isUUID && image.tables[key.referencedTableID]?.columns[referenced - 1].type.withoutDomain != type
      }
      return Referencing(
        reference: Reference(tableID: table.id, key: key), values: places(key.columns), convertsUUIDs: converts)
    }
    referenced = others.map { referenced($0, of: table, routed: routed, isDelete: false, planner) }
  }

  /// The checks of DELETE.
  init?(deletingFrom table: TableDefinition, _ planner: Planner) {
    let (ofPartitions, routed) = Self.references(below: table, planner.image)
    let others = planner.image.references(to: table.id) + ofPartitions
    guard !others.isEmpty else { return nil }
    self.init(tableID: table.id)
    written = Self.columns(others.flatMap(\.key.referencedColumns) + routed)
    referenced = others.map { referenced($0, of: table, routed: routed, isDelete: true, planner) }
  }

  /// The foreign keys that refer to single partitions; if there are any, also the numbers of the columns that partition the table.
  private static func references(below table: TableDefinition, _ image: Image) -> (
    [(table: TableDefinition, key: ForeignKeyDefinition)], [Int]
  ) {
    let found = image.references(below: table.id)
    return (found, found.isEmpty ? [] : image.family(of: table.id).flatMap { $0.partitioning?.columns ?? [] })
  }

  private func referenced(
    _ other: (table: TableDefinition, key: ForeignKeyDefinition), of table: TableDefinition, routed: [Int],
    isDelete: Bool,
    _ planner: Planner
  ) -> Referenced {
    func old(_ numbers: [Int]) -> [Int] { isDelete ? places(numbers) : formerPlaces(numbers) }
    let columns = other.key.referencedColumns
    var check = Referenced(
      reference: Reference(tableID: other.table.id, key: other.key), old: old(columns),
      new: isDelete ? nil : places(columns))
    if !routed.isEmpty,
      let partition = planner.image.family(of: table.id).dropFirst().first(where: {
        $0.id == other.key.referencedTableID
      })
    {
      check.partition = PartitionRouter(
        tree: PartitionTree(table.id, image: planner.image), onlyBelow: partition, evaluate: planner.evaluate)
      if partition.partitioning != nil, !isDelete { check.closedPartition = partition.name }
      check.routed = routed.map { ($0 - 1, old([$0])[0], places([$0])[0]) }
    }
    return check
  }

  private static func columns(_ numbers: [Int]) -> [Int] { Set(numbers).sorted().map { $0 - 1 } }

  private func formerPlaces(_ numbers: [Int]) -> [Int] {
    numbers.map { written.count + (former.firstIndex(of: $0 - 1) ?? 0) }
  }

  private func places(_ numbers: [Int]) -> [Int] {
    numbers.map { number in written.firstIndex(of: number - 1) ?? 0 }
  }
}
