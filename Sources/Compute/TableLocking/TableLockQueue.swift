import Metadata

/// The table locks at one compute node: all of its own sessions, and the strong ones of other nodes' sessions. Two locks
/// that conflict therefore meet at a node.
///
/// Requests are granted in order of arrival, each with all of its locks at once. A granted request stays a request until
/// its owner has heard from all nodes, and then names the locks as held.
package struct TableLockQueue<Owner: Hashable & Sendable>: Sendable {
  package struct Request: Sendable {
    /// Tells a new request from a repeated one.
    package var number: UInt64
    package var locks: [TableLock]
    /// It only waits for the present holders, and nobody waits for it.
    package var isPassive: Bool

    package init(number: UInt64, locks: [TableLock], isPassive: Bool = false) {
      (self.number, self.locks, self.isPassive) = (number, locks, isPassive)
    }
  }

  private struct Entry: Sendable {
    let owner: Owner
    let number: UInt64
    let locks: TableLockSet
    /// Set for a passive request: the holders that it still waits for.
    var awaited: Set<Owner>?
    var isGranted = false
  }

  private var held: [Owner: TableLockSet] = [:]
  private var strongHolders: Set<Owner> = [] { didSet { isQuiet = strongHolders.isEmpty && entries.isEmpty } }
  private var entries: [Entry] = [] { didSet { isQuiet = strongHolders.isEmpty && entries.isEmpty } }

  package init() {}

  /// Whether no weak lock has to wait, as is usual.
  package private(set) var isQuiet = true

  /// Whether the owner holds or wants anything.
  package func knows(_ owner: Owner) -> Bool { held[owner] != nil || entries.contains { $0.owner == owner } }

  @specialized(where Owner == SessionReference)
  package func holds(_ lock: TableLock, _ owner: Owner) -> Bool { held[owner]?.contains(lock) == true }

  package func isGranted(to owner: Owner) -> Bool { entries.first { $0.owner == owner }?.isGranted == true }

  /// Whether a request for these locks would be granted at once.
  @specialized(where Owner == SessionReference)
  package func admits(_ locks: [TableLock], _ owner: Owner) -> Bool {
    if isQuiet, !locks.contains(where: \.mode.isStrong) { return true }
    let locks = TableLockSet(locks.filter { !holds($0, owner) })
    return holders(against: locks, owner).isEmpty && requests(against: locks, owner, place: entries.count).isEmpty
  }

  /// Adds a lock that is admitted.
  @specialized(where Owner == SessionReference)
  package mutating func hold(_ lock: TableLock, _ owner: Owner) {
    held[owner, default: TableLockSet()].insert(lock)
    if lock.mode.isStrong { strongHolders.insert(owner) }
  }

  /// Enough by itself only if there are no requests.
  @specialized(where Owner == SessionReference)
  package mutating func replaceHeld(of owner: Owner, with locks: [TableLock]) {
    held[owner] = nil
    if !strongHolders.isEmpty { forgetStrongLocks(of: owner) }
    for lock in locks { hold(lock, owner) }
  }

  /// Not inlined, because it begins by looking its generic types up.
  @inline(never) private mutating func forgetStrongLocks(of owner: Owner) { strongHolders.remove(owner) }

  /// Replaces all that an owner holds and wants. Returns those whose requests are granted by that.
  package mutating func set(_ owner: Owner, held locks: [TableLock], request: Request?) -> [Owner] {
    replaceHeld(of: owner, with: locks)
    entries.removeAll { $0.owner == owner && $0.number != request?.number }
    if let request, !entries.contains(where: { $0.owner == owner }) {
      let locks = TableLockSet(request.locks)
      let awaited = request.isPassive ? Set(holders(against: locks, owner)) : nil
      entries.append(Entry(owner: owner, number: request.number, locks: locks, awaited: awaited))
    }
    return grant()
  }

  private mutating func grant() -> [Owner] {
    var granted: [Owner] = []
    for place in entries.indices where !entries[place].isGranted {
      let blockers = blockers(at: place)
      if entries[place].awaited != nil { entries[place].awaited = Set(blockers.holders) }
      guard blockers.holders.isEmpty, blockers.requests.isEmpty else { continue }
      entries[place].isGranted = true
      granted.append(entries[place].owner)
    }
    return granted
  }

  /// Who waits for whom.
  package var waits: [TableLockWait<Owner>] {
    entries.indices.filter { !entries[$0].isGranted }.flatMap { place in
      let (waiter, blockers) = (entries[place].owner, blockers(at: place))
      return blockers.holders.map { TableLockWait(waiter, for: $0) }
        + blockers.requests.map { TableLockWait(waiter, for: $0, isBehindRequest: true) }
    }
  }

  private func blockers(at place: Int) -> (holders: [Owner], requests: [Owner]) {
    let entry = entries[place]
    let holders = holders(against: entry.locks, entry.owner)
    if let awaited = entry.awaited { return (holders.filter(awaited.contains), []) }
    return (holders, requests(against: entry.locks, entry.owner, place: place))
  }

  private func holders(against locks: TableLockSet, _ owner: Owner) -> [Owner] {
    (locks.isStrong ? Array(held.keys) : Array(strongHolders)).filter {
      $0 != owner && held[$0]!.conflicts(with: locks)
    }
  }

  /// The requests that go first. One that waits for the owner does not, or neither would ever go on.
  private func requests(against locks: TableLockSet, _ owner: Owner, place: Int) -> [Owner] {
    entries.indices.compactMap { otherPlace in
      guard locks.isStrong || entries[otherPlace].locks.isStrong else { return nil }
      let other = entries[otherPlace]
      guard other.owner != owner, other.awaited == nil, other.locks.conflicts(with: locks) else { return nil }
      return other.isGranted || otherPlace < place && held[owner]?.conflicts(with: other.locks) != true
        ? other.owner : nil
    }
  }
}
