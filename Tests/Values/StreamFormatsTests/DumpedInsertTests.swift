import StreamFormats
import TestChance
import Testing

@Suite struct DumpedInsertTests {
  private static let sample = Array(
    #"""
    INSERT INTO `a``b` (`id`,`t`) VALUES
    (-1.5e3,"x\"\\\n\0;"),
    (NULL,'it''s')
    ,(_binary "",CONVERT("[]" USING UTF8MB4));
    """#.utf8)

  @Test func valuesAreRead() throws {
    let insert = try DumpedInsert(Self.sample)
    let rows: [[String?]] = [["-1.5e3", "x\"\\\n\0;"], [nil, "it's"], ["", "[]"]]
    #expect(insert.table == "a`b" && insert.columns == ["id", "t"])
    #expect(insert.rows == rows.map { $0.map { $0.map { Array($0.utf8) } } })
  }

  @Test func aStatementThatIsCutOffIsRefused() {
    for count in Self.sample.indices {
      #expect(throws: FormatError.self) { try DumpedInsert(Array(Self.sample.prefix(count))) }
    }
  }

  @Test func damagedStatementsEndNoProcess() {
    var (chance, refused) = (Chance(), 0)
    for _ in 0..<5000 * Chance.factor {
      var bytes = Self.sample
      for _ in 0..<3 { bytes[chance.pick(bytes.indices)] = chance.pick(Self.sample) }
      if (try? DumpedInsert(bytes)) == nil { refused += 1 }
    }
    #expect(refused > 1000)
  }
}
