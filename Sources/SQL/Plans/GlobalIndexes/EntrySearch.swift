import Metadata
import SQLTypes

/// Plans the question to a global index in which pieces a relation's rows are.
package struct EntrySearch: Sendable {
  package enum Method {
    /// The template returns the split column of each matching entry.
    case conditions(SQLTemplate)
    /// Looks up so many parts of a `ComputedKey`. A partial index has the rows only if the premise is true.
    case computed(partCount: Int, premise: PlanParameter?)
  }

  package let source: EntrySource
  /// For the table's columns, or for the parts of a `ComputedKey`.
  package var ranges: KeyRanges
  package let method: Method
  /// See `EntryProbe.isUnique`.
  package var isUnique: Bool

  package init(source: EntrySource, ranges: KeyRanges, method: Method, isUnique: Bool) {
    (self.source, self.ranges, self.method) = (source, ranges, method)
    self.isUnique = isUnique
  }

  /// Of the entry table's pieces, unless the key is computed.
  package var pruning: PartitionPruning { PartitionPruning(tree: source.entries, ranges: ranges) }

  /// Whether each row that matches with these values has an entry.
  private func findsAllRows(_ values: [StoredValue]) -> Bool {
    if case .computed(_, let premise) = method, !ranges.holds(premise, values) { return false }
    return ranges.alternatives.joined().allSatisfy { ranges.holds($0.premise, values) }
  }

  /// The keys to look up; nil if they are unknown or too many.
  private func keys(partCount: Int, _ parameters: [StoredValue]) -> [[StoredValue]]? {
    var keys: [[StoredValue]] = []
    for known in ranges.known(parameters) {
      var own: [[StoredValue]] = [[]]
      for part in 0..<partCount {
        guard let values = known.values[part], keys.count + own.count * values.count <= source.maximumEntries else {
          return nil
        }
        own = own.flatMap { head in values.map { head + [$0] } }
      }
      keys += own
    }
    return keys
  }

  /// For the relation's own conditions; nil if asking would not pay.
  func probe(_ values: [StoredValue], among tablets: [TabletTarget]) -> EntryProbe? {
    guard pays(asking: 1, among: tablets), findsAllRows(values) else { return nil }
    let fragments: [Fragment]
    switch method {
    case .conditions(let template):
      fragments = pruning.leaves(parameters: values).map { template.fragment([source.entries.leaves[$0]], values) }
    case .computed(let partCount, _):
      guard let keys = keys(partCount: partCount, values) else { return nil }
      fragments = source.fragments(finding: keys[...], isNumbered: false)
    }
    guard pays(asking: fragments.count, among: tablets) else { return nil }
    return EntryProbe(
      source: source, fragments: fragments,
      isUnique: isUnique && tablets.allSatisfy { $0.tableID == source.table.id })
  }

  /// For the keys of a join.
  func probe(_ keys: KeySet, of link: Narrowing.Link, _ values: [StoredValue], among tablets: [TabletTarget])
    -> EntryProbe?
  {
    guard keys.count <= source.maximumEntries, findsAllRows(values) else { return nil }
    guard case .conditions(let template) = method else {
      let fragments = source.fragments(finding: keys.values.map { [$0] }[...], isNumbered: false)
      guard pays(asking: fragments.count, among: tablets) else { return nil }
      return EntryProbe(source: source, fragments: fragments, isUnique: false)
    }
    let parts = keys.split(by: source.entries.leaf)
    guard pays(asking: parts.count, among: tablets) else { return nil }
    let fragments = parts.sorted { $0.key < $1.key }.map { leaf, keys in
      var fragment = template.fragment([source.entries.leaves[leaf]], values)
      fragment.parameters.append(.constant(.text(keys.json)))
      let condition = link.condition(parameter: fragment.parameters.count, isSearched: true)
      fragment.sql = template.sql(fragment.tablets, keys: [condition])
      return fragment
    }
    return EntryProbe(source: source, fragments: fragments, isUnique: false)
  }

  /// At worst, the entries add half as many requests as the pieces get.
  fileprivate func pays(asking count: Int, among tablets: [TabletTarget]) -> Bool {
    let pieces = tablets.filter { $0.tableID == source.table.id }
    // A few pieces on one shard take one request anyway.
    return 2 * max(1, count) <= pieces.count
      && (pieces.count > 8 || pieces.contains { $0.shardID != pieces[0].shardID })
  }
}

/// An `EntrySearch` with its values.
package struct EntryProbe: Sendable {
  package let source: EntrySource
  package let fragments: [Fragment]
  /// At most one row of the relation matches, and a run of the statement that finds no row can be repeated unnoticed.
  package let isUnique: Bool

  /// The pieces without a matching row, given the values that the fragments have returned; nil if those may be incomplete.
  package func emptyPieces(_ found: [StoredValue]) -> Set<TabletID>? {
    let pieces = found.compactMap(source.piece)
    guard found.count <= source.maximumEntries, pieces.count == found.count else { return nil }
    return Set(source.pieces.leaves.map(\.tabletID)).subtracting(pieces)
  }
}

extension RelationAccess {
  package func probes(_ values: [StoredValue]) -> [EntryProbe] {
    guard !searches.isEmpty else { return [] }
    let tablets = remaining(values)
    return searches.compactMap { $0.probe(values, among: tablets) }
  }
}

extension BoundInput {
  /// The global indexes that its fetches may read.
  package var entrySources: [EntrySource] {
    (searches + narrowing.links.flatMap(\.searches)).filter {
      $0.pays(asking: 1, among: fragments?.flatMap(\.tablets) ?? [])
    }.map(\.source)
  }
}

extension Fragment {
  package func uses(anyOf pieces: Set<TabletID>) -> Bool { tablets.contains { pieces.contains($0.tabletID) } }
}

/// A query of one table for which a global index has all columns.
package final class CoveredQuery: Sendable {
  package let source: EntrySource
  /// Reads entries in place of rows. Without a `distributed` plan, it needs values that lead to one piece.
  package let plan: QueryPlan

  init(_ plan: QueryPlan, by source: EntrySource) { (self.source, self.plan) = (source, plan) }

  package init(_ original: QueryPlan, by source: EntrySource, _ pruning: PartitionPruning, merges: Bool) {
    let name = source.global.index.name
    var plan = original
    plan.relations[0].tablets = source.entries.leaves
    plan.relations[0].tabletNames = source.entries.leaves.map { _ in name }
    (plan.relations[0].pruning, plan.relations[0].searches, plan.relations[0].keyName) = (pruning, [], name)
    (plan.pushdown, plan.distributed) = (original.pushdown.map(source.reading), [])
    if merges, case .merge(var merge)? = original.distributed.first {
      merge.template = source.reading(merge.template)
      plan.distributed = [.merge(merge)]
    }
    (self.source, self.plan) = (source, plan)
  }
}

extension QueryPlan {
  /// `covered`, if it can run with these values and asks fewer pieces than the table's plan.
  package func covered(for values: [StoredValue]) -> CoveredQuery? {
    guard let covered, locks == nil, rowLocks == nil else { return nil }
    let count = covered.plan.relations[0].remaining(values).count
    return count < relations[0].remaining(values).count && (count == 1 || !covered.plan.distributed.isEmpty)
      ? covered : nil
  }
}
