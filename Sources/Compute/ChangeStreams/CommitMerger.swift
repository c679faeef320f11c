import Coordination
import EventLoop
import Metadata
import MetadataClient
import SQLTypes

/// Merges the commits of all shards, and the records of the metadata log, in the order of their timestamps. Commits with equal
/// timestamps are one transaction.
@LoopActor
final class CommitMerger {
  struct Commit {
    var timestamp: Timestamp
    var lsn: UInt64
    /// The LSNs of its changes lie below this one.
    var changesEnd: UInt64
    /// Microseconds since 1970.
    var time: Int64
    /// About the size of its changes.
    var lengthBytes: UInt64
    /// The tables with rows that it empties.
    var truncated: [ObjectID]
    /// Whether it is a TRUNCATE … RESTART IDENTITY outside a transaction block.
    var restartsIdentity: Bool
    /// The same for CASCADE.
    var cascades: Bool
    /// The DDL of its transactions, if their changes are labelled.
    var definitions: [(id: GlobalTransactionID, steps: [TransactionDefinitions.Step])]
    /// The metadata before it, after it, and as the shards knew them when it wrote.
    var before: Image
    var image: Image
    var writtenImage: Image
  }

  /// With this many records waiting, it makes the shards pass them.
  private static let waitingRecords = 128

  let changed = WakeUp()
  private let shards: ShardStreams
  private let start: StreamPosition
  private var tails: [ShardTail] = []
  private var records: ArraySlice<MetadataClient.Change> = []
  private let room = WakeUp()
  private var reading: Task<Void, Never>?
  private var failure: SQLError?
  /// The metadata as of the commits so far, and the last record of them.
  private var image: Image
  private var last: MetadataClient.Change?
  private var truncated: [ObjectID] = []
  /// The last record may have committed changes to tablets that it also drops. These shards had tablets before it.
  private var leftShards: Set<ShardID> = []
  /// All commits up to it have been taken, and later ones get at least this LSN.
  private var through: Timestamp
  private(set) var nextLSN: UInt64

  /// - Parameter image: at the position's timestamp.
  init(after position: StreamPosition, _ image: Image, _ shards: ShardStreams) {
    (self.shards, self.image, start, through, nextLSN) = (shards, image, position, position.timestamp, position.lsn)
    followShards()
    reading = LoopActor.start { [self] in await readRecords() }
  }

  func stop() {
    reading?.cancel()
    room.wake()
    for tail in tails { tail.stop() }
  }

  /// Where to start again for the commits that have not been taken.
  var position: StreamPosition {
    var places = start.places.filter { image.shards[$0.key] != nil }
    for tail in tails { places[tail.shard] = tail.place(after: through) }
    return StreamPosition(lsn: nextLSN, timestamp: through, places: places)
  }

  /// The next commit; nil if it is not known yet. Take all its pieces and `finish` it before the next call.
  func next() throws(SQLError) -> Commit? {
    if let failure { throw failure }
    try dropRemovedShards()
    while true {
      let known =
        tails.compactMap(\.firstTimestamp) + (truncated.isEmpty ? [] : [Timestamp(metadataIndex: image.index)])
      let (first, record) = (known.min(), records.first.map { Timestamp(metadataIndex: $0.after.index) })
      if let record, record <= first ?? .never {
        let isUrgent = first != nil || records.count >= Self.waitingRecords || records.contains(where: matters)
        guard haveReached(record, closes: isUrgent) else { break }
        try take(records.removeFirst())
      } else {
        guard let first, first.metadataIndex <= image.index, haveReached(first, closes: true) else { break }
        return commit(at: first)
      }
    }
    passIdleTime()
    return nil
  }

