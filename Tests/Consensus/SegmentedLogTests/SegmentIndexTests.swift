import Raft
import SegmentedLog
import Testing

@Suite struct SegmentIndexTests {
  /// A log of several segments with votes, replaced entries and a restart; and its entries.
  private func written(seed: UInt64) throws -> (fixture: LogFixture, entries: [Entry]) {
    var (fixture, random, entries) = (LogFixture(), SplitMix64(seed: seed), [Entry]())
    fixture.configuration.keepsSegmentIndexes = true
    var (writer, term) = (try fixture.writer(), UInt64(1))
    for _ in 0..<120 {
      switch random.next(below: 12) {
      case 0:
        term += 1
        _ = try writer.write([.hardState(HardState(term: term, vote: 2))])
        entries.removeLast(min(entries.count, Int(random.next(below: 4))))
      case 1: writer = try fixture.writer()
      default: break
      }
      let index = UInt64(entries.count + 1)
      let members = Entry(index: index, term: term, kind: .configuration, payload: threeMembers.encoded())
      entries.append(random.next(below: 20) == 0 ? members : entry(index, term, "entry \(index) of term \(term)"))
      _ = try writer.write([.entries([entries[entries.count - 1]])])
    }
    return (fixture, entries)
  }

  @Test(arguments: UInt64(1)...20)
  func `A start finds the same log with indexes, without them and with damaged ones`(seed: UInt64) throws {
    let (fixture, entries) = try written(seed: seed)
    var (plain, damaged) = (fixture.copy(), fixture.copy())
    plain.configuration.keepsSegmentIndexes = false
    damaged.configuration.keepsSegmentIndexes = true
    for (name, file) in damaged.disk.files where name.hasPrefix("index-") {
      file.bytes[Int(seed) * 7 % file.bytes.count] ^= 4
    }
    let scanned = try plain.recover()
    for log in [try fixture.recover(), try damaged.recover()] {
      #expect(log.positions == scanned.positions && log.terms == scanned.terms && log.hardState == scanned.hardState)
      #expect(log.configurations.map(\.index) == scanned.configurations.map(\.index))
      #expect(try fixture.entries(of: log) == entries)
    }
  }

  @Test func `A start does not read the entries of a full segment, until its index is removed`() throws {
    let (fixture, _) = try written(seed: 1)
    let log = try fixture.recover()
    let run = log.positions.runs[1]
    let place = try #require(
      run.offsets.indices.first { place in
        !log.configurations.contains { $0.index == run.firstIndex + UInt64(place) }
      })
    try #require(fixture.disk.files[LogFileName.segment(run.segment)]).bytes[Int(run.offsets[place]) + 34] ^= 1
    #expect(try fixture.recover().damages.isEmpty)
    #expect(throws: LogStoreError.self) { try fixture.entries() }
    SegmentIndex.remove(segment: run.segment, from: fixture.disk)
    #expect(try fixture.recover().damages.count == 1)
    #expect(fixture.disk.files[LogFileName.index(run.segment)] == nil)
  }
}
