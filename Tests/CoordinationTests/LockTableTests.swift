import Coordination
import Metadata
import SQLTypes
import Testing

extension LockTable.Owner {
  fileprivate static func transaction(_ number: Int) -> Self { .transaction(TransactionName([UInt8(number)])) }
}

@Suite("Lock table")
struct LockTableTests {
  private typealias Table = LockTable
  private typealias Row = Table.Row
  private let tablet = TabletID(rawValue: 1)

  @Test("Rows are held beside each other; the second writer of a row gets it when the first has ended")
  func rows() {
    var table = Table()
    for id in 1...2 { #expect(table.acquire(tablet, .shared, for: .transaction(id), now: 0) == .granted) }
    #expect(table.settle(tablet, [Row([7], .update)], for: .transaction(1), seen: 3, applied: 3) == .stands)
    #expect(
      table.settle(tablet, [Row([8], .update), Row([7], .update)], for: .transaction(2), seen: 3, applied: 3)
        == .waits(for: Row([7], .update)))
    #expect(table.acquireRow(tablet, Row([7], .update), for: .transaction(2), now: 5) == .waits(1))
    #expect(table.holdings[TransactionName([2])]?.wait?.blockers == [TransactionName([1])])
    #expect(table.release(tablet, by: .transaction(1)) == [1])
    #expect(
      table.settle(tablet, [Row([8], .update), Row([7], .update)], for: .transaction(2), seen: 3, applied: 4)
        == .repeats)
    #expect(
      table.settle(tablet, [Row([8], .update), Row([7], .update)], for: .transaction(2), seen: 4, applied: 4) == .stands
    )
    #expect(table.release(tablet, by: .transaction(2)) == [])
    #expect(table.isEmpty)
  }

  @Test("The next tablet inherits no locks from a released one", arguments: [1, 200] as [UInt8])
  func reuse(rowCount: UInt8) {
    var table = Table()
    let rows = (0..<rowCount).map { Row([$0], .update) }
    for (id, mode) in [(1, Table.Mode.exclusive), (2, .shared)] {
      let tablet = TabletID(rawValue: UInt64(id))
      #expect(table.acquire(tablet, mode, for: .transaction(id), now: 0) == .granted)
      #expect(table.acquire(tablet, .exclusive, for: .transaction(id), now: 0) == .granted)
      #expect(table.settle(tablet, rows, for: .transaction(id), seen: 3, applied: 3) == .stands)
      #expect(table.holders(of: tablet) == [.transaction(id)])
      #expect(!table.isHeld(tablet, rows[0], againstOwner: .transaction(id)))
      #expect(table.release(tablet, by: .transaction(id)) == [])
    }
  }

  @Test("A wait that closes a circle is refused, over rows and tablets")
  func circle() {
    var table = Table()
    let other = TabletID(rawValue: 2)
    #expect(table.acquire(other, .exclusive, for: .transaction(2), now: 0) == .granted)
    for id in 1...2 { #expect(table.acquire(tablet, .shared, for: .transaction(id), now: 0) == .granted) }
    #expect(table.settle(tablet, [Row([7], .update)], for: .transaction(1), seen: 0, applied: 0) == .stands)
    #expect(table.acquire(other, .shared, for: .transaction(1), now: 0) == .waits(1))
    #expect(table.acquireRow(tablet, Row([7], .update), for: .transaction(2), now: 0) == .deadlock)
  }

  @Test("A schema change goes before all who wait; a fenced tablet is refused to transactions, also to those that wait")
  func order() {
    var table = Table()
    #expect(table.acquire(tablet, .exclusive, for: .transaction(1), now: 0) == .granted)
    #expect(table.acquire(tablet, .shared, for: .transaction(2), now: 0) == .waits(1))
    #expect(table.acquire(tablet, .exclusive, for: .schemaChange(tablet), now: 0) == .waits(2))
    #expect(table.release(tablet, by: .transaction(1)) == [2])
    #expect(table.setFences([tablet]).map(\.ticket) == [1])
    #expect(table.cancel(1) == [])
    #expect(table.cancel(1) == nil)
    #expect(table.acquire(tablet, .shared, for: .transaction(3), now: 0) == .fenced)
    #expect(table.release(tablet, by: .schemaChange(tablet)) == [])
    #expect(table.isEmpty)
  }

  @Test("Who keeps out writes admits those who only lock rows, also past a waiting writer")
  func againstWrites() {
    var table = Table()
    #expect(table.acquire(tablet, .locksRows, for: .transaction(1), now: 0) == .granted)
    #expect(table.acquire(tablet, .againstWrites, for: .transaction(2), now: 0) == .granted)
    #expect(table.acquire(tablet, .shared, for: .transaction(3), now: 0) == .waits(1))
    #expect(table.acquire(tablet, .locksRows, for: .transaction(4), now: 0) == .granted)
    #expect(table.acquire(tablet, .shared, for: .transaction(1), now: 0) == .waits(2))
    #expect(table.acquire(tablet, .exclusive, for: .transaction(2), now: 0) == .deadlock)
    #expect(table.release(tablet, by: .transaction(2)) == [2, 1])
  }

  @Test("Frozen row locks keep others out, and can be released and taken again")
  func frozen() throws {
    var table = Table()
    for id in 1...2 { #expect(table.acquire(tablet, .shared, for: .transaction(id), now: 0) == .granted) }
    let mark = table.mark(.transaction(1))
    _ = table.takeRows(tablet, (0..<100).map { Row([$0], .share) }, for: .transaction(1))
    let frozen = table.freezeRows(of: tablet, .transaction(1))
    table.storeRows(try #require(frozen), of: tablet, .transaction(1))
    #expect(table.freezableRows(of: tablet, .transaction(1)) == 0)
    #expect(table.acquireRow(tablet, Row([7], .update), for: .transaction(2), now: 0) == .waits(1))
    #expect(table.isHeld(tablet, Row([8], .update), againstOwner: .transaction(2)))
    #expect(table.restoreRows(to: mark, of: .transaction(1)) == [1])
    #expect(!table.isHeld(tablet, Row([8], .update), againstOwner: .transaction(2)))
    _ = table.takeRows(tablet, [Row([8], .update)], for: .transaction(1))
    #expect(table.isHeld(tablet, Row([8], .keyShare), againstOwner: .transaction(2)))
  }

  /// Table 13.3 of PostgreSQL's manual.
  private let conflicts: Set<[RowLockStrength]> = [
    [.keyShare, .update], [.share, .noKeyUpdate], [.share, .update], [.noKeyUpdate, .share],
    [.noKeyUpdate, .noKeyUpdate], [.noKeyUpdate, .update], [.update, .keyShare], [.update, .share],
    [.update, .noKeyUpdate], [.update, .update],
  ]

  @Test("Two transactions hold a row together as PostgreSQL's table says")
  func strengths() {
    for first in RowLockStrength.allCases {
      for second in RowLockStrength.allCases {
        var table = Table()
        for id in 1...2 { #expect(table.acquire(tablet, .shared, for: .transaction(id), now: 0) == .granted) }
        #expect(table.acquireRow(tablet, Row([7], first), for: .transaction(1), now: 0) == .granted)
        let answer = table.acquireRow(tablet, Row([7], second), for: .transaction(2), now: 0)
        #expect(answer == (conflicts.contains([first, second]) ? .waits(1) : .granted))
      }
    }
  }

  @Test("Sharers are let in together; who waits for a row is not overtaken by newcomers, but by who has it already")
  func fairness() {
    var table = Table()
    for id in 1...5 { #expect(table.acquire(tablet, .shared, for: .transaction(id), now: 0) == .granted) }
    func ask(_ id: Int, _ strength: RowLockStrength) -> Table.Answer {
      table.acquireRow(tablet, Row([7], strength), for: .transaction(id), now: 0)
    }
    #expect(ask(1, .keyShare) == .granted)
    #expect(ask(2, .keyShare) == .granted)
    #expect(ask(3, .update) == .waits(1))
    #expect(ask(4, .keyShare) == .waits(2))
    #expect(ask(5, .keyShare) == .waits(3))
    #expect(ask(1, .update) == .waits(4))
    #expect(ask(2, .update) == .deadlock)
    #expect(!table.heldRows(of: tablet, .keyShare, againstOwner: .transaction(2))([7]))
    #expect(!table.heldRows(of: tablet, .share, againstOwner: .transaction(6))([7]))
    #expect(table.heldRows(of: tablet, .update, againstOwner: .transaction(6))([7]))
    #expect(table.release(tablet, by: .transaction(2)) == [4])
    #expect(table.release(tablet, by: .transaction(1)) == [1])
    #expect(table.releaseRows(tablet, [[7]], by: .transaction(3)) == [2, 3])
    for id in 3...5 { #expect(table.release(tablet, by: .transaction(id)) == []) }
    #expect(table.isEmpty)
  }

  @Test(
    "The way back to a mark releases later row locks and weakens those that were made stronger", arguments: [1, 100])
  func marks(count: Int) {
    var table = Table()
    for id in 1...3 { #expect(table.acquire(tablet, .shared, for: .transaction(id), now: 0) == .granted) }
    _ = table.takeRows(tablet, [Row](repeating: Row([1], .keyShare), count: count), for: .transaction(1))
    let mark = table.mark(.transaction(1))
    _ = table.takeRows(tablet, [Row([1], .update), Row([2], .update), Row([3], .update)], for: .transaction(1))
    #expect(table.acquireRow(tablet, Row([1], .noKeyUpdate), for: .transaction(2), now: 0) == .waits(1))
    #expect(table.acquireRow(tablet, Row([2], .update), for: .transaction(3), now: 0) == .waits(2))
    #expect(table.restoreRows(to: mark, of: .transaction(1)) == [2, 1])
    #expect(table.isHeld(tablet, Row([1], .update), againstOwner: .transaction(2)))
    #expect(!table.isHeld(tablet, Row([3], .update), againstOwner: .transaction(2)))
    table.forgetMarks(.transaction(1))
    for id in 1...3 { #expect(table.release(tablet, by: .transaction(id)) == []) }
    #expect(table.isEmpty)
  }

  @Test(
    "Whatever is asked for, in whatever order, no two hold what conflicts, and all that waits ends", arguments: 0..<40)
  func random(seed: Int) {
    var state = UInt64(seed) &* 0x9E37_79B9_7F4A_7C15 | 1
    func below(_ limit: Int) -> Int {
      state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return Int(state >> 33) % limit
    }
    var table = Table()
    var waiting: [Int: Table.Ticket] = [:]
    /// What was granted, by tablet and row, then by transaction.
    var holders: [[Int]: [Int: RowLockStrength]] = [:]
    func granted(_ tickets: [Table.Ticket]) {
      for ticket in tickets {
        let id = waiting.first { $0.value == ticket }!.key
        waiting[id] = nil
      }
    }
    func end(_ id: Int) {
      if let ticket = waiting.removeValue(forKey: id) { granted(table.cancel(ticket) ?? []) }
      for row in holders.keys { holders[row]![id] = nil }
      for number in 1...3 { granted(table.release(TabletID(rawValue: UInt64(number)), by: .transaction(id))) }
    }
    for _ in 0..<400 {
      let id = below(6)
      let number = 1 + below(3)
      let tablet = TabletID(rawValue: UInt64(number))
      guard waiting[id] == nil, below(8) > 0 else {
        end(id)
        continue
      }
      let mode: Table.Mode = below(2) == 0 ? Table.Mode.allCases[below(4)] : .shared
      let modes = table.holders(of: tablet).compactMap { table.mode(of: $0, on: tablet) }
      #expect(!modes.indices.contains { place in modes[..<place].contains { $0.conflicts(with: modes[place]) } })
      if below(10) == 0, let rows = table.freezeRows(of: tablet, .transaction(id)) {
        table.storeRows(rows, of: tablet, .transaction(id))
      }
      switch table.acquire(tablet, mode, for: .transaction(id), now: 0) {
      case .waits(let ticket): waiting[id] = ticket
      case .deadlock: end(id)
      case .fenced: Issue.record("nothing is fenced")
      case .granted:
        let row = Row([UInt8(below(4))], RowLockStrength(rawValue: below(4))!)
        // Many rows at once are stored in another way.
        let rows = [Row](repeating: row, count: below(4) == 0 ? 100 : 1)
        if case .stands = table.settle(tablet, rows, for: .transaction(id), seen: 0, applied: 0) {
          let others = holders[[number, Int(row.key[0])], default: [:]].filter { $0.key != id }
          #expect(!others.values.contains { conflicts.contains([$0, row.strength]) })
          let held = holders[[number, Int(row.key[0])]]?[id] ?? .keyShare
          holders[[number, Int(row.key[0])], default: [:]][id] = max(held, row.strength)
        } else {
          switch table.acquireRow(tablet, row, for: .transaction(id), now: 0) {
          case .waits(let ticket): waiting[id] = ticket
          case .deadlock: end(id)
          case .granted, .fenced: Issue.record("another one holds the row")
          }
        }
      }
    }
    for id in 0..<6 { end(id) }
    #expect(waiting.isEmpty)
    #expect(table.isEmpty)
  }
}
