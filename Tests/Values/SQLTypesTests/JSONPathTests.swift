import SQLTypes
import Testing

@Test("A path that is accepted can be read from its own text, and then finds the same")
func storedPaths() throws {
  let words = [
    "$", "$", "@", ".a", ".*", ".**", "[", "]", "[0]", "[last]", "?(", "(", ")", "1", "-", "+", "*", "==", "&&", "!",
    "exists", "\"a\"", ".size()", "?(@ > 1)", " is unknown",
  ]
  let document = try JSONParser.parse(#"{"a": [1, 2, {"a": "a"}]}"#)
  var (state, accepted) = (UInt64(1), 0)
  for round in 0..<10_000 {
    let text = (0...round % 6).map { _ in
      state = state &* 6_364_136_223_846_793_005 &+ 1
      return words[Int(state >> 33) % words.count]
    }.joined()
    guard let path = try? JSONPath(round % 5 == 0 ? text : "$" + text) else { continue }
    accepted += 1
    let found = try [path, JSONPath(path.text)].map {
      try? JSONPathSearch($0, variables: .object([]), zoned: nil).items(in: document).items
    }
    #expect(found[0] == found[1], "\(path.text)")
  }
  #expect(accepted > 500)
  #expect(throws: SQLError.self) { try JSONPath(String(repeating: "(", count: 100_000)) }
}
