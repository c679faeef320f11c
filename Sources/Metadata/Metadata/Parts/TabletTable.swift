import HashTreeCollections

/// Tablets and their routes.
struct TabletTable: ImagePart {
  var tablets: PersistentMap<TabletID, TabletDefinition> = [:]
  var tabletsOfTable: PersistentMap<ObjectID, [TabletID]> = [:]
  var tabletCounts: PersistentMap<ShardID, Int> = [:]
  var mirrors: TreeSet<TabletID> = []
  var splitTables: TreeSet<ObjectID> = []

  /// The tablet may already exist, if the reader has jumped over its move.
  mutating func put(_ tablet: TabletDefinition) {
    drop(tablet.id)
    tablets[tablet.id] = tablet
    tabletsOfTable[tablet.tableID] = ((tabletsOfTable[tablet.tableID] ?? []) + [tablet.id]).sorted()
    if tabletsOfTable[tablet.tableID]?.count == 2 { splitTables.insert(tablet.tableID) }
    if tablet.isMirror || tablet.automaticMirror != nil { mirrors.insert(tablet.id) }
    for shard in tablet.holders { tabletCounts[shard, default: 0] += 1 }
  }

  mutating func drop(_ id: TabletID) {
    guard let tablet = tablets[id] else { return }
    tablets[id] = nil
    tabletsOfTable.remove(at: tablet.tableID) { $0 == id }
    if tabletsOfTable[tablet.tableID]?.count == 1 { splitTables.remove(tablet.tableID) }
    if tablet.isMirror || tablet.automaticMirror != nil { mirrors.remove(id) }
    for shard in tablet.holders { uncount(shard) }
  }

  mutating func setMirror(_ mirror: AutomaticMirror?, of id: TabletID) {
    guard var tablet = tablets[id] else { return }
    tablet.automaticMirror = mirror
    put(tablet)
  }

  /// A restore may leave out the shards that have only copies.
  mutating func closeMirrors() {
    for id in mirrors { setMirror(tablets[id]?.automaticMirror?.closed, of: id) }
  }

  mutating func apply(_ route: TabletRoute, of plan: MigrationPlan?, at index: UInt64) {
    guard var tablet = tablets[route.tabletID] else { return }
    for shard in tablet.holders { uncount(shard) }
    if tablet.isMirror, let plan {
      tablet.copies.removeAll { $0 == (plan.options.dropsCopy ? plan.source : route.shardID) }
      if !plan.options.dropsCopy { tablet.copies.append(route.shardID) }
      tablet.copies.sort()
      tablet.shardID = tablet.copies.first ?? route.shardID
    } else if var mirror = tablet.automaticMirror, plan?.options.addsCopy == true {
      (mirror.phase, mirror.sinceIndex) = (.serving, index)
      mirror.copies = Set(mirror.copies + [route.shardID]).sorted()
      tablet.automaticMirror = mirror
    } else {
      tablet.shardID = route.shardID
    }
    for shard in tablet.holders { tabletCounts[shard, default: 0] += 1 }
    tablet.epoch = route.epoch
    tablets[tablet.id] = tablet
  }

  private mutating func uncount(_ shard: ShardID) {
    let left = (tabletCounts[shard] ?? 1) - 1
    tabletCounts[shard] = left > 0 ? left : nil
  }

  func removals(since older: Self, in image: Image) -> [Event] {
    tablets.removed(since: older.tablets).map { Event.tabletDropped($0) }
  }

  func changes(since older: Self) -> [EventSection] {
    [
      tablets.changes(since: older.tablets) { old, new in
        var cleared = old
        cleared?.generation = new.generation
        return [cleared == new ? .tabletCleared(new.id, generation: new.generation) : .tabletCreated(new)]
      }
    ]
  }

  func facts(about object: ObjectIdentity, in image: Image) -> [ObjectFact] {
    guard case .tablet(let id) = object, let tablet = tablets[id] else { return [] }
    return [.state(.tablet(tablet))]
  }

  func objects(differingIn other: Self) -> [ObjectIdentity] {
    tablets.keys(changedIn: other.tablets).map(ObjectIdentity.tablet)
  }
}
