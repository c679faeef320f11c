import Coordination
import Metadata
import Testing

@Suite struct FenceTests {
  private let second: UInt64 = 1_000_000_000

  @Test func `A roster admits live and future epochs, and an older roster revives none`() {
    var roster = EpochRoster(EpochTable(count: 3, fenced: [2], retired: [1]), at: 9)
    roster.merge(EpochRoster(EpochTable(count: 3), at: 8))
    #expect((1...4).filter(roster.hasEnded) == [1, 2])
    #expect((1...4).filter(roster.isRetired) == [1])
  }

  @Test func `Requests without an epoch are refused from the first fence on`() {
    var roster = EpochRoster(EpochTable(count: 2), at: 1)
    #expect(!roster.hasEnded(0))
    roster.merge(EpochRoster(EpochTable(count: 2, fenced: [1]), at: 2))
    let fenced = roster
    roster.merge(EpochRoster(EpochTable(count: 2, retired: [1]), at: 3))
    #expect(roster.hasEnded(0) && roster.refusesSame(as: fenced))
  }

  @Test func `A lease counts from its question, and only for its epoch`() {
    var lease = EpochLease()
    lease.confirmed(2, askedAt: 5 * second)
    lease.confirmed(2, askedAt: 4 * second)
    lease.confirmed(1, askedAt: 9 * second)
    #expect(lease.covers(2, at: 6 * second - 1) && !lease.covers(2, at: 6 * second))
    #expect(!lease.covers(1, at: 5 * second) && !lease.covers(3, at: 5 * second))
  }

  @Test func `Epochs are retired when the leases have ended after the last shard's answer`() {
    var image = Image()
    image.epochs = EpochTable(count: 3, fenced: [3, 1])
    let shards = [1, 2].map { ShardID(rawValue: $0) }
    for id in shards { image.shards[id] = ShardDefinition(id: id, name: "\(id)", replicas: [NodeID(rawValue: 1)]) }
    var retirement = EpochRetirement(image, now: 0)
    retirement.logged(by: shards[0], now: second)
    #expect(retirement.dueTime == nil)
    retirement.logged(by: shards[1], now: 60 * second)
    #expect(retirement.dueTime == 61_200_000_000)
    #expect(retirement.commands == [.node(.retireEpoch(1)), .node(.retireEpoch(3))])
  }

  @Test func `Each part of a transaction's notifications is delivered once`() {
    var inbox = NotificationInbox<String>()
    func accepts(_ part: UInt32, of transaction: UInt64, firstOpen: UInt64 = 1) -> Bool {
      inbox.accept(part: part, of: transaction, from: 1, firstOpen: firstOpen, channels: part == 0 ? ["jobs"] : [])
    }
    #expect([0, 0, 1, 1, 0].map { accepts($0, of: 1) } == [true, false, true, false, false])
    #expect([accepts(0, of: 2, firstOpen: 2), accepts(1, of: 1), accepts(.max, of: 2)] == [true, false, false])
  }

  @Test func `A sender's fence loses only the channels that it has announced and not served`() {
    var inbox = NotificationInbox<String>()
    _ = inbox.accept(part: 0, of: 1, from: 1, firstOpen: 1, channels: ["served"])
    _ = inbox.accept(part: 1, of: 1, from: 1, firstOpen: 1, channels: [])
    #expect(inbox.awaitedEpochs == [])
    _ = inbox.accept(part: 0, of: 2, from: 1, firstOpen: 1, channels: ["announced"])
    _ = inbox.accept(part: 0, of: 1, from: 2, firstOpen: 1, channels: ["other"])
    #expect(inbox.removeEnded(EpochTable(count: 2, fenced: [1])) == ["announced"])
    // It can commit until it is retired, so listeners that have come since then are ended too.
    #expect(inbox.removeEnded(EpochTable(count: 2, retired: [1])) == ["announced"])
    #expect(inbox.awaitedEpochs == [2])
  }
}
