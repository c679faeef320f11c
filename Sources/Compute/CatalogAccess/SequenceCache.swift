import EventLoop
import Metadata
import RPC
import SQLTypes

/// Sequence values that this node has reserved in the log and not yet handed out, shared by its sessions.
///
/// The first reservation of a sequence takes one value, so that a single session sees 1, 2, 3 … Later ones grow with
/// demand up to `maximumRange`. Values that are still unused when the process ends leave a gap, as in PostgreSQL.
/// Changing a sequence (ALTER SEQUENCE, setval) discards the reserved values at every node.
///
/// Values rise with time over all loops, because a range expires. The loop then asks the log: its own image may be stale, after a
/// pause for example. If no other loop has reserved later values, it keeps the range, and so leaves no gap.
@LoopActor
package final class SequenceCache {
  /// Maximum number of values that are reserved ahead of need.
  private static let maximumRange: Int64 = 1024
  /// How long a range lasts, from the request that has reserved or renewed it.
  private static let lifeNanoseconds: UInt64 = 800_000_000
  /// How long the log must fail to answer before expired ranges are used. It covers an election and a change of the followed node.
  private static var patienceNanoseconds: UInt64 { UInt64(RoundTrip.extend(3000)) * 1_000_000 }
  private static let tickMilliseconds = 100

  private struct Range {
    var next: Int64
    var remaining: Int64
    var increment: Int64
    /// Size of the next reservation.
    var nextCount: Int64
    /// The sequence's definition without its counters. If it changes, the range is void.
    var definition: SequenceDefinition
    /// When the range was reserved, by `Loop.now`. Ranges that are used up quickly are followed by larger ones.
    var reservedAt: UInt64
    /// The last value, and the number of values at first.
    var last: Int64
    var count: Int64
    /// Statements that ask from then on, by `Loop.now`, must renew the range first.
    var expiresAt: UInt64
    /// The claims of the last use, oldest first. Each counts the values since the last use that was not its own.
    var uses: [(claim: Claim, count: Int64)]

    /// Takes or skips values.
    mutating func use(_ count: Int64, for claims: [Claim]) {
      uses.removeAll { !claims.contains($0.claim) }
      for claim in claims where !uses.contains(where: { $0.claim == claim }) { uses.append((claim, 0)) }
      move(by: count)
    }

    mutating func giveBack(above kept: Int64?, for claim: Claim) -> Int64 {
      guard var count = uses.first(where: { $0.claim == claim })?.count else { return 0 }
      if let kept { count = increment == 1 ? max(0, min(count, next &- 1 &- kept)) : 0 }
      move(by: -count)
      return count
    }

    private mutating func move(by count: Int64) {
      (next, remaining) = (next &+ count &* increment, remaining - count)
      for place in uses.indices { uses[place].count = max(0, uses[place].count &+ count) }
    }
  }

  /// Identifies work that may give its values back: a statement, or a part or an attempt of one. Claims can be nested.
  package struct Claim: Equatable, Sendable { fileprivate var number: UInt64 }

  private var lastClaim = Claim(number: 0)
  private let metadata: any MetadataAccess
  private var ranges: [ObjectID: Range] = [:]
  /// Sessions that wait for a reservation in progress, by sequence, instead of making another one.
  private var waiting: [ObjectID: [UnsafeContinuation<Void, Never>]] = [:]
  /// The period in which this loop has been running and waiting in vain for a renewal, by `Loop.now`.
  private var silence: (start: UInt64, end: UInt64)?
  /// The start of the last silence that has outlasted the patience, and until when the ranges that it has prolonged are used.
  private var outage: (start: UInt64, end: UInt64)?
  /// Indexes of records that reset a sequence while it was being reserved.
  private var resets: [ObjectID: UInt64] = [:]

  /// Sequences of AUTO_INCREMENT columns that this node has advanced past the highest value in their table.
  package var caughtUp: Set<ObjectID> = []

  /// The highest values that this loop has made all others skip.
  private var announced: [ObjectID: Int64] = [:]

  package init(metadata: any MetadataAccess) {
    self.metadata = metadata
    metadata.observeSequences { [weak self] sequence, index in self?.reset(sequence, at: index) }
  }

  /// Discards reserved values. TRUNCATE … RESTART IDENTITY and setval may leave the definition unchanged, so comparing
  /// definitions is not enough.
  private func reset(_ sequence: ObjectID?, at index: UInt64) {
    for id in sequence.map({ [$0] }) ?? Array(waiting.keys) where waiting[id] != nil { resets[id] = index }
    if let sequence { discard(sequence) } else { (ranges, announced, caughtUp) = ([:], [:], []) }
  }

  /// Gives up the reserved values, and what is known about the rows.
  package func discard(_ id: ObjectID) {
    (ranges[id], announced[id]) = (nil, nil)
    caughtUp.remove(id)
  }

  /// How many consecutive values can be handed out.
  ///
  /// - Parameter time: when the statement first asked for them. So a slow answer of the log still serves those who have waited for it.
  package func available(_ id: ObjectID, at time: UInt64 = Loop.now) -> Int64 {
    time < ranges[id]?.expiresAt ?? 0 ? unused(id) : 0
  }

  private func unused(_ id: ObjectID) -> Int64 {
    guard let range = ranges[id], let sequence = metadata.image.sequenceOfAnyone(id),
      range.definition == Self.essence(sequence)
    else { return 0 }
    return range.remaining
  }

  /// Skips the reserved values up to one that a row was given by hand.
  ///
  /// - Returns: how many more have to be reserved to get there; nil if none.
  package func pass(_ value: Int64, _ id: ObjectID, for claims: [Claim] = []) -> Int64? {
    guard let sequence = metadata.image.sequenceOfAnyone(id), sequence.increment == 1, sequence.minimum > 0,
      value <= sequence.maximum
    else { return nil }
    // Even a value that is already passed keeps other claims from giving it back.
    let skipped = ranges[id].flatMap { range -> Int64? in
      let used = range.next &- 1
      guard value > used &- (range.uses.first?.count ?? 0) else { return nil }
      return max(0, min(range.remaining, value &- used))
    }
    if let skipped { ranges[id]?.use(skipped, for: claims) }
    let last = sequence.lastReserved ?? sequence.resumesAt - 1
    return value > last ? value - last : nil
  }

  /// Whether `pass` certainly needs no further reservation.
  package func isReserved(_ value: Int64, _ id: ObjectID) -> Bool {
    metadata.image.sequenceOfAnyone(id).map { value <= $0.lastReserved ?? $0.resumesAt &- 1 } ?? true
  }

  /// Whether another loop may still hand out a value that this one has passed.
  package func needsAnnouncement(_ value: Int64, _ id: ObjectID) -> Bool {
    value > announced[id] ?? 0 && ranges[id].map { value > $0.last &- $0.count && value <= $0.last } != true
  }

  package func noteAnnounced(_ value: Int64, _ id: ObjectID) { announced[id] = max(value, announced[id] ?? 0) }

  /// Skips up to a value that another loop has passed. Only a reservation that has already begun can still bring that value.
  package func passAnnounced(_ value: Int64, _ id: ObjectID) async {
    if waiting[id] != nil { await withUnsafeContinuation { waiting[id]?.append($0) } }
    _ = pass(value, id)
  }

  /// How many values of all sequences it has handed out.
  package private(set) var givenCount = 0

  /// The next reserved value; nil if the log must be asked.
  package func cached(_ id: ObjectID, for claims: [Claim] = [], at time: UInt64 = Loop.now) -> Int64? {
    time < ranges[id]?.expiresAt ?? 0 ? take(id, for: claims) : nil
  }

  /// The value that `upcoming` or `available` has just promised, even if its range has expired since.
  package func take(_ id: ObjectID, for claims: [Claim] = []) -> Int64? {
    guard unused(id) > 0, let value = ranges[id]?.next else { return nil }
    ranges[id]?.use(1, for: claims)
    givenCount &+= 1
    return value
  }

  package func newClaim() -> Claim {
    lastClaim.number += 1
    return lastClaim
  }

  /// Hands out the claim's taken and skipped values again, except those before a use by others. No row may keep one of them.
  ///
  /// - Parameter kept: the highest value of an AUTO_INCREMENT counter that stays used.
  /// - Returns: their number.
  @discardableResult
  package func giveBack(_ id: ObjectID, above kept: Int64? = nil, for claim: Claim) -> Int64 {
    waiting[id] == nil ? ranges[id]?.giveBack(above: kept, for: claim) ?? 0 : 0
  }

  /// Identifies the outage of the log during which values come from expired ranges; nil if there is none.
  package var currentOutage: UInt64? { outage.flatMap { Loop.now < $0.end ? $0.start : nil } }

  /// What `cached` would return.
  package func upcoming(_ id: ObjectID) -> Int64? { available(id) > 0 ? ranges[id]?.next : nil }

  /// No later value of this loop comes before it. nil if none is reserved.
  package func firstUnused(_ id: ObjectID) -> Int64? { unused(id) > 0 ? ranges[id]?.next : nil }

  /// The first unused value of this loop, if no other loop has reserved later ones.
  package func firstUnusedOfAll(_ sequence: SequenceDefinition) -> Int64? {
    ranges[sequence.id]?.last == sequence.lastReserved ? firstUnused(sequence.id) : nil
  }

  /// The next value.
  ///
  /// - Parameter demand: how many values the statement needs; they are reserved together.
  /// - Throws: 2200H at the end of the sequence.
  package func next(_ id: ObjectID, principal: String, demand: Int64 = 1, for claims: [Claim] = [])
    async throws(SQLError) -> Int64
  {
    let askedAt = Loop.now
    while true {
      if let value = cached(id, for: claims, at: askedAt) { return value }
      try await extend(id, principal: principal, demand: demand)
    }
  }

  /// Reserves more values, or waits for another session that does.
  package func extend(_ id: ObjectID, principal: String, demand: Int64) async throws(SQLError) {
    guard waiting[id] == nil else { return await withUnsafeContinuation { waiting[id]?.append($0) } }
    waiting[id] = []
    if unused(id) > 0, available(id) == 0 {
      return await withUnsafeContinuation {
        waiting[id]?.append($0)
        LoopActor.start { await self.renew(id, principal: principal, demand: demand) }
      }
    }
    defer { endReservation(id) }
    try await reserve(id, principal: principal, demand: demand)
  }

  /// Keeps or replaces an expired range. If the log is unreachable, or the sequence is at its end, the range is used rather than failing.
  private func renew(_ id: ObjectID, principal: String, demand: Int64) async {
    let timer = LoopTimer(afterMilliseconds: Self.tickMilliseconds, repeatMilliseconds: Self.tickMilliseconds) {
      [self] in noteSilence(id)
    }
    defer {
      timer.cancel()
      endReservation(id)
    }
    let askedAt = Loop.now
    var needsNew: Bool { metadata.image.sequenceOfAnyone(id)?.lastReserved != ranges[id]?.last || unused(id) < demand }
    do throws(SQLError) {
      if !needsNew { try await metadata.catchUp() }
      if needsNew { try await reserve(id, principal: principal, demand: demand) } else { prolong(id, from: askedAt) }
      silence = nil
    } catch {
      if error.sqlState == .sequenceGeneratorLimitExceeded { return prolong(id, from: askedAt) }
      // One failure proves little: a pause of this process ends a request too. The waiting statements try again.
      try? await loopSleep(milliseconds: 2 * Self.tickMilliseconds)
    }
  }

  private func noteSilence(_ id: ObjectID) {
    let now = Loop.now
    // After a gap nobody has asked, or this process was paused.
    let start = silence.flatMap { now < $0.end + Self.lifeNanoseconds ? $0.start : nil } ?? now
    silence = (start, now)
    guard now >= start + Self.patienceNanoseconds else { return }
    outage = (start, now + Self.lifeNanoseconds)
    prolong(id, from: now - Self.lifeNanoseconds / 2)
    for continuation in waiting.updateValue([], forKey: id) ?? [] { continuation.resume() }
  }

  private func prolong(_ id: ObjectID, from time: UInt64) { ranges[id]?.expiresAt = time + Self.lifeNanoseconds }

  private func endReservation(_ id: ObjectID) {
    resets[id] = nil
    for continuation in waiting.removeValue(forKey: id) ?? [] { continuation.resume() }
  }

  private func reserve(_ id: ObjectID, principal: String, demand: Int64) async throws(SQLError) {
    guard let sequence = metadata.image.sequenceOfAnyone(id) else {
      throw SQLError(.undefinedTable, "could not open relation with OID \(id)")
    }
    let count = max(demand, sequence.cache, nextCount(id))
    let askedAt = Loop.now
    let answer = try await metadata.append(
      AppendRequest(principal: principal, commands: [.reserveSequence(id, count: count)]))
    for event in answer.events.flatMap(\.parts) {
      guard case .sequenceReserved(id, let first, let last, let reserved) = event,
        let current = metadata.image.sequenceOfAnyone(id)
      else { continue }
      if let reset = resets[id], reset > answer.index { continue }
      // What is left stays if the new values follow it.
      let continued = ranges[id].flatMap {
        $0.last &+ $0.increment == first && $0.definition == Self.essence(current) ? $0 : nil
      }
      let left = continued?.remaining ?? 0
      // Every reservation wakes all nodes, so the next one also covers the sessions that have waited for this one.
      let wanted = max(count, Int64(waiting[id]?.count ?? 0) * min(demand, Self.maximumRange))
      ranges[id] = Range(
        next: first &- left &* current.increment, remaining: left + reserved, increment: current.increment,
        nextCount: min(wanted, Self.maximumRange / 2) * 2,
        definition: Self.essence(current), reservedAt: Loop.now, last: last, count: left + reserved,
        expiresAt: current.cache > 1 ? .max : askedAt + Self.lifeNanoseconds, uses: continued?.uses ?? [])
    }
  }

  /// Twice the last range if that was used up within a second, and the used part of one that has just expired. Else one, so that
  /// slow inserts leave no gaps.
  private func nextCount(_ id: ObjectID) -> Int64 {
    guard let range = ranges[id], Loop.now < range.reservedAt + 1_000_000_000 else { return 1 }
    if range.remaining == 0 { return range.nextCount }
    return Loop.now >= range.expiresAt ? min(range.count - range.remaining, Self.maximumRange) : 1
  }

  /// The part of a definition whose change voids reserved values. `resumesAt` changes with setval and RESTART.
  private static func essence(_ sequence: SequenceDefinition) -> SequenceDefinition {
    var essence = sequence
    essence.lastReserved = nil
    return essence
  }
}
