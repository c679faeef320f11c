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

  private final class Item {
    let id: TransactionName
    let ticket: CommitTicket?
    let statement: EngineStatement
    let lockTimeoutMilliseconds: Int
    let submittedAt = Loop.now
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
    @LoopActor func finish(_ outcome: Outcome) { then.take()?(outcome) }
    /// Remaining time for the lock; nil: no limit.
    @LoopActor var remainingMilliseconds: Int? {
      guard lockTimeoutMilliseconds > 0 else { return nil }
      return max(0, lockTimeoutMilliseconds - Int((Loop.now - submittedAt) / 1_000_000))
    }
  }

  /// Limits of one batch.
  private static let maximumItems = 256
  private static let maximumParameterBytes = 1 << 20

  private let engine: any StorageEngine
  private let commit:
    @LoopActor (TransactionName, [ShardEntry.Member], [TabletChangeset]) async throws(ReplicaError) -> UInt64
  private let confirm: @LoopActor () async throws(ReplicaError) -> Void
  private let areRowsLocked: @LoopActor (TabletID) -> Bool
  private var queues: [TabletID: [Item]] = [:]
  /// Running writes, and whether each is already being logged.
  private var atWork: [TransactionName: Bool] = [:]
  /// Running writes that were cancelled.
  private var unwanted: Set<TransactionName> = []
  private var counter: UInt64 = 0
  private let rounds = CommitRounds()

  /// - Parameters:
  ///   - commit: logs an open transaction's changes and returns once they are applied.
  ///   - confirm: returns once it is certain that this replica still leads.
  ///   - areRowsLocked: whether a transaction that may last has locked rows of the tablet.
  init(
    engine: any StorageEngine,
    commit:
      @escaping @LoopActor (TransactionName, [ShardEntry.Member], [TabletChangeset]) async throws(ReplicaError) ->
      UInt64,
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
      LoopActor.start { await self.drain(tablet) }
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

  private func drain(_ tablet: TabletID) async {
    while true {
      await rounds.awaitNext()
      guard let batch = takeBatch(tablet) else { return }
      if !batch.isEmpty { await run(batch, tablet) }
    }
  }

  /// The next batch; nil if the queue is empty, which is then removed.
  private func takeBatch(_ tablet: TabletID) -> [Item]? {
    guard let queue = queues[tablet], !queue.isEmpty else {
      queues[tablet] = nil
      return nil
    }
    var bytes = 0
    var count = 0
    for item in queue {
      bytes += item.statement.fragment.parameters.count
      if count > 0, count == Self.maximumItems || bytes > Self.maximumParameterBytes { break }
      count += 1
    }
    queues[tablet]!.removeFirst(count)
    return queue[..<count].filter { item in
      guard isUnwanted(item) else { return true }
      finish(item, .abandoned)
      return false
    }
  }

  private func run(_ batch: [Item], _ tablet: TabletID) async {
    // A batch locks the whole tablet. It would wait for these transactions, and all others behind it.
    guard !areRowsLocked(tablet) || batch.allSatisfy({ $0.statement.fragment.locking == .tablet }) else {
      for item in batch { finish(item, .tooLarge) }
      return
    }
    counter += 1
    let id = TransactionName(Array("batch \(counter)".utf8))
    let timeout = batch.compactMap(\.remainingMilliseconds).min().map { max(1, $0) } ?? 0
    let results: [Result<EngineOutcome, EngineFailure>]
    do throws(SQLError) {
      results = try await engine.run(
        batch.map(\.statement), on: tablet, in: id, lockTimeoutMilliseconds: timeout)
    } catch {
      retryOrFail(batch, tablet, error)
      return
    }
    var succeeded: [(item: Item, outcome: EngineOutcome)] = []
    for (item, result) in zip(batch, results) {
      switch result {
      case .success(let outcome): succeeded.append((item, outcome))
      case .failure(let failure) where failure.error.sqlState == .programLimitExceeded: finish(item, .tooLarge)
      case .failure(let failure): finish(item, .failed(failure))
      }
    }
    guard !succeeded.contains(where: { isUnwanted($0.item) }) else {
      // A write was cancelled while the batch waited for the lock. Its client was told that it has no effect.
      await engine.rollback(id)
      for (item, _) in succeeded where isUnwanted(item) { finish(item, .abandoned) }
      let others = succeeded.map(\.item).filter { atWork[$0.id] != nil }
      queues[tablet, default: []].insert(contentsOf: others, at: 0)
      return
    }
    for (item, _) in succeeded { atWork[item.id] = true }
    do {
      let changes = try await engine.changes(of: id)
      let index: UInt64
      if changes.isEmpty {
        await engine.rollback(id)
        // "No rows changed" is a read result, so the leadership must be confirmed.
        if !succeeded.isEmpty { try await confirm() }
        index = 0
      } else {
        let members = succeeded.map {
          ShardEntry.Member(id: $0.item.id, affected: [$0.outcome.affected], ticket: $0.item.ticket)
        }
        let round = rounds.join()
        defer { rounds.leave(round) }
        index = try await commit(id, members, changes)
      }
      for (item, outcome) in succeeded { finish(item, .committed(outcome, index: index)) }
    } catch let error as ReplicaError {
      for (item, _) in succeeded { finish(item, .replica(error)) }
    } catch let error as SQLError {
      await engine.rollback(id)
      for (item, _) in succeeded { finish(item, .failed(EngineFailure(error: error, tabletID: tablet))) }
    } catch {
      let failure = EngineFailure(error: SQLError(.internalError, "\(error)"), tabletID: tablet)
      for (item, _) in succeeded { finish(item, .failed(failure)) }
    }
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
