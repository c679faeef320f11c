import EventLoop
import Metadata
import SQLTypes
import StorageEngine

/// Log entries that are applied in the background because they are slow. Each tablet has a lane: its entries are
/// applied in log order, while entries for other tablets go ahead.
@LoopActor
final class ApplyLanes {
  /// An entry, or the part of it that changes one tablet.
  final class Job {
    let index: UInt64
    let tablets: Set<TabletID>
    /// Whether it creates or drops a tablet rather than changing one.
    let isReplacement: Bool
    fileprivate let sizeBytes: Int
    fileprivate var task: Task<Void, Never>?

    fileprivate init(_ entry: EngineEntry) {
      index = entry.index
      tablets = entry.tablets
      sizeBytes = entry.sizeBytes
      isReplacement = entry.isReplacement
    }

    /// A job that belongs to no entry.
    fileprivate init(holding tablet: TabletID) {
      (index, tablets, sizeBytes, isReplacement) = (0, [tablet], 0, false)
    }

    /// Returns once the job is done, or was abandoned because the engine has failed.
    @LoopActor func done() async { await task?.value }
  }

  /// Most bytes that may be queued in lanes. Beyond that, `makeRoom` blocks the log.
  private static let maximumWaitingBytes = 32 << 20

  /// The newest job of each tablet.
  private(set) var last: [TabletID: Job] = [:]
  /// Unfinished jobs by arrival number.
  private var jobs: [UInt64: Job] = [:]
  private var counter: UInt64 = 0
  private var waitingBytes = 0
  /// The first failure. Once it is set, nothing more is applied.
  private(set) var failure: SQLError?

  var isEmpty: Bool { jobs.isEmpty }

  /// For an engine that begins again with other tablets.
  func forgetFailure() { failure = nil }

  /// Whether one of the tablets has unfinished jobs.
  func isBusy(_ tablets: Set<TabletID>) -> Bool { !last.isEmpty && tablets.contains { last[$0] != nil } }

  /// Whether part of the entry is not applied yet.
  func contains(_ index: UInt64) -> Bool { jobs.values.contains { $0.index == index } }

  /// Applies an entry after the earlier jobs of its tablets.
  func add(_ entry: EngineEntry, _ apply: @escaping @LoopActor (EngineEntry) async throws(SQLError) -> Void) {
    add(Job(entry)) { () async throws(SQLError) in try await apply(entry) }
  }

  /// Runs the body after the tablet's earlier jobs, and before its later ones.
  func hold(_ tablet: TabletID, _ body: @LoopActor () async throws(SQLError) -> Void) async throws(SQLError) {
    let (before, gate) = (last[tablet], SerialGate())
    await gate.enter()
    defer { gate.leave() }
    add(holding: tablet) {
      await gate.enter()
      gate.leave()
    }
    await before?.done()
    if let failure { throw failure }
    try await body()
  }

  /// The same without waiting. The work is left out if the engine has failed.
  @discardableResult
  func add(holding tablet: TabletID, _ work: @escaping @LoopActor () async -> Void) -> Job {
    let job = Job(holding: tablet)
    add(job) { await work() }
    return job
  }

  private func add(_ job: Job, _ work: @escaping @LoopActor () async throws(SQLError) -> Void) {
    let before = job.tablets.compactMap { last[$0] }
    counter += 1
    let number = counter
    jobs[number] = job
    for tablet in job.tablets { last[tablet] = job }
    if !before.isEmpty { waitingBytes += job.sizeBytes }
    job.task = LoopActor.start {
      for other in before { await other.done() }
      if !before.isEmpty { self.waitingBytes -= job.sizeBytes }
      if self.failure == nil {
        do throws(SQLError) { try await work() } catch { self.failure = self.failure ?? error }
      }
      self.jobs[number] = nil
      for tablet in job.tablets where self.last[tablet] === job { self.last[tablet] = nil }
    }
  }

  /// Waits until fewer than `maximumWaitingBytes` are queued.
  func makeRoom() async {
    while waitingBytes > Self.maximumWaitingBytes, let first = jobs.min(by: { $0.key < $1.key })?.value {
      await first.done()
    }
  }

  /// Returns once all jobs added so far for these tablets are done; nil: for all tablets. Throws if the engine has
  /// failed.
  func settle(_ tablets: Set<TabletID>?) async throws(SQLError) {
    let jobs = tablets.map { $0.compactMap { last[$0] } } ?? Array(jobs.values)
    for job in jobs { await job.done() }
    if let failure { throw failure }
  }

  /// Returns once every part of the entry is applied.
  func settle(entry index: UInt64) async throws(SQLError) {
    for job in jobs.values.filter({ $0.index == index }) { await job.done() }
    if let failure { throw failure }
  }

  /// Returns once no creation or drop of a tablet is pending.
  func settleReplacements() async throws(SQLError) {
    while let job = jobs.values.first(where: \.isReplacement) { await job.done() }
    if let failure { throw failure }
  }
}

extension EngineEntry {
  /// Larger changesets run in the background. They take about ten milliseconds or more.
  private static let longBytes = 128 << 10

  /// The tablets that it changes.
  var tablets: Set<TabletID> {
    switch self {
    case .commit(_, let changesets, _), .changes(let changesets, _): Set(changesets.map(\.tabletID))
    case .schema(let changes, _): Set(changes.map(\.tabletID))
    }
  }

  fileprivate var sizeBytes: Int {
    switch self {
    case .commit(_, let changesets, _), .changes(let changesets, _): changesets.reduce(0) { $0 + $1.bytes.count }
    case .schema: 0
    }
  }

  /// Whether it should run in the background.
  var isLong: Bool {
    switch self {
    case .commit(_, let changesets, _), .changes(let changesets, _):
      sizeBytes > Self.longBytes || changesets.contains { !$0.definitions.isEmpty }
    case .schema(let changes, _):
      changes.contains {
        switch $0 {
        case .create, .drop, .dropConflicts: false
        case .createIndex, .dropIndex, .clear, .alter, .beginShadow, .endShadow, .compact: true
        }
      }
    }
  }

  fileprivate var isReplacement: Bool {
    guard case .schema(let changes, _) = self else { return false }
    return changes.contains {
      switch $0 {
      case .create, .drop: true
      case .createIndex, .dropIndex, .clear, .alter, .beginShadow, .endShadow, .compact, .dropConflicts: false
      }
    }
  }

  /// One entry per tablet if it is a schema entry, whose changes are independent; else the entry itself.
  var parts: [EngineEntry] {
    guard case .schema(let changes, let index) = self, changes.count > 1 else { return [self] }
    var tablets: [TabletID] = []
    var byTablet: [TabletID: [TabletChange]] = [:]
    for change in changes {
      if byTablet[change.tabletID] == nil { tablets.append(change.tabletID) }
      byTablet[change.tabletID, default: []].append(change)
    }
    return tablets.map { .schema(byTablet[$0]!, index: index) }
  }
}
