import Metadata
import SQLTypes

/// Chooses and checks the shards of tablets. Those of a table group are created on the same shard, and moved together.
struct PlacementDecider {
  /// For the sake of neighbours, a shard gets at most this many tablets more than the emptiest.
  private static let mostExtraTablets = 1000

  let decision: Decision

  init(_ decision: Decision) { self.decision = decision }

  /// Checks the group that a table names.
  func checkGroup(of table: TableDefinition) throws(Rejection) {
    guard let group = table.options[TableDefinition.groupOption] else { return }
    try decision.checkName(group)
    try decision.require(FeatureLevel.placement, "table groups")
    guard !table.isMirror else {
      throw Rejection(
        .invalidObjectDefinition, "mirror table \"\(table.name)\" cannot be in a table group",
        hint: "It is on every shard, so joins with it are always local.")
    }
    guard table.partition == nil else {
      throw Rejection(
        .invalidObjectDefinition, "cannot name a table group for partition \"\(table.name)\"",
        detail: "A partition is in the group of its table.", hint: "Name the group for the partitioned table.")
    }
  }

  /// The shard of a new tablet: that of its group's tablets for the same place, else as `placement` decides.
  func placement(_ requested: ShardID?, of table: TableDefinition) throws(Rejection) -> ShardID {
    let shardClass = decision.image.namedClass(of: table) ?? decision.image.defaultShardClass
    if let requested { try checkClass(of: table, on: try decision.shard(requested), from: nil) }
    guard let place = decision.image.groupPlace(of: table) else {
      let emptiest = try placement(requested, table: table.name, in: shardClass)
      return requested == nil && table.partition == nil ? neighbourShard(of: table, ratherThan: emptiest) : emptiest
    }
    var counts: [ShardID: Int] = [:]
    for tablet in decision.image.tablets(at: place) { counts[decision.image.destination(of: tablet), default: 0] += 1 }
    // If there are several, the manager is about to bring them together.
    let present = counts.keys.filter { decision.image.shards[$0]?.takesTablets == true }.min { left, right in
      counts[left] != counts[right] ? counts[left, default: 0] > counts[right, default: 0] : left < right
    }
    guard let present else { return try placement(requested, table: table.name, in: shardClass) }
    guard requested == nil || requested == present else {
      throw Rejection(
        .invalidObjectDefinition,
        "cannot place table \"\(table.name)\" on another shard than the rest of table group \"\(place.group)\"",
        detail: "The group's tables are on shard \(present).",
        hint: "Leave the shard out, or move the group first: kunlog table move --group \(place.group).")
    }
    return present
  }

  /// Where the tables are with which a new one will be used, while there is room.
  private func neighbourShard(of table: TableDefinition, ratherThan emptiest: ShardID) -> ShardID {
    let (image, settings) = (decision.image, RebalanceSettings(decision.image))
    guard settings.mode == .needed else { return emptiest }
    let most = (image.tabletCounts[emptiest] ?? 0) + Self.mostExtraTablets
    return image.neighbourShards(of: table).first { id in
      image.shards[id]?.takesTablets == true && image.shards[id]?.shardClass == image.shards[emptiest]?.shardClass
        && !settings.crowded.contains(id) && image.tabletCounts[id] ?? 0 < most
    } ?? emptiest
  }

