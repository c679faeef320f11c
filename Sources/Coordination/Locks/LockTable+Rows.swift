import Metadata
import SQLTypes

// Locks of rows. Their owner must hold the tablet.
extension LockTable {
  /// What identifies a row, or a value that only one row may have, as bytes.
  package typealias RowKey = [UInt8]

  /// A row to lock.
  package struct Row: Hashable, Sendable {
    /// Empty if only the name was kept.
    package let key: RowKey
    /// The key's hash value, which stands for it. Two keys that share one only wait for each other.
    package let name: Int
    package var strength: RowLockStrength
    package init(_ key: RowKey, _ strength: RowLockStrength) {
      self.key = key
      name = Self.name(of: key)
      self.strength = strength
    }

    /// Keeps only the key's name, and so allocates nothing.
    package init(naming key: UnsafeRawBufferPointer, _ strength: RowLockStrength) {
      (self.key, name, self.strength) = ([], QuickHash.of(key, seed: 0), strength)
    }

    fileprivate static func name(of key: RowKey) -> Int { key.withUnsafeBytes { Row(naming: $0, .update).name } }
  }

  /// What to do after a statement that ran alongside others.
  package enum StatementEnd: Equatable, Sendable {
    /// Its rows are locked and unchanged since it read them.
    case stands
    /// Its rows are locked. Repeat it if one has changed after it was read.
    case repeats
    /// Other owners hold the row: repeat the statement once they have ended.
    case waits(for: Row)
  }

  /// A row that is not free.
  package struct HeldRow: Error { package let row: Row }

  /// Locks the rows that a statement matched, changed or not: all, or none if one is not free.
  ///
  /// - Parameters:
  ///   - seen: the last entry in the tablet when the statement ran.
  ///   - applied: the last entry in the tablet now.
  package mutating func settle(
    _ tablet: TabletID, _ rows: [Row], for owner: Owner, seen: UInt64, applied: UInt64
  ) -> StatementEnd {
    switch takeRows(tablet, rows, for: owner) {
    case .failure(let held): .waits(for: held.row)
    // A previous holder of a row may have changed it after the statement read it.
    case .success(let areNew): !areNew || seen >= applied ? .stands : .repeats
    }
  }

  /// Locks all of the rows, or none if one is not free.
  ///
  /// - Returns: whether others could have changed what the locks protect until now.
  package mutating func takeRows(_ tablet: TabletID, _ wanted: [Row], for owner: Owner) -> Result<Bool, HeldRow> {
    guard isLocked(tablet) else { return .success(false) }
    if let locks = rows[tablet], !locks.areAll(of: owner),
      let row = wanted.first(where: { locks.isHeld($0.name, $0.strength, against: owner) })
    {
      return .failure(HeldRow(row: row))
    }
    var (areNew, journal) = (false, journals.isEmpty ? nil : journals.removeValue(forKey: owner))
    defer { if let journal { journals[owner] = journal } }
    rows[tablet, default: spareRows.popLast() ?? TabletRowLocks()].take(wanted, for: owner) { row, former in
      journal?.note(row, of: tablet, former: former)
      // Beside a key share lock, others may have changed all but the key.
      if former.map({ $0 < min(row.strength, .share) }) ?? true { areNew = true }
    }
    return .success(areNew)
  }

  /// Whether another owner's lock keeps this one out. As in PostgreSQL, a statement does not queue behind those who wait.
  package func isHeld(_ tablet: TabletID, _ row: Row, againstOwner owner: Owner) -> Bool {
    rows[tablet]?.isHeld(row.name, row.strength, against: owner) == true
  }

  /// The same for any row, as the locks are now.
  package func heldRows(of tablet: TabletID, _ strength: RowLockStrength, againstOwner owner: Owner)
    -> @Sendable (RowKey) -> Bool
  {
    { [locks = rows[tablet]] in locks?.isHeld(Row.name(of: $0), strength, against: owner) == true }
  }

