import Coordination
import EventLoop
import Metadata
import ProtocolStorage
import RPC
import SQLTypes
import StorageEngine
import StorageModel
import StorageWire

// Runs a request's fragments, and sends their rows.
extension ExecuteCall {
  func beginStatement() throws(Stop) -> Wait? {
    step = .runFragments
    if let transaction {
      if hasOwnView { service.engine.setSnapshot(snapshot, readsNewest: request.readsNewest, of: transaction) }
      if request.beforeSavepoint > 0 {
        service.engine.hideChanges(since: savepoints[Int(request.beforeSavepoint) - 1], in: transaction)
      }
    }
    try checkAgain()
    let awaitsReclaims = epoch == 0 && fragments.contains { $0.advisoryLock?.reclaims == false }
    guard awaitsReclaims || shape.namesOwnDefinition else { return nil }
    return { [self] () async throws(Stop) in
      if awaitsReclaims { await service.awaitReclaims() }
      try checkAgain()
      try await define()
    }
  }

  /// Whether the statement sees other commits than its transaction does by default.
  private var hasOwnView: Bool { snapshot != nil || request.readsNewest }

  /// A fence may have come during a wait, or a tablet may have moved.
  private func checkAgain() throws(Stop) {
    if context.isCancelled { throw .gone }
    guard hasWaited, !shape.hasReplicaPoint else { return }
    guard service.machine.isLeader else { throw .notLeader }
    try checkEpoch()
    try checkRoutes()
  }

  /// A statement's snapshot must not keep the history while its transaction is idle.
  func leaveStatement() {
    guard let transaction else { return }
    guard entry != nil else { return service.engine.rollbackIdle(transaction) }
    if request.beforeSavepoint > 0 { service.engine.hideChanges(since: nil, in: transaction) }
    if hasOwnView { service.engine.setSnapshot(nil, readsNewest: false, of: transaction) }
  }

  /// Runs the fragments that are left, in order.
  func runFragments() -> Wait? {
    // An element of a constant need not be copied.
    let fragments = fragments
    while nextFragment < fragments.count {
      guard pendingBytes < Self.messageBytes else {
        return { [self] () async throws(Stop) in if await !flush() { throw .gone } }
      }
      do throws(EngineFailure) {
        if let wait = try run(fragments[nextFragment]) { return wait }
      } catch {
        return { [self] () async throws(Stop) in try await report(error) }
      }
    }
    step = .endStatement
    return nil
  }

  private func run(_ fragment: ShardFragment) throws(EngineFailure) -> Wait? {
    // A row may belong to a prepared transaction that is committed but not yet applied here. That can change while the fragment
    // runs, so look before it.
    let isByKeys = fragment.locking == .keyedRows && readAt == nil
    let mayMiss = isByKeys && service.hasUnsettled(Self.written(fragment))
    // With several keys it could miss only some, and rows that were sent cannot be taken back. So it waits first.
    let progress = mayMiss && !Self.isKeyed(fragment) ? nil : try start(fragment)
    if case .done(let affected, let rows) = progress, affected > 0 || !mayMiss {
      add(affected: affected, rows)
      return nil
    }
    return { [self] () async throws(Stop) in
      do throws(EngineFailure) {
        var affected: UInt64 = 0
        do throws(EngineFailure) { affected = try await progress?.finish(send) ?? 0 } catch {
          // Such a transaction may also have changed the row that has made it fail.
          guard mayMiss, error.mayDependOnRows else { throw error }
        }
        if affected == 0, progress == nil || isByKeys && Self.isKeyed(fragment),
          try await settle(Self.written(fragment)) || mayMiss
        {
          affected = try await start(fragment).finish(send)
        }
        endFragment(affected: affected)
      } catch {
        try await report(error)
      }
    }
  }

  private func start(_ fragment: ShardFragment) throws(EngineFailure) -> FragmentProgress {
    guard let transaction else { return try service.engine.start(fragment, at: snapshot, session: session) }
    return try service.engine.start(fragment, in: transaction, session: session)
  }

