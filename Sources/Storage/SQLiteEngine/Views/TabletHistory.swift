import Coordination
import EventLoop
import Metadata
import SQLTypes
import StorageEngine

/// When a commit happened, or which commits a snapshot sees: those that it covers.
struct Moment: Sendable, Equatable {
  var timestamp: Timestamp
  /// Counts the commits that this engine has applied.
  var sequence: UInt64
  /// The entry of the shard's log, and the time by `ProcessClock`. Only snapshots with a `ReplicaPoint` limit them.
  var entry = UInt64.max
  var microseconds = UInt64.max

  static let zero = Moment(timestamp: .zero, sequence: 0, entry: 0, microseconds: 0)
  static let never = Moment(timestamp: .never, sequence: .max)

  func covers(_ other: Moment) -> Bool {
    timestamp >= other.timestamp && sequence >= other.sequence && entry >= other.entry
      && microseconds >= other.microseconds
  }

  /// The earliest moment that covers both.
  func joined(_ other: Moment) -> Moment {
    Moment(
      timestamp: max(timestamp, other.timestamp), sequence: max(sequence, other.sequence),
      entry: max(entry, other.entry), microseconds: max(microseconds, other.microseconds))
  }

  /// The latest moment that both cover.
  func common(_ other: Moment) -> Moment {
    Moment(
      timestamp: min(timestamp, other.timestamp), sequence: min(sequence, other.sequence),
      entry: min(entry, other.entry), microseconds: min(microseconds, other.microseconds))
  }
}

/// The newest version of a tablet, and the commits that have led to it. Views catch up with them, go back to
/// a snapshot by undoing them, and look in them for conflicts.
@LoopActor
final class TabletHistory {
  /// A transaction's changes in the tablet.
  @LoopActor
  final class Commit {
    let moment: Moment
    /// Covers this commit and all that were applied before it.
    fileprivate let highest: Moment
    let changes: LargeBytes
    /// The rows that it has deleted because they went to another tablet, by `Row.name`.
    let movedRows: [Int: RowMove]
    /// Whether some of its inserts may stem from an UPDATE, which has deleted those rows here or in another tablet.
    let mayReinsert: Bool
    fileprivate let appliedAt = Loop.roughlyNow
    /// Read from the changes when they are first needed.
    var rows: ChangedRows?
    /// Set once `KeyLists` has found that it removes no key.
    var keepsKeys = false

    /// In memory.
    fileprivate let sizeBytes: Int
    fileprivate var totalBytes: Int { changes.count + Self.overheadBytes }
    private static let overheadBytes = 256

    fileprivate init(
      _ moment: Moment, highest: Moment, _ changes: LargeBytes, movedRows: [Int: RowMove], mayReinsert: Bool
    ) {
      (self.moment, self.highest, self.changes, self.movedRows) = (moment, highest, changes, movedRows)
      self.mayReinsert = mayReinsert
      sizeBytes = changes.memoryBytes + Self.overheadBytes
    }
  }

  /// Since when all changes of the rows have been noted: since the replica's start, or the tablet's creation or last rewrite.
  struct Beginning {
    var entry: UInt64
    var microseconds: UInt64

    @LoopActor
    init(at entry: UInt64) { (self.entry, microseconds) = (entry, UInt64(clamping: ProcessClock.now())) }
  }

  private static let maximumPastForks = 8

  let tablet: TabletID
  private(set) var beginning: Beginning
  var labels = CommitLabels()
  /// The last entry of the shard's log that has changed the tablet.
  private(set) var index: UInt64
  /// See `Fork.schema`.
  private(set) var schema = PageFile.newStamp()
  /// Covers all commits.
  private(set) var last = Moment.zero
  /// Covers the commits that are not known any more.
  private(set) var horizon = Moment.zero
  /// Covers the commits before the last change of the schema. They may lack columns, and violate its constraints.
  private(set) var alteredSince = Moment.zero
  /// Covers the commits before the last new unique index. They may lack its values.
  private(set) var indexedSince = Moment.zero
  /// Covers the commits that have moved rows to other partitions.
  private(set) var lastMove = Moment.zero
  /// Of the commits: in memory, and with those on disk.
  private(set) var sizeBytes = 0
  private(set) var totalBytes = 0
  private var commits: [Commit?] = []
  /// The place of the oldest commit that is kept.
  private var first = 0
  /// What the transactions that have ended had written.
  var endedWrites = WriteFootprint.Counter()
  /// Statements that will ask what was committed while they ran.
  var watchers = 0

