import Metadata
import Testing

struct RecordedMessageTests {
  @Test(arguments: [
    (#"invalid input syntax for type integer: "secret""#, "invalid input syntax for type integer: …"),
    (#"text search configuration "secret" does not exist"#, "text search configuration …"),
    ("Duplicate entry 'secret' for key 'e'", "Duplicate entry …"),
    ("unrecognized weight: s", "unrecognized weight: …"),
    ("array index 42 is out of range", "array index …"),
    (#"column "e" of relation "t1" contains null values"#, #"column "e" of relation "t1" contains null values"#),
    (#"column "e" has "unclosed"#, #"column "e" has …"#),
  ])
  func `A message ends before its first value`(message: String, kept: String) {
    #expect(RecordedMessage.cut(message, keeping: ["e", "t1"]) == kept)
  }
}