  /// The rows of a tablet that `acquireRow` has locked, and possibly others, by owner.
  package func lockedRows(of tablet: TabletID) -> [Owner: [Row]] {
    var all: [Owner: [Row]] = [:]
    for (_, lock) in rows[tablet]?.single ?? [:] {
      for (owner, strength) in lock.holders { all[owner, default: []].append(Row(lock.key, strength)) }
    }
    return all.mapValues { $0.sorted { $0.key.lexicographicallyPrecedes($1.key) } }
  }

  /// Whether the owner has locked the row.
  package func hasLocked(_ tablet: TabletID, _ row: Row, _ owner: Owner) -> Bool {
    rows[tablet]?.single[row.name]?.strength(of: owner) != nil || rows[tablet]?.many[owner]?[row.name] != nil
  }

  /// Locks a row, at once or later. Earlier waits go first, unless the owner has a weaker lock already.
  package mutating func acquireRow(_ tablet: TabletID, _ row: Row, for owner: Owner, now: UInt64) -> Answer {
    guard isLocked(tablet) else { return .granted }
    rows[tablet, default: TabletRowLocks()].singleOut(row)
    guard let lock = rows[tablet]!.single[row.name],
      !lock.admits(row.strength, owner) || lock.strength(of: owner) == nil && conflicts(row.strength, with: lock.queue)
    else {
      note(row, of: tablet, owner, former: rows[tablet]!.hold(row, owner))
      return .granted
    }
    let isHolder = lock.strength(of: owner) != nil
    let place = isHolder ? lock.queue.prefix { lock.strength(of: waits[$0]!.owner) != nil }.count : lock.queue.count
    guard !closesCircle(owner, blockers(of: row.strength, owner, lock, ahead: lock.queue[..<place])) else {
      return .deadlock
    }
    let ticket = wait(Wait(owner: owner, tablet: tablet, row: row, since: now))
    rows[tablet]!.single[row.name]!.queue.insert(ticket, at: place)
    return .waits(ticket)
  }

  /// Releases single rows, which the owner has only read; returns the waits that are granted.
  package mutating func releaseRows(_ tablet: TabletID, _ keys: Set<RowKey>, by owner: Owner) -> [Ticket] {
    let names = keys.sorted { $0.lexicographicallyPrecedes($1) }.map(Row.name(of:))
    rows[tablet]?.names[owner]?.removeAll(where: Set(names).contains)
    return release(names, of: tablet, by: owner)
  }

  /// Releases all rows that the owner has locked. It keeps the tablet.
  package mutating func releaseAllRows(_ tablet: TabletID, by owner: Owner) -> [Ticket] {
    if rows[tablet]?.many.isEmpty == false { rows[tablet]!.many[owner] = nil }
    return release(rows[tablet]?.names.removeValue(forKey: owner) ?? [], of: tablet, by: owner)
  }

  private mutating func release(_ names: [Int], of tablet: TabletID, by owner: Owner) -> [Ticket] {
    var next: [Ticket] = []
    for name in names where rows[tablet]?.removeIfAlone(name, owner) != true {
      rows[tablet]?.weaken(name, to: nil, of: owner)
      next += admit(name, of: tablet)
    }
    return next
  }

  /// Grants the waits for a row that its holders now admit, and removes a lock that nobody has or wants.
  mutating func admit(_ name: Int, of tablet: TabletID) -> [Ticket] {
    guard let (queue, isFree) = rows[tablet]?.single[name].map({ ($0.queue, $0.holders.isEmpty) }) else { return [] }
    guard !queue.isEmpty else {
      if isFree { rows[tablet]!.single[name] = nil }
      return []
    }
    var (admitted, left): ([Ticket], [Ticket]) = ([], [])
    for ticket in queue {
      let (owner, row) = (waits[ticket]!.owner, waits[ticket]!.row!)
      guard !conflicts(row.strength, with: left), !isHeld(tablet, row, againstOwner: owner) else {
        left.append(ticket)
        continue
      }
      note(row, of: tablet, owner, former: rows[tablet]!.hold(row, owner))
      end(ticket)
      admitted.append(ticket)
    }
    rows[tablet]!.single[name]!.queue = left
    return admitted
  }