  /// Decided commits that the file still lacks, in their order. They are among the commits, and each new fork gets them.
  var ahead: [(transaction: TransactionName, changes: LargeBytes)] = []
  /// While there are some: the fork of the last commit, if that contains all others. It is never written.
  var shownFork: Fork?

  /// nil while the file is not open.
  var source: PageSource?
  /// Contains the entries up to `index`; nil until that is known of a version.
  var newest: TabletVersion? { didSet { (readOnlyFile, newestMoment) = (nil, ahead.isEmpty ? applied : nil) } }
  /// Covers exactly the commits in `newest`; nil: no moment does.
  private var newestMoment: Moment?
  var kept = KeptVersions()
  /// Of the commits since versions were last kept.
  private(set) var unkeptBytes = 0
  /// The rows up to `index`, if they are in a `RowStore`. The file then has none, and commits do not change it.
  var version: (any TableVersion)?
  private var readOnlyFile: PageFile?
  /// Forks of snapshots that many statements read, the last used at the end.
  private var pastForks: [(moment: Moment, fork: Fork, usedAt: UInt64)] = []
  /// On the loop's clock.
  var usedAt: UInt64 = 0

  init(_ tablet: TabletID, index: UInt64, _ beginning: Beginning) {
    self.beginning = beginning
    self.tablet = tablet
    self.index = index
  }

  /// All commits, for those who only read them; nil if that takes a fork of their own.
  var readOnlyFork: Fork? { ahead.isEmpty ? fileFork : shownFork }

  /// The newest version as it is.
  var fileFork: Fork? {
    if readOnlyFile == nil { readOnlyFile = newest.map { PageFile($0) } }
    return readOnlyFile.map { Fork(tablet: tablet, schema: schema, file: $0, version: version) }
  }

  /// A copy that later entries do not change.
  func frozen() -> TabletHistory {
    let copy = TabletHistory(tablet, index: index, beginning)
    (copy.schema, copy.last, copy.horizon, copy.indexedSince) = (schema, last, horizon, indexedSince)
    (copy.alteredSince, copy.ahead, copy.labels, copy.version) = (alteredSince, ahead, labels, version)
    (copy.commits, copy.sizeBytes, copy.newest, copy.kept) = (Array(commits[first...]), sizeBytes, newest, kept)
    return copy
  }

  func close() { (source, newest, pastForks, shownFork) = (nil, nil, [], nil) }

  // MARK: Shared forks

  func pastFork(at moment: Moment) -> Fork? {
    guard let place = pastForks.firstIndex(where: { $0.moment == moment }) else { return nil }
    let fork = pastForks.remove(at: place).fork
    keep(fork, at: moment)
    return fork
  }

  func keep(_ fork: Fork, at moment: Moment) {
    if pastForks.count == Self.maximumPastForks { pastForks.removeFirst() }
    pastForks.append((moment, fork, Loop.now))
  }

  func dropForks(unusedSince time: UInt64) { pastForks.removeAll { $0.usedAt <= time } }

  // MARK: Entries

  func add(_ changes: LargeBytes, at moment: Moment, movedRows: [Int: RowMove], mayReinsert: Bool) {
    (last, shownFork) = (last.joined(moment), nil)
    if !movedRows.isEmpty { lastMove = lastMove.joined(moment) }
    let commit = Commit(moment, highest: last, changes, movedRows: movedRows, mayReinsert: mayReinsert)
    commits.append(commit)
    sizeBytes += commit.sizeBytes
    totalBytes += commit.totalBytes
    unkeptBytes += commit.totalBytes
    if !kept.isEmpty { kept.noteCommit(at: moment) }
  }

  /// Call it before `reach`.
  func keepNewest(definitionIndex: UInt64, for snapshots: [Moment]) {
    guard version == nil, let newestMoment else { return }
    var kept = kept
    kept.keepNewest(of: self, at: newestMoment, definitionIndex: definitionIndex, for: snapshots)
    (self.kept, unkeptBytes) = (kept, 0)
  }

