import Metadata
import TableLocking
import Testing

@Suite struct GuestListTests {
  @Test func `A repeated or overtaken message changes nothing`() {
    var guests = GuestList<String>()
    #expect([2, 2, 1, 4].map { guests.accept("a", epoch: 1, sequence: $0) } == [true, false, false, true])
    #expect(guests.accept("b", epoch: 1, sequence: 3) == true)
  }

  @Test func `A list replaces only the earlier messages of its epoch`() {
    var guests = GuestList<String>()
    _ = guests.accept("released", epoch: 1, sequence: 1)
    _ = guests.accept("other loop", epoch: 2, sequence: 1)
    _ = guests.accept("later", epoch: 1, sequence: 6)
    _ = guests.accept("listed", epoch: 1, sequence: 5)
    #expect(guests.endList(of: 1, sequence: 5) == ["released"])
    #expect(guests.endList(of: 1, sequence: 2) == [])
    #expect(guests.accept("released", epoch: 1, sequence: 4) == false)
  }

  @Test func `A joining loop waits for a fenced epoch unless another loop knows that it is harmless`() {
    var (guests, table) = (GuestList<String>(), EpochTable())
    for number: UInt64 in 1...4 {
      let epoch = LoopEpoch(loop: NodeID(rawValue: 100 + number), number: number)
      table.apply(.epochBegun(epoch))
      if number < 4 { table.apply(.epochFenced(epoch, reason: "silent")) }
    }
    _ = guests.accept("holder", epoch: 1, sequence: 1)
    #expect(guests.harmless(in: table, isServing: true) { _ in false } == [2, 3])
    #expect(guests.harmless(in: table, isServing: false) { $0.number == 3 } == [3])
    #expect(GuestList<String>().awaited(in: table, by: 4, known: [3]) == [1, 2])
  }

  @Test func `Locks are free when their epoch is retired, not when it is fenced`() {
    var (guests, table) = (GuestList<String>(), EpochTable())
    let epoch = LoopEpoch(loop: NodeID(rawValue: 101), number: 1)
    _ = guests.accept("a", epoch: 1, sequence: 1)
    _ = guests.accept("future", epoch: 2, sequence: 1)
    table.apply(.epochBegun(epoch))
    table.apply(.epochFenced(epoch, reason: "silent"))
    #expect(guests.removeRetired(table) == [])
    #expect(guests.accept("a", epoch: 3, sequence: 2) == false)
    table.apply(.epochRetired(epoch))
    #expect(guests.removeRetired(table) == ["a"])
    #expect(guests.epochs == [2])
  }
}
