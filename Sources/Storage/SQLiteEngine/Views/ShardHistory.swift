import Coordination
import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel

/// The histories of the tablets that transactions have used on this replica. It opens and closes their files, and bounds
/// the memory of their commits.
@LoopActor
final class ShardHistory {
  /// A tablet as it was when its writes were cut for a move.
  struct Departure {
    let history: TabletHistory
    let definitionIndex: UInt64
    fileprivate let epoch: UInt64
    /// Snapshots from then on read it elsewhere; nil: it has not left yet.
    fileprivate var until: Timestamp?
    /// When that became known, on the loop's clock.
    fileprivate var leftAt: UInt64 = 0
  }

  /// What a transaction has done to a tablet whose table it has altered.
  struct Alteration: Sendable {
    var effect = SchemaEffect.rewritesRows
    /// The changes before, between and after its definitions.
    var rows: [LargeBytes]
  }

  /// Commits that no snapshot needs are kept for a moment, for views that catch up; but no more bytes than these.
  private static let recentNanoseconds: UInt64 = 1_000_000_000
  private static let recentBytes = 4 << 20
  private static let tidyMilliseconds = 250

  /// Most open files, besides those that transactions still read.
  private let maximumOpen: Int
  let store: PageStore
  let damage = PageSource.DamageReports()
  let sources: PageSource.Maker
  let maximumBytes: Int
  /// Covers nothing that an open transaction's snapshot does not.
  var oldestSnapshot: @LoopActor () -> Moment = { .never }
  /// See `StorageEngine.oldestSnapshotOfLeader`.
  var oldestOfLeader: Timestamp?
  var retention = Retention.none
  /// That of the tablets which have no history yet.
  var beginning = TabletHistory.Beginning(at: 0)
  private let workers: WorkerPool
  private var histories: [TabletID: TabletHistory] = [:]
  private var open: Set<TabletID> = []
  /// Files that are being opened.
  private var opening: [TabletID: Task<EngineFailure?, Never>] = [:]
  private var withCommits: Set<TabletID> = []
  private var departures: [Departure] = []
  private var addedBytes = 0
  private var sequence: UInt64 = 0
  /// Snapshots that compute nodes may still ask for, each until a time on the loop's clock.
  private var leases: [(timestamp: Timestamp, until: UInt64)] = []
  /// Snapshots for which versions are kept, each until a time on the loop's clock.
  private var longLeases: [Timestamp: UInt64] = [:]
  private var timer: LoopTimer?

  init(
    _ configuration: SQLiteEngineConfiguration, _ directory: EngineDirectory, _ workers: WorkerPool,
    _ store: PageStore, closer: WorkerThread
  ) {
    self.store = store
    maximumOpen = configuration.maximumOpenTablets
    maximumBytes = configuration.maximumHistoryBytes
    sources = PageSource.Maker(directory: directory, store: store, closer: closer, damage: damage)
    self.workers = workers
  }

  /// Covers the commits applied so far, and no later one.
  var present: Moment { Moment(timestamp: .never, sequence: sequence) }

  subscript(tablet: TabletID) -> TabletHistory? { histories[tablet] }

  /// - Parameter index: the last entry in the tablet.
  func history(of tablet: TabletID, index: UInt64) -> TabletHistory {
    if let history = histories[tablet] { return history }
    let history = TabletHistory(tablet, index: index, beginning)
    histories[tablet] = history
    return history
  }

  // MARK: Entries

  /// Notes what an entry has changed in a tablet. It becomes visible with `publish`, which must follow in the same turn.
  ///
  /// - Parameters:
  ///   - transaction: nil if it has not run here.
  ///   - alteration: for a changeset with definitions, unless the file had it already or it is damaged.
  func add(
    _ changeset: TabletChangeset, of entry: UInt64, by transaction: EngineTransaction?, _ alteration: Alteration?
  ) {
    let tablet = changeset.tabletID
    let history = history(of: tablet, index: entry - 1)
    forgetDeparting(tablet)
    let moment = nextMoment(changeset, entry, history, isOwn: transaction != nil && changeset.preparedMicroseconds == 0)
    // In a replay, the file may have the entry already.
    guard history.index < entry else { return history.addUnknown(at: moment) }
    let alteration = changeset.definitions.isEmpty ? nil : alteration ?? Alteration(rows: [changeset.bytes])
    // Old values that older versions have logged may be wrong. Those entries have no timestamps.
    let isKept = transaction != nil || (oldestOfLeader != nil || retention.seconds > 0) && changeset.timestamp != .zero
    for changes in alteration?.rows ?? [changeset.bytes] {
      guard isKept else {
        history.addUnknown(at: moment)
        break
      }
      let view = transaction?.views[tablet]
      history.add(
        changes, at: moment, movedRows: view?.movedRows ?? [:], mayReinsert: view?.mayReinsert ?? (transaction == nil))
      withCommits.insert(tablet)
      addedBytes += changes.count
    }
    if let alteration { history.changeSchema(at: entry, alteration.effect) }
  }

