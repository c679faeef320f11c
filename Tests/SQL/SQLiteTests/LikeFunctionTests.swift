import SQLTypes
import SQLite
import TestChance
import Testing

@Test("LIKE by bytes gives what LIKE by characters gives")
func likeByBytes() throws {
  var chance = Chance(seed: 1)
  let database = try SQLiteDatabase(.memory)
  try PostgresFunctions.register(on: database, context: SessionContext())
  func text(of pieces: [String]) -> String {
    (0..<chance.pick(Array(0...5))).map { _ in chance.pick(pieces) }.joined()
  }
  for _ in 0..<5000 {
    let (value, pattern) = (text(of: ["a", "b", "é", "%"]), text(of: ["a", "b", "é", "%", "%"]))
    let found = try database.query("SELECT pg_like(?1, ?2)", [.text(value), .text(pattern)])
    #expect(try found == [[.boolean(LikePattern(pattern).matches(value))]], "'\(value)' LIKE '\(pattern)'")
  }
}
