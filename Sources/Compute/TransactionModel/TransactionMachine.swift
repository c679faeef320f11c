import Metadata
import SQLTypes

/// A session's transaction, without I/O. It decides which requests belong to the transaction, what an error or ROLLBACK TO undoes,
/// and how the transaction commits. Compute nodes and the simulator carry out the results.
package struct TransactionMachine: Sendable {
  package enum State: Sendable {
    /// An implicit transaction whose only statement does not rely on an earlier read.
    case single
    /// An implicit transaction that may read in one step and rely on that in another.
    case compound
    /// After BEGIN.
    case block
    /// A statement of the block has failed. Only the end of the block and ROLLBACK TO are accepted.
    case failed
    case ended

    package var isBlock: Bool { self == .block || self == .failed }
  }

  package struct Savepoint: Sendable {
    /// nil for a savepoint that the server has set for itself.
    fileprivate(set) var name: ExactText?
    /// The number by which shards know it.
    package let number: UInt32
    /// The number of savepoints before it.
    package let depth: Int
    let isReadOnly: Bool
    let shards: TransactionShards
  }

  /// What a request tells its shard about the transaction.
  package struct Header: Sendable, Equatable {
    /// The shard must know the transaction. If not, it has lost it.
    package var isContinuation: Bool
    /// The transaction has at most a snapshot on the shard, so a new leader can go on with it.
    package var isResumable: Bool
    /// The innermost open savepoint.
    package var savepoint: UInt32?
    /// The savepoint to which the shard returns first.
    package var rollbackTo: UInt32?
  }

  package enum AfterFailure: Sendable {
    /// An implicit transaction ends.
    case end
    /// The shards keep everything, because the client may roll back to this savepoint or an earlier one.
    case keep(Savepoint)
    /// The shards roll back now. The block stays open until the client ends it.
    case abort
  }

  /// A commit that travels with the requests of the transaction's only write.
  package enum EarlyCommit: Sendable {
    case onePhase
    /// Each request also prepares.
    case twoPhases
  }

  package private(set) var state = State.single
  package private(set) var modes: TransactionModes
  package private(set) var shards = TransactionShards()
  /// The open savepoints, outermost first.
  package private(set) var savepoints: [Savepoint] = []
  /// Whether a statement has run. The modes can then no longer change freely.
  package private(set) var hasRun = false
  /// Whether the caller holds a snapshot for the transaction.
  package var hasSnapshot = false
  private var lastSavepoint: UInt32 = 0
  /// The savepoint of a ROLLBACK TO that has not reached all shards.
  private var unfinishedRollback: UInt32?
  private let mutants: TransactionMutants

  package init(_ modes: TransactionModes, mutants: TransactionMutants = []) {
    (self.modes, self.mutants) = (modes, mutants)
  }

  package var isBlock: Bool { state.isBlock }

  /// Whether several steps read one snapshot.
  package var keepsSnapshot: Bool { modes.isolation.hasOneSnapshot && (state != .single || hasSnapshot) }

  /// It is read-only, and has been or will be nothing else.
  package var cannotWrite: Bool { modes.isReadOnly && shards.written.isEmpty && savepoints.allSatisfy(\.isReadOnly) }

  // MARK: Statements

  /// BEGIN. Earlier statements of the same query become part of the block.
  package mutating func beginBlock() { if state == .single || state == .compound { state = .block } }

  /// Returns whether a rollback would undo nothing but this statement.
  ///
  /// - Parameter isLast: outside of a block, the transaction ends with the statement.
  @discardableResult
  package mutating func beginStatement(isLast: Bool) -> Bool {
    if !isLast { expectSeveralSteps() }
    return !exchange(&hasRun, with: true) && !isBlock && shards.joinedCount == 0
  }

  /// Must come before the first read on which a later step relies.
  package mutating func expectSeveralSteps() { if state == .single { state = .compound } }

  package mutating func statementFailed() -> AfterFailure {
    // A statement's own savepoints come after all that the client has named.
    while let last = savepoints.last, last.name == nil { savepoints.removeLast() }
    guard isBlock else { return .end }
    state = .failed
    return savepoints.last.map(AfterFailure.keep) ?? .abort
  }

  // MARK: Modes

  package mutating func setIsolation(_ level: Isolation) throws(SQLError) {
    if level != modes.isolation, !(level.seesEachCommit && modes.isolation.seesEachCommit) {
      try checkUnused("SET TRANSACTION ISOLATION LEVEL", "must not be called in a subtransaction")
    }
    modes.isolation = level
  }

  package mutating func setReadOnly(_ isReadOnly: Bool) throws(SQLError) {
    if modes.isReadOnly, !isReadOnly {
      guard savepoints.isEmpty else {
        throw SQLError(.activeSQLTransaction, "cannot set transaction read-write mode inside a read-only transaction")
      }
      if hasRun { throw SQLError(.activeSQLTransaction, "transaction read-write mode must be set before any query") }
    }
    modes.isReadOnly = isReadOnly
  }

  package mutating func setDeferrable(_ isDeferrable: Bool) throws(SQLError) {
    try checkUnused("SET TRANSACTION [NOT] DEFERRABLE", "cannot be called within a subtransaction")
    modes.isDeferrable = isDeferrable
  }

  /// AND CHAIN.
  package mutating func chain(after former: TransactionModes) {
    assert(!hasRun)
    modes = former
  }

  private func checkUnused(_ command: String, _ inSubtransaction: String) throws(SQLError) {
    if hasRun { throw SQLError(.activeSQLTransaction, "\(command) must be called before any query") }
    if !savepoints.isEmpty { throw SQLError(.activeSQLTransaction, "\(command) \(inSubtransaction)") }
  }

  // MARK: Requests

  /// Whether a snapshot must be taken before the next request.
  ///
  /// - Parameter joins: the request leaves something on its shard.
  package func lacksSnapshot(joins: Bool = false) -> Bool {
    modes.isolation.hasOneSnapshot && !hasSnapshot && (joins || keepsSnapshot)
  }

  /// Whether a plain read of the shard must be part of the transaction.
  package func mustJoin(_ shard: ShardID) -> Bool { keepsSnapshot || shards.hasChanges(on: shard) }

  /// For the next request to the shard. Ask before `send`.
  package func header(for shard: ShardID) -> Header {
    Header(
      isContinuation: shards.knows(shard), isResumable: !shards.isWritten(shard),
      savepoint: savepoints.last?.number)
  }

  /// Notes a request before it is sent, because it may take effect without an answer.
  package mutating func send(_ use: TransactionShards.Use, to shard: ShardID, locksRows: Bool = false) {
    let isChecked = use == .reads && modes.isolation == .serializable && !cannotWrite
    shards.use(shard, isChecked ? .holds : use, locksRows: locksRows)
  }

  /// The shard has refused a request without running it.
  package mutating func refused(by shard: ShardID, wasContinuation: Bool) {
    if !wasContinuation { shards.leave(shard) }
  }

  // MARK: Savepoints

  /// Shards learn of it with the next request. It hides an older one of the same name until it is released.
  @discardableResult
  package mutating func setSavepoint(named name: String? = nil) -> Savepoint {
    lastSavepoint += 1
    let savepoint = Savepoint(
      name: name.map { ExactText($0) }, number: lastSavepoint, depth: savepoints.count, isReadOnly: modes.isReadOnly,
      shards: shards)
    savepoints.append(savepoint)
    return savepoint
  }

  package func savepoint(named name: String) throws(SQLError) -> Savepoint {
    guard let found = savepoints.last(where: { $0.name == ExactText(name) }) else {
      throw SQLError(.invalidSavepointSpecification, "savepoint \"\(name)\" does not exist")
    }
    return found
  }

  /// In MySQL, a savepoint replaces an older one of its name.
  package mutating func forgetSavepoint(named name: String) {
    if let older = try? savepoint(named: name) { savepoints[older.depth].name = nil }
  }

  package func isOpen(savepoint number: UInt32) -> Bool { savepoints.last { $0.number <= number }?.number == number }

  package func isOpen(_ savepoint: Savepoint) -> Bool {
    savepoints.indices.contains(savepoint.depth) && savepoints[savepoint.depth].number == savepoint.number
  }

  /// Releases it and all later ones, if it is still open. A read-only mode that was set since a named savepoint ends with it.
  package mutating func release(_ savepoint: Savepoint) {
    guard isOpen(savepoint) else { return }
    if savepoint.name != nil { modes.isReadOnly = savepoint.isReadOnly }
    savepoints.removeSubrange(savepoint.depth...)
  }

  /// Begins ROLLBACK TO. The transaction cannot commit until `finishRollback`.
  package mutating func beginRollback(to savepoint: Savepoint) throws(SQLError) -> TransactionShards.Undo {
    guard isOpen(savepoint) else { throw SQLError(.invalidSavepointSpecification, "the savepoint no longer exists") }
    savepoints.removeSubrange((savepoint.depth + 1)...)
    unfinishedRollback = min(unfinishedRollback ?? .max, savepoint.number)
    if mutants.contains(.restartsDespiteWrites), !modes.isolation.hasOneSnapshot { return .restart }
    return shards.undo(to: savepoint.shards, keepsSnapshot: modes.isolation.hasOneSnapshot)
  }

  /// For the request that takes the shard back to the savepoint.
  package func header(forUndoOn shard: ShardID, to savepoint: Savepoint) -> Header {
    let continues = savepoint.shards.continuesUndo(on: shard, keepsSnapshot: modes.isolation.hasOneSnapshot)
    return Header(
      isContinuation: continues, isResumable: false, savepoint: savepoint.number,
      rollbackTo: continues ? savepoint.number : nil)
  }

  package mutating func undone(on shard: ShardID, to savepoint: Savepoint) {
    shards.undone(on: shard, to: savepoint.shards)
    // The client still knows what it has read since the savepoint, so the shard must check that at the commit.
    if modes.isolation == .serializable, !mutants.contains(.forgetsUndoneReads) { shards.use(shard, .holds) }
  }

  package mutating func finishRollback(to savepoint: Savepoint) {
    if unfinishedRollback == savepoint.number { unfinishedRollback = nil }
    if state == .failed { state = .block }
    modes.isReadOnly = savepoint.isReadOnly
  }

  // MARK: The end

  /// How the last write of an implicit transaction can commit; nil if the commit needs requests of its own.
  package func earlyCommit(shardCount: Int) -> EarlyCommit? {
    guard !isBlock, shards.joinedCount == 0, unfinishedRollback == nil else { return nil }
    return shardCount == 1 ? .onePhase : modes.isolation.hasOneSnapshot ? nil : .twoPhases
  }

  /// How the transaction would commit now; nil if it can only roll back.
  ///
  /// - Parameter hasDefinitions: the metadata log must decide, even if no shard takes part.
  package func commit(hasDefinitions: Bool = false) -> TransactionShards.Commit? {
    guard state != .failed, state != .ended, unfinishedRollback == nil || mutants.contains(.commitsHalfUndone) else {
      return nil
    }
    return shards.commit(isSerializable: modes.isolation == .serializable, hasDefinitions: hasDefinitions)
  }

  /// Returns the shards to roll back. To go on afterwards, the transaction needs a new name.
  package mutating func abort() -> [ShardID] {
    shards.joinedCount == 0 ? [] : exchange(&shards, with: TransactionShards()).joined.sorted()
  }

  /// Returns the shards to roll back: all that take no part in the commit.
  package mutating func end(with commit: TransactionShards.Commit = .nothing) -> [ShardID] {
    state = .ended
    if case .onePhase(let shard) = commit, shards.joinedCount == 1, shards.knows(shard) {
      shards = TransactionShards()
    }
    return abort().filter { !commit.shards.contains($0) }
  }
}
