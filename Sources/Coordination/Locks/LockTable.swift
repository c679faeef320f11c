import Metadata
import SQLTypes

/// The write locks of a shard's tablets and of their rows. Who cannot have one waits, in order of arrival. A wait that would
/// cause a deadlock is refused.
///
/// Values in, values out: a waiting request gets a ticket, which is returned when its lock is granted.
package struct LockTable: Sendable {
  /// The owner of a lock: a transaction or a schema change.
  package enum Owner: Hashable, Sendable {
    case transaction(TransactionName)
    /// Of a tablet. Precedes all waiting transactions.
    case schemaChange(TabletID)
    /// Treated like a schema change.
    case fence(TabletID)
    /// The beginning or end of a tablet's copy for a schema change, which may come at the same time.
    case shadow(TabletID)

    fileprivate var goesFirst: Bool { transaction == nil }
    package var transaction: TransactionName? { if case .transaction(let id) = self { id } else { nil } }
    package func _rawHashValue(seed: Int) -> Int {
      transaction?._rawHashValue(seed: seed) ?? QuickHash.slowly(self, seed: seed)
    }
  }

  /// The mode of a tablet lock. Each allows what those before it allow.
  package enum Mode: Int, CaseIterable, Comparable, Sendable {
    /// Its owner locks rows and changes none.
    case locksRows
    /// Its owner changes rows, and locks each of them.
    case shared
    /// Others may lock rows, but not change them.
    case againstWrites
    case exclusive

    package func conflicts(with other: Mode) -> Bool { rawValue + other.rawValue >= 3 }

    package static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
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
  struct Wait: Sendable {
    let owner: Owner
    let tablet: TabletID
    var mode = Mode.locksRows
    /// nil: it waits for the tablet.
    var row: Row?
    /// The time passed to `acquire`.
    let since: UInt64
  }

  /// Who holds a tablet, and who waits for it.
  private struct Lock: Sendable {
    var modes: [Owner: Mode] = [:]
    /// The one holder that keeps out writes.
    var strongest: Owner?
    var queue: [Ticket] = []

    /// Schema changes first, then transactions in order.
    func holders(against mode: Mode = .exclusive, of owner: Owner? = nil) -> [Owner] {
      guard mode > .shared else {
        return strongest.flatMap { $0 != owner && modes[$0]!.conflicts(with: mode) ? [$0] : nil } ?? []
      }
      return modes.filter { $0.key != owner && $0.value.conflicts(with: mode) }.keys.sorted { first, second in
        guard let second = second.transaction else { return false }
        return first.transaction.map { $0 < second } ?? true
      }
    }

    mutating func removeAll() {
      modes.removeAll(keepingCapacity: modes.capacity <= 64)
      (strongest, queue) = (nil, [])
    }

    mutating func hold(_ mode: Mode, _ owner: Owner) {
      modes[owner] = mode
      if mode > .shared { strongest = owner }
    }
  }

  private var locks: [TabletID: Lock] = [:]
  /// Of the tablets in `locks`, once a row is locked.
  var rows: [TabletID: TabletRowLocks] = [:]
  /// Empty. They keep the memory of released tablets for the next ones.
  private var spareLocks: [Lock] = []
  var spareRows: [TabletRowLocks] = []
  private static let maximumSpares = 16
  /// For owners that have asked for a `mark`: the row locks that they have taken or made stronger since.
  var journals: [Owner: Journal] = [:]
  private(set) var waits: [Ticket: Wait] = [:]
  /// Each owner has at most one wait.
  private var tickets: [Owner: Ticket] = [:]
  private var lastTicket: Ticket = 0
  /// Tablets that transactions cannot lock.
  package private(set) var fenced: Set<TabletID> = []

  package init() {}

  package func mode(of owner: Owner, on tablet: TabletID) -> Mode? { locks[tablet]?.modes[owner] }

  /// All holders of a tablet.
  package func holders(of tablet: TabletID) -> [Owner] { locks[tablet]?.holders() ?? [] }

  /// Whether a matching owner holds the tablet in another mode than `exclusive`, or waits for that.
  package func isShared(_ tablet: TabletID, by isMeant: (Owner) -> Bool) -> Bool {
    guard let lock = locks[tablet] else { return false }
    return lock.modes.contains { $0.value != .exclusive && isMeant($0.key) }
      || lock.queue.contains { waits[$0]!.mode != .exclusive && isMeant(waits[$0]!.owner) }
  }

  func isLocked(_ tablet: TabletID) -> Bool { locks.index(forKey: tablet) != nil }

  /// Whether there are no locks and no waits.
  package var isEmpty: Bool { locks.isEmpty && waits.isEmpty && rows.isEmpty && journals.isEmpty }

  // MARK: Tablets

  /// Acquires the lock, at once or later. A holder that asks for a stronger mode goes before owners without a lock.
  package mutating func acquire(_ tablet: TabletID, _ mode: Mode, for owner: Owner, now: UInt64) -> Answer {
    let held = self.mode(of: owner, on: tablet)
    if let held, held >= mode { return .granted }
    if !owner.goesFirst, fenced.contains(tablet) { return .fenced }
    let queue = locks[tablet]?.queue ?? []
    var place = held == nil ? queue.count : 0
    if held == nil, owner.goesFirst {
      place = queue.prefix { self.mode(of: waits[$0]!.owner, on: tablet) != nil }.count
    }
    let blockers = locks[tablet].map { self.blockers(of: mode, owner, $0, ahead: queue[..<place]) } ?? []
    guard !blockers.isEmpty else {
      locks[tablet, default: spareLocks.popLast() ?? Lock()].hold(mode, owner)
      return .granted
    }
    guard !closesCircle(owner, blockers) else { return .deadlock }
    let ticket = wait(Wait(owner: owner, tablet: tablet, mode: mode, since: now))
    locks[tablet]!.queue.insert(ticket, at: place)
    return .waits(ticket)
  }

  /// Releases the tablet and its rows, if `owner` holds it; returns the waits whose locks are now granted.
  package mutating func release(_ tablet: TabletID, by owner: Owner) -> [Ticket] {
    guard let place = locks.index(forKey: tablet), locks.values[place].modes[owner] != nil else { return [] }
    if waits.isEmpty, locks.values[place].modes.count == 1 {
      var lock = locks.remove(at: place).value
      lock.removeAll()
      if spareLocks.count < Self.maximumSpares { spareLocks.append(lock) }
      if var held = rows.removeValue(forKey: tablet), spareRows.count < Self.maximumSpares {
        held.removeAll()
        spareRows.append(held)
      }
      return []
    }
    locks.values[place].modes[owner] = nil
    if locks[tablet]!.strongest == owner { locks[tablet]!.strongest = nil }
    return releaseAllRows(tablet, by: owner) + admit(tablet)
  }

  /// Grants the waits for a tablet that nothing blocks any more, and removes a lock that nobody has or wants.
  private mutating func admit(_ tablet: TabletID) -> [Ticket] {
    var (admitted, left): ([Ticket], [Ticket]) = ([], [])
    for ticket in locks[tablet]!.queue {
      let wait = waits[ticket]!
      guard !left.contains(where: { waits[$0]!.mode.conflicts(with: wait.mode) }),
        locks[tablet]!.holders(against: wait.mode, of: wait.owner).isEmpty
      else {
        left.append(ticket)
        continue
      }
      locks[tablet]!.hold(wait.mode, wait.owner)
      end(ticket)
      admitted.append(ticket)
    }
    if !admitted.isEmpty { locks[tablet]!.queue = left }
    if locks[tablet]!.modes.isEmpty { (locks[tablet], rows[tablet]) = (nil, nil) }
    return admitted
  }

  /// Replaces the set of tablets that transactions cannot lock. Returns their waits, which the caller must cancel.
  package mutating func setFences(_ tablets: Set<TabletID>) -> [(tablet: TabletID, ticket: Ticket)] {
    fenced = tablets
    return tablets.sorted().flatMap { tablet in
      (locks[tablet]?.queue ?? []).filter { !waits[$0]!.owner.goesFirst }.map { (tablet, $0) }
    }
  }

  // MARK: Waits

  mutating func wait(_ wait: Wait) -> Ticket {
    lastTicket += 1
    waits[lastTicket] = wait
    tickets[wait.owner] = lastTicket
    return lastTicket
  }

  mutating func end(_ ticket: Ticket) {
    guard let wait = waits.removeValue(forKey: ticket) else { return }
    if tickets[wait.owner] == ticket { tickets[wait.owner] = nil }
  }

  /// The owner's wait, if any.
  package func ticket(of owner: Owner) -> Ticket? { tickets[owner] }

  /// Cancels a wait; returns the waits that are granted as a result, or nil if the wait had already ended.
  package mutating func cancel(_ ticket: Ticket) -> [Ticket]? {
    guard let wait = waits[ticket] else { return nil }
    end(ticket)
    guard isLocked(wait.tablet) else { return [] }
    // Later waits may have been blocked by this one alone.
    if let row = wait.row {
      rows[wait.tablet]?.single[row.name]?.queue.removeAll { $0 == ticket }
      return admit(row.name, of: wait.tablet)
    }
    locks[wait.tablet]!.queue.removeAll { $0 == ticket }
    return admit(wait.tablet)
  }

  // MARK: Blockers

  /// The tablets held by a transaction, and its wait.
  package struct Holding: Sendable {
    package var tablets: [TabletID] = []
    package var wait: (tablet: TabletID, blockers: [TransactionName], since: UInt64)?
  }

  /// The locks and waits of all transactions.
  package var holdings: [TransactionName: Holding] {
    var all: [TransactionName: Holding] = [:]
    for tablet in locks.keys.sorted() {
      for case .transaction(let id) in locks[tablet]!.modes.keys { all[id, default: Holding()].tablets.append(tablet) }
    }
    for (ticket, wait) in waits {
      guard let id = wait.owner.transaction else { continue }
      all[id, default: Holding()].wait = (wait.tablet, blockers(of: ticket).compactMap(\.transaction), wait.since)
    }
    return all
  }

  /// The owners that hold the lock or wait ahead of it.
  private func blockers(of ticket: Ticket) -> [Owner] {
    guard let wait = waits[ticket], let lock = locks[wait.tablet] else { return [] }
    guard let wanted = wait.row else {
      return blockers(of: wait.mode, wait.owner, lock, ahead: lock.queue.prefix { $0 != ticket })
    }
    guard let row = rows[wait.tablet]?.single[wanted.name] else { return [] }
    return blockers(of: wanted.strength, wait.owner, row, ahead: row.queue.prefix { $0 != ticket })
  }

  private func blockers(of mode: Mode, _ owner: Owner, _ lock: Lock, ahead: ArraySlice<Ticket>) -> [Owner] {
    lock.holders(against: mode, of: owner)
      + ahead.map { waits[$0]! }.filter { $0.mode.conflicts(with: mode) }.map(\.owner)
  }

  /// Whether waiting for these owners would close a cycle.
  func closesCircle(_ owner: Owner, _ blockers: [Owner]) -> Bool {
    var (seen, pending): (Set<Owner>, [Owner]) = ([owner], blockers)
    while let next = pending.popLast() {
      guard seen.insert(next).inserted, let ticket = tickets[next] else { continue }
      let further = self.blockers(of: ticket)
      if further.contains(owner) { return true }
      pending += further
    }
    return false
  }
}
