import Coordination
import EventLoop
import Metadata
import SQLTypes
import SQLite
import StorageEngine
import StorageModel

// Every statement of a transaction runs on forks of its tablets. This file makes them show what the transaction is to see.
extension SQLiteEngine {
  package func setSnapshot(_ snapshot: EngineSnapshot?, readsNewest: Bool, of id: TransactionName) {
    if let transaction = transactions[id] { setSnapshot(snapshot, readsNewest: readsNewest, of: transaction) }
  }

  func setSnapshot(_ snapshot: EngineSnapshot?, readsNewest: Bool, of transaction: EngineTransaction) {
    transaction.readsNewest = readsNewest
    guard !transaction.options.isRepeatableRead || transaction.snapshot == nil || snapshot?.timestamp != nil else {
      return
    }
    transaction.snapshot = snapshot.map {
      $0.timestamp.map { Moment(timestamp: $0, sequence: .max) } ?? history.present
    }
    transaction.refusesLaterCommits = if case .unchangedSince = snapshot { true } else { false }
    guard case .replica(_, let point) = snapshot else { return }
    transaction.replicaPoint = point
    transaction.snapshot?.entry = point.lastIndex
    transaction.snapshot?.microseconds = point.timeMicroseconds.map(ProcessClock.steady) ?? .max
  }

  package var retention: Retention {
    get { history.retention }
    set { history.retention = newValue }
  }

  package func keepHistory(from timestamp: Timestamp, forMilliseconds milliseconds: Int) {
    history.keep(from: timestamp, forMilliseconds: milliseconds)
  }

  package func keepVersions(for snapshots: [Timestamp], forMilliseconds milliseconds: Int) {
    history.keepVersions(for: snapshots, forMilliseconds: milliseconds)
  }

  package var oldestSnapshot: Timestamp? { history.oldestLease }

  package var oldestSnapshotOfLeader: Timestamp? {
    get { history.oldestOfLeader }
    set { history.oldestOfLeader = newValue }
  }

  func history(of tablet: TabletID) throws(EngineFailure) -> TabletHistory {
    guard let summary = tablets[tablet] else { throw missing(tablet) }
    return history.history(of: tablet, index: summary.appliedIndex)
  }

  /// Makes the rows of applied entries visible, all at once.
  ///
  /// - Parameter alterations: by the index of their entry.
  func publish(_ entries: ArraySlice<EngineEntry>, alterations: [UInt64: [TabletID: ShardHistory.Alteration]] = [:]) {
    for entry in entries {
      var (transaction, name): (EngineTransaction?, TransactionName?)
      if case .commit(let id, _, _) = entry { (transaction, name) = (transactions[id], id) }
      for changeset in entry.changesets where tablets[changeset.tabletID]?.isLost == false {
        if let name, history[changeset.tabletID]?.catchUp(with: name) == true { continue }
        history.add(
          changeset, of: entry.index, by: transaction,
          alterations[entry.index]?[changeset.tabletID])
      }
    }
    for entry in entries {
      for tablet in entry.changesets.lazy.map(\.tabletID) {
        guard let place = tablets.index(forKey: tablet) else { continue }
        history.publish(
          tablet, at: tablets.values[place].appliedIndex, definitionIndex: tablets.values[place].definitionIndex)
      }
    }
  }

  /// The histories of tablets, each with a newest version.
  func opened(_ names: [TabletID], former: [TabletID: ShardHistory.Departure] = [:]) async throws(EngineFailure)
    -> [TabletHistory]
  {
    while true {
      let all = try names.map { (name) throws(EngineFailure) in
        if let departure = former[name] { return departure.history }
        return try history(of: name)
      }
      for each in all { each.usedAt = Loop.now }
      guard let closed = all.first(where: { $0.newest == nil }) else { return all }
      try await history.open(closed)
      if Task.isCancelled { throw EngineFailure(error: .canceled) }
    }
  }

