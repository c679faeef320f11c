import Metadata
import MetadataAudit
import SQLTypes
import Testing

/// A table is created in record 8 and dropped in record 2010, with a thousand reservations of another table's sequence between.
@Suite
struct HistoryIndexTests {
  private var log: AuditFixture
  private var index = HistoryIndex(Image())

  init() throws {
    log = try AuditFixture()
    try log.append(AuditFixture.table("t"), principal: "erika")
    try log.append(AuditFixture.table("other"))
    for _ in 0..<999 { try log.append(.reserveSequence(try log.id("other_id_seq"), count: 1)) }
    try log.append(.dropTables([try log.id("t")], isCascade: false), principal: "erika")
    for record in log.records { index.add(record) }
  }

  /// The records that are found, and how many indexes must be read for that.
  private mutating func search(_ change: (inout HistoryQuery) -> Void) -> (found: [UInt64], read: Int) {
    var query = HistoryQuery()
    change(&query)
    let (head, candidates) = index.plan(query, present: log.image)
    let found = log.records.filter { candidates.contains($0.index) }.compactMap { index.find(query, head, in: $0) }
    return (found.map(\.record.index), candidates.ranges.reduce(0) { $0 + $1.count })
  }

  @Test("A search by object, name or requester reads only the records that it finds")
  mutating func few() {
    #expect(search { $0.object = ObjectReference(.table, name: "t") } == ([8, 2010], 2))
    #expect(search { $0.names = ["PUBLIC.T"] } == ([8, 2010], 2))
    #expect(search { $0.selection.principal = "eri*" } == ([8, 2010], 2))
    #expect(search { $0.selection.kinds = ["tabledropped"] } == ([2010], 1))
    #expect(search { ($0.from, $0.to) = (100, 103) } == ([100, 102], 4))
    #expect(search { ($0.from, $0.to) = (5, 4) } == ([], 0))
  }

  @Test("Routine records are found unless the search skips them")
  mutating func routine() {
    #expect(search { $0.object = ObjectReference(.table, name: "other") }.found.count == 1000)
    #expect(search { ($0.object, $0.skipsRoutine) = (ObjectReference(.table, name: "other"), true) } == ([10], 1))
  }

  @Test("A search by time reads one block of records")
  mutating func time() {
    let last = log.records[log.records.count - 1].timeMicroseconds
    let (found, read) = search { $0.selection.since = last }
    #expect(found == [2010] && read <= 512)
  }

  @Test("Repeated notes are indexed without their records, but only if no record is missing before them")
  mutating func repeatedNotes() throws {
    var repeated = RepeatedRecords()
    let known = log.records.count
    for _ in 0..<600 { try log.append(.recordNote(topic: "a", content: []), principal: "nora") }
    for record in log.records { repeated.add(record) }
    index.add(repeated)
    #expect(index.lastIndex == 2010)
    index.add(log.records[known])
    index.add(repeated)
    #expect(index.lastIndex == 3210)
    for name in ["otto", "nora", "nora"] { try log.append(.recordNote(topic: "a", content: []), principal: name) }
    for record in log.records.suffix(3) { repeated.add(record) }
    index.add(repeated)
    #expect(index.lastIndex == 3210)
    #expect(search { $0.selection.principal = "nora" }.found.count == 600)
    let last = log.records[known + 599].timeMicroseconds
    let (found, read) = search { $0.selection.since = last }
    #expect(found == [3210] && read <= 512)
  }

  @Test("Ranges hold what they were given, and their intersection what both hold", arguments: UInt64(1)...20)
  func ranges(seed: UInt64) {
    var state = seed
    func some() -> [ClosedRange<UInt64>] {
      (0..<8).map { _ in
        state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
        return (state >> 55)...(state >> 55 + state >> 20 % 30)
      }
    }
    let (given, other) = (some(), IndexRanges(some()))
    let (one, both) = (IndexRanges(given), IndexRanges(given).intersection(other))
    #expect(given.joined().allSatisfy(one.contains))
    #expect((UInt64(0)...600).allSatisfy { both.contains($0) == (one.contains($0) && other.contains($0)) })
  }
}
