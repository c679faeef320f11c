import Cancellation
import Coordination
import EventLoop
import Metadata
import SQLTypes
import ShardClient
import StorageModel

/// Runs a session's `AdvisoryHolds`. One shard keeps the advisory locks of all compute nodes. There a session's locks belong to a
/// transaction of its own (`owner`), which lasts until the session releases them or its epoch is retired.
@LoopActor
package final class AdvisoryLocks {
  /// `NodeAdvisoryLocks` keeps it alive as long as there is an `owner`.
  unowned let session: any AdvisoryLockUser
  private let node: NodeAdvisoryLocks
  package var holds = AdvisoryHolds()
  /// For each lock of the transaction, the innermost savepoint when it was first taken; 0 if there was none.
  private var savepoints: [AdvisoryHolds.Lock: UInt32] = [:]
  /// The session's locks that the running statement has taken since it last released one, and the number of earlier changes.
  private var taken: (locks: [AdvisoryHolds.Lock], earlier: Int) = ([], 0)
  /// Empty until the next request.
  private(set) var owner: [UInt8] = []
  /// The shard of the last request.
  package private(set) var home: ShardID?
  var isAsking = false
  package var beforeEpochs = BeforeEpochs()
  /// What the names of the session's transactions begin with since it took its first lock, so that deadlock detection sees
  /// that they belong together.
  package private(set) var prefix: [UInt8]?
  private var counter: UInt64 = 0

  package init(_ session: any AdvisoryLockUser, _ node: NodeAdvisoryLocks) {
    (self.session, self.node) = (session, node)
  }

  /// A name for a new transaction of the session.
  package func transactionName() -> [UInt8]? {
    guard let prefix else { return nil }
    counter += 1
    return withUnsafeBytes(of: counter.bigEndian) { prefix + $0 }
  }

  /// Throws if the session's locks are lost.
  package func check() throws(SQLError) {
    if session.epoch.hasEnded, holds.outlastsTransaction { throw .fenced }
    if let loss = beforeEpochs.loss.take() { throw loss }
  }

  package func statementBegan() { taken = ([], mark) }

  /// Keys of one number and of two are different names, in each database.
  package func name(of key: [Int64]) -> [UInt8] {
    var name = [UInt8(key.count)]
    for part in [Int64(session.databaseID.rawValue)] + key { withUnsafeBytes(of: part.bigEndian) { name += $0 } }
    return name
  }

  /// Carries out one of the SQL functions. Whether the lock was taken, or released.
  package func run(_ function: String, _ key: [Int64]) async throws(SQLError) -> Bool {
    guard function != "pg_advisory_unlock_all" else {
      try await releaseAll()
      return true
    }
    let lock = AdvisoryHolds.Lock(name: name(of: key), isShared: function.hasSuffix("_shared"))
    if function.contains("unlock") { return try await unlock(lock) }
    let isOfTransaction = function.contains("_xact_")
    return try await session.cancellably { (scope) throws(SQLError) -> Bool in
      if try await take(lock, .noWait, isOfTransaction: isOfTransaction, scope) { return true }
      guard !function.hasPrefix("pg_try_") else { return false }
      try node.local.pause(scope)
      let isTaken = try await take(lock, .block, isOfTransaction: isOfTransaction, scope)
      try await node.local.resume(scope)
      return isTaken
    }
  }

  /// It asks even for a lock that it holds: only the shard knows whether the loop is fenced.
  private func take(_ lock: AdvisoryHolds.Lock, _ wait: LockWait, isOfTransaction: Bool, _ scope: CancellationScope)
    async throws(SQLError) -> Bool
  {
    try await beginAsking(scope)
    defer { isAsking = false }
    while true {
      let isHeld = holds.covers(lock)
      let wanted = AdvisoryLock(name: lock.name, isShared: lock.isShared, reclaims: isHeld)
      guard let isGranted = try await ask([wanted], wait, sequence: holds.beginRequest(for: lock), scope) else {
        continue
      }
      // The name is released later all the same: a delayed copy of the request may still be granted.
      guard isGranted || isHeld else { return false }
      guard holds.granted(lock, isOfTransaction: isOfTransaction) else { continue }
      if !isOfTransaction {
        taken.locks.append(lock)
      } else if savepoints[lock] == nil {
        savepoints[lock] = session.savepointNumber
      }
      return true
    }
  }

  // MARK: Releasing

  private func unlock(_ lock: AdvisoryHolds.Lock) async throws(SQLError) -> Bool {
    guard holds.unlock(lock) else {
      let mode = lock.isShared ? "ShareLock" : "ExclusiveLock"
      session.report(.warning(.warning, "you don't own a lock of type \(mode)"))
      return false
    }
    taken = ([], mark + 1)
    try await session.cancellably(releaseUnused)
    return true
  }

  /// Releases the session's locks; those of the transaction stay.
  package func releaseAll() async throws(SQLError) {
    if holds.outlastsTransaction { taken = ([], mark + 1) }
    holds.unlockAll()
    try await session.cancellably(releaseUnused)
  }

  /// Counts the changes to the session's locks, for `release(to:)`.
  package var mark: Int { taken.earlier + taken.locks.count }

  /// Releases the session's locks that were taken since the mark. Throws 40001 if one was released since then.
  package func release(to mark: Int) async throws(SQLError) {
    guard mark < self.mark else { return }
    guard mark >= taken.earlier else {
      throw SQLError(
        .serializationFailure, "the statement has to run again, but it has already released a lock",
        hint: "Retry the transaction. The lock stays released.")
    }
    while self.mark > mark { _ = holds.unlock(taken.locks.removeLast()) }
    try await session.cancellably(releaseUnused)
  }

  /// Releases the locks that were taken for the transaction.
  package func transactionEnded() async throws(SQLError) {
    savepoints = [:]
    holds.transactionEnded()
    if holds.hasUnused { try await session.cancellably(releaseUnused) }
  }

  /// Releases the locks that were taken for the transaction since the savepoint.
  package func rolledBack(toSavepoint number: UInt32) async throws(SQLError) {
    let later = savepoints.filter { $0.value >= number }.keys
    for lock in later {
      savepoints[lock] = nil
      holds.rolledBack(lock)
    }
    if !later.isEmpty { try await session.cancellably(releaseUnused) }
  }

  /// What it cannot release now, `tick` releases later.
  private func releaseUnused(_ scope: CancellationScope) async throws(SQLError) {
    guard node.loop.membership.links?.shards.reach.isLost != true else { return }
    try await beginAsking(scope)
    defer { isAsking = false }
    guard !session.epoch.mustKeepLocks, !session.epoch.hasEnded, case let names = holds.dropUnused(), !names.isEmpty
    else { return }
    let releases = names.map { AdvisoryLock(name: $0, isShared: false, releases: true) }
    while try await ask(releases, .block, sequence: holds.beginRequest(for: nil), scope) == nil {}
    holds.released(names)
    if holds.isEmpty { endOwner() }
  }

  /// The session ends, or leaves an epoch that has ended.
  package func end() {
    guard !session.epoch.mustKeepLocks else {
      return session.epoch.afterCommits { [session] in session.advisoryLocks.end() }
    }
    (holds, savepoints) = (AdvisoryHolds(), [:])
    endOwner()
  }

  /// The shard forgets the owner with its locks. Those of a fenced epoch stay until it is retired.
  func endOwner() {
    guard !owner.isEmpty, let home else { return }
    let ended = exchange(&owner, with: [])
    if session.epoch.hasEnded {
      node.loop.membership.links?.shards.forget(ended, on: home)
    } else {
      node.shards.rollback(ended, on: home)
    }
    node.sessions[TransactionName(ended)] = nil
  }

  func tick() {
    if session.epoch.hasEnded, !holds.outlastsTransaction { return end() }
    guard !isAsking, !session.isClosed, holds.hasUnused || session.epoch.number == 0 && !holds.isEmpty else { return }
    LoopActor.start { [self, session] in
      let scope = CancellationScope(timeoutMilliseconds: 10_000, counter: node.counter)
      defer { scope.finish() }
      try? await releaseUnused(scope)
      if session.epoch.number == 0 { try? await confirmBeforeEpochs(scope) }
    }
  }

  // MARK: The shard

  /// Waits for the request that `tick` may have sent.
  func beginAsking(_ scope: CancellationScope) async throws(SQLError) {
    while exchange(&isAsking, with: true) {
      try? await loopSleep(milliseconds: 5)
      try scope.check()
    }
  }

  /// Whether all locks were granted. nil: the shard's leader first had to learn who holds locks, so ask again.
  func ask(_ locks: [AdvisoryLock], _ wait: LockWait, sequence: UInt64, _ scope: CancellationScope)
    async throws(SQLError)
    -> Bool?
  {
    try scope.check()
    guard !session.epoch.hasEnded, !session.isClosed else { throw .fenced }
    let request = try request(locks, wait, sequence: sequence)
    let reader = ShardReader(
      request, shards: node.shards, scope: scope)
    let watched = node.deadlocks.begin(owner, scope, afterNanoseconds: session.statementSettings.deadlockNanoseconds)
    defer { node.deadlocks.end(watched) }
    do throws(ShardFailure) {
      var grants = 0
      while let answer = try await reader.nextAnswer() { if case .done(_, 1...) = answer { grants += 1 } }
      return grants == locks.count
    } catch {
      guard error == .transactionLost || request.shardID != node.home else { throw reader.sqlError(error) }
    }
    if session.epoch.number == 0 { try await reclaimBeforeEpochs(scope) } else { try await node.awaitRestore(scope) }
    return nil
  }

  private func request(_ locks: [AdvisoryLock], _ wait: LockWait, sequence: UInt64) throws(SQLError) -> ShardRequest {
    guard let shard = node.home else {
      throw SQLError(.objectNotInPrerequisiteState, "the cluster has no shard that could keep advisory locks")
    }
    let isNew = owner.isEmpty
    if isNew {
      if prefix == nil { prefix = Array(session.currentTransactionName().prefix(24)) }
      owner = transactionName() ?? []
      node.sessions[TransactionName(owner)] = session
    }
    node.willAsk()
    home = shard
    let request = ShardRequest(
      shardID: shard, metadataIndex: node.loop.metadata.schemaIndex, transactionID: owner,
      isContinuation: session.epoch.number == 0 && !isNew, fragments: locks.map { ShardFragment($0, wait) },
      session: session.shardSession, lockTimeoutMilliseconds: session.statementSettings.lockTimeoutMilliseconds)
    request.sequence = sequence
    return request
  }
}
