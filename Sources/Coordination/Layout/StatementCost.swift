import Metadata

/// What one call of a statement costs the shards (docs/design/pieces.md). The unit of work is a read of one row by its key.
struct StatementCost {
  /// Rows that are on one shard for each value by which they are found.
  private enum Site: Hashable {
    case shard(ShardID)
    /// The number is that of `TableUse.joined`; 0 for a value that the client gives.
    case family(KeyOrigins.Origin, Int)
    case other(ObjectID)
  }

  private struct Visit {
    var site: Site
    var shares: [ShardID: Double]
    /// Infinite if all pieces are asked.
    var valueCount: Double
    var work: Double

    func chance(of shard: ShardID) -> Double {
      guard let share = shares[shard] else { return 0 }
      return valueCount.isFinite ? 1 - power(1 - share) : 1
    }

    func chance(ofOnly shard: ShardID) -> Double { power(shares[shard] ?? 0) }

    private func power(_ base: Double) -> Double { repeatElement(base, count: Int(min(valueCount, 64))).reduce(1, *) }
  }

  private static let (readWork, lockWork, writeWork, prepareWork) = (1.0, 2.0, 4.0, 4.0)
  /// A read of several shards needs a snapshot, and leaves the short path.
  private static let scatteredFactor = 1.5
  /// The assumed number of values in a list, and of rows for a value that is not unique.
  private static let few = 4.0
  private static let mostUses = 40

  private(set) var work: [ShardID: Double] = [:]
  private(set) var asksEveryPiece = false
  /// The part of the calls that make their transaction commit in two phases.
  private(set) var twoPhaseShare = 0.0
  private var visits: [Visit] = []
  /// Whether unique keys find all its rows.
  private var isByKeys = true
  /// By the numbers of `TableUse.joined`: how many values the statement knows so far.
  private var known: [Int: Double] = [:]
  private var givenNumbers: Set<Int> = []

  init(_ statement: MeasuredStatement, _ image: Image, place: (ObjectID) -> TablePlaces.Place) {
    var pending = Self.withForeignKeys(statement.uses, image)
    let rows = max(1, statement.rows / statement.calls)
    for (use, _) in pending {
      givenNumbers.formUnion(use.joined.filter { use.inserts || use.given.contains($0.key) }.values)
    }
    while let next = pending.indices.min(by: { rank(pending[$0].use) < rank(pending[$1].use) }) {
      let (use, locks) = pending.remove(at: next)
      add(use, at: place(use.tableID), locks: locks, insertedRows: rows)
    }
    let writes = statement.uses.contains(where: \.writes)
    // Pieces share the work for rows. The time of a write or of a read by key is mostly spent waiting, and tells nothing about it.
    let timedWork = isByKeys ? 0 : 20 * (statement.leastMilliseconds / statement.calls - 2)
    let rowWork = writes ? (rows - 1) / 4 : max((rows - 1) / 50, timedWork)
    let factor = writes ? 1 : Self.scatteredFactor - (Self.scatteredFactor - 1) * Self.chanceOfOneShard(visits)
    for visit in visits {
      for (shard, share) in visit.shares {
        work[shard, default: 0] +=
          visit.chance(of: shard) * visit.work * factor + share * rowWork / Double(visits.count)
      }
    }
    guard writes else { return }
    let (own, later) = (visits.filter { $0.work > Self.readWork }, min(1, statement.laterWrites / statement.calls))
    addCommit(of: own, share: 1 - later)
    guard let table = statement.firstWritten, case let first = place(table), !first.shares.isEmpty else { return }
    // A transaction keeps to one parent or tenant, but two rows of a table that is split by its own key are unrelated.
    let isRelated = first.key.map { key in
      own.contains { $0.site == .family(key.origin, 0) }
        && !(first.uniqueKeys.contains([key.column]) && statement.uses.contains { $0.writes && $0.tableID == table })
    }
    let earlier = Visit(site: .other(table), shares: first.shares, valueCount: 1, work: 0)
    addCommit(of: isRelated == true ? own : own + [earlier], share: later)
  }

