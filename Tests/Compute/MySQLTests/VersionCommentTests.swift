import MySQLParser
import MySQLValues
import Testing

@Suite struct VersionCommentTests {
  private func parse(_ columns: String) throws -> ParsedMySQL {
    try MySQLParser.parse("CREATE TABLE t (\(columns))", mode: [])
  }

  private func text(_ columns: String) throws -> String { try "\(parse(columns).statement)" }

  @Test func `INVISIBLE and NOT ENFORCED count in a comment for MySQL 8`() throws {
    #expect(try text("a int /*!80023 INVISIBLE */").contains("isInvisible: true"))
    #expect(try text("a int, CHECK (a > 0) /*!80016 NOT ENFORCED */") == text("a int"))
    #expect(try text("a int, CHECK (a > 0) ENFORCED") != text("a int"))
  }

  @Test func `Every statement warns of a skipped comment, except of the one for MariaDB's client`() throws {
    #expect(try MySQLParser.parse("SELECT 1 /*!80000 + 1 */ /*M!110500 + 2 */", mode: []).warnings.count == 2)
    #expect(try MySQLParser.parse("/*M!999999\\- enable the sandbox mode */ SELECT 1", mode: []).warnings.isEmpty)
  }

  @Test(arguments: [
    ("a int /*!80003 SRID 4326 */", "'SRID 4326'"), ("a int, CONSTRAINT c CHECK (a > 0) NOT ENFORCED", "'c'"),
    ("a text, KEY k ((lower(`a`)))", "'k' has an expression"), ("a int, KEY k (a) /*!80000 INVISIBLE */", "INVISIBLE"),
    ("a text, FULLTEXT KEY k (a) /*!50100 WITH PARSER `ngram` */", "'ngram'"),
  ])
  func `A clause without effect is warned of`(columns: String, word: String) throws {
    #expect(try parse(columns).warnings.map { $0.message.contains(word) } == [true])
  }
}