  /// Forks of distinct tablets, all as of one moment, with the transaction's changes.
  ///
  /// - Parameter isWrite: whether the first one will be written.
  func forks(of names: [TabletID], _ transaction: EngineTransaction, isWrite: Bool = false) throws(EngineFailure)
    -> Eventual<[Fork]>
  {
    if let point = transaction.replicaPoint, let snapshot = transaction.snapshot {
      return .waits { [self] () async throws(EngineFailure) in
        var forks: [Fork] = []
        for name in names { forks.append(try await sharedFork(of: name, at: snapshot, point, transaction)) }
        return forks
      }
    }
    guard transaction.mayOvertakeSnapshot(in: names) else { return try updatedForks(of: names, transaction, isWrite) }
    return .waits { [self] () async throws(EngineFailure) in
      for name in names { try await findOvertakenRows(of: name, transaction) }
      return try await updatedForks(of: names, transaction, isWrite).value()
    }
  }

  private func updatedForks(of names: [TabletID], _ transaction: EngineTransaction, _ isWrite: Bool)
    throws(EngineFailure) -> Eventual<[Fork]>
  {
    for name in names where (transaction.formerTablets[name]?.history ?? history[name])?.newest == nil {
      return .waits { [self] () async throws(EngineFailure) in
        _ = try await opened(names, former: transaction.formerTablets)
        return try await updatedForks(of: names, transaction, isWrite).value()
      }
    }
    var forks: [Fork] = []
    var left: [(place: Int, view: TabletView, update: TabletView.Update)] = []
    // Nothing waits in this loop, so no commit comes between two tablets.
    for name in names {
      guard let history = transaction.formerTablets[name]?.history ?? history[name] else { throw missing(name) }
      history.usedAt = Loop.roughlyNow
      guard let (view, update) = try update(of: history, transaction, isWritten: isWrite && forks.isEmpty) else {
        forks.append(history.readOnlyFork!)
        continue
      }
      let isApplied = applyBriefly(update, of: view, transaction)
      if !isApplied { left.append((forks.count, view, update)) }
      forks.append(isApplied ? view.finish(update) : update.cache.fork)
    }
    guard !left.isEmpty else { return .ready(forks) }
    return .waits { [self, forks, left] () async throws(EngineFailure) in
      var forks = forks
      for (place, view, update) in left {
        do throws(EngineFailure) { try await apply(update, of: view, transaction) } catch {
          guard transaction.stop == nil, error.constraint != nil || error.error.sqlState == .internalError else {
            throw error
          }
          // Changes that were made without a lock, such as the rows of a move, need not fit on top of the own ones.
          if !update.isNew { return try await updatedForks(of: names, transaction, isWrite).value() }
          throw EngineFailure(error: .concurrentChange(detail: error.error.message), tabletID: names[place])
        }
        forks[place] = view.finish(update)
      }
      return forks
    }
  }

  /// Outside of PostgreSQL's REPEATABLE READ, a transaction writes the newest rows, and may read an older snapshot
  /// afterwards. Finds the rows on which the two disagree. They are locked, so later commits add none.
  private func findOvertakenRows(of tablet: TabletID, _ transaction: EngineTransaction) async throws(EngineFailure) {
    let shown = transaction.visibleMark(of: tablet)
    transaction.views[tablet]?.forgetOvertaken(after: shown)
    guard let snapshot = transaction.snapshot, let view = transaction.views[tablet],
      !snapshot.covers(view.writtenAfter),
      view.own.definitions.isEmpty, transaction.formerTablets[tablet] == nil,
      case let start = view.overtaken?.snapshot == snapshot ? view.overtaken!.mark : 0, start < shown,
      let later = try await changedAfterSnapshot(history(of: tablet), transaction)
    else { return }
    let changes = view.own[start..<shown]
    let (rows, hasOnlyPrimaryKey) = try await withLocking(of: tablet, changeBytes: changes.count) {
      (connection) throws(EngineFailure) in
      var names: Set<Int> = []
      for piece in try changes.pieces() {
        names.formUnion(try connection.locks(of: piece).rows.lazy.filter(later.conflicts).map(\.name))
      }
      return (names, try connection.rowLocking().hasOnlyPrimaryKey)
    }
    view.hasOnlyPrimaryKey = hasOnlyPrimaryKey
    view.overtake(rows, of: snapshot, upTo: shown)
  }