  /// The file has got the transaction's commit. Returns whether it was ahead.
  func catchUp(with transaction: TransactionName) -> Bool {
    guard let place = ahead.firstIndex(where: { $0.transaction == transaction }) else { return false }
    ahead.remove(at: place)
    if ahead.isEmpty { shownFork = nil }
    return true
  }

  /// Rows have changed in a way that cannot be undone.
  func addUnknown(at moment: Moment) {
    (last, shownFork) = (last.joined(moment), nil)
    forget { _ in true }
    kept.noteCommit(at: moment)
    horizon = last
  }

  /// The file contains the entries up to the index, and none is being applied.
  func reach(_ index: UInt64) {
    guard index != self.index || newest == nil else { return }
    self.index = index
    if version == nil { newest = source?.version() }
  }

  func changeSchema(at index: UInt64, _ effect: SchemaEffect) {
    if effect == .rewritesRows {
      addUnknown(at: last)
      (beginning, kept) = (Beginning(at: index), KeptVersions())
    }
    if effect >= .addsUniqueIndex { indexedSince = last }
    (self.index, schema, alteredSince) = (index, PageFile.newStamp(), last)
    // It may be another file now.
    close()
  }

  // MARK: Commits

  /// The commits that the moment does not cover, in the order in which they were applied; nil if some are forgotten.
  func commits(after moment: Moment) -> [Commit]? {
    guard moment.covers(horizon) else { return nil }
    guard !moment.covers(last) else { return [] }
    var later: [Commit] = []
    for case let commit? in commits[first...].reversed() {
      guard !moment.covers(commit.highest) else { break }
      if !moment.covers(commit.moment) { later.append(commit) }
    }
    return later.reversed()
  }

  /// Forgets the oldest commits that no snapshot needs.
  ///
  /// - Parameter time: keeps those applied after it, on the loop's clock.
  func forget(coveredBy moment: Moment, appliedBefore time: UInt64) {
    if watchers == 0 { forget { moment.covers($0.moment) && $0.appliedAt < time } }
  }

  /// Whether it could forget a commit without harm to the snapshots that cover the moment.
  func mayForget(coveredBy moment: Moment) -> Bool {
    watchers == 0 && first < commits.count && commits[first].map { moment.covers($0.moment) } == true
  }

  func forget(while isOver: (Commit) -> Bool) {
    while first < commits.count, let commit = commits[first], isOver(commit) {
      horizon = commit.highest
      sizeBytes -= commit.sizeBytes
      totalBytes -= commit.totalBytes
      commits[first] = nil
      first += 1
    }
    guard first * 2 >= commits.count else { return }
    commits = Array(commits[first...])
    first = 0
  }
}

/// The rows and unique values that commits have changed, by `Row.name`.
struct ChangedRows: Sendable {
  /// Larger sets are not merged, which would take long.
  private static let mergedRows = 1024

  private var merged: [Int: RowLockStrength] = [:]
  private var large: [[Int: RowLockStrength]] = []
  private var moved: [[Int: RowMove]] = []
  /// Of a new row, in a table without a primary key.
  private(set) var highestHiddenKey: Int64 = 0

  init() {}

  init(moved: [Int: RowMove]) { if !moved.isEmpty { self.moved = [moved] } }

  mutating func add(_ rows: [TabletLocks.Row], highestHiddenKey: Int64) {
    merged.merge(rows.lazy.map { ($0.name, $0.strength) }, uniquingKeysWith: max)
    self.highestHiddenKey = max(self.highestHiddenKey, highestHiddenKey)
  }

  mutating func add(_ other: ChangedRows) {
    if other.merged.count > Self.mergedRows {
      large.append(other.merged)
    } else {
      merged.merge(other.merged, uniquingKeysWith: max)
    }
    large += other.large
    moved += other.moved
    highestHiddenKey = max(highestHiddenKey, other.highestHiddenKey)
  }

  /// Whether a lock on the row would have kept out one of the changes.
  func conflicts(with row: TabletLocks.Row) -> Bool {
    merged[row.name]?.conflicts(with: row.strength) == true
      || large.contains { $0[row.name]?.conflicts(with: row.strength) == true }
  }

  /// nil unless the row has gone to another tablet.
  func move(of row: TabletLocks.Row) -> RowMove? {
    conflicts(with: row) ? moved.compactMap { $0[row.name] }.max() : nil
  }
}
