import Coordination
import EventLoop
import Metadata
import Replica
import SQLTypes
import StorageEngine

/// Runs single-statement transactions that wait for the same tablet together, in one engine transaction and one log
/// entry. Each statement succeeds or fails alone.
@LoopActor
final class WriteBatcher {
  /// The result of a write.
  enum Outcome {
    /// Committed with the log entry at the index; 0 if it changed nothing.
    case committed(EngineOutcome, index: UInt64)
    case failed(EngineFailure)
    /// It returns too many rows, was in a batch with one that does too much, or others have locked rows. It must run
    /// alone.
    case tooLarge
    case replica(ReplicaError)
    /// It was cancelled and has no effect.
    case abandoned
  }

  @LoopActor
  private final class Item {
    let id: TransactionName
    let ticket: CommitTicket?
    let statement: EngineStatement
    let lockTimeoutMilliseconds: Int
    let submittedAt = Loop.roughlyNow
    let isCancelled: @LoopActor () -> Bool
    private var then: (@LoopActor (Outcome) -> Void)?
    init(
      id: TransactionName, ticket: CommitTicket?, statement: EngineStatement, lockTimeoutMilliseconds: Int,
      isCancelled: @escaping @LoopActor () -> Bool, then: @escaping @LoopActor (Outcome) -> Void
    ) {
      self.id = id
      self.ticket = ticket
      self.statement = statement
      self.lockTimeoutMilliseconds = lockTimeoutMilliseconds
      self.isCancelled = isCancelled
      self.then = then
    }
    func finish(_ outcome: Outcome) { then.take()?(outcome) }
    /// Remaining time for the lock; nil: no limit.
    var remainingMilliseconds: Int? {
      guard lockTimeoutMilliseconds > 0 else { return nil }
      return max(0, lockTimeoutMilliseconds - Int((Loop.now - submittedAt) / 1_000_000))
    }
  }

  /// Logs an open transaction's changes, and calls back once they are applied.
  typealias Commit =
    @LoopActor (TransactionName, ShardEntry.Body, @escaping @LoopActor (Result<UInt64, ReplicaError>) -> Void) -> Void

  /// Limits of one batch.
  private static let maximumItems = 256
  private static let maximumParameterBytes = 1 << 20

  private let engine: any StorageEngine
  private let commit: Commit
  private let confirm: @LoopActor () async throws(ReplicaError) -> Void
  private let areRowsLocked: @LoopActor (TabletID) -> Bool
  /// A tablet has a queue, perhaps an empty one, exactly while one of its batches is due or under way.
  private var queues: [TabletID: [Item]] = [:]
  /// Running writes, and whether each is already being logged.
  private var atWork: [TransactionName: Bool] = [:]
  /// Running writes that were cancelled.
  private var unwanted: Set<TransactionName> = []
  private var counter: UInt64 = 0
  private let rounds = CommitRounds()

  /// - Parameters:
  ///   - confirm: returns once it is certain that this replica still leads.
  ///   - areRowsLocked: whether a transaction that may last has locked rows of the tablet.
  init(
    engine: any StorageEngine,
    commit: @escaping Commit,
    confirm: @escaping @LoopActor () async throws(ReplicaError) -> Void,
    areRowsLocked: @escaping @LoopActor (TabletID) -> Bool
  ) {
    self.areRowsLocked = areRowsLocked
    self.engine = engine
    self.commit = commit
    self.confirm = confirm
  }

  /// Runs and commits the write, possibly together with others.
  func submit(
    _ statement: EngineStatement, on tablet: TabletID, id: TransactionName, ticket: CommitTicket?,
    lockTimeoutMilliseconds: Int,
    isCancelled: @escaping @LoopActor () -> Bool, then: @escaping @LoopActor (Outcome) -> Void
  ) {
    let item = Item(
      id: id, ticket: ticket, statement: statement, lockTimeoutMilliseconds: lockTimeoutMilliseconds,
      isCancelled: isCancelled, then: then)
    atWork[id] = false
    if queues[tablet] != nil {
      queues[tablet]!.append(item)
    } else {
      queues[tablet] = [item]
      scheduleBatch(tablet)
    }
  }

  /// Whether a write is already being logged. If it is running but not that far, it is cancelled and certainly has no
  /// effect.
  func isLogging(orGivesUp id: TransactionName) -> Bool {
    guard let isLogging = atWork[id] else { return false }
    if !isLogging { unwanted.insert(id) }
    return isLogging
  }

  private func isUnwanted(_ item: Item) -> Bool { item.isCancelled() || unwanted.contains(item.id) }

  private func finish(_ item: Item, _ outcome: Outcome) {
    atWork[item.id] = nil
    unwanted.remove(item.id)
    item.finish(outcome)
  }

  /// Call it once when the tablet's last batch has ended.
  private func scheduleBatch(_ tablet: TabletID) {
    guard queues[tablet]?.isEmpty == false else { return queues[tablet] = nil }
    rounds.whenOver { [self] in startBatch(tablet) }
  }

