import EventLoop
import Metadata
import SQLTypes
import StorageModel

/// The advisory locks of a session (PostgreSQL 15 manual, section 13.3.5).
///
/// The shard with the lowest id keeps those of all compute nodes. There a session's locks belong to a transaction of its
/// own, which ends with the session, and when its compute node falls silent. A new leader of the shard first lets sessions
/// reclaim what they had.
@LoopActor
package final class AdvisoryLocks {
  /// The SQL functions.
  nonisolated static let functions: [String] =
    [
      "pg_advisory_lock", "pg_advisory_xact_lock", "pg_try_advisory_lock", "pg_try_advisory_xact_lock",
      "pg_advisory_unlock",
    ]
    .flatMap { [$0, $0 + "_shared"] } + ["pg_advisory_unlock_all"]

  nonisolated static func returnsNothing(_ function: String) -> Bool {
    function == "pg_advisory_unlock_all" || function.hasPrefix("pg_advisory_") && !function.contains("unlock")
  }

  private struct Lock: Hashable {
    var name: [UInt8]
    var isShared: Bool
  }
  /// How often the session has a lock, and whether the running transaction has it too.
  private struct Holds {
    var ofSession = 0
    var isOfTransaction = false
    var isNone: Bool { ofSession == 0 && !isOfTransaction }
  }

  /// How often the shard is asked whether it still has the locks. Less than it waits for that after an election.
  private static let checkMilliseconds = 500

  private unowned let session: ComputeSession
  private var held: [Lock: Holds] = [:]
  /// The shard that keeps the locks, and the transaction to which they belong there.
  private var home: ShardID?
  private var owner: [UInt8] = []
  private var isKnown = false
  private var isAsking = false
  private var timer: LoopTimer?
  /// What the names of the session's transactions begin with since it took its first lock, so that deadlock detection sees
  /// that they belong together.
  private(set) var prefix: [UInt8]?
  private var counter: UInt64 = 0
  /// Another session may have a lock that this one had.
  private var loss: SQLError?

  init(_ session: ComputeSession) { self.session = session }

  /// A name for a new transaction of the session.
  func transactionName() -> [UInt8]? {
    guard let prefix else { return nil }
    counter += 1
    return withUnsafeBytes(of: counter.bigEndian) { prefix + $0 }
  }

  /// Throws once if locks were lost.
  package func check() throws(SQLError) {
    guard let loss else { return }
    self.loss = nil
    throw loss
  }

  /// Carries out one of `functions`. Whether the lock was taken, or released.
  package func run(_ function: String, _ key: [Int64]) async throws(SQLError) -> Bool {
    guard function != "pg_advisory_unlock_all" else {
      try await releaseAll()
      return true
    }
    // Keys of one number and of two are different names, in each database.
    var name = [UInt8(key.count)]
    for part in [Int64(session.databaseID.rawValue)] + key { withUnsafeBytes(of: part.bigEndian) { name += $0 } }
    let lock = Lock(name: name, isShared: function.hasSuffix("_shared"))
    if function.contains("unlock") { return try await unlock(lock) }
    guard try await take(lock, waits: !function.hasPrefix("pg_try_")) else { return false }
    if function.contains("_xact_") {
      held[lock, default: Holds()].isOfTransaction = true
    } else {
      held[lock, default: Holds()].ofSession += 1
    }
    return true
  }

  private func take(_ lock: Lock, waits: Bool) async throws(SQLError) -> Bool {
    let isHeld = held.keys.contains { $0.name == lock.name && (!$0.isShared || lock.isShared) }
    if isHeld { return true }
    let wanted = AdvisoryLock(name: lock.name, isShared: lock.isShared)
    return try await session.inScope { (scope) throws(SQLError) -> Bool in
      if try await ask([wanted], .noWait, scope)[0] { return true }
      guard waits else { return false }
      try session.services.local.pause(scope)
      let isTaken = try await ask([wanted], .block, scope)[0]
      try await session.services.local.resume(scope)
      return isTaken
    }
  }

  // MARK: Releasing

  private func unlock(_ lock: Lock) async throws(SQLError) -> Bool {
    guard let holds = held[lock], holds.ofSession > 0 else {
      let mode = lock.isShared ? "ShareLock" : "ExclusiveLock"
      session.report(.warning(.warning, "you don't own a lock of type \(mode)"))
      return false
    }
    held[lock]!.ofSession -= 1
    try await releaseUnused()
    return true
  }

  /// Releases the session's locks; those of the transaction stay.
  func releaseAll() async throws(SQLError) {
    for lock in held.keys { held[lock]!.ofSession = 0 }
    try await releaseUnused()
  }

  /// Releases the locks that were taken for the transaction.
  func transactionEnded() async throws(SQLError) {
    guard held.values.contains(where: \.isOfTransaction) else { return }
    for lock in held.keys { held[lock]!.isOfTransaction = false }
    try await releaseUnused()
  }

  private func releaseUnused() async throws(SQLError) {
    let unused = Set(held.filter { $0.value.isNone }.keys.map(\.name))
    held = held.filter { !$0.value.isNone }
    // A key held in both modes stays exclusive until both are released.
    let names = unused.subtracting(held.keys.map(\.name))
    guard !names.isEmpty, isKnown else { return }
    let releases = names.sorted { $0.lexicographicallyPrecedes($1) }.map {
      AdvisoryLock(name: $0, isShared: false, releases: true)
    }
    try await session.inScope { (scope) throws(SQLError) in _ = try await ask(releases, .block, scope) }
    if held.isEmpty { end() }
  }

  /// The session ends: the shard forgets its locks.
  func end() {
    timer?.cancel()
    timer = nil
    if isKnown, let home { session.services.shards.rollback(owner, on: home) }
    isKnown = false
    held = [:]
  }

  // MARK: The shard

  /// Sends requests for locks. Whether each was granted.
  private func ask(
    _ locks: [AdvisoryLock], _ wait: LockWait, _ scope: StatementScope
  ) async throws(SQLError) -> [Bool] {
    // A check that runs at the same time takes a moment.
    while isAsking { try? await loopSleep(milliseconds: 5) }
    try scope.check()
    isAsking = true
    defer { isAsking = false }
    if !isKnown { try begin() }
    let reader = request(locks, wait, scope)
    do throws(ShardFailure) {
      return try await answers(reader, locks.count)
    } catch {
      guard case .transactionLost = error else { throw reader.sqlError(error) }
    }
    // The shard has a new leader.
    try await reclaim(scope)
    let again = request(locks, wait, scope)
    do throws(ShardFailure) { return try await answers(again, locks.count) } catch { throw again.sqlError(error) }
  }

  private func begin() throws(SQLError) {
    guard let shard = session.image.shards.values.filter({ !$0.replicas.isEmpty }).map(\.id).min() else {
      throw SQLError(.objectNotInPrerequisiteState, "the cluster has no shard that could keep advisory locks")
    }
    if prefix == nil { prefix = session.transaction.map { Array($0.id.prefix(24)) } ?? session.services.names.next() }
    home = shard
    owner = transactionName() ?? []
  }

  private func request(_ locks: [AdvisoryLock], _ wait: LockWait, _ scope: StatementScope) -> ShardReader {
    let fragments = locks.map { lock in
      var fragment = ShardFragment(tablets: [], sql: "")
      fragment.advisoryLock = lock
      fragment.lockWait = wait
      return fragment
    }
    let request = ShardRequest(
      shardID: home ?? ShardID(rawValue: 0), metadataIndex: session.services.metadata.schemaIndex, transactionID: owner,
      isContinuation: isKnown, fragments: fragments, session: session.shardSession,
      lockTimeoutMilliseconds: session.statementSettings.lockTimeoutMilliseconds)
    return ShardReader(
      request, shards: session.services.shards, scope: scope, errors: ConstraintErrors(image: session.image))
  }

  private func answers(_ reader: ShardReader, _ count: Int) async throws(ShardFailure) -> [Bool] {
    let watched = session.services.deadlocks.begin(owner, reader.scope, of: session)
    defer { session.services.deadlocks.end(watched) }
    var granted = [Bool](repeating: false, count: count)
    isKnown = true
    while let answer = try await reader.nextAnswer() {
      if case .done(let fragment, let affected) = answer { granted[fragment] = affected > 0 }
    }
    if timer == nil {
      timer = LoopTimer(afterMilliseconds: Self.checkMilliseconds, repeatMilliseconds: Self.checkMilliseconds) {
        [weak self] in self?.checkHome()
      }
    }
    return granted
  }

  /// Takes the held locks again, under another leader or on another shard.
  private func reclaim(_ scope: StatementScope) async throws(SQLError) {
    isKnown = false
    try begin()
    guard !held.isEmpty else { return }
    let locks = held.keys.map { AdvisoryLock(name: $0.name, isShared: $0.isShared, reclaims: true) }
    let reader = request(locks, .noWait, scope)
    do throws(ShardFailure) {
      let granted = try await answers(reader, locks.count)
      guard granted.contains(false) else { return }
    } catch {
      throw reader.sqlError(error)
    }
    held = [:]
    loss = SQLError(
      .objectNotInPrerequisiteState, "the session has lost its advisory locks",
      detail: "Shard \(home.map { "\($0)" } ?? "") was without a leader, and another session has taken them.",
      hint: "Begin again with the first lock.")
  }

  /// Asks whether the shard still has the locks: its leader may have changed.
  private func checkHome() {
    guard !isAsking, isKnown, !held.isEmpty else { return }
    isAsking = true
    LoopActor.start { [self, session] in
      defer { isAsking = false }
      let scope = StatementScope(timeoutMilliseconds: 10_000, counter: session.services.counter)
      defer { scope.finish() }
      let first = held.keys.first.map { [AdvisoryLock(name: $0.name, isShared: $0.isShared, reclaims: true)] } ?? []
      let reader = request(first, .noWait, scope)
      do throws(ShardFailure) { _ = try await answers(reader, first.count) } catch {
        if case .transactionLost = error { try? await reclaim(scope) }
      }
    }
  }
}
