import Foundation
import MySQLParser
import MySQLValues
import SQLTree
import SQLTypes
import TestChance
import Testing

@Suite struct ParserTests {
  private func next(_ sql: String, _ mode: MySQLMode = []) throws(SQLError) -> MySQLText {
    var script = MySQLScript(Array(sql.utf8))
    return try script.next(mode)
  }

  @Test("Statements that differ in compared values share a template; names of columns and positions stay")
  func templates() throws {
    let text = try next("SELECT 1, 'a' FROM t WHERE a = 'x;' AND b IN (2, 3) ORDER BY 1 LIMIT 5; DO 1")
    #expect(text.template == "SELECT 1, 'a' FROM t WHERE a = ? AND b IN (?, ?) ORDER BY 1 LIMIT 5")
    #expect(text.values == [.text("x;"), .integer(2), .integer(3)])
  }

  @Test("The rows of a dump share a template, whatever their numbers' signs and scales")
  func dumpedRows() throws {
    let text = try next("INSERT INTO t VALUES (-1, 01.50, -2.5, 1e3, 3 - 4.5, -5.5 * 2, f(6.5))")
    #expect(text.template == "INSERT INTO t VALUES (?, ?, ?, 1e3, ? - 4.5, -5.5 * 2, f(6.5))")
    #expect(text.values.map(\.value) == [.integer(-1), .text("1.50"), .text("-2.5"), .integer(3)])
  }

  @Test("Any quoted text is read as that text, with and without backslash escapes")
  func quoting() throws {
    var chance = Chance()
    for _ in 0..<500 * Chance.factor {
      let text = String(String.UnicodeScalarView(chance.some("'\"`\\;-#/*!?%_\0\n \u{301}én0".unicodeScalars, upTo: 8)))
      #expect(try next("UPDATE t SET a = " + MySQLQuoting.text(text)).values == [.text(text)])
      #expect(
        try next("UPDATE t SET a = " + MySQLQuoting.name(text, quote: "'"), .noBackslashEscapes).values == [.text(text)]
      )
    }
  }

  @Test("A damaged statement is parsed, or refused with an error of the dialect")
  func damaged() throws {
    let folder = URL(filePath: #filePath).appending(path: "../../../SQLTests/Files/mysql").standardized
    let lines = try FileManager.default.contentsOfDirectory(atPath: folder.path).sorted().flatMap {
      try String(contentsOf: folder.appending(path: $0), encoding: .utf8).split(separator: "\n")
    }.filter { !$0.hasPrefix("--") }.map {
      $0.replacing("(", with: "( ").replacing(")", with: " )").split(separator: " ")
    }
    var (chance, accepted) = (Chance(), 0)
    for _ in 0..<5000 * Chance.factor {
      var words = chance.pick(lines)
      let other = chance.pick(lines)
      words.replaceSubrange(
        words[chance.pick(words.indices)...].prefix(chance.pick([0, 1, 2, 99])).indices,
        with: chance.some(other, upTo: 2))
      do throws(SQLError) {
        _ = try MySQLParser.parse(next(words.joined(separator: " ")).text, mode: []) { _ in .null }
        accepted += 1
      } catch {
        #expect(error.mysqlNumber != nil || [.featureNotSupported, .undefinedFunction].contains(error.sqlState))
      }
    }
    #expect(accepted > 500)
  }

  @Test("A renamed column gets its new name in the source of a check, but not in its strings")
  func renaming() {
    #expect(
      MySQLScript.renaming("a", to: #""b'c""#, inSourceOf: "f(x, '(A <> ''a'')', NULL)")
        == "f(x, '(`b''c` <> ''a'')', NULL)")
  }
}
