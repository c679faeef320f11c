import SQLTypes
import Testing

@Suite struct LikeRangeTests {
  @Test func `A pattern's beginning becomes a range`() {
    #expect(LikePattern.literalPrefix(of: "ab%c") == "ab")
    #expect(LikePattern.literalPrefix(of: "a\\_b_") == "a_b")
    #expect(LikePattern.literalPrefix(of: "%a") == "")
    #expect(LikePattern.successor(of: "ab") == "ac")
    #expect(LikePattern.successor(of: "a\u{10FFFF}") == "b")
    #expect(LikePattern.successor(of: "\u{D7FF}") == "\u{E000}")
    #expect(LikePattern.successor(of: "\u{10FFFF}") == nil)
  }

  @Test func `The range leaves the rows as they are`() throws {
    let cluster = try SampleCluster()
    try cluster.run("INSERT INTO customers VALUES (1, 'ann'), (2, 'Anna'), (3, 'annual'), (4, 'bob'), (5, 'a%')")
    #expect(try cluster.run("SELECT id FROM customers WHERE name LIKE 'ann%' ORDER BY id") == [["1"], ["3"]])
    #expect(
      try cluster.run("SELECT id FROM customers WHERE name NOT LIKE 'ann%' ORDER BY id") == [["2"], ["4"], ["5"]])
    #expect(try cluster.run("SELECT id FROM customers WHERE name LIKE 'a\\%'") == [["5"]])
    #expect(try cluster.run("SELECT id FROM customers WHERE region LIKE 'n%' IS NULL ORDER BY id LIMIT 1") == [["1"]])
  }
}
