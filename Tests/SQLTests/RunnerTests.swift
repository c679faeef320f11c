import Foundation
import Testing

/// The runner notices what is wrong.
struct RunnerTests {
  private func failures(_ text: String, _ layout: Layout = .spread) async throws -> [String] {
    try await Case(folder: .postgresql, name: "sample", layout: layout).failures(of: SQLFile(text), isPrepared: true)
      .map(\.text)
  }

  @Test("A wrong answer is reported with file, line, layout and both answers")
  func report() async throws {
    let expected = """
      postgresql/sample.sql:2: spread, prepared
        SELECT 1 AS a;
        expected: [a int4]
                  2
        found:    [a int4]
                  1
      """
    #expect(try await failures("-- comment\nSELECT 1 AS a;\n--> [a int4]\n--> 2\n") == [expected])
  }

  @Test("Types, order, NULL, bytes, error codes, missing answers and differences that are gone all count")
  func differences() async throws {
    let wrong = [
      "SELECT 1 AS a;\n--> [a int8]\n--> 1", "VALUES (1), (2) ORDER BY 1 DESC;\n--> [column1 int4]\n--> 1\n--> 2",
      "SELECT 'NULL' AS a;\n--> [a text]\n--> NULL", "SELECT '\u{e9}' AS a;\n--> [a text]\n--> e\u{301}",
      "SELECT 1 / 0;\n--> ERROR 22003: division by zero", "BEGIN;", "END;\n--> COMMIT\n-- differs: why\n--< COMMIT",
    ]
    #expect(try await failures(wrong.joined(separator: "\n")).count == wrong.count)
  }

  @Test(
    "Each layout places tables as it says",
    arguments: [(Layout.oneShard, "2 | 1"), (.spread, "2 | 2"), (.partitions, "4 | 2"), (.pieces, "2 | 1")])
  func layouts(layout: Layout, tabletsAndShards: String) async throws {
    let text = """
      CREATE TABLE a (id int PRIMARY KEY);
      --> CREATE TABLE
      CREATE TABLE b (name text, id int, PRIMARY KEY (id));
      --> CREATE TABLE
      SELECT count(*), count(DISTINCT relshardid) FROM pg_class WHERE relkind = 'r' AND relname ~ '^[ab](_|$)';
      --> [count int8 | count int8]
      --> \(tabletsAndShards)
      """
    let pieces = """

      SELECT count(*), count(DISTINCT shard) FROM kunlog.pieces;
      --> [count int8 | count int8]
      --> \(layout == .pieces ? "6 | 2" : "0 | 0")
      """
    #expect(try await failures(text + pieces, layout) == [])
  }

  @Test("Each file is written back as it was read")
  func roundTrip() throws {
    for file in Case.selected where file.layout == .spread {
      #expect(try file.read().text == String(contentsOfFile: file.path, encoding: .utf8), "\(file.path)")
    }
  }

  @Test(
    "A malformed file is refused with its line",
    arguments: [
      "\n--> 1", "SELECT 1;\n--< 1", "SELECT 1;\n-- differs in nowhere: why", "\n  FROM t;", "\nCOPY t FROM STDIN;",
    ])
  func malformed(text: String) {
    #expect { try SQLFile(text) } throws: { ($0 as? SQLFile.Malformed)?.line == 2 }
  }
}
