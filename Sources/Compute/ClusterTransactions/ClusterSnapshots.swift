import Cancellation
import CatalogAccess
import Coordination
import EventLoop
import Metadata
import RPC
import Plans
import SQLTypes
import ShardClient
import StorageModel

/// A moment as of which shards are read. They keep what it needs as long as it exists.
@LoopActor
package final class ClusterSnapshot {
  package let timestamp: Timestamp
  /// The shards whose acknowledged commits it is known to cover.
  package let asked: Set<ShardID>
  /// The terms of their leaders, as far as they are known.
  package let terms: [ShardID: UInt64]
  private let takenAt = Loop.now
  /// Set for a transaction that only reads, such as a dump.
  package var isLikelyLong = false
  /// Keeps the snapshot alive from which this one was made.
  private var original: ClusterSnapshot?
  /// The metadata as this node knew them, which may be some records before the timestamp.
  private let image: Image
  /// The first that it has known of at the timestamp or after it. Routes that both have are those of the timestamp.
  fileprivate var laterImage: Image?
  /// Set if any replica may read it. It lacks the shards that did not answer.
  package fileprivate(set) var points: [ShardID: ReplicaPoint]?
  /// Set for `kunlog.as_of`: its moment, in microseconds since 1970.
  package private(set) var pastMicroseconds: Int64?
  /// The catalog of that moment, if this node has it.
  private var pastCatalog: Image?

  fileprivate init(_ timestamp: Timestamp, asked: Set<ShardID>, terms: [ShardID: UInt64], _ image: Image) {
    (self.timestamp, self.asked, self.terms, self.image) = (timestamp, asked, terms, image)
  }

  /// The same without the commits after a time, in microseconds since 1970.
  ///
  /// - Parameter past: the metadata of that time, if tablets have moved since.
  func limited(to time: Int64, _ past: Image?, catalog: Image?) -> ClusterSnapshot {
    let past = past.flatMap { $0.index < image.index ? $0 : nil }
    let limited = ClusterSnapshot(timestamp, asked: asked, terms: terms, past ?? image)
    (limited.laterImage, limited.original) = (past ?? laterImage, self)
    (limited.pastMicroseconds, limited.pastCatalog) = (time, catalog)
    limited.points = points?.mapValues {
      ReplicaPoint(firstIndex: $0.firstIndex, lastIndex: $0.lastIndex, timeMicroseconds: UInt64(clamping: time))
    }
    return limited
  }

  /// Whether it is the other one, or made from it.
  func stems(from other: ClusterSnapshot) -> Bool { self === other || original === other }

  /// Whether shards should keep versions of tablets for it, which costs their writers a copy of each page.
  fileprivate var isLong: Bool { Loop.now - takenAt > (isLikelyLong ? 20 : 500) * 1_000_000 }

  package var isTooOld: Bool { Loop.now - takenAt > UInt64(SnapshotAge.maximumMilliseconds) * 1_000_000 }

  /// What pg_export_snapshot() returns: the timestamp, a digest of the routes, whether all shards were asked,
  /// and pairs of a shard and its term.
  package var name: String {
    let isComplete = image.shards.values.allSatisfy { $0.replicas.isEmpty || asked.contains($0.id) }
    let pairs = terms.sorted { $0.key < $1.key }.flatMap { [UInt64($0.key.rawValue), $0.value] }
    return ([timestamp.metadataIndex, timestamp.microseconds, image.routesDigest, isComplete ? 1 : 0] + pairs)
      .map { String($0, radix: 16, uppercase: true) }.joined(separator: "-")
  }

  /// Gives a tablet the route that it had at the timestamp, if that is known.
  package func routes(in newest: Image) -> (TabletTarget) -> TabletTarget {
    { [image, laterImage] present in
      guard let route = image.tablets[present.tabletID], route.epoch < present.epoch, route.copies.isEmpty,
        laterImage?.tablets[present.tabletID]?.epoch == route.epoch
      else { return present }
      var former = present
      (former.shardID, former.epoch, former.copies, former.isFormer) = (route.shardID, route.epoch, [], true)
      if let old = image.tables[route.tableID], old.definitionIndex != present.definitionIndex,
        let new = newest.tables[old.id], new.definitionIndex == present.definitionIndex, new.isStored(like: old),
        !GlobalIndexes(newest).states(of: old.id).isEmpty,
        newest.migrations.hasBegun(with: route, before: new.definitionIndex)
      {
        // A global index has given the table a new `definitionIndex` since the tablet left, but the same columns.
        former.definitionIndex = old.definitionIndex
      }
      return former
    }
  }

  /// The image with the tablets that these tables had at the timestamp; nil if none was split or merged since. `routes` finds them.
  ///
  /// - Parameter isUsed: whether the transaction has used a tablet. Then it must see what is there.
  package func beforeSplits(of tables: some Sequence<ObjectID>, in present: Image, isUsed: (TabletID) -> Bool) -> Image?
  {
    guard !present.hasCatalog(of: image) else { return nil }
    var result: Image?
    for id in tables {
      guard let former = image.tabletsOfTable[id], former != present.tabletsOfTable[id],
        laterImage?.tabletsOfTable[id] == former,
        case let new = present.tablets(of: id).filter({ !former.contains($0.id) }),
        new.allSatisfy({ $0.epoch > 1 && !isUsed($0.id) })
      else { continue }
      result = result ?? present
      for tablet in new { result?.apply(.tabletDropped(tablet.id), at: present.index) }
      for var tablet in image.tablets(of: id) where present.tablets[tablet.id] == nil {
        tablet.epoch += 1
        result?.apply(.tabletCreated(tablet), at: present.index)
      }
    }
    return result
  }

  /// For a past moment, the image in which only those indexes of the tables are unique that were so then; nil if all were. The
  /// planner relies on uniqueness.
  package func beforeUniqueIndexes(of tables: some Sequence<ObjectID>, in present: Image) -> Image? {
    guard pastMicroseconds != nil, pastCatalog?.hasCatalog(of: present) != true else { return nil }
    var result: Image?
    for var index in tables.flatMap(present.indexes(of:))
    where index.isAlwaysUnique && !index.isRowKey && pastCatalog?.indexes[index.id]?.isAlwaysUnique != true {
      index.isUnique = false
      result = result ?? present
      result?.apply(.indexAltered(index), at: present.index)
    }
    return result
  }

  /// Whether the global index was readable at the timestamp, on the routes that the source names.
  package func hasEntries(of source: EntrySource) -> Bool {
    // The timestamp of a past moment is later than that moment.
    pastMicroseconds == nil && source.global.hasAllEntries(at: timestamp.metadataIndex)
      && source.entries.leaves.allSatisfy {
        image.tablets[$0.tabletID]?.epoch == $0.epoch && (points == nil || points?[$0.shardID] != nil)
      }
  }

  /// Whether one of the tablets has moved since, or comes from a later split.
  package func predatesRoute(of fragments: [ShardFragment]) -> Bool {
    fragments.contains {
      $0.tablets.contains { tablet in image.tablets[tablet.id]?.epoch ?? 1 < tablet.epoch }
    }
  }
}

