import StreamFormats
import TestChance
import Testing

/// tools/check-streams follows real servers through a failover.
struct GTIDSetTests {
  private static let uuid = "00010203-0405-0607-0809-0a0b0c0d0e0f"
  private static let source = [UInt8](0..<16)

  @Test func readsWhatServersWrite() {
    #expect(GTIDSet("1-2-3,0-1-100")?.text == "0-1-100,1-2-3")
    #expect(GTIDSet("\(Self.uuid):7:1-5,\n\(Self.uuid.uppercased()):6")?.text == "\(Self.uuid):1-7")
    for text in ["", "gtid", "17", "1-2", "\(Self.uuid):tag:1", "\(Self.uuid):5-3", "0-1-1,\(Self.uuid):1", ":"] {
      #expect(GTIDSet(text) == nil, "\(text)")
    }
  }

  @Test func aDomainEndsAtItsLastTransaction() throws {
    var set = try #require(GTIDSet("0-1-100"))
    let before = set
    set.insert(.mariadb(domain: 0, server: 2, number: 101))
    #expect(set.text == "0-2-101" && set.contains(before) && !before.contains(set))
    #expect(!set.contains(.mariadb(domain: 1, server: 1, number: 1)))
  }

  @Test func hasWhatWasInserted() throws {
    var chance = Chance()
    for _ in 0..<200 * Chance.factor {
      var (set, numbers) = (try #require(GTIDSet("\(Self.uuid):1")), Set<UInt64>([1]))
      for number in chance.some(UInt64(1)...30, upTo: 40) {
        let before = set
        set.insert(.mysql(source: Self.source, number: number))
        #expect(set.contains(before) && before.contains(set) != numbers.insert(number).inserted)
      }
      #expect(Set((0...31).filter { set.contains(.mysql(source: Self.source, number: $0)) }) == numbers)
      #expect(GTIDSet(set.text) == set)
    }
  }
}
