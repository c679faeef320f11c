import Coordination
import Metadata

/// The locks of a shard's leader: `LockTable` decides, this stores the continuations of waits.
struct SimulatedLocks {
  typealias Table = LockTable

  private(set) var table = Table()
  private var granted: [Table.Ticket: () -> Void] = [:]
  /// The tablets that each transaction holds or waits for.
  private var wanted: [TransactionName: Set<Int>] = [:]

  static func row(_ cell: Int) -> Table.Row { Table.Row([UInt8(cell >> 8 & 0xff), UInt8(cell & 0xff)], .update) }

  /// False if the wait would be a deadlock. `granted` is called when the tablet is free, possibly at once.
  mutating func lock(
    _ tablet: Int, _ mode: Table.Mode, _ name: TransactionName, at time: UInt64, granted: @escaping () -> Void
  ) -> Bool {
    wanted[name, default: []].insert(tablet)
    return go(on: table.acquire(Cells.tabletID(tablet), mode, for: .transaction(name), now: time), granted)
  }

  /// Like `lock`, for a cell of a tablet held in shared mode.
  mutating func lock(cell: Int, _ name: TransactionName, at time: UInt64, granted: @escaping () -> Void) -> Bool {
    let tablet = Cells.tabletID(Cells.tablet(cell))
    return go(on: table.acquireRow(tablet, Self.row(cell), for: .transaction(name), now: time), granted)
  }

  private mutating func go(on answer: Table.Answer, _ granted: @escaping () -> Void) -> Bool {
    switch answer {
    case .granted: granted()
    case .waits(let ticket): self.granted[ticket] = granted
    case .deadlock, .fenced: return false
    }
    return true
  }

  /// Like `LockTable.settle`.
  mutating func settle(_ cells: [Int], of tablet: Int, _ name: TransactionName, seen: UInt64, applied: UInt64)
    -> Table.StatementEnd
  {
    table.settle(
      Cells.tabletID(tablet), cells.map(Self.row), for: .transaction(name), seen: seen, applied: applied)
  }

  /// Releases the transaction's locks and ends its wait; returns the continuations of granted waits.
  mutating func release(_ name: TransactionName) -> [() -> Void] {
    let unblocked = cancelWait(name)
    table.forgetMarks(.transaction(name))
    var next: [Table.Ticket] = []
    for tablet in (wanted.removeValue(forKey: name) ?? []).sorted() {
      next += table.release(Cells.tabletID(tablet), by: .transaction(name))
    }
    return unblocked + next.compactMap { granted.removeValue(forKey: $0) }
  }

  /// Ends its wait; returns the continuations of granted waits.
  mutating func cancelWait(_ name: TransactionName) -> [() -> Void] {
    guard let ticket = table.ticket(of: .transaction(name)) else { return [] }
    granted[ticket] = nil
    return (table.cancel(ticket) ?? []).compactMap { granted.removeValue(forKey: $0) }
  }

  mutating func mark(_ name: TransactionName) -> Int { table.mark(.transaction(name)) }

  /// Releases the rows that it has locked since the mark; returns the continuations of granted waits.
  mutating func restoreRows(to mark: Int, _ name: TransactionName) -> [() -> Void] {
    table.restoreRows(to: mark, of: .transaction(name)).compactMap { granted.removeValue(forKey: $0) }
  }

  /// Releases only its rows; returns the continuations of granted waits.
  mutating func releaseRows(_ name: TransactionName) -> [() -> Void] {
    let next = (wanted[name] ?? []).sorted().flatMap {
      table.releaseAllRows(Cells.tabletID($0), by: .transaction(name))
    }
    return next.compactMap { granted.removeValue(forKey: $0) }
  }

  func holder(of tablet: Int) -> TransactionName? {
    table.holders(of: Cells.tabletID(tablet)).lazy.compactMap(\.transaction).first
  }

  /// The longest current wait.
  var longestWait: (name: TransactionName, since: UInt64)? {
    table.holdings.compactMap { name, holding in holding.wait.map { (name, $0.since) } }
      .min { ($0.1, $0.0) < ($1.1, $1.0) }
  }
}