  /// The next piece of the commit, with its shard; nil after the last.
  func nextPiece(of commit: Commit, for receiver: any MessageReceiver) async throws(SQLError)
    -> (shard: ShardID, piece: ShardTail.Piece)?
  {
    try await receiver.serve(waits: false)
    for tail in busyTails {
      while tail.first == nil, tail.closed < commit.timestamp {
        guard !tail.isLost else { throw lost(tail.shard) }
        try await receiver.serve(waits: true)
      }
      guard let piece = tail.first, tail.firstTimestamp == commit.timestamp else { continue }
      tail.removeFirst()
      return (tail.shard, piece)
    }
    return nil
  }

  /// Call it once the commit is sent: the client may then confirm the position after it.
  func finish(_ commit: Commit) { (through, nextLSN) = (max(through, commit.timestamp), commit.lsn + 1) }

  /// Whether all shards have reached the timestamp.
  private func haveReached(_ timestamp: Timestamp, closes: Bool) -> Bool {
    let behind = busyTails.filter { !$0.hasReached(timestamp) }
    guard closes, !behind.isEmpty else { return behind.isEmpty }
    let latest = tails.reduce(max(timestamp, Timestamp(metadataIndex: records.last?.after.index ?? 0))) {
      max($0, $1.latest)
    }
    for tail in behind { tail.close(at: latest) }
    return false
  }

  private func commit(at timestamp: Timestamp) -> Commit {
    let isDecided = timestamp.microseconds == 0
    let time = isDecided ? last?.record?.timeMicroseconds ?? 0 : Int64(clamping: timestamp.microseconds)
    let before = isDecided ? last?.before ?? image : image
    defer { truncated = [] }
    let length = tails.reduce(UInt64(0)) { $0 + ($1.firstTimestamp == timestamp ? $1.first?.commitBytes ?? 0 : 0) }
    let range = LSNRange(image)
    let least = max(nextLSN, range?.first ?? timestamp.lsn(recordMicroseconds: time))
    let (lsn, changesEnd) = (isDecided ? nil : range?.commit(lengthBytes: length, from: nextLSN)) ?? (least, least)
    return Commit(
      timestamp: timestamp, lsn: lsn, changesEnd: changesEnd, time: time, lengthBytes: length,
      truncated: truncated, restartsIdentity: !truncated.isEmpty && last?.restartsIdentity == true,
      cascades: !truncated.isEmpty && last?.record?.events.truncatesWithCascade == true,
      definitions: isDecided ? last?.committedDefinitions ?? [] : [], before: before, image: image,
      writtenImage: before.transactions.definitions.isEmpty ? before : before.withTabletsOfTransactions)
  }

  /// Moves on to where all shards are known to have no commits.
  private func passIdleTime() {
    guard truncated.isEmpty, tails.allSatisfy({ $0.first == nil }), let closed = busyTails.map(\.closed).min(),
      closed > through, closed.metadataIndex == image.index
    else { return }
    let passed = LSNRange(image)?.first ?? closed.lsn(recordMicroseconds: last?.record?.timeMicroseconds ?? 0)
    (through, nextLSN) = (closed, max(nextLSN, passed + 1))
  }

  // MARK: Shards

  /// A shard that has lost all its tablets is not waited for.
  private var busyTails: [ShardTail] {
    tails.filter { $0.first != nil || image.tabletCounts[$0.shard] != nil || leftShards.contains($0.shard) }
  }

  /// A shard is read from the time at which it has had tablets, if a publication can include them.
  private func followShards() {
    for shard in leftShards.union(image.tabletCounts.keys).sorted()
    where image.capabilities(of: shard).streamsChanges && !tails.contains(where: { $0.shard == shard }) {
      let position = StreamPosition(lsn: nextLSN, timestamp: through, places: start.places)
      tails.append(ShardTail(shard, after: position, shards, changed: changed))
    }
    tails.sort { $0.shard < $1.shard }
  }

  private func dropRemovedShards() throws(SQLError) {
    for tail in tails where tail.isLost || shards.client.image.shards[tail.shard] == nil {
      guard image.tabletCounts[tail.shard] == nil, !tail.isLost else { throw lost(tail.shard) }
      tail.stop()
      tails.removeAll { $0 === tail }
    }
  }