  private func takeBatch(_ tablet: TabletID) -> [Item] {
    var batch = queues.updateValue([], forKey: tablet) ?? []
    var (bytes, count) = (0, 0)
    for item in batch {
      bytes += item.statement.fragment.parameters.count
      if count > 0, count == Self.maximumItems || bytes > Self.maximumParameterBytes { break }
      count += 1
    }
    if count < batch.count { (batch, queues[tablet]) = (Array(batch[..<count]), Array(batch[count...])) }
    guard batch.contains(where: isUnwanted) else { return batch }
    return batch.filter { item in
      guard isUnwanted(item) else { return true }
      finish(item, .abandoned)
      return false
    }
  }

  private func startBatch(_ tablet: TabletID) {
    let batch = takeBatch(tablet)
    // A batch locks the whole tablet. It would wait for these transactions, and all others behind it.
    guard !batch.isEmpty, !areRowsLocked(tablet) || batch.allSatisfy({ $0.statement.fragment.locking == .tablet })
    else {
      for item in batch { finish(item, .tooLarge) }
      return scheduleBatch(tablet)
    }
    counter += 1
    let id = TransactionName(Array("batch \(counter)".utf8))
    guard let outcomes = engine.runAtOnce(batch.map(\.statement), on: tablet, in: id) else {
      LoopActor.start { await self.run(batch, tablet, id) }
      return
    }
    log(batch, outcomes, tablet, id)
  }

  /// For a batch that has to wait, takes long, or has a write that fails.
  private func run(_ batch: [Item], _ tablet: TabletID, _ id: TransactionName) async {
    let timeout = batch.compactMap { $0.remainingMilliseconds }.min().map { max(1, $0) } ?? 0
    let results: [Result<EngineOutcome, EngineFailure>]
    do throws(SQLError) {
      results = try await engine.run(
        batch.map(\.statement), on: tablet, in: id, lockTimeoutMilliseconds: timeout)
    } catch {
      retryOrFail(batch, tablet, error)
      return scheduleBatch(tablet)
    }
    var (succeeded, outcomes): ([Item], [EngineOutcome]) = ([], [])
    for (item, result) in zip(batch, results) {
      switch result {
      case .success(let outcome):
        succeeded.append(item)
        outcomes.append(outcome)
      case .failure(let failure) where failure.error.sqlState == .programLimitExceeded: finish(item, .tooLarge)
      case .failure(let failure): finish(item, .failed(failure))
      }
    }
    guard succeeded.contains(where: isUnwanted) else { return log(succeeded, outcomes, tablet, id) }
    // A write was cancelled while the batch waited for the lock. Its client was told that it has no effect.
    await engine.rollback(id)
    for item in succeeded where isUnwanted(item) { finish(item, .abandoned) }
    queues[tablet, default: []].insert(contentsOf: succeeded.filter { atWork[$0.id] != nil }, at: 0)
    scheduleBatch(tablet)
  }

  /// Commits the writes that have succeeded.
  private func log(_ items: [Item], _ outcomes: [EngineOutcome], _ tablet: TabletID, _ id: TransactionName) {
    for item in items { atWork[item.id] = true }
    guard let changes = engine.changesAtOnce(of: id) else {
      LoopActor.start { await self.endUnlogged(items, outcomes, tablet, id) }
      return
    }
    let members = items.indices.map {
      ShardEntry.Member(id: items[$0].id, affected: [outcomes[$0].affected], ticket: items[$0].ticket)
    }
    let round = rounds.join()
    commit(id, ShardEntry.Body(members: members, changesets: changes)) { [self] in
      rounds.leave(round)
      end(items, outcomes, tablet, $0)
    }
  }

  /// For a batch that has changed nothing, or whose transaction the engine has ended.
  private func endUnlogged(_ items: [Item], _ outcomes: [EngineOutcome], _ tablet: TabletID, _ id: TransactionName)
    async
  {
    do throws(SQLError) {
      guard try await engine.changes(of: id).isEmpty else {
        throw SQLError(.internalError, "a batch of writes cannot be logged")
      }
    } catch {
      await engine.rollback(id)
      for item in items { finish(item, .failed(EngineFailure(error: error, tabletID: tablet))) }
      return scheduleBatch(tablet)
    }
    await engine.rollback(id)
    // "No rows changed" is a read result, so the leadership must be confirmed.
    do { if !items.isEmpty { try await confirm() } } catch { return end(items, outcomes, tablet, .failure(error)) }
    end(items, outcomes, tablet, .success(0))
  }

  private func end(
    _ items: [Item], _ outcomes: [EngineOutcome], _ tablet: TabletID, _ result: Result<UInt64, ReplicaError>
  ) {
    for (item, outcome) in zip(items, outcomes) {
      switch result {
      case .success(let index): finish(item, .committed(outcome, index: index))
      case .failure(let error): finish(item, .replica(error))
      }
    }
    scheduleBatch(tablet)
  }

  /// The batch waits for the lock as long as its least patient write. The others try again.
  private func retryOrFail(_ batch: [Item], _ tablet: TabletID, _ error: SQLError) {
    if error.sqlState == .programLimitExceeded {
      // One of them writes too much or takes too long.
      for item in batch { finish(item, .tooLarge) }
      return
    }
    var again: [Item] = []
    for item in batch {
      if error.sqlState == .lockNotAvailable, item.remainingMilliseconds != 0 {
        again.append(item)
      } else {
        finish(item, .failed(EngineFailure(error: error, tabletID: tablet)))
      }
    }
    queues[tablet, default: []].insert(contentsOf: again, at: 0)
  }
}