  /// Notes a commit that is visible from now on, although its entry is still to come.
  func addAhead(
    _ changeset: TabletChangeset, of transaction: TransactionName, preparedAt entry: UInt64, to history: TabletHistory,
    view: TabletView?
  ) {
    history.add(
      changeset.bytes, at: nextMoment(changeset, entry, history, isOwn: false), movedRows: view?.movedRows ?? [:],
      mayReinsert: view?.mayReinsert ?? true)
    history.ahead.append((transaction, changeset.bytes))
    withCommits.insert(history.tablet)
    addedBytes += changeset.bytes.count
  }

  private func nextMoment(_ changeset: TabletChangeset, _ entry: UInt64, _ history: TabletHistory, isOwn: Bool)
    -> Moment
  {
    sequence += 1
    let label = Int64(clamping: max(changeset.timestamp.microseconds, changeset.preparedMicroseconds))
    var time = ProcessClock.now()
    if label > 0 { time = history.labels.add(label &- ProcessClock.state.offset, appliedAt: time, isOwn: isOwn) }
    return Moment(
      timestamp: changeset.timestamp, sequence: sequence, entry: entry, microseconds: UInt64(clamping: time))
  }

  /// The tablet's file contains the entries up to the index, and none is being applied.
  func publish(_ tablet: TabletID, at index: UInt64, definitionIndex: UInt64) {
    if let history = histories[tablet] {
      if history.unkeptBytes > KeptVersions.worthwhileBytes {
        history.keepNewest(definitionIndex: definitionIndex, for: longSnapshots)
      }
      history.reach(index)
    }
    if addedBytes > Self.recentBytes { tidy() }
    if !withCommits.isEmpty { tidyLater() }
  }

  /// - Parameter index: the last entry in the tablet afterwards; nil: it does not exist.
  func publish(_ change: TabletChange, _ effect: SchemaEffect, at index: UInt64?) {
    guard let index else { return remove(change.tabletID) }
    let history = history(of: change.tabletID, index: index - 1)
    guard history.index < index else { return }
    guard case .create = change else { return history.changeSchema(at: index, effect) }
    remove(change.tabletID)
    histories[change.tabletID] = TabletHistory(change.tabletID, index: index, .init(at: index))
  }

  /// The tablet's file was lost, or replaced by another replica's.
  func replace(_ tablet: TabletID, at index: UInt64) {
    sequence += 1
    let history = history(of: tablet, index: index)
    history.addUnknown(at: Moment(timestamp: .zero, sequence: sequence, entry: index, microseconds: 0))
    history.changeSchema(at: index, .rewritesRows)
  }

  private func remove(_ tablet: TabletID) {
    histories.removeValue(forKey: tablet)?.close()
    open.remove(tablet)
    withCommits.remove(tablet)
  }

  /// Forgets all, and returns when the files are closed that nobody reads any more.
  func removeAll() async {
    for task in opening.values { _ = await task.value }
    for tablet in Array(histories.keys) { remove(tablet) }
    departures = []
    try? await sources.closer.run {}
  }

  // MARK: Tablets that move away

  func keepDeparting(_ history: TabletHistory, epoch: UInt64, definitionIndex: UInt64) {
    departures.append(Departure(history: history.frozen(), definitionIndex: definitionIndex, epoch: epoch))
  }

  func noteDepartures(before timestamp: Timestamp, hasLeft: (TabletID, UInt64) -> Bool) {
    for (place, departure) in departures.enumerated() where departure.until == nil {
      guard hasLeft(departure.history.tablet, departure.epoch) else { continue }
      (departures[place].until, departures[place].leftAt) = (timestamp, Loop.now)
      tidyLater()
    }
  }

  func departure(of tablet: TabletID, epoch: UInt64) -> Departure? {
    departures.first { $0.history.tablet == tablet && $0.epoch == epoch }
  }

  /// Whether the tablet has left since the snapshot.
  func hasDeparted(_ tablet: TabletID, after snapshot: Moment) -> Bool {
    departures.contains { $0.history.tablet == tablet && $0.until ?? .zero > snapshot.timestamp }
  }

  /// An earlier cut of the tablet was given up.
  func forgetDeparting(_ tablet: TabletID, epoch: UInt64? = nil) {
    departures.removeAll { $0.history.tablet == tablet && ($0.until == nil || $0.epoch == epoch) }
  }

  // MARK: Files

  /// Returns when the history has a newest version, or when it is worth asking again.
  func open(_ history: TabletHistory) async throws(EngineFailure) {
    let task = opening[history.tablet] ?? LoopActor.start { await self.findNewest(history) }
    opening[history.tablet] = task
    let failure = await task.value
    if opening[history.tablet] == task { opening[history.tablet] = nil }
    if let failure { throw failure }
  }

