import SQLTypes
import SQLite
import Testing

struct JSONBMemberTests {
  private static let words = [
    "", "a", "ab", "\"", "\\", "\\\"", ":", ",", "}", "]", "{\"a\": 1}", "é", "e\u{301}", "\n", "0",
  ]

  private struct Chance {
    var state: UInt64

    mutating func below(_ bound: Int) -> Int {
      state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return Int(state >> 33) % bound
    }

    mutating func word() -> String { words[below(words.count)] }

    mutating func document(depth: Int) -> String {
      switch below(depth == 0 ? 2 : 6) {
      case 0: return JSONValue.quoted(word())
      case 1: return ["null", "true", "-1.50", "7"][below(4)]
      case 2: return "[" + (0..<below(3)).map { _ in document(depth: depth - 1) }.joined(separator: ",") + "]"
      default:
        let members = (0..<below(12)).map { _ in JSONValue.quoted(word()) + ":" + document(depth: depth - 1) }
        return "{" + members.joined(separator: ",") + "}"
      }
    }
  }

  @Test func `A member that is found in the text is that of the parsed document`() throws {
    let database = try SQLiteDatabase(.memory)
    try PostgresFunctions.register(on: database, context: SessionContext())
    var (chance, found) = (Chance(state: 1), 0)
    for _ in 0..<1000 {
      let (document, path) = (try JSONParser.parse(chance.document(depth: 3)), [chance.word(), chance.word()])
      let expected = [document.member(path[0]), document.value(at: path)].map {
        $0.map { StoredValue.text($0.text) } ?? .null
      }
      let answer = try database.query(
        "SELECT pg_jsonb_field(?1, ?2), pg_jsonb_path(?1, ?3)",
        [.text(document.text), .text(path[0]), .text(ArrayText.text(path))])
      try #require(answer == [expected], "\(path) in \(document.text)")
      if expected[1] != .null { found += 1 }
    }
    #expect(found > 10)
  }
}
