import SQLTypes

/// The locked rows of one tablet, by `LockTable.Row.name`.
struct TabletRowLocks: Sendable {
  typealias Owner = LockTable.Owner
  typealias Row = LockTable.Row

  struct Lock: Sendable {
    let key: LockTable.RowKey
    /// Each with the strongest lock that it has taken.
    var holders: [(owner: Owner, strength: RowLockStrength)] = []
    var queue: [LockTable.Ticket] = []

    func strength(of owner: Owner) -> RowLockStrength? { holders.first { $0.owner == owner }?.strength }

    func isOnlyOf(_ owner: Owner) -> Bool { queue.isEmpty && holders.count == 1 && holders[0].owner == owner }

    func admits(_ strength: RowLockStrength, _ owner: Owner) -> Bool {
      holders.allSatisfy { !$0.strength.conflicts(with: strength) || $0.owner == owner }
    }

    /// Returns the strength of the owner's former lock; nil if it had none.
    fileprivate mutating func hold(_ strength: RowLockStrength, _ owner: Owner) -> RowLockStrength? {
      guard let place = holders.firstIndex(where: { $0.owner == owner }) else {
        holders.append((owner, strength))
        return nil
      }
      defer { holders[place].strength = max(strength, holders[place].strength) }
      return holders[place].strength
    }
  }

  /// An owner's rows beyond this number go to `many`.
  private static let fewRows = 64

  var single: [Int: Lock] = [:]
  /// The rows in `single` that each owner holds, in locking order.
  var names: [Owner: [Int]] = [:]
  /// The other rows of owners that have many. They take a tenth of the memory and are released at once. A row moves to
  /// `single` when somebody waits for it.
  var many: [Owner: ManyRows] = [:]

  /// Keeps the memory if it is small.
  mutating func removeAll() {
    single.removeAll(keepingCapacity: single.capacity <= Self.fewRows)
    names.removeAll(keepingCapacity: names.capacity <= Self.fewRows)
    many = [:]
  }

  /// True if all locks are among this owner's many.
  func areAll(of owner: Owner) -> Bool { single.isEmpty && many.keys.allSatisfy { $0 == owner } }

  func isHeld(_ name: Int, _ strength: RowLockStrength, against owner: Owner) -> Bool {
    if let lock = single[name] { return !lock.admits(strength, owner) }
    return many.contains { $0 != owner && $1[name]?.conflicts(with: strength) == true }
  }

  /// Locks rows that are free. Passes each with the strength of the owner's former lock.
  mutating func take(_ rows: [Row], for owner: Owner, _ taken: (Row, RowLockStrength?) -> Void) {
    guard rows.count + (names[owner]?.count ?? 0) > Self.fewRows || !many.isEmpty && many[owner] != nil else {
      for row in rows { taken(row, hold(row, owner)) }
      return
    }
    var own = many.removeValue(forKey: owner) ?? ManyRows()
    defer { many[owner] = own }
    for row in rows { taken(row, single[row.name] == nil ? own.hold(row.name, row.strength) : hold(row, owner)) }
  }

  /// Locks a free row in `single`. Returns the strength of the owner's former lock.
  mutating func hold(_ row: Row, _ owner: Owner) -> RowLockStrength? {
    singleOut(row)
    let former = single[row.name, default: Lock(key: row.key)].hold(row.strength, owner)
    if former == nil { names[owner, default: []].append(row.name) }
    return former
  }

  /// Moves the locks on a row from `many` to `single`.
  mutating func singleOut(_ row: Row) {
    guard !many.isEmpty else { return }
    for id in many.keys.compactMap(\.transaction).sorted() {
      let holder = Owner.transaction(id)
      guard let strength = many[holder]![row.name] else { continue }
      many[holder]![row.name] = nil
      _ = single[row.name, default: Lock(key: row.key)].hold(strength, holder)
      names[holder, default: []].append(row.name)
    }
  }

  /// Removes a row's lock if nobody else holds it or waits for it. The caller updates `names`.
  mutating func removeIfAlone(_ name: Int, _ owner: Owner) -> Bool {
    guard many.isEmpty, let place = single.index(forKey: name), single.values[place].isOnlyOf(owner) else {
      return false
    }
    single.remove(at: place)
    return true
  }

  /// Gives the owner's lock on a row a lower strength; nil releases it. The caller updates `names`.
  mutating func weaken(_ name: Int, to strength: RowLockStrength?, of owner: Owner) {
    if !many.isEmpty, many[owner]?[name] != nil { many[owner]![name] = strength }
    guard let place = single[name]?.holders.firstIndex(where: { $0.owner == owner }) else { return }
    if let strength {
      single[name]!.holders[place].strength = strength
    } else {
      single[name]!.holders.remove(at: place)
    }
  }
}