  /// Refuses moves that would separate the tablets of a place.
  func checkGroups() throws(Rejection) {
    for case .migration(let event) in decision.events {
      switch event {
      case .planned(let plan):
        guard let (place, left) = leftBehind(by: plan.tabletID, movingTo: plan.target) else { continue }
        throw Rejection(
          .objectNotInPrerequisiteState,
          "table \"\(name(of: plan.tabletID))\" cannot move without the rest of table group \"\(place.group)\"",
          detail: "Table \"\(name(of: left.id))\" would be on shard \(decision.image.destination(of: left)).",
          hint: "Move the group: kunlog table move --group \(place.group) --to \(plan.target).")
      case .reverseRequested(let id, _):
        guard let plan = decision.image.migrations.open[id]?.plan,
          let (place, left) = leftBehind(by: plan.tabletID, movingTo: plan.source)
        else { continue }
        throw Rejection(
          .objectNotInPrerequisiteState,
          "migration \(id) cannot be reversed without the rest of table group \"\(place.group)\"",
          detail: "Table \"\(name(of: left.id))\" would be on shard \(decision.image.destination(of: left)).",
          hint: "Complete the group's migrations, then move it back: kunlog table move --group \(place.group) --to "
            + "\(plan.source).")
      default: break
      }
    }
  }

  private func leftBehind(
    by tablet: TabletID, movingTo target: ShardID
  ) -> (place: GroupPlace, tablet: TabletDefinition)? {
    guard let place = decision.image.groupPlace(of: tablet) else { return nil }
    return decision.image.tablets(at: place).first { decision.image.destination(of: $0) != target }.map { (place, $0) }
  }

  private func name(of tablet: TabletID) -> String {
    decision.image.tablets[tablet].flatMap { decision.image.tables[$0.tableID] }?.name ?? "\(tablet)"
  }

  /// The shard for a new tablet: the requested one, else the one with the fewest tablets, the lowest id on ties.
  /// - Parameter shardClass: only shards of that class; nil: all.
  func placement(_ requested: ShardID?, table: String, in shardClass: String?) throws(Rejection) -> ShardID {
    if let requested {
      let shard = try decision.shard(requested)
      try checkTakesTablets(shard)
      return shard.id
    }
    // On shards without copies of the mirror tables, joins with them must go through the compute node. Crowded ones
    // come last too.
    let lacking = Set(decision.image.missingCopies.map(\.shard) + RebalanceSettings(decision.image).crowded)
    let shards = decision.image.shards.values.filter { shardClass == nil || $0.shardClass == shardClass }
    let takers = shards.filter(\.takesTablets).map(\.id)
    let complete = takers.filter { !lacking.contains($0) }
    let byLoad = (complete.isEmpty ? takers : complete).min { left, right in
      let (leftCount, rightCount) = (decision.image.tabletCounts[left] ?? 0, decision.image.tabletCounts[right] ?? 0)
      return leftCount != rightCount ? leftCount < rightCount : left < right
    }
    guard let byLoad else {
      if let shardClass, decision.image.shards.values.contains(where: \.takesTablets) {
        throw Rejection(
          .objectNotInPrerequisiteState, "there is no shard of class \(shardClass) to place table \"\(table)\" on",
          detail: shards.contains(where: \.isDraining) ? "All of that class are being drained." : nil,
          hint: shardClass == ShardClass.mysql
            ? "Add one: kunlog shard add --mysql URL,URL,URL."
            : "Add one: kunlog shard add --class \(shardClass). Or give one that class: kunlog shard set-class N "
              + "\(shardClass).")
      }
      throw Rejection(
        .objectNotInPrerequisiteState, "there is no shard to place table \"\(table)\" on",
        hint: decision.image.shards.isEmpty
          ? "Create a shard first." : "All are being drained: kunlog shard undrain, or add one.")
    }
    return byLoad
  }

  /// Refuses to place a tablet on a shard that is being drained, or has no servers.
  func checkTakesTablets(_ shard: ShardDefinition) throws(Rejection) {
    guard !shard.isLeftOut else {
      throw Rejection(
        .objectNotInPrerequisiteState, "shard \(shard.id) has no servers: it takes no tablets",
        detail: "It was left out of the backup from which this cluster was restored.", hint: "Name another shard.")
    }
    guard shard.isDraining else { return }
    throw Rejection(
      .objectNotInPrerequisiteState, "shard \(shard.id) is being drained: it takes no tablets",
      hint: "Name another shard, or let it take tablets again: kunlog shard undrain \(shard.id).")
  }
}
