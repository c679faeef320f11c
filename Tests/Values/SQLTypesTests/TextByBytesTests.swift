import SQLTypes
import Testing

@Suite("Text by bytes")
struct TextByBytesTests {
  private let composed = "\u{e9}"
  private let decomposed = "e\u{301}"

  @Test("Texts that differ only in normalization are different values and keys")
  func equality() {
    let optional: String? = composed
    let found = [
      composed == decomposed, optional == decomposed, [composed] == [decomposed],
      [composed].contains(decomposed), StoredValue.text(composed) == .text(decomposed),
      "e\u{323}\u{307}" == "e\u{307}\u{323}",
    ]
    #expect(found == [false, false, false, false, false, false])
    #expect(Set([StoredValue.text(composed), .text(decomposed)]).count == 2)
    #expect(Set(texts: [composed, decomposed]).count == 2)
  }

  @Test("A sign is found before a combining mark, and a line feed after a carriage return")
  func search() {
    let text = "a'\u{301}b\r\nc"
    let found = [text.contains("'"), text.hasPrefix("a'"), text.hasSuffix("\nc"), text.firstIndex(of: "\r") != nil]
    #expect(found == [true, true, true, true])
    #expect(text.split(separator: "\n").map(\.utf8.count) == [6, 1])
    #expect(Array("'\u{301}".quoted(with: "'").utf8) == [0x27, 0x27, 0x27, 0xcc, 0x81, 0x27])
  }
}
