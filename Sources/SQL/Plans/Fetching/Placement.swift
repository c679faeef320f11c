import Metadata
import SQLTypes

/// Where a template runs: see `Colocation`. The numbers are indexes into `QueryPlan.relations`.
package struct Placement: Sendable {
  /// In the order of the template's slots.
  package var relations: [Int]
  package var drivers: [Int]

  package init(relations: [Int], drivers: [Int]) { (self.relations, self.drivers) = (relations, drivers) }
}

/// The tablets of a plan's relations for one execution.
struct BoundTablets {
  let relations: [RelationAccess]
  let parameters: [StoredValue]
  let choice: CopyChoice
  let route: ((TabletTarget) -> TabletTarget)?
  /// Those of each relation that may hold matching rows.
  let remaining: [[TabletTarget]]

  init(
    _ relations: [RelationAccess], _ parameters: [StoredValue], _ choice: CopyChoice,
    _ route: ((TabletTarget) -> TabletTarget)?
  ) {
    (self.relations, self.parameters, self.choice, self.route) = (relations, parameters, choice, route)
    let chosen = choice.chosen(of: relations.map { $0.remaining(parameters) })
    remaining = route.map { route in chosen.map { $0.map(route) } } ?? chosen
  }

  /// One tablet for each relation; nil if one has more or none, or if a shard cannot read them at once.
  var onOneShard: [TabletTarget]? {
    var tablets: [TabletTarget] = []
    for candidates in remaining {
      guard candidates.count == 1, candidates[0].shardID == (tablets.first ?? candidates[0]).shardID else { return nil }
      tablets.append(candidates[0])
    }
    let limit = Colocation.maximumTablets
    return tablets.isEmpty || tablets.count > limit && Set(tablets.map(\.tabletID)).count > limit ? nil : tablets
  }

  /// The tablets of each run. nil if they are not together for this transaction.
  func places(_ placement: Placement) -> [[TabletTarget]]? {
    let first = placement.relations[0]
    if placement.relations.count == 1 {
      // An aggregate makes a row even if the only partition is pruned.
      guard placement.drivers.isEmpty, remaining[first].isEmpty else { return remaining[first].map { [$0] } }
    }
    var leaves = placement.drivers.first.map { Array(relations[$0].tablets.indices) } ?? [0]
    for driver in placement.drivers {
      guard let kept = relations[driver].pruning.map({ Set($0.leaves(parameters: parameters)) }) else { continue }
      leaves = leaves.filter(kept.contains)
    }
    var places: [[TabletTarget]] = []
    for leaf in leaves {
      let tablets = placement.relations.map { relations[$0].tablets[relations[$0].tablets.count == 1 ? 0 : leaf] }
      guard let place = choice.together(tablets)?.map({ route?($0) ?? $0 }),
        place.allSatisfy({ $0.shardID == place[0].shardID })
      else { return nil }
      places.append(place)
    }
    return places
  }
}

/// The tables of a query that shards can run: on one shard, or once for each partition.
///
/// In the second case the rows of FROM and WHERE are right in sum. What the query does with them is the caller's concern.
package struct Colocation {
  /// A connection of SQLite has one file and ten attached ones.
  package static let maximumTablets = 11

  /// Ids in the range table, in the order of their slots.
  package var tables: [Int]
  /// The partitioned tables of which each row needs a row, so that their conditions prune. Empty if it runs once.
  package var drivers: [Int] = []

  package init(tables: [Int], drivers: [Int] = []) { (self.tables, self.drivers) = (tables, drivers) }
}
