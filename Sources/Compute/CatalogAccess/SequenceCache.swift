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
/// Values rise with time over all loops: a range expires once it is old and another loop has reserved later values. A loop that is
/// alone with a sequence keeps its range, and so leaves no gap.
@LoopActor
package final class SequenceCache {
  /// Maximum number of values that are reserved ahead of need.
  private static let maximumRange: Int64 = 1024
  /// When a range becomes old. The rest of a second is for the news of other reservations.
  private static let lifeMilliseconds = 800
  /// How long statements wait for the log before they use an expired range. It covers an election.
  private static var patienceMilliseconds: Int { RoundTrip.extend(1000) }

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
    /// Set by a timer, so that `upcoming` and `cached` agree within one turn of the loop.
    var isOld = false
  }

  private let metadata: any MetadataAccess
  private var ranges: [ObjectID: Range] = [:]
  /// Sessions that wait for a reservation in progress, by sequence, instead of making another one.
  private var waiting: [ObjectID: [UnsafeContinuation<Void, Never>]] = [:]
  /// The timers that make ranges old.
  private var aging: [ObjectID: LoopTimer] = [:]
  /// Indexes of records that reset a sequence while it was being reserved.
  private var resets: [ObjectID: UInt64] = [:]

  /// Sequences of AUTO_INCREMENT columns that this node has advanced past the highest value in their table.
  package var caughtUp: Set<ObjectID> = []

  package init(metadata: any MetadataAccess) {
    self.metadata = metadata
    metadata.observeSequences { [weak self] sequence, index in self?.reset(sequence, at: index) }
  }

  /// Discards reserved values. TRUNCATE … RESTART IDENTITY and setval may leave the definition unchanged, so comparing
  /// definitions is not enough.
  private func reset(_ sequence: ObjectID?, at index: UInt64) {
    for id in sequence.map({ [$0] }) ?? Array(waiting.keys) where waiting[id] != nil { resets[id] = index }
    if let sequence { discard(sequence) } else { (ranges, caughtUp) = ([:], []) }
  }

  /// Gives up the reserved values, and what is known about the rows.
  package func discard(_ id: ObjectID) {
    ranges[id] = nil
    caughtUp.remove(id)
  }

  /// How many consecutive values can be handed out.
  package func available(_ id: ObjectID) -> Int64 {
    let (count, isExpired) = unused(id)
    return isExpired ? 0 : count
  }

  private func unused(_ id: ObjectID) -> (count: Int64, isExpired: Bool) {
    guard let range = ranges[id], let sequence = metadata.image.sequenceOfAnyone(id),
      range.definition == Self.essence(sequence)
    else { return (0, false) }
    return (range.remaining, range.isOld && sequence.cache == 1 && sequence.lastReserved != range.last)
  }

  /// Skips the reserved values up to one that a row was given by hand.
  ///
  /// - Returns: how many more have to be reserved to get there; nil if none.
  package func pass(_ value: Int64, _ id: ObjectID) -> Int64? {
    guard let sequence = metadata.image.sequenceOfAnyone(id), sequence.increment == 1, sequence.minimum > 0,
      value <= sequence.maximum
    else { return nil }
    if let range = ranges[id], value >= range.next {
      let skipped = min(range.remaining, value &- range.next &+ 1)
      ranges[id]?.next &+= skipped
      ranges[id]?.remaining -= skipped
    }
    let last = sequence.lastReserved ?? sequence.resumesAt - 1
    return value > last ? value - last : nil
  }

  /// How many values of all sequences it has handed out.
  package private(set) var givenCount = 0

  /// The next reserved value; nil if the log must be asked.
  package func cached(_ id: ObjectID) -> Int64? {
    guard available(id) > 0, var range = ranges[id] else { return nil }
    let value = range.next
    range.remaining -= 1
    if range.remaining > 0 { range.next += range.increment }
    ranges[id] = range
    givenCount &+= 1
    return value
  }

  /// What `cached` would return.
  package func upcoming(_ id: ObjectID) -> Int64? { available(id) > 0 ? ranges[id]?.next : nil }

  /// The next value.
  ///
  /// - Parameter demand: how many values the statement needs; they are reserved together.
  /// - Throws: 2200H at the end of the sequence.
  package func next(_ id: ObjectID, principal: String, demand: Int64 = 1) async throws(SQLError) -> Int64 {
    while true {
      if let value = cached(id) { return value }
      try await extend(id, principal: principal, demand: demand)
    }
  }

  /// Reserves more values, or waits for another session that does.
  package func extend(_ id: ObjectID, principal: String, demand: Int64) async throws(SQLError) {
    guard waiting[id] == nil else { return await withUnsafeContinuation { waiting[id]?.append($0) } }
    waiting[id] = []
    if case (1..., true) = unused(id) {
      return await withUnsafeContinuation {
        waiting[id]?.append($0)
        LoopActor.start { await self.replace(id, principal: principal, demand: demand) }
      }
    }
    defer { endReservation(id) }
    try await reserve(id, principal: principal, demand: demand)
  }

  /// Replaces an expired range. If the log does not answer, or the sequence is at its end, the range is used rather than failing.
  private func replace(_ id: ObjectID, principal: String, demand: Int64) async {
    let patience = LoopTimer(afterMilliseconds: Self.patienceMilliseconds) { [self] in
      ranges[id]?.isOld = false
      for continuation in waiting.updateValue([], forKey: id) ?? [] { continuation.resume() }
    }
    do { try await reserve(id, principal: principal, demand: demand) } catch {
      makeOld(id, afterMilliseconds: Self.lifeMilliseconds)
    }
    patience.cancel()
    endReservation(id)
  }

  private func endReservation(_ id: ObjectID) {
    resets[id] = nil
    for continuation in waiting.removeValue(forKey: id) ?? [] { continuation.resume() }
  }

  private func makeOld(_ id: ObjectID, afterMilliseconds delay: Int) {
    ranges[id]?.isOld = false
    aging[id]?.cancel()
    aging[id] = LoopTimer(afterMilliseconds: delay) { [self] in
      ranges[id]?.isOld = true
      aging[id] = nil
    }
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
      let left = ranges[id].map { $0.next &+ $0.remaining &* $0.increment } == first ? unused(id).count : 0
      ranges[id] = Range(
        next: first &- left &* current.increment, remaining: left + reserved, increment: current.increment,
        nextCount: min(count, Self.maximumRange / 2) * 2,
        definition: Self.essence(current), reservedAt: Loop.now, last: last, count: left + reserved)
      // Others may have overtaken it since the request. The statements that have waited still get their values.
      makeOld(id, afterMilliseconds: max(100, Self.lifeMilliseconds - Int((Loop.now - askedAt) / 1_000_000)))
    }
  }

  /// Twice the last range if that was used up within a second, and the used part of one that has just expired. Else one, so that
  /// slow inserts leave no gaps.
  private func nextCount(_ id: ObjectID) -> Int64 {
    guard let range = ranges[id], Loop.now < range.reservedAt + 1_000_000_000 else { return 1 }
    if range.remaining == 0 { return range.nextCount }
    return range.isOld ? min(range.count - range.remaining, Self.maximumRange) : 1
  }

  /// The part of a definition whose change voids reserved values. `resumesAt` changes with setval and RESTART.
  private static func essence(_ sequence: SequenceDefinition) -> SequenceDefinition {
    var essence = sequence
    essence.lastReserved = nil
    return essence
  }
}