  /// Adds the parents that a write locks, and the children that a delete searches.
  static func withForeignKeys(_ uses: [TableUse], _ image: Image) -> [(use: TableUse, locks: Bool)] {
    var all = uses.prefix(mostUses).map { (use: $0, locks: false) }
    var (next, lastNumber) = (0, uses.flatMap(\.joined.values).max() ?? 0)
    while next < min(all.count, mostUses) {
      defer { next += 1 }
      guard case let use = all[next].use, use.writes, let table = image.tables[use.tableID] else { continue }
      func joined(_ other: TableDefinition, _ columns: [Int], to own: [Int]) -> TableUse {
        var added = TableUse(other.id)
        for (column, attribute) in zip(columns, own.map(table.attributeNumber(ofColumn:))) {
          lastNumber += 1
          let number = all[next].use.joined[attribute] ?? lastNumber
          (all[next].use.joined[attribute], added.joined[other.attributeNumber(ofColumn: column)]) = (number, number)
        }
        return added
      }
      for (_, key) in image.foreignKeys(of: table.id) {
        guard use.inserts || !use.updated.isDisjoint(with: key.columns.map(table.attributeNumber(ofColumn:))),
          let parent = image.tables[key.referencedTableID]
        else { continue }
        let added = joined(parent, key.referencedColumns, to: key.columns)
        all.append((added, true))
      }
      for (child, key) in use.deletes ? image.references(to: table.id) : [] {
        var added = joined(child, key.columns, to: key.referencedColumns)
        added.deletes =
          key.options.onDelete == .cascade && !all.contains { $0.use.tableID == child.id && $0.use.deletes }
        all.append((added, false))
      }
    }
    return all
  }

  private func valueCount(_ column: Int, _ use: TableUse) -> Double {
    if use.inserts || use.given.contains(column) { return 1 }
    return min(
      use.listed.contains(column) ? Self.few : .infinity, use.joined[column].flatMap { known[$0] } ?? .infinity)
  }

  /// The table with the fewest known values is read next.
  private func rank(_ use: TableUse) -> Double { use.searched.map { valueCount($0, use) }.min() ?? .infinity }

  private mutating func add(_ use: TableUse, at place: TablePlaces.Place, locks: Bool, insertedRows: Double) {
    let byKey = place.uniqueKeys.compactMap { $0.map { valueCount($0, use) }.max() }.min() ?? .infinity
    if !byKey.isFinite { isByKeys = false }
    let rows = use.inserts ? insertedRows : min(byKey, rank(use) * Self.few)
    defer { for (column, number) in use.joined { known[number] = min(valueCount(column, use), rows) } }
    guard use.writes || !place.isMirrored || visits.isEmpty else { return }
    let work = use.writes ? Self.writeWork : locks ? Self.lockWork : Self.readWork
    guard let key = place.key else { return visit(.other(use.tableID), place, use.inserts ? 1 : .infinity, work) }
    var count = use.inserts && place.uniqueKeys.contains([key.column]) ? rows : valueCount(key.column, use)
    let number = use.joined[key.column].map { givenNumbers.contains($0) ? 0 : $0 } ?? (count == 1 ? 0 : nil)
    if !count.isFinite, let index = place.indexes.first(where: { valueCount($0.first, use).isFinite }) {
      visit(.other(index.id), place, valueCount(index.first, use), Self.readWork)
      if work == Self.readWork, index.canCover, use.read.isSubset(of: index.columns) { return }
      count = rows
    }
    let site = number.map { Site.family(key.origin, $0) } ?? .other(use.tableID)
    visit(site, place, count, work)
    for index in place.indexes where use.inserts || use.deletes || !use.updated.isDisjoint(with: index.columns) {
      visit(.other(index.id), place, index.hashesRuns ? 1 : rows, work)
    }
    for unique in place.uniqueKeys where use.inserts || !use.updated.isDisjoint(with: unique) {
      // Without a global index, every piece is searched for the new value.
      guard !unique.contains(key.column), !place.indexes.contains(where: { unique.contains($0.first) }) else {
        continue
      }
      visit(.family(key.origin, -1), place, .infinity, Self.readWork)
      visit(.family(key.origin, -2), place, rows, Self.lockWork)
    }
  }

  private mutating func visit(_ wanted: Site, _ place: TablePlaces.Place, _ count: Double, _ work: Double) {
    guard let shard = place.shares.keys.first else { return }
    let site = place.shares.count == 1 ? .shard(shard) : wanted
    if place.shares.count > 1, !count.isFinite { asksEveryPiece = true }
    guard let same = visits.firstIndex(where: { $0.site == site }) else {
      return visits.append(Visit(site: site, shares: place.shares, valueCount: count, work: work))
    }
    (visits[same].valueCount, visits[same].work) = (max(visits[same].valueCount, count), max(visits[same].work, work))
  }

  private static func chanceOfOneShard(_ visits: [Visit]) -> Double {
    visits.first?.shares.keys.sorted().reduce(0) { sum, shard in
      sum + visits.reduce(1) { $0 * $1.chance(ofOnly: shard) }
    } ?? 1
  }

  private mutating func addCommit(of participants: [Visit], share: Double) {
    twoPhaseShare += share * max(0, 1 - Self.chanceOfOneShard(participants))
    for shard in Set(participants.flatMap(\.shares.keys)) {
      let takesPart = 1 - participants.reduce(1) { $0 * (1 - $1.chance(of: shard)) }
      let isAlone = participants.reduce(1) { $0 * $1.chance(ofOnly: shard) }
      work[shard, default: 0] += share * (takesPart - isAlone) * Self.prepareWork
    }
  }
}
