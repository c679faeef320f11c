import Coordination
import EventLoop
import Metadata
import SQLTypes
import StorageEngine

/// The waiting side of a `LockTable`, which decides who gets which lock.
@LoopActor
final class TabletLocks {
  typealias Table = LockTable
  typealias Owner = Table.Owner
  typealias Mode = Table.Mode
  typealias RowKey = Table.RowKey
  typealias Row = Table.Row

  private struct Waiter {
    var timer: LoopTimer?
    /// Whether it loses a deadlock with a request for a tablet.
    var yields = false
    /// See `TransactionOptions.givesWay`.
    let givesWay: Bool
    let continuation: UnsafeContinuation<SQLError?, Never>
  }

  /// A wait with at most this timeout `yields`. The builder of a global index waits like this (`EntryFiller`).
  private static let yieldingMilliseconds = 100
  private static let timeout = SQLError(.lockNotAvailable, "canceling statement due to lock timeout")

  private(set) var table = Table()
  private var waiters: [Table.Ticket: Waiter] = [:]

  /// Reading `table` would copy it, which costs more than most questions.
  private func inPlace<Value>(_ ask: (inout Table) -> Value) -> Value { ask(&table) }

  func mode(of owner: Owner, on tablet: TabletID) -> Mode? { inPlace { $0.mode(of: owner, on: tablet) } }

  /// Takes a tablet's lock, waiting for its turn. `timeoutMilliseconds` 0: no limit. Throws 40P01, 55P03, or the error
  /// given to `cancel`.
  func acquire(
    _ tablet: TabletID, _ mode: Mode = .exclusive, for owner: Owner, timeoutMilliseconds: Int, givesWay: Bool = false
  ) async throws(SQLError) {
    var answer = table.acquire(tablet, mode, for: owner, now: Loop.now)
    if answer == .deadlock, let name = owner.transaction {
      endWaitsThatGiveWay()
      endYieldingWaits(for: name, among: table.holders(of: tablet))
      answer = table.acquire(tablet, mode, for: owner, now: Loop.now)
    }
    try await pass(answer, tablet, timeoutMilliseconds, givesWay: givesWay)
  }

  /// The same if it need not wait. Returns whether it has the lock.
  func tryTablet(_ tablet: TabletID, _ mode: Mode, for owner: Owner) -> Bool {
    let answer = table.acquire(tablet, mode, for: owner, now: 0)
    if case .waits(let ticket) = answer { grant(table.cancel(ticket) ?? []) }
    return answer == .granted
  }

  /// Locks a row of a tablet that the owner holds. Throws as `acquire`.
  func acquireRow(
    _ tablet: TabletID, _ row: Row, for owner: Owner, timeoutMilliseconds: Int, givesWay: Bool = false
  ) async throws(SQLError) {
    var answer = table.acquireRow(tablet, row, for: owner, now: Loop.now)
    if answer == .deadlock {
      endWaitsThatGiveWay()
      answer = table.acquireRow(tablet, row, for: owner, now: Loop.now)
    }
    try await pass(answer, tablet, timeoutMilliseconds, givesWay: givesWay)
  }

  /// The same if it need not wait. Returns whether it has the lock.
  func tryRow(_ tablet: TabletID, _ row: Row, for owner: Owner) -> Bool {
    let answer = table.acquireRow(tablet, row, for: owner, now: Loop.now)
    if case .waits(let ticket) = answer { grant(table.cancel(ticket) ?? []) }
    return answer == .granted
  }

  /// As `LockTable.settle`.
  func settle(_ tablet: TabletID, _ rows: [Row], for owner: Owner, seen: UInt64, applied: UInt64)
    -> Table.StatementEnd
  {
    table.settle(tablet, rows, for: owner, seen: seen, applied: applied)
  }

  /// Locks all the rows, or none if another owner holds one of them. Returns whether it locked them.
  func takeRows(_ tablet: TabletID, _ rows: [Row], for owner: Owner) -> Bool {
    if case .success = table.takeRows(tablet, rows, for: owner) { true } else { false }
  }

  /// Releases the owner's lock on the tablet and on its rows.
  func release(_ tablet: TabletID, by owner: Owner) { grant(table.release(tablet, by: owner)) }

  /// Returns whether that has ended another's wait.
  @discardableResult
  func releaseRows(of tablet: TabletID, by owner: Owner) -> Bool {
    let granted = table.releaseAllRows(tablet, by: owner)
    grant(granted)
    return !granted.isEmpty
  }

  /// Releases rows that the owner has only read.
  func release(_ rows: Set<RowKey>, of tablet: TabletID, by owner: Owner) {
    grant(table.releaseRows(tablet, rows, by: owner))
  }

