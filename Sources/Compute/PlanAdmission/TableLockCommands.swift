import EventLoop
import LoopPeers
import Metadata
import Plans
import SQLTree
import SQLTypes
import SessionCore
import TableLocking

/// Takes the table locks of a session's statements.
@LoopActor
package struct TableLockCommands {
  /// How a statement waits for locks.
  package enum Manner {
    /// In the queue, so that later statements wait behind it.
    case queued
    case noWait
    /// Outside of the queue, until those have ended who are in the way now. It takes nothing.
    case passive
    /// It waits passively for transactions that are open, and joins the queue only for a moment.
    case polite
  }

  /// A polite statement's first time in the queue. It doubles whenever it is too short.
  private static let politeNanoseconds: UInt64 = 50_000_000

  private var own: SessionTableLocks { session.tableLocks }
  package let session: SessionState

  package init(_ session: SessionState) {
    self.session = session
  }

  /// How long a statement may wait for table locks; 0: no limit.
  package var timeoutMilliseconds: UInt64 {
    UInt64(session.dialect.tableLockTimeoutMilliseconds ?? session.statementSettings.lockTimeoutMilliseconds)
  }

  /// Takes locks, with their partitions. Returns whether the catalog has changed meanwhile: names must then be resolved
  /// again.
  ///
  /// - Parameter timeoutMilliseconds: replaces the session's limit.
  @discardableResult
  package func take(_ locks: [TableLock], _ manner: Manner = .queued, timeoutMilliseconds: Int? = nil)
    async throws(SQLError) -> Bool
  {
    let image = session.image
    var seen: Set<TableLock> = []
    let missing = locks.flatMap { $0.withPartitions(in: image) }.filter { !own.holds($0) && seen.insert($0).inserted }
    let isWeak = !missing.contains(where: \.mode.isStrong)
    if isWeak, session.services.loop.tableLocks.queue.admits(missing, own.owner) {
      if manner != .passive { for lock in missing { own.hold(lock) } }
      return false
    }
    let timeout = timeoutMilliseconds.map { UInt64($0) } ?? self.timeoutMilliseconds
    let deadline = manner == .noWait ? 0 : timeout == 0 ? .max : Loop.now + timeout * 1_000_000
    let isGranted = try await session.inScope { (scope) throws(SQLError) in
      guard manner == .polite else {
        return try await own.take(missing, isPassive: manner == .passive, until: deadline, scope.cancellation)
      }
      var patience: UInt64 = 0
      while try await !own.take(missing, until: min(deadline, Loop.now + patience), scope.cancellation) {
        guard try await own.take(missing, isPassive: true, until: deadline, scope.cancellation), Loop.now < deadline
        else {
          return false
        }
        patience = max(Self.politeNanoseconds, patience * 2)
      }
      return true
    }
    guard isGranted else {
      let name = session.catalog.name(of: locks[0].relation)
      throw SQLError(
        .lockNotAvailable,
        manner == .noWait ? "could not obtain lock on relation \"\(name)\"" : "canceling statement due to lock timeout")
    }
    if manner != .passive { own.warningsOfUnconfirmedNodes.forEach(session.report) }
    return session.services.metadata.imageIndex != image.index
  }

  /// Takes the locks that `resolve` finds, and those that it finds afterwards if names have changed their meaning.
  package func take(
    _ manner: Manner = .queued, resolving resolve: () throws(SQLError) -> [TableLock]
  ) async throws(SQLError) {
    var locks = try resolve()
    while try await take(locks, manner) {
      let former = exchange(&locks, with: try resolve())
      if manner == .passive, locks == former { return }
    }
  }

  // MARK: Queries and writes

  /// Whether a plan's locks are free.
  package func admits(_ dependencies: @autoclosure () -> PlanDependencies) -> Bool {
    session.services.loop.tableLocks.queue.isQuiet
      || session.services.loop.tableLocks.queue.admits(dependencies().locks, own.owner)
  }

  /// Plans a statement whose locks are free. If it has to wait for them, it keeps them and plans again.
  package func planning<Plan>(
    _ plan: () async throws(SQLError) -> Plan, dependencies: (Plan) -> PlanDependencies,
    beforeWaiting: () -> Void = {}
  ) async throws(SQLError) -> Plan {
    while true {
      let index = session.services.metadata.imageIndex
      let planned = try await plan()
      let needed = dependencies(planned)
      guard admits(needed) else {
        beforeWaiting()
        try await take(needed.locks)
        continue
      }
      // A large statement is planned on another thread, and a definition may have come and gone meanwhile.
      if index == session.services.metadata.imageIndex || needed.hold(in: session.image) { return planned }
    }
  }

  /// Takes the locks of a plan that has just been made or found valid.
  package func hold(_ dependencies: PlanDependencies) {
    for access in dependencies.access { own.hold(access.lock) }
    for sequence in dependencies.advancedSequences { own.hold(TableLock(sequence, .rowExclusive)) }
  }

  /// Takes a weak lock if it is free.
  package func takesAtOnce(_ lock: TableLock) -> Bool {
    let missing = lock.withPartitions(in: session.image).filter { !own.holds($0) }
    guard missing.isEmpty || session.services.loop.tableLocks.queue.admits(missing, own.owner) else { return false }
    for lock in missing { own.hold(lock) }
    return true
  }

  /// Locks a sequence that no plan has named, and returns it. A restart in a block replaces it by another one.
  package func take(_ sequence: SequenceDefinition) async throws(SQLError) -> SequenceDefinition {
    let lock = TableLock(sequence.id, .rowExclusive)
    guard !own.holds(lock), try await take([lock]), session.image.sequences[sequence.id] == nil,
      case .sequence(let successor)? = session.image.relation(named: sequence.name, in: sequence.schemaID)
    else { return sequence }
    return try await take(successor)
  }

  // MARK: LOCK TABLE

  /// The locks for a table that a client names, or for a view and all that it reads. Throws if the role may not take them.
  package func locks(on name: RelationName, _ mode: TableLock.Mode, text: String = "") throws(SQLError) -> [TableLock] {
    let (relation, image) = (try session.catalog.relation(name, text: text), session.image)
    guard image.asTable(relation.id) != nil else {
      throw SQLError(.wrongObjectType, "\"\(name.name)\" is not a table or view")
    }
    var enough: Privileges = [.update, .delete, .truncate, .maintain]
    if mode == .accessShare { enough.insert(.select) }
    if mode == .rowExclusive { enough.insert(.insert) }
    try session.catalog.check(enough, on: relation.id)
    var (found, place) = (
      [relation.id] + (name.includesDescendants ? image.inheritance.descendants(of: relation.id).map(\.id) : []), 0
    )
    while place < found.count {
      if let view = image.views[found[place]] {
        for id in view.dependencies where image.asTable(id) != nil && !found.contains(id) {
          guard !image.privileges(of: view.ownerID, on: id).isDisjoint(with: enough) else {
            throw session.catalog.denial(id)
          }
          found.append(id)
        }
      }
      place += 1
    }
    return found.map { TableLock($0, mode) }
  }
}

extension PlanDependencies {
  fileprivate var locks: [TableLock] { access.map(\.lock) + advancedSequences.map { TableLock($0, .rowExclusive) } }
}

extension RequiredAccess {
  fileprivate var lock: TableLock {
    TableLock(relation, isWrite ? .rowExclusive : privileges.contains(.update) ? .rowShare : .accessShare)
  }
}

extension SessionState {

  /// Releases the locks of a statement that was only planned, and has no transaction whose end would release them.
  package func releaseUnusedLocks() { if transaction == nil { tableLocks.releaseSoon() } }
}