  /// nil: the transaction reads the tablet's newest version as it is.
  private func update(
    of history: TabletHistory, _ transaction: EngineTransaction, isWritten: Bool
  ) throws(EngineFailure) -> (TabletView, TabletView.Update)? {
    let tablet = history.tablet
    var snapshot = transaction.readsNewest ? nil : transaction.snapshot
    if let moment = snapshot, moment.covers(history.last) {
      // A fork of a statement's snapshot would be of no use to the next statement.
      if !transaction.options.isRepeatableRead { snapshot = nil }
    } else if let moment = snapshot {
      try transaction.checkCanRead(tablet, asOf: moment)
    }
    guard snapshot != nil || isWritten || transaction.visibleMark(of: tablet) > 0 || history.readOnlyFork == nil else {
      return nil
    }
    let view = transaction.view(of: tablet)
    if let snapshot, transaction.lastSnapshot?.moment != snapshot { transaction.lastSnapshot = (snapshot, Loop.now) }
    guard
      let update = view.update(
        to: snapshot, history,
        definitionIndex: (transaction.formerTablets[tablet]?.definitionIndex ?? tablets[tablet]?.definitionIndex) ?? 0,
        isWritten: isWritten, hidingSince: transaction.hiddenSince)
    else { throw self.history.tooOld(history) }
    return (view, update)
  }

  /// False: the fork is as it was, and a worker must apply the update.
  func applyBriefly(_ update: TabletView.Update, of view: TabletView, _ transaction: EngineTransaction) -> Bool {
    guard !update.steps.isEmpty else { return true }
    let work = ForkUpdate(update, of: view, transaction)
    guard work.isSmall, let connection = pool.takeIdle(.applier, [update.cache.fork]) else { return false }
    defer { pool.give(connection) }
    return briefly(on: connection) { try? work.run(on: connection) } != nil
  }

  func apply(
    _ update: TabletView.Update, of view: TabletView, _ transaction: EngineTransaction
  ) async throws(EngineFailure) {
    let work = ForkUpdate(update, of: view, transaction)
    let connection = try await pool.take(.applier, [update.cache.fork])
    defer { pool.give(connection) }
    try await job(transaction, connection) { () throws(EngineFailure) in try work.run(on: connection) }
  }
}

extension EngineTransaction {
  /// For a tablet that has commits after the moment.
  fileprivate func checkCanRead(_ tablet: TabletID, asOf moment: Moment) throws(EngineFailure) {
    let detail: String
    if refusesLaterCommits, views[tablet]?.hasFork(at: moment) != true {
      detail = "The table's shard did not answer when the transaction took its snapshot."
    } else if options.isRepeatableRead, views[tablet]?.own.definitions.isEmpty == false {
      // Leading DDL has altered the newest rows, and its changes need not fit the older ones.
      detail = "A table has changed since the transaction's first statement."
    } else {
      return
    }
    throw EngineFailure(error: .concurrentChange(detail: detail), tabletID: tablet)
  }
}

extension ShardHistory {
  /// The error for a snapshot that a tablet's history no longer reaches.
  func tooOld(_ tabletHistory: TabletHistory) -> EngineFailure {
    let error: SQLError =
      tabletHistory.indexedSince.covers(tabletHistory.horizon)
      ? .concurrentChange(
        detail: "A table was changed and then rewritten or truncated since the transaction's first statement.")
      : .snapshotTooOld("A shard keeps \(maximumBytes >> 20) MiB of changes for older snapshots.")
    return EngineFailure(error: error, tabletID: tabletHistory.tablet)
  }
}

extension EngineSnapshot {
  fileprivate var timestamp: Timestamp? {
    switch self {
    case .present: nil
    case .at(let timestamp), .unchangedSince(let timestamp), .replica(let timestamp, _): timestamp
    }
  }
}

extension SQLError {
  static func concurrentChange(detail: String? = nil) -> SQLError {
    SQLError(
      .serializationFailure, "could not serialize access due to concurrent update", detail: detail,
      hint: "Retry the transaction.")
  }
}

extension EngineFailure {
  static func damagedChanges(_ failure: ChangeReader.Failure, _ tablet: TabletID) -> EngineFailure {
    EngineFailure(error: SQLError(.internalError, "recorded changes are damaged: \(failure)"), tabletID: tablet)
  }
}