  func mustSpillRows(of tablets: Set<TabletID>, _ owner: Owner, to store: SpillStore) -> Bool {
    var count = 0
    for tablet in tablets { count += inPlace { $0.freezableRows(of: tablet, owner) } }
    return count * 8 > store.thresholdBytes
  }

  /// Moves the owner's row locks in these tablets to the disk, if it has many in memory.
  func spillRows(of tablets: Set<TabletID>, _ owner: Owner, to store: SpillStore, _ workers: WorkerPool)
    async throws(SQLError)
  {
    guard mustSpillRows(of: tablets, owner, to: store) else { return }
    for tablet in tablets {
      guard let rows = table.freezeRows(of: tablet, owner) else { continue }
      let copy = await workers.run { Result { () throws(SQLError) in try SpilledRowLocks(rows, in: store) } }
      table.storeRows(try copy.get(), of: tablet, owner)
    }
  }

  /// As `LockTable.mark`.
  func mark(_ owner: Owner) -> Int { table.mark(owner) }

  func forgetMarks(_ owner: Owner) { table.forgetMarks(owner) }

  /// Takes the owner's row locks back to a mark.
  func restoreRows(to mark: Int, of owner: Owner) { grant(table.restoreRows(to: mark, of: owner)) }

  /// Ends an owner's wait, if any, with an error.
  func cancel(_ owner: Owner, error: SQLError) {
    if let ticket = table.ticket(of: owner) { cancel(ticket, error) }
  }

  /// Also ends those that are in no cycle, which only costs them another try.
  func endWaitsThatGiveWay() {
    for ticket in waiters.filter(\.value.givesWay).keys.sorted() {
      cancel(ticket, SQLError(.deadlockDetected, "deadlock detected"))
    }
  }

  /// Refuses these tablets to all transactions, including waiting ones.
  func setFences(_ tablets: Set<TabletID>) {
    for (tablet, ticket) in table.setFences(tablets) { cancel(ticket, .fenced(tablet)) }
  }

  /// What each transaction holds and waits for.
  var all: [TransactionName: TransactionLocks] {
    table.holdings.mapValues { holding in
      TransactionLocks(
        held: holding.tablets,
        wait: holding.wait.map { TransactionLocks.Wait(tablet: $0.tablet, blockers: $0.blockers, since: $0.since) })
    }
  }

  // MARK: Waiting

  private func pass(
    _ answer: Table.Answer, _ tablet: TabletID, _ timeoutMilliseconds: Int, givesWay: Bool
  ) async throws(SQLError) {
    switch answer {
    case .granted: return
    case .fenced: throw .fenced(tablet)
    case .deadlock:
      throw SQLError(
        .deadlockDetected, "deadlock detected",
        detail: "Another transaction holds tablet \(tablet) and waits for one that this transaction holds.",
        hint: "Retry the transaction.")
    case .waits(let ticket) where timeoutMilliseconds < 0:
      grant(table.cancel(ticket) ?? [])
      throw Self.timeout
    case .waits(let ticket):
      let error = await withUnsafeContinuation { continuation in
        waiters[ticket] = Waiter(givesWay: givesWay, continuation: continuation)
        guard timeoutMilliseconds > 0 else { return }
        waiters[ticket]!.yields = timeoutMilliseconds <= Self.yieldingMilliseconds
        waiters[ticket]!.timer = LoopTimer(afterMilliseconds: timeoutMilliseconds) { [weak self] in
          self?.cancel(ticket, Self.timeout)
        }
      }
      if let error { throw error }
    }
  }

  /// In PostgreSQL too, such waits time out before a deadlock is found.
  private func endYieldingWaits(for blocker: TransactionName, among holders: [Owner]) {
    let holdings = table.holdings
    for name in holders.compactMap(\.transaction) where holdings[name]?.wait?.blockers.contains(blocker) == true {
      guard let ticket = table.ticket(of: .transaction(name)), waiters[ticket]?.yields == true else { continue }
      cancel(ticket, Self.timeout)
    }
  }

  private func cancel(_ ticket: Table.Ticket, _ error: SQLError) {
    guard let next = table.cancel(ticket) else { return }
    resume(ticket, error)
    grant(next)
  }

  private func grant(_ tickets: [Table.Ticket]) { for ticket in tickets { resume(ticket, nil) } }

  private func resume(_ ticket: Table.Ticket, _ error: SQLError?) {
    guard let waiter = waiters.removeValue(forKey: ticket) else { return }
    waiter.timer?.cancel()
    waiter.continuation.resume(returning: error)
  }
}
