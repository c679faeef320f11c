import Metadata
import Replica
import StorageNode
import Testing

/// Where a shard's log ends in a restore to the time 100 and the metadata index 7, whatever its leaders' clocks said.
struct ShardCutTests {
  private let write = ShardEntry.Kind.transactions([], [])
  /// The end of a large transaction, which the metadata may have decided.
  private let reliedOn = ShardEntry.Kind.part(transaction: 1, number: 0, piece: [1], isLast: true)

  private var image: Image {
    let empty = Image()
    let record = Record(
      index: 7, term: 1, previousIndex: 0, timeMicroseconds: 90, principal: "test", events: [],
      previousHash: empty.hash, hash: empty.hash)
    return empty.applying(record)
  }

  private func admitted(_ entries: (ShardEntry.Kind, time: Int64, metadata: UInt64)...) throws -> [UInt64] {
    var cut = ShardCut(image, lastInTime: UInt64(entries.prefix { $0.time <= 100 }.count))
    return try zip(UInt64(1)..., entries).flatMap { index, entry in
      let logged = ShardEntry(
        origin: .init(nodeID: 1, life: 1, sequence: index), kind: entry.0, timeMicroseconds: entry.time,
        metadataIndex: entry.metadata)
      return try cut.admit(CommittedEntry(index: index, term: 1, payload: logged.encoded())).map(\.index)
    }
  }

  @Test func endsAtTheTime() throws {
    #expect(try admitted((write, 99, 6), (write, 100, 7), (write, 101, 7), (write, 99, 7)) == [1, 2])
  }

  @Test func aSlowClockBringsInNothingOfLaterMetadata() throws {
    #expect(try admitted((write, 50, 7), (write, 51, 8), (reliedOn, 52, 7)) == [1])
  }

  @Test func `Without a time, the log ends before a commit that has seen later metadata at another shard`() throws {
    var cut = ShardCut(image, lastInTime: .max)
    let counts = try zip(UInt64(1)..., [7, 8] as [UInt64]).map { index, seen in
      var logged = ShardEntry(origin: .init(nodeID: 1, life: 1, sequence: index), kind: write, metadataIndex: 7)
      logged.timestamp = Timestamp(metadataIndex: seen)
      return try cut.admit(CommittedEntry(index: index, term: 1, payload: logged.encoded())).count
    }
    #expect(counts == [1, 0])
  }

  @Test func aFastClockLosesNothingThatTheMetadataRelyOn() throws {
    #expect(try admitted((write, 150, 5), (reliedOn, 151, 6), (write, 152, 6), (reliedOn, 153, 7)) == [1, 2])
  }
}
