import Metadata
import SQLTypes

/// How a table is partitioned, without its names.
struct PartitionKeys {
  private struct Level: Equatable {
    var strategy: PartitionStrategy?
    var isSplit: Bool
    var hashing: PieceHashing
    var keyCount: Int
    var bounds: [PartitionBound]
  }

  private var levels: [Level] = []
  /// The keys of all levels.
  private(set) var columns: [TypedExpression] = []
  /// The types by which they are placed.
  private var types: [SQLType] = []

  /// nil if rows with equal keys may lie in different partitions.
  init?(of id: Int, _ rewriter: Rewriter) {
    guard case .table(let table) = rewriter.rangeTable[id].source else { return nil }
    var nodes = [PartitionTree(table.id, image: rewriter.image).root]
    while let node = nodes.popLast() {
      guard !node.isLoose, node.computedKey == nil, node.keyTypes.allSatisfy(node.canPrune) else { return nil }
      levels.append(
        Level(
          strategy: node.strategy, isSplit: node.isSplit, hashing: node.hashing, keyCount: node.keyTypes.count,
          bounds: node.children.map(\.bound)))
      types += node.keyTypes
      columns += node.keyColumns.map { .column(relation: id, index: $0, rewriter.rangeTable[id].columns[$0].type) }
      nodes += node.children.map(\.node)
    }
  }

  /// Whether only rows of partitions in the same place can meet the conditions.
  func isTied(to other: PartitionKeys, by conjuncts: [TypedExpression]) -> Bool {
    var pairs: Set<Set<TypedExpression>> = []
    for case .call(let call) in conjuncts where call.signature.isNativeEquality {
      guard call.arguments.allSatisfy({ $0.type.comparesLike($0.unwrapped.type) }) else { continue }
      pairs.insert(Set(call.arguments.map(\.unwrapped)))
    }
    return levels == other.levels && zip(types, other.types).allSatisfy { $0.isPlaced(like: $1) }
      && zip(columns, other.columns).allSatisfy { pairs.contains([$0, $1]) }
  }
}

extension Rewriter {
  /// nil if the query needs the compute node, values of an outer query, or tables that do not lie together.
  func colocation(of query: Query) -> Colocation? {
    var (tables, queries, commonTables, isPossible) = ([Int](), [Query](), Set<Int>(), true)
    let walker = QueryWalker(rangeTable: rangeTable)
    walker.onQuery = {
      queries.append($0)
      commonTables.formUnion($0.commonTables.map(\.id))
    }
    walker.onExpression = {
      if $0.needsComputeNode || $0.holdsNames || LaterBranches.isMarker($0) { isPossible = false }
    }
    walker.onRelation = { [rangeTable] id in
      switch rangeTable[id].source {
      case .table: if !tables.contains(id) { tables.append(id) }
      case .virtual, .lookup: isPossible = false
      case .commonTable(let common): if !commonTables.contains(common) { isPossible = false }
      default: if rangeTable[id].isIsland { isPossible = false }
      }
    }
    walker.walk(query)
    guard isPossible, (1...Colocation.maximumTablets).contains(tables.count),
      tables.count == 1 || rules.contains(.colocateJoins), QueryWalker.outerRelations(of: query, rangeTable).isEmpty
    else { return nil }
    let tablets = tables.map(tablets)
    let split = zip(tables, tablets).filter { $1.count != 1 }.map(\.0)
    let drivers = split.isEmpty ? [] : drivers(split, queries)
    guard let drivers, areTogether(tablets) else { return nil }
    return Colocation(tables: tables, drivers: drivers)
  }

  private func tablets(of id: Int) -> [TabletTarget] {
    if case .table(let table) = rangeTable[id].source { PartitionTree(table.id, image: image).leaves } else { [] }
  }

  private func areTogether(_ tablets: [[TabletTarget]]) -> Bool {
    let count = tablets.first { $0.count != 1 }?.count ?? 1
    return tablets.allSatisfy { $0.count == 1 || $0.count == count }
      && (0..<count).allSatisfy { leaf in
        CopyChoice.nearest(0).together(tablets.map { $0[$0.count == 1 ? 0 : leaf] }) != nil
      }
  }

  /// nil unless each partitioned table is tied to another, and all to one in the outermost FROM that no join pads.
  ///
  /// - Parameter queries: the query and all queries in it, outer ones first.
  private func drivers(_ split: [Int], _ queries: [Query]) -> [Int]? {
    var (tied, drivers) = ([Int](), [Int]())
    func isTied(_ id: Int, by conjuncts: [TypedExpression]) -> Bool {
      guard let keys = PartitionKeys(of: id, self) else { return false }
      return tied.contains { PartitionKeys(of: $0, self)?.isTied(to: keys, by: conjuncts) == true }
    }
    for (place, query) in queries.enumerated() {
      // Each partition computes the same list.
      if place > 0, case .values = query.body, query.commonTables.isEmpty, !query.isVolatile(rangeTable) { continue }
      guard case .select(let select) = query.body, query.commonTables.isEmpty,
        !select.from.contains(where: \.hasRightOrFullJoin), let joins = select.joinConditions,
        query.ownRelations.allSatisfy({ if case .table = rangeTable[$0].source { true } else { false } })
      else { return nil }
      // Each partition would compute a value of its own.
      if place > 0, query.isVolatile(rangeTable),
        QueryWalker.outerRelations(of: query, rangeTable).isDisjoint(with: split)
      {
        return nil
      }
      var pending = query.ownRelations.filter { split.contains($0) && joins.left[$0] == nil }
      if place == 0 {
        guard !pending.isEmpty else { return nil }
        drivers = pending
        tied = [pending.removeFirst()]
      }
      while let next = pending.firstIndex(where: { isTied($0, by: joins.inner) }) {
        tied.append(pending.remove(at: next))
      }
      guard pending.isEmpty else { return nil }
      for id in query.ownRelations where split.contains(id) {
        guard let conjuncts = joins.left[id] else { continue }
        guard isTied(id, by: conjuncts) else { return nil }
        tied.append(id)
      }
    }
    return drivers
  }
}