  private func lost(_ shard: ShardID) -> SQLError { .lostChanges("shard \(shard) no longer has the log that it needs") }

  // MARK: Records

  private func readRecords() async {
    var iterator = shards.client.records(from: .after(image.index), bufferedSteps: 16).makeAsyncIterator()
    do throws(MetadataError) {
      while let change = try await iterator.next(isolation: #isolation) {
        records.append(change)
        changed.wake()
        while records.count >= 2 * Self.waitingRecords, !Task.isCancelled { await room.wait(milliseconds: 1000) }
      }
    } catch {
      failure = SQLError(.connectionFailure, "the metadata log cannot be read", detail: "\(error)")
    }
  }

  /// Whether the stream must pass a record although no commit waits.
  private func matters(_ change: MetadataClient.Change) -> Bool {
    guard change.record?.isOnlyOutcomes != true else { return false }
    return !change.truncatedTables.isEmpty
      || Set(change.after.tabletCounts.keys) != Set(change.before.tabletCounts.keys)
  }

  private func take(_ change: MetadataClient.Change) throws(SQLError) {
    guard change.record != nil else { throw .lostChanges("the metadata log no longer has the records that it needs") }
    guard nextLSN <= LSNRange(change.after)?.first ?? .max else {
      throw .lostChanges("there are more commits than LSNs before record \(change.after.index) of the metadata log")
    }
    (image, last, truncated) = (change.after, change, change.truncatedTables)
    leftShards =
      change.committedDefinitions.isEmpty ? [] : Set(change.before.withTabletsOfTransactions.tabletCounts.keys)
    if !change.after.hasCatalog(of: change.before) || !leftShards.isEmpty { followShards() }
    if records.count <= Self.waitingRecords { room.wake() }
  }
}

extension MetadataClient.Change {
  fileprivate var committedDefinitions: [(id: GlobalTransactionID, steps: [TransactionDefinitions.Step])] {
    guard !before.transactions.definitions.isEmpty, after.featureLevel >= FeatureLevel.orderedChanges else { return [] }
    return (record?.events ?? []).compactMap { event in
      guard case .transaction(.decided(let id, .commit, _)) = event else { return nil }
      return before.transactions.definitions[id].map { (id, $0.steps) }
    }
  }

  fileprivate var restartsIdentity: Bool {
    let events = record?.events ?? []
    return events.contains { if case .tabletCleared = $0 { true } else { false } }
      && events.contains { if case .sequenceValueSet = $0 { true } else { false } }
  }

  /// TRUNCATE clears a table's tablets, or in a transaction block gives it new ones. So does a split, which is a migration.
  fileprivate var truncatedTables: [ObjectID] {
    let events = record?.events ?? []
    let tablets = events.compactMap { event -> TabletID? in
      switch event {
      case .tabletCleared(let id, _): id
      case .tabletDropped(let id): id
      default: nil
      }
    }
    let replayed = committedDefinitions.flatMap(\.steps).flatMap(\.truncatedTables)
    guard !tablets.isEmpty else { return replayed }
    let reshaped = events.compactMap { event -> ObjectID? in
      guard case .migration(let step) = event, after.migrations.open[step.migrationID]?.phase != .failed else {
        return nil
      }
      return before.migrations.open[step.migrationID]?.plan.options.reshaping?.tableID
    }
    return Set(tablets.compactMap { before.tablets[$0]?.tableID }).subtracting(reshaped).filter {
      after.tables[$0] != nil
    }.union(replayed).sorted()
  }
}

extension SQLError.Cause {
  static let lostChanges = Self("lost_changes")
}

extension SQLError {
  /// The error after which a slot is invalid.
  static func lostChanges(_ reason: String) -> SQLError {
    SQLError(
      .objectNotInPrerequisiteState, "the replication slot has lost changes", detail: reason,
      hint: "Drop the slot, create a new one, and copy the tables again."
    ).caused(by: .lostChanges)
  }
}
