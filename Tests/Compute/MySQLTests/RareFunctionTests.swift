import MySQLValues
import RareMySQL
import SQLTypes
import TestChance
import Testing

@Suite struct RareFunctionTests {
  private func call(_ name: String, _ values: [StoredValue]) throws(SQLError) -> StoredValue {
    try RareMySQLFunctions.call(name, values, .standard)
  }

  private func extract(_ xml: String, _ path: String) throws(SQLError) -> StoredValue {
    try call("extractvalue", [.integer(0), .text(xml), .text(path)])
  }

  private func typed(_ text: String) -> [StoredValue] { [.text(text), .integer(25), .integer(-1)] }

  private func column(_ name: String, of record: StoredValue, as type: SQLType = .text) throws(SQLError) -> StoredValue
  {
    try call("_column_get", [record] + typed(name) + [StoredValue.integer(Int64(type.oid)), .integer(-1), .integer(0)])
  }

  private static let samples: [(kind: DynamicValue.Kind, text: String)] = [
    (.signed, "0"), (.signed, "-9223372036854775808"), (.signed, "128"), (.unsigned, "65536"), (.double, "-1.5e300"),
    (.decimal, "0"), (.decimal, "-0.050"), (.decimal, "1234567890.0123456789"), (.string, ""), (.string, "é😀"),
    (.string, String(repeating: "x", count: 4090)), (.date, "9999-12-31"), (.datetime, "2024-02-29 23:59:59"),
    (.datetime, "1000-01-01 00:00:00.000001"), (.time, "-838:59:59"), (.time, "00:00:00.500000"),
  ]

  /// The answers are those of MySQL 8.4.
  @Test func `A UUID goes to bytes and back, with the parts of its time swapped`() throws {
    let (text, swapped) = (
      "6ccd780c-baba-1026-9564-5b8c656024db", [0x10, 0x26, 0xba, 0xba, 0x6c, 0xcd, 0x78, 0x0c] as [UInt8]
    )
    let bytes = try call("uuid_to_bin", [.text("{\(text)}"), .integer(1)])
    #expect(bytes == .blob(swapped + [0x95, 0x64, 0x5b, 0x8c, 0x65, 0x60, 0x24, 0xdb]))
    #expect(try call("bin_to_uuid", [bytes, .integer(1)]) == .text(text))
    let digits = text.replacing("-", with: "")
    #expect(
      try [digits, "{\(digits)}", "6ccd-" + digits.dropFirst(4)].map { try call("is_uuid", [.text($0)]) }
        == [true, false, false].map(StoredValue.boolean))
    #expect(throws: SQLError.self) { try call("uuid_to_bin", [.text("6ccd")]) }
  }

  /// A record after random changes, and the texts that it should have.
  private func randomRecord(_ chance: inout Chance) throws -> (blob: StoredValue, texts: [String: String]) {
    var (blob, texts) = (StoredValue.blob([]), [String: String]())
    for name in chance.some(["0", "7", "10", "65535", "1", "2", "é", ""], upTo: 8) {
      let (sample, deletes) = (chance.pick(Self.samples), chance.pick(0..<4) == 0)
      let options: [StoredValue] = [.integer(Int64(sample.kind.rawValue)), .integer(224), .integer(0)]
      let value = try deletes ? .null : call("_column_value", typed(sample.text) + options)
      blob = try call("_column_add", [blob, .boolean(Int(name) == nil), .text(name), value])
      texts[name] = deletes ? nil : sample.text
    }
    return (blob, texts)
  }

  @Test("A record has exactly the dynamic columns that were last written")
  func records() throws {
    var chance = Chance()
    for _ in 0..<100 * Chance.factor {
      let (blob, texts) = try randomRecord(&chance)
      #expect(try call("column_check", [blob]) == .integer(1))
      #expect(try call("column_list", [blob]).textValue?.split(separator: ",").count == texts.count)
      for (name, text) in texts { #expect(try column(name, of: blob) == .text(text)) }
    }
  }

  @Test("COLUMN_JSON refuses each damaged record that COLUMN_CHECK rejects, and no function traps")
  func damagedRecords() throws {
    var chance = Chance()
    for _ in 0..<300 * Chance.factor {
      var bytes = Array(try (randomRecord(&chance).blob.blobValue ?? []).prefix(chance.pick(1...150)))
      for _ in 0..<2 where !bytes.isEmpty { bytes[chance.pick(bytes.indices)] = chance.pick(UInt8.min...UInt8.max) }
      let json = try? call("column_json", [.blob(bytes)])
      #expect(try call("column_check", [.blob(bytes)]) == .integer(1) || json == nil, "\(bytes)")
      for type in [SQLType.int8, .numeric, .float8, .time, .timestamp] {
        _ = try? column("7", of: .blob(bytes), as: type)
      }
    }
  }

  @Test("EXTRACTVALUE finds what UPDATEXML has put into any well-formed fragment")
  func fragments() throws {
    let pieces = "<a> </a> <b/> <b\tk='v'/> <c>é</c> x <!-- --> <![CDATA[ ]]> <?p\t ?> <!DOCTYPE < > ' =".split(
      separator: " ")
    var (chance, wellFormed) = (Chance(), 0)
    for _ in 0..<500 * Chance.factor {
      let tail = chance.some(pieces, upTo: 5).joined()
      let updated = try call("updatexml", [.integer(0), .text("<z/>" + tail), .text("//z"), .text("<z>new</z>")])
      guard let xml = updated.textValue else { continue }
      wellFormed += 1
      #expect(xml == "<z>new</z>" + tail)
      #expect(try extract(xml, "/z") == .text("new"))
    }
    #expect(wellFormed > 50)
  }

  @Test("Any path is refused, or gives the same in parentheses")
  func paths() throws {
    let pieces = "/ // a b * @k . .. [1] [b] [ ] ( ) | = < - \tdiv\t 0 2.5 'x' last() count( ancestor:: $".split(
      separator: " ")
    var chance = Chance()
    for _ in 0..<1000 * Chance.factor {
      let (xml, path) = ("<a k='1'>x<b>2</b><b><a/></b></a>", chance.some(pieces, upTo: 6).joined())
      guard let value = try? extract(xml, path) else { continue }
      #expect(try extract(xml, "(\(path))") == value, "\(path)")
    }
  }
}
