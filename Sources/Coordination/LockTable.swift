import Metadata
import SQLTypes

/// The write locks of a shard's tablets. A tablet is held exclusively by one owner, or shared by several, each of which
/// then locks the rows that it writes. Others wait in order of arrival. A wait that would cause a deadlock is refused.
///
/// Values in, values out: a waiting request gets a ticket, which is returned when its lock is granted.
package struct LockTable<Transaction: Hashable & Comparable & Sendable>: Sendable {
  /// The owner of a lock: a transaction or a schema change.
  package enum Owner: Hashable, Sendable {
    case transaction(Transaction)
    /// Of a tablet. Precedes all waiting transactions.
    case schemaChange(TabletID)
    /// Treated like a schema change.
    case fence(TabletID)
    /// The beginning or end of a tablet's copy for a schema change, which may come at the same time.
    case shadow(TabletID)

    fileprivate var goesFirst: Bool { transaction == nil }
    package var transaction: Transaction? { if case .transaction(let id) = self { id } else { nil } }
  }

  /// The mode of a tablet lock.
  package enum Mode: Sendable {
    /// Shared with others, with separate row locks.
    case shared
    case exclusive
  }

  /// What identifies a row, or a value that only one row may have, as bytes.
  package typealias RowKey = [UInt8]
  /// A row to lock.
  package struct Row: Hashable, Sendable {
    package let key: RowKey
    /// The key's hash value, which stands for it among many rows. Two keys that share one only wait for each other.
    package let name: Int
    package var strength: RowLockStrength
    package init(_ key: RowKey, _ strength: RowLockStrength) {
      self.key = key
      name = key.hashValue
      self.strength = strength
    }
  }
  /// The number of a wait, never reused.
  package typealias Ticket = UInt64

  /// The result of a lock request.
  package enum Answer: Equatable, Sendable {
    case granted
    case waits(Ticket)
    /// The wait would close a cycle.
    case deadlock
    /// The tablet is about to move to another shard.
    case fenced
  }

  /// A waiting request.
  package struct Wait: Sendable {
    package let owner: Owner
    package let tablet: TabletID
    fileprivate let mode: Mode
    /// nil: it waits for the tablet.
    fileprivate let row: Row?
    /// The time passed to `acquire`.
    package let since: UInt64
  }

  private struct RowLock: Sendable {
    /// Each with the strongest lock that it has taken.
    var holders: [(owner: Owner, strength: RowLockStrength)] = []
    var queue: [Ticket] = []

    func strength(of owner: Owner) -> RowLockStrength? { holders.first { $0.owner == owner }?.strength }

    func admits(_ strength: RowLockStrength, _ owner: Owner) -> Bool {
      holders.allSatisfy { $0.owner == owner || !$0.strength.conflicts(with: strength) }
    }

    /// Returns the strength of the owner's former lock; nil if it had none.
    mutating func hold(_ strength: RowLockStrength, _ owner: Owner) -> RowLockStrength? {
      guard let place = holders.firstIndex(where: { $0.owner == owner }) else {
        holders.append((owner, strength))
        return nil
      }
      defer { holders[place].strength = max(strength, holders[place].strength) }
      return holders[place].strength
    }
  }

  private struct Lock: Sendable {
    var exclusive: Owner?
    var shared: Set<Owner> = []
    var queue: [Ticket] = []
    var rows: [RowKey: RowLock] = [:]
    /// The rows of owners that have many, by `Row.name`. They take a tenth of the memory and are released at once. A row
    /// moves to `rows` when somebody waits for it.
    var many: [Owner: ManyRows] = [:]

    var isFree: Bool { exclusive == nil && shared.isEmpty && queue.isEmpty }

    /// Schema changes first, then transactions in order.
    var holders: [Owner] {
      exclusive.map { [$0] }
        ?? shared.sorted { first, second in
          guard let second = second.transaction else { return false }
          return first.transaction.map { $0 < second } ?? true
        }
    }

    func isHeld(by owner: Owner) -> Bool { exclusive == owner || shared.contains(owner) }

    func admits(_ mode: Mode, _ owner: Owner) -> Bool {
      guard exclusive == nil else { return false }
      return mode == .shared || shared.isEmpty || shared.count == 1 && shared.contains(owner)
    }

    mutating func hold(_ mode: Mode, _ owner: Owner) {
      switch mode {
      case .shared: shared.insert(owner)
      case .exclusive:
        shared.remove(owner)
        exclusive = owner
      }
    }
  }

  private struct Journal: Sendable {
    /// How many entries came before those that are kept.
    var dropped = 0
    var entries: [(tablet: TabletID, row: Row, former: RowLockStrength?)] = []

    var mark: Int { dropped + entries.count }
  }

  /// `restoreRows` takes back no more locks than these, which would hold up the loop.
  private static var restoredRows: Int { 8192 }
  /// An owner's rows beyond this number go to `Lock.many`.
  private static var fewRows: Int { 64 }

  private var locks: [TabletID: Lock] = [:]
  /// The rows locked by each owner, in locking order.
  private var heldRows: [Owner: [TabletID: [RowKey]]] = [:]
  /// For owners that have asked for a `mark`: the row locks that they have taken or made stronger since.
  private var journals: [Owner: Journal] = [:]
  private var waits: [Ticket: Wait] = [:]
  /// Each owner has at most one wait.
  private var tickets: [Owner: Ticket] = [:]
  private var lastTicket: Ticket = 0
  /// Tablets that transactions cannot lock.
  package private(set) var fenced: Set<TabletID> = []

  package init() {}

  /// The exclusive holder of a tablet.
  package func exclusiveHolder(of tablet: TabletID) -> Owner? { locks[tablet]?.exclusive }

  /// All holders of a tablet.
  package func holders(of tablet: TabletID) -> [Owner] { locks[tablet]?.holders ?? [] }

  /// Whether a matching owner holds the tablet in shared mode, or waits for that.
  package func isShared(_ tablet: TabletID, by isMeant: (Owner) -> Bool) -> Bool {
    guard let lock = locks[tablet] else { return false }
    return lock.shared.contains(where: isMeant)
      || lock.queue.contains { waits[$0]!.mode == .shared && isMeant(waits[$0]!.owner) }
  }

  /// Whether there are no locks and no waits.
  package var isEmpty: Bool { locks.isEmpty && waits.isEmpty && heldRows.isEmpty && journals.isEmpty }

  // MARK: Tablets

  /// Acquires the lock, at once or later. A shared holder may upgrade to exclusive, with precedence over requests from
  /// owners without a lock.
  package mutating func acquire(_ tablet: TabletID, _ mode: Mode, for owner: Owner, now: UInt64) -> Answer {
    let lock = locks[tablet] ?? Lock()
    let isShared = lock.shared.contains(owner)
    if lock.exclusive == owner || mode == .shared && isShared { return .granted }
    if !owner.goesFirst, fenced.contains(tablet) { return .fenced }
    if lock.admits(mode, owner), lock.queue.isEmpty || isShared {
      locks[tablet, default: Lock()].hold(mode, owner)
      return .granted
    }
    let goesFirst = isShared || owner.goesFirst
    guard !closesCircle(owner, lock.holders + (goesFirst ? [] : lock.queue.map { waits[$0]!.owner })) else {
      return .deadlock
    }
    // Exclusive access is impossible before the waiting upgrades are done, so those go first.
    let first = isShared ? 0 : lock.queue.prefix { lock.shared.contains(waits[$0]!.owner) }.count
    let ticket = wait(Wait(owner: owner, tablet: tablet, mode: mode, row: nil, since: now))
    locks[tablet]!.queue.insert(ticket, at: goesFirst ? first : lock.queue.count)
    return .waits(ticket)
  }

  /// Releases the tablet and its rows, if `owner` holds it; returns the waits whose locks are now granted.
  package mutating func release(_ tablet: TabletID, by owner: Owner) -> [Ticket] {
    guard locks[tablet]?.isHeld(by: owner) == true else { return [] }
    // Removed during the change, because copying the locks of many rows would cost more than all else.
    var lock = locks.removeValue(forKey: tablet)!
    if lock.exclusive == owner { lock.exclusive = nil } else { lock.shared.remove(owner) }
    lock.many[owner] = nil
    var next: [Ticket] = []
    for key in heldRows[owner]?.removeValue(forKey: tablet) ?? [] {
      lock.rows[key]?.holders.removeAll { $0.owner == owner }
      next += admit(&lock, key, tablet)
    }
    if heldRows[owner]?.isEmpty == true { heldRows[owner] = nil }
    next += admit(&lock)
    if !lock.isFree { locks[tablet] = lock }
    for ticket in next { end(ticket) }
    return next
  }

  /// The waits in a tablet's queue that can now be granted.
  private func admit(_ lock: inout Lock) -> [Ticket] {
    var admitted: [Ticket] = []
    while let first = lock.queue.first, let wait = waits[first], lock.admits(wait.mode, wait.owner) {
      lock.queue.removeFirst()
      lock.hold(wait.mode, wait.owner)
      admitted.append(first)
    }
    return admitted
  }

  // MARK: Rows

  /// What to do after a statement that ran alongside others.
  package enum StatementEnd: Equatable, Sendable {
    /// Its rows are locked and unchanged since it read them.
    case stands
    /// Its rows are locked. Repeat it if one has changed after it was read.
    case repeats
    /// Other owners hold the row: repeat the statement once they have ended.
    case waits(for: Row)
  }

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

  /// A row that is not free.
  package struct HeldRow: Error { package let row: Row }

  /// Locks rows of a tablet that the owner holds in shared mode: all of them, or none if one is not free.
  ///
  /// - Returns: whether others could have changed what the locks protect until now.
  package mutating func takeRows(_ tablet: TabletID, _ rows: [Row], for owner: Owner) -> Result<Bool, HeldRow> {
    guard locks[tablet] != nil else { return .success(false) }
    for row in rows where isHeld(tablet, row, againstOwner: owner) { return .failure(HeldRow(row: row)) }
    var areNew = false
    let areMany = rows.count + (heldRows[owner]?[tablet]?.count ?? 0) > Self.fewRows
    var many = locks[tablet]!.many.removeValue(forKey: owner) ?? ManyRows()
    defer { if !many.isEmpty { locks[tablet]!.many[owner] = many } }
    for row in rows {
      let former: RowLockStrength?
      if areMany || !many.isEmpty, locks[tablet]!.rows[row.key] == nil {
        former = many[row.name]
        many[row.name] = max(row.strength, former ?? row.strength)
      } else {
        former = hold(row, of: tablet, owner)
      }
      note(row, of: tablet, owner, former: former)
      // Beside a key share lock, others may have changed all but the key.
      let isProtected = former.map { $0 >= min(row.strength, .share) } ?? false
      if !isProtected { areNew = true }
    }
    return .success(areNew)
  }

  /// Locks a free row under its key. Returns the strength of the owner's former lock.
  private mutating func hold(_ row: Row, of tablet: TabletID, _ owner: Owner) -> RowLockStrength? {
    singleOut(row, of: tablet)
    let former = locks[tablet]!.rows[row.key, default: RowLock()].hold(row.strength, owner)
    if former == nil { heldRows[owner, default: [:]][tablet, default: []].append(row.key) }
    return former
  }

  /// Moves the locks on a row from `Lock.many` to `Lock.rows`.
  private mutating func singleOut(_ row: Row, of tablet: TabletID) {
    guard locks[tablet]?.many.isEmpty == false else { return }
    for id in locks[tablet]!.many.keys.compactMap(\.transaction).sorted() {
      let holder = Owner.transaction(id)
      guard let strength = locks[tablet]!.many[holder]![row.name] else { continue }
      locks[tablet]!.many[holder]![row.name] = nil
      _ = locks[tablet]!.rows[row.key, default: RowLock()].hold(strength, holder)
      heldRows[holder, default: [:]][tablet, default: []].append(row.key)
    }
  }

  /// Whether another owner's lock keeps this one out. As in PostgreSQL, a statement does not queue behind those who wait.
  package func isHeld(_ tablet: TabletID, _ row: Row, againstOwner owner: Owner) -> Bool {
    guard let lock = locks[tablet]?.rows[row.key] else {
      return locks[tablet]?.many.contains { $1[row.name]?.conflicts(with: row.strength) == true && $0 != owner } == true
    }
    return !lock.admits(row.strength, owner)
  }

  /// The rows of a tablet that `acquireRow` has locked, and possibly others, by owner.
  package func lockedRows(of tablet: TabletID) -> [Owner: [Row]] {
    var all: [Owner: [Row]] = [:]
    for (key, lock) in locks[tablet]?.rows ?? [:] {
      for (owner, strength) in lock.holders { all[owner, default: []].append(Row(key, strength)) }
    }
    return all.mapValues { $0.sorted { $0.key.lexicographicallyPrecedes($1.key) } }
  }

  /// Whether the owner has locked the row.
  package func hasLocked(_ tablet: TabletID, _ row: Row, _ owner: Owner) -> Bool {
    locks[tablet]?.rows[row.key]?.strength(of: owner) != nil || locks[tablet]?.many[owner]?[row.name] != nil
  }

  /// The rows of a tablet that the owner cannot lock at once, by `Row.name`.
  package func heldRows(of tablet: TabletID, _ strength: RowLockStrength, againstOwner owner: Owner) -> Set<Int> {
    guard let lock = locks[tablet] else { return [] }
    var held = Set(
      lock.rows.keys.map { Row($0, strength) }.filter { isHeld(tablet, $0, againstOwner: owner) }.map(\.name))
    for (holder, rows) in lock.many where holder != owner {
      for (name, other) in rows.all where other.conflicts(with: strength) { held.insert(name) }
    }
    return held
  }

  /// Locks a row, at once or later. Earlier waits go first, unless the owner has a weaker lock already.
  package mutating func acquireRow(_ tablet: TabletID, _ row: Row, for owner: Owner, now: UInt64) -> Answer {
    singleOut(row, of: tablet)
    guard let lock = locks[tablet]?.rows[row.key],
      !lock.admits(row.strength, owner) || lock.strength(of: owner) == nil && conflicts(row.strength, with: lock.queue)
    else {
      if locks[tablet] != nil { note(row, of: tablet, owner, former: hold(row, of: tablet, owner)) }
      return .granted
    }
    let isHolder = lock.strength(of: owner) != nil
    let place = isHolder ? lock.queue.prefix { lock.strength(of: waits[$0]!.owner) != nil }.count : lock.queue.count
    guard !closesCircle(owner, blockers(of: row.strength, owner, lock, ahead: lock.queue[..<place])) else {
      return .deadlock
    }
    let ticket = wait(Wait(owner: owner, tablet: tablet, mode: .shared, row: row, since: now))
    locks[tablet]!.rows[row.key]!.queue.insert(ticket, at: place)
    return .waits(ticket)
  }

  /// Releases single rows, which the owner has only read; returns the waits that are granted.
  package mutating func releaseRows(_ tablet: TabletID, _ keys: Set<RowKey>, by owner: Owner) -> [Ticket] {
    guard !keys.isEmpty, var lock = locks.removeValue(forKey: tablet) else { return [] }
    heldRows[owner]?[tablet]?.removeAll(where: keys.contains)
    var next: [Ticket] = []
    for key in keys.sorted(by: { $0.lexicographicallyPrecedes($1) }) {
      lock.many[owner]?[key.hashValue] = nil
      lock.rows[key]?.holders.removeAll { $0.owner == owner }
      next += admit(&lock, key, tablet)
    }
    locks[tablet] = lock
    for ticket in next { end(ticket) }
    return next
  }

  private func conflicts(_ strength: RowLockStrength, with tickets: some Sequence<Ticket>) -> Bool {
    tickets.contains { waits[$0]!.row!.strength.conflicts(with: strength) }
  }

  /// Grants the waits for a row that its holders now admit, and removes a lock that nobody has or wants.
  private mutating func admit(_ lock: inout Lock, _ key: RowKey, _ tablet: TabletID) -> [Ticket] {
    guard var row = lock.rows[key] else { return [] }
    guard !row.queue.isEmpty else {
      if row.holders.isEmpty { lock.rows[key] = nil }
      return []
    }
    var admitted: [Ticket] = []
    var left: [Ticket] = []
    for ticket in row.queue {
      let wait = waits[ticket]!
      let strength = wait.row!.strength
      guard row.admits(strength, wait.owner), !conflicts(strength, with: left) else {
        left.append(ticket)
        continue
      }
      let former = row.hold(strength, wait.owner)
      if former == nil { heldRows[wait.owner, default: [:]][tablet, default: []].append(key) }
      note(wait.row!, of: tablet, wait.owner, former: former)
      admitted.append(ticket)
    }
    row.queue = left
    lock.rows[key] = row
    return admitted
  }

  // MARK: Savepoints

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
    var released: [TabletID: Set<RowKey>] = [:]
    while journals[owner]!.mark > mark, let (tablet, row, former) = journals[owner]!.entries.popLast() {
      guard var lock = locks.removeValue(forKey: tablet) else { continue }
      if lock.many[owner]?[row.name] != nil { lock.many[owner]![row.name] = former }
      if let place = lock.rows[row.key]?.holders.firstIndex(where: { $0.owner == owner }) {
        if let former {
          lock.rows[row.key]!.holders[place].strength = former
        } else {
          lock.rows[row.key]!.holders.remove(at: place)
          released[tablet, default: []].insert(row.key)
        }
        let admitted = admit(&lock, row.key, tablet)
        for ticket in admitted { end(ticket) }
        next += admitted
      }
      locks[tablet] = lock
    }
    for (tablet, keys) in released { heldRows[owner]?[tablet]?.removeAll(where: keys.contains) }
    return next
  }

  private mutating func note(_ row: Row, of tablet: TabletID, _ owner: Owner, former: RowLockStrength?) {
    guard !journals.isEmpty, former.map({ $0 < row.strength }) ?? true else { return }
    journals[owner]?.entries.append((tablet, row, former))
    guard journals[owner]?.entries.count == 2 * Self.restoredRows else { return }
    journals[owner]!.entries.removeFirst(Self.restoredRows)
    journals[owner]!.dropped += Self.restoredRows
  }

  // MARK: Waits

  private mutating func wait(_ wait: Wait) -> Ticket {
    lastTicket += 1
    waits[lastTicket] = wait
    tickets[wait.owner] = lastTicket
    return lastTicket
  }

  private mutating func end(_ ticket: Ticket) {
    guard let wait = waits.removeValue(forKey: ticket) else { return }
    if tickets[wait.owner] == ticket { tickets[wait.owner] = nil }
  }

  /// The owner's wait, if any.
  package func ticket(of owner: Owner) -> Ticket? { tickets[owner] }

  /// Cancels a wait; returns the waits that are granted as a result, or nil if the wait had already ended.
  package mutating func cancel(_ ticket: Ticket) -> [Ticket]? {
    guard let wait = waits[ticket] else { return nil }
    end(ticket)
    guard var lock = locks.removeValue(forKey: wait.tablet) else { return [] }
    var next: [Ticket] = []
    // Later waits may have been blocked by this one alone.
    if let key = wait.row?.key {
      lock.rows[key]?.queue.removeAll { $0 == ticket }
      next = admit(&lock, key, wait.tablet)
    } else {
      lock.queue.removeAll { $0 == ticket }
      next = admit(&lock)
    }
    if !lock.isFree { locks[wait.tablet] = lock }
    for other in next { end(other) }
    return next
  }

  /// Replaces the set of tablets that transactions cannot lock. Returns their waits, which the caller must cancel.
  package mutating func setFences(_ tablets: Set<TabletID>) -> [(tablet: TabletID, ticket: Ticket)] {
    fenced = tablets
    return tablets.sorted().flatMap { tablet in
      (locks[tablet]?.queue ?? []).filter { !waits[$0]!.owner.goesFirst }.map { (tablet, $0) }
    }
  }

  // MARK: Blockers

  /// The tablets held by a transaction, and its wait.
  package struct Holding: Sendable {
    package var tablets: [TabletID] = []
    package var wait: (tablet: TabletID, blockers: [Transaction], since: UInt64)?
  }

  /// The locks and waits of all transactions.
  package var holdings: [Transaction: Holding] {
    var all: [Transaction: Holding] = [:]
    for tablet in locks.keys.sorted() {
      for holder in locks[tablet]!.holders {
        if let id = holder.transaction { all[id, default: Holding()].tablets.append(tablet) }
      }
    }
    for (ticket, wait) in waits {
      guard let id = wait.owner.transaction else { continue }
      all[id, default: Holding()].wait = (wait.tablet, blockers(of: ticket).compactMap { $0.transaction }, wait.since)
    }
    return all
  }

  /// The owners that hold the lock or wait ahead of it.
  private func blockers(of ticket: Ticket) -> [Owner] {
    guard let wait = waits[ticket], let lock = locks[wait.tablet] else { return [] }
    if let wanted = wait.row {
      guard let row = lock.rows[wanted.key] else { return [] }
      return blockers(of: wanted.strength, wait.owner, row, ahead: row.queue.prefix { $0 != ticket })
    }
    return (lock.holders + lock.queue.prefix { $0 != ticket }.map { waits[$0]!.owner }).filter { $0 != wait.owner }
  }

  private func blockers(
    of strength: RowLockStrength, _ owner: Owner, _ row: RowLock, ahead: ArraySlice<Ticket>
  ) -> [Owner] {
    let holders = row.holders.filter { $0.owner != owner && $0.strength.conflicts(with: strength) }.map { $0.owner }
    return holders + ahead.map { waits[$0]! }.filter { $0.row!.strength.conflicts(with: strength) }.map { $0.owner }
  }

  /// Whether waiting for these owners would close a cycle.
  private func closesCircle(_ owner: Owner, _ blockers: [Owner]) -> Bool {
    var seen: Set<Owner> = [owner]
    // A shared holder that upgrades does not block itself.
    var pending = blockers.filter { $0 != owner }
    while let next = pending.popLast() {
      guard seen.insert(next).inserted, let ticket = tickets[next] else { continue }
      let further = self.blockers(of: ticket)
      if further.contains(owner) { return true }
      pending += further
    }
    return false
  }
}