extension MigrationTable {
  /// Whether the last migration that started from this route did so before the record.
  fileprivate func hasBegun(with route: TabletDefinition, before index: UInt64) -> Bool {
    let own = (Array(open.values) + Array(ended.values)).filter {
      $0.plan.sourceTablets.contains(route.id) && ($0.plan.tabletID != route.id || $0.plan.epoch == route.epoch)
    }
    return own.allSatisfy { $0.startedIndex < index }
  }
}

/// Holds the snapshot that some queries share. The first of them takes it.
@LoopActor
package final class SharedSnapshot {
  package var snapshot: ClusterSnapshot?

  package init() {}
}

/// Takes snapshots: asks the shards for their clocks, all at once, and takes the highest. That covers every commit that was
/// acknowledged before, whatever the machines' clocks say.
@LoopActor
package final class ClusterSnapshots {
  /// A transaction does not wait longer for a shard that it may never read. The first question may have to connect to two
  /// replicas, and the leader may have to ask its followers.
  private static let patienceMilliseconds = 1000
  /// Shards keep their history for 3 s after a question.
  private static let renewalMilliseconds = 1000
  /// How often it looks for snapshots that have become long.
  private static let lookMilliseconds = 25
  private static let mostLongSnapshots = 32

  /// Queries share only questions about the same tablets, so that none waits for a prepared transaction on other tables.
  private struct Topic: Hashable {
    let shard: ShardID
    let tablets: [TabletID]
  }

  private struct Weak { weak var snapshot: ClusterSnapshot? }

  private let shards: any ShardAccess
  private let metadata: any MetadataAccess
  private let counter: HoldingCounter
  private var lasting: [Weak] = []
  private var renewal: LoopTimer?
  /// Whether the timer fires only for renewals, because no snapshot is left that could become long.
  private var areAllLong = false
  private var lastRenewal: (time: UInt64, long: [Timestamp]) = (0, [])
  /// Shards that have let a question wait too long. Nobody waits for them until they answer.
  private var silent: Set<ShardID> = []
  private let rounds = SharedRounds<ClusterSnapshot>()
  private var tabletRounds: [Topic: SharedRounds<SQLError?>] = [:]
  package var backoff = GuessBackoff()

  package init(shards: any ShardAccess, metadata: any MetadataAccess, counter: HoldingCounter) {
    self.shards = shards
    self.metadata = metadata
    self.counter = counter
  }

  /// A snapshot for reading these tablets at once.
  package func take(of tablets: [ShardID: [TabletID]], _ scope: CancellationScope) async throws(AttemptFailure)
    -> ClusterSnapshot
  {
    counter.took(.clusterSnapshot)
    defer { counter.gaveBack(.clusterSnapshot) }
    let readers = tablets.sorted { $0.key < $1.key }.map { shard, tablets in
      ShardReader(
        request(ClockQuestion(tablets: tablets), shard), shards: shards, scope: scope)
    }
    defer { for reader in readers { reader.close() } }
    for reader in readers { _ = try await failingAsync { () throws(SQLError) in try await reader.next() } }
    return snapshot(asked: Set(tablets.keys))
  }

  /// The same for a query that may read only a few of the tablets. It shares its questions with other queries.
  package func take(ofCandidates tablets: [ShardID: [TabletID]], _ scope: CancellationScope)
    async throws(AttemptFailure) -> ClusterSnapshot
  {
    guard tablets.count > 2 else { return try await take(of: tablets, scope) }
    let failure = try await failingAsync { () throws(SQLError) in
      try await self.wait(scope) { await self.ask(about: tablets) }
    }
    if let failure { throw .failed(failure) }
    return snapshot(asked: Set(tablets.keys))
  }

  /// Returns when all shards have answered, or one has failed.
  private func ask(about tablets: [ShardID: [TabletID]]) async -> SQLError? {
    await withUnsafeContinuation { (continuation: UnsafeContinuation<SQLError?, Never>) in
      var (waiter, left) = (Optional(continuation), tablets.count)
      for topic in tablets.map({ Topic(shard: $0.key, tablets: $0.value) }) {
        let rounds = tabletRounds[topic] ?? SharedRounds()
        tabletRounds[topic] = rounds
        rounds.join(shardCount: tablets.count) {
          await self.ask(about: topic)
        } then: { failure in
          left -= 1
          if left == 0 || failure != nil { waiter.take()?.resume(returning: failure) }
        }
      }
    }
  }

  private func ask(about topic: Topic) async -> SQLError? {
    let call = shards.execute(request(ClockQuestion(tablets: topic.tablets), topic.shard))
    do { while try await call.next() != nil {} } catch { return error.sqlError(on: topic.shard) }
    return nil
  }

  /// A snapshot at this loop's clock, for which no shard is asked. A tablet with a later commit refuses it, so the rows that are
  /// returned are both the newest and of one moment. nil if the term of a leader is unknown.
  package func guess(for wanted: [ShardID]) -> ClusterSnapshot? {
    let (image, terms) = (metadata.image, terms(of: wanted))
    guard image.featureLevel >= FeatureLevel.scaling, wanted.allSatisfy({ terms[$0] != nil }) else { return nil }
    return ClusterSnapshot(clock(after: image), asked: [], terms: terms, image)
  }

  /// A snapshot of all shards, for a transaction. Sessions that wait at the same time get the same.
  package func take(_ scope: CancellationScope) async throws(SQLError) -> ClusterSnapshot {
    try await wait(scope) { [self] in
      await withUnsafeContinuation { continuation in
        rounds.join(shardCount: metadata.image.shards.count) { [self] in
          // A timestamp from wall clocks is more likely to cover the commits of a shard that is not asked.
          await takeNow(proposing: silent.isEmpty && metadata.featureLevel >= FeatureLevel.scaling)
        } then: {
          continuation.resume(returning: $0)
        }
      }
    }
  }

  /// A snapshot of all shards whose timestamp follows their wall clocks, even if nothing is committed.
  package func takeTimed(_ scope: CancellationScope) async throws(SQLError) -> ClusterSnapshot {
    try await wait(scope) { await self.takeNow(proposing: false) }
  }

  private func takeNow(proposing: Bool) async -> ClusterSnapshot {
    let answers = await ask(
      Set(all).subtracting(silent), proposing ? ClockQuestion(.proposes) : ClockQuestion(),
      telling: proposing ? clock(after: metadata.image) : nil)
    let snapshot = snapshot(asked: Set(answers.keys))
    LoopActor.start { [metadata, weak snapshot, index = snapshot.timestamp.metadataIndex] in
      if (try? await metadata.wait(for: index)) != nil { snapshot?.laterImage = metadata.image }
    }
    // A shard whose clock is behind would put into the snapshot what other compute nodes commit after its first statement.
    let behind = snapshot.asked.filter { shards.askedClock(of: $0) < snapshot.timestamp }
    if !behind.isEmpty { _ = await ask(behind, ClockQuestion(.onlyTells), telling: snapshot.timestamp) }
    return snapshot
  }

  /// The snapshot at the last record of a later image. Shards keep its commits, because they keep those of the earlier one.
  package func advance(_ earlier: ClusterSnapshot, to image: Image) -> ClusterSnapshot {
    let snapshot = ClusterSnapshot(
      Timestamp(metadataIndex: image.index), asked: earlier.asked, terms: earlier.terms, image)
    snapshot.laterImage = image
    shards.observe(snapshot.timestamp)
    keep(snapshot)
    return snapshot
  }

  /// A snapshot that any replica can read. The leaders say where it begins in their logs, then where it ends.
  func takeForReplicas() async -> ClusterSnapshot {
    let first = await ask(Set(all).subtracting(silent), ClockQuestion(), catchingUp: metadata.schemaIndex)
    let snapshot = snapshot(asked: Set(first.keys))
    let last = await ask(snapshot.asked, ClockQuestion(closes: snapshot.timestamp))
    snapshot.points = [:]
    // Followers do not check routes, so those of the timestamp must be known here.
    guard (try? await metadata.wait(for: snapshot.timestamp.metadataIndex)) != nil else { return snapshot }
    snapshot.laterImage = metadata.image
    for (shard, index) in last {
      snapshot.points?[shard] = first[shard].map { ReplicaPoint(firstIndex: $0, lastIndex: index) }
    }
    return snapshot
  }

  /// A cancelled statement stops waiting. Its questions go on, because other sessions may share them.
  private func wait<Answer: Sendable>(
    _ scope: CancellationScope, for question: @escaping @LoopActor @Sendable () async -> Answer
  ) async throws(SQLError) -> Answer {
    counter.took(.clusterSnapshot)
    defer { counter.gaveBack(.clusterSnapshot) }
    guard let answer = await scope.answer(question) else {
      throw scope.reason(for: SQLError(.queryCanceled, "canceling statement"))
    }
    return answer
  }

  /// Returns the shards that have answered in time, with the last entries that they had applied.
  private func ask(
    _ wanted: Set<ShardID>, _ question: ClockQuestion, telling clock: Timestamp? = nil, catchingUp index: UInt64 = 0
  )
    async -> [ShardID: UInt64]
  {
    let round = Round(waitingFor: wanted)
    for shard in wanted {
      ask(question, shard, telling: clock, catchingUp: index) { round.answered(shard, appliedIndex: $0) }
    }
    await round.end(afterMilliseconds: RoundTrip.extend(Self.patienceMilliseconds, trips: 8))
    for shard in round.waiting where silent.insert(shard).inserted { awaitReturn(of: shard) }
    return round.asked
  }

  /// The snapshot that a session of any compute node has exported.
  ///
  /// - Parameter present: a new one. A later timestamp would move the shards' clocks beyond the metadata log.
  package func find(_ name: String, before present: ClusterSnapshot) async throws(SQLError) -> ClusterSnapshot {
    let numbers = name.split(separator: "-", omittingEmptySubsequences: false).map { UInt64($0, radix: 16) }
    guard numbers.count >= 4, numbers.count.isMultiple(of: 2), !numbers.contains(nil), let index = numbers[0],
      let microseconds = numbers[1], let digest = numbers[2],
      case let timestamp = Timestamp(metadataIndex: index, microseconds: microseconds), timestamp <= present.timestamp
    else { throw SQLError(.invalidParameterValue, "invalid snapshot identifier: \"\(name)\"") }
    if let own = lasting.lazy.compactMap(\.snapshot).first(where: { $0.timestamp == timestamp && $0.name == name }) {
      return own
    }
    try await metadata.wait(for: index)
    var image = metadata.image
    if image.routesDigest != digest {
      guard let past = try await metadata.pastImage(at: index) else { throw .movedSinceSnapshot }
      image = past
    }
    var terms: [ShardID: UInt64] = [:]
    for place in stride(from: 4, to: numbers.count, by: 2) {
      terms[ShardID(rawValue: UInt32(clamping: numbers[place] ?? 0))] = numbers[place + 1]
    }
    let snapshot = ClusterSnapshot(timestamp, asked: numbers[3] == 1 ? Set(all) : [], terms: terms, image)
    snapshot.laterImage = image
    keep(snapshot)
    return snapshot
  }

  private var all: [ShardID] { metadata.image.shards.values.filter { !$0.replicas.isEmpty }.map(\.id) }

  private func snapshot(asked: Set<ShardID>) -> ClusterSnapshot {
    let image = metadata.image
    let snapshot = ClusterSnapshot(clock(after: image), asked: asked, terms: terms(of: asked), image)
    keep(snapshot)
    return snapshot
  }

  private func clock(after image: Image) -> Timestamp {
    shards.observe(Timestamp(metadataIndex: image.index))
    return shards.clock
  }

  private func terms(of wanted: some Sequence<ShardID>) -> [ShardID: UInt64] {
    wanted.reduce(into: [:]) { $0[$1] = shards.askedTerm(of: $1) }
  }

  private func keep(_ snapshot: ClusterSnapshot) {
    if renewal == nil { lastRenewal = (Loop.now, []) }
    lasting.append(Weak(snapshot: snapshot))
    if renewal == nil || areAllLong { look(everyMilliseconds: Self.lookMilliseconds) }
    areAllLong = false
  }

  private func look(everyMilliseconds interval: Int) {
    renewal?.cancel()
    renewal = LoopTimer(afterMilliseconds: interval, repeatMilliseconds: interval) { [weak self] in self?.renew() }
  }

  /// Tells the shards which is the oldest snapshot, and at once which have become long.
  private func renew() {
    lasting.removeAll { $0.snapshot?.isTooOld != false }
    let long = Set(lasting.compactMap(\.snapshot).filter(\.isLong).map(\.timestamp)).sorted()
      .prefix(Self.mostLongSnapshots)
    let isDue = areAllLong || Loop.now - lastRenewal.time >= UInt64(Self.renewalMilliseconds) * 1_000_000
    guard isDue || !long.allSatisfy(lastRenewal.long.contains) else { return }
    if !areAllLong, lasting.allSatisfy({ $0.snapshot?.isLong != false }) {
      areAllLong = true
      look(everyMilliseconds: Self.renewalMilliseconds)
    }
    lastRenewal = (Loop.now, Array(long))
    tabletRounds = tabletRounds.filter { !$0.value.isIdle }
    guard let oldest = lasting.compactMap({ $0.snapshot?.timestamp }).min() else {
      renewal?.cancel()
      renewal = nil
      return
    }
    var question = ClockQuestion(oldestSnapshot: oldest)
    question.longSnapshots = lastRenewal.long
    for shard in all where !silent.contains(shard) { ask(question, shard) { _ in } }
  }

  private func awaitReturn(of shard: ShardID) {
    ask(ClockQuestion(), shard) { [weak self] answer in
      guard let self else { return }
      guard answer == nil, all.contains(shard) else { return _ = silent.remove(shard) }
      LoopActor.start { [weak self] in
        try? await loopSleep(milliseconds: Self.renewalMilliseconds)
        self?.awaitReturn(of: shard)
      }
    }
  }

  private func ask(
    _ question: ClockQuestion, _ shard: ShardID, telling clock: Timestamp? = nil, catchingUp index: UInt64 = 0,
    then: @escaping @LoopActor (_ appliedIndex: UInt64?) -> Void
  ) {
    let request = request(question, shard)
    (request.clock, request.metadataIndex) = (clock, index)
    let call = shards.execute(request)
    LoopActor.start {
      do throws(ShardFailure) {
        while try await call.next() != nil {}
        then(call.appliedIndex)
      } catch {
        then(nil)
      }
    }
  }

  private func request(_ question: ClockQuestion, _ shard: ShardID) -> ShardRequest {
    let request = ShardRequest(
      shardID: shard, metadataIndex: 0, fragments: [], isReadOnly: true,
      session: ShardSession(
        transactionTimeMicroseconds: 0, statementTimeMicroseconds: 0, .init(timeZone: "", user: "", database: "")))
    request.clockQuestion = question
    return request
  }
}

/// The questions for one snapshot.
@LoopActor
private final class Round {
  private(set) var waiting: Set<ShardID>
  private(set) var asked: [ShardID: UInt64] = [:]
  private var waiter: UnsafeContinuation<Void, Never>?

  init(waitingFor shards: Set<ShardID>) { waiting = shards }

  func answered(_ shard: ShardID, appliedIndex: UInt64?) {
    waiting.remove(shard)
    asked[shard] = appliedIndex
    if waiting.isEmpty { waiter.take()?.resume() }
  }

  /// Waits for all answers, but no longer than this.
  func end(afterMilliseconds milliseconds: Int) async {
    guard !waiting.isEmpty else { return }
    let timer = LoopTimer(afterMilliseconds: milliseconds) { [self] in waiter.take()?.resume() }
    await withUnsafeContinuation { waiter = $0 }
    timer.cancel()
  }
}

extension Image {
  /// Changes when a tablet moves.
  fileprivate var routesDigest: UInt64 {
    tablets.values.reduce(0) { $0 &+ ($1.epoch - 1) &* ($1.id.rawValue &* 0x9E37_79B9_7F4A_7C15 | 1) }
  }
}
