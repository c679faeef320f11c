import StreamFormats
import TestChance
import Testing

/// Real servers' events are read by tools/check-streams.
struct BinlogTests {
  private func event(_ kind: UInt8, _ body: [UInt8]) -> [UInt8] {
    [0, 0, 0, 0, kind] + [UInt8](repeating: 0, count: 8) + [200, 0, 0, 0, 0, 0] + body
  }

  /// The table map and the insert of one value into `d.t`.
  private func events(type: UInt8, details: [UInt8], _ value: [UInt8]) -> [[UInt8]] {
    let id: [UInt8] = [9, 0, 0, 0, 0, 0, 0, 0]
    return [
      event(19, id + [1, 100, 0, 1, 116, 0, 1, type, UInt8(details.count)] + details + [0]),
      event(23, id + [1, 1, 0] + value),
    ]
  }

  private func decode(_ events: [[UInt8]]) throws -> BinlogEvent? {
    var decoder = BinlogDecoder(database: "d", tables: ["t": [BinlogColumn()]], hasChecksums: false)
    return try events.map { try decoder.decode($0).event }.last
  }

  private static let samples: [(type: UInt8, details: [UInt8], value: [UInt8], text: String)] = [
    (9, [], [0, 0, 0x80], "-8388608"), (246, [14, 4], [0x81, 0x0D, 0xFB, 0x38, 0xD2, 0x04, 0xD2], "1234567890.1234"),
    (246, [14, 4], [0x7E, 0xF2, 0x04, 0xC7, 0x2D, 0xFB, 0x2D], "-1234567890.1234"), (10, [], [0, 0, 0], "0000-00-00"),
    (17, [3], [0, 1, 0x51, 0x81, 0x01, 0xC2], "1970-01-02 00:00:01.045"),
    (17, [1], [0, 0, 0, 0, 50], "1970-01-01 00:00:00.5"), (245, [1], [4, 15, 15, 1, 97], #""base64:type15:YQ==""#),
    (245, [1], [9, 11, 0, 0, 0x34, 0x26, 0xF5, 0x6B, 0x0C, 0x43], "1e15"),
    (19, [2], [0x7F, 0xFF, 0xFF, 0xCE], "-00:00:00.50"),
    (245, [1], [16, 0, 1, 0, 15, 0, 11, 0, 1, 0, 12, 12, 0, 97, 2, 34, 10], #"{"a": "\"\n"}"#),
  ]

  @Test func valuesAreWrittenAsASelectWritesThem() throws {
    for (type, details, value, text) in Self.samples {
      let rows = BinlogEvent.rows(table: "t", old: [nil], new: [[Array(text.utf8)]], checksForeignKeys: true)
      #expect(try decode(events(type: type, details: details, value)) == rows, "\(text)")
    }
  }

  @Test func whatCannotBeFollowedIsRefused() {
    for kind: UInt8 in [26, 40, 165, 99] { #expect(throws: FormatError.self) { try decode([event(kind, [])]) } }
    for kind: UInt8 in [39, 166] {
      let rows = event(kind, [9, 0, 0, 0, 0, 0])
      #expect(throws: FormatError.self) { try decode([events(type: 1, details: [], [0])[0], rows]) }
      #expect((try? decode([rows])) == .other)
    }
    #expect(throws: FormatError.self) { try decode(events(type: 255, details: [4], [0, 0, 0, 0])) }
  }

  @Test func skippedDeletionsMayLackColumns() throws {
    let (map, insert) = (events(type: 1, details: [], [5])[0], events(type: 1, details: [], [5])[1])
    let deletion = event(25, [9, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0])
    #expect(throws: FormatError.self) { try decode([map, deletion]) }
    var decoder = BinlogDecoder(
      database: "d", tables: ["t": [BinlogColumn()]], hasChecksums: false, skipsDeletions: true)
    let rows = BinlogEvent.rows(table: "t", old: [nil], new: [[Array("5".utf8)]], checksForeignKeys: true)
    #expect(try [map, deletion, insert].map { try decoder.decode($0).event } == [.other, .other, rows])
  }

  @Test func damagedEventsEndNoProcess() {
    var (chance, refused) = (Chance(), 0)
    for _ in 0..<30_000 {
      let sample = Self.samples.randomElement(using: &chance)!
      var events = events(type: sample.type, details: sample.details, sample.value)
      for _ in 0..<3 {
        let place = Int.random(in: 0...1, using: &chance)
        events[place][Int.random(in: 25..<events[place].count, using: &chance)] = .random(in: 0...255, using: &chance)
      }
      if (try? decode(events)) == nil { refused += 1 }
    }
    #expect(refused > 1000)
  }
}