  private func conflicts(_ strength: RowLockStrength, with tickets: [Ticket]) -> Bool {
    tickets.contains { waits[$0]!.row!.strength.conflicts(with: strength) }
  }

  func blockers(
    of strength: RowLockStrength, _ owner: Owner, _ row: TabletRowLocks.Lock, ahead: ArraySlice<Ticket>
  ) -> [Owner] {
    let holders = row.holders.filter { $0.owner != owner && $0.strength.conflicts(with: strength) }.map(\.owner)
    return holders + ahead.map { waits[$0]! }.filter { $0.row!.strength.conflicts(with: strength) }.map(\.owner)
  }

  // MARK: Very many rows

  /// The number of row locks that `freezeRows` would return.
  package func freezableRows(of tablet: TabletID, _ owner: Owner) -> Int { rows[tablet]?.many[owner]?.count ?? 0 }

  /// The owner's recent row locks, which no longer change. `storeRows` then replaces them by a copy.
  package mutating func freezeRows(of tablet: TabletID, _ owner: Owner) -> RecentRows? {
    rows[tablet]?.many[owner]?.freeze()
  }

  package mutating func storeRows(_ copy: any FrozenRows, of tablet: TabletID, _ owner: Owner) {
    rows[tablet]?.many[owner]?.replaceLastFrozen(by: copy)
  }

  // MARK: Savepoints

  struct Journal: Sendable {
    /// How many entries came before those that are kept.
    var dropped = 0
    var entries: [(tablet: TabletID, name: Int, former: RowLockStrength?)] = []

    var mark: Int { dropped + entries.count }

    fileprivate mutating func note(_ row: Row, of tablet: TabletID, former: RowLockStrength?) {
      guard former.map({ $0 < row.strength }) ?? true else { return }
      entries.append((tablet, row.name, former))
      guard entries.count == 2 * restoredRows else { return }
      entries.removeFirst(restoredRows)
      dropped += restoredRows
    }
  }

  /// `restoreRows` takes back no more locks than these, which would hold up the loop.
  private static let restoredRows = 8192

  /// A point to which `restoreRows` can take the owner's row locks back, until `forgetMarks`.
  package mutating func mark(_ owner: Owner) -> Int {
    if journals[owner] == nil { journals[owner] = Journal() }
    return journals[owner]!.mark
  }

  package mutating func forgetMarks(_ owner: Owner) { if !journals.isEmpty { journals[owner] = nil } }

  /// Releases or weakens the row locks that the owner has taken since the mark, unless they are very many; returns the
  /// waits that are granted.
  package mutating func restoreRows(to mark: Int, of owner: Owner) -> [Ticket] {
    guard let last = journals[owner]?.mark, mark >= max(journals[owner]!.dropped, last - Self.restoredRows) else {
      return []
    }
    var next: [Ticket] = []
    var released: [TabletID: Set<Int>] = [:]
    while journals[owner]!.mark > mark, let (tablet, name, former) = journals[owner]!.entries.popLast() {
      rows[tablet]?.weaken(name, to: former, of: owner)
      if former == nil { released[tablet, default: []].insert(name) }
      next += admit(name, of: tablet)
    }
    for (tablet, names) in released { rows[tablet]?.names[owner]?.removeAll(where: names.contains) }
    return next
  }

  private mutating func note(_ row: Row, of tablet: TabletID, _ owner: Owner, former: RowLockStrength?) {
    if !journals.isEmpty { journals[owner]?.note(row, of: tablet, former: former) }
  }
}