  private func settle(_ tablets: [TabletID]) async throws(EngineFailure) -> Bool {
    if isGuest, service.hasUnsettled(tablets) {
      throw EngineFailure(error: SQLError(.lockNotAvailable, "a group does not wait for other commits"))
    }
    do { return try await service.settle(tablets) } catch { throw EngineFailure(error: error) }
  }

  /// Throws what the client is told of the running fragment's failure.
  private func report(_ failure: EngineFailure) async throws(Stop) {
    if context.isCancelled { throw .gone }
    if !service.machine.isLeader, !isAtFollower { throw .notLeader }
    // The transaction has done nothing else here, so the client can replan.
    let isFirst = fragments[..<nextFragment].allSatisfy { !$0.isWrite && $0.rowLocks.isEmpty }
    if !isGuest, isFirst || request.commit || !request.continues { try await replanWhereMoved(failure) }
    throw .failure(Failures.message(failure.forClients, fragment: nextFragment))
  }

  /// The tablets that the request reads. A write that locks its tablet, or a row by its key, waits through that lock
  /// and need not be listed. A write that searches for its rows reads the tablet too.
  var readTablets: [TabletID] {
    fragments.flatMap { fragment in
      let waitsByLock = fragment.isWrite && (fragment.locking == .tablet || Self.isKeyed(fragment))
      return fragment.tabletIDs.dropFirst(waitsByLock ? 1 : 0)
    }
  }

  /// Whether it cannot miss some of its rows: it writes at most one, given by its key, or only adds new ones.
  private static func isKeyed(_ fragment: ShardFragment) -> Bool {
    fragment.isWrite && fragment.locking == .keyedRows && (fragment.parameterRows <= 1 || fragment.kind == .insert)
  }

  private static func written(_ fragment: ShardFragment) -> [TabletID] { fragment.tablets.first.map { [$0.id] } ?? [] }

  // MARK: Results

  /// Ends the running fragment with its whole result.
  private func add(affected: UInt64, _ rows: EncodedRows?) {
    guard isInSeries, shape.isSingleQuery, !prepares else {
      if let rows { add(rows) }
      return endFragment(affected: affected)
    }
    // These fields are quicker to encode.
    (pending.allRowCount, pending.allValues) = (UInt32(rows?.count ?? 0), rows?.bytes ?? [])
    nextFragment += 1
  }

  private func endFragment(affected: UInt64) {
    pending.done.append(.init(fragment: nextFragment, affected: affected))
    if request.commit {
      affectedRows.append(affected)
    } else if fragments[nextFragment].isWrite, let transaction {
      pending.unloggedLocks = service.engine.unloggedLocks(of: transaction)
    }
    nextFragment += 1
  }

  private func add(_ rows: EncodedRows) {
    pending.rows.append(.init(fragment: nextFragment, count: rows.count, values: rows.bytes, isReport: rows.isReport))
    pendingBytes += rows.bytes.count
  }

  /// Adds rows to the answer. Waits if the client is slow; false if it is gone.
  private func send(_ rows: EncodedRows) async -> Bool {
    add(rows)
    return pendingBytes < Self.messageBytes || isGuest ? true : await flush()
  }

  /// Adds what the fragments have noted besides their rows.
  func addNotes() {
    for error in noted.take() { pending.warnings.append(Failures.message(error)) }
    if let collector = session.settings.scanWatch.collector { pending.work += collector.take().map(\.wire) }
  }

  private func flush() async -> Bool {
    addNotes()
    (hasSentRows, pendingBytes) = (true, 0)
    let message = exchange(&pending, with: ShardResponse())
    return (try? await writer.send(message)) != nil
  }
}

extension EngineFailure {
  /// False for a conflict, a lock that is not free, a timeout or a cancel.
  fileprivate var mayDependOnRows: Bool { ![.rollback, .objectState, .intervention].contains(error.errorClass) }
}
