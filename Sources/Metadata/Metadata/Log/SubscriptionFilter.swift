/// Selects records for a subscriber: those with at least one matching event.
package struct SubscriptionFilter: Sendable, Hashable {
  /// Tables and tablets.
  private struct Objects: Sendable, Hashable {
    var tables: Set<ObjectID>
    var tablets: Set<TabletID>
    var includesPartitions: Bool
  }

  /// The maximum length of each list.
  package static let maximumNames = 1000

  /// nil: all.
  private let families: EventFamilies?
  private let shards: Set<ShardID>?
  private let objects: Objects?

  /// A name in the filter does not exist. The text lists the existing ones.
  package struct UnknownName: Error, Sendable, Equatable, CustomStringConvertible {
    package let description: String
  }

  /// Empty lists: all.
  /// - Parameters:
  ///   - shards: selects shard events, creations of tablets, decisions of transactions and plans of moves for these
  ///     shards.
  ///   - tables: with `tablets`, selects only these objects: the tables, their indexes, owned sequences and tablets.
  ///   - includesPartitions: also selects everything that belongs to partitions of the tables.
  package init(
    families: [EventFamily] = [], shards: [ShardID] = [], tables: [ObjectID] = [], tablets: [TabletID] = [],
    includesPartitions: Bool = false
  ) {
    self.families = families.isEmpty ? nil : EventFamilies(families)
    self.shards = shards.isEmpty ? nil : Set(shards)
    objects =
      tables.isEmpty && tablets.isEmpty
      ? nil : Objects(tables: Set(tables), tablets: Set(tablets), includesPartitions: includesPartitions)
  }

  /// Families by their names.
  package init(
    familyNames: [String], shards: [ShardID] = [], tables: [ObjectID] = [], tablets: [TabletID] = [],
    includesPartitions: Bool = false
  ) throws(UnknownName) {
    var families: [EventFamily] = []
    for name in familyNames {
      guard let family = EventFamily(rawValue: name) else {
        let known = EventFamily.allCases.map(\.rawValue).joined(separator: ", ")
        throw UnknownName(description: "there is no event family \"\(name)\"; there are \(known)")
      }
      families.append(family)
    }
    for (count, what) in [(shards.count, "shards"), (tables.count, "tables"), (tablets.count, "tablets")]
    where count > Self.maximumNames {
      throw UnknownName(description: "a filter names \(Self.maximumNames) \(what) at most, this one \(count)")
    }
    guard !includesPartitions || !tables.isEmpty else {
      throw UnknownName(description: "a filter that includes partitions names the tables to which they belong")
    }
    self.init(
      families: families, shards: shards, tables: tables, tablets: tablets, includesPartitions: includesPartitions)
  }

  /// Whether everything passes.
  package var isEmpty: Bool { families == nil && shards == nil && objects == nil }

  /// Whether the events of roles pass.
  package var passesRoles: Bool { families?.contains(.roles) ?? true && objects == nil }

  /// Whether at least one of a record's events matches.
  /// - Parameter subjects: see `EventSubject.of`.
  package func passes(_ recordFamilies: EventFamilies, _ subjects: [EventSubject]) -> Bool {
    if let families, !families.intersects(recordFamilies) { return false }
    guard shards != nil || objects != nil else { return true }
    // None of the events concerns an object: only a filter by objects excludes them.
    guard !subjects.isEmpty else { return objects == nil }
    return subjects.contains(where: passes)
  }

  /// The same, from the record and the image before it.
  package func passes(_ record: Record, before image: Image) -> Bool {
    if isEmpty { return true }
    return passes(
      EventFamilies(of: record.events),
      shards == nil && objects == nil ? [] : EventSubject.of(record.events, image))
  }

  private func passes(_ subject: EventSubject) -> Bool {
    if let families, !families.intersects(subject.families) { return false }
    if let shards, !subject.shards.isEmpty, shards.isDisjoint(with: subject.shards) { return false }
    guard let objects else { return true }
    if let tablet = subject.tabletID, objects.tablets.contains(tablet) { return true }
    guard !objects.tables.isEmpty else { return false }
    if subject.isTableUnknown { return true }
    if let former = subject.formerTableID, objects.tables.contains(former) { return true }
    guard let table = subject.tableID else { return false }
    if objects.tables.contains(table) { return true }
    guard objects.includesPartitions else { return false }
    return subject.areAncestorsUnknown || subject.ancestors.contains(where: objects.tables.contains)
  }
}

extension SubscriptionFilter {
  /// A name that never existed in the image; nil if there is none. Dropped objects are allowed: a returning subscriber
  /// must learn that they were dropped.
  package func unknownName(in image: Image) -> UnknownName? {
    if let shard = shards?.sorted().first(where: { image.shards[$0] == nil }) {
      let known = image.shards.keys.sorted().map(\.description)
      return UnknownName(
        description: known.isEmpty
          ? "there is no shard \(shard), nor any other"
          : "there is no shard \(shard); there are \(Self.list(known))")
    }
    for table in objects?.tables.sorted() ?? [] where image.tables[table] == nil {
      if let problem = table.problem(asTableOf: image) { return UnknownName(description: problem) }
    }
    if let tablet = objects?.tablets.sorted().first(where: { $0 >= image.nextTabletID }) {
      return UnknownName(
        description: "there is no tablet \(tablet) and never was: the next one will be \(image.nextTabletID)")
    }
    return nil
  }

  fileprivate static func list(_ names: [String]) -> String {
    names.prefix(20).joined(separator: ", ") + (names.count > 20 ? " and \(names.count - 20) more" : "")
  }
}

extension ObjectID {
  /// Why it is not a table's; nil if it may be that of a dropped table.
  fileprivate func problem(asTableOf image: Image) -> String? {
    let (id, tables) = (self, image.tables)
    switch image.relation(id) {
    case .index(let index): return "\(id) is the index \(index.name), not a table"
    case .sequence(let sequence): return "\(id) is the sequence \(sequence.name), not a table"
    case .view(let view): return "\(id) is the view \(view.name), not a table"
    case .table: return nil
    case nil: break
    }
    guard id >= image.nextObjectID || id < ObjectID.firstUser else { return nil }
    // List names, which people recognize, the oldest tables first.
    let known = tables.keys.sorted().prefix(20).compactMap { tables[$0].map { "\($0.id) (\($0.name))" } }
    return "there is no table \(id) and never was"
      + (known.isEmpty ? "; there are none" : "; there are \(known.joined(separator: ", "))")
      + (tables.count > known.count ? " and \(tables.count - known.count) more" : "")
  }
}
