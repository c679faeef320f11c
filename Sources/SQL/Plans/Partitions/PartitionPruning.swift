import Metadata
import SQLTypes

/// The partitions that a condition leaves, given parameter values.
package struct PartitionPruning: Sendable {
  private typealias Known = KeyRanges.Known

  package let tree: PartitionTree
  package var ranges: KeyRanges

  package init(tree: PartitionTree, ranges: KeyRanges) { (self.tree, self.ranges) = (tree, ranges) }

  /// Indexes of the leaves that may hold matching rows, ascending. `parameters` are the values of $1, $2 …
  package func leaves(parameters: [StoredValue]) -> [Int] {
    if let leaf = leaf(byKey: parameters) { return [leaf] }
    var all: Set<Int> = []
    for known in ranges.known(parameters) { collect(tree.root, known, into: &all) }
    return all.sorted()
  }

  /// The leaf for the most frequent condition, `key = value` over one level of partitions; nil for others.
  private func leaf(byKey parameters: [StoredValue]) -> Int? {
    guard ranges.alternatives.count == 1, ranges.alternatives[0].count == 1,
      case let condition = ranges.alternatives[0][0], condition.premise == nil,
      tree.root.keyColumns == [condition.column], case .equal(let given) = condition.test,
      let value = ranges.value(given, parameters), !value.isNull
    else { return nil }
    return tree.root.child(forKey: [value]).flatMap { tree.root.children[$0].node.leaf }
  }

  private func collect(_ node: PartitionTree.Node, _ known: Known, into all: inout Set<Int>) {
    if let leaf = node.leaf {
      all.insert(leaf)
      return
    }
    for index in children(node, known) { collect(node.children[index].node, known, into: &all) }
  }

  private func children(_ node: PartitionTree.Node, _ known: Known) -> [Int] {
    guard node.computedKey == nil else { return Array(node.children.indices) }
    // If all key columns are known, look up each combination, up to a limit.
    let lists = node.keyColumns.map { known.values[$0] ?? [] }
    let combinations = lists.reduce(1) { $0 * $1.count }
    if !node.isLoose, combinations > 0, combinations <= 10_000 {
      var found: Set<Int> = []
      forEachCombination(lists, []) { key in
        if let child = node.child(forKey: key) { found.insert(child) }
      }
      return found.sorted()
    }
    switch node.strategy {
    case .range: return node.children.indices.filter { mayHold(node, node.children[$0].bound, known) }
    case .list: return node.children.indices.filter { mayHoldListed(node, node.children[$0].bound, known) }
    case .hash, nil: return Array(node.children.indices)
    }
  }

  private func forEachCombination(_ lists: [[StoredValue]], _ prefix: [StoredValue], _ body: ([StoredValue]) -> Void) {
    guard prefix.count < lists.count else { return body(prefix) }
    for value in lists[prefix.count] { forEachCombination(lists, prefix + [value], body) }
  }

  /// Tests only the first key column; the tablet filters by the rest.
  private func mayHold(_ node: PartitionTree.Node, _ bound: PartitionBound, _ known: Known) -> Bool {
    guard case .range(let from, let to) = bound, let column = node.keyColumns.first else { return true }
    let type = node.keyTypes[0]
    let isSingle = node.keyColumns.count == 1
    func isBelowRange(_ value: StoredValue, orEqual: Bool) -> Bool {
      guard case .value(let lower) = from[0] else { return from[0] == .maximum }
      let order = ValueOrder.compare(value, lower, as: type)
      return order < 0 || (order == 0 && !orEqual)
    }
    func isAboveRange(_ value: StoredValue) -> Bool {
      guard case .value(let upper) = to[0] else { return to[0] == .minimum }
      let order = ValueOrder.compare(value, upper, as: type)
      return order > 0 || (order == 0 && isSingle)
    }
    if let values = known.values[column] {
      return values.contains { $0.isNull ? from[0] == .minimum : !isBelowRange($0, orEqual: true) && !isAboveRange($0) }
    }
    return (known.bounds[column] ?? []).allSatisfy { comparison, value in
      switch comparison {
      case .less: !isBelowRange(value, orEqual: false)
      case .lessOrEqual: !isBelowRange(value, orEqual: true)
      case .greater, .greaterOrEqual: !isAboveRange(value)
      }
    }
  }

  private func mayHoldListed(_ node: PartitionTree.Node, _ bound: PartitionBound, _ known: Known) -> Bool {
    guard case .list(let values) = bound, let bounds = known.bounds[node.keyColumns[0]] else { return true }
    return stride(from: 0, to: values.count, by: node.keyColumns.count).contains { start in
      guard case let value = values[start], !value.isNull else { return false }
      return bounds.allSatisfy { comparison, limit in
        let order = ValueOrder.compare(value, limit, as: node.keyTypes[0])
        switch comparison {
        case .less: return order < 0
        case .lessOrEqual: return order <= 0
        case .greater: return order > 0
        case .greaterOrEqual: return order >= 0
        }
      }
    }
  }
}

extension PartitionTree {
  /// The columns by which it can be pruned, and those of them for which bounds prune too.
  package var prunedColumns: (all: Set<Int>, ordered: Set<Int>) {
    var (columns, ordered, unreliable) = (Set<Int>(), Set<Int>(), Set<Int>())
    func collect(_ node: Node) {
      columns.formUnion(node.keyColumns)
      if node.strategy != .hash { ordered.formUnion(node.keyColumns) }
      unreliable.formUnion(zip(node.keyColumns, node.keyTypes).filter { !node.canPrune(by: $0.1) }.map(\.0))
      for child in node.children where child.node.leaf == nil { collect(child.node) }
    }
    collect(root)
    return (columns.subtracting(unreliable), ordered.subtracting(unreliable))
  }
}
