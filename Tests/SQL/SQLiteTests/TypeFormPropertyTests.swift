import SQLTypes
import TestChance
import Testing

/// A type, and what its random texts are made of.
private let samples: [(String, [String])] = [
  ("tsvector", ["a", "b", "'", "\\", ":", "1", "9", ",", "A", "d", " ", " ", "é"]),
  ("tsquery", ["a", "b", "'c d'", " & ", " | ", "!", "(", ")", " <-> ", " <2> ", ":*", ":AB"]),
  ("varbit", ["0", "1", "1", "x", "F"]), ("money", ["1", "0", "9", ".", ",", "$", "-", "(", ")"]),
  ("vector", ["[1", "[-0", ",", ",2.5", "e", "3", "]", "]"]), ("point", ["(1,", "1,", "2", ".5", ")", "e9"]),
  ("xml", ["<a>", "</a>", "<b/>", "<", ">", "<!--", "-->", "x", "'"]), ("tid", ["(1,", "2", "9999", ")", ")"]),
  ("ltree", ["a", "_", ".", "é"]), ("lquery", ["a", ".", "*", "{1}", "{,2}", "{", "!", "|", "@"]),
  ("nummultirange", ["{", "{[1,2)", ",", ",(1.50,3]", ",(,0)", "empty", "\"", "}", "}"]),
]

@Test("A random text is refused, or its value survives its text and its binary form", arguments: samples)
func randomTexts(name: String, pieces: [String]) throws {
  let type = try #require(SQLType.named(name))
  var (chance, accepted) = (Chance(seed: 7), 0)
  for _ in 0..<4000 {
    let text = (0..<Int.random(in: 1...7, using: &chance)).map { _ in chance.pick(pieces) }.joined()
    guard let value = try? TypeInput.parse(text, as: type, context: .standard) else { continue }
    accepted += 1
    let printed = try #require(TypeOutput.text(value, as: type, context: .standard))
    #expect(try TypeInput.parse(printed, as: type, context: .standard) == value, "\(text)")
    var bytes = try #require(try BinaryFormat.encode(value, as: type, context: .standard))
    #expect(try BinaryFormat.decode(bytes, as: type, context: .standard) == value, "\(text)")
    // Damage must not end the process.
    guard let place = bytes.indices.randomElement(using: &chance) else { continue }
    bytes[place] = .random(in: 0...255, using: &chance)
    _ = try? BinaryFormat.decode(bytes.dropLast(chance.pick([0, 1])), as: type, context: .standard)
  }
  #expect(accepted > 5)
}
