import EventLoop
import Metadata
import MetadataLog
import MetadataWire
import RPC

/// All subscriptions of a node. When there are new records, it serves them connection by connection, so that each
/// connection writes once; later records wait for the next pass. Between two passes, other work gets as much time as
/// the last pass took: a few subscribers get each record at once, a thousand get several at a time, and no subscriber
/// needs its own wake-up.
@LoopActor
final class SubscriptionHub: TurnParticipant {
  /// The subscriptions of one connection.
  private final class Peer {
    let key: ObjectIdentifier
    var subscriptions: [Subscription] = []
    init(_ key: ObjectIdentifier) { self.key = key }
  }

  private struct GroupKey: Hashable {
    var filter: SubscriptionFilter
    var disclosure: Disclosure
  }

  /// The longest pause between two passes.
  private static let maximumPauseNanoseconds: UInt64 = 10_000_000
  /// Under load, records that can wait are passed on this often. Each pass wakes every process of the cluster.
  private static let quietMilliseconds = 100
  /// The number of subscriptions served before the loop checks its sockets again.
  private static let sliceSubscriptions = 128
  /// How often a subscription is checked for a due bookmark or a stall.
  private static let sweepMilliseconds = 250

  private var sealed: [Disclosure: SealedRecords] = [:]
  private(set) var count = 0
  private var peers: [Peer] = []
  private var places: [ObjectIdentifier: Int] = [:]
  private var groups: [GroupKey: FilterGroup] = [:]

  /// The next connection in this pass; nil: there is no pass.
  private var next: Int?
  private var passStart: UInt64 = 0
  private var restUntil: UInt64 = 0
  private var isChanged = false
  private var isScheduled = false
  private var timer: LoopTimer?
  private var quietTimer: LoopTimer?
  private var sweeper: LoopTimer?

  nonisolated init() {}

  // MARK: Subscribers

  func group(_ filter: SubscriptionFilter, _ disclosure: Disclosure) -> FilterGroup {
    let key = GroupKey(filter: filter, disclosure: disclosure)
    if let group = groups[key] { return group }
    let group = FilterGroup(filter, sealed[disclosure] ?? SealedRecords(disclosure))
    (groups[key], sealed[disclosure]) = (group, group.sealed)
    return group
  }

  func add(_ subscription: Subscription) {
    count += 1
    subscription.group.members += 1
    let key = subscription.connection
    if let place = places[key] {
      peers[place].subscriptions.append(subscription)
    } else {
      places[key] = peers.count
      let peer = Peer(key)
      peer.subscriptions = [subscription]
      peers.append(peer)
    }
    if sweeper == nil { sweeper = LoopTimer(everyMilliseconds: Self.sweepMilliseconds) { [self] in sweep() } }
  }

  func remove(_ subscription: Subscription) {
    guard let place = places[subscription.connection],
      let position = peers[place].subscriptions.firstIndex(where: { $0 === subscription })
    else { return }
    count -= 1
    let group = subscription.group
    group.members -= 1
    if group.members == 0 { groups[GroupKey(filter: group.filter, disclosure: group.sealed.disclosure)] = nil }
    peers[place].subscriptions.remove(at: position)
    guard peers[place].subscriptions.isEmpty else { return }
    places[peers[place].key] = nil
    // The last one moves to its position. If this pass would then skip it, another pass follows.
    let last = peers.removeLast()
    if place < peers.count {
      peers[place] = last
      places[last.key] = place
      if let next, place < next { isChanged = true }
    }
    if count == 0 {
      sweeper?.cancel()
      sweeper = nil
    }
  }

  /// Bytes buffered for subscribers; bounded for each of them.
  var heldBytes: Int {
    peers.reduce(0) { $0 + $1.subscriptions.reduce(0) { $0 + $1.heldBytes } }
  }

  /// The lag of the slowest subscriber, in records.
  func highestLag(at index: UInt64) -> UInt64 {
    var highest: UInt64 = 0
    for peer in peers {
      for subscription in peer.subscriptions { highest = max(highest, index - min(index, subscription.position)) }
    }
    return highest
  }

  /// The number of subscribers that lag by more records than this.
  func lagging(by records: UInt64, at index: UInt64) -> Int {
    peers.reduce(0) { sum, peer in
      sum + peer.subscriptions.count { index - min(index, $0.position) > records }
    }
  }

  // MARK: Passes

  /// There are new records, or something else for which subscriptions wait.
  func changed() {
    isChanged = true
    guard count > 0, next == nil, timer == nil, !isScheduled else { return }
    let now = Loop.now
    guard now < restUntil else {
      // Everything applied in this turn goes into one pass.
      isScheduled = true
      return Loop.callAtEndOfTurn(self)
    }
    timer = LoopTimer(afterMilliseconds: Int((restUntil - now + 999_999) / 1_000_000)) { [self] in
      timer = nil
      begin()
    }
  }

  /// There are new records that can wait.
  func changedQuietly() {
    guard quietTimer == nil else { return }
    let waited = Int((Loop.now - passStart) / 1_000_000)
    guard waited < Self.quietMilliseconds else { return changed() }
    quietTimer = LoopTimer(afterMilliseconds: Self.quietMilliseconds - waited) { [self] in
      quietTimer = nil
      changed()
    }
  }

  func endOfTurn() {
    isScheduled = false
    begin()
  }

  private func begin() {
    guard next == nil else { return }
    isChanged = false
    passStart = Loop.now
    next = 0
    slice()
  }

  private func slice() {
    var served = 0
    while let place = next, place < peers.count, served < Self.sliceSubscriptions {
      next = place + 1
      let subscriptions = peers[place].subscriptions
      served += subscriptions.count
      for subscription in subscriptions { subscription.pump() }
    }
    // Queued messages are sent at the end of this turn; the time for that counts as part of the pass.
    timer = LoopTimer(afterMilliseconds: 0) { [self] in
      timer = nil
      if let next, next < peers.count { slice() } else { finish() }
    }
  }

  private func finish() {
    next = nil
    let now = Loop.now
    restUntil = now + min(now - passStart, Self.maximumPauseNanoseconds)
    if isChanged { changed() }
  }

  /// Many connections are spread over the interval, so that they are not all served in one turn.
  private func sweep() {
    for start in stride(from: 0, to: peers.count, by: Self.sliceSubscriptions) {
      let part = Array(peers[start...].prefix(Self.sliceSubscriptions))
      LoopTimer(afterMilliseconds: Self.sweepMilliseconds * start / peers.count) {
        for subscription in part.flatMap(\.subscriptions) { subscription.sweep() }
      }
    }
    if next == nil { for group in groups.values { group.rest() } }
  }
}