  private func findNewest(_ history: TabletHistory) async -> EngineFailure? {
    let (tablet, schema, present) = (history.tablet, history.schema, history.source)
    let result = await workers.run { [sources] in
      Result { () throws(EngineFailure) in
        let source = if let present { present } else { try sources.open(tablet) }
        return (source, try source.indexedVersion())
      }
    }
    guard history.schema == schema, histories[tablet] === history, history.newest == nil else { return nil }
    switch result {
    case .failure(let failure): return failure
    case .success(let (source, found)):
      (history.source, history.usedAt) = (source, Loop.now)
      open.insert(tablet)
      if let found, found.index == history.index || history.version != nil {
        history.newest = found.version
      } else {
        // An entry is just being applied.
        try? await loopSleep(milliseconds: 1)
      }
      // By chance, for the same reason as in `ConnectionPool`.
      if open.count > maximumOpen, let other = open.subtracting([tablet]).randomElement() {
        histories[other]?.close()
        open.remove(other)
      }
      return nil
    }
  }

  /// - Parameter time: on the loop's clock.
  func close(unusedSince time: UInt64) {
    for tablet in open where histories[tablet].map({ $0.usedAt <= time }) != false {
      histories[tablet]?.close()
      open.remove(tablet)
    }
  }

  /// - Parameter time: on the loop's clock.
  func dropForks(unusedSince time: UInt64) {
    for history in open.compactMap({ histories[$0] }) + departures.map(\.history) {
      history.dropForks(unusedSince: time)
    }
  }

  // MARK: Memory

  /// Keeps the commits after the timestamp for some time.
  func keep(from timestamp: Timestamp, forMilliseconds milliseconds: Int) {
    let (now, duration) = (Loop.now, UInt64(milliseconds) * 1_000_000)
    leases.removeAll { $0.until < now }
    guard !leases.contains(where: { $0.timestamp <= timestamp && $0.until >= now + duration }) else { return }
    // A little longer, so that it serves for the next questions too.
    leases.append((timestamp, now + duration + duration / 4))
  }

  func keepVersions(for snapshots: [Timestamp], forMilliseconds milliseconds: Int) {
    longLeases = longLeases.filter { $0.value >= Loop.now }
    for snapshot in snapshots { longLeases[snapshot] = Loop.now + UInt64(milliseconds) * 1_000_000 }
  }

  private var longSnapshots: [Moment] {
    longLeases.filter { $0.value >= Loop.now }.keys.sorted().map { Moment(timestamp: $0, sequence: .max) }
  }

  /// See `StorageEngine.oldestSnapshot`.
  var oldestLease: Timestamp? {
    leases.isEmpty ? nil : leases.lazy.filter { [now = Loop.now] in $0.until >= now }.map(\.timestamp).min()
  }

  private func tidyLater() {
    guard timer == nil else { return }
    // Each round visits all tablets with commits, so many of them make it rarer.
    let delay = min(Self.tidyMilliseconds * (1 + withCommits.count / 64), 16 * Self.tidyMilliseconds)
    timer = LoopTimer(afterMilliseconds: delay) { [weak self] in
      self?.timer = nil
      self?.tidy()
    }
  }

  private func tidy() {
    let now = Loop.now
    let all = withCommits.compactMap { histories[$0] }
    let oldest = min(oldestLease ?? .never, oldestOfLeader ?? .never)
    let needed = oldestSnapshot().common(Moment(timestamp: oldest, sequence: .max))
    var bytes: Int { all.reduce(0) { $0 + $1.sizeBytes } }
    let time = bytes > Self.recentBytes ? .max : now - min(now, Self.recentNanoseconds)
    var retained = needed
    if retention.seconds > 0 {
      let start = ProcessClock.now() - Int64(retention.seconds) * 1_000_000
      retained.microseconds = min(needed.microseconds, UInt64(clamping: start))
    }
    for history in all { history.forget(coveredBy: retained, appliedBefore: time) }
    if retention.seconds > 0 { limitRetained(all, needed) }
    while case let excess = bytes - maximumBytes, excess > 0, let largest = all.max(by: { $0.sizeBytes < $1.sizeBytes })
    {
      let wanted = largest.sizeBytes - excess
      largest.forget { _ in largest.sizeBytes > wanted }
    }
    for history in all where !history.kept.isEmpty { history.kept.drop(except: longSnapshots) }
    withCommits = Set(all.filter { $0.sizeBytes > 0 || !$0.kept.isEmpty }.map(\.tablet))
    addedBytes = 0
    let stay = min(retention.seconds, Retention.departedSeconds) * 1_000_000_000
    departures.removeAll { $0.until ?? .never <= needed.timestamp && $0.until != nil && $0.leftAt + stay <= now }
    if !withCommits.isEmpty || departures.contains(where: { $0.until != nil }) { tidyLater() }
  }

  /// Keeps what only the retention needs within its memory. The tablets with the most commits give way first.
  private func limitRetained(_ all: [TabletHistory], _ needed: Moment) {
    var excess = all.reduce(0) { $0 + $1.totalBytes } - retention.bytes
    guard excess > 0 else { return }
    let candidates = all.filter { $0.mayForget(coveredBy: needed) }.sorted { $0.totalBytes > $1.totalBytes }
    for (place, history) in candidates.enumerated() where excess > 0 {
      let before = history.totalBytes
      let wanted = max(before - excess, place + 1 < candidates.count ? retention.bytes / all.count : 0)
      history.forget { history.totalBytes > wanted && needed.covers($0.moment) }
      excess -= before - history.totalBytes
    }
  }
}
